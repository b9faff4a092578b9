package settings

import (
	"net"
	"net/mail"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

var mailSecurity = []string{"starttls", "tls", "none"}

// oauthServers are the keys that decide who receives the OAuth2 secrets, or the access tokens.
var oauthServers = []string{"OAUTHURL", "SERVER", "SECURITY", "IMAPSERVER", "IMAPSECURITY", "AUTHORITYPEM"}

// mailKeys are the keys of [MAIL].
var mailKeys = []Key{
	{
		Section:      "MAIL",
		Name:         "SERVER",
		Kind:         HostPort,
		PortOptional: true,
		Scope:        OfCluster,
		Live:         true,
		Help: "SMTP server for outgoing mail, as HOST or HOST:PORT (docs/setup/mail.md). " +
			"The default port is 465 for tls, 587 with a USER, and otherwise 25; empty: this fax server sends no mail.",
	},
	{
		Section: "MAIL",
		Name:    "SECURITY",
		Kind:    Word,
		Default: "starttls",
		Words:   mailSecurity,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Encryption of the connection to SERVER: starttls (ports 25 and 587), tls (port 465) or none.",
	},
	{
		Section: "MAIL",
		Name:    "FROM",
		Kind:    Text,
		High:    fax.MaxMailAddress,
		Scope:   OfCluster,
		Live:    true,
		Help: "Sender of outgoing mail, as ADDRESS or NAME <ADDRESS>. " +
			"It may be MAILBOX, which then receives the bounces. It cannot be an address in DOMAIN.",
	},
	{
		Section: "MAIL",
		Name:    "USER",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "User name at SERVER; empty: no login.",
	},
	{
		Section: "MAIL",
		Name:    "PASSWORD",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "PASSWORDFILE",
		SentTo:  []string{"SERVER", "SECURITY", "AUTHORITYPEM"},
		Scope:   OfCluster,
		Live:    true,
		Help:    "Password of USER; empty: OAuth2.",
	},
	expiryKey("MAIL", "PASSWORD"),
	{
		Section: "MAIL",
		Name:    "PASSWORDFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help: "File with the password of USER, in place of PASSWORD. " +
			"Bare file names in this section are relative to this settings file.",
	},
	{
		Section: "MAIL",
		Name:    "WEBURL",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Address of the web client for links in mails, such as https://fax.example.com; empty: [WEB] URL.",
	},
	{
		Section: "MAIL",
		Name:    "DOMAIN",
		Kind:    Text,
		High:    253,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Mail domain for sending faxes, as in NUMBER@fax.example.com.",
	},
	{
		Section: "MAIL",
		Name:    "MAILBOX",
		Kind:    Text,
		High:    fax.MaxMailAddress,
		Scope:   OfCluster,
		Live:    true,
		Help: "Mail address for sending faxes whose number starts the subject. " +
			"With IMAPSERVER, the address of that mailbox.",
	},
	{
		Section: "MAIL",
		Name:    "ADDRESS",
		Kind:    Address,
		Live:    true,
		Help:    "Listen address for mail to be faxed; empty: all addresses.",
	},
	{
		Section: "MAIL",
		Name:    "PORT",
		Kind:    Number,
		Default: "0",
		High:    65535,
		Live:    true,
		Help:    "SMTP port for mail to be faxed, usually 2525; 0: off.",
	},
	{
		Section: "MAIL",
		Name:    "TRUSTED",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "IP addresses or networks of mail servers and copiers that need no login, separated by commas. " +
			"They must not pass on mail with a forged sender.",
	},
	{
		Section: "MAIL",
		Name:    "CERTIFICATE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "PEM file with the certificate for STARTTLS on PORT; empty: a self-signed certificate.",
	},
	{
		Section: "MAIL",
		Name:    "KEY",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "PEM file with the private key of CERTIFICATE.",
	},
	{
		Section:      "MAIL",
		Name:         "IMAPSERVER",
		Kind:         HostPort,
		PortOptional: true,
		Scope:        OfCluster,
		Live:         true,
		Help: "IMAP server that holds MAILBOX, as HOST or HOST:PORT. " +
			"The default port is 993 for tls, and otherwise 143; empty: no mailbox is read.",
	},
	{
		Section: "MAIL",
		Name:    "IMAPSECURITY",
		Kind:    Word,
		Default: "tls",
		Words:   mailSecurity,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Encryption of the connection to IMAPSERVER: tls (port 993), starttls (port 143) or none.",
	},
	{
		Section: "MAIL",
		Name:    "IMAPUSER",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "User name at IMAPSERVER; empty: MAILBOX.",
	},
	{
		Section: "MAIL",
		Name:    "IMAPPASSWORD",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "IMAPPASSWORDFILE",
		SentTo:  []string{"IMAPSERVER", "IMAPSECURITY", "AUTHORITYPEM"},
		Scope:   OfCluster,
		Live:    true,
		Help:    "Password of IMAPUSER; empty: OAuth2.",
	},
	expiryKey("MAIL", "IMAPPASSWORD"),
	{
		Section: "MAIL",
		Name:    "IMAPPASSWORDFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "File with the password of IMAPUSER, in place of IMAPPASSWORD.",
	},
	{
		Section: "MAIL",
		Name:    "IMAPVERIFY",
		Kind:    Text,
		High:    253,
		Scope:   OfCluster,
		Live:    true,
		Help: "Who verifies the senders in the mailbox. Enter the server name that starts Authentication-Results, " +
			"or the word microsoft, or the word mailbox if the mailbox accepts only authenticated senders.",
	},
	{
		Section: "MAIL",
		Name:    "IMAPSECONDS",
		Kind:    Number,
		Default: "30",
		Low:     1,
		High:    3600,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Seconds between two polls of the mailbox.",
	},
	{
		Section: "MAIL",
		Name:    "MAXSIZE",
		Kind:    Number,
		Default: "25",
		Low:     1,
		High:    64,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Maximum size of a mail to be faxed, in MiB.",
	},
	{
		Section: "MAIL",
		Name:    "PERHOUR",
		Kind:    Number,
		Default: "200",
		Low:     1,
		High:    100_000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Faxes that an account may submit by mail per hour at this server. Further mails wait.",
	},
	{
		Section: "MAIL",
		Name:    "AUTHORITYPEM",
		Kind:    PEM,
		FileKey: "AUTHORITY",
		Scope:   OfCluster,
		Live:    true,
		Help:    "CA certificates that signed the server's certificate; empty: the system's trusted CAs.",
	},
	{
		Section: "MAIL",
		Name:    "AUTHORITY",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "PEM file with the CA certificates of SERVER and IMAPSERVER; empty: the system's trusted CAs.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHURL",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "OAuth2 token endpoint, for SERVER and IMAPSERVER without a password.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHCLIENT",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "OAuth2 client ID.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHSECRET",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "OAUTHSECRETFILE",
		SentTo:  oauthServers,
		Scope:   OfCluster,
		Live:    true,
		Help:    "OAuth2 client secret.",
	},
	expiryKey("MAIL", "OAUTHSECRET"),
	{
		Section: "MAIL",
		Name:    "OAUTHSECRETFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "File with the OAuth2 client secret.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHSCOPE",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "OAuth2 scopes for the client credentials grant, separated by spaces.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHREFRESH",
		Kind:    Text,
		Secret:  true,
		FileKey: "OAUTHREFRESHFILE",
		SentTo:  oauthServers,
		Scope:   OfCluster,
		Live:    true,
		Help:    "OAuth2 refresh token; empty: use the client credentials grant.",
	},
	{
		Section: "MAIL",
		Name:    "OAUTHREFRESHFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help:    "File with the OAuth2 refresh token, in place of OAUTHREFRESH.",
	},
}

// Mail holds the [MAIL] settings. Secrets and certificates are given as file names.
type Mail struct {
	SMTP, IMAP       MailServer
	From, WebURL     string
	FromName         string // display name of From; may be empty
	Domain, Mailbox  string
	Listen           string // host:port; empty turns the listener off
	Trusted          []netip.Prefix
	Certificate, Key string
	Verify           string
	PollEvery        time.Duration
	MaxSize          int64 // bytes
	PerHour          int
	Authority        string

	OAuthURL, OAuthClient, OAuthSecret, OAuthRefresh string
	OAuthScopes                                      []string
}

// MailServer holds the settings for an SMTP or IMAP server.
type MailServer struct {
	Addr, Security, User, Password string // Addr is empty if there is no server
}

// addDefaultPort completes an address that has no port.
func (s *MailServer) addDefaultPort(implicitTLS, plain string) {
	if s.Addr == "" || checkAddress(s.Addr) != nil {
		return
	}
	port := plain
	if s.Security == "tls" {
		port = implicitTLS
	}
	s.Addr = net.JoinHostPort(s.Addr, port)
}

// Mail returns the [MAIL] settings. v must come from a server schema.
func (v *Values) Mail() Mail {
	text := func(key string) string { return v.Text("MAIL", key) }
	server := func(prefix string) MailServer {
		return MailServer{text(prefix + "SERVER"), text(prefix + "SECURITY"), text(prefix + "USER"), text(prefix + "PASSWORDFILE")}
	}
	m := Mail{SMTP: server(""), IMAP: server("IMAP"), From: text("FROM"), WebURL: strings.TrimSuffix(text("WEBURL"), "/"),
		Domain: text("DOMAIN"), Mailbox: text("MAILBOX"), Certificate: text("CERTIFICATE"), Key: text("KEY"), Verify: strings.ToLower(text("IMAPVERIFY")),
		PollEvery: time.Duration(v.Int("MAIL", "IMAPSECONDS")) * time.Second, MaxSize: int64(v.Int("MAIL", "MAXSIZE")) << 20, PerHour: v.Int("MAIL", "PERHOUR"),
		Authority: text("AUTHORITY"), OAuthURL: text("OAUTHURL"), OAuthClient: text("OAUTHCLIENT"), OAuthSecret: text("OAUTHSECRETFILE"),
		OAuthRefresh: text("OAUTHREFRESHFILE"), OAuthScopes: strings.Fields(text("OAUTHSCOPE"))}
	if m.SMTP.User != "" {
		m.SMTP.addDefaultPort("465", "587") // submission, RFC 8314
	} else {
		m.SMTP.addDefaultPort("465", "25")
	}
	m.IMAP.addDefaultPort("993", "143")
	if from, err := mail.ParseAddress(m.From); err == nil && strings.HasSuffix(m.From, ">") {
		m.From, m.FromName = from.Address, from.Name
	}
	m.Trusted, _ = parseNetworks(text("TRUSTED")) // validated by checkMail
	if v.Int("MAIL", "PORT") != 0 {
		m.Listen = net.JoinHostPort(text("ADDRESS"), text("PORT"))
	}
	if m.IMAP.User == "" {
		m.IMAP.User = m.Mailbox
	}
	if m.WebURL == "" {
		m.WebURL = v.web().URL
	}
	if advertised := v.Text("WEB", "ADVERTISE"); m.WebURL == "" && advertised != "" {
		m.WebURL = "https://" + advertised
	}
	return m
}

func (v *Values) checkMail() (faults []error) {
	m := v.Mail()
	_, errTrusted := parseNetworks(v.Text("MAIL", "TRUSTED"))
	invalid := func(address string) bool { return address != "" && fax.CheckMailAddress(address) != nil }
	const notAddress, noSecret = "must be a mail address such as name@example.com", "or OAUTHURL to log in"
	for _, c := range []struct {
		wrong     bool
		key, text string
	}{
		{m.SMTP.Addr != "" && m.From == "", "SERVER", "needs FROM, the sender address of outgoing mail"},
		{invalid(m.From), "FROM", notAddress},
		{invalid(m.Mailbox), "MAILBOX", notAddress},
		{m.Domain != "" && invalid("x@"+m.Domain), "DOMAIN", "must be a domain name such as fax.example.com"},
		{m.namesReceiver(m.From), "FROM",
			"is an address that sends faxes, so a reply to a notification could be faxed; use MAILBOX itself, or an address outside DOMAIN"},
		{m.SMTP.User != "" && !v.hasSecret("MAIL", "PASSWORD") && m.OAuthURL == "", "USER", "needs PASSWORD, PASSWORDFILE " + noSecret},
		{m.SMTP.User == "" && m.SMTP.Password != "", "PASSWORDFILE", "needs USER"},
		{m.SMTP.User == "" && v.Text("MAIL", "PASSWORD") != "", "PASSWORD", "needs USER"},
		{m.WebURL != "" && !isWebURL(m.WebURL, true), "WEBURL", "must be a URL such as https://fax.example.com"},
		{m.Listen != "" && m.Domain == "", "PORT", "needs DOMAIN, the mail domain of fax numbers"},
		{errTrusted != nil, "TRUSTED", "must list IP addresses or networks such as 10.1.0.0/24"},
		{m.Certificate != "" && m.Key == "", "CERTIFICATE", "needs KEY"},
		{m.IMAP.Addr != "" && m.Mailbox == "", "IMAPSERVER", "needs MAILBOX, the address of the mailbox"},
		{m.IMAP.Addr != "" && !v.hasSecret("MAIL", "IMAPPASSWORD") && m.OAuthURL == "", "IMAPSERVER", "needs IMAPPASSWORD, IMAPPASSWORDFILE " + noSecret},
		{m.IMAP.Addr != "" && m.Verify == "", "IMAPSERVER", "needs IMAPVERIFY, because anybody can write any From address (docs/setup/mail-to-fax.md)"},
		{m.OAuthURL != "" && !isWebURL(m.OAuthURL, false), "OAUTHURL", "must be an https:// URL"},
		{m.OAuthURL != "" && (m.OAuthClient == "" || !v.hasSecret("MAIL", "OAUTHSECRET")), "OAUTHURL", "needs OAUTHCLIENT, and OAUTHSECRET or OAUTHSECRETFILE"},
	} {
		if c.wrong {
			faults = append(faults, v.fault("MAIL", c.key, "%s", c.text))
		}
	}
	return faults
}

// namesReceiver reports whether address alone names the receiver of a fax. The plain mailbox does not:
// it takes the number from the start of the subject, and no notification's subject starts with one.
func (m Mail) namesReceiver(address string) bool {
	local, domain, ok := strings.Cut(address, "@")
	if !ok || strings.EqualFold(address, m.Mailbox) {
		return false
	}
	user, _, _ := strings.Cut(local, "+")
	return strings.EqualFold(domain, m.Domain) || strings.EqualFold(user+"@"+domain, m.Mailbox)
}

// isWebURL reports whether s is an https URL. It accepts http for loopback addresses, or if allowPlain is set.
func isWebURL(s string, allowPlain bool) bool {
	u, err := url.Parse(s)
	return err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == "http" && (allowPlain || net.ParseIP(u.Hostname()).IsLoopback()))
}
