package class2test

import (
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/modem/at"
)

type dialect struct {
	connected, remote, offers, sender, agreed, trained, rated, next, over, poll, caller, wants string

	able, least, want, id, verdict, abort, ask, offer string // commands
	known                                             []string
	inBand                                            bool // a DLE sequence in the data carries the post-page command
	base                                              int  // of numbers
}

var class2 = dialect{
	connected: "FCON", remote: "FCSI", offers: "FDIS", sender: "FTSI", agreed: "FDCS", trained: "FCFR", rated: "FPTS", next: "FET", over: "FHNG", poll: "FPOLL", caller: "FCIG", wants: "FDTC",
	able: "+FDCC", least: "+FMINSP", want: "+FDIS", id: "+FLID", verdict: "+FPTS", abort: "+FK", ask: "+FSPL", offer: "+FLPL", base: 10,
	known: []string{"+FBOR", "+FCR", "+FPHCTO", "+FREL", "+FCQ", "+FTBC", "+FBUG", "+FLPL", "+FCIG", "+FMINSP", "+FAA", "+FMFR", "+FMDL", "+FREV", "+FAXERR"},
}

var class20 = dialect{
	connected: "FCO", remote: "FCI", offers: "FIS", sender: "FTI", agreed: "FCS", rated: "FPS", next: "FET", over: "FHS", poll: "FPO", caller: "FPI", wants: "FTC",
	able: "+FCC", least: "+FMS", want: "+FIS", id: "+FLI", verdict: "+FPS", abort: "+FKS", ask: "+FSP", offer: "+FLP", base: 16, inBand: true,
	known: []string{
		"+FBO", "+FCR", "+FCT", "+FEA", "+FCQ", "+FPP", "+FBU", "+FLP", "+FPI", "+FMS", "+FAA", "+FNR", "+FIE",
		"+FLO", "+FPR", "+FAP", "+FSA", "+FPA", "+FPW", "+FMI", "+FMM", "+FMR", "+FHS",
	},
}

// ends reports whether DLE followed by b ends a page.
func (w *dialect) ends(b byte) bool {
	if w.inBand {
		return b == ',' || b == ';' || b == '.'
	}
	return b == at.ETX
}

// Vector holds the T.32 session subparameters: resolution, rate, width, length, coding,
// error correction, file transfer and scan time.
type Vector [8]int

// The indexes in a Vector that this package uses.
const (
	rate   = 1
	coding = 4
	ecm    = 5
	scan   = 7
)

// read returns v updated with the comma-separated numbers in text. Omitted values are
// unchanged.
func (v Vector) read(text string, base int) Vector {
	for i, item := range strings.Split(text, ",") {
		if n, err := strconv.ParseInt(strings.TrimSpace(item), base, 32); err == nil && i < len(v) {
			v[i] = int(n)
		}
	}
	return v
}

func (v Vector) write(base int) string {
	items := make([]string, len(v))
	for i, n := range v {
		items[i] = strings.ToUpper(strconv.FormatInt(int64(n), base))
	}
	return strings.Join(items, ",")
}

func agree(own, remote, requested Vector) Vector {
	requested[0] &= own[0] & remote[0] // resolutions are bits
	for i := rate; i < len(requested); i++ {
		requested[i] = min(requested[i], own[i], remote[i])
	}
	requested[scan] = remote[scan]
	if requested[ecm] == 0 {
		requested[coding] = min(requested[coding], 1)
	}
	return requested
}
