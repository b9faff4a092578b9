package audio

import (
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Monitor receives the signals in recorded audio without taking part in the call.
type Monitor struct {
	listener listener
	now      time.Duration
}

// NewMonitor returns a Monitor at the start of a recording.
func NewMonitor() *Monitor { return &Monitor{listener: newListener(Config{})} }

// Receive processes at most one Block of samples, or else that many lost ones, and returns the
// signals that end there. want gives the rate and kind of the next image.
func (m *Monitor) Receive(samples []int16, lost int, want line.Listen) (heard []line.Heard) {
	l, s := &m.listener, segment{samples: samples, lost: lost}
	m.now += s.duration()
	l.expect(want)
	l.take(s, m.now)
	for _, e := range l.events {
		heard = append(heard, e.export(want.Want))
	}
	l.events = nil
	return heard
}
