// Package attention lists the problems that need an operator: stalled or failed faxes,
// unread faxes, lines and nodes that are down, and lines that often fail.
package attention

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Values of Matter.What.
const (
	Node       = "node"       // a node is unreachable
	Line       = "line"       // a line's modem is down
	Failing    = "failing"    // a line fails more often than the others
	Failed     = "failed"     // a failed fax has not been resent
	Stuck      = "stuck"      // a fax is due but has not been sent
	Held       = "held"       // a fax is on hold
	Asked      = "asked"      // a fax is on hold because an unexpected station answered, or its number lacks an area code
	Unassigned = "unassigned" // a received fax is not assigned to anyone who would read it
	Unread     = "unread"     // a received fax has not been read
	Alarm      = "alarm"      // an alarm is active for a fault that no other value covers
)

// Matter is a problem that needs an operator's attention.
type Matter struct {
	What  string
	Name  string // fax ID, node name, line name or alarm ID
	Who   string // owner or assignees
	Since fax.Millis
	Text  string

	Conflict string // for a merge conflict, its ID
	Order    string // for a fax of a large order, the order's ID
}

// stuckAfter is how long a due fax may wait before it is reported.
const stuckAfter = time.Hour

// List returns the problems of the given nodes, jobs and received faxes, oldest first. jobs
// may contain duplicates. A received fax is a problem if it is unassigned, or still unread
// after maxUnread.
func List(now fax.Millis, nodes []fax.NodeStatus, jobs []fax.Job, faxes []fax.ReceivedFax, maxUnread time.Duration) (list []Matter) {
	clock := fax.WallClock(now.Time().Local())
	down := map[string]bool{}
	for _, n := range nodes {
		if !n.Alive {
			down[n.Node.Name] = true
			list = append(list, Matter{What: Node, Name: n.Node.Name, Text: "does not answer"})
		}
		for _, l := range n.Lines {
			if l.State == "down" && !l.Drained() {
				list = append(list, Matter{What: Line, Name: l.Node + "/" + l.Name, Since: l.Since, Text: l.Advice(clock)})
			}
		}
	}
	list = append(list, failing(nodes)...)
	list = append(list, jobProblems(now, jobs, down)...)
	for _, f := range faxes {
		from := cmp.Or(f.Remote, f.Caller, "-")
		if f.SentAs != "" { // an internal fax names its sender
			from = cmp.Or(f.Name, from)
		}
		m := Matter{Name: f.ID, Since: f.At, Text: fmt.Sprintf("%s from %s", pages(f.Fax.Pages), from)}
		switch {
		case f.Tray != fax.TrayOpen && !f.Abandoned:
			continue
		case f.Unassigned():
			m.What = Unassigned
		case f.Unread && now-f.At >= fax.Millis(maxUnread.Milliseconds()):
			m.What, m.Who = Unread, strings.Join(append(slices.Clone(f.Departments), f.Assigned...), ", ")
		default:
			continue
		}
		list = append(list, m)
	}
	slices.SortStableFunc(list, func(a, b Matter) int { return cmp.Compare(a.Since, b.Since) })
	return list
}

// Alarms converts the active alarms to problems that need attention. It omits alarms about nodes,
// lines that are down and the queue, because List already reports those faults.
func Alarms(alarms []fax.Alarm) (list []Matter) {
	for _, a := range alarms {
		down := a.Kind == fax.AlarmLine && !strings.HasPrefix(a.Subject, fax.OutgoingPrefix) && !strings.HasPrefix(a.Subject, calls.IncomingPrefix)
		if a.Active() && a.Kind != fax.AlarmNode && !down && a.Kind != fax.AlarmQueue {
			list = append(list, Matter{What: Alarm, Name: a.ID, Who: a.AcknowledgedBy, Since: a.Started, Text: a.Text})
		}
	}
	return list
}

func jobProblems(now fax.Millis, jobs []fax.Job, downNodes map[string]bool) (list []Matter) {
	type sending struct{ number, document string }
	sent := map[sending]fax.Millis{}
	for _, j := range jobs {
		if j.State == fax.Done {
			what := sending{j.Called(), j.Fax.Hash}
			sent[what] = max(sent[what], j.Submitted)
		}
	}
	seen := map[string]bool{}
	for _, j := range jobs {
		m := Matter{Name: j.ID, Who: j.Owner, Since: j.Submitted, Text: "to " + j.Number}
		switch waits := max(j.Submitted, j.NotBefore); {
		case seen[j.ID], j.Resolved(), j.Tray != fax.TrayOpen:
			continue
		case j.State == fax.Undone && sent[sending{j.Called(), j.Fax.Hash}] < j.Submitted:
			m.What, m.Since, m.Text = Failed, j.Updated, m.Text+": "+j.Reason
			if r := j.Resent; r != nil {
				m.Text += fmt.Sprintf(" (resent to %s as %s, %s)", r.Number, r.ID, r.Outcome())
			}
		case j.Stranger != nil && j.State == fax.Held, j.NeedsArea():
			m.What, m.Text = Asked, m.Text+": "+j.Reason
		case j.State == fax.Held:
			if m.What = Held; j.Reason != "" {
				m.Text += ": " + j.Reason
			}
		case j.State == fax.Queued && now-waits > fax.Millis(stuckAfter.Milliseconds()):
			m.What, m.Text = Stuck, strings.TrimSpace(fmt.Sprintf("%s, %d attempts so far. %s", m.Text, j.Tries, j.Waits))
		case j.State.Running() && j.Last != nil && downNodes[j.Last.Node]:
			m.What, m.Since = Stuck, j.Updated
			m.Text = fmt.Sprintf("to %s: server %s stopped responding during the call; the fax waits until that server returns or the call must have ended", j.Number, j.Last.Node)
		default:
			continue
		}
		if seen[j.ID] = true; j.Order.Large() {
			m.Order = j.Order.Order
		}
		list = append(list, m)
	}
	return list
}

func pages(n int) string {
	if n == 1 {
		return "1 page"
	}
	return fmt.Sprintf("%d pages", n)
}
