package t30

import (
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Copy quality thresholds without ECM. T.30 leaves them to the receiver; the percentages
// follow TSB-85 (4.9 % is accepted, 15.1 % rejected). Lost rows count as bad. A page is
// confirmed if the damage can be concealed and no line of text can have vanished.
const (
	goodPercent   = 5  // fewer bad rows: MCF
	usablePercent = 15 // fewer bad rows: RTP
	maxRunOfBad   = 10 // a longer run of bad rows turns MCF into RTP
	textLines     = 6  // lines of text per inch; a bad run as high as one line gets RTN
	minPerInch    = 98 // rows per inch at the lowest T.4 resolution
)

// rateCopy rates a non-ECM page by its bad rows: MCF (good), RTP (acceptable) or RTN
// (rejected). It also rejects a page that may lack a line of text, and one that lacks its end
// code (RTC) if disturbed is set: the transport lost data, or the sender's next command was
// late, as it is when the carrier is lost mid-page.
func rateCopy(q Quality, rowsPerInch int, disturbed bool) FCF {
	bad, all := q.BadRows+q.LostRows, q.Rows+q.LostRows
	switch {
	case q.Gaps > 0, q.Cut && disturbed, bad*100 >= all*usablePercent, q.ConsecutiveBad*textLines >= max(rowsPerInch, minPerInch):
		return RTN
	case bad*100 >= all*goodPercent, q.ConsecutiveBad > maxRunOfBad, q.Cut && bad > 0:
		return RTP
	}
	return MCF
}

// longestRow is the maximum transmission time of a coded row (T.4 clause 4.1.3). A slower
// sender is disconnected.
const longestRow = 5 * time.Second

// tooSlow reports whether the page data has a run of fill bits that takes longer than the
// limit longestRow at the given rate. Corrupt data does not count as fill.
func tooSlow(data []byte, rate line.Rate) bool {
	most := int(longestRow.Seconds()) * rate.BitsPerSecond() / 8
	run := 0
	for _, b := range data {
		if b != 0 {
			run = 0
		} else if run++; run > most {
			return true
		}
	}
	return false
}

// goodTraining reports whether a received training check (TCF) is acceptable: at most one byte
// in ten is nonzero, and the zeros run unbroken for a second (half a second with ECM). Noise
// at either end is thus tolerated.
func goodTraining(data []byte, rate line.Rate, ecm bool) bool {
	need := rate.BitsPerSecond() / 8
	if ecm {
		need /= 2
	}
	run, longest, other := 0, 0, 0
	for _, b := range data {
		if b != 0 {
			run = 0
			other++
			continue
		}
		run++
		longest = max(longest, run)
	}
	return longest >= need && other*10 <= len(data)
}

// lower is the fallback order of rates, which T.30 leaves open. If V.17 fails down to 9600,
// V.17 7200 is hardly better, so V.29 is next. The rate never goes up.
var lower = map[line.Rate]line.Rate{
	line.V17x14400:  line.V17x12000,
	line.V17x12000:  line.V17x9600,
	line.V17x9600:   line.V29x9600,
	line.V17x7200:   line.V29x7200,
	line.V29x9600:   line.V29x7200,
	line.V29x7200:   line.V27ter4800,
	line.V27ter4800: line.V27ter2400,
}

// LossyRate is the rate for a path that loses packets. Receivers recover from a gap better in V.29
// than in V.17, and a still lower rate only exposes each frame to more losses.
const LossyRate = line.V29x9600

// Slower returns the fallback rate for r, or false if there is none.
func Slower(r line.Rate) (line.Rate, bool) {
	s, ok := lower[r]
	return s, ok
}

func (q Quality) flaws() string {
	text := ""
	if q.LostRows > 0 {
		text += fmt.Sprintf(", about %d lost", q.LostRows)
	}
	if q.Gaps > 0 {
		text += fmt.Sprintf(", gaps that may hide a line of text: %d", q.Gaps)
	}
	if q.Cut {
		text += ", end-of-page code missing"
	}
	return text
}
