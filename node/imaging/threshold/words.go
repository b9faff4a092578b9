package threshold

import "encoding/binary"

// Pixels are processed eight at a time, as the bytes of a word. The leftmost pixel is the
// least significant byte.
const (
	allWhite = ^uint64(0)
	lowBits  = 0x0101010101010101
	highBits = 0x8080808080808080
)

// load returns the eight pixels starting at column x. Beyond the end of the row the last
// pixel repeats.
func load(row []uint8, x int) uint64 {
	if x+8 <= len(row) {
		return binary.LittleEndian.Uint64(row[x:])
	}
	return loadEnd(row[x:])
}

func loadEnd(rest []uint8) (w uint64) {
	for i := range 8 {
		w |= uint64(rest[min(i, len(rest)-1)]) << (8 * i)
	}
	return w
}

// store writes the eight pixels in w to row, starting at column x, as far as they fit.
func store(row []uint8, x int, w uint64) {
	if x+8 <= len(row) {
		binary.LittleEndian.PutUint64(row[x:], w)
		return
	}
	for ; x < len(row); x, w = x+1, w>>8 {
		row[x] = uint8(w)
	}
}

// evenBytes returns bytes 0, 2, 4 and 6 of w in the low half of the result.
func evenBytes(w uint64) uint64 {
	w &= 0x00ff00ff00ff00ff
	w = (w | w>>8) & 0x0000ffff0000ffff
	return uint64(uint32(w | w>>16))
}

// within returns one bit for each of the eight pixels starting at column x, set if its column
// is less than width.
func within(x, width int) uint8 { return ^uint8(0xff >> min(width-x, 8)) }

// less compares a and b bytewise. Each byte of the result is 0x80 where a's byte is smaller,
// else 0.
func less(a, b uint64) uint64 {
	d := (a | highBits) - (b &^ highBits) // compares the low seven bits
	return (^a&b | ^(a^b)&^d) & highBits
}

// darker returns the bytewise minimum.
func darker(a, b uint64) uint64 {
	m := less(a, b) >> 7 * 0xff
	return a&m | b&^m
}

// excess returns a-b bytewise, or 0 where b is greater.
func excess(a, b uint64) uint64 { return a - darker(a, b) }

// exceeds compares a and b bytewise. Each byte of the result is 0x80 where a's byte is greater
// by more than margin, else 0. margin must be below 128.
func exceeds(a, b uint64, margin uint8) uint64 {
	d := excess(a, b)
	return (d | (d&^highBits + lowBits*uint64(127-margin))) & highBits
}

// below returns one bit for each of the eight pixels in w, set if the pixel is darker than
// level.
func below(w uint64, level uint8) uint8 { return pack(less(w, lowBits*uint64(level))) }

// pack turns a result of less into a bitmap byte.
func pack(w uint64) uint8 { return uint8(w >> 7 * 0x8040201008040201 >> 56) }

// darkestHalves returns the darkest value among the left four and among the right four of the
// eight pixels in w.
func darkestHalves(w uint64) (left, right uint8) {
	w = darker(w, w>>16)
	w = darker(w, w>>8)
	return uint8(w), uint8(w >> 32)
}

func abs(v int) int { return max(v, -v) }
