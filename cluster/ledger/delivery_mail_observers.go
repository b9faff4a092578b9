package ledger

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// An observer is an account that sees a received fax only by the right see-received.

var mailNarrowed = fax.DeclareMessage("mail-narrowed",
	"You are now mailed only your own faxes and those of your departments, and a link to each fax without a recipient. "+
		"An administrator can change that under Mail addresses.")

// notifyObservers announces the arrival of f to its observers. notified lists its recipients, and targets
// the deliveries of its rules.
func (d *delta) notifyObservers(f *receivedRecord, notified []owner, targets []fax.Target, at fax.Millis) {
	e := f.event(fax.EventReceived, f.Node, at)
	if !d.has(inMeta, keyUpgraded10) {
		d.notifyByRight(fax.MaySeeReceived, notified, e)
		return
	}
	for _, o := range d.withRight(fax.MaySeeReceived) {
		if !containsOwner(notified, o) {
			d.mailObserver(o.Name, f, targets, e)
			d.appendEvent(o.Name, e)
		}
	}
}

// mailObserver queues the mail about the arrival e of f. Only an account that has chosen all received
// faxes gets the pages.
func (d *delta) mailObserver(account string, f *receivedRecord, targets []fax.Target, e fax.Event) {
	m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(account))
	if m == nil {
		return
	}
	if slices.Contains(m.Notify, fax.MailAllReceived) {
		d.mailEvent(m.Account, e)
		return
	}
	mailedByRule := slices.ContainsFunc(targets, func(t fax.Target) bool {
		return t.Kind == fax.KindMail && strings.EqualFold(t.Address, m.Address)
	})
	unassigned := len(f.recipients()) == 0 || d.attendance().abandoned(f)
	if unassigned && !mailedByRule && d.subscribes(m, fax.MailReceived) {
		notice := fax.Event{Kind: fax.EventUnassigned, Account: m.Account, Fax: f.ID, Node: e.Node, At: e.At}
		d.enqueue(fax.Target{Kind: fax.KindMail, Address: m.Address}, notice)
	}
}

// migrateObserverMail is the step of the upgrade to Revision10, before which the topic "received" mailed
// every fax to an observer. Administrators had that without asking, and are notified that it ends.
// Anybody else was given both the right and the topic, and keeps the mail.
func (d *delta) migrateObserverMail(node string, at fax.Millis) {
	for _, o := range d.withRight(fax.MaySeeReceived) {
		m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(o.Name))
		if m == nil || !d.subscribes(m, fax.MailReceived) {
			continue
		}
		administers := d.rights(load[accountRecord](d, inAccounts, fax.Fold(o.Name))).Has(fax.MayAdminister)
		if administers || !slices.Contains(m.Notify, fax.MailReceived) {
			d.alert(o, mailNarrowed.With(), "", node, at)
			continue
		}
		m.Notify = append(m.Notify, fax.MailAllReceived)
		d.storeMailAccount(*m)
	}
}
