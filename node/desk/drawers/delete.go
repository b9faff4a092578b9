package drawers

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// Delete deletes one of the caller's finished outgoing faxes, or removes a received fax from
// the caller's inbox. If forEveryone is true, it deletes the fax and its pages for all users.
// That needs the delete right, unless the caller supervises all recipients of a received fax.
func (d Drawers) Delete(ctx context.Context, id string, forEveryone bool) (fax.Deletion, error) {
	return d.delete(ctx, id, forEveryone, false)
}

// delete implements Delete. For trashed, see ledger.EraseFax.
func (d Drawers) delete(ctx context.Context, id string, forEveryone, trashed bool) (fax.Deletion, error) {
	a, err := d.WhoFor(fax.ScopeDelete, 0)
	if err != nil {
		return fax.Deletion{}, err
	}
	at := access.Now()
	c, err := access.Found(ctx, d.Office, func() (ledger.Command, error) { return d.deleteCommand(a, id, forEveryone, at) })
	if err != nil {
		return fax.Deletion{}, err
	}
	del, ok := c.(ledger.DeleteFax)
	if !ok {
		_, err := d.Propose(ctx, c)
		return fax.Deletion{ID: c.(ledger.WithdrawFax).ID}, err
	}
	each, err := d.expandOrder(del)
	if err != nil {
		return fax.Deletion{}, err
	}
	for _, one := range each {
		still, err := d.commenters(one.ID)
		if err != nil {
			return fax.Deletion{}, err
		}
		if _, err := d.Propose(ctx, ledger.EraseFax{DeleteFax: one, Still: still, Trashed: trashed}); err != nil {
			return fax.Deletion{}, err
		}
	}
	d.Log.Info("deleted", "account", a.Name, "fax", del.ID, "received", del.Received)
	return fax.Deletion{ID: del.ID, All: true}, nil
}

// commenters returns the accounts that have commented on a fax and may still see it.
func (d Drawers) commenters(id string) ([]string, error) {
	names, err := d.Ledger.Commenters(id)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(names, func(name string) bool {
		a, _, err := d.Ledger.Account(name)
		if err != nil {
			return true
		}
		sees, err := sight.Of(d.Office, a).Sees(id)
		return !sees || err != nil
	}), nil
}

func (d Drawers) deleteCommand(a fax.Account, id string, forEveryone bool, at fax.Millis) (ledger.Command, error) {
	f, err := sight.Of(d.Office, a).ReceivedNotJob(id)
	del := ledger.DeleteFax{Account: a.Name, By: a.By(), Node: d.Node, At: at}
	switch {
	case err == nil && forEveryone:
		del.ID, del.Received = f.ID, true
		return del, d.checkDeleteForAll(a, f)
	case err == nil && !fax.Names(f.Assigned, a.Name):
		return nil, fax.Errorf(fax.NotAllowed, "the fax %s is not assigned to you, so you cannot remove it from your inbox; it can only be deleted for everybody", f.ID)
	case err == nil:
		return ledger.WithdrawFax{ID: f.ID, Accounts: []string{a.Name}, By: a.By(), Node: d.Node, At: at}, nil
	case fax.KindOf(err) != fax.NotFound:
		return nil, err
	}
	j, err := sight.Of(d.Office, a).Job(id)
	if fax.KindOf(err) == fax.NotFound && err != nil {
		return nil, sight.NotThere("fax", id)
	}
	if err != nil {
		return nil, err
	}
	if j.Tally != nil && !j.State.Ended() {
		return nil, fax.Errorf(fax.Conflict, "order %s has not finished (%d waiting); cancel it first: faxmesh cancel %s", j.ID, j.Tally.Waiting, j.ID)
	}
	if _, err := d.Ledger.JobOf(a.Name, sight.Of(d.Office, a).OneOf(j)); err != nil && !(forEveryone && a.Rights.Has(fax.MayDelete)) {
		return nil, fax.Errorf(fax.NotAllowed, "the fax belongs to %s; deleting it for everybody needs the right %s", j.Owner, fax.MayDelete)
	}
	del.ID = j.ID
	return del, nil
}

func (d Drawers) checkDeleteForAll(a fax.Account, f fax.ReceivedFax) error {
	if a.Rights.Has(fax.MayDelete) {
		return nil
	}
	within, err := sight.Of(d.Office, a).Departments(func(m fax.Membership) bool { return m.Supervisor })
	if err != nil {
		return err
	}
	members := []string{a.Name}
	within = slices.DeleteFunc(within, func(name string) bool {
		department, err := d.Ledger.Department(name)
		members = append(members, department.Members...)
		if err == nil {
			_, err = d.Ledger.FiledIn(name, f.ID)
		}
		return err != nil
	})
	others := slices.ContainsFunc(f.Assigned, func(name string) bool { return !fax.Names(members, name) })
	if len(within) == 0 || len(within) < len(f.Departments) || others {
		return fax.Errorf(fax.NotAllowed, "the fax %s has recipients whom you do not supervise; deleting it for everybody needs the right %s", f.ID, fax.MayDelete)
	}
	return nil
}

// expandOrder splits the deletion of a fax to several numbers into one deletion per job. Any
// other deletion is returned unchanged.
func (d Drawers) expandOrder(del ledger.DeleteFax) (all []ledger.DeleteFax, err error) {
	var jobs []fax.Job
	if !del.Received {
		if jobs, err = d.Ledger.OrderJobs(del.ID, ""); err != nil {
			return nil, err
		}
	}
	if len(jobs) == 0 {
		return []ledger.DeleteFax{del}, nil
	}
	for _, j := range jobs {
		del.ID = j.ID
		all = append(all, del)
	}
	return all, nil
}
