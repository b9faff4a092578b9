// Package bookareas adds the area code to address book entries that were stored without one, and reports
// those whose area is in doubt.
package bookareas

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/numbering"
)

const (
	interval  = 10 * time.Second
	idleRatio = 100 // the pause after a scan, as a multiple of its duration
	maxListed = 10
	subject   = "address-books"
)

var noAreaCode = fax.DeclareMessage("entries-without-area",
	"some address book entries have no area code, so unattended faxes to them are held; "+
		"set the location of every site, and add the area code to the remaining entries (%s in all): %s")

// Scanner runs on the leader.
type Scanner struct {
	Cluster  *cluster.Cluster
	Complete func(ctx context.Context, areas numbering.Areas, edit bool) (ambiguous []string, err error)

	ambiguous atomic.Pointer[[]string] // the result of the last scan
}

// Chore returns the work of the leader. A change of the areas starts it at once, before another site can join.
func (c *Scanner) Chore() chore.Chore {
	var scanned numbering.Areas
	var next time.Time
	step := func(ctx context.Context) error {
		nodes, err := c.Cluster.Ledger().Nodes()
		areas, start := numbering.AreasOf(nodes), time.Now()
		if err != nil || slices.Equal(areas, scanned) && start.Before(next) {
			return err
		}
		// A cut-off site may be correcting the same number, and the merge would keep both.
		connected := len(c.Cluster.OtherLiveNodes()) == len(nodes)-1
		ambiguous, err := c.Complete(ctx, areas, connected)
		if err == nil {
			scanned, next = areas, start.Add(max(interval, idleRatio*time.Since(start)))
			c.ambiguous.Store(&ambiguous)
		}
		return err
	}
	return chore.Chore{
		Name: "complete-local-numbers",
		// An older node would not find a completed number in a group.
		When:  func() bool { return c.Cluster.Leads() && c.Cluster.Ledger().Supports(ledger.Revision10) },
		First: chore.AtOnce,
		Every: interval,
		Wake:  c.Cluster.StateChanged,
		Step:  step,
	}
}

// Faults returns the fault of the whole cluster that lists the entries in doubt, if there are any.
func (c *Scanner) Faults() []alarm.Condition {
	ambiguous := *cmp.Or(c.ambiguous.Load(), new([]string))
	if len(ambiguous) == 0 {
		return nil
	}
	text := noAreaCode.With(len(ambiguous), strings.Join(ambiguous[:min(len(ambiguous), maxListed)], ", "))
	return []alarm.Condition{{Kind: fax.AlarmSettings, Subject: subject, Text: text.String()}}
}
