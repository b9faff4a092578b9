package cli

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// ActivityDetail returns the detail of e for a table. It rewrites the stored page list of a split.
func ActivityDetail(e fax.Activity) string {
	other, pages := e.Split()
	if pages == nil {
		return e.Detail
	}
	list, last := "page ", len(pages)-1
	if last > 0 {
		var first []string
		for _, page := range pages[:last] {
			first = append(first, strconv.Itoa(page))
		}
		list = "pages " + strings.Join(first, ", ") + " and "
	}
	list += strconv.Itoa(pages[last])
	if e.What == "split" {
		return list + " copied to fax " + other
	}
	return list + " copied from fax " + other
}

// Remedy returns advice on fixing the problem m, to append to its description.
func Remedy(m *attention.Matter) string {
	switch m.What {
	case attention.Node:
		return "; run faxmeshd status on that node"
	case attention.Line:
		node, _ := fax.CutLine(m.Name)
		return "; see the log of " + node
	case attention.Failing:
		return "; swap its cable, socket or modem with another line's to find the faulty part"
	case attention.Undelivered:
		return "; to send it elsewhere, use faxmesh admin delivery redirect"
	case attention.Conflict:
		return "; when it is settled, run faxmesh dismiss " + m.Conflict
	case attention.NoDefault:
		return "; choose one on the person's page, or set send.department in the account's profile"
	case attention.Held:
		return fmt.Sprintf("; release the fax with faxmesh resume %s", m.Name)
	case attention.Unassigned:
		return fmt.Sprintf("; assign the fax with faxmesh assign %s ACCOUNT", m.Name)
	}
	return ""
}

// MergeConflicts returns the conflicts that the session may see. An older node has none.
func MergeConflicts(ctx context.Context, c *clientlib.Client) ([]attention.Matter, error) {
	conflicts, err := c.Conflicts(ctx)
	if kind := fax.KindOf(err); err != nil && kind != fax.Unsupported && kind != fax.NotAllowed {
		return nil, err
	}
	return attention.Conflicts(conflicts), nil
}

func JobLabel(j fax.Job) string {
	if j.Tally != nil {
		return "order " + j.ID
	}
	return "fax " + j.ID
}

// CollapseOrders replaces the jobs of each multi-recipient fax with one summary row, at the
// newest job's position.
func CollapseOrders(ctx context.Context, c *clientlib.Client, jobs []fax.Job) (rows []fax.Job, err error) {
	of := map[string][]fax.Job{}
	for _, j := range jobs {
		if j.Order != nil {
			of[j.Order.Order] = append(of[j.Order.Order], j)
		}
	}
	for _, j := range jobs {
		if j.Order == nil {
			rows = append(rows, j)
			continue
		}
		all, first := of[j.Order.Order]
		if !first {
			continue
		}
		delete(of, j.Order.Order)
		order := fax.OrderOf(all)
		if len(all) < j.Order.Of { // the list holds only part of the order
			if order, err = c.Job(ctx, j.Order.Order); err != nil {
				return nil, err
			}
		}
		rows = append(rows, order)
	}
	return rows, nil
}

func Describe(e fax.Event) string {
	id := terminal.Clean(e.Fax)
	what := "fax " + id
	if e.Of > 0 {
		return fmt.Sprintf("order %s to %s has ended: %s", id, fax.Numbers(e.Of), terminal.Clean(e.Text))
	}
	switch e.Kind {
	case fax.EventQueued:
		what = fmt.Sprintf("fax %s to %s is queued at %s", id, terminal.Clean(e.Number), terminal.Clean(e.Node))
	case fax.EventDialing:
		what = fmt.Sprintf("fax %s: node %s dials %s", id, terminal.Clean(e.Node), terminal.Clean(e.Number))
	case fax.EventPage:
		if e.Text == "" { // otherwise Text has the count and the rejected pages
			what = fmt.Sprintf("fax %s: page %d of %d confirmed", id, e.Page, e.Pages)
		}
	case fax.EventSent:
		if e.Text != "" { // without a call
			return fmt.Sprintf("fax %s to %s is %s: %s", id, terminal.Clean(e.Number), terminal.Clean(e.Text), Pages(e.Pages))
		}
		what = fmt.Sprintf("fax %s to %s is sent by %s: %s confirmed", id, terminal.Clean(e.Number), terminal.Clean(e.Node), Pages(e.Pages))
	case fax.EventRetry:
		what = fmt.Sprintf("fax %s to %s did not get through and will be retried", id, terminal.Clean(e.Number))
	case fax.EventHeld:
		what = fmt.Sprintf("fax %s to %s is held", id, terminal.Clean(e.Number))
	case fax.EventFailed:
		what = fmt.Sprintf("fax %s to %s has failed", id, terminal.Clean(e.Number))
	case fax.EventCancelled:
		what = fmt.Sprintf("fax %s to %s is cancelled", id, terminal.Clean(e.Number))
	case fax.EventReceived:
		what = fmt.Sprintf("fax %s is received by %s from %s: %s", id, terminal.Clean(e.Node), Dash(e.Number), Pages(e.Pages))
	case fax.EventAssigned:
		what = fmt.Sprintf("fax %s is assigned to you", id)
	case fax.EventAnswered:
		what = fmt.Sprintf("fax %s from %s answers your fax %s", id, Dash(e.Number), terminal.Clean(e.AnswerTo))
	case fax.EventHanded:
		what = fmt.Sprintf("%s has handed you a draft; open it in the web client", terminal.Clean(e.By))
	case fax.EventWithdrawn:
		what = fmt.Sprintf("fax %s is no longer assigned to you", id)
	case fax.EventComment:
		what = fmt.Sprintf("fax %s has a comment", id)
	case fax.EventPrintFailed:
		what = fmt.Sprintf("fax %s could not be printed", id)
	case fax.EventUndelivered:
		what = "not delivered"
	case fax.EventConflict:
		what = fmt.Sprintf("merge conflict about %s, from the time when %s was cut off; see faxmesh search --todo", id, terminal.Clean(e.Node))
	case fax.EventNeglected:
		what = "supervisors"
	case fax.EventDeleted:
		what = fmt.Sprintf("fax %s was deleted by %s", id, terminal.Clean(e.By))
	case fax.EventJoined:
		what = "node " + terminal.Clean(e.Node) + " has joined the cluster"
	case fax.EventLeaving:
		what = "node " + terminal.Clean(e.Node) + " is leaving the cluster"
	case fax.EventLeft:
		what = "node " + terminal.Clean(e.Node) + " has left the cluster"
	case fax.EventAlarm:
		what = "alarm " + terminal.Clean(e.Alarm.ID)
	case fax.EventAlarmEnded:
		what = "alarm " + terminal.Clean(e.Alarm.ID) + " has ended"
	case fax.EventMessage:
		what = "message from " + Dash(terminal.Clean(e.By))
	default:
		what += ": " + terminal.Clean(string(e.Kind))
	}
	if e.Damaged() {
		what += " (incomplete or damaged)"
	}
	if e.Text != "" {
		what += ": " + terminal.Clean(e.Text)
	}
	return what
}
