package sip

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
)

// Transport is the protocol that carries SIP.
type Transport string

// The supported transports.
const (
	UDP Transport = "udp"
	TCP Transport = "tcp"
	TLS Transport = "tls"
)

// Mode selects between T.38 and G.711 for a call.
type Mode uint8

const (
	// Auto starts in G.711 and switches to T.38 if the peer agrees.
	Auto Mode = iota
	// G711 neither offers nor accepts T.38.
	G711
	// T38First offers T.38 in the first INVITE. If that is refused, the call is placed
	// again as with Auto. Incoming calls are treated as with Auto.
	T38First
)

// Encryption is the policy for SRTP.
type Encryption uint8

const (
	// SRTPAccept offers plain RTP and accepts SRTP where the peer offers it. With TLS, it offers
	// SRTP if plain RTP is refused.
	SRTPAccept Encryption = iota
	// SRTPOffer offers SRTP. It still accepts plain RTP and T.38, which is never encrypted.
	SRTPOffer
	// SRTPRequire refuses plain RTP and T.38.
	SRTPRequire
)

// Header names the place of a telephone number in an INVITE.
type Header string

// The places of the caller ID (From, Asserted, Preferred, RemoteParty) and of the called
// number (CalledParty, RequestURI, To).
const (
	From        Header = "From"
	Asserted    Header = "P-Asserted-Identity"
	Preferred   Header = "P-Preferred-Identity"
	RemoteParty Header = "Remote-Party-ID"
	CalledParty Header = "P-Called-Party-ID"
	RequestURI  Header = "Request-URI"
	To          Header = "To"
)

// Config configures a Trunk. Only Server is required.
type Config struct {
	// Server is the SIP domain or the address of the carrier or PBX, as host or host:port.
	// A name without a port is looked up as RFC 3263 describes. Several servers are separated by
	// commas, in order of preference.
	Server string
	// Proxy, if set, is the host or host:port to which requests are sent in place of Server.
	// It may be a list too; only the first Server is then used.
	Proxy string
	// Transport is the transport to the server. If empty, the NAPTR and SRV records decide,
	// and UDP is used if there are none. See also Trunk.AllowDowngrade.
	Transport Transport
	// TLS configures TLS connections to the server; nil trusts the system's authorities.
	// Connections from the server are accepted only if TLS has a certificate.
	TLS *tls.Config
	// DNS lists the name servers to query. If empty, the system's are used.
	DNS []netip.AddrPort

	User     string // the account
	AuthUser string // the name for digest authentication; empty: User
	Password string
	// Register makes the Trunk register. Otherwise the server must know it by its address.
	Register bool
	// Standby starts the Trunk without its registration; see Trunk.SetStandby.
	Standby bool
	// Expiry is the lifetime requested for a registration; 0 means 5 minutes.
	Expiry time.Duration
	// NoPing turns off the OPTIONS requests that check the server and keep NAT bindings open.
	NoPing bool

	// Listen is the local address for SIP. Without an address all addresses are used, and
	// with port 0 the operating system chooses the port.
	Listen netip.AddrPort
	// AnyPort lets the operating system choose the port if that of Listen is taken, or is the server's own.
	AnyPort bool
	// Advertise is the public address to put into SIP and SDP behind NAT. Without it, a Trunk that
	// registers announces the address that its server reports.
	Advertise netip.Addr
	// MinPort and MaxPort are the port range for media, of which each call takes one even
	// port. If both are 0, the operating system chooses the ports.
	MinPort, MaxPort uint16
	// DSCP is the code point with which media packets are marked, 0 to 63.
	DSCP int
	// Allow lists networks that may send calls and media, besides the server's addresses.
	Allow []netip.Prefix

	// CallerID is the number shown to called stations.
	CallerID string
	// CallerIDHeader is the header for CallerID; empty means From. With any other header,
	// From holds FromUser. So it does if the server refuses a call with CallerID in From.
	CallerIDHeader Header
	// FromUser, if set, is always the user in From. A CallerID for which no other header is
	// named is then sent in P-Preferred-Identity.
	FromUser string
	// UserPhone adds user=phone to URIs that hold a telephone number.
	UserPhone bool
	// CalledHeader, if set, is RequestURI or any header from which the called number is taken.
	// If it is unset or holds no number, the first of CalledParty, RequestURI and To that holds a
	// number of the trunk is used.
	CalledHeader Header
	// OwnNumber reports whether a number belongs to the trunk. It may be nil.
	OwnNumber func(number string) bool
	// MainNumber reports whether a number is the trunk's main number. If it is not nil, a call to
	// User has no called number, unless OwnNumber or Listed accepts User.
	MainNumber func(number string) bool
	// Listed reports whether the faxes to a number have a recipient. It may be nil.
	Listed func(number string) bool

	// Mode is the Mode of calls for which CallOptions select none.
	Mode Mode
	SRTP Encryption
	// PreferPCMU offers µ-law before A-law.
	PreferPCMU bool
	// T38Version is the version to offer, 0 to 3. All of them are accepted.
	T38Version int
	// MaxBitRate is the T38MaxBitRate to declare; 0 means 14400. The rate itself is limited by
	// modem.Options.
	MaxBitRate int
	// FEC offers forward error correction for T.38 in place of redundancy.
	FEC bool
	// Redundancy is the number of consecutive lost T.38 packets that the peer can recover;
	// 0 means 3.
	Redundancy int
	// MaxDatagram, if not 0, replaces the T38FaxMaxDatagram that the peer declares.
	MaxDatagram int

	// RingTimeout limits the wait for an answer; 0 means 60 seconds.
	RingTimeout time.Duration
	// DialTimeout limits the wait for a fax machine after the answer and any post-dial digits;
	// 0 means 60 seconds.
	DialTimeout time.Duration
	// SessionExpiry is the session interval to request (RFC 4028); 0 means 30 minutes.
	SessionExpiry time.Duration

	// NoChannel selects the response to a call for which no Channel is waiting. If it is
	// nil, the response is Busy.
	NoChannel func() Refusal
	// Journal stores the dialogs of running calls. It may be nil.
	Journal Journal
	// Memory stores the lessons of the Trunk. If it is nil, they end with the Trunk.
	Memory Memory
	// OnState is called when the State changes, by one goroutine at a time. It may be nil.
	OnState func(State)
	// Log receives diagnostic messages. It may be nil.
	Log *slog.Logger

	// simulatedUDP, if not nil, opens the sockets for SIP and media in place of the network.
	simulatedUDP func(netip.AddrPort) (media.Conn, error)
	// simulatedHosts replaces DNS for the names in routes if simulatedUDP is set.
	simulatedHosts map[string][]hop
}

// Validate returns an error that names the first invalid field.
func (c *Config) Validate() error {
	for _, server := range entries(c.Server) {
		if _, _, err := splitHost(server); err != nil {
			return fmt.Errorf("the SIP server %w", err)
		}
	}
	for _, proxy := range c.destinations() {
		if _, _, err := splitHost(proxy); err != nil {
			return fmt.Errorf("the outbound proxy %w", err)
		}
	}
	for _, name := range []string{c.User, c.AuthUser, c.FromUser} {
		if name != printable(name) {
			return fmt.Errorf("the user name %q is too long or contains a control character", name)
		}
	}
	if _, ok := dialString(c.CallerID); c.CallerID != "" && !ok {
		return fmt.Errorf("the caller ID %q is not a telephone number", c.CallerID)
	}
	switch {
	case !oneOf(c.Transport, "", UDP, TCP, TLS):
		return fmt.Errorf("unknown transport %q: use udp, tcp or tls", c.Transport)
	case c.Register && c.User == "":
		return errors.New("registration needs a user name")
	case !oneOf(c.CallerIDHeader, "", From, Asserted, Preferred, RemoteParty):
		return fmt.Errorf("unsupported SIP header %q for the caller ID: use %s, %s, %s or %s", c.CallerIDHeader, From, Asserted, Preferred, RemoteParty)
	case strings.Trim(string(c.CalledHeader), alphanumeric+"-_.") != "":
		return fmt.Errorf("%q is not the name of a SIP header: for the called number, use %s or a name such as %s", c.CalledHeader, RequestURI, CalledParty)
	case c.T38Version < 0 || c.T38Version > 3:
		return fmt.Errorf("T.38 version %d is not supported: use 0 to 3", c.T38Version)
	case c.Mode == T38First && c.SRTP == SRTPRequire:
		return errors.New("T.38 is not encrypted, so it cannot be used where SRTP is required")
	case c.DSCP < 0 || c.DSCP > 63:
		return fmt.Errorf("the DSCP %d is not valid: use 0 to 63", c.DSCP)
	case c.Expiry < 0 || c.RingTimeout < 0 || c.DialTimeout < 0:
		return errors.New("the registration expiry and the timeouts must not be negative")
	case c.SessionExpiry != 0 && c.SessionExpiry < minSessionExpiry:
		return fmt.Errorf("the session interval must be at least %.0f seconds", minSessionExpiry.Seconds())
	}
	return nil
}

// withDefaults returns c with defaults in its unset fields.
func (c Config) withDefaults() Config {
	c.AuthUser = cmp.Or(c.AuthUser, c.User)
	c.Expiry = cmp.Or(c.Expiry, 5*time.Minute)
	c.RingTimeout = cmp.Or(c.RingTimeout, time.Minute)
	c.DialTimeout = cmp.Or(c.DialTimeout, time.Minute)
	c.SessionExpiry = cmp.Or(c.SessionExpiry, 30*time.Minute)
	c.Log = cmp.Or(c.Log, slog.New(slog.DiscardHandler))
	if c.Memory == nil {
		c.Memory = newPrivateMemory()
	}
	if c.CallerIDHeader = cmp.Or(c.CallerIDHeader, From); c.FromUser != "" && c.CallerIDHeader == From {
		c.CallerIDHeader = Preferred
	}
	return c
}

// allowsT38 reports whether a call in the given mode may use T.38.
func (c *Config) allowsT38(mode Mode) bool { return mode != G711 && c.SRTP != SRTPRequire }

func oneOf[T comparable](v T, values ...T) bool { return slices.Contains(values, v) }

// entries splits a list of servers. The result is never empty.
func entries(list string) (all []string) {
	for entry := range strings.SplitSeq(list, ",") {
		all = append(all, strings.TrimSpace(entry))
	}
	return all
}

// destinations returns the configured hosts to which requests are sent.
func (c *Config) destinations() []string { return entries(cmp.Or(c.Proxy, c.Server)) }

// splitHost parses host or host:port. The port is 0 if there is none.
func splitHost(s string) (host string, port uint16, err error) {
	host = strings.Trim(s, "[]")
	if h, p, err := net.SplitHostPort(s); err == nil {
		n, err := strconv.ParseUint(p, 10, 16)
		if err != nil || n == 0 {
			return "", 0, fmt.Errorf("%q is not valid: write host or host:port, without a scheme", s)
		}
		host, port = h, uint16(n)
	}
	if _, err := netip.ParseAddr(host); err != nil && (host == "" || strings.Trim(host, alphanumeric+".-_") != "") {
		return "", 0, fmt.Errorf("%q is not valid: write host or host:port", s)
	}
	return host, port, nil
}
