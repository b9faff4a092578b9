package media

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t38"
)

// maxPacket is the size of the receive buffer. It exceeds the Ethernet MTU.
const maxPacket = 2048

// maxSequenceGap is how far the number of a UDPTL packet may be ahead of the last one for the
// packet to continue the stream.
const maxSequenceGap = 16

// ErrFaxInProgress is the error for streams that lack the one that carries a running fax.
var ErrFaxInProgress = errors.New("a fax is in progress, so the call cannot switch between G.711 and T.38")

// Session is the media of one call. It implements line.Line and line.LogsRelease. Say and Hear
// are called by one goroutine; the other methods may be called by any.
type Session struct {
	pool    *Pool
	conn    Conn
	port    uint16
	calling bool
	opened  time.Time

	mu      sync.Mutex
	ticked  sync.Cond // the line time has advanced, or the Session is closed
	streams Streams
	closed  bool
	now     time.Duration // line time
	active  time.Duration // time of the last valid packet or change of streams

	// From Start on, exactly one of the two lines is set.
	audio *audio.Line
	image *t38.Line

	rtp         rtpStream
	audioSource source
	imageSource source
	imageSeq    uint16 // number of the peer's last UDPTL packet
	block       [audio.Block]int16

	// Of an outgoing call:
	keypad  keypad
	echoEnd time.Duration // of the last key
	faxDue  time.Duration // the end of the wait for a fax machine; 0: T.30 decides
	faxAt   time.Duration // when it was first heard; 0: not yet

	t38Switch t38Switch
	fax       bool // CED or T.30 was received on an earlier line
	cng       bool // see Status.CNG
	progress  Progress
	// leftT38 is set once the call has returned from T.38 to audio, and leftAt and t38Problem
	// are the line time and Status.Problem of that moment.
	leftT38    bool
	leftAt     time.Duration
	t38Problem string
	log        callLog
	tap        tap
}

func newSession(p *Pool, conn Conn, port uint16, calling bool) *Session {
	s := &Session{pool: p, conn: conn, port: port, calling: calling, opened: time.Now(), rtp: newRTPStream()}
	s.ticked.L = &s.mu
	go s.read()
	return s
}

// Port returns the local port, for both m=audio and m=image.
func (s *Session) Port() uint16 { return s.port }

// Set applies the streams negotiated in an SDP offer and answer. Streams that continue are not
// disturbed. Between the first completed training and DCN, a switch between audio and T.38 fails
// with ErrFaxInProgress. After an error the previous streams stay in effect.
func (s *Session) Set(streams Streams) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	dropsLine := s.image != nil && streams.Image == nil || s.audio != nil && streams.Audio == nil
	if dropsLine && s.progress.Trained() && s.progress.Running() {
		return ErrFaxInProgress
	}
	if a := streams.Audio; a != nil {
		if err := s.rtp.set(a); err != nil {
			return err
		}
		s.audioSource.set(s.unheld(a.Remote, s.audioSource), streams.Trusted, s.now)
		streams.Audio = new(*a)
		streams.Audio.Mute = a.Mute && !s.progress.Running()
	}
	if i := streams.Image; i != nil {
		s.imageSource.set(s.unheld(i.Remote, s.imageSource), streams.Trusted, s.now)
		if s.image != nil {
			s.image.SetParams(i.Params)
		}
		streams.Image = new(*i)
	}
	if text := streams.String(); text != s.streams.String() {
		s.remarkf("media: %s", text)
		s.active, s.log.dropped = s.now, dropped{}
	}
	s.streams = streams
	if s.started() {
		s.selectLine()
	}
	return nil
}

// unheld returns the address that a stream is to use. A fax cannot pause, and peers put a call on
// hold for a moment while they move its media, so a running fax keeps its last address.
func (s *Session) unheld(remote netip.AddrPort, stream source) netip.AddrPort {
	if remote.Addr().IsUnspecified() && s.progress.Running() {
		return stream.remote
	}
	return remote
}

// Start starts the call's clock and the initial fax tone. Call it once the call is answered;
// until then no packet is sent or accepted. Calling it again does nothing.
func (s *Session) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.started() && !s.closed {
		s.log.shift(-s.logTime() - time.Millisecond)
		s.selectLine()
	}
}

func (s *Session) started() bool { return s.audio != nil || s.image != nil }

// selectLine switches between audio and T.38 to match the negotiated streams.
func (s *Session) selectLine() {
	hasAudio, hasImage := s.streams.Audio != nil, s.streams.Image != nil
	switch {
	case s.closed:
	case hasImage && !hasAudio && s.image == nil:
		s.useT38()
	case hasAudio && !hasImage && s.image != nil && s.progress.finished:
		s.image.HangUp()
	case hasAudio && !hasImage && s.image != nil, !s.started():
		s.retireLine()
		s.rtp.playout.started = false // the audio that was dropped during T.38 is no loss
		s.audio = audio.New(audio.Config{Calling: s.calling, NoTone: s.progress.framed})
	}
}

// useT38 switches to T.38. A tone that has served its purpose in audio is not repeated, because
// gateways play it in full and delay the next signal.
func (s *Session) useT38() {
	s.cng = s.cng || s.audio != nil && s.audio.Detected().CNG
	s.retireLine()
	s.t38Switch.at = s.now
	announced := s.progress.framed || s.fax
	if !s.calling {
		announced = s.now >= enoughCED
	}
	s.image = t38.New(t38.Config{Params: s.streams.Image.Params, Calling: s.calling, NoTone: announced})
}

// retireLine ends the current line, which interrupts Say and Hear.
func (s *Session) retireLine() {
	status := s.status()
	s.fax, s.log.earlier = status.Fax, status.Image
	if s.image != nil {
		s.leftT38, s.leftAt, s.t38Problem = true, s.now, status.Problem
	}
	s.hangUpLine()
	s.audio, s.image = nil, nil
}

func (s *Session) hangUpLine() {
	if s.audio != nil {
		s.rtp.playout.flush(s.audio)
		s.audio.HangUp()
	}
	if s.image != nil {
		s.image.HangUp()
	}
}

// Close ends the media and releases the port. Hear still returns the signals that have
// arrived; then Say and Hear return line.ErrHungUp. Close may be called more than once.
func (s *Session) Close() {
	s.mu.Lock()
	if !s.closed {
		s.closed = true
		s.hangUpLine()
		s.conn.Close()
		s.ticked.Broadcast()
	}
	s.mu.Unlock()
	s.pool.remove(s)
}

// tick advances the line time and sends the packets that are due.
func (s *Session) tick() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || !s.started() {
		return
	}
	s.now += t38.Tick
	s.ticked.Broadcast()
	if s.image != nil {
		s.imageSource.expire(s.now)
		s.noteFax(s.image.Stats().Fax)
		s.image.Tick(func(datagram []byte) {
			if s.streams.Image != nil {
				s.send(datagram, s.imageSource.peer)
			}
		})
		return
	}
	s.audioSource.expire(s.now)
	s.rtp.playout.tick(time.Since(s.opened), s.audio)
	s.audio.Transmit(s.block[:])
	if a := s.streams.Audio; a != nil && !a.Mute {
		if packet, err := s.nextAudioPacket(a); err != nil {
			s.sendFailed(err)
		} else {
			s.send(packet, s.audioSource.peer)
		}
	}
	if detected := s.audio.Detected(); !s.dialling() {
		s.noteFax(detected.CED || detected.V21)
		if detected.CED && !s.t38Switch.patient {
			s.t38Switch.offerNow()
		}
	}
}

func (s *Session) nextAudioPacket(a *Audio) ([]byte, error) {
	if s.dialling() {
		return s.nextKeyPacket(a.Events)
	}
	return s.rtp.encode(s.block[:])
}

func (s *Session) send(packet []byte, to netip.AddrPort) {
	if !to.IsValid() || to.Addr().IsUnspecified() || to.Port() == 0 { // on hold
		return
	}
	s.tapSent(packet, to)
	if _, err := s.conn.WriteToUDPAddrPort(packet, to); err != nil {
		s.sendFailed(err)
	}
}

// read receives packets until the socket is closed. Other errors concern a single packet.
func (s *Session) read() {
	buf := make([]byte, maxPacket)
	for {
		n, from, err := s.conn.ReadFromUDPAddrPort(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err == nil {
			s.receive(buf[:n], unmap(from))
		}
	}
}

// receive passes a packet to its stream. RTP and UDPTL can look alike, so a packet is RTP if
// it has the known synchronization source or does not parse as UDPTL.
func (s *Session) receive(b []byte, from netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tap.incoming = b
	if !s.confidential() {
		defer s.tap.received(from)
	}
	if s.closed || !s.started() {
		return
	}
	forImage := s.streams.Image != nil && s.imageSource.allows(from)
	forAudio := s.streams.Audio != nil && s.audioSource.allows(from)
	switch {
	case s.fromAnotherCall(b, from), !forImage && !forAudio:
		s.log.dropped.foreign++
		s.log.dropped.from = from
	case s.rtp.owns(b) && s.image != nil: // audio that is still in transit after the switch
		s.log.dropped.audio++
		s.t38Switch.lastAudio = s.now
	case s.image != nil:
		if forImage {
			s.receiveImage(b, from)
		}
	case !s.rtp.owns(b) && s.interceptUDPTL(b, from, forImage):
	case forAudio:
		s.receiveAudio(b, from)
	}
}

// fromAnotherCall reports whether accepting a packet would divert a fax to another stream after
// DCS. A T.38 receiver is silent during the training and a page, so it would not win the stream back.
func (s *Session) fromAnotherCall(b []byte, from netip.AddrPort) bool {
	switch {
	case !s.progress.Committed():
		return false
	case s.image == nil:
		return s.audioSource.foreign(from, s.rtp.owns(b))
	case s.rtp.owns(b) || len(b) < 2:
		return false
	}
	seq := binary.BigEndian.Uint16(b)
	continues := seq-s.imageSeq <= maxSequenceGap
	if s.imageSource.foreign(from, continues) {
		return true
	}
	if continues { // keeps count until the stream may latch onto the new address
		s.imageSeq = seq
	}
	return false
}

// interceptUDPTL reports whether b, received in audio mode, is a T.38 (UDPTL) packet. If both
// audio and T.38 were negotiated, the peer's first T.38 tone or signal switches the call to
// T.38.
func (s *Session) interceptUDPTL(b []byte, from netip.AddrPort, agreed bool) bool {
	version := 0
	if agreed {
		version = s.streams.Image.Version
	}
	kind, ok := t38.Peek(b, version)
	switch {
	case !ok:
	case !agreed:
		s.log.dropped.udptl++
	case kind != t38.NoSignal && !s.progress.Committed():
		s.remarkf("media: the peer has switched to T.38")
		s.useT38()
		s.receiveImage(b, from)
	}
	return ok
}

func (s *Session) receiveImage(b []byte, from netip.AddrPort) {
	if s.image.Receive(b) {
		s.imageSeq = binary.BigEndian.Uint16(b)
		s.accept(&s.imageSource, from)
		if !s.progress.Committed() && !s.t38Switch.cng {
			kind, _ := t38.Peek(b, s.streams.Image.Version)
			s.t38Switch.cng = kind == t38.CNG
			s.cng = s.cng || s.t38Switch.cng
		}
	} else {
		s.log.dropped.invalid++
	}
}

func (s *Session) receiveAudio(b []byte, from netip.AddrPort) {
	p, ok := s.rtp.open(b)
	if !ok {
		s.log.dropped.invalid++
		return
	}
	if s.streams.Encrypted() {
		s.tap.incoming = s.rtp.plain
	}
	s.accept(&s.audioSource, from)
	s.t38Switch.lastAudio = s.now
	if !s.rtp.play(p, time.Since(s.opened), s.audio) {
		s.log.dropped.otherPayload++
		s.log.dropped.payloadType = p.payloadType
	}
}

// accept records that a valid packet of the stream arrived, and directs outgoing packets to its
// source address.
func (s *Session) accept(stream *source, from netip.AddrPort) {
	s.active = s.now
	if stream.latch(from, s.now) {
		s.remarkf("media: packets arrive from %v, so they are now sent there", from)
	}
}

var _ interface {
	line.Line
	line.LogsRelease
} = (*Session)(nil)
