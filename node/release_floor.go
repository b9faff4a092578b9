package node

import (
	"context"
	"fmt"
)

// releaseAlarm returns the text of fax.AlarmRelease, or "". Without a leader, the releases on record
// may be out of date.
func (n *Node) releaseAlarm() string {
	fault := n.cluster.ReleaseFault()
	if fault == "" || n.cluster.Leader() == "" {
		return ""
	}
	if waiting := n.lines.Undelivered(); waiting > 0 {
		fault += fmt.Sprintf("; received faxes that wait on its disk: %d", waiting)
	}
	return fmt.Sprintf("node %s %s", n.Name(), fault)
}

// followRelease keeps p.answersOnly up to date, and publishes the lines again when it changes.
func (n *Node) followRelease(ctx context.Context, p *parts) {
	changed, stop := n.cluster.StateChanged()
	defer stop()
	for {
		awaits := n.cluster.AwaitsUpgrade()
		if p.answersOnly.Swap(awaits) != awaits {
			n.lines.Republish()
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}
