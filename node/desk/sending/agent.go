package sending

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// caller returns the account that makes the request. It differs from r.account after actFor.
func (r *request) caller() fax.Account { return *cmp.Or(r.agent, &r.account) }

// actFor makes the account r.For, if there is one, the sender. The caller must not reach that account's
// faxes or signature this way.
func (s Sending) actFor(r *request) error {
	if r.For == "" {
		return nil
	}
	agent, err := s.Who(fax.MaySend | fax.MaySendForOthers)
	if err != nil {
		return err
	}
	if r.Marked() || r.InReplyTo != "" || r.Key != "" || r.to != nil {
		return fax.Errorf(fax.Invalid, "a fax for another account needs an id, one number and documents without marks")
	}
	sender, _, err := s.Ledger.Account(naming.Composed(r.For))
	switch {
	case fax.KindOf(err) == fax.NotFound, sender.Visitor:
		return nil
	case sender.Disabled():
		return fax.Errorf(fax.NotAllowed, "the account is blocked; ask your administrator")
	case err == nil && !sender.Rights.Has(fax.MaySend):
		return fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", sender.Name, fax.MaySend)
	}
	sender.Rights = agent.Rights
	r.account, r.agent = sender, &agent
	return err
}
