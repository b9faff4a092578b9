package drawers

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// recallWithin is how long the author of an assignment may undo it without the right to assign.
const recallWithin = 10 * time.Minute

var errOnlyOutsiders = fax.Errorf(fax.NotAllowed,
	"a member can take a fax back only from outsiders who have it for the department, and not from their deputies; ask a supervisor")

func recent(a ledger.Assignment) bool { return access.Now().Time().Sub(a.At.Time()) <= recallWithin }

// Withdraw removes the assignment of a received fax to accounts or departments. It needs the assign
// right, except within recallWithin of the caller's own assignment. A supervisor may withdraw a fax of
// the department from anybody but the members of another department that has it, and any member from
// outsiders; see ledger.Ledger.Outsiders.
func (d Drawers) Withdraw(ctx context.Context, id string, accounts, departments []string) error {
	a, f, err := d.authorizeWithdraw(ctx, id, accounts, departments)
	if err != nil {
		return err
	}
	_, err = d.Propose(ctx, d.withdrawal(a, f, accounts, departments))
	return err
}

// MayWithdraw reports whether the caller has the right to call Withdraw with these arguments.
func (d Drawers) MayWithdraw(ctx context.Context, id string, accounts, departments []string) bool {
	_, _, err := d.authorizeWithdraw(ctx, id, accounts, departments)
	return err == nil
}

func (d Drawers) authorizeWithdraw(ctx context.Context, id string, accounts, departments []string) (fax.Account, fax.ReceivedFax, error) {
	s, err := d.standingFor(ctx, id, accounts, departments)
	a, f := s.account, s.fax
	ofOthers := func(name string) bool { return fax.Names(s.others, name) && !fax.Names(s.staff, name) }
	if err != nil || s.assigns() || len(s.staff) > 0 && len(departments) == 0 && !slices.ContainsFunc(accounts, ofOthers) {
		return a, f, err
	}
	outsiders, err := d.Ledger.Outsiders(f.ID, a.Name)
	if err != nil || len(departments) == 0 && within(accounts, outsiders) {
		return a, f, err
	}
	last, err := d.Ledger.LastAssignment(f.ID)
	if err == nil && (last.By != a.By() || !recent(last) || !within(accounts, last.Accounts) || !within(departments, last.Departments)) {
		err = s.refusal()
		if len(s.teams) > 0 {
			err = errOnlyOutsiders
		}
	}
	return a, f, err
}

func within(names, all []string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return !fax.Names(all, name) })
}

func (d Drawers) withdrawal(a fax.Account, f fax.ReceivedFax, accounts, departments []string) ledger.WithdrawFax {
	return ledger.WithdrawFax{ID: f.ID, Accounts: accounts, Departments: departments, By: a.By(), Node: d.Node, At: access.Now(), Reopen: true}
}

// recall undoes the handover of a fax, and of the replies to it that a has handed over at or after since.
func (d Drawers) recall(ctx context.Context, a fax.Account, c ledger.RecallFax, since fax.Millis) error {
	err := d.recallReplies(ctx, a, c.ID, since)
	if err == nil {
		_, err = d.Propose(ctx, c)
	}
	return err
}

// recallReplies takes back the replies to a fax that a has handed over at or after since.
func (d Drawers) recallReplies(ctx context.Context, a fax.Account, id string, since fax.Millis) error {
	drafts, err := d.Ledger.Drafts(a)
	for _, draft := range drafts {
		if err == nil && draft.Original == id && draft.Handover.Is(fax.HandoverGiven) && draft.Handover.At >= since {
			_, err = d.Propose(ctx, ledger.RecallDraft{Account: a.Name, Born: a.Born, ID: draft.ID, Node: d.Node, At: access.Now()})
		}
	}
	return err
}
