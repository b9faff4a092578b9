package t38

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Durations of the parts of a signal (T.30 5.3.1, 5.3.6.1.3 and A.3.1).
const (
	preamble   = 880 * time.Millisecond // 1 s +- 15 %; a gateway adds flags while it buffers the frame
	tcf        = 1500 * time.Millisecond
	blockFlags = 200 * time.Millisecond
	// lateGateway lengthens the preamble after an image to the most that T.30 allows. A stall puts a
	// gateway behind, and libspandsp's drops a command that arrives before it has begun the preamble.
	lateGateway = 240 * time.Millisecond
	// echoProtection is the tone and pause that a gateway may send before a training.
	echoProtection = 220 * time.Millisecond
	// pageTail is the fill after a page. Without it, some gateways drop the carrier before
	// the last rows have been sent.
	pageTail = 100 * time.Millisecond
	// imageLead is how far data without ECM run ahead of the modem. It covers jitter and the
	// recovery of lost packets: a gateway whose buffer runs empty may damage a row.
	imageLead = 160 * time.Millisecond
)

// Sizes of data packets.
const (
	packetTime = 2 * Tick // the data in one packet
	// minChunk is the least data in a packet of an image, in bytes. Under a smaller datagram
	// limit recovery entries are dropped instead, which bounds the packet rate.
	minChunk         = 24
	maxRowPackets    = 3 // sent in one tick; redundancy recovers the loss of all of them
	datagramOverhead = 6 // sequence number and FEC header
	entryOverhead    = 6 // length, IFP header and field header
)

// step is a packet and its time since the start of the signal.
type step struct {
	at     time.Duration
	packet Packet
}

// training returns the duration of the training sequence of an image modem.
func training(r line.Rate, short bool) time.Duration {
	switch {
	case r.V17() && short:
		return 142 * time.Millisecond
	case r.V17():
		return 1393 * time.Millisecond
	case r == line.V27ter2400:
		return 943 * time.Millisecond
	case r == line.V27ter4800:
		return 708 * time.Millisecond
	}
	return 253 * time.Millisecond // V.29
}

// bytesIn returns the number of bytes that are transmitted in d at rate r.
func bytesIn(d time.Duration, r line.Rate) int {
	return int(d * time.Duration(r.BitsPerSecond()) / (8 * time.Second))
}

// schedule splits s into packets and times them as a modem would transmit them. The last packet
// signals the end of the carrier.
func schedule(s line.Signal, p Params) []step {
	fit := (p.datagramLimit()-datagramOverhead)/(p.depth()+1) - entryOverhead
	b := scheduler{
		rate:  s.Rate,
		chunk: min(bytesIn(packetTime, s.Rate), max(fit, minChunk)),
		start: training(s.Rate, s.Short) + echoProtection,
		steps: []step{{packet: Packet{Kind: Carrier, Rate: s.Rate, Short: s.Short}}},
	}
	switch s.Kind {
	case line.Frames:
		b.start = preamble
		b.frames(s.Frames)
	case line.Block:
		b.start += blockFlags
		b.frames(s.Frames)
	case line.Training:
		if p.LocalTCF {
			b.start += tcf
			b.add(ImageDataEnd, nil, 0)
		} else {
			b.image(make([]byte, bytesIn(tcf, s.Rate)))
		}
	case line.Page:
		b.image(s.Data, make([]byte, bytesIn(pageTail, s.Rate)))
	}
	return b.steps
}

// scheduler builds the steps of one signal.
type scheduler struct {
	rate  line.Rate
	chunk int           // bytes in a packet
	start time.Duration // time of the first data bit
	bits  int           // line bits since start
	steps []step
}

// add appends a packet with one field that takes the given number of bits on the line.
func (b *scheduler) add(t FieldType, data []byte, lineBits int) {
	b.bits += lineBits
	at := b.start + time.Duration(b.bits)*time.Second/time.Duration(b.rate.BitsPerSecond())
	b.steps = append(b.steps, step{at, Packet{Kind: Data, Rate: b.rate, Fields: []Field{{t, data}}}})
}

// image schedules data without ECM. A gateway whose buffer runs empty inserts zeros, and libspandsp's
// does so before the last byte received, even within a row. So the packets of a tick end with an
// EOL, where zeros are harmless.
func (b *scheduler) image(parts ...[]byte) {
	for _, data := range parts {
		b.steps = slices.Grow(b.steps, len(data)/b.chunk+2)
		for part := 0; len(data) > 0; { // counts the packets of a row
			n, inEOL := cutInEOL(data, b.chunk)
			b.add(ImageData, data[:n], 8*n)
			if last := len(b.steps) - 1; part > 0 && part < maxRowPackets {
				b.steps[last].at = b.steps[last-1].at
			}
			if data, part = data[n:], part+1; inEOL {
				part = 0
			}
		}
	}
	for i := 1; i < len(b.steps); i++ {
		b.steps[i].at = max(b.steps[i].at-imageLead, b.start)
	}
	b.add(ImageDataEnd, nil, 0)
}

// cutInEOL returns the length of the longest prefix of T.4 data, up to limit, whose last byte
// begins within the zeros of an EOL or ends the data. If there is none, it returns limit and false.
func cutInEOL(data []byte, limit int) (n int, ok bool) {
	const eolZeros = 11
	if len(data) <= limit {
		return len(data), true
	}
	for n = limit; n >= 3; n-- {
		if bits.LeadingZeros16(binary.LittleEndian.Uint16(data[n-3:]))+bits.TrailingZeros8(data[n-1]) >= eolZeros {
			return n, true
		}
	}
	return limit, false
}

// frames schedules HDLC frames. The timing allows for the FCS, flags and stuffed bits that a
// gateway adds, so that the gateway's buffer does not grow during a block.
func (b *scheduler) frames(frames [][]byte) {
	const fcsAndFlag = 24
	if len(frames) == 0 {
		b.add(HDLCEnd, nil, 0)
	}
	for i, frame := range frames {
		for chunk := range slices.Chunk(frame, b.chunk) {
			b.add(HDLCData, chunk, 8*len(chunk)+stuffedBits(chunk))
		}
		if i < len(frames)-1 {
			b.add(FrameOK, nil, fcsAndFlag)
		} else {
			b.add(FrameOKEnd, nil, fcsAndFlag) // some gateways fail on a separate HDLCEnd
		}
	}
}

// stuffedBits returns the number of zeros that HDLC inserts into data: one after five ones.
func stuffedBits(data []byte) (n int) {
	var pending uint64 // bits not yet searched, the first in bit 0
	width := 0
	for group := range slices.Chunk(data, 7) {
		for _, v := range group {
			pending |= uint64(v) << width
			width += 8
		}
		for {
			runs := pending & (pending >> 1) & (pending >> 2) & (pending >> 3) & (pending >> 4)
			if runs == 0 {
				break
			}
			pending &^= 0x1F << bits.TrailingZeros64(runs)
			n++
		}
		pending, width = pending>>(width-4), 4 // a run may continue in the next group
	}
	return n
}
