package decode

import (
	"bytes"
	"maps"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t30"
)

func (c *call) hearImage(at time.Duration, h line.Heard) {
	zeros := bytes.Count(h.Data, []byte{0})
	switch {
	case c.training && h.Frames == nil && !c.isPage(h.Data):
		c.log(at, bySender, "TCF %v, %d bytes, %d not zero", c.rate, len(h.Data), len(h.Data)-zeros)
	case c.session[dis.ECM] != 0:
		c.log(at, bySender, "block of %d good frames, %v", c.ecm.add(h.Frames), c.rate)
	default:
		c.log(at, bySender, "page of %d bytes, %v", len(h.Data), c.rate)
		c.outputPage(at, h.Data, h.Lost)
	}
	c.training = false
}

// isPage tells a page from a training check, which a T.38 gateway need not forward.
func (c *call) isPage(data []byte) bool {
	if c.progress.receiver || c.session[dis.ECM] != 0 { // CFR or the frames tell
		return false
	}
	_, q := document.Decode(data, c.session)
	return q.Rows > 2*q.BadRows
}

func (c *call) outputPage(at time.Duration, data []byte, lost []line.Loss) {
	p, q := document.DecodeLossy(data, lost, c.session)
	if q.Rows <= q.BadRows {
		c.log(at, "=", "no row of the page can be decoded")
		return
	}
	note := ""
	if len(p.Missing) > 0 || len(lost) > 0 {
		note = ", incomplete"
	}
	if len(p.Missing) == 0 && len(lost) > 0 && c.session[dis.ECM] != 0 {
		p.Missing = []int{p.Image.Height}
	}
	p.Index = c.result.Pages
	c.result.Pages++
	c.log(at, "=", "page %d: %v, %d bad rows%s", c.result.Pages, document.Shape{Width: p.Image.Width, Rows: q.Rows, Resolution: p.Resolution}, q.BadRows, note)
	if c.out.err == nil {
		c.out.err = c.out.Page(c.number(), p.Marked())
	}
}

// ecmPage assembles a page from its blocks (T.30 Annex A). The recording may lack frames that
// the receiver got, or the reverse, so only the PPS after a burst says to which block it belongs.
type ecmPage struct {
	data []byte
	lost []line.Loss

	burst, block map[int][]byte // by frame number; block is nil between blocks
	frames       int            // in block
	counters     [2]byte        // of the page and the block
	begun        bool           // counters is valid
	endsPage     bool
}

// add adds frames to the burst and returns how many of them hold image data.
func (e *ecmPage) add(frames [][]byte) (n int) {
	if e.burst == nil {
		e.burst = map[int][]byte{}
	}
	for _, f := range frames {
		if fif := hdlc.FIF(f); t30.FCF(hdlc.FCF(f)) == t30.FCD && len(fif) > 0 {
			e.burst[int(fif[0])] = fif[1:]
			n++
		}
	}
	return n
}

// mergeBurst moves the burst into the block, which then has at least the given number of frames.
func (e *ecmPage) mergeBurst(frames int) {
	if e.block == nil {
		e.block, e.frames = map[int][]byte{}, 0
	}
	maps.Copy(e.block, e.burst)
	for i := range e.burst {
		frames = max(frames, i+1)
	}
	e.frames, e.burst = max(e.frames, frames), nil
}

func (c *call) hearPPS(fif []byte) {
	e := &c.ecm
	if len(fif) < 4 {
		return
	}
	if counters := [2]byte(fif[1:]); !e.begun || counters != e.counters {
		c.endBlock()
		e.counters, e.begun = counters, true
	} else if len(e.burst) == 0 {
		return // repeated
	}
	e.mergeBurst(int(fif[3]) + 1)
	e.endsPage = t30.FCF(fif[0]&^1) != t30.NULL
}

// endBlock appends the block to the page, and outputs the page if that was its last block.
func (c *call) endBlock() {
	e := &c.ecm
	if e.block == nil {
		return
	}
	for i := 0; i < e.frames && len(e.data) < line.MaxPage; i++ {
		frame, ok := e.block[i]
		if !ok {
			frame = bytes.Repeat([]byte{0xFF}, c.session.FrameSize()) // ones hold no EOL
			e.lost = append(e.lost, line.Loss{Offset: len(e.data), Size: len(frame)})
		}
		e.data = append(e.data, frame...)
	}
	if e.block = nil; e.endsPage {
		c.outputECMPage()
	}
}

func (c *call) outputECMPage() {
	e := &c.ecm
	if len(e.lost) > 0 && c.session.NeedsECM() { // these codings cannot recover from a gap
		e.data = e.data[:e.lost[0].Offset]
	}
	c.outputPage(c.now, e.data, e.lost)
	e.data, e.lost, e.endsPage = nil, nil, false
}

// endECMPage outputs what there is of a page that will not be continued.
func (c *call) endECMPage() {
	e := &c.ecm
	if len(e.burst) > 0 {
		if last := c.progress.last; last != t30.PPR && last != t30.CTR { // not a retransmission
			c.endBlock()
		}
		e.mergeBurst(0)
	}
	if c.endBlock(); len(e.data) > 0 {
		e.lost = append(e.lost, line.Loss{Offset: len(e.data)})
		c.outputECMPage()
	}
	*e = ecmPage{}
}
