// Package bookareas adds the area code to address book entries that were stored without one, and reports
// those whose area is in doubt.
package bookareas

import (
	"context"
	"slices"
	"strings"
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

// Config holds the dependencies of the chore.
type Config struct {
	Cluster    *cluster.Cluster
	Conditions *alarm.Conditions
	Complete   func(ctx context.Context, areas numbering.Areas, edit bool) (ambiguous []string, err error)
}

// Chore returns the work of the leader. A change of the areas starts it at once, before another site can join.
func (c Config) Chore() chore.Chore {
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
			c.Conditions.Watch(fax.AlarmSettings, subject, func() string { return c.fault(ambiguous) })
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

func (c Config) fault(ambiguous []string) string {
	if len(ambiguous) == 0 || !c.Cluster.Leads() {
		return ""
	}
	return noAreaCode.With(len(ambiguous), strings.Join(ambiguous[:min(len(ambiguous), maxListed)], ", ")).String()
}
