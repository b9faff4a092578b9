package fax

// AlarmKind names the type of fault that an alarm reports. Clients must accept kinds that they
// do not know.
type AlarmKind string

// Alarm kinds.
const (
	AlarmNode        AlarmKind = "node"        // a node does not respond
	AlarmLine        AlarmKind = "line"        // a telephone line or SIP trunk is down
	AlarmQuorum      AlarmKind = "quorum"      // a node has no quorum
	AlarmDisk        AlarmKind = "disk"        // a disk is nearly full, slow or stalled
	AlarmClock       AlarmKind = "clock"       // a node's clock differs from the other nodes' clocks
	AlarmCertificate AlarmKind = "certificate" // a certificate expires soon or cannot be renewed
	AlarmQueue       AlarmKind = "queue"       // a fax has been due for a long time
	AlarmWebhook     AlarmKind = "webhook"     // a webhook does not accept its events
	AlarmDelivery    AlarmKind = "delivery"    // a fax has not reached its printer, folder or mail address
	AlarmMail        AlarmKind = "mail"        // mail to fax cannot open its port or process its mailbox
	AlarmGateway     AlarmKind = "gateway"     // the web server or fax printer cannot open its port, or a watched folder cannot be processed
	AlarmBackup      AlarmKind = "backup"      // the last scheduled backup is too old, or all data is on one disk
	AlarmDirectory   AlarmKind = "directory"   // accounts cannot be synchronized with the LDAP directory
	AlarmRule        AlarmKind = "rule"        // routing rules of a disabled or removed account still mail or forward faxes
	AlarmSettings    AlarmKind = "settings"    // a setting has no effect, or names something that the node cannot use
	AlarmHistory     AlarmKind = "history"     // changes may have been lost, as after a restore or a rollback
	AlarmLedger      AlarmKind = "ledger"      // a node's data differs from the other nodes' data
	AlarmDocuments   AlarmKind = "documents"   // pages or archived activity entries have no intact copy on any node
	AlarmStorage     AlarmKind = "storage"     // the object store is unavailable, read-only or keeps versions

	AlarmHousekeeping AlarmKind = "housekeeping" // a background task, which is the subject, keeps failing
	AlarmLookup       AlarmKind = "lookup"       // a records system does not answer the lookup of a destination
	AlarmRelease      AlarmKind = "release"      // a node cannot work, because another one's release is too old
)

// AlarmKinds lists the kinds that this release raises.
var AlarmKinds = []AlarmKind{
	AlarmNode, AlarmLine, AlarmQuorum, AlarmDisk, AlarmClock, AlarmCertificate, AlarmQueue, AlarmWebhook,
	AlarmDelivery, AlarmMail, AlarmGateway, AlarmBackup, AlarmDirectory, AlarmRule, AlarmSettings, AlarmHistory,
	AlarmLedger, AlarmDocuments, AlarmStorage, AlarmHousekeeping, AlarmRelease, AlarmLookup,
}

// SoleCopySubject is the subject of the AlarmBackup of a single server that has no backup on another disk.
const SoleCopySubject = "sole-copy"

// Remedy returns the section of the manual that explains how to end an alarm of this kind, as a
// URL relative to the address of the web client.
func (k AlarmKind) Remedy() string { return "docs/operate/alarms.md#" + string(k) }

// AlarmSource identifies a fault. Each source has at most one active alarm.
type AlarmSource struct {
	Kind    AlarmKind `msgpack:"k" json:"kind"`                        // the component that has the fault
	Node    string    `msgpack:"d,omitempty" json:"node,omitempty"`    // "" for a fault of the whole cluster
	Subject string    `msgpack:"s,omitempty" json:"subject,omitempty"` // such as the name of a line or webhook
}

// Name returns the node and the subject, as in "north/line1". It omits an empty part.
func (s AlarmSource) Name() string {
	if s.Node == "" || s.Subject == "" {
		return s.Node + s.Subject
	}
	return s.Node + "/" + s.Subject
}

// AlarmRef names an alarm and its fault.
type AlarmRef struct {
	ID          string `msgpack:"i" json:"id"` // stays the same when the alarm is reopened
	AlarmSource `msgpack:",inline"`
}

// IsZero reports whether r names no alarm.
func (r AlarmRef) IsZero() bool { return r == AlarmRef{} }

// Alarm is a fault that administrators are notified of. A fault that returns soon after its
// end reopens its alarm instead of starting a new one.
type Alarm struct {
	AlarmRef `msgpack:",inline"`
	Text     string `msgpack:"x" json:"text"`    // the cause and the remedy
	Started  Millis `msgpack:"t" json:"started"` // when the alarm was first raised
	Raised   Millis `msgpack:"r" json:"raised"`  // when the alarm was last raised
	Count    int    `msgpack:"c" json:"count"`   // how often the alarm was raised

	Ended          Millis `msgpack:"e,omitempty" json:"ended,omitempty"`           // 0 while the alarm is active
	Acknowledged   Millis `msgpack:"a,omitempty" json:"acknowledged,omitempty"`    // 0 until acknowledged, and again once reopened
	AcknowledgedBy string `msgpack:"b,omitempty" json:"acknowledged_by,omitempty"` // the account that acknowledged the alarm
}

// Active reports whether the alarm has not ended.
func (a Alarm) Active() bool { return a.Ended == 0 }
