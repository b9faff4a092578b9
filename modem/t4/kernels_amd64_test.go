//go:build !purego

package t4

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// sameWithoutAssembly fails the test unless f returns the same with and without the assembly.
func sameWithoutAssembly(t *testing.T, f func() []any) {
	t.Helper()
	if !useAssembly {
		t.Skip("the processor lacks the instructions")
	}
	defer func() { useAssembly = true }()
	got := f()
	useAssembly = false
	for i, want := range f() {
		if !reflect.DeepEqual(got[i], want) {
			t.Fatalf("result %d differs between the assembly and Go", i)
		}
	}
}

// driftingPage returns a page of runs up to longest pixels, whose rows resemble the row above.
func driftingPage(r *rand.Rand, width, longest int) *Bitmap {
	page := NewBitmap(width, 12)
	for y := range page.Height {
		row := page.Row(y)
		copy(row, page.Row(max(y-1, 0)))
		for x := r.IntN(longest); x < width; x += r.IntN(2 * longest) {
			for end := min(x+1+r.IntN(1+r.IntN(longest)), width); x < end; x++ {
				row[x/8] ^= 0x80 >> (x % 8)
			}
		}
	}
	return page
}

func encodings(page *Bitmap) [][]byte {
	return [][]byte{AppendMMR(nil, page), AppendMH(nil, page, MHOptions{RTC: true}), AppendMR(nil, page, MROptions{K: 4})}
}

func decodings(data []byte, width int) []any {
	mmr, err := DecodeMMR(data, width, 50)
	mh, mhQuality := DecodeMH(data, width, 50)
	mr, mrQuality := DecodeMR(data, width, 50)
	return []any{mmr, fmt.Sprint(err), mh, mhQuality, mr, mrQuality}
}

func TestAssemblyMatchesGo(t *testing.T) {
	ground.Long(t)
	r := rand.New(rand.NewPCG(1, 2))
	for range 400 {
		width := 1 + r.IntN(1<<(3+r.IntN(12)))
		page := driftingPage(r, width, 2<<r.IntN(13))
		sameWithoutAssembly(t, func() []any { return []any{encodings(page)} })
		for _, data := range encodings(page) {
			for range 4 { // intact at first, then more and more damaged
				sameWithoutAssembly(t, func() []any { return decodings(data, width) })
				data[r.IntN(len(data))] ^= 1 << r.IntN(8)
			}
		}
	}
}

func FuzzAssemblyMatchesGo(f *testing.F) {
	for _, data := range encodings(driftingPage(rand.New(rand.NewPCG(1, 2)), 300, 40)) {
		f.Add(data, uint16(300))
	}
	f.Fuzz(func(t *testing.T, data []byte, width uint16) {
		sameWithoutAssembly(t, func() []any { return decodings(data, int(width)) })
	})
}
