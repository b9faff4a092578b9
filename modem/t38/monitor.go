package t38

import (
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// monitorWait is how long a Monitor waits for a missing packet.
const monitorWait = 300 * time.Millisecond

// Monitor receives the signals in one direction of a recorded call without taking part in it.
type Monitor struct {
	decoder   Decoder
	assembler assembler
	versions  versions
	flowing   time.Duration // when a datagram last found no packet missing before it
}

// NewMonitor returns a Monitor for any T.38 version. It assumes the later encoding, in which the
// good frames of version 0 read the same, until a packet contradicts that.
func NewMonitor() *Monitor { return &Monitor{versions: versions{current: 1}} }

// Receive processes a datagram and returns the signals that end with it.
func (m *Monitor) Receive(datagram []byte, now time.Duration) []line.Heard {
	if !m.decoder.Blocked() {
		m.flowing = now
	}
	m.versions.received(datagram, false)
	m.decoder.Version = m.versions.current
	m.decoder.Push(datagram)
	m.assemble(now-m.flowing > monitorWait)
	return m.signals()
}

// Flush gives up missing packets, ends the signal in progress and returns the signals.
func (m *Monitor) Flush() []line.Heard {
	m.assemble(true)
	m.assembler.endCarrier()
	return m.signals()
}

// Losses returns the numbers of missing packets that were not recovered, and that were.
func (m *Monitor) Losses() (lost, recovered int) { return m.decoder.Lost, m.decoder.Recovered }

func (m *Monitor) assemble(skipMissing bool) {
	for {
		if p, ok := m.decoder.Next(); ok {
			m.assembler.add(p, m.flowing)
		} else if skipMissing && m.decoder.Blocked() {
			m.decoder.Skip()
		} else {
			return
		}
	}
}

func (m *Monitor) signals() (heard []line.Heard) {
	for _, s := range m.assembler.queue {
		switch {
		case s.size == 0:
		case s.rate == line.V21:
			heard = append(heard, line.Heard{Kind: line.Frame, Good: s.good, Data: s.data})
		default:
			heard = append(heard, s.image(line.Listen{Want: line.Block}))
		}
	}
	m.assembler.queue = nil
	return heard
}
