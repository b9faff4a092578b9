package media

import (
	"context"
	"encoding/binary"
	"math"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/t38"
)

// The timing of post-dial digits, in ticks.
const (
	pauseTicks = int(2 * time.Second / t38.Tick) // a comma, as on a modem
	toneTicks  = 6
	digitTicks = 12 // the tone and the silence after it
	endRepeats = 2  // of an event's last packet (RFC 4733 2.5.1.4)
)

// maxEcho is the longest round trip of a tone.
const maxEcho = 800 * time.Millisecond

// keypad holds the post-dial digits that remain to be sent.
type keypad struct {
	keys  string
	ticks int // spent on the first key
}

func ticksOf(key byte) int {
	if key == ',' {
		return pauseTicks
	}
	return digitTicks
}

// Dial sets what an outgoing call does after Start: it sends keys, which are digits, * and #, and
// commas for pauses, and then waits up to timeout for a fax signal (timer T0 of T.30).
func (s *Session) Dial(keys string, timeout time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.keypad.keys, s.faxDue = strings.TrimRight(keys, ","), timeout
	for _, key := range []byte(s.keypad.keys) {
		s.faxDue += time.Duration(ticksOf(key)) * t38.Tick
	}
}

func (s *Session) dialling() bool { return s.keypad.keys != "" }

// confidential reports whether the media may carry a post-dial digit, such as a PIN's, or its echo.
func (s *Session) confidential() bool { return s.now < s.echoEnd }

// nextKeyPacket returns the next packet of the post-dial digits. They replace CNG, at which a voice
// menu might connect the call to another fax machine than the one meant.
func (s *Session) nextKeyPacket(events uint8) (packet []byte, err error) {
	k := &s.keypad
	key := k.keys[0]
	if key != ',' {
		s.echoEnd = s.now + maxEcho
	}
	clear(s.block[:])
	switch {
	case key != ',' && events != 0 && k.ticks < toneTicks+endRepeats:
		packet, err = s.rtp.encodeEvent(events, key, k.ticks)
	case key != ',' && k.ticks < toneTicks:
		dualTone(s.block[:], key, k.ticks*audio.Block)
		fallthrough
	default:
		packet, err = s.rtp.encode(s.block[:])
	}
	if k.ticks++; k.ticks == ticksOf(key) {
		*k = keypad{keys: k.keys[1:]}
	}
	if !s.dialling() {
		form := "tones"
		if events != 0 {
			form = "telephone events"
		}
		s.remarkf("media: the digits after the pause were sent as %s", form) // they may be secret
		s.audio.HangUp()
		s.audio = audio.New(audio.Config{Calling: true})
	}
	return packet, err
}

// encodeEvent is like encode for the given tick of a key's telephone event (RFC 4733).
func (r *rtpStream) encodeEvent(payloadType uint8, key byte, tick int) ([]byte, error) {
	const volume, end = 10, 0x80 // -10 dBm0
	flags := byte(volume)
	if tick+1 >= toneTicks {
		flags |= end
	}
	b := r.header(payloadType, tick == 0, r.out.timestamp-uint32(tick*audio.Block))
	b = append(b, byte(strings.IndexByte("0123456789*#", key)), flags)
	return r.seal(binary.BigEndian.AppendUint16(b, uint16(min(tick+1, toneTicks)*audio.Block)), audio.Block)
}

// dualTone fills out with the DTMF signal of key (Q.23), from the given sample on.
func dualTone(out []int16, key byte, from int) {
	const lowPeak, highPeak = 7200, 9000 // -10 and -8 dBm0
	place := strings.IndexByte("123456789*0#", key)
	low, high := [...]float64{697, 770, 852, 941}[place/3], [...]float64{1209, 1336, 1477}[place%3]
	for i := range out {
		phase := 2 * math.Pi * duration(from+i).Seconds()
		out[i] = int16(lowPeak*math.Sin(low*phase) + highPeak*math.Sin(high*phase))
	}
}

// noteFax records the first sign of a fax machine in an outgoing call.
func (s *Session) noteFax(detected bool) {
	if detected && s.calling && s.faxAt == 0 {
		s.faxAt = s.now
	}
}

// awaitFax waits for the first sign of a fax machine, and returns false if none has come in the
// time given to Dial. A return from T.38 to audio extends that time by at most T1.
func (s *Session) awaitFax(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	absent := func() bool { return s.faxDue > 0 && s.faxAt == 0 && !s.progress.framed }
	expired := func() bool {
		return s.now >= s.faxDue && (!s.leftT38 || s.now >= min(s.leftAt, s.faxDue)+t30.T1)
	}
	s.waitWhile(ctx, func() bool { return absent() && !expired() })
	return !absent() || !expired()
}
