package settings

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Values of TYPE for modem lines.
const (
	TypeClass1    = "class1"
	TypeSimulated = "simulated"
)

// ExchangePrefix starts the DEVICE of a simulated line. HOST:PORT of the simulated exchange
// follows it.
const ExchangePrefix = "exchange:"

// SerialLine is the type of a modem on a serial port, and SimulatedLine that of a modem on
// a simulated exchange.
var (
	SerialLine    = LineKind{Type: TypeClass1, Keys: modemKeys, Alone: true, Check: checkSerial, read: readModem}
	SimulatedLine = LineKind{Type: TypeSimulated, Keys: modemKeys, Prefix: ExchangePrefix, Check: checkSimulated, read: readModem}
)

// modemKeys are the keys specific to modem lines.
var modemKeys = []Key{
	{
		Section: "LINE#",
		Name:    "SPEED",
		Kind:    Number,
		Default: "115200",
		Low:     1200,
		High:    921600,
		Help:    "Speed of the serial port in bit/s.",
	},
	{
		Section: "LINE#",
		Name:    "FLOWCONTROL",
		Kind:    Word,
		Default: "RTSCTS",
		Words:   []string{"RTSCTS", "XONXOFF", "NONE"},
		Help:    "Flow control of the serial port.",
	},
	{
		Section: "LINE#",
		Name:    "LOCKDIR",
		Kind:    Text,
		High:    255,
		Default: "/var/lock",
		Help:    "Directory for UUCP lock files, which stop two programs from using one serial port; empty: no locking.",
	},
	{
		Section: "LINE#",
		Name:    "CLASS",
		Kind:    Text,
		Low:     1,
		High:    3,
		Default: "1",
		Help: "Fax service class of the modem. Use 2.1 if the modem has it, because only that gives V.34. " +
			"Otherwise prefer 1 or 1.0, where the server runs the fax protocol itself; " +
			"use 2 or 2.0 for modems without Class 1.",
	},
	{
		Section: "LINE#",
		Name:    "MODEM",
		Kind:    Text,
		High:    60,
		Help: "Make of the modem, such as US Robotics, which selects workarounds for its known bugs; " +
			"empty: detect the make; NONE: treat the modem as generic (docs/setup/lines.md).",
	},
	{
		Section: "LINE#",
		Name:    "ANSWERAFTER",
		Kind:    Word,
		Default: "AUTO",
		Words:   answerAfter(),
		Help: "Number of rings before answering, which leaves time to pick up a telephone on the same line. " +
			"AUTO: 2, or 1 if the modem reports the called number.",
	},
	{
		Section: "LINE#",
		Name:    "DIALTIME",
		Kind:    Number,
		Default: "60",
		Low:     30,
		High:    250,
		Scope:   OfSite,
		Widens:  true,
		Help:    "Seconds to wait for a fax tone after dialling. Raise it for fax machines that answer late.",
	},
	{
		Section: "LINE#",
		Name:    "VOLUME",
		Kind:    Word,
		Default: "OFF",
		Words:   volumes,
		Help:    "Volume of the modem's speaker until a call connects.",
	},
	{
		Section: "LINE#",
		Name:    "INIT",
		Kind:    Text,
		High:    255,
		Help:    "AT commands sent after each modem reset, without the AT. Separate command lines with |.",
	},
	{
		Section: "LINE#",
		Name:    "BEFOREDIAL",
		Kind:    Text,
		High:    255,
		Help:    "AT commands sent before dialling, in the format of INIT.",
	},
	{
		Section: "LINE#",
		Name:    "BEFOREANSWER",
		Kind:    Text,
		High:    255,
		Help:    "AT commands sent before answering, in the format of INIT.",
	},
	{
		Section: "LINE#",
		Name:    "RINGS",
		Kind:    Text,
		High:    255,
		Help: "Distinctive ring patterns and their telephone numbers, as RING:NUMBER pairs, " +
			"such as B:5550102,8-4-8:5550103. " +
			"RING is the modem's name for the ring, or its cadence; NUMBER is the called number.",
	},
	{
		Section: "LINE#",
		Name:    "MAXRATE",
		Kind:    Word,
		Default: "14400",
		Words:   []string{"33600", "14400", "9600", "4800", "2400"},
		Scope:   OfSite,
		Widens:  true,
		Help: "Highest fax speed on this line in bit/s. " +
			"If this setting is absent, a CLASS=2.1 line also uses V.34, up to 33600.",
	},
	{
		Section: "LINE#",
		Name:    "NOECM",
		Kind:    Flag,
		Default: "0",
		Scope:   OfSite,
		Widens:  true,
		Help:    "1: disable error correction (ECM). This also disables MMR and JBIG compression and V.34, which need ECM.",
	},
	{
		Section: "LINE#",
		Name:    "NOMMR",
		Kind:    Flag,
		Default: "0",
		Help:    "1: disable MMR and JBIG compression.",
	},
	{
		Section: "LINE#",
		Name:    "NOJBIG",
		Kind:    Flag,
		Default: "0",
		Scope:   OfSite,
		Widens:  true,
		Help:    "1: disable JBIG compression, for sending and receiving. Class 2, 2.0 and 2.1 lines never use it.",
	},
	{
		Section: "LINE#",
		Name:    "EARLYFDIS",
		Kind:    Flag,
		Default: "0",
		Help:    "1: send session parameters (+FDIS, +FIS) to a Class 2, 2.0 or 2.1 modem only before dialling.",
	},
	{
		Section: "LINE#",
		Name:    "NOADAPTIVE",
		Kind:    Flag,
		Default: "0",
		Help:    "1: do not use adaptive reception (+FAR), for modems where it is faulty.",
	},
	{
		Section: "LINE#",
		Name:    "NOFRS",
		Kind:    Flag,
		Default: "0",
		Help:    "1: do not use +FRS to wait for silence, for modems that reset on that command.",
	},
	{
		Section: "LINE#",
		Name:    "NOFCS",
		Kind:    Flag,
		Default: "0",
		Help:    "1: the modem strips the frame check sequence from received HDLC frames.",
	},
	{
		Section: "LINE#",
		Name:    "RHCONNECTBUG",
		Kind:    Flag,
		Default: "0",
		Help:    "1: the modem mistakes noise for a V.21 carrier.",
	},
	{
		Section: "LINE#",
		Name:    "DLEBUG",
		Kind:    Flag,
		Default: "0",
		Help:    "1: the modem does not escape (double) DLE bytes in received HDLC frames.",
	},
	{
		Section: "LINE#",
		Name:    "TMDELAY",
		Kind:    Number,
		Default: "0",
		High:    1000,
		Help:    "Milliseconds to wait before sending data after the modem answers +FTM with CONNECT.",
	},
}

// volumes are the values of VOLUME, quietest first.
var volumes = []string{"OFF", "LOW", "MEDIUM", "HIGH"}

// maxAnswerAfter is the highest ANSWERAFTER. Callers give up after about that many rings.
const maxAnswerAfter = 12

func answerAfter() []string {
	words := []string{"AUTO"}
	for n := range maxAnswerAfter {
		words = append(words, strconv.Itoa(n+1))
	}
	return words
}

func readModem(v *Values, section string, l *Line) {
	l.Device = strings.TrimPrefix(l.Device, ExchangePrefix)
	l.Speed = v.Int(section, "SPEED")
	l.FlowControl = v.Text(section, "FLOWCONTROL")
	l.LockDir = v.Text(section, "LOCKDIR")
	l.Class = v.Text(section, "CLASS")
	l.Modem = v.Text(section, "MODEM")
	l.Init, l.BeforeDial, l.BeforeAnswer = v.Text(section, "INIT"), v.Text(section, "BEFOREDIAL"), v.Text(section, "BEFOREANSWER")
	l.DialTime = time.Duration(v.Int(section, "DIALTIME")) * time.Second
	l.Volume = slices.Index(volumes, v.Text(section, "VOLUME"))
	l.AnswerAfter, _ = strconv.Atoi(v.Text(section, "ANSWERAFTER")) // AUTO yields 0
	l.Rings, _ = parseRings(v.Text(section, "RINGS"))
	l.MaxRate = v.Int(section, "MAXRATE")
	if v.Text(section, "CLASS") == "2.1" && v.Origin(section, "MAXRATE") == DefaultOrigin {
		l.MaxRate = 33600
	}
	l.Bugs = LineBugs{
		NoAdaptive: v.Flag(section, "NOADAPTIVE"),
		NoFRS:      v.Flag(section, "NOFRS"),
		NoFCS:      v.Flag(section, "NOFCS"),
		RHConnect:  v.Flag(section, "RHCONNECTBUG"),
		DLE:        v.Flag(section, "DLEBUG"),
		TMDelay:    v.Int(section, "TMDELAY"),
		NoECM:      v.Flag(section, "NOECM"),
		NoMMR:      v.Flag(section, "NOMMR"),
		NoJBIG:     v.Flag(section, "NOJBIG"),
		EarlyFDIS:  v.Flag(section, "EARLYFDIS"),
	}
}

func checkSerial(v *Values, section string) error {
	device := v.Text(section, "DEVICE")
	switch {
	case device == "":
		return v.Missing(section, "DEVICE", "set it to a serial port, or to exchange:HOST:PORT for a simulated line")
	case strings.HasPrefix(device, ExchangePrefix):
		return v.Refuse(section, "DEVICE", "names a simulated telephone exchange, not a serial port; set TYPE=%s", TypeSimulated)
	}
	return v.checkModem(section)
}

func checkSimulated(v *Values, section string) error {
	device := v.Text(section, "DEVICE")
	at, exchange := strings.CutPrefix(device, ExchangePrefix)
	switch {
	case device == "":
		return v.Missing(section, "DEVICE", "set it to exchange:HOST:PORT, or to a serial port for a modem")
	case !exchange:
		return v.Refuse(section, "DEVICE", "must be exchange:HOST:PORT if TYPE=%s, not %q", TypeSimulated, device)
	case at == "" || checkHostPort(at) != nil:
		return v.Refuse(section, "DEVICE", "must be exchange:HOST:PORT, not %q", device)
	case v.Text(section, "NUMBER") == "":
		return v.Missing(section, "NUMBER", "a simulated line needs a number at which it can be called")
	}
	return v.checkModem(section)
}

func (v *Values) checkModem(section string) error {
	switch class := v.Text(section, "CLASS"); class {
	case "1", "1.0", "2", "2.0", "2.1":
	default:
		return v.fault(section, "CLASS", "must be 1, 1.0, 2, 2.0 or 2.1, not %q", class)
	}
	for _, key := range []string{"INIT", "BEFOREDIAL", "BEFOREANSWER"} {
		for _, r := range v.Text(section, key) {
			if r < ' ' || r > '~' {
				return v.fault(section, key, "contains %q; AT commands must be ASCII", r)
			}
		}
	}
	if _, err := parseRings(v.Text(section, "RINGS")); err != nil {
		return v.fault(section, "RINGS", "%v", err)
	}
	if dir := v.Text(section, "LOCKDIR"); dir != "" && !strings.HasPrefix(dir, "/") {
		return v.fault(section, "LOCKDIR", "must be an absolute path such as /var/lock, or empty, not %q", dir)
	}
	return nil
}
