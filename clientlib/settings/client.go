package settings

import "net"

// lowestCallback is the lowest port that a node dials to notify a client. Lower ports are
// reserved for system services.
const lowestCallback = 1024

// ClientSchema describes the keys of NCFAXCLIENT.DAT and CLIENTSETTINGS.TXT.
var ClientSchema = &Schema{
	File: ClientFile,
	Keys: []Key{
		{
			Section: "SYSTEM",
			Name:    "USETCPDYNAMICPORT",
			Kind:    Flag,
			Default: "1",
			Help:    "1: receive notifications on the first free TCP port; 0: use the fixed port CLIENTTCPSERVERPORT.",
		},
		{
			Section: "SYSTEM",
			Name:    "LIMITDYNAMICPORT",
			Kind:    Flag,
			Default: "1",
			Help: "1: pick the notification port between LOWTCPDYNAMICPORT and HIGHTCPDYNAMICPORT; " +
				"0: let the system pick any free port.",
		},
		{
			Section: "SYSTEM",
			Name:    "LOWTCPDYNAMICPORT",
			Kind:    Port,
			Low:     lowestCallback,
			Default: "1500",
			Help:    "Lowest notification port.",
		},
		{
			Section: "SYSTEM",
			Name:    "HIGHTCPDYNAMICPORT",
			Kind:    Port,
			Low:     lowestCallback,
			Default: "20000",
			Help:    "Highest notification port.",
		},
		{
			Section: "SYSTEM",
			Name:    "USEWINDOWSLOGINNAME",
			Kind:    Flag,
			Default: "0",
			Help:    "1: use the operating system's user name as the account name.",
		},
		{
			Section: "SYSTEM",
			Name:    "SAVEWINDOWSPW",
			Kind:    Flag,
			Default: "0",
			Help:    "1: save the password after login.",
		},
		{
			Section: "NETWORK",
			Name:    "SERVERTCPADDRESS",
			Kind:    Address,
			Help:    "Default server address for login.",
		},
		{
			Section: "NETWORK",
			Name:    "SERVERTCPPORT",
			Kind:    Port,
			Default: "7488",
			Help:    "Default server TCP port for login.",
		},
		{
			Section: "NETWORK",
			Name:    "CLIENTTCPSERVERPORT",
			Kind:    Port,
			Low:     lowestCallback,
			Default: "7485",
			Help:    "Fixed notification port, used if USETCPDYNAMICPORT=0.",
		},
		{
			Section: "NETWORK",
			Name:    "ADVERTISECLIENTTCPPORT",
			Kind:    Number,
			High:    65535,
			Default: "0",
			Help:    "External port that a router forwards to CLIENTTCPSERVERPORT; 0: the same port.",
		},
	},
	Check: checkClient,
}

// ShippedText is the initial content of a node's CLIENTSETTINGS.TXT.
const ShippedText = `; Settings for the clients of this node. A client copies them into its own
; NCFAXCLIENT.DAT at each password login. No spaces around the =.
; The file applies at this node; for all nodes, use: faxmesh admin policy

[SYSTEM]
; 1: each client receives notifications on a free port. Required on terminal
;    servers and other machines that run several clients.
; 0: it uses CLIENTTCPSERVERPORT below.
USETCPDYNAMICPORT=1

; 1: pick the free port from the range below. Firewalls must allow connections
;    to this range from the servers to the clients. 0: any free port.
LIMITDYNAMICPORT=1
LOWTCPDYNAMICPORT=1500
HIGHTCPDYNAMICPORT=20000

; 1: use the operating system's user name as the account name.
USEWINDOWSLOGINNAME=0
; 1: save the password after login.
SAVEWINDOWSPW=0

[NETWORK]
CLIENTTCPSERVERPORT=7485

; Users can change these settings, unless LOCKED lists their keys or is ALL.
;[POLICY]
;LOCKED=SAVEWINDOWSPW,LOWTCPDYNAMICPORT,HIGHTCPDYNAMICPORT
`

// Client holds the parsed settings of NCFAXCLIENT.DAT.
type Client struct {
	Server         string // default host:port for login; the host may be empty
	Notify         NotifyPort
	UseSystemLogin bool // prefill the operating system's login name
	SavePassword   bool
}

// NotifyPort selects the port on which a client listens for notifications. The zero value
// means any free port.
type NotifyPort struct {
	Fixed     uint16 // use exactly this port
	Low, High uint16 // use the first free port in this range
	Advertise uint16 // port that nodes dial instead of Fixed; 0 means Fixed
}

// Client returns the client settings. v must come from ClientSchema.
func (v *Values) Client() Client {
	c := Client{
		Server:         net.JoinHostPort(v.Text("NETWORK", "SERVERTCPADDRESS"), v.Text("NETWORK", "SERVERTCPPORT")),
		UseSystemLogin: v.Flag("SYSTEM", "USEWINDOWSLOGINNAME"),
		SavePassword:   v.Flag("SYSTEM", "SAVEWINDOWSPW"),
	}
	switch {
	case !v.Flag("SYSTEM", "USETCPDYNAMICPORT"):
		c.Notify.Fixed = v.port("NETWORK", "CLIENTTCPSERVERPORT")
		c.Notify.Advertise = v.port("NETWORK", "ADVERTISECLIENTTCPPORT")
	case v.Flag("SYSTEM", "LIMITDYNAMICPORT"):
		c.Notify.Low = v.port("SYSTEM", "LOWTCPDYNAMICPORT")
		c.Notify.High = v.port("SYSTEM", "HIGHTCPDYNAMICPORT")
	}
	return c
}

func (v *Values) port(section, key string) uint16 { return uint16(v.Int(section, key)) }

func checkClient(v *Values) []error {
	var faults []error
	low, high := v.Int("SYSTEM", "LOWTCPDYNAMICPORT"), v.Int("SYSTEM", "HIGHTCPDYNAMICPORT")
	if low > high {
		// Report the key that was set explicitly.
		key, other, than := "LOWTCPDYNAMICPORT", "HIGHTCPDYNAMICPORT", "above"
		if v.Origin("SYSTEM", key) == DefaultOrigin {
			key, other, than = other, key, "below"
		}
		faults = append(faults, v.fault("SYSTEM", key, "is %d, %s %s=%d", v.Int("SYSTEM", key), than, other, v.Int("SYSTEM", other)))
	}
	advertise := v.Int("NETWORK", "ADVERTISECLIENTTCPPORT")
	switch {
	case advertise == 0:
	case advertise < lowestCallback:
		faults = append(faults, v.fault("NETWORK", "ADVERTISECLIENTTCPPORT", "is %d; nodes do not connect to ports below %d", advertise, lowestCallback))
	case v.Flag("SYSTEM", "USETCPDYNAMICPORT"):
		faults = append(faults, v.fault("NETWORK", "ADVERTISECLIENTTCPPORT", "requires a fixed port; set [SYSTEM] USETCPDYNAMICPORT=0"))
	}
	return faults
}
