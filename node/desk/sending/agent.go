package sending

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/sight"
)

// caller returns the account that makes the request. It differs from r.account after actFor.
func (r *request) caller() fax.Account { return *cmp.Or(r.agent, &r.account) }

// actFor makes the account r.For, if there is one, the sender. The caller must not reach that account's
// faxes or signature this way. A request with an idempotency key is refused only by applyProfile, so that
// a retry finds its fax even if the sender has left since.
func (s Sending) actFor(r *request) error {
	if r.For == "" {
		return nil
	}
	agent, err := s.Who(fax.MaySend | fax.MaySendForOthers)
	if err != nil {
		return err
	}
	if r.Marked() || r.InReplyTo != "" || r.to != nil {
		return fax.Errorf(fax.Invalid, "a fax for another account needs one number and documents without marks")
	}
	sender, _, err := s.Ledger.Account(naming.Composed(r.For))
	unknown := fax.KindOf(err) == fax.NotFound || sender.Visitor || sender.Program
	switch {
	case unknown && !r.ForMustExist && !agent.Program && r.Key == "": // a HylaFAX user without an account
		return nil
	case unknown:
		r.refusal = fax.Errorf(fax.Invalid, "no person has the account %.80q", r.For)
	case err != nil:
		return err
	case sender.Disabled():
		r.refusal = fax.Errorf(fax.NotAllowed, "the account is blocked; ask your administrator")
	case !sender.Rights.Has(fax.MaySend):
		r.refusal = fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", sender.Name, fax.MaySend)
	case agent.Program:
		r.departments, r.refusal = s.allowedDepartments(agent, sender)
	}
	sender.Rights = agent.Rights
	r.account, r.agent = sender, &agent
	if r.Key != "" {
		return nil
	}
	return r.refusal
}

// keepSender is actFor for an application that resends a fax which it has sent for somebody.
func (s Sending) keepSender(ctx context.Context, r *request) error {
	if !r.account.Program {
		return nil
	}
	old, err := access.Found(ctx, s.Office, func() (fax.Job, error) { return s.pagesOf(r.account, r.source) })
	if fax.KindOf(err) == fax.NotFound { // a retry still finds its resend
		return nil
	}
	if err != nil {
		return err
	}
	r.For, err = s.Ledger.SubmittedFor(r.account, old.ID)
	if err != nil || r.For == r.account.Name {
		return err
	}
	return s.actFor(r)
}

// allowedDepartments returns the departments of sender for which a program may send, or nil if it has no limit.
func (s Sending) allowedDepartments(program, sender fax.Account) ([]string, error) {
	app, err := s.Ledger.Application(program.Name)
	if err != nil || app.Rights.Has(fax.MaySendForOthers) {
		return nil, err
	}
	allowed, err := sight.Of(s.Office, sender).Departments(func(m fax.Membership) bool { return fax.Names(app.SendsFor, m.Department) })
	if err == nil && len(allowed) == 0 {
		err = fax.Errorf(fax.NotAllowed, "%s is in no department for which the application %s may send", sender.Name, app.Name)
	}
	return allowed, err
}

// applyProfile is withProfile for the sender of r, within the limits of its agent.
func (s Sending) applyProfile(ctx context.Context, r *request, now time.Time) (err error) {
	if r.refusal != nil {
		return r.refusal
	}
	if r.Department == "" && r.source == "" && len(r.departments) == 1 {
		r.Department = r.departments[0]
	}
	r.Order, err = s.withProfile(ctx, r.account, r.Order, now)
	if err == nil && r.departments != nil && r.Department != fax.Personally && !fax.Names(r.departments, r.Department) {
		return fax.Errorf(fax.NotAllowed, "the application %s may not send for %s; name another department", r.agent.Name, r.Department)
	}
	return err
}
