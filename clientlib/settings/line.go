package settings

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// lineKeys are the keys common to all line types.
var lineKeys = []Key{
	{
		Section: "LINE#",
		Name:    "DEVICE",
		Kind:    Text,
		High:    255,
		Help:    "Serial port of the modem, or exchange:HOST:PORT for a simulated line.",
	},
	{
		Section: "LINE#",
		Name:    "TYPE",
		Kind:    Word,
		Scope:   OfSite,
		Widens:  true,
		Help:    "Line type: a modem on a serial port, a simulated modem, or a SIP trunk.",
	},
	{
		Section: "LINE#",
		Name:    "NUMBER",
		Kind:    Text,
		High:    fax.MaxNumber,
		Scope:   OfSite,
		Widens:  true,
		Help:    "Telephone number of the line.",
	},
	{
		Section: "LINE#",
		Name:    "STATIONID",
		Kind:    Text,
		High:    fax.StationLen,
		Scope:   OfSite,
		Widens:  true,
		Help:    "Station ID sent to remote fax machines (TSI, CSI); empty: the line's number.",
	},
	{
		Section: "LINE#",
		Name:    "USE",
		Kind:    Word,
		Default: UseBoth,
		Words:   []string{UseBoth, UseSend, UseReceive},
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "Whether the line sends faxes, receives them, or both.",
	},
	{
		Section: "LINE#",
		Name:    "SENDHOURS",
		Kind:    Text,
		High:    255,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "When the line may dial, such as Mon-Fri 08:00-17:30, Sat; empty: always.",
	},
	{
		Section: "LINE#",
		Name:    "ANSWERHOURS",
		Kind:    Text,
		High:    255,
		Scope:   OfSite,
		Widens:  true,
		Live:    true,
		Help:    "When the line answers calls, such as Mon-Fri 18:00-08:00, Sat-Sun; empty: always.",
	},
	{
		Section: "LINE#",
		Name:    "DIALPREFIX",
		Kind:    Text,
		High:    64,
		Scope:   OfSite,
		Widens:  true,
		Help: "Prefix dialled before each number, such as \"0,\" for an outside line (a comma is a pause). " +
			"A leading T or P selects tone or pulse dialling. " +
			"Digits in braces, such as a PIN, are masked in logs: 9,{4711}#.",
	},
}

// Line holds the settings of one [LINEn] section.
type Line struct {
	Index       int    // n
	Name        string // such as "line1"
	Device      string // serial port, or host:port of a simulated exchange
	Type        string // such as TypeClass1
	Number      string
	StationID   string
	Speed       int    // bit/s
	FlowControl string // "RTSCTS", "XONXOFF" or "NONE"
	LockDir     string // for UUCP lock files; empty disables locking
	Class       string // service class, such as "1" or "2.0"
	Init        string // AT commands without the AT; | separates command lines
	DialPrefix  string
	Rings       map[string]string // called number by distinctive ring, such as "B" or "8-4-8"
	MaxRate     int               // bit/s
	Bugs        LineBugs

	Modem string            // model name; "" to autodetect; "NONE" for generic
	Given []string          // keys that were set explicitly
	Own   map[string]string // type-specific keys; nil for modems, which use the fields above

	Use          string // UseBoth, UseSend or UseReceive
	SendHours    Hours
	AnswerHours  Hours
	AnswerAfter  int           // rings; 0 means automatic
	DialTime     time.Duration // timeout for the remote fax tone
	Volume       int           // 0 (off) to 3
	BeforeDial   string        // same format as Init
	BeforeAnswer string        // same format as Init
}

// Values of USE.
const (
	UseBoth    = "BOTH"
	UseSend    = "SEND"
	UseReceive = "RECEIVE"
)

// Has reports whether the line's setting named key was set explicitly.
func (l *Line) Has(key string) bool { return slices.Contains(l.Given, key) }

// Sends reports whether the line may dial at t.
func (l *Line) Sends(t time.Time) bool { return l.Use != UseReceive && l.SendHours.Contain(t) }

// Answers reports whether the line answers calls at t.
func (l *Line) Answers(t time.Time) bool { return l.Use != UseSend && l.AnswerHours.Contain(t) }

// LineBugs selects workarounds for a modem's defects.
type LineBugs struct {
	NoAdaptive bool
	NoFRS      bool
	NoFCS      bool
	RHConnect  bool
	DLE        bool
	TMDelay    int // ms
	NoECM      bool
	NoMMR      bool
	NoJBIG     bool
	EarlyFDIS  bool
}

func (v *Values) line(section string) Line {
	l := Line{
		Index:      sectionNumber("LINE", section),
		Name:       strings.ToLower(section),
		Device:     v.Text(section, "DEVICE"),
		Type:       v.Text(section, "TYPE"),
		Number:     v.Text(section, "NUMBER"),
		StationID:  v.Text(section, "STATIONID"),
		DialPrefix: v.Text(section, "DIALPREFIX"),
		Use:        v.Text(section, "USE"),
	}
	// checkLine has validated the schedules.
	l.SendHours, _ = ParseHours(v.Text(section, "SENDHOURS"))
	l.AnswerHours, _ = ParseHours(v.Text(section, "ANSWERHOURS"))
	if l.StationID == "" && len(l.Number) <= fax.StationLen {
		l.StationID = l.Number
	}
	for _, k := range v.schema.Keys {
		if k.Section == lineSection && v.Origin(section, k.Name) != DefaultOrigin {
			l.Given = append(l.Given, k.Name)
		}
	}
	kind := v.kind(section)
	if kind.read != nil {
		kind.read(v, section, &l)
		return l
	}
	l.Own = make(map[string]string, len(kind.Keys))
	for _, k := range kind.Keys {
		l.Own[k.Name] = v.Text(section, k.Name)
	}
	return l
}

func (v *Values) checkLine(section string, kind LineKind) error {
	if kind.Check != nil {
		if err := kind.Check(v, section); err != nil {
			return err
		}
	}
	for _, r := range v.Text(section, "STATIONID") {
		if r < ' ' || r > '~' {
			return v.fault(section, "STATIONID", "contains %q; station IDs must be ASCII", r)
		}
	}
	for _, key := range []string{"SENDHOURS", "ANSWERHOURS"} {
		if _, err := ParseHours(v.Text(section, key)); err != nil {
			return v.fault(section, key, "%v", err)
		}
	}
	if prefix := v.Text(section, "DIALPREFIX"); strings.Trim(prefix, "0123456789*#+,-TtPpWw@!{}") != "" || phone.CheckMarks(prefix) != nil {
		return v.fault(section, "DIALPREFIX", "%q cannot be dialled; use digits, * # + , - W @ !, a leading T or P, and braces around secret digits", phone.Mask(phone.MarkPrefix(prefix)))
	}
	number := v.Text(section, "NUMBER")
	if number == "" {
		return nil
	}
	if err := fax.CheckNumber(number); err != nil {
		return v.fault(section, "NUMBER", "is invalid: %v", err)
	}
	return nil
}
