package t38

import "time"

const (
	// copies is how often an indicator or the end of a carrier is sent, since no packet may
	// follow soon to recover it.
	copies = 3

	gap = 4 * Tick // the silence before a signal: 75 ms +- 20 ms (T.30 5.3.2.2)
	// maxYield bounds the wait for the peer's carrier to end, in case that packet was lost.
	maxYield = 500 * time.Millisecond
	cedTime  = 3 * time.Second

	// Some gateways and all firewalls let nothing in until something has gone out.
	probeEvery     = time.Second
	keepAliveEvery = 10 * time.Second
)

// transmitter decides which packets are sent in each tick.
type transmitter struct {
	Encoder
	datagrams int
	lastSent  time.Duration

	tone      Kind // CNG or CED while the opening tone lasts, else NoSignal
	indicated bool // that tone has been sent

	steps   []step        // the unsent part of the current signal
	queued  time.Duration // when that signal was handed over
	start   time.Duration // when that signal starts or started
	begun   bool
	closing []Packet // to send in the next tick, after a signal
}

// begin queues the steps of a signal.
func (t *transmitter) begin(steps []step, now time.Duration) {
	t.steps, t.queued, t.start, t.begun = steps, now, now+gap, false
	switch t.tone {
	case CNG:
		t.tone = NoSignal
	case CED:
		t.start = max(t.start, cedTime+gap)
	}
}

// abort ends the current signal early.
func (t *transmitter) abort() {
	if t.begun && len(t.steps) > 0 {
		end := t.steps[len(t.steps)-1].packet
		if end.Fields[0].Type != ImageDataEnd {
			end.Fields = []Field{{Type: HDLCEnd}}
		}
		t.closing = []Packet{end, {Kind: NoSignal}}
	}
	t.steps = nil
}

// peerState is the part of the receiver's state that affects sending.
type peerState struct {
	reached bool // a datagram has arrived
	carrier bool // the peer is transmitting
}

// tick sends the packets that are due at the time now.
func (t *transmitter) tick(now time.Duration, peer peerState, send func([]byte)) {
	emit := func(p Packet, times int) {
		datagram := t.Encode(p)
		for range times {
			send(datagram)
		}
		t.datagrams, t.lastSent = t.datagrams+times, now
	}
	if t.datagrams == 0 || t.tone == CED && now >= cedTime {
		t.closing = append(t.closing, Packet{Kind: NoSignal})
		if now >= cedTime {
			t.tone = NoSignal
		}
	}
	for _, p := range t.closing {
		emit(p, copies)
	}
	t.closing = t.closing[:0]

	if len(t.steps) > 0 && !t.begun && peer.carrier && now-t.queued < maxYield {
		t.start = max(t.start, now+gap)
	}
	switch idle := now - t.lastSent; {
	case len(t.steps) > 0 && now >= t.start:
		for t.begun = true; len(t.steps) > 0 && t.start+t.steps[0].at <= now; t.steps = t.steps[1:] {
			if p := t.steps[0].packet; p.Kind == Data && len(t.steps) > 1 {
				emit(p, 1)
			} else {
				emit(p, copies)
			}
		}
		if len(t.steps) == 0 {
			t.steps, t.closing = nil, append(t.closing, Packet{Kind: NoSignal})
		}
	case t.tone != NoSignal && !t.indicated, t.tone == CED && !peer.reached && idle >= probeEvery:
		// CNG is never repeated: gateways queue each with its pause, and so delay DCS by seconds.
		emit(Packet{Kind: t.tone}, copies)
		t.indicated = true
	case t.tone == CED: // no-signal would end the tone
	case idle >= keepAliveEvery, idle >= probeEvery && (!peer.reached || t.tone == CNG):
		emit(Packet{Kind: NoSignal}, 1)
	}
}
