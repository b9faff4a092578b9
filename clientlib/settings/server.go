package settings

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// File names.
const (
	ServerFile   = "NCFXSERVER.DAT"     // a node's settings, in its DATA directory
	ShippedFile  = "CLIENTSETTINGS.TXT" // stored on the node and merged into each client's ClientFile
	ClientFile   = "NCFAXCLIENT.DAT"    // a client's settings
	ServerFolder = "DATA"
)

// ServerSchema describes NCFXSERVER.DAT with the built-in modem line types.
var ServerSchema = ForLines(SerialLine, SimulatedLine)

// serverKeys are the keys of NCFXSERVER.DAT outside [LINEn].
var serverKeys = slices.Concat(nodeKeys, webKeys, documentKeys, directoryKeys, storageKeys)

// Server holds the parsed settings of NCFXSERVER.DAT.
type Server struct {
	Name      string
	Site      string // the node's location
	NoVote    bool
	Telephone Telephone
	Client    Listen // TCP, for clients
	Cluster   Listen // UDP and TCP, for other nodes
	Web       Web
	Sessions  Sessions
	Copies    int   // replicas per document
	Plain     bool  // documents are not encrypted on disk
	Quota     int64 // bytes of documents; 0 means no quota
	Cache     int64 // bytes of cached documents; 0 means none
	MinFree   int64 // bytes of disk space to keep free
	Documents Documents
	Cover     Cover
	Header    Header
	Directory Directory
	Backup    Backup
	Printing  []string // print command and arguments; empty means lp
	Lines     []Line

	DrainLimit time.Duration // for calls in progress when the node stops or a line is drained

	ElectionTimeout time.Duration // minimum
	ConnectTimeout  time.Duration // minimum, between nodes
}

// Web holds the web server settings.
type Web struct {
	Listen           string // host:port; empty disables the web server
	Advertise        string // host:port at which browsers reach the node; empty means Listen
	Certificate, Key string // file names; empty means the cluster's certificate
	ACME             string // host name for an ACME certificate; empty disables ACME
	Authority        string // ACME directory URL; empty means Let's Encrypt
	URL              string // public origin, such as https://fax.example; may be empty
}

// TrustedProxies returns the networks in [WEB] TRUSTEDPROXIES. v must come from a server
// schema.
func (v *Values) TrustedProxies() []netip.Prefix {
	networks, _ := parseNetworks(v.Text("WEB", "TRUSTEDPROXIES")) // validated by checkServer
	return networks
}

// parseNetworks parses a comma-separated list of IP addresses and networks.
func parseNetworks(list string) (networks []netip.Prefix, err error) {
	for _, text := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		network, err := netip.ParsePrefix(text)
		if addr, errAddr := netip.ParseAddr(text); errAddr == nil {
			network = netip.PrefixFrom(addr.Unmap(), addr.Unmap().BitLen())
		} else if err != nil {
			return nil, fmt.Errorf("%q is not an IP address or a network such as 10.1.0.0/24", text)
		}
		networks = append(networks, network)
	}
	return networks, nil
}

// Directory holds the settings of the LDAP server that supplies a shared address book.
type Directory struct {
	Address             string // LDAP URL; empty means no directory
	Book                string
	Account             string
	Password, Authority string // file names
	Hours               int
}

// Telephone describes the location of the node's lines in the telephone network.
type Telephone struct {
	Country       string // two upper-case letters
	Area          string
	International string
	Trunk         string
	Extensions    int  // maximum digits of a PBX extension; 0 means no extensions
	CallOwn       bool // dial the cluster's own numbers instead of delivering internally
}

// Documents holds the settings of document conversion.
type Documents struct {
	// Converter programs. Empty means autodetect, and "off" disables one.
	Ghostscript, LibreOffice, RSVGConvert, HEIFConvert, Chromium string

	Workers int // PDF rendering processes; 0 means one per core
}

// Cover names the template and font files for cover pages. Bare file names are relative to
// the directory of NCFXSERVER.DAT.
type Cover struct {
	Template string // empty means the built-in template
	Fonts    []string
}

// Header holds the settings of the header line on sent pages.
type Header struct {
	On       bool
	Name     string // of the sender
	Language string // two letters
	TimeZone string // IANA name; empty means the local zone
}

// Listen is a listen address and the address advertised for it.
type Listen struct {
	Bind      string // host:port; an empty host means all addresses
	Advertise string // host:port; empty means Bind
}

// Server returns the node's settings. v must come from a server schema.
func (v *Values) Server() Server {
	s := Server{
		Name:   v.Text("NODE", "NAME"),
		Site:   v.Text("NODE", "SITE"),
		NoVote: !v.Flag("NODE", "VOTE"),
		Telephone: Telephone{
			Country: strings.ToUpper(v.Text("TELEPHONE", "COUNTRY")), Area: v.Text("TELEPHONE", "AREA"),
			International: strings.ToUpper(v.Text("TELEPHONE", "INTERNATIONALPREFIX")), Trunk: v.Text("TELEPHONE", "TRUNKPREFIX"),
			Extensions: v.Int("TELEPHONE", "EXTENSIONDIGITS"), CallOwn: v.Flag("TELEPHONE", "CALLOWNNUMBERS"),
		},
		Client:          v.listen("SERVERTCPADDRESS", "SERVERTCPPORT", "ADVERTISETCP"),
		Cluster:         v.listen("SERVERUDPADDRESS", "SERVERUDPPORT", "ADVERTISEUDP"),
		Web:             v.web(),
		Sessions:        v.sessions(),
		ElectionTimeout: time.Duration(v.Int("NETWORK", "ELECTIONTIMEOUT")) * time.Millisecond,
		ConnectTimeout:  time.Duration(v.Int("NETWORK", "CONNECTTIMEOUT")) * time.Second,

		Copies:  v.Int("NETWORK", "COPIES"),
		Plain:   !v.Flag("CLUSTER", "ENCRYPTATREST"),
		Quota:   int64(v.Int("STORAGE", "QUOTA")) << 20,
		Cache:   int64(v.Int("STORAGE", "CACHE")) << 20,
		MinFree: int64(v.Int("STORAGE", "MINFREE")) << 20,
		Documents: Documents{
			Ghostscript: v.Text("DOCUMENTS", "GHOSTSCRIPT"), LibreOffice: v.Text("DOCUMENTS", "LIBREOFFICE"),
			RSVGConvert: v.Text("DOCUMENTS", "RSVGCONVERT"), HEIFConvert: v.Text("DOCUMENTS", "HEIFCONVERT"),
			Chromium: v.Text("DOCUMENTS", "CHROMIUM"), Workers: v.Int("DOCUMENTS", "WORKERS"),
		},
		Cover: Cover{Template: v.Text("COVER", "TEMPLATE")},
		Header: Header{
			On: v.Flag("HEADER", "ON"), Name: cmp.Or(v.Text("HEADER", "NAME"), v.Text("NODE", "SITE"), v.Text("NODE", "NAME")),
			Language: v.Text("HEADER", "LANGUAGE"), TimeZone: v.Text("HEADER", "TIMEZONE"),
		},
		Backup:   v.backup(),
		Printing: strings.Fields(v.Text("PRINTING", "COMMAND")),
		Directory: Directory{Address: v.Text("DIRECTORY", "ADDRESS"), Book: v.Text("DIRECTORY", "BOOK"), Account: v.Text("DIRECTORY", "ACCOUNT"),
			Password: v.secretFile("DIRECTORY", "PASSWORD"), Authority: v.Text("DIRECTORY", "AUTHORITY"), Hours: v.Int("DIRECTORY", "HOURS")},
	}
	s.DrainLimit = time.Duration(v.Int("NODE", "DRAINLIMIT")) * time.Second
	s.Cover.Fonts = splitList(v.Text("COVER", "FONTS"))
	for _, section := range v.Numbered("LINE") {
		s.Lines = append(s.Lines, v.line(section))
	}
	return s
}

func (v *Values) listen(address, port, advertise string) Listen {
	return Listen{
		Bind:      net.JoinHostPort(v.Text("NETWORK", address), v.Text("NETWORK", port)),
		Advertise: v.Text("NETWORK", advertise),
	}
}

func checkServer(v *Values) []error {
	var faults []error
	faults = append(faults, v.checkBackup()...)
	faults = append(faults, v.checkMail()...)
	faults = append(faults, v.checkOIDC()...)
	faults = append(faults, v.checkObjectStore()...)
	faults = append(faults, v.checkOutFolders()...)
	faults = append(faults, v.checkInFolders()...)
	if name := v.Text("NODE", "NAME"); name != "" {
		if err := fax.CheckName("node", name); err != nil {
			faults = append(faults, v.fault("NODE", "NAME", "is invalid: %v", err))
		}
	}
	samePlace := v.Text("NETWORK", "SERVERTCPADDRESS") == v.Text("NETWORK", "SERVERUDPADDRESS")
	if samePlace && v.Int("NETWORK", "SERVERTCPPORT") == v.Int("NETWORK", "SERVERUDPPORT") {
		faults = append(faults, v.fault("NETWORK", "SERVERTCPPORT", "and SERVERUDPPORT are both %s; clients and nodes need different ports", v.Text("NETWORK", "SERVERTCPPORT")))
	}
	faults = append(faults, v.checkWeb()...)
	devices := map[string]string{}
	for _, section := range v.Numbered("LINE") {
		kind := v.kind(section)
		if err := v.checkLine(section, kind); err != nil {
			faults = append(faults, err)
		}
		device := v.Text(section, "DEVICE")
		if first, duplicate := devices[device]; duplicate && kind.Alone {
			faults = append(faults, v.fault(section, "DEVICE", "%s is already used by [%s]", device, first))
		}
		devices[device] = section
	}
	return faults
}

// faultInSection returns an error about a missing key, citing the file and line of another key
// in the same section.
func (v *Values) faultInSection(section, key, format string, args ...any) error {
	err := v.fault(section, key, format, args...).(*Fault)
	for _, s := range v.All() {
		if s.Section == section && s.Origin != DefaultOrigin {
			err.Where = s.Origin
			break
		}
	}
	return err
}

// Values of ACCOUNTINUSE.
const (
	InUseAllow    = "ALLOW"
	InUseRefuse   = "REFUSE"
	InUseTakeOver = "TAKEOVER"
)

// Sessions holds a node's login and session limits.
type Sessions struct {
	InUse string        // policy for a second login: InUseAllow, InUseRefuse or InUseTakeOver
	Idle  time.Duration // idle timeout; 0 means none
	Life  time.Duration // maximum session lifetime; 0 means none
	// Visitors allows creating a temporary account by logging in. The fields below limit
	// such accounts.
	Visitors  bool
	Most      int           // concurrent visitors
	MostNear  int           // concurrent visitors per address
	PerMinute int           // new visitors per minute
	Grace     time.Duration // how long a disconnected visitor is kept
}

func (v *Values) sessions() Sessions {
	return Sessions{
		InUse:     v.Text("NETWORK", "ACCOUNTINUSE"),
		Idle:      time.Duration(v.Int("SESSION", "IDLELIMIT")) * time.Minute,
		Life:      time.Duration(v.Int("SESSION", "LIFELIMIT")) * time.Hour,
		Visitors:  v.Flag("NETWORK", "ALLOWAUTOACCOUNTCREATION"),
		Most:      v.Int("VISITORS", "MOST"),
		MostNear:  v.Int("VISITORS", "MOSTPERADDRESS"),
		PerMinute: v.Int("VISITORS", "MOSTPERMINUTE"),
		Grace:     time.Duration(v.Int("VISITORS", "GRACE")) * time.Second,
	}
}
