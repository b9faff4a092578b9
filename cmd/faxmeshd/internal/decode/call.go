package decode

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t30"
)

const (
	// echoTime is the longest delay of an echo. A station cannot repeat a frame this soon.
	echoTime   = 800 * time.Millisecond
	maxEntries = 20000 // lines of a transcript
)

// The marks of a transcript.
const (
	bySender   = ">"
	byReceiver = "<"
)

// call follows the T.30 procedure in the streams of one call.
type call struct {
	out           *Output
	result        Call
	start, active time.Time // of the first and the latest packet
	now           time.Duration
	addresses     int // announced in SDP
	ended         bool
	dialog        dialog
	streams       []*stream
	entries       []entry

	cng, ced bool
	recent   []heardFrame
	sender   *stream // carried the last command, so it carries the images
	session  dis.Session
	rate     line.Rate // V21: no image is expected
	training bool      // the next image is TCF
	ecm      ecmPage
	progress progress
}

type entry struct {
	at   time.Duration
	text string
}

type heardFrame struct {
	at    time.Duration
	data  []byte
	power float64
}

func (c *call) newStream(name string) *stream {
	s := &stream{call: c, name: name}
	c.streams = append(c.streams, s)
	return s
}

func (c *call) log(at time.Duration, mark, format string, args ...any) {
	if len(c.entries) < maxEntries {
		c.entries = append(c.entries, entry{at, mark + " " + fmt.Sprintf(format, args...)})
	} else {
		c.entries[maxEntries-1] = entry{at, "= transcript truncated"}
	}
}

// tones logs the first calling tone and answer tone.
func (c *call) tones(cng, ced bool) {
	switch {
	case c.recent != nil: // a modem can sound like either
	case cng && !c.cng:
		c.cng = true
		c.log(c.now, bySender, "CNG")
	case ced && !c.ced:
		c.ced = true
		c.log(c.now, byReceiver, "CED")
	}
}

// expected returns the image that s may carry next.
func (c *call) expected(s *stream) line.Listen {
	switch {
	case s != c.sender:
		return line.Listen{}
	case c.training:
		return line.Listen{Rate: c.rate, Want: line.Training}
	case c.session[dis.ECM] != 0:
		return line.Listen{Rate: c.rate, Want: line.Block}
	}
	return line.Listen{Rate: c.rate, Want: line.Page}
}

func (c *call) hear(s *stream, h line.Heard) {
	switch {
	case h.Kind == line.Frame && h.Good && hdlc.Valid(h.Data):
		for _, other := range c.streams {
			if other != s && s.last-other.last > idleTime {
				other.flush()
			}
		}
		c.hearFrame(s, h.Data)
	case h.Kind == line.Frame:
		c.log(s.last, "|", "damaged frame from %s", s.name)
	case c.sender == nil && h.Kind == line.Image:
		c.log(s.last, bySender, "an image, which cannot be decoded without its DCS")
	case c.sender == nil || s != c.sender && (h.Kind != line.Image || s.last-c.sender.last < echoTime):
	// A copy that a relay has forwarded, unless the sender has moved to s.
	case h.Kind == line.Image:
		c.progress.unconfirmed = true
		c.hearImage(s.last, h)
	case c.rate != line.V21:
		c.progress.unconfirmed = true
		c.log(s.last, bySender, "a signal that cannot be demodulated")
	}
}

func (c *call) hearFrame(s *stream, frame []byte) {
	kind, mark := classify(frame)
	c.recent = slices.DeleteFunc(c.recent, func(f heardFrame) bool { return (s.last - f.at).Abs() > echoTime })
	if i := slices.IndexFunc(c.recent, func(f heardFrame) bool { return bytes.Equal(f.data, frame) }); i >= 0 {
		if first := c.recent[i].power; mark == bySender && first > 0 && s.power > 2*first { // the echo was read first
			c.sender = s
		}
		return
	}
	c.recent = append(c.recent[max(0, len(c.recent)-line.MaxFrames):], heardFrame{s.last, frame, s.power})
	if mark == bySender {
		c.sender = s
	}
	text, fif := t30.Describe(frame), hdlc.FIF(frame)
	if !hdlc.Final(frame) {
		text += " +"
	}
	c.log(s.last, mark, "%s", text)
	switch kind {
	case t30.DCS:
		c.endECMPage()
		c.session, c.training = dis.ParseDCS(fif), true
		c.rate, _ = c.session.LineRate()
	case t30.CTC:
		c.rate, _ = dis.ParseDCS(fif).LineRate()
	case t30.CFR:
		c.training = false
	case t30.PPS:
		c.hearPPS(fif)
	case t30.MCF, t30.ERR, t30.PIP:
		c.endBlock()
	case t30.DCN:
		c.rate = line.V21
	}
	c.progress.add(kind, mark, fif)
}

// classify returns the type of a frame, and whether the sender or the receiver of the pages sent
// it. The stream does not tell, since it may hold both directions.
func classify(frame []byte) (t30.FCF, string) {
	const xBit = 1 // set by the station that has received DIS
	field := hdlc.FCF(frame)
	switch kind := t30.FCF(field &^ xBit); kind {
	case t30.DCN, t30.CRP, t30.FNV:
		return kind, [...]string{byReceiver, bySender}[field&xBit]
	case t30.DCS, t30.TSI, t30.NSS, t30.SUB, t30.SID, t30.CTC, t30.EOM, t30.MPS, t30.EOP, t30.PIM, t30.PIS, t30.PRE, t30.PPS, t30.EOR, t30.RR:
		return kind, bySender
	default:
		return kind, byReceiver
	}
}

// number numbers the calls in the order in which they first have a result.
func (c *call) number() int {
	if c.result.Number == 0 {
		c.out.calls++
		c.result.Number = c.out.calls
	}
	return c.result.Number
}

// end outputs the call, unless it shows no sign of being one.
func (c *call) end() {
	for _, s := range c.streams {
		s.flush()
	}
	c.endECMPage()
	if c.ended = true; len(c.entries) == 0 || c.out.err != nil {
		return
	}
	c.number()
	slices.SortStableFunc(c.entries, func(a, b entry) int { return cmp.Compare(a.at, b.at) })
	for _, e := range c.entries {
		c.result.Transcript = append(c.result.Transcript, fmt.Sprintf("%9.3f %s", e.at.Seconds(), e.text))
	}
	c.diagnose()
	c.out.err = c.out.Call(c.result)
}
