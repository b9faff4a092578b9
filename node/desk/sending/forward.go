package sending

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// InternalRecipient returns the named colleague if the caller may resend the fax id with that
// fax.Order.Colleague.
func (s Sending) InternalRecipient(_ context.Context, id, name string) (fax.Colleague, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return fax.Colleague{}, err
	}
	if _, err := sight.Of(s.Office, a).Job(id); err != nil { // a received fax is assigned, which needs other rights
		return fax.Colleague{}, err
	}
	to, _, err := s.Ledger.Account(naming.Composed(name))
	if a.Visitor || to.Visitor || fax.KindOf(err) == fax.NotFound {
		return fax.Colleague{}, sight.NotThere("account", name)
	}
	if to.Program {
		return fax.Colleague{}, fax.Errorf(fax.Invalid, "%q is an application, and this is possible only for the account of a person", to.Name)
	}
	return fax.Colleague{Account: to.Name, FullName: to.PersonName()}, s.checkStillThere(to.Name, to.Created)
}

// joinPages gives the job j the pages of the received fax first and of r.Joined, and returns the latter.
// Faxes of different departments are sent personally, so that no department sees another's.
func (s Sending) joinPages(ctx context.Context, r *request, first string, j *fax.Job) (joined []ledger.FaxVersion, err error) {
	if len(r.Joined) >= fax.MaxDocuments || len(r.Pages) > 0 {
		return nil, fax.Errorf(fax.Invalid, "at most %d faxes can be joined, each with all its pages", fax.MaxDocuments)
	}
	var faxes []fax.ReceivedFax
	for i, one := range slices.Concat([]fax.Versioned{{ID: first}}, r.Joined) {
		old, err := s.pagesOf(r.account, one.ID)
		if err != nil {
			return nil, err
		}
		if old.Number != "" || old.Fax.Pages == 0 || slices.ContainsFunc(faxes, func(f fax.ReceivedFax) bool { return f.ID == old.ID }) {
			return nil, fax.Errorf(fax.Invalid, "only received faxes that have pages can be joined, each of them once")
		}
		f, err := sight.Of(s.Office, r.account).Received(old.ID)
		if err != nil {
			return nil, err
		}
		departments, err := s.Ledger.DepartmentsOfFax(f.ID)
		if err != nil {
			return nil, err
		}
		if !fax.Names(departments, r.Department) {
			r.Department = fax.Personally
		}
		faxes = append(faxes, f)
		if i > 0 {
			joined = append(joined, ledger.FaxVersion{Fax: f.ID, Version: one.Version})
			j.Notes = append(forwarded.Notes(f), j.Notes...)
		}
	}
	j.Fax, err = s.cfg.Pages.StoreJoined(ctx, faxes)
	j.Source = j.Fax
	return joined, err
}
