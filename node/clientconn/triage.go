package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Triage is an optional part of Visit that searches all drawers and moves faxes between trays.
type Triage interface {
	SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error)
	Triage(ctx context.Context, action fax.Action, ids []string) ([]fax.Triaged, error)
}

var triageCommands = []entry{
	list(wire.AskSearchFaxes, func(ctx context.Context, v fullVisit, q *wire.SearchFaxes) (_ []fax.Item, err error) {
		if len(q.Zones) > 0 {
			if q.Query.Locale.Zone, err = fax.LocationOf(q.Zones); err != nil {
				return nil, err
			}
		}
		return v.SearchFaxes(ctx, q.Query)
	}),
	unary(wire.AskTriage, func(ctx context.Context, v fullVisit, q *wire.Triage) (a wire.TriageResult, err error) {
		a.Results, err = v.TriageIn(ctx, q.List, q.Action, q.IDs)
		return a, err
	}),
	unary(wire.AskMoveTask, moveTask),
}

func moveTask(ctx context.Context, v fullVisit, q *wire.MoveTask) (a wire.TaskHolders, err error) {
	if q.Action != fax.ActionAsk && q.Action != fax.ActionHandOver && q.Action != fax.ActionAnswer {
		return a, fax.Errorf(fax.Invalid, "the action must be ask, hand-over or answer")
	}
	r := fax.TaskRequest{ID: q.ID, Fax: q.Fax, Action: q.Action, Accounts: q.Accounts, Holders: q.Holders, Text: q.Text}
	if err := v.Act(ctx, r); err != nil {
		return a, err
	}
	work, _ := v.Work(ctx, "", q.Fax, "") // the move has succeeded even if the caller may not view the fax
	for _, t := range work.Tasks {
		if t.Holder != "" {
			a.Holders = append(a.Holders, t.Holder)
			continue
		}
		for _, home := range t.Homes {
			a.Holders = append(a.Holders, "@"+home)
		}
	}
	return a, nil
}
