// Package sight decides which faxes and events an account may see. A hidden fax is reported
// as NotFound, like one that does not exist.
package sight

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/cabinet"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Sight reads the ledger on behalf of an account and hides the faxes that it may not see.
type Sight struct {
	ledger  *ledger.Ledger
	account fax.Account
	waits   func([]fax.Job) // see access.Office
}

// Of returns a view of the ledger with only the faxes that the account may see.
func Of(o *access.Office, a fax.Account) Sight { return Sight{o.Ledger, a, o.Waits} }

func (v Sight) receivedByID(id string) (fax.ReceivedFax, error) {
	if cabinet.SeesAllReceived(v.account.Rights) {
		return v.ledger.Received(id)
	}
	return v.ledger.SeenBy(v.account.Name, id)
}

func (v Sight) jobByID(id string) (fax.Job, error) {
	j, err := v.jobByRight(id)
	if fax.KindOf(err) == fax.NotFound && v.SharesJob(id) {
		return v.ledger.Job(id)
	}
	return j, err
}

// SharesJob reports whether a job has needed a person, and the account works on it as a colleague or deputy.
func (v Sight) SharesJob(id string) bool {
	shared, err := v.ledger.SharedWith(v.account.Name, id, access.Now())
	return shared && err == nil
}

// jobByRight is jobByID without SharesJob, which does not extend to the other jobs of an order.
func (v Sight) jobByRight(id string) (fax.Job, error) {
	if v.account.Rights.Has(fax.MaySeeAll) || v.ledger.IsAgent(v.account, id) {
		return v.ledger.Job(id)
	}
	j, err := v.ledger.JobOf(v.account.Name, id)
	if fax.KindOf(err) != fax.NotFound {
		return j, err
	}
	sender, err := v.ledger.SubmittedFor(v.account, id)
	if err != nil {
		return j, err
	}
	if sender != "" || v.prepared(id) {
		return v.ledger.Job(id)
	}
	in, err := v.sentDepartments()
	if err != nil {
		return j, err
	}
	return v.ledger.JobIn(in, id)
}

func (v Sight) sentDepartments() ([]string, error) {
	return v.Departments(func(m fax.Membership) bool { return cabinet.SeesSent(v.account.Rights, m) })
}

// Departments returns the account's departments for which filter returns true.
func (v Sight) Departments(filter func(fax.Membership) bool) (names []string, err error) {
	in, err := v.ledger.Memberships(v.account.Name)
	for _, m := range in {
		if filter(m) {
			names = append(names, m.Department)
		}
	}
	return names, err
}

// Sees reports whether the account sees a fax, received or outgoing.
func (v Sight) Sees(id string) (bool, error) {
	_, err := v.receivedByID(id)
	if err != nil && fax.KindOf(err) == fax.NotFound {
		_, err = v.jobByID(id)
	}
	if err != nil && fax.KindOf(err) == fax.NotFound {
		return false, nil
	}
	return err == nil, err
}
