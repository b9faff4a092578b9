package settings

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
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
var serverKeys = []Key{
	{
		Section: "NODE",
		Name:    "NAME",
		Kind:    Text,
		High:    fax.MaxName,
		Help:    "Name of this server, unique in the cluster.",
	},
	{
		Section: "NODE",
		Name:    "SITE",
		Kind:    Text,
		High:    fax.MaxName,
		Help: "This server's site, by its current or a former name; rename a site under Administration, not here. " +
			"Voters (the servers that count for the quorum) are spread across sites; " +
			"servers without a SITE count as one site.",
	},
	{
		Section:  "NODE",
		Name:     "BRANCH",
		Kind:     Flag,
		Default:  "0",
		Scope:    OfSite,
		SiteOnly: true,
		Live:     true,
		Help: "1: the site is a branch. " +
			"Its servers have no standing vote, keep other sites' documents only if no main site can, " +
			"and make no backups (docs/operate/branches.md). " +
			"Stored for a site in the cluster; a server's file cannot set it.",
	},
	{
		Section: "NODE",
		Name:    "VOTE",
		Kind:    Flag,
		Default: "1",
		Help: "0: never make this server a voter, so it does not count for the quorum. " +
			"Use it for a machine that is often off or has a slow connection.",
	},
	{
		Section: "NODE",
		Name:    "DRAINLIMIT",
		Kind:    Number,
		Default: "300",
		High:    4 * 3600,
		Live:    true,
		Help: "Seconds for which calls in progress may continue when the server is stopped or a line is drained; " +
			"0: hang up at once.",
	},
	{
		Section: "TELEPHONE",
		Name:    "COUNTRY",
		Kind:    Text,
		High:    2,
		Scope:   OfCluster,
		Live:    true,
		Help: "Two-letter code of the country of this server's lines, such as DE or US. " +
			"If set, numbers are converted to that country's dialling format.",
	},
	{
		Section: "TELEPHONE",
		Name:    "AREA",
		Kind:    Text,
		High:    8,
		Scope:   OfSite,
		Live:    true,
		Help:    "Area code of the lines, such as 30 for Berlin or 06 for Rome. Numbers without an area code are local.",
	},
	{
		Section: "TELEPHONE",
		Name:    "INTERNATIONALPREFIX",
		Kind:    Text,
		High:    12,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "Prefix dialled before a country code; empty: the country's usual prefix, or 00 without COUNTRY.",
	},
	{
		Section: "TELEPHONE",
		Name:    "TRUNKPREFIX",
		Kind:    Text,
		High:    8,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help: "Prefix dialled before an area code; empty: the country's usual prefix. " +
			"Brazil and Bolivia need 0 and a carrier code, such as 021.",
	},
	{
		Section: "TELEPHONE",
		Name:    "EXTENSIONDIGITS",
		Kind:    Number,
		Default: "0",
		High:    6,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help: "Numbers with up to this many digits are PBX extensions and are dialled without DIALPREFIX; " +
			"0: no extensions.",
	},
	{
		Section: "TELEPHONE",
		Name:    "CALLOWNNUMBERS",
		Kind:    Flag,
		Default: "0",
		Scope:   OfCluster,
		Live:    true,
		Help: "0: deliver faxes to the cluster's own numbers internally, without a call. " +
			"1: make a real call if the fax is sent from this server or to one of its lines (docs/setup/numbers.md).",
	},
	{
		Section: "NETWORK",
		Name:    "SERVERTCPADDRESS",
		Kind:    Address,
		Help:    "Listen address for clients; empty: all addresses.",
	},
	{
		Section: "NETWORK",
		Name:    "SERVERTCPPORT",
		Kind:    Port,
		Default: "7488",
		Help:    "TCP port for clients.",
	},
	{
		Section: "NETWORK",
		Name:    "ADVERTISETCP",
		Kind:    HostPort,
		Help: "HOST:PORT at which clients reach this server, for example behind NAT; " +
			"empty: the listen address, or an address of the machine that is discovered automatically.",
	},
	{
		Section: "NETWORK",
		Name:    "SERVERUDPADDRESS",
		Kind:    Address,
		Help:    "Listen address for other servers; empty: all addresses.",
	},
	{
		Section: "NETWORK",
		Name:    "SERVERUDPPORT",
		Kind:    Port,
		Default: "7487",
		Help:    "UDP and TCP port for other servers.",
	},
	{
		Section: "NETWORK",
		Name:    "ADVERTISEUDP",
		Kind:    HostPort,
		Help: "HOST:PORT at which other servers reach this server; " +
			"empty: the listen address, or the address from which the machine reaches them.",
	},
	{
		Section: "NETWORK",
		Name:    "ALLOWAUTOACCOUNTCREATION",
		Kind:    Flag,
		Default: "0",
		Live:    true,
		Help: "1: logging in with an unknown name creates a visitor account, which is deleted when its session ends. " +
			"The policy (docs/setup/people.md) takes precedence, also for the settings in [VISITORS] and [SESSION].",
	},
	{
		Section: "NETWORK",
		Name:    "ACCOUNTINUSE",
		Kind:    Word,
		Default: InUseAllow,
		Words:   []string{InUseAllow, InUseRefuse, InUseTakeOver},
		Live:    true,
		Help: "Handling of a second login to an account: ALLOW both sessions, REFUSE the new one, " +
			"or TAKEOVER to end the old one. The policy (docs/setup/people.md) takes precedence.",
	},
	{
		Section: "NETWORK",
		Name:    "ELECTIONTIMEOUT",
		Kind:    Number,
		Default: "500",
		Low:     100,
		High:    10000,
		Help: "Milliseconds without contact after which the servers replace their leader. This is a minimum: " +
			"servers raise it, up to 5000, for slow networks, disks and processors. Use the same value on all servers.",
	},
	{
		Section: "NETWORK",
		Name:    "CONNECTTIMEOUT",
		Kind:    Number,
		Default: "5",
		Low:     5,
		High:    60,
		Help: "Seconds allowed for connecting to another server. " +
			"Each second above 5 also delays the search for another route. " +
			"This is a minimum: servers raise it on slow machines.",
	},
	{
		Section: "NETWORK",
		Name:    "SITERATELIMIT",
		Kind:    Number,
		Default: "0",
		High:    10_000_000,
		Scope:   OfSite,
		Live:    true,
		Help: "Kilobits per second that the site may use, in each direction, " +
			"to exchange documents and snapshots with other sites and the object store; 0: no limit. " +
			"Transfers leave room for calls without it.",
	},
	{
		Section: "NETWORK",
		Name:    "COPIES",
		Kind:    Number,
		Default: "2",
		Low:     1,
		High:    9,
		Help:    "Number of servers that must store a document before it counts as safely stored.",
	},
	{
		Section: "CLUSTER",
		Name:    "ENCRYPTATREST",
		Kind:    Flag,
		Default: "1",
		Help:    "1: encrypt documents on this server's disk; 0: store new documents unencrypted.",
	},
	{
		Section: "WEB",
		Name:    "URL",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Public address of the web client, such as https://fax.example.com, " +
			"for links, certificates, sign-on and proxies; empty: each server's own address.",
	},
	{
		Section: "WEB",
		Name:    "ADDRESS",
		Kind:    Address,
		Default: "127.0.0.1",
		Help: "Listen address of the web server. Addresses other than loopback use HTTPS. " +
			"The certificate comes from CERTIFICATE or ACME; without either, it is self-signed.",
	},
	{
		Section: "WEB",
		Name:    "PORT",
		Kind:    Number,
		Default: "7480",
		High:    65535,
		Help:    "TCP port of the web server; 0: disable it.",
	},
	{
		Section: "WEB",
		Name:    "REDIRECTPORT",
		Kind:    Number,
		Default: "0",
		High:    65535,
		Help:    "TCP port that redirects plain HTTP to URL; 0: none. A new server on port 443 gets 80.",
	},
	{
		Section: "WEB",
		Name:    "ADVERTISE",
		Kind:    HostPort,
		Scope:   OfNode,
		Widens:  true,
		Live:    true,
		Help: "HOST:PORT at which browsers reach this server, for example behind a proxy or if ADDRESS is 0.0.0.0. " +
			"Browsers fail over to this address when another server goes down.",
	},
	{
		Section: "WEB",
		Name:    "SENDDELAY",
		Kind:    Number,
		Default: "10",
		High:    300,
		Help: "Seconds for which a fax from the web client waits so that its sender can undo it; " +
			"0: no delay. Other front ends send at once.",
	},
	{
		Section: "WEB",
		Name:    "TRUSTEDPROXIES",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "Comma-separated addresses or networks of reverse proxies, such as 127.0.0.1,10.1.0.0/24. " +
			"Their X-Forwarded-For header gives the client's address for limits and the activity record.",
	},
	{
		Section: "WEB",
		Name:    "CERTIFICATEPEM",
		Kind:    PEM,
		Secret:  true,
		Scope:   OfCluster,
		Live:    true,
		Help: "The web server's certificate, its issuers and its private key, as PEM text. " +
			"CERTIFICATE and ACME take precedence.",
	},
	{
		Section: "WEB",
		Name:    "CERTIFICATE",
		Kind:    Text,
		File:    true,
		High:    255,
		Live:    true,
		Help: "PEM file with the web server's certificate, followed by its issuers. " +
			"A bare file name is relative to this settings file.",
	},
	{
		Section: "WEB",
		Name:    "KEY",
		Kind:    Text,
		File:    true,
		High:    255,
		Live:    true,
		Help:    "PEM file with the private key of CERTIFICATE.",
	},
	{
		Section: "WEB",
		Name:    "ACME",
		Kind:    Text,
		High:    253,
		Scope:   OfNode,
		Widens:  true,
		Live:    true,
		Help: "1: obtain a Let's Encrypt certificate for the host name in URL. " +
			"Another host name may be given instead. Port 443 of that name must reach this server.",
	},
	{
		Section: "WEB",
		Name:    "ACMEDIRECTORY",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Directory URL of another ACME certificate authority, such as your organisation's; empty: Let's Encrypt.",
	},
	{
		Section: "SESSION",
		Name:    "IDLELIMIT",
		Kind:    Number,
		Default: "0",
		High:    60 * 24 * 30,
		Live:    true,
		Help:    "Idle timeout of a session in minutes; 0: none. A client that only watches for events counts as idle.",
	},
	{
		Section: "SESSION",
		Name:    "LIFELIMIT",
		Kind:    Number,
		Default: "720",
		High:    24 * 366,
		Live:    true,
		Help:    "Maximum lifetime of a session in hours, counted from login; 0: no limit while it is in use.",
	},
	{
		Section: "VISITORS",
		Name:    "MOST",
		Kind:    Number,
		Default: "100",
		Low:     1,
		High:    10_000,
		Live:    true,
		Help:    "Maximum number of concurrent visitors in the cluster.",
	},
	{
		Section: "VISITORS",
		Name:    "MOSTPERADDRESS",
		Kind:    Number,
		Default: "20",
		Low:     1,
		High:    10_000,
		Live:    true,
		Help:    "Maximum number of concurrent visitors from one IP address. A terminal server counts as one address.",
	},
	{
		Section: "VISITORS",
		Name:    "MOSTPERMINUTE",
		Kind:    Number,
		Default: "30",
		Low:     1,
		High:    10_000,
		Live:    true,
		Help:    "Maximum number of new visitors per minute in the cluster.",
	},
	{
		Section: "VISITORS",
		Name:    "GRACE",
		Kind:    Number,
		Default: "300",
		Low:     5,
		High:    24 * 3600,
		Live:    true,
		Help: "Seconds for which a disconnected visitor's account is kept. " +
			"The command-line client disconnects after each command.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "GHOSTSCRIPT",
		Kind:    Text,
		High:    255,
		Help:    "Program that converts PostScript to PDF; empty: gs, if installed; off: reject PostScript.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "LIBREOFFICE",
		Kind:    Text,
		High:    255,
		Help: "Program that converts office documents to PDF; " +
			"empty: soffice or libreoffice, if installed; off: reject them.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "CHROMIUM",
		Kind:    Text,
		High:    255,
		Help: "Program that converts web pages to PDF; " +
			"empty: chromium-headless-shell or chrome-headless-shell, if installed; off: use LIBREOFFICE, if available.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "RSVGCONVERT",
		Kind:    Text,
		High:    255,
		Help:    "Program that converts SVG to PDF; empty: rsvg-convert, if installed; off: use LIBREOFFICE, if available.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "HEIFCONVERT",
		Kind:    Text,
		High:    255,
		Help: "Program that decodes HEIC and AVIF images; " +
			"empty: heif-dec or heif-convert, if installed; off: reject them.",
	},
	{
		Section: "DOCUMENTS",
		Name:    "WORKERS",
		Kind:    Number,
		Default: "0",
		High:    8,
		Help:    "Maximum number of PDF rendering processes; 0: one per core.",
	},
	{
		Section: "READING",
		Name:    "ON",
		Kind:    Flag,
		Default: "1",
		Scope:   OfCluster,
		Live:    true,
		Help:    "1: this server takes part in reading the bar codes and text of received and sent faxes.",
	},
	{
		Section: "READING",
		Name:    "TESSERACT",
		Kind:    Text,
		High:    255,
		Live:    true,
		Help:    "Program that recognizes text; empty: tesseract, if installed; off: read only bar codes.",
	},
	{
		Section: "READING",
		Name:    "LANGUAGES",
		Kind:    Text,
		Default: "eng",
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help: "Comma-separated languages of the faxes, by tesseract's names, such as deu,eng. " +
			"While this is not set, the language of [TELEPHONE] COUNTRY is added if it is installed. Each one costs time.",
	},
	{
		Section: "READING",
		Name:    "FOLDERWAIT",
		Kind:    Number,
		Default: "30",
		High:    240,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Seconds after its arrival for which a fax waits for its text before this server writes it to a folder.",
	},
	{
		Section: "READING",
		Name:    "MAILWAIT",
		Kind:    Number,
		Default: "30",
		High:    240,
		Scope:   OfCluster,
		Live:    true,
		Help: "Seconds after its arrival for which a fax waits for its text before this server mails it as a PDF, " +
			"which is then searchable.",
	},
	{
		Section: "COVER",
		Name:    "TEMPLATE",
		Kind:    Text,
		File:    true,
		High:    255,
		Help: "Cover page template file (docs/setup/cover-pages.md); empty: the built-in template. " +
			"A bare file name is relative to this settings file. Use the same TEMPLATE and FONTS on all servers.",
	},
	{
		Section:  "COVER",
		Name:     "FONTS",
		Kind:     Text,
		FileList: true,
		High:     1000,
		Help: "Comma-separated TrueType or OpenType font files for cover pages and plain text. " +
			"The built-in fonts cover only Latin, Greek and Cyrillic.",
	},
	{
		Section: "HEADER",
		Name:    "ON",
		Kind:    Flag,
		Default: "1",
		Scope:   OfCluster,
		Live:    true,
		Help: "1: print a header line with date, time, sender, recipient and page number on each sent page. " +
			"Many countries require it by law.",
	},
	{
		Section: "HEADER",
		Name:    "NAME",
		Kind:    Text,
		High:    60,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Sender's name in the header line; empty: the server's SITE, or else its NAME.",
	},
	{
		Section: "HEADER",
		Name:    "LANGUAGE",
		Kind:    Text,
		High:    2,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Two-letter language code of the header line, such as de; empty: English.",
	},
	{
		Section: "HEADER",
		Name:    "TIMEZONE",
		Kind:    Text,
		High:    64,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "Time zone of the header line, such as Europe/Berlin; empty: the machine's time zone.",
	},
	{
		Section: "PRINTING",
		Name:    "COMMAND",
		Kind:    Text,
		High:    1000,
		Help: "Command that prints faxes for departments, with space-separated arguments; " +
			"empty: lp from CUPS (docs/reference/gateways.md).",
	},
	{
		Section: "DIRECTORY",
		Name:    "ADDRESS",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "LDAP URL of a directory whose entries with a fax number become a shared address book, " +
			"such as ldaps://dc1.example/ou=People,dc=example,dc=org (docs/setup/address-books.md); empty: none.",
	},
	{
		Section: "DIRECTORY",
		Name:    "BOOK",
		Kind:    Text,
		Default: "Directory",
		High:    fax.MaxName,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Name of the shared address book that mirrors the directory.",
	},
	{
		Section: "DIRECTORY",
		Name:    "ACCOUNT",
		Kind:    Text,
		High:    255,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Account for reading the directory, as a distinguished name or NAME@DOMAIN; empty: anonymous.",
	},
	{
		Section: "DIRECTORY",
		Name:    "PASSWORD",
		Kind:    Text,
		File:    true,
		High:    1000,
		Secret:  true,
		FileKey: "PASSWORDFILE",
		SentTo:  []string{"ADDRESS", "SIGNON", "REFERRALS", "AUTHORITYPEM"},
		Scope:   OfCluster,
		Live:    true,
		Help:    "Password of ACCOUNT. In a settings file or the environment, this key is the older name of PASSWORDFILE.",
	},
	{
		Section: "DIRECTORY",
		Name:    "PASSWORDFILE",
		Kind:    Text,
		File:    true,
		High:    255,
		Live:    true,
		Help:    "File that contains the password of ACCOUNT. A bare file name is relative to this settings file.",
	},
	{
		Section: "DIRECTORY",
		Name:    "AUTHORITYPEM",
		Kind:    PEM,
		FileKey: "AUTHORITY",
		Scope:   OfCluster,
		Live:    true,
		Help:    "CA certificates that signed the server's certificate; empty: the system's trusted CAs.",
	},
	{
		Section: "DIRECTORY",
		Name:    "AUTHORITY",
		Kind:    Text,
		File:    true,
		High:    255,
		Live:    true,
		Help: "PEM file with the CA certificate that signed the directory server's certificate; " +
			"empty: the system's trusted CAs.",
	},
	{
		Section: "DIRECTORY",
		Name:    "HOURS",
		Kind:    Number,
		Default: "1",
		Low:     1,
		High:    24 * 7,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Hours between updates of the address book from the LDAP directory.",
	},
	{
		Section: "DIRECTORY",
		Name:    "BOOKGROUP",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Directory group to whose direct and indirect members the address book is limited; empty: no limit.",
	},
	{
		Section: "DIRECTORY",
		Name:    "SIGNON",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "LDAP URL of the people who may log in with their directory password (docs/setup/sign-on.md), " +
			"or one URL for each server, separated by spaces; " +
			"empty: this fax server forwards such logins to one that has the setting.",
	},
	{
		Section: "DIRECTORY",
		Name:    "LOGINATTRIBUTE",
		Kind:    Text,
		High:    64,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Attribute that holds a person's login name; empty: sAMAccountName, or else uid.",
	},
	{
		Section: "DIRECTORY",
		Name:    "CREATEALL",
		Kind:    Flag,
		Default: "1",
		Scope:   OfCluster,
		Live:    true,
		Help:    "1: create accounts for all people under SIGNON; 0: create each account at its first login.",
	},
	{
		Section: "DIRECTORY",
		Name:    "SYNCSECONDS",
		Kind:    Number,
		Default: "60",
		Low:     1,
		High:    120,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Seconds between synchronizations of the accounts with the directory.",
	},
	{
		Section: "DIRECTORY",
		Name:    "MAXMISSING",
		Kind:    Number,
		Default: "10",
		High:    100,
		Scope:   OfCluster,
		Live:    true,
		Help: "If more than this percentage of the accounts, and more than five, " +
			"vanish from the directory at once, they stay enabled and an alarm starts.",
	},
	{
		Section: "DIRECTORY",
		Name:    "GROUPBASE",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "Distinguished name under which groups are searched; " +
			"empty: the root of the URL's base, such as dc=example,dc=org.",
	},
	{
		Section: "DIRECTORY",
		Name:    "REFERRALS",
		Kind:    Text,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help: "Comma-separated servers (HOST or HOST:PORT) to which LDAP referrals are followed, always over TLS. " +
			"They receive passwords. Empty: none.",
	},
	{
		Section: "BACKUP",
		Name:    "FOLDER",
		Kind:    Text,
		High:    1000,
		Live:    true,
		Help: "Existing folder for scheduled backups (docs/operate/backup.md); " +
			"empty: the folder backups in the data directory. A relative path starts at the data directory.",
	},
	{
		Section: "BACKUP",
		Name:    "PASSPHRASE",
		Kind:    Text,
		High:    1000,
		Secret:  true,
		FileKey: "PASSPHRASEFILE",
		Scope:   OfCluster,
		Live:    true,
		Help: "Passphrase of scheduled backups. " +
			"Keep a copy outside the cluster: it cannot be shown again, and a restore needs it.",
	},
	{
		Section: "BACKUP",
		Name:    "PASSPHRASEFILE",
		Kind:    Text,
		File:    true,
		High:    1000,
		Live:    true,
		Help: "File whose first line is the passphrase of scheduled backups. " +
			"A bare file name is relative to this settings file. Keep a copy on another machine.",
	},
	{
		Section: "BACKUP",
		Name:    "STARTHOUR",
		Kind:    Number,
		Default: "2",
		High:    23,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Hour of the day, in the machine's time zone, at which a backup starts.",
	},
	{
		Section: "BACKUP",
		Name:    "HOURS",
		Kind:    Number,
		Default: "24",
		Low:     1,
		High:    24,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Hours between backups, counted each day from STARTHOUR.",
	},
	{
		Section: "BACKUP",
		Name:    "ARCHIVED",
		Kind:    Flag,
		Default: "0",
		Scope:   OfCluster,
		Live:    true,
		Help:    "Older form of NOARCHIVED, without effect unless it is set: 0 means NOARCHIVED=1.",
	},
	{
		Section: "BACKUP",
		Name:    "NOARCHIVED",
		Kind:    Flag,
		Default: "0",
		Scope:   OfCluster,
		Live:    true,
		Help:    "Leave out the documents in the object store. No backup can then undo their deletion.",
	},
	{
		Section: "BACKUP",
		Name:    "KEEP",
		Kind:    Number,
		Default: "14",
		Low:     1,
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Number of newest scheduled backups to keep.",
	},
	{
		Section: "BACKUP",
		Name:    "KEEPDAILY",
		Kind:    Number,
		Default: "0",
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Also keep the last backup of each of this many days.",
	},
	{
		Section: "BACKUP",
		Name:    "KEEPWEEKLY",
		Kind:    Number,
		Default: "0",
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Also keep the last backup of each of this many weeks.",
	},
	{
		Section: "BACKUP",
		Name:    "KEEPMONTHLY",
		Kind:    Number,
		Default: "0",
		High:    1000,
		Scope:   OfCluster,
		Live:    true,
		Help:    "Also keep the last backup of each of this many months.",
	},
	{
		Section: "STORAGE",
		Name:    "QUOTA",
		Kind:    Number,
		Default: "0",
		High:    1 << 30,
		Help:    "Disk quota for documents on this server, in MiB; 0: no quota.",
	},
	{
		Section: "STORAGE",
		Name:    "OTHERSITES",
		Kind:    Flag,
		Default: "1",
		Help: "0: other sites send this server no copies of their documents to keep. " +
			"Leave it at 1 on servers at two sites or more.",
	},
	{
		Section: "STORAGE",
		Name:    "CACHE",
		Kind:    Number,
		Default: "1024",
		High:    1 << 30,
		Help: "Disk space, in MiB, for the open faxes and drafts of this server's users, " +
			"so that they open while the site is cut off; 0: none.",
	},
	{
		Section: "STORAGE",
		Name:    "MINFREE",
		Kind:    Number,
		Default: "1024",
		Low:     1,
		High:    1 << 30,
		Help: "Free disk space, in MiB, reserved for calls in progress. " +
			"With less free space, the server refuses new work. At most 5% of the disk is reserved.",
	},
}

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
