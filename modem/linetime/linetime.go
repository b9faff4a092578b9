// Package linetime estimates how long a fax holds the telephone line.
package linetime

import (
	"math"
	"slices"
)

// Call is what a call is taken to cost, in seconds, beside the octets of the
// pages themselves.
type Call struct {
	Rate   int     // bit/s of the pages
	begin  float64 // from the answer to the first page: tones, DIS, DCS, training
	block  float64 // after each block of error correction: PPS, MCF, training again
	finish float64 // DCN
}

// The calls that are estimated. At 14400 bit/s V.21 carries the commands: 3 s of
// CED, then DIS, DCS and CFR with a preamble of 1 s each, the training check of
// 1.5 s and the training of V.17 (1.4 s). V.34 has a start of its own and commands
// at 1200 bit/s (T.30 Annex F).
var (
	V17 = Call{Rate: 14400, begin: 13, block: 3.5, finish: 1.5}
	V34 = Call{Rate: 33600, begin: 9, block: 1, finish: 0.5}
)

// Error correction sends blocks of 256 frames of 256 octets (T.30 Annex A), each
// with address, control, type, number and check sequence, a flag, and the zeros
// that are put in between ones.
const (
	frameOctets = 256
	blockFrames = 256
	aroundFrame = 7 + frameOctets/60
)

// Seconds estimates a call that sends pages of these sizes, with error
// correction and without anything being repeated.
func (c Call) Seconds(pages []int) int {
	sum := c.begin + c.finish
	for _, octets := range pages {
		frames := max(1, (octets+frameOctets-1)/frameOctets)
		blocks := (frames + blockFrames - 1) / blockFrames
		sum += float64(8*(octets+frames*aroundFrame))/float64(c.Rate) + float64(blocks)*c.block
	}
	return int(math.Ceil(sum))
}

// OfDocument is Seconds for pages of which only their size together is known.
func (c Call) OfDocument(pages int, size int64) int {
	return c.Seconds(slices.Repeat([]int{int(size) / max(pages, 1)}, pages))
}
