package class2

import (
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/modem/at"
)

// dialect holds the command and report names of a service class.
type dialect struct {
	class string
	// Commands, without AT. Those ending in = take a value.
	capabilities, minSpeed, session, identity, bitOrder, phaseCTimeout, abort, verdict, page, fetch, offer string

	inBand bool // a DLE sequence in the data carries the post-page command
	hex    bool // vectors and hang-up codes are hexadecimal
	named  bool // pollers can select a document and send a password
	// hexNumbers is set in a modem's own copy of the dialect if it lists its capabilities
	// in hexadecimal although its class is decimal.
	hexNumbers bool
	// Report names, without the +.
	connected, remote, offers, agreed, sender, pageStatus, postPage, hangup, poll, dtc []string
}

// dialects maps a class to its dialect. Class 2.0 also accepts Class 2 report names, which
// some modems use.
var dialects = map[string]*dialect{
	"2": {
		class:         "2",
		capabilities:  "+FDCC=",
		minSpeed:      "+FMINSP=0",
		session:       "+FDIS=",
		identity:      "+FLID=",
		bitOrder:      "+FBOR=0",
		phaseCTimeout: "+FPHCTO=255",
		abort:         "+FK",
		verdict:       "+FPTS=",
		page:          "+FET=",
		fetch:         "+FSPL=",
		offer:         "+FLPL=",
		connected:     []string{"FCON"},
		remote:        []string{"FCSI", "FCIG"},
		offers:        []string{"FDIS"},
		agreed:        []string{"FDCS"},
		sender:        []string{"FTSI"},
		pageStatus:    []string{"FPTS"},
		postPage:      []string{"FET"},
		hangup:        []string{"FHNG"},
		poll:          []string{"FPOLL"},
		dtc:           []string{"FDTC"},
	},
	"2.0": {
		class:         "2.0",
		capabilities:  "+FCC=",
		minSpeed:      "+FMS=0",
		session:       "+FIS=",
		identity:      "+FLI=",
		bitOrder:      "+FBO=0",
		phaseCTimeout: "+FCT=1E",
		abort:         "+FKS",
		verdict:       "+FPS=",
		fetch:         "+FSP=",
		offer:         "+FLP=",
		inBand:        true,
		hex:           true,
		named:         true,
		connected:     []string{"FCO", "FCON"},
		remote:        []string{"FCI", "FCSI", "FPI", "FCIG"},
		offers:        []string{"FIS", "FDIS"},
		agreed:        []string{"FCS", "FDCS"},
		sender:        []string{"FTI", "FTSI"},
		pageStatus:    []string{"FPS", "FPTS"},
		postPage:      []string{"FET"},
		hangup:        []string{"FHS", "FHNG"},
		poll:          []string{"FPO", "FPOLL"},
		dtc:           []string{"FTC", "FDTC"},
	},
}

func init() {
	later := *dialects["2.0"]
	later.class = "2.1"
	dialects["2.1"] = &later
}

func (d *dialect) base() int {
	if d.hex || d.hexNumbers {
		return 16
	}
	return 10
}

func looksHex(list string) bool {
	list = strings.ToUpper(list)
	return strings.ContainsAny(list, "ABCDEF") && strings.Trim(list, "0123456789ABCDEF(),- ") == ""
}

// number parses item, the value at index i of a parameter list. It infers decimal or
// hexadecimal from the whole list where possible, because modems do not always use the base
// that their class prescribes.
func (d *dialect) number(item string, i int, list string) (int, bool) {
	item = strings.TrimSpace(item)
	base := d.base()
	if looksHex(list) {
		base = 16
	} else if i == br && len(item) == 2 && item[0] == '1' { // rates end at hexadecimal D
		base = 10
	}
	n, err := strconv.ParseUint(item, base, 16)
	return int(n), err == nil
}

// read parses the session parameters in a report or command.
func (d *dialect) read(text string) (v vector, ok bool) {
	items := strings.Split(strings.Trim(strings.TrimSpace(text), "()"), ",")
	for i, item := range items {
		if i == len(v) {
			break // further items describe colour
		}
		if v[i], ok = d.number(item, i, text); !ok {
			return vector{}, false
		}
	}
	return v, len(items) >= 5
}

// parseRanges parses a capability list such as (0,1),(0-5),(0-2). It returns the maximum of
// each range; for resolutions, which are bit flags, it returns the union. It also accepts
// plain values such as 1,5,0, which some modems return.
func (d *dialect) parseRanges(text string) (most vector, ok bool) {
	text = at.Value(text)
	depth, item := 0, 0
	for _, field := range strings.Fields(strings.NewReplacer("(", " ( ", ")", " ) ", ",", " , ", "-", " ").Replace(text)) {
		switch field {
		case "(":
			depth++
		case ")":
			depth--
		case ",":
			if depth == 0 {
				item++
			}
		default:
			n, ok := d.number(field, item, text)
			if !ok || item >= len(most) {
				return most, item >= 5
			}
			if item == vr {
				n |= most[vr]
			}
			most[item] = max(most[item], n)
		}
	}
	return most, item >= 4
}

func (d *dialect) write(v vector) string {
	items := make([]string, len(v))
	for i, n := range v {
		items[i] = strings.ToUpper(strconv.FormatInt(int64(n), d.base()))
	}
	return strings.Join(items, ",")
}
