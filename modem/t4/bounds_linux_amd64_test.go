//go:build !purego

package t4

import (
	"bytes"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"unsafe"

	"github.com/faxmesh/faxmesh/test/ground"
)

// guardedMemory lies between two inaccessible pages, so an access beyond either end faults.
type guardedMemory []byte

func newGuardedMemory(t *testing.T) guardedMemory {
	const size = 1 << 17 // holds a list of changing elements for MaxWidth
	page := os.Getpagesize()
	all, err := syscall.Mmap(-1, 0, size+2*page, syscall.PROT_NONE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Munmap(all) })
	if err := syscall.Mprotect(all[page:page+size], syscall.PROT_READ|syscall.PROT_WRITE); err != nil {
		t.Fatal(err)
	}
	return all[page : page+size]
}

// place returns a copy of s, with the same capacity, at the start or the end of m.
func place[T byte | int32](m guardedMemory, atEnd bool, s []T) []T {
	if atEnd {
		m = m[len(m)-cap(s)*int(unsafe.Sizeof(s[0])):]
	}
	return append(unsafe.Slice((*T)(unsafe.Pointer(&m[0])), cap(s))[:0], s...)
}

// The assembly decodes data from the telephone line without bounds checks. A comparison with
// the Go code misses stray accesses that do not change the result, so this test puts every
// slice next to an inaccessible page.
func TestAssemblyStaysInBounds(t *testing.T) {
	ground.Long(t)
	if !useAssembly {
		t.Skip("the processor lacks the instructions")
	}
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	forData, forRow, forCur, forRef := newGuardedMemory(t), newGuardedMemory(t), newGuardedMemory(t), newGuardedMemory(t)
	r := rand.New(rand.NewPCG(3, 4))
	for i := range 4000 {
		atEnd, width := i%4 > 0, 1+r.IntN(MaxWidth>>r.IntN(12))
		page := driftingPage(r, width, 1<<r.IntN(14))
		size := len(page.Row(0))
		if r.IntN(4) == 0 { // the most changing elements that a row can have, also in its padding
			copy(page.Row(r.IntN(2)), bytes.Repeat([]byte{0xaa}, size))
		}
		changes := func(y int) []int32 {
			padded := append(make([]byte, 0, (size+63)&^63), page.Row(y)...)
			return slices.Clone(appendChanges(place(forCur, atEnd, changesFor(width)), place(forRow, atEnd, padded), width))
		}
		above, line := changes(0), changes(1)
		oneD, twoD := newWriter(nil), newWriter(nil)
		oneD.row1D(line, int32(width))
		twoD.row2D(line, above, int32(width))
		for _, data := range [][]byte{oneD.bytes(), twoD.bytes()} {
			data = append(data, bytes.Repeat([]byte{byte(r.Uint32())}, 1+r.IntN(20))...)
			for range 4 { // intact at first, then more and more damaged
				for _, twoD := range []bool{false, true} {
					in := reader{data: place(forData, atEnd, slices.Clip(data))}
					cur, ok := place(forCur, atEnd, changesFor(width)), false
					if twoD {
						cur, ok = in.row2D(cur, place(forRef, atEnd, slices.Clip(above)), int32(width))
					} else {
						cur, ok = in.row1D(cur, int32(width))
					}
					if !ok {
						cur = conceal(cur, above, int32(width), !twoD)
					}
					paint(place(forRow, atEnd, make([]byte, size)), place(forRef, atEnd, slices.Clip(cur)))
				}
				data[r.IntN(len(data))] ^= 1 << r.IntN(8)
			}
		}
	}
}
