package settings

import "github.com/faxmesh/faxmesh/clientlib/fax"

// nodeKeys are the keys of NCFXSERVER.DAT for a node, its location and its ports.
var nodeKeys = []Key{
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
			"Even without a limit, transfers leave room for calls.",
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
}
