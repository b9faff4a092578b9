package audio

import (
	"time"

	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/line"
)

const (
	// maxTraining is how long a receive request waits beyond its timeout for a training that has
	// begun.
	maxTraining = 2 * time.Second
	// backlogSize is the number of samples kept for a receive request that comes late.
	backlogSize = 2 * dsp.SampleRate
)

// maxBytes limits the data of an image. A partial page may repeat frames and idle between them.
var maxBytes = map[line.SignalKind]int{
	line.Training: line.MaxTrainings,
	line.Page:     line.MaxPage,
	line.Block:    4 * line.MaxBlock * line.MaxFrame,
}

// image receives training checks, pages and partial pages.
//
// Only a receive request supplies their rate, and it may be late: a training starts 75 ms after
// the command that announces it. So the latest audio is kept while the modem is not armed.
type image struct {
	modem dsp.Receiver
	armed bool
	rate  line.Rate
	want  line.SignalKind
	limit int
	data  []byte
	lost  []line.Loss

	backlog []int16 // a ring
	kept    int     // samples written to it
}

func (m *image) training() bool  { return m.armed && m.modem.State() == dsp.Training }
func (m *image) receiving() bool { return m.armed && m.modem.State() == dsp.Receiving }
func (m *image) clean() bool     { return m.armed && m.modem.Clean() }

// stop disarms the modem and forgets the audio received so far.
func (m *image) stop() { m.armed, m.data, m.lost, m.kept = false, nil, nil, 0 }

// expect arms the modem as want specifies, and reports whether the backlog held a whole image.
func (m *image) expect(want line.Listen) (complete bool) {
	m.want, m.limit = want.Want, maxBytes[want.Want]
	if m.armed && m.rate == want.Rate {
		return false
	}
	if m.armed {
		m.stop()
	}
	if want.Rate == line.V21 {
		return false
	}
	m.armed, m.rate = true, want.Rate
	m.modem.Listen(mode(want.Rate))
	split := m.kept % backlogSize
	if m.kept >= backlogSize {
		m.take(segment{samples: m.backlog[split:]})
	}
	return m.take(segment{samples: m.backlog[:split]})
}

// take processes s and reports whether an image is complete.
func (m *image) take(s segment) (complete bool) {
	if m.armed {
		from := m.modem.Position()
		m.data = s.demodulate(m.data, &m.modem)
		if to := m.modem.Position(); s.lost > 0 && to > 0 {
			m.lose(from, max(to, from+1))
		}
		return m.modem.State() == dsp.Ended || len(m.data) > m.limit
	}
	if m.backlog == nil {
		m.backlog = make([]int16, backlogSize)
	}
	samples := s.samples
	if s.lost > 0 {
		samples = silence[:s.lost]
	}
	n := copy(m.backlog[m.kept%backlogSize:], samples)
	copy(m.backlog, samples[n:])
	m.kept += len(samples)
	return false
}

// lose records that the bytes in the range from..to were demodulated from lost samples.
func (m *image) lose(from, to int) {
	if last := len(m.lost) - 1; last >= 0 && from <= m.lost[last].Offset+m.lost[last].Size {
		from, m.lost = m.lost[last].Offset, m.lost[:last]
	}
	m.lost = append(m.lost, line.Loss{Offset: from, Size: to - from})
}

var silence [Block]int16

// result returns the image received and disarms the modem.
func (m *image) result() event {
	e := event{kind: line.Image, data: m.data, lost: m.lost, image: true}
	if len(m.data) > m.limit {
		e.kind, e.data = line.Noise, m.data[:m.limit]
	}
	m.stop()
	return e
}
