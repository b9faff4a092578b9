package media

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/pion/srtp/v3"

	"github.com/faxmesh/faxmesh/modem/dsp/g711"
)

const (
	rtpHeaderSize = 12
	rtpVersion    = 2 << 6
	sampleTime    = time.Second / 8000
	replayWindow  = 128 // SRTP packets
	// maxSources limits the synchronization sources under one SRTP key, since the state of
	// each is retained.
	maxSources = 64
)

// rtpPacket is a parsed RTP packet.
type rtpPacket struct {
	payloadType     uint8
	seq             uint16
	timestamp, ssrc uint32
	payload         []byte
}

// parseRTP parses an unencrypted packet (RFC 3550 5.1). It rejects RTCP.
func parseRTP(b []byte) (p rtpPacket, ok bool) {
	const padded, extended, firstRTCP, lastRTCP = 0x20, 0x10, 192, 223
	if len(b) < rtpHeaderSize || b[0]&0xC0 != rtpVersion || b[1] >= firstRTCP && b[1] <= lastRTCP {
		return p, false
	}
	start, end := rtpHeaderSize+4*int(b[0]&0xF), len(b)
	if b[0]&extended != 0 {
		if start+4 > end {
			return p, false
		}
		start += 4 + 4*int(binary.BigEndian.Uint16(b[start+2:]))
	}
	if b[0]&padded != 0 {
		end -= int(b[end-1])
	}
	if start > end {
		return p, false
	}
	return rtpPacket{
		payloadType: b[1] & 0x7F,
		seq:         binary.BigEndian.Uint16(b[2:]),
		timestamp:   binary.BigEndian.Uint32(b[4:]),
		ssrc:        binary.BigEndian.Uint32(b[8:]),
		payload:     b[start:end],
	}, true
}

// rtpStream converts between samples and RTP or SRTP packets, in both directions.
type rtpStream struct {
	sent, received int
	playout        playout

	out     rtpPacket // header of the next packet to send
	static  uint8     // PCMA or PCMU, for which out.payloadType may be a dynamic number
	keys    SRTP
	encrypt *srtp.Context // nil without SRTP
	decrypt *srtp.Context
	sources map[uint32]bool // authenticated by decrypt
	// retired decrypts under the peer's previous key, which it may use until it has our answer. It
	// is dropped replayWindow packets after the new key is first used.
	retired *srtp.Context
	rekeyed int // packets under the new key

	transit           uint32  // arrival time minus timestamp of the last audio packet
	jitter, maxJitter float64 // in samples

	plain, sealed []byte
	samples       []int16
}

func newRTPStream() rtpStream {
	// A low first sequence number cannot wrap before the peer's SRTP state is in step.
	return rtpStream{out: rtpPacket{seq: rand.N[uint16](1 << 15), timestamp: rand.Uint32(), ssrc: rand.Uint32()}}
}

// codec returns the G.711 law of a payload type, or false for other types.
func (r *rtpStream) codec(payloadType uint8) (g711.Law, bool) {
	if payloadType == r.out.payloadType {
		payloadType = r.static
	}
	if payloadType == PCMA {
		return g711.ALaw, true
	}
	return g711.MuLaw, payloadType == PCMU
}

// set applies negotiated parameters. An unchanged key keeps its rollover counter and replay
// window. After an error r is unchanged.
func (r *rtpStream) set(a *Audio) (err error) {
	if a.Payload != PCMA && a.Payload != PCMU {
		return fmt.Errorf("RTP payload type %d is not G.711", a.Payload)
	}
	encrypt, decrypt, sources := r.encrypt, r.decrypt, r.sources
	if a.SRTP.Suite != r.keys.Suite || a.SRTP.Local != r.keys.Local {
		if encrypt, err = newCipher(a.SRTP.Suite, a.SRTP.Local); err != nil {
			return err
		}
	}
	if a.SRTP.Suite != r.keys.Suite || a.SRTP.Remote != r.keys.Remote {
		if decrypt, err = newCipher(a.SRTP.Suite, a.SRTP.Remote); err != nil {
			return err
		}
		sources = map[uint32]bool{}
		if r.retired == nil || r.rekeyed > 0 { // otherwise the peer has never used the last key
			r.retired, r.rekeyed = r.decrypt, 0
		}
	}
	r.static, r.out.payloadType = a.Payload, cmp.Or(a.Dynamic, a.Payload)
	r.keys, r.encrypt, r.decrypt, r.sources = a.SRTP, encrypt, decrypt, sources
	return nil
}

// newCipher returns the SRTP context of one direction, or nil if suite is empty.
func newCipher(suite string, key Key) (*srtp.Context, error) {
	const keySize = 16
	profile := srtp.ProtectionProfileAes128CmHmacSha1_80
	switch suite {
	case "":
		return nil, nil
	case SuiteSHA80:
	case SuiteSHA32:
		profile = srtp.ProtectionProfileAes128CmHmacSha1_32
	default:
		return nil, fmt.Errorf("SRTP crypto suite %q is not supported; use %s or %s", suite, SuiteSHA80, SuiteSHA32)
	}
	return srtp.CreateContext(key[:keySize], key[keySize:], profile, srtp.SRTPReplayProtection(replayWindow))
}

// encode returns the next packet, which is valid until the next call of any method.
func (r *rtpStream) encode(samples []int16) ([]byte, error) {
	law, _ := r.codec(r.out.payloadType)
	return r.seal(law.Encode(r.header(r.out.payloadType, r.sent == 0, r.out.timestamp), samples), len(samples))
}

// header begins the next packet.
func (r *rtpStream) header(payloadType uint8, marked bool, timestamp uint32) []byte {
	const marker = 0x80
	b := append(r.plain[:0], rtpVersion, payloadType)
	if marked {
		b[1] |= marker
	}
	b = binary.BigEndian.AppendUint16(b, r.out.seq)
	b = binary.BigEndian.AppendUint32(b, timestamp)
	return binary.BigEndian.AppendUint32(b, r.out.ssrc)
}

// seal completes a packet that takes the time of the given number of samples.
func (r *rtpStream) seal(packet []byte, samples int) ([]byte, error) {
	r.plain = packet
	r.sent++
	r.out.seq++
	r.out.timestamp += uint32(samples)
	if r.encrypt == nil {
		return r.plain, nil
	}
	var err error
	r.sealed, err = r.encrypt.EncryptRTP(r.sealed[:0], r.plain, nil)
	return r.sealed, err
}

// owns reports whether b looks like an RTP packet with the SSRC of the stream being received.
func (r *rtpStream) owns(b []byte) bool {
	return r.playout.started && len(b) >= rtpHeaderSize && b[0]&0xC0 == rtpVersion && binary.BigEndian.Uint32(b[8:]) == r.playout.ssrc
}

// open authenticates, decrypts and parses a received packet.
func (r *rtpStream) open(b []byte) (rtpPacket, bool) {
	if r.decrypt == nil || len(b) < rtpHeaderSize {
		return parseRTP(b)
	}
	ssrc := binary.BigEndian.Uint32(b[8:])
	if len(r.sources) == maxSources && !r.sources[ssrc] {
		return rtpPacket{}, false
	}
	plain, err := r.decrypt.DecryptRTP(r.plain[:0], b, nil)
	if r.retired != nil && r.rekeyed == 0 && err != nil {
		plain, err = r.findRollover(b, ssrc)
	}
	if r.retired != nil && err != nil {
		plain, err = r.retired.DecryptRTP(r.plain[:0], b, nil)
	} else if r.retired != nil {
		if r.rekeyed++; r.rekeyed == replayWindow {
			r.retired = nil
		}
	}
	if err != nil {
		return rtpPacket{}, false
	}
	r.plain, r.sources[ssrc] = plain, true
	return parseRTP(plain)
}

// findRollover decrypts the first packet under a new key. RFC 3711 3.3.1 keeps the rollover counter
// across keys, but many peers reset it. Either way the sequence number may have wrapped since.
func (r *rtpStream) findRollover(b []byte, ssrc uint32) (plain []byte, err error) {
	kept, known := r.retired.ROC(ssrc)
	if !known {
		return nil, srtp.ErrFailedToVerifyAuthTag
	}
	for _, counter := range [...]uint32{kept, kept + 1, 1, 0} {
		r.decrypt.SetROC(ssrc, counter)
		if plain, err = r.decrypt.DecryptRTP(r.plain[:0], b, nil); err == nil {
			break
		}
	}
	return plain, err
}

// play passes the audio of p to out and reports whether p holds G.711.
func (r *rtpStream) play(p rtpPacket, arrival time.Duration, out sink) bool {
	r.received++
	law, ok := r.codec(p.payloadType)
	if !ok || len(p.payload) == 0 { // comfort noise, telephone events, keep-alives
		r.playout.others++
		return false
	}
	transit := uint32(arrival/sampleTime) - p.timestamp
	if change := math.Abs(float64(int32(transit - r.transit))); r.playout.started && change < maxGap {
		r.jitter += (change - r.jitter) / 16
		r.maxJitter = max(r.maxJitter, r.jitter)
	}
	r.transit = transit
	r.samples = law.Decode(r.samples[:0], p.payload)
	r.playout.add(chunk{ssrc: p.ssrc, timestamp: p.timestamp, seq: p.seq, arrival: arrival, samples: r.samples}, out)
	return true
}

func (r *rtpStream) counts() Counts {
	return Counts{Sent: r.sent, Received: r.received, Lost: r.playout.lost, Jitter: time.Duration(r.maxJitter * float64(sampleTime))}
}
