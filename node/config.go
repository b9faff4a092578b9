package node

import (
	"crypto/tls"
	"net/netip"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/node/web"
)

// Config configures a server.
type Config struct {
	// Cluster configures cluster membership. Its Dir and Logger are also the node's data
	// directory and logger. Its ClientAddr, the address advertised to clients, defaults to
	// the address of ClientListen.
	Cluster      cluster.Options
	ClientListen string // address of the client port; ":7488" if empty
	ClientLimits clientconn.Limits
	Web          *Web            // nil disables the web server
	Station      string          // station ID, at most 20 characters
	Lines        []Line          // closed by Close, and by a failed Open
	Trunks       []TrunkConfig   // further lines
	Place        numbering.Place // dialling location of the lines
	Header       *Header         // nil disables page headers
	Receipts     Receipts
	Inside       bool // deliver faxes to the cluster's own numbers without a call
	Retry        queue.Policy
	Seating      desk.Seating // Open sets its Presence
	OIDC         *desk.OIDC   // nil: no single sign-on
	Documents    Documents
	Reading      Reading
	Directory    *Directory // may be nil
	SignOn       SignOn
	Mail         Mail
	ShippedDir   string            // folder of CLIENTSETTINGS.TXT; default: the data directory
	Backups      *Backups          // nil disables scheduled backups
	ObjectStore  ObjectStore       // for old documents
	Printing     delivery.Program  // print command for departments; default: CUPS lp
	OutFolders   []delivery.Folder // to which received faxes can be written
	InFolders    []settings.InFolder
	IPP          settings.IPP
	Covers       *cover.Press // renders cover pages; nil means the built-in template

	// OpenModems, if set, adds modems to Lines and may set Retry. An inactive node does not call it.
	OpenModems func(*Config)

	// DrainLimit is how long calls may continue during Drain, and by default on a drained line.
	DrainLimit time.Duration

	// Values holds the effective settings; the default is an empty file. A component reads the keys
	// that have no field above from here, and follows their section if they are live.
	Values *settings.Values
	// LocalSettings lists the settings from the node's file, environment and flags, for display.
	LocalSettings settings.Layer

	ClientNetwork peer.Network // network for clients, browsers and mail servers; peer.Machine if nil

	// Off says, by section of the settings, why a gateway or trunk was left out. Each raises an alarm.
	Off map[string]error
	// Expiries returns the warnings about expiring credentials in the settings, by the subject of their alarm. It may be nil.
	Expiries func(node string, now time.Time) map[string]string
	// Digests identifies the settings in force by section, such as MAIL or LINE1. Reload restarts
	// the components whose digest has changed.
	Digests map[string]string
	// Follow, if set, must pass the effective settings to Reload. It is called before the lines
	// start, whenever the cluster's settings have changed, and periodically while Off is not empty.
	Follow func(*Node) error
	// Preview, if set, returns the configuration that other stored settings would result in.
	Preview func(nodesettings.Snapshot) (Config, error)
	// Demo is set only by faxmeshd demo.
	Demo web.Demo

	adjustChore func(*chore.Chore) // see chore.Runner.Adjust
}

// DefaultClientListen is the default address of the client port.
const DefaultClientListen = ":7488"

// Line is a telephone line and its modem.
type Line struct {
	Name   string
	Number string
	Kind   string // TYPE in the settings, such as "class1"
	Prefix string // dialled before every number except extensions, such as 0 or 9W
	Duty   lines.Duty
	// Station is the line's station ID. Also lists other numbers that ring the line.
	Station string
	Also    []string
	Modem   modem.Modem
	// Trunk replaces Modem for a line that carries several calls at once.
	Trunk linekind.Trunk
}

// Header configures the header line of sent pages. Besides the sender's name, the line
// shows the time, the fax numbers and the page count.
type Header struct {
	Name     string // the sender's name
	Language string // two-letter code
	Zone     *time.Location
	Fonts    *lettering.Fonts
}

// Receipts configures the receipts that this node issues.
type Receipts struct {
	Language string         // two-letter code; English if empty
	Zone     *time.Location // nil means local time
}

// Web configures the web server.
type Web struct {
	Listen    string // host:port
	Advertise string // host:port at which browsers reach the node, if different
	URL       string // the public origin, such as https://fax.example; may be empty
	// RedirectListen, if set, is the host:port that redirects plain HTTP to URL.
	RedirectListen string
	// Certificate is used on non-loopback addresses. If nil, browsers get a self-signed
	// certificate and show a warning.
	Certificate *tls.Certificate
	// CertificateFile and KeyFile name PEM files that take the place of Certificate. They are
	// read again when they change.
	CertificateFile, KeyFile string
	// Proxies are the reverse proxies whose X-Forwarded-For header is trusted.
	Proxies []netip.Prefix
	// ACME, if set, is the host name to obtain a certificate for, and Authority is the ACME
	// server; see acme.Config.
	ACME, Authority string
	// SendDelay is how long a fax from the web client waits so that its sender can undo it.
	SendDelay time.Duration
}

// Backups configures scheduled backups.
type Backups struct {
	Folder string
	Hour   int // local hour of the first backup of each day, 0 to 23
	Hours  int // time between backups, 1 to 24
	Keep   int // number of newest backups to keep
	// Daily, Weekly and Monthly are the numbers of days, weeks and months of which one backup is kept too.
	Daily, Weekly, Monthly int
	Archived               bool // include the documents in the object store
	// Inputs returns the passphrase and the node's settings files. It is called for each backup.
	Inputs func() (passphrase string, files []backup.File, err error)
	// DefaultFolder means that the node's settings name no folder. A branch then makes no backups.
	DefaultFolder bool
}

// Directory configures an LDAP directory that is mirrored into a shared address book.
// Its field Source reads the entries, Book names the address book, and Every is the refresh interval.
type Directory bookmirror.Directory

// ObjectStore configures the use of an object store. The zero value means none.
type ObjectStore = offload.Settings

// Documents configures the conversion of submitted documents.
type Documents struct {
	Programs source.Programs
	Workers  int // maximum number of PDF rendering processes; 0 means one per core
}
