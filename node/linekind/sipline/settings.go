package sipline

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem/sip"
)

func text(name, help string) settings.Key {
	return settings.Key{Section: "LINE#", Name: name, Kind: settings.Text, High: 255, Scope: settings.OfSite, Widens: true, Help: "SIP: " + help}
}

func file(name, help string) settings.Key {
	k := text(name, help)
	k.File = true
	return scoped(settings.OfMachine, k)
}

// scoped declares a setting that belongs to less than the trunk's site.
func scoped(scope settings.Scope, k settings.Key) settings.Key {
	k.Scope = scope
	return k
}

func number(name string, standard, low, high int, help string) settings.Key {
	return settings.Key{Section: "LINE#", Name: name, Kind: settings.Number, Default: strconv.Itoa(standard), Low: low, High: high, Scope: settings.OfSite, Widens: true, Help: "SIP: " + help}
}

func flag(name, standard, help string) settings.Key {
	return settings.Key{Section: "LINE#", Name: name, Kind: settings.Flag, Default: standard, Scope: settings.OfSite, Widens: true, Help: "SIP: " + help}
}

// word defines a SIP line setting whose value must be one of words. The first is the default.
func word(name, help string, words ...string) settings.Key {
	return settings.Key{Section: "LINE#", Name: name, Kind: settings.Word, Default: words[0], Words: words, Scope: settings.OfSite, Widens: true, Help: "SIP: " + help}
}

// shared returns a setting of modem lines that applies to trunks too.
func shared(name string) settings.Key {
	all := settings.SerialLine.Keys
	return all[slices.IndexFunc(all, func(k settings.Key) bool { return k.Name == name })]
}

// automatic is the value with which a setting leaves the choice to the driver.
const automatic = "auto"

var keys = []settings.Key{
	text("SERVER", "domain or address of the carrier or PBX, as HOST or HOST:PORT, or several separated by commas, the preferred one first. "+
		"A name without a port is looked up by NAPTR and SRV."),
	text("USER", "account name; empty if the server knows this machine by its address."),
	{
		Section: "LINE#",
		Name:    "PASSWORD",
		Kind:    settings.Text,
		High:    255,
		Secret:  true,
		FileKey: "PASSWORDFILE",
		SentTo:  []string{"SERVER", "PROXY"},
		Scope:   settings.OfSite,
		Widens:  true,
		Help:    "SIP: password of USER.",
	},
	file("PASSWORDFILE", "file that contains the password, in place of PASSWORD. A bare file name is relative to this settings file."),
	text("AUTHUSER", "name for digest authentication; empty: USER."),
	flag("REGISTER", "1", "register USER with the server. Without USER there is no registration."),
	number("EXPIRY", 120, 30, 86400, "lifetime of a registration in seconds."),
	number("CHANNELS", 2, 1, 1000, "simultaneous calls that the carrier allows, counted over all servers that use the trunk."),
	text("TRUNK", "lines with the same name share the registration and CHANNELS, cluster-wide; empty: USER@SERVER."),
	{
		Section: "LINE#",
		Name:    "NUMBERS",
		Kind:    settings.Text,
		Scope:   settings.OfSite,
		Widens:  true,
		Help: "SIP: further numbers of the trunk, separated by commas. " +
			"A block is written +49301234XX or +4930123400..+4930123449.",
	},
	word("TRANSPORT", "transport to the server; auto follows DNS, and otherwise uses UDP.", automatic, string(sip.UDP), string(sip.TCP), string(sip.TLS)),
	text("PROXY", "outbound proxy as HOST or HOST:PORT; empty: none."),
	{
		Section: "LINE#",
		Name:    "AUTHORITYPEM",
		Kind:    settings.PEM,
		FileKey: "AUTHORITY",
		Scope:   settings.OfSite,
		Widens:  true,
		Help:    "SIP: CA certificates that the server's certificate must chain to, as PEM text; empty: the system's.",
	},
	file("AUTHORITY", "PEM file with the CA certificates that the server's certificate must chain to; empty: the system's."),
	file("CERTIFICATE", "PEM file with this machine's certificate and private key, for servers that connect to it by TLS or ask for a client certificate."),
	flag("PING", "1", "send OPTIONS requests to check the server and keep NAT bindings open."),
	scoped(settings.OfMachine, text("SIPADDRESS", "local IP address for SIP and media; empty: all addresses.")),
	number("SIPPORT", 0, 0, 65535, "local port; 0: 5060, or 5061 with TLS, or a free port if that is taken and the trunk registers. "+
		"Each trunk of a machine needs its own."),
	{
		Section: "LINE#",
		Name:    "MEDIAPORTS",
		Kind:    settings.Text,
		High:    11,
		Default: "20100-22199",
		Help:    "SIP: UDP ports for RTP and T.38. Each call takes one even port.",
	},
	number("DSCP", 46, 0, 63, "DSCP mark of media packets: 46 is expedited forwarding, and 0 is none."),
	scoped(settings.OfNode, text("ADVERTISE", "public IP address to announce from behind NAT; empty: the address that the registrar reports, or else the local one.")),
	{
		Section: "LINE#",
		Name:    "ALLOW",
		Kind:    settings.Text,
		Scope:   settings.OfSite,
		Widens:  true,
		Help: "SIP: further addresses or networks that may send calls and media, " +
			"such as 192.0.2.0/24, separated by commas.",
	},
	text("CALLERID", "number shown to called stations; empty: the sender's own number, or NUMBER."),
	word("CALLERIDHEADER", "header that carries CALLERID.", string(sip.From), string(sip.Asserted), string(sip.Preferred), string(sip.RemoteParty)),
	text("FROMUSER", "user in the From header, for carriers that want the account there; CALLERID then goes into P-Preferred-Identity."),
	{
		Section: "LINE#",
		Name:    "CALLEDHEADER",
		Kind:    settings.Text,
		High:    64,
		Default: automatic,
		Scope:   settings.OfSite,
		Widens:  true,
		Help: "SIP: Request-URI, or the name of any header that carries the called number, such as To or Diversion; " +
			"auto takes the first of P-Called-Party-ID, Request-URI, To and Diversion " +
			"that has an owner or a rule, or is in NUMBERS.",
	},
	word("DIALFORMAT", "form of dialled numbers: local (030123, as from a telephone), plus (+4930123), 00 (004930123) or digits (4930123).",
		"local", "plus", "00", "digits"),
	flag("USERPHONE", "0", "add user=phone to URIs that hold a telephone number."),
	word("T38",
		"auto switches from G.711 to T.38 if the peer agrees, unless it has failed recently; "+
			"on does so always; first offers T.38 in the first INVITE; off uses G.711 only.",
		automatic, "on", "first", "off"),
	number("T38VERSION", 0, 0, 3, "T.38 version to offer. All are accepted."),
	number("T38REDUNDANCY", 3, 1, 8, "consecutive lost T.38 packets that the peer can recover."),
	flag("T38FEC", "0", "offer forward error correction in place of redundancy."),
	number("T38DATAGRAM", 0, 0, 1400, "largest T.38 datagram to send, in bytes; 0: the size that the peer declares."),
	word("CODEC", "G.711 variant to offer first.", "PCMA", "PCMU"),
	word("SRTP", "accept takes encrypted audio if offered; offer also offers it; require refuses plain audio and T.38, which is never encrypted.", "accept", "offer", "require"),
	flag("ECM", "1", "older form of NOECM: 0 means NOECM=1."),
	shared("NOECM"),
	shared("NOJBIG"),
	shared("MAXRATE"),
	number("RINGTIME", 60, 10, 300, "seconds to wait for an answer."),
	shared("DIALTIME"),
	number("SESSIONTIME", 1800, 90, 86400, "session timer in seconds, after which the carrier ends a call whose server has died."),
	flag("DAILYPROOF", "0", "every server faxes a test page to NUMBER once a day, and a failure raises an alarm. The calls may cost money."),
	text("PROOFNUMBER", "outside number that a proof calls in place of NUMBER. It must forward calls to the trunk."),
}

// values holds the validated values of keys.
type values map[string]string

func (v values) flag(key string) bool { return v[key] == "1" }

func (v values) number(key string) int {
	n, _ := strconv.Atoi(v[key]) // validated by the schema
	return n
}

func (v values) seconds(key string) time.Duration { return time.Duration(v.number(key)) * time.Second }

// choice returns the value of a key, or "" for automatic.
func (v values) choice(key string) string {
	if strings.EqualFold(v[key], automatic) {
		return ""
	}
	return v[key]
}

func check(v *settings.Values, section string) error {
	switch {
	case v.Text(section, "SERVER") == "":
		return v.Missing(section, "SERVER", "name the SIP domain or address of the carrier or PBX")
	case v.Text(section, "PASSWORD") != "" && v.Text(section, "PASSWORDFILE") != "":
		return v.Refuse(section, "PASSWORDFILE", "cannot be combined with PASSWORD; remove one of them")
	case strings.Trim(v.Text(section, "DIALPREFIX"), "0123456789*#{}") != "":
		return v.Refuse(section, "DIALPREFIX", "may contain only digits, * and # on a SIP trunk")
	case v.Text(section, "PROOFNUMBER") != "" && fax.Digits(v.Text(section, "PROOFNUMBER")) == "":
		return v.Refuse(section, "PROOFNUMBER", "must be a fax number")
	}
	return nil
}

// parse converts the settings of a line. It reads no files; see loadFiles.
func parse(l settings.Line) (cfg sip.Config, own blocks, err error) {
	v := values(l.Own)
	cfg = sip.Config{
		Server: v["SERVER"], Proxy: v["PROXY"], Transport: sip.Transport(v.choice("TRANSPORT")), NoPing: !v.flag("PING"),
		User: v["USER"], AuthUser: v["AUTHUSER"], Password: v["PASSWORD"], Register: v.flag("REGISTER") && v["USER"] != "", Expiry: v.seconds("EXPIRY"),
		CallerID: cmp.Or(v["CALLERID"], fax.Digits(l.Number)), CallerIDHeader: sip.Header(v["CALLERIDHEADER"]), FromUser: v["FROMUSER"],
		UserPhone: v.flag("USERPHONE"), CalledHeader: sip.Header(v.choice("CALLEDHEADER")),
		Mode:       map[string]sip.Mode{"first": sip.T38First, "off": sip.G711}[v["T38"]],
		SRTP:       map[string]sip.Encryption{"offer": sip.SRTPOffer, "require": sip.SRTPRequire}[v["SRTP"]],
		PreferPCMU: v["CODEC"] == "PCMU", T38Version: v.number("T38VERSION"), FEC: v.flag("T38FEC"),
		MaxBitRate: v.number("MAXRATE"), Redundancy: v.number("T38REDUNDANCY"), MaxDatagram: v.number("T38DATAGRAM"),
		RingTimeout: v.seconds("RINGTIME"), DialTimeout: v.seconds("DIALTIME"), SessionExpiry: v.seconds("SESSIONTIME"), DSCP: v.number("DSCP"),
	}
	if err := parseAddresses(v, &cfg); err != nil {
		return cfg, nil, err
	}
	if own, err = parseBlocks(v["NUMBERS"]); err != nil {
		return cfg, nil, fmt.Errorf("NUMBERS: %w", err)
	}
	cfg.OwnNumber = own.with(l.Number).Contain
	if main := (blocks{}).with(l.Number); main != nil {
		cfg.MainNumber = main.Contain
	}
	return cfg, own, cfg.Validate()
}

// overriddenLessons returns the topics that the settings of a line decide.
func overriddenLessons(l settings.Line) (topics []string) {
	if l.Own["ADVERTISE"] != "" {
		topics = append(topics, fax.LessonAddress)
	}
	if l.Own["FROMUSER"] != "" || slices.Contains(l.Given, "CALLERIDHEADER") {
		topics = append(topics, fax.LessonFrom)
	}
	if l.Own["T38"] != automatic {
		topics = append(topics, fax.LessonMedia)
	}
	return topics
}

func parseAddresses(v values, cfg *sip.Config) (err error) {
	var local netip.Addr
	for _, a := range []struct {
		key  string
		addr *netip.Addr
	}{{"SIPADDRESS", &local}, {"ADVERTISE", &cfg.Advertise}} {
		if *a.addr, err = netip.ParseAddr(v[a.key]); err != nil && v[a.key] != "" {
			return fmt.Errorf("%s must be an IP address, not %q", a.key, v[a.key])
		}
	}
	port := 5060
	if cfg.Transport == sip.TLS {
		port = 5061
	}
	cfg.Listen = netip.AddrPortFrom(local, uint16(cmp.Or(v.number("SIPPORT"), port)))
	cfg.AnyPort = cfg.Register && v.number("SIPPORT") == 0
	for _, item := range list(v["ALLOW"]) {
		network, err := netip.ParsePrefix(item)
		if addr, notAddr := netip.ParseAddr(item); notAddr == nil {
			network = netip.PrefixFrom(addr, addr.BitLen())
		} else if err != nil {
			return fmt.Errorf("ALLOW must list IP addresses or networks such as 192.0.2.0/24, not %q", item)
		}
		cfg.Allow = append(cfg.Allow, network)
	}
	from, to, _ := strings.Cut(v["MEDIAPORTS"], "-")
	low, errLow := strconv.ParseUint(from, 10, 16)
	high, errHigh := strconv.ParseUint(to, 10, 16)
	if errLow != nil || errHigh != nil || low == 0 || low > high {
		return fmt.Errorf("MEDIAPORTS must be a range of ports such as 20100-22199, not %q", v["MEDIAPORTS"])
	}
	if even := int(high/2 - (low-1)/2); even < v.number("CHANNELS") {
		return fmt.Errorf("MEDIAPORTS has %d even ports, but each of the %d CHANNELS needs one; widen the range", even, v.number("CHANNELS"))
	}
	cfg.MinPort, cfg.MaxPort = uint16(low), uint16(high)
	return nil
}

// list splits a comma-separated setting.
func list(value string) (items []string) {
	for item := range strings.SplitSeq(value, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}

// loadFiles adds the password and certificates that v names to cfg. Relative names start at dir.
func loadFiles(v values, dir string, cfg *sip.Config) error {
	files := make(map[string][]byte)
	if text := v["AUTHORITYPEM"]; text != "" {
		files["AUTHORITY"] = []byte(text)
	}
	for _, key := range []string{"PASSWORDFILE", "AUTHORITY", "CERTIFICATE"} {
		if v[key] == "" {
			continue
		}
		data, err := os.ReadFile(settings.Locate(dir, v[key]))
		if err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
		files[key] = data
	}
	if data, ok := files["PASSWORDFILE"]; ok {
		first, _, _ := strings.Cut(strings.TrimPrefix(string(data), "\ufeff"), "\n")
		cfg.Password = strings.TrimSuffix(first, "\r")
	}
	cfg.TLS = &tls.Config{}
	if data, ok := files["AUTHORITY"]; ok {
		if cfg.TLS.RootCAs = x509.NewCertPool(); !cfg.TLS.RootCAs.AppendCertsFromPEM(data) {
			return errors.New("AUTHORITY: the file contains no PEM certificate")
		}
	}
	if data, ok := files["CERTIFICATE"]; ok {
		pair, err := tls.X509KeyPair(data, data)
		if err != nil {
			return fmt.Errorf("CERTIFICATE: the file must contain a certificate and its private key: %w", err)
		}
		cfg.TLS.Certificates = []tls.Certificate{pair}
	}
	return nil
}
