package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Until every node supports ledger.Revision8, tasks are moved by the commands of the previous release.

// workBeforeUpgrade returns w with the actions that actBeforeUpgrade can apply.
func (d Drawers) workBeforeUpgrade(ctx context.Context, list fax.List, id string, w fax.Work) fax.Work {
	w.Actions = slices.DeleteFunc(d.OfferedIn(ctx, list, id), func(a fax.Action) bool {
		return a != fax.ActionTake && a != fax.ActionDone && a != fax.ActionRelease
	})
	if w.ReplyTo != "" {
		w.Actions = append(w.Actions, fax.ActionReply)
	}
	w.TakesFrom, w.DoneReturns = nil, false
	return w
}

func (d Drawers) actBeforeUpgrade(ctx context.Context, r fax.TaskRequest, w fax.Work) (err error) {
	comment := func(id string) error {
		if r.Text == "" {
			return nil
		}
		return d.Comment(ctx, id, r.ID, r.Text)
	}
	switch r.Action {
	case fax.ActionTake, fax.ActionDone, fax.ActionRelease, fax.ActionReopen, fax.ActionJunk, fax.ActionTrash:
		if err := comment(r.Fax); err != nil {
			return err
		}
		return d.triageOne(ctx, r.List, r.Action, r.Fax)
	case fax.ActionPassOn:
		if err := comment(r.Fax); err != nil {
			return err
		}
		return d.PassOn(ctx, r.Fax, r.From, r.Departments[0])
	case fax.ActionNote:
	case fax.ActionReply: // the comment of somebody who was asked returns the fax by itself
		answered := func(t fax.Task) bool {
			return t.Mine && t.Turn.Reason != fax.TurnHanded && t.Turn.By != "" && !fax.Names(t.Askers, w.ReplyTo)
		}
		if w.ReplyTo != "" && slices.ContainsFunc(w.Tasks, answered) {
			err = d.AssignTo(ctx, r.Fax, []string{w.ReplyTo}, nil)
		}
	case fax.ActionSend:
		if len(r.Parts) == 0 {
			err = d.AssignTo(ctx, r.Fax, r.Accounts, r.Departments)
			break
		}
		err = d.AssignPages(ctx, r.Fax, r.Parts[0].ID, r.Parts[0].Pages, r.Accounts, r.Departments)
		r.Fax = r.Parts[0].ID
	case fax.ActionSplit, fax.ActionCopyPages:
		err = d.splitBeforeUpgrade(ctx, r)
	default:
		err = d.Ledger.Require(ledger.Revision8, fax.Unavailable)
	}
	if err != nil {
		return err
	}
	return comment(r.Fax)
}

// splitBeforeUpgrade finishes the original only when all parts exist. A retry makes the missing ones.
func (d Drawers) splitBeforeUpgrade(ctx context.Context, r fax.TaskRequest) error {
	for _, p := range r.Parts {
		err := d.Split(ctx, r.Fax, p.ID, p.Pages)
		if err == nil && (r.Action == fax.ActionSplit || p.Title != "") {
			err = d.SetTitle(ctx, p.ID, p.Title)
		}
		if err != nil {
			return err
		}
	}
	if r.Action != fax.ActionSplit {
		return nil
	}
	return d.triageOne(ctx, r.List, fax.ActionDone, r.Fax)
}

func (d Drawers) triageOne(ctx context.Context, list fax.List, action fax.Action, id string) error {
	results, err := d.TriageIn(ctx, list, action, []string{id})
	if err == nil && results[0].Refused != "" {
		return fax.Errorf(fax.Conflict, "%s", results[0].Refused)
	}
	return err
}
