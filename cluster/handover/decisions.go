package handover

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A recovery or restore loses the end of the activity record, which the retired node may still have.
// Of the decisions in it, the handover repeats those that only protect, and lists the others.

// routineActions need no decision: the handover compares the faxes themselves, and sessions have ended.
var routineActions = strings.Fields("submit resend dial retry sent failed receive import-fax login login-again login-refused logout end-session refused")

// readLostEntries reads the retired node's activity entries that the cluster lacks.
func (h *handover) readLostEntries(context.Context) error {
	h.lost = nil
	for a, err := range h.f.ledger.WholeActivity() {
		lost := len(h.lost) > 0 // the entries are chained
		if err == nil && !lost {
			lost, err = h.cfg.Ledger.LacksActivity(a)
		}
		if err != nil {
			return err
		}
		if lost {
			h.lost = append(h.lost, a)
		}
	}
	return nil
}

// repeatProtections applies the lost legal holds and blocks, and lists the other decisions. It runs
// before the faxes are imported, so that none goes to a blocked number, and again for their holds.
func (h *handover) repeatProtections(ctx context.Context) error {
	numbers, err := h.f.ledger.BlockedNumbers()
	if err != nil {
		return err
	}
	h.sum.Applied, h.sum.Decisions = nil, nil
	for _, a := range h.lost {
		if a.Who == a.Node || activity.IsDisclosure(a.What) || slices.Contains(routineActions, a.What) {
			continue
		}
		list := &h.sum.Decisions
		if c := h.protection(a, numbers); c != nil {
			switch _, err := h.agreeUnlessHeld(ctx, c); fax.KindOf(err) {
			case fax.NotFound, fax.Conflict: // the fax is gone, or the account is the last administrator
			default:
				if list = &h.sum.Applied; err != nil {
					return err
				}
			}
		}
		*list = append(*list, a.What+" "+a.Object+" by "+a.Who)
	}
	return nil
}

// protection returns the command that repeats a, if a is a legal hold or block that was still in
// force at the retired node.
func (h *handover) protection(a fax.Activity, blocked []fax.BlockedNumber) ledger.Command {
	switch a.What {
	case "retention-hold":
		if hold, err := h.f.ledger.RetentionHold(a.Object); err == nil {
			return ledger.HoldFax{Hold: hold, Node: a.Node}
		}
	case "block-account":
		if was, _, err := h.f.ledger.Account(a.Object); err == nil && was.Blocked && h.sameAccount(was.Name, was.Born) {
			return ledger.BlockAccount{Name: was.Name, Blocked: true, By: a.Who, Node: a.Node, At: a.At}
		}
	case "block-number":
		if i := slices.IndexFunc(blocked, func(b fax.BlockedNumber) bool { return b.Number == a.Object }); i >= 0 {
			return ledger.BlockNumber{Number: blocked[i], Node: a.Node}
		}
	}
	return nil
}

// agreeUnlessHeld commits c, unless it would replace a legal hold.
func (h *handover) agreeUnlessHeld(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	if hold, ok := c.(ledger.HoldFax); ok {
		if _, err := h.cfg.Ledger.RetentionHold(hold.Hold.Fax); err == nil {
			return ledger.Result{}, nil
		}
	}
	return h.cfg.Agree(ctx, c)
}

// importLostEntries appends the lost entries to the activity record. Their series is named after the
// first, so that several retired nodes that have them import them once.
func (h *handover) importLostEntries(ctx context.Context) error {
	if len(h.lost) == 0 {
		return nil
	}
	node, era := cmp.Or(h.lost[0].Node, h.f.id.Name), "activity-"+h.lost[0].Chain[:32]
	next, err := h.cfg.Ledger.Imported(node, era)
	if err != nil {
		return err
	}
	var groups [][]ledger.Command
	for _, a := range h.lost[min(uint64(len(h.lost)), next-1):] {
		groups = append(groups, []ledger.Command{noteOf(a)})
	}
	h.sum.Entries = len(h.lost)
	return h.importSeries(ctx, node, era, next, groups)
}

// noteOf returns the command that records a lost entry. A disclosure stays what it was. Any other
// action has either been undone or is recorded anew, and must not be counted as such.
func noteOf(a fax.Activity) ledger.Command {
	if activity.Withheld(a) {
		a.Detail = ""
	}
	if a.Seq, a.Chain, a.DetailCode = 0, "", nil; !activity.IsDisclosure(a.What) {
		a.What, a.Detail = "lost-entry", strings.TrimSuffix(a.What+": "+a.Detail, ": ")
		if a.Values != nil {
			a.Values = &fax.ActivityValues{Actor: a.Actor(), People: a.People()}
		}
	}
	if activity.IsListing(a.What) {
		return ledger.NoteListing{Activity: a}
	}
	return ledger.Note{Activity: a}
}
