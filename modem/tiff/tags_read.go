package tiff

import "strings"

// maxText is the number of bytes that Text reads.
const maxText = 4 << 10

// Text returns the ASCII field of page i with the given tag, or "" if it is missing or damaged.
func (f *File) Text(i int, tag uint16) string {
	v := f.lookup(i, tag)
	text := make([]byte, min(v.count, maxText))
	if v.typ != typeASCII || copy(text, v.inline[:]) < len(text) && f.read(text, int64(f.order.Uint32(v.inline[:]))) != nil {
		return ""
	}
	return strings.TrimRight(string(text), "\x00")
}

// Number returns the integer field of page i with the given tag, or 0 if it is missing or damaged.
func (f *File) Number(i int, tag uint16) uint32 {
	if n := f.number(f.lookup(i, tag)); n != noNumber {
		return n
	}
	return 0
}

func (f *File) lookup(i int, tag uint16) field {
	var count [2]byte
	if f.read(count[:], f.Directory(i)) != nil {
		return field{}
	}
	b := make([]byte, 12*int(f.order.Uint16(count[:])))
	for err := f.read(b, f.Directory(i)+2); err == nil && len(b) > 0; b = b[12:] {
		if f.order.Uint16(b) == tag {
			return field{f.order.Uint16(b[2:]), f.order.Uint32(b[4:]), [4]byte(b[8:])}
		}
	}
	return field{}
}
