package drawers

import (
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// step is an authorized triage action on one fax. With neither move nor run, there is nothing
// to change.
type step struct {
	id   string
	move *ledger.MoveFaxes // without Faxes, so that the moves of several faxes can be combined
	run  func(context.Context) error

	forAll bool // see fax.Triaged
}

func (s step) changes() bool { return s.move != nil || s.run != nil }

func actionScope(action fax.Action) fax.Scopes {
	switch action {
	case fax.ActionRead, fax.ActionUnread:
		return fax.ScopeInbox
	case fax.ActionTrash, fax.ActionDiscard, fax.ActionRestore, fax.ActionErase:
		return fax.ScopeDelete
	}
	return fax.ScopeAssign
}

// Triage is TriageIn without a list.
func (d Drawers) Triage(ctx context.Context, action fax.Action, ids []string) ([]fax.Triaged, error) {
	return d.TriageIn(ctx, "", action, ids)
}

// TriageIn applies an action in a list to 1 to fax.MaxTriage faxes and returns a result for each,
// in order. A fax for which the action is refused does not affect the others. Repeating a request
// is harmless.
func (d Drawers) TriageIn(ctx context.Context, list fax.List, action fax.Action, ids []string) ([]fax.Triaged, error) {
	list = fax.List(naming.Composed(string(list)))
	a, err := d.WhoFor(actionScope(action), 0)
	switch {
	case err != nil:
		return nil, err
	case !slices.Contains(fax.TriageActions, action):
		return nil, fax.Errorf(fax.Invalid, "unknown action %.40q; use one of %v", action, fax.TriageActions)
	case list.Check() != nil:
		return nil, list.Check()
	case len(ids) == 0 || len(ids) > fax.MaxTriage:
		return nil, fax.Errorf(fax.Invalid, "specify 1 to %d faxes", fax.MaxTriage)
	}
	d.catchUp(ctx) // an undo may arrive at a node that has not yet applied the action

	results := make([]fax.Triaged, len(ids))
	var moves []ledger.MoveFaxes
	for i, id := range ids {
		s, err := d.plan(ctx, a, list, action, id)
		if err == nil {
			s, err = d.keepAnswer(a, list, action, s)
		}
		if err == nil && s.run != nil {
			err = s.run(ctx)
		}
		switch refusal, ok := errors.AsType[*fax.Error](err); {
		case ok && refusal.Kind != fax.Unavailable:
			results[i] = fax.Triaged{ID: id, Refused: refusal.Error()}
			continue
		case err != nil:
			return nil, err
		case s.move != nil:
			moves = addMove(moves, *s.move, s.id)
		}
		results[i] = fax.Triaged{ID: s.id, Changed: s.changes(), ForAll: s.changes() && s.forAll}
	}
	for _, c := range moves {
		if _, err := d.Propose(ctx, c); err != nil {
			return nil, err
		}
	}
	return results, nil
}

// addMove batches fax moves into ledger commands. It adds id to the command in moves that
// selects the same cabinets as c, first appending c if there is none.
func addMove(moves []ledger.MoveFaxes, c ledger.MoveFaxes, id string) []ledger.MoveFaxes {
	i := slices.IndexFunc(moves, func(m ledger.MoveFaxes) bool {
		m.Faxes, m.At = nil, c.At
		return reflect.DeepEqual(m, c)
	})
	if i < 0 {
		i, moves = len(moves), append(moves, c)
	}
	moves[i].Faxes = append(moves[i].Faxes, id)
	return moves
}

// keepAnswer replaces a step that closes the account's own cabinet with the task action of that name, if the
// account was asked and the asker would otherwise never get the comments.
func (d Drawers) keepAnswer(a fax.Account, list fax.List, action fax.Action, s step) (step, error) {
	closes := action == fax.ActionDone || action == fax.ActionJunk || action == fax.ActionTrash
	if !closes || s.move == nil || s.move.NotOwn || s.move.Everybody || list == fax.ListAll {
		return s, nil
	}
	pending, err := d.Ledger.HasPendingAnswer(s.id, sight.WorkerOf(a, ""))
	if pending {
		s.move = nil
		s.run = func(ctx context.Context) error {
			return d.Act(ctx, fax.TaskRequest{Fax: s.id, Action: action, List: list})
		}
	}
	return s, err
}

// actionDestroy in the result of OfferedIn means that fax.ActionErase would destroy the fax. TriageIn
// does not accept it.
const actionDestroy fax.Action = "destroy"

// Offered is OfferedIn without a list.
func (d Drawers) Offered(ctx context.Context, id string) []fax.Action {
	return d.OfferedIn(ctx, "", id)
}

// OfferedIn returns the triage actions that the caller may apply to a fax in a list and that would
// change it. It adds "destroy" if fax.ActionErase would delete the fax for everybody.
func (d Drawers) OfferedIn(ctx context.Context, list fax.List, id string) (actions []fax.Action) {
	a, err := d.WhoFor(access.AnyScope, 0)
	if err != nil {
		return nil
	}
	target, err := d.targetOf(a, id)
	if err != nil {
		return nil
	}
	for _, action := range fax.TriageActions {
		if a.Key == "" || a.Scopes&actionScope(action) != 0 {
			if s, err := d.planFor(ctx, a, list, action, target); err == nil && s.changes() {
				actions = append(actions, action)
				if action == fax.ActionErase && s.forAll {
					actions = append(actions, actionDestroy)
				}
			}
		}
	}
	return actions
}

// plan checks that the account may apply an action to a fax, and returns the change to make.
func (d Drawers) plan(ctx context.Context, a fax.Account, list fax.List, action fax.Action, id string) (step, error) {
	target, err := d.targetOf(a, id)
	if err != nil {
		return step{}, err
	}
	return d.planFor(ctx, a, list, action, target)
}

// triageTarget is a fax that the account may see.
type triageTarget struct {
	sight.Fax
	job *fax.Job // nil for a received fax
}

func (d Drawers) targetOf(a fax.Account, id string) (t triageTarget, err error) {
	v := sight.Of(d.Office, a)
	if t.Fax, err = v.Find(id); err != nil {
		return t, err
	}
	if j, err := v.Job(id); err == nil {
		t.job = &j
	}
	return t, nil
}

func (d Drawers) planFor(ctx context.Context, a fax.Account, list fax.List, action fax.Action, found triageTarget) (step, error) {
	v := sight.Of(d.Office, a)
	s := step{id: found.ID}
	switch action {
	case fax.ActionRead, fax.ActionUnread:
		seen, err := d.Ledger.Seen(a.Name, s.id)
		if found.Unseen && seen != (action == fax.ActionRead) {
			s.run = func(ctx context.Context) error { return d.Mark(ctx, []string{s.id}, !seen) }
		}
		return s, err
	case fax.ActionTake, fax.ActionRelease, fax.ActionRecall:
		f, err := v.Received(s.id)
		if err == nil {
			s.run, err = d.planAssignment(ctx, a, action, f)
		}
		return s, err
	}
	if j := found.job; j != nil && j.Tally != nil {
		return s, fax.Errorf(fax.Invalid, "%s is an order with a fax for each number; specify those faxes", j.ID)
	} else if j != nil && !j.State.Ended() {
		return s, fax.Errorf(fax.Conflict, "fax %s is still pending; stop it first", j.ID)
	}
	return d.planMove(a, list, action, s.id)
}

// planAssignment returns a function that changes the assignment of f as action says: assign it to
// the caller, give it back, or undo the last assignment. The function is nil if nothing would
// change.
func (d Drawers) planAssignment(ctx context.Context, a fax.Account, action fax.Action, f fax.ReceivedFax) (func(context.Context) error, error) {
	mine := fax.Names(f.Assigned, a.Name)
	withdraw := d.withdrawal(a, f, nil, nil)
	switch {
	case action == fax.ActionTake && !mine:
		_, _, err := d.takeCommand(ctx, f.ID)
		return func(ctx context.Context) error { return d.Take(ctx, f.ID) }, err
	case action == fax.ActionRelease && mine:
		if !cabinet.SeesAllReceived(a.Rights) && !d.inOwnDepartment(a, f.ID) {
			return nil, fax.Errorf(fax.Conflict, "fax %s is in none of your departments, so you cannot give it back; forward it instead", f.ID)
		}
		withdraw.Accounts, withdraw.Release = []string{a.Name}, true
	case action == fax.ActionRecall:
		last, err := d.Ledger.LastAssignment(f.ID)
		if err != nil {
			return nil, err
		}
		if last.By != a.By() || !recent(last) && !a.Rights.Has(fax.MayAssign) && !d.MayWithdraw(ctx, f.ID, last.Accounts, last.Departments) {
			return nil, fax.Errorf(fax.Conflict, "only the last assignment of a fax can be undone, by its author and within %d minutes", int(recallWithin.Minutes()))
		}
		withdraw.Accounts, withdraw.Departments = last.Accounts, last.Departments
		colleagues, err := d.Ledger.LastHandover(f.ID)
		if err != nil || len(colleagues) > 0 {
			c := ledger.RecallFax{WithdrawFax: withdraw, Colleagues: colleagues}
			return func(ctx context.Context) error { return d.recall(ctx, a, c, last.At) }, err
		}
	}
	if len(withdraw.Accounts)+len(withdraw.Departments) == 0 {
		return nil, nil
	}
	return d.proposal(withdraw), nil
}

// proposal returns a function that proposes c.
func (d Drawers) proposal(c ledger.Command) func(context.Context) error {
	return func(ctx context.Context) error {
		_, err := d.Propose(ctx, c)
		return err
	}
}

// inOwnDepartment reports whether one of the account's departments holds a received fax.
func (d Drawers) inOwnDepartment(a fax.Account, id string) bool {
	holding, err := sight.Of(d.Office, a).Departments(func(m fax.Membership) bool {
		_, err := d.Ledger.FiledIn(m.Department, id)
		return err == nil
	})
	return err == nil && len(holding) > 0
}
