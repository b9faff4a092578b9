package jpeg

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
)

// quickBits is the maximum length of a code that a single table lookup decodes.
const quickBits = 10

// huffman is a Huffman decoding table (T.81 annex C).
type huffman struct {
	set    bool
	quick  [1 << quickBits]uint16 // length << 8 | value; 0 if the code is longer than quickBits
	values [256]uint8
	// coeffs decodes an AC code and the magnitude bits after it in one lookup. An entry
	// holds the coefficient, the preceding zero run and the total bit length.
	coeffs [1 << quickBits]coeff
	// Indexed by code length: end is the last code plus one, left-aligned in 16 bits, and
	// shift is the offset from a code to its index in values.
	end   [17]uint32
	shift [17]int32
}

// coeff is a decoded nonzero coefficient. An entry with bits == 0 is unused.
type coeff struct {
	value       int16
	zeros, bits uint8
}

// endOfBlock is an impossible zero run that marks the end of a block.
const endOfBlock = 64

// readHuffman parses a DHT segment (B.2.4.2).
func (d *decoder) readHuffman(b []byte) error {
	for len(b) > 0 {
		if len(b) < 17 {
			return fmt.Errorf("%w: invalid Huffman table", ErrFormat)
		}
		class, id, counts := b[0]>>4, b[0]&15, b[1:17]
		b = b[17:]
		n := 0
		for _, c := range counts {
			n += int(c)
		}
		if class > 1 || id > 3 || n > 256 || n > len(b) {
			return fmt.Errorf("%w: invalid Huffman table", ErrFormat)
		}
		if err := d.huff[class][id].build(counts, b[:n]); err != nil {
			return err
		}
		b = b[n:]
	}
	return nil
}

func (h *huffman) build(counts, values []byte) error {
	*h = huffman{set: true}
	copy(h.values[:], values)
	code, index := uint32(0), 0
	for length := 1; length <= 16; length++ {
		n := int(counts[length-1])
		if code+uint32(n) > 1<<length {
			return fmt.Errorf("%w: invalid Huffman table", ErrFormat)
		}
		h.shift[length] = int32(index) - int32(code)
		for range n {
			if length <= quickBits {
				first := code << (quickBits - length)
				for i := range uint32(1) << (quickBits - length) {
					h.quick[first+i] = uint16(length)<<8 | uint16(values[index])
				}
			}
			code++
			index++
		}
		h.end[length] = code << (16 - length)
		code <<= 1
	}
	for i, q := range h.quick {
		length, size := int(q>>8), int(q&15)
		if length > 0 && q&255 == 0 {
			h.coeffs[i] = coeff{0, endOfBlock, uint8(length)}
		}
		if rest := quickBits - length; length > 0 && size > 0 && size <= rest {
			number := uint32(i) >> (rest - size) & (1<<size - 1)
			h.coeffs[i] = coeff{int16(extend(number, size)), uint8(q>>4) & 15, uint8(length + size)}
		}
	}
	return nil
}

// bits is a bit reader for entropy-coded data.
type bits struct {
	acc    uint64 // the next bit is the most significant
	n      int    // valid bits in acc; later bits may already be loaded
	marker int    // the marker that ended the data, or 0
	run    []byte // the next bytes, none of them 0xFF; they are in the buffer of the reader, which has passed them
	ended  int    // bytes read past the end of the data
}

// pastEnd is the number of zero bytes supplied after the end of the data before an error is
// returned. The decoder reads ahead.
const pastEnd = 64

// maxCodeBits is the length of the longest code plus its magnitude bits.
const maxCodeBits = 16 + 15

// fill refills the bit buffer from r so that it holds more than maxCodeBits bits.
func (b *bits) fill(r *bufio.Reader) error {
	if len(b.run) >= 8 {
		whole := (63 - b.n) >> 3
		b.acc |= binary.BigEndian.Uint64(b.run) >> (b.n & 63)
		b.n, b.run = b.n+8*whole, b.run[whole:]
		return nil
	}
	for b.n <= 56 {
		c := byte(0)
		if len(b.run) > 0 {
			c, b.run = b.run[0], b.run[1:]
		} else if b.marker == 0 {
			v, err := r.ReadByte()
			if err != nil {
				return truncated(err)
			}
			if c = v; v == 0xFF {
				next, err := r.ReadByte()
				for err == nil && next == 0xFF {
					next, err = r.ReadByte()
				}
				if err != nil {
					return truncated(err)
				}
				if next != 0 {
					b.marker, c = int(next), 0
				}
			}
			if b.marker == 0 { // Peek and Discard cannot fail on buffered bytes
				buffered, _ := r.Peek(r.Buffered())
				b.run, _, _ = bytes.Cut(buffered, []byte{0xFF})
				_, _ = r.Discard(len(b.run))
			}
		}
		if b.marker != 0 {
			if b.ended++; b.ended > pastEnd {
				return fmt.Errorf("%w: scan data is truncated", ErrFormat)
			}
		}
		b.acc |= uint64(c) << (56 - b.n)
		b.n += 8
	}
	return nil
}

// readBits reads n bits, at most 16.
func (d *decoder) readBits(n int) (uint32, error) {
	if d.bits.n < n {
		if err := d.bits.fill(d.r); err != nil {
			return 0, err
		}
	}
	v := uint32(d.bits.acc >> 1 >> (63 - n))
	d.bits.acc <<= n
	d.bits.n -= n
	return v, nil
}

func (d *decoder) symbol(h *huffman) (int, error) {
	if d.bits.n < 16 {
		if err := d.bits.fill(d.r); err != nil {
			return 0, err
		}
	}
	value, length := h.find(d.bits.acc)
	if length == 0 {
		return 0, errNoCode
	}
	d.bits.acc <<= length
	d.bits.n -= length
	return value, nil
}

var errNoCode = fmt.Errorf("%w: invalid Huffman code", ErrFormat)

// find decodes the Huffman code in the high bits of acc and returns its value and bit length.
// The length is 0 if no code matches.
func (h *huffman) find(acc uint64) (value, length int) {
	if q := h.quick[acc>>(64-quickBits)]; q != 0 {
		return int(q & 0xFF), int(q >> 8)
	}
	v := uint32(acc >> 48)
	for length := quickBits + 1; length <= 16; length++ {
		if v < h.end[length] {
			return int(h.values[(int32(v>>(16-length))+h.shift[length])&0xFF]), length
		}
	}
	return 0, 0
}

// extended reads an n-bit signed value (F.2.2.1).
func (d *decoder) extended(n int) (int, error) {
	v, err := d.readBits(n)
	return extend(v, n), err
}

func extend(v uint32, n int) int {
	if n > 0 && v < 1<<(n-1) {
		return int(v) - 1<<n + 1
	}
	return int(v)
}
