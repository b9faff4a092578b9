package threshold

import "testing"

func TestExceeds(t *testing.T) {
	for _, margin := range []int{0, sameTone, 127} {
		for pair := range 1 << 16 {
			// Adjacent bytes hold the pair in opposite order, which exposes carries.
			a, b, want := pair&255, pair>>8, uint64(0)
			if a-b > margin {
				want = 0x0080
			} else if b-a > margin {
				want = 0x8000
			}
			const repeat = 0x0001000100010001
			if got := exceeds(uint64(a|b<<8)*repeat, uint64(b|a<<8)*repeat, uint8(margin)); got != want*repeat {
				t.Fatalf("%d and %d with margin %d: got %#x, want %#x", a, b, margin, got, want*repeat)
			}
		}
	}
}
