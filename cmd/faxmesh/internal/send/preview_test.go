package send

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/linetime"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// The estimate is transmission time plus protocol overhead, and grows with both.
func TestCallTimeEstimate(t *testing.T) {
	v17, v34 := lineTimes[0], lineTimes[1]
	for _, c := range []struct {
		l     linetime.Call
		pages []int
		want  int
	}{
		{v17, nil, 15},
		{v17, []int{0}, 19},
		{v17, []int{18000}, 29},        // 10 s of page data
		{v17, []int{18000, 18000}, 43}, // the second page adds its bytes and one block
		{v17, []int{4 * 65536}, 181},   // 4 blocks
		{v34, []int{42000}, 21},        // 10 s of page data
		{v34, []int{42000, 42000}, 33},
	} {
		if got := c.l.Seconds(c.pages); got != c.want {
			t.Errorf("%d bit/s, %v: %d s, want %d", c.l.Rate, c.pages, got, c.want)
		}
	}
}

func TestCodedSizes(t *testing.T) {
	b := t4.NewBitmap(1728, 1143)
	blank := codedSizes(b, t4.Standard)
	// A blank row is EOL and 9 bits in MH, one bit in MMR (V0).
	if blank.MMR > 1143/8+5 || blank.MH < 1143*2 || blank.MR >= blank.MH || blank.MR <= blank.MMR {
		t.Errorf("a blank page has %+v", blank)
	}
	for y := range b.Height {
		b.Row(y)[100] = byte(y)
	}
	if full := codedSizes(b, t4.Standard); full.MH <= blank.MH || full.MMR <= blank.MMR || full.MR <= blank.MR {
		t.Errorf("a page with ink has %+v, a blank one %+v", full, blank)
	}
}
