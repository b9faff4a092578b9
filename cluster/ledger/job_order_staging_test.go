package ledger

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

func TestStagedOrder(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.MaySend))
	c := broadcast("o", "ann", 1050)
	for i := 1; i < len(c.To); i++ {
		c.Faxes = append(c.Faxes, fax.Document{Hash: hashOf(5000 + i), Size: 1, Pages: 3})
		c.To[i].Fax = i
	}
	parts, last := c.Split("s", 1000)
	for _, part := range parts[1:] {
		must(t, l, part)
	}
	refused(t, l, fax.Busy, last)
	must(t, l, parts[0])
	if jobs := orderJobs(t, l, "o"); len(jobs) != 0 {
		t.Fatalf("staging created %d jobs", len(jobs))
	}
	must(t, l, last)
	jobs := orderJobs(t, l, "o")
	if !slices.EqualFunc(jobs, c.To, func(j fax.Job, leg Leg) bool {
		return j.Number == leg.Number && (leg.Fax == 0 || j.Fax == c.Faxes[leg.Fax-1])
	}) {
		t.Errorf("the %d jobs do not match the recipients in number, pages and sequence", len(jobs))
	}
	refused(t, l, fax.Busy, last) // the parts are gone
	one, _ := c.Alone(0)
	for _, c := range []Command{parts[0], last, one} {
		if KnownTo([]fax.Node{{Knows: 199}}, c) {
			t.Errorf("%T would go to a node of the third release", c)
		}
	}
}

func TestAbandonedStageExpires(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.MaySend))
	parts, last := broadcast("o", "ann", 2).Split("s", 1000)
	must(t, l, parts[0])
	later := job("j", "ann", 1)
	later.Job.Submitted = 1001 + stageLifetime
	must(t, l, later)
	refused(t, l, fax.Busy, last)
}

func TestLongestLegsFitIntoOnePart(t *testing.T) {
	c := broadcast("o", "ann", legsPerPart)
	for i := range c.To {
		c.To[i] = Leg{Number: strings.Repeat("1", fax.MaxNumber), To: strings.Repeat("1", phone.MaxTyped), Site: strings.Repeat("s", fax.MaxName), Fax: fax.MaxOrder, Again: strings.Repeat("a", maxID)}
		c.Faxes = append(c.Faxes, fax.Document{Hash: hashOf(i), Size: 1 << 28, Pages: MaxPages})
	}
	parts, _ := c.Split(strings.Repeat("s", maxID), 1<<42)
	if _, err := Encode(parts[0]); err != nil {
		t.Error(err)
	}
}

// BenchmarkAcceptOrder measures the time for which an order occupies the ledger.
func BenchmarkAcceptOrder(b *testing.B) {
	for _, n := range []int{1000, fax.MaxOrder} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			parts, last := broadcast("o", "ann", n).Split("s", 1000)
			for b.Loop() {
				b.StopTimer()
				l := openAt(b, filepath.Join(b.TempDir(), "ledger.db"))
				must(b, l, account("ann", fax.MaySend))
				b.StartTimer()
				for _, part := range parts {
					must(b, l, part)
				}
				must(b, l, last)
			}
		})
	}
}
