package jpeg

import (
	"fmt"
)

// zigzag maps coding order to a coefficient's position in a block.
var zigzag = [64]uint8{
	0, 8, 1, 2, 9, 16, 24, 17, 10, 3, 4, 11, 18, 25, 32, 40,
	33, 26, 19, 12, 5, 6, 13, 20, 27, 34, 41, 48, 56, 49, 42, 35,
	28, 21, 14, 7, 15, 22, 29, 36, 43, 50, 57, 58, 51, 44, 37, 30,
	23, 31, 38, 45, 52, 59, 60, 53, 46, 39, 47, 54, 61, 62, 55, 63,
}

// scanComponent is a component with the Huffman tables that a scan selects for it.
type scanComponent struct {
	*component
	dcTable, acTable *huffman
}

// spectrum is the range of coefficients and bits that a scan covers (G.1.1).
type spectrum struct{ from, to, high, low int }

func (d *decoder) scan() error {
	b, err := d.segment()
	if err != nil {
		return err
	}
	if d.scans++; d.scans > MaxScans {
		return fmt.Errorf("%w: the JPEG file has more than %d scans", ErrTooLarge, MaxScans)
	}
	if d.comps == nil || len(b) < 1 || b[0] < 1 || b[0] > 4 || len(b) < 4+2*int(b[0]) {
		return fmt.Errorf("%w: invalid scan header", ErrFormat)
	}
	if d.scans == 1 {
		d.selectComponents()
	}
	var comps []scanComponent
	wanted := false
	for i := range int(b[0]) {
		id, tables := int(b[1+2*i]), b[2+2*i]
		c := d.component(id)
		if c == nil || tables>>4 > 3 || tables&15 > 3 {
			return fmt.Errorf("%w: invalid scan header", ErrFormat)
		}
		for _, other := range comps {
			if other.component == c {
				return fmt.Errorf("%w: a JPEG scan lists the same colour component twice", ErrFormat)
			}
		}
		for class, id := range [...]byte{tables >> 4, tables & 15} {
			if !d.huff[class][id].set {
				d.huff[class][id] = standardTables()[class][id]
			}
		}
		comps = append(comps, scanComponent{c, &d.huff[0][tables>>4], &d.huff[1][tables&15]})
		wanted = wanted || c.wanted
	}
	b = b[1+2*int(b[0]):]
	s := spectrum{int(b[0]), int(b[1]), int(b[2] >> 4), int(b[2] & 15)}
	if d.sof != sof2 {
		s = spectrum{0, 63, 0, 0}
	}
	if s.from > s.to || s.to > 63 || s.low > 13 || s.high > 13 || s.from == 0 && s.to > 0 && d.sof == sof2 || s.from > 0 && len(comps) > 1 {
		return fmt.Errorf("%w: invalid scan header", ErrFormat)
	}
	for _, c := range comps {
		if s.from == 0 && s.high == 0 && !c.dcTable.set || s.to > 0 && !c.acTable.set {
			return fmt.Errorf("%w: a Huffman table is missing", ErrFormat)
		}
	}
	d.bits, d.eobRun = bits{}, 0
	if !wanted {
		return d.skip()
	}
	if err := d.allocate(comps); err != nil {
		return err
	}
	return d.read(comps, s)
}

func (d *decoder) component(id int) *component {
	for i := range d.comps {
		if d.comps[i].id == id {
			return &d.comps[i]
		}
	}
	return nil
}

func (d *decoder) skip() error {
	for {
		m, err := d.marker()
		if err != nil {
			return err
		}
		if m < rst0 || m > rst7 {
			d.bits.marker = m
			return nil
		}
	}
}

// streamed reports whether a scan contains all components, so that rows can be emitted as
// they are decoded.
func (d *decoder) streamed(comps []scanComponent) bool {
	return d.sof != sof2 && len(comps) == len(d.comps)
}

func (d *decoder) allocate(comps []scanComponent) error {
	if d.sof == sof2 {
		all := 0
		for _, c := range d.comps {
			if c.wanted {
				all += c.across * c.down * 64 * 2
			}
		}
		if all > MaxCoefficients {
			return fmt.Errorf("%w: it is a progressive JPEG image of %d x %d pixels; save it as a baseline JPEG", ErrTooLarge, d.info.Width, d.info.Height)
		}
	} else if !d.streamed(comps) && d.info.Width*d.info.Height > MaxCoefficients/4 {
		return fmt.Errorf("%w: it is a multi-scan JPEG image of %d x %d pixels; save it as an interleaved JPEG", ErrTooLarge, d.info.Width, d.info.Height)
	}
	for _, c := range comps {
		switch {
		case !c.wanted || c.coeffs != nil || c.rows != nil:
		case d.sof == sof2:
			c.coeffs = make([]int16, c.across*c.down*64)
		case d.streamed(comps):
			c.rows = make([]uint8, c.across*8*c.v*8)
		default:
			c.rows = make([]uint8, c.across*8*c.down*8)
		}
	}
	return nil
}

// read reads a scan's data, MCU by MCU (A.2).
func (d *decoder) read(comps []scanComponent, s spectrum) error {
	across, down := ceil(d.info.Width, 8*d.hmax), ceil(d.info.Height, 8*d.vmax)
	single := len(comps) == 1
	if single {
		across, down = comps[0].ownAcross, comps[0].ownDown
	}
	streamed := d.streamed(comps)
	for i := range d.comps {
		d.comps[i].dc = 0
	}
	left := d.interval
	var scratch block
	for my := range down {
		for mx := range across {
			if d.interval > 0 {
				if left == 0 {
					if err := d.restart(); err != nil {
						return err
					}
					left = d.interval
				}
				left--
			}
			for _, c := range comps {
				h, v := c.h, c.v
				if single {
					h, v = 1, 1
				}
				top := my * v
				if streamed { // only one row of MCUs is kept
					top = 0
				}
				for y := range v {
					for x := range h {
						if err := d.block(c, s, mx*h+x, top+y, &scratch); err != nil {
							return err
						}
					}
				}
			}
		}
		if streamed {
			if err := d.emitRows(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (d *decoder) block(c scanComponent, s spectrum, x, y int, scratch *block) error {
	if d.sof == sof2 {
		var into *[64]int16
		if c.wanted {
			into = (*[64]int16)(c.coeffs[(y*c.across+x)*64:])
		}
		return d.progressive(c, s, into)
	}
	last, err := d.baseline(c, scratch)
	if err != nil || !c.wanted {
		return err
	}
	stride := c.across * 8
	idct(scratch, last, c.rows[y*8*stride+x*8:], stride)
	return nil
}

// restart consumes a restart marker (F.2.1.3.1).
func (d *decoder) restart() error {
	if d.bits.marker == 0 {
		m, err := d.marker()
		if err != nil {
			return err
		}
		d.bits.marker = m
	}
	if m := d.bits.marker; m < rst0 || m > rst7 {
		return fmt.Errorf("%w: a restart marker is missing", ErrFormat)
	}
	d.bits, d.eobRun = bits{}, 0
	for i := range d.comps {
		d.comps[i].dc = 0
	}
	return nil
}

// baseline decodes and dequantizes a block (F.2.2). last is the zigzag index of the last
// nonzero coefficient.
func (d *decoder) baseline(c scanComponent, b *block) (last int, err error) {
	*b = block{}
	q := &d.quant[c.tq]
	t, err := d.symbol(c.dcTable)
	if err != nil {
		return 0, err
	}
	if t > 15 {
		return 0, fmt.Errorf("%w: invalid DC coefficient size %d", ErrFormat, t)
	}
	diff, err := d.extended(t)
	if err != nil {
		return 0, err
	}
	c.dc = clampDC(c.dc + diff)
	b.set(0, int32(c.dc)*int32(q[0]))
	table := c.acTable
	acc, n := d.bits.acc, d.bits.n // locals, because this is the hot loop
	for k := 1; k < 64; k++ {
		if n < maxCodeBits {
			d.bits.acc, d.bits.n = acc, n
			if err := d.bits.fill(d.r); err != nil {
				return 0, err
			}
			acc, n = d.bits.acc, d.bits.n
		}
		found := table.coeffs[acc>>(64-quickBits)]
		if found.bits == 0 {
			value, length := table.find(acc)
			if length == 0 {
				return 0, errNoCode
			}
			acc <<= length
			n -= length
			run, size := value>>4, value&15
			if size == 0 {
				if run != 15 {
					break
				}
				k += 15
				continue
			}
			found = coeff{int16(extend(uint32(acc>>(64-size)), size)), uint8(run), uint8(size)}
		}
		acc <<= found.bits & 63 // the mask lets the compiler omit a range check
		n -= int(found.bits)
		if k += int(found.zeros); k > 63 {
			if found.zeros == endOfBlock {
				break
			}
			return 0, fmt.Errorf("%w: more than 64 coefficients in a block", ErrFormat)
		}
		b.set(zigzag[k], int32(found.value)*int32(q[k]))
		last = k
	}
	d.bits.acc, d.bits.n = acc, n
	return last, nil
}

// clampDC limits an accumulated DC value to the range of a valid image.
func clampDC(v int) int { return max(-1<<15, min(v, 1<<15-1)) }
