package calls

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Defaults and limits of a Plan.
const (
	DefaultPlanCalls, MaxPlanCalls = 5, 50
	DefaultPlanHours, MaxPlanHours = 24, 168
)

// MaxRecordings is the number of recordings that a node stores, and that Recordings lists.
const MaxRecordings = 100

// Plan selects the next calls on SIP trunks to record. A node has at most one.
type Plan struct {
	Line   string `msgpack:"l,omitempty" json:"line,omitempty"`   // NODE/LINE, NODE or LINE; empty means every trunk
	Number string `msgpack:"n,omitempty" json:"number,omitempty"` // a calling or called number, or a prefix followed by *
	Calls  int    `msgpack:"c,omitempty" json:"calls,omitempty"`  // calls that each node records, up to 50; 0 means 5
	Hours  int    `msgpack:"h,omitempty" json:"hours,omitempty"`  // until recording ends anyway, up to 168; 0 means 24
}

// Check returns an error if p is invalid.
func (p Plan) Check() error {
	switch {
	case p.Calls < 0 || p.Calls > MaxPlanCalls:
		return fax.Errorf(fax.Invalid, "the number of calls to record must be from 1 to %d", MaxPlanCalls)
	case p.Hours < 0 || p.Hours > MaxPlanHours:
		return fax.Errorf(fax.Invalid, "recording can be on for 1 to %d hours", MaxPlanHours)
	case max(len(p.Line), len(p.Number)) > MaxField:
		return fax.Errorf(fax.Invalid, "the filter for calls exceeds its limits")
	}
	return nil
}

// ActivePlan is a Plan that a node is carrying out.
type ActivePlan struct {
	Node  string     `msgpack:"d" json:"node"`  // the node that records
	Plan  Plan       `msgpack:"p" json:"plan"`  // as requested, with defaults filled in
	Left  int        `msgpack:"l" json:"left"`  // calls still to record
	Until fax.Millis `msgpack:"u" json:"until"` // when recording ends anyway
}

// Values of Recording.Problem.
const (
	RecordingCut    = "incomplete" // the call was too long, or the disk full or too slow
	RecordingSecret = "secret"     // nothing was recorded, because the dial string has a PIN
)

// Recording describes the packet capture of a call.
type Recording struct {
	Call    Call       `msgpack:"c" json:"call"`                        // its ID also names the recording
	Size    int64      `msgpack:"s" json:"size"`                        // of the pcap file, in bytes
	Expires fax.Millis `msgpack:"e" json:"expires"`                     // when it is deleted, unless its fax is deleted first
	Problem string     `msgpack:"p,omitempty" json:"problem,omitempty"` // "incomplete", or "secret" if a PIN was dialled and nothing recorded
}

// Recordings is the state of call recording in a cluster.
type Recordings struct {
	Active  []ActivePlan `msgpack:"a" json:"active"`                  // empty while recording is off
	Stored  []Recording  `msgpack:"r" json:"recordings"`              // the newest 100, newest first
	Missing []string     `msgpack:"m,omitempty" json:"missing_nodes"` // nodes that did not respond or run an older release
}
