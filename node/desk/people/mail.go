package people

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// MailAccounts lists the mail settings of the accounts that have a mail address.
func (p People) MailAccounts(ctx context.Context) ([]fax.MailAccount, error) {
	if _, err := p.Administrator(ctx); err != nil {
		return nil, err
	}
	return p.Ledger.MailAccounts()
}

// PutMailAccount replaces the mail settings of an account, or removes them if m.Address is "". The
// settings allow reading and sending faxes, so an API token needs those scopes, too.
func (p People) PutMailAccount(ctx context.Context, m fax.MailAccount) error {
	m.Account = naming.Composed(m.Account)
	err := p.AdministerIf(ctx, func(a fax.Account) error { return p.checkMail(a, m) }, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutMailAccount{Mail: m, By: by, Node: p.Node, At: at}
	})
	if err == nil {
		p.mergeMail(ctx)
	}
	return err
}

// checkMail returns an error unless the account a may store the mail settings m.
func (p People) checkMail(a fax.Account, m fax.MailAccount) error {
	const needed = fax.ScopeView | fax.ScopeSend
	if a.Key != "" && m.Address != "" && !a.Scopes.Has(needed) {
		return fax.Errorf(fax.NotAllowed, "the API token %s may not change mail addresses; it needs the scopes admin, view and send", a.Token)
	}
	for i, address := range append([]string{m.Address}, m.Senders...) {
		rest, isDomain := strings.CutPrefix(address, "*@")
		if strings.Contains(rest, "*") || isDomain && i == 0 {
			return fax.Errorf(fax.Invalid, "%.80q has a wildcard, which would match no sender; list each address, or a domain as the sender *@example.com", address)
		}
	}
	return cmp.Or(p.CheckMailReceivers(m.Address), p.checkTopics(m))
}

// checkTopics returns an error if m adds a topic for which the account lacks the right. A subscription
// that has outlasted its right does not prevent other changes.
func (p People) checkTopics(m fax.MailAccount) error {
	stored, err := p.Ledger.MailAccount(m.Account)
	adds := func(topic string) bool {
		return slices.Contains(m.Notify, topic) && !slices.Contains(stored.Notify, topic)
	}
	if err != nil || m.Address == "" || !adds(fax.MailAlarms) && !adds(fax.MailAllReceived) {
		return err
	}
	a, _, err := p.Ledger.Account(m.Account)
	switch {
	case err != nil:
		return err
	case adds(fax.MailAlarms) && !a.Rights.Has(fax.MayAdminister):
		return fax.Errorf(fax.Invalid, "only administrators get alarms, and %s is not one", a.Name)
	case adds(fax.MailAllReceived) && !a.Rights.Has(fax.MaySeeReceived):
		return fax.Errorf(fax.Invalid, "%s cannot be mailed everybody's faxes without the right see-received", a.Name)
	}
	return nil
}

// checkNewMail is checkMail for an account that is about to be added.
func (p People) checkNewMail(a fax.Account, m fax.MailAccount) error {
	if _, err := p.Ledger.MailSender(m.Address); err == nil {
		return fax.Errorf(fax.Conflict, "another account has the mail address %s", m.Address)
	}
	return cmp.Or(m.Check(), p.checkMail(a, m))
}

// mergeMail proposes ledger.MergeMail if it is due, so that it applies to the first fax for a
// cluster's first mail address. After a failure, the leader proposes it within seconds.
func (p People) mergeMail(ctx context.Context) {
	if needed, _ := p.Ledger.NeedsMailMerge(); needed {
		_, _ = p.Propose(ctx, ledger.MergeMail{})
	}
}
