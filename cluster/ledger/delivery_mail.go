package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// PutMailAccount replaces the mail settings of an account, or removes them if Mail.Address is "".
type PutMailAccount struct {
	Mail fax.MailAccount `msgpack:"m"`
	By   string          `msgpack:"b"`
	Node string          `msgpack:"d"`
	At   fax.Millis      `msgpack:"t"`
}

func (c PutMailAccount) revised() bool { return c.Mail.Undecided }

func (c PutMailAccount) apply(d *delta) (*fax.Job, error) {
	m, detail := c.Mail, "removed"
	r, err := d.account(m.Account)
	switch {
	case err != nil:
		return nil, err
	case r.Account.Visitor:
		return nil, errVisitor(r.Account.Name)
	case m.Address != "" && slices.Contains(m.Notify, fax.MailAllReceived) && !d.usesRevision10():
		// Release 0.9 proposes any topic and refuses this one here, so neededFor cannot keep it from the log.
		return nil, fax.Errorf(fax.Invalid, "the topic all-received is available only after all nodes have been upgraded")
	}
	m.Account = r.Account.Name
	former := orZero(load[fax.MailAccount](d, inMailAccounts, fax.Fold(m.Account))).Address
	d.dropMailAccount(m.Account)
	if m.Address != "" {
		if err := d.addMailAccount(m); err != nil {
			return nil, err
		}
		detail = fmt.Sprintf("%s; senders %s; notify %v; link %t", m.Address, list(m.SenderAddresses()), m.Notify, m.Link)
	}
	if !strings.EqualFold(former, m.Address) {
		d.noteFormerAddress(former)
	}
	if r.Sync != nil && r.Sync.SuspendedMail != nil { // superseded by this command
		r.Sync.SuspendedMail = nil
		d.store(inAccounts, fax.Fold(m.Account), *r)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-mail", Object: m.Account, Detail: clip(detail, maxDetail)})
	return nil, nil
}

func (d *delta) addMailAccount(m fax.MailAccount) error {
	if err := m.Check(); err != nil {
		return err
	}
	if address, other := d.takenSender(m); other != "" {
		return fax.Errorf(fax.Exists, "%s already sends faxes for the account %s; give one of the two accounts other sender addresses", address, other)
	}
	d.storeMailAccount(m)
	return nil
}

// takenSender returns a sender address of m that another account uses, and that account.
func (d *delta) takenSender(m fax.MailAccount) (address, account string) {
	for _, address := range m.SenderAddresses() {
		if other := load[string](d, inMailSenders, address); other != nil && *other != m.Account {
			return address, *other
		}
	}
	return "", ""
}

func (d *delta) storeMailAccount(m fax.MailAccount) {
	for _, address := range m.SenderAddresses() {
		d.store(inMailSenders, address, m.Account)
	}
	d.store(inMailAccounts, fax.Fold(m.Account), m)
}

func (d *delta) dropMailAccount(name string) {
	if m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(name)); m != nil {
		for _, address := range m.SenderAddresses() {
			d.delete(inMailSenders, address)
		}
		d.delete(inMailAccounts, fax.Fold(name))
	}
}

// mailTopics maps the events that can be mailed to their topic in fax.MailAccount.Notify.
var mailTopics = map[fax.EventKind]string{
	fax.EventReceived: fax.MailReceived, fax.EventAssigned: fax.MailReceived, fax.EventAnswered: fax.MailReceived,
	fax.EventSent: fax.MailSent, fax.EventFailed: fax.MailFailed, fax.EventHeld: fax.MailFailed, fax.EventCancelled: "",
	fax.EventAlarm: fax.MailAlarms, fax.EventAlarmEnded: fax.MailAlarms,
}

// mailEvent queues a mail about an event of the named account, if the account has subscribed to the
// topic, or the event is the outcome of a fax that was submitted by mail. A delivery status
// notification replaces that mail if it has the same address, or reports a success.
func (d *delta) mailEvent(account string, e fax.Event) {
	topic, mailable := mailTopics[e.Kind]
	if !mailable {
		return
	}
	m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(account))
	if m == nil {
		return
	}
	if r := load[accountRecord](d, inAccounts, fax.Fold(account)); r != nil && r.Account.Disabled() {
		return
	}
	e.Account = account
	j := load[jobRecord](d, inJobs, e.Fax)
	_, byMail := j.mailedAs()
	switch notified := d.enqueueDSN(j, e); {
	case notified == "":
	case strings.EqualFold(notified, m.Address):
		return
	case e.Kind == fax.EventSent:
		byMail = false
	}
	if d.subscribes(m, topic) || byMail && topic != fax.MailReceived {
		d.enqueue(fax.Target{Kind: fax.KindMail, Address: m.Address, Link: m.Link}, e)
	}
}

// subscribes reports whether an account is mailed a topic, by its own settings or by MailGroupsSetting.
func (d *delta) subscribes(m *fax.MailAccount, topic string) bool {
	implied := topic == fax.MailReceived && slices.Contains(m.Notify, fax.MailAllReceived)
	return implied || slices.Contains(m.Notify, topic) || d.mailedByGroup(m.Account, topic)
}

// mailedAs returns the Message-ID of the mail that submitted j, which may be nil.
func (j *jobRecord) mailedAs() (messageID string, byMail bool) {
	if j == nil {
		return "", false
	}
	return fax.ParseMailKey(cmp.Or(j.Request, &Request{}).Key)
}

// JobForMail returns a job and the Message-ID of the mail that submitted it, if any. If id
// names a multi-recipient fax, it returns the first job. The job is zero if it has been
// deleted.
func (l *Ledger) JobForMail(id string) (j fax.Job, messageID string, err error) {
	err = inspect(l.view, func(d *delta) {
		if r := cmp.Or(load[jobRecord](d, inJobs, id), load[jobRecord](d, inJobs, fax.JobID(id, 0))); r != nil {
			j = r.Job
			messageID, _ = r.mailedAs()
		}
	})
	return j, messageID, err
}

// MailAccount returns the mail settings of an account. Their Address is "" if it has none.
func (l *Ledger) MailAccount(name string) (m fax.MailAccount, err error) {
	return query(l.view, func(d *delta) fax.MailAccount {
		return *cmp.Or(load[fax.MailAccount](d, inMailAccounts, fax.Fold(name)), &fax.MailAccount{Account: name})
	})
}

// MailAccounts returns the mail settings of all accounts that have some, sorted by name.
func (l *Ledger) MailAccounts() ([]fax.MailAccount, error) {
	return readAll[fax.MailAccount](l, inMailAccounts)
}

// MailSender returns the name of the account for which address may send faxes, or NotFound.
func (l *Ledger) MailSender(address string) (account string, err error) {
	err = l.view(func(st state) error {
		account, err = readOne[string](st, inMailSenders, strings.ToLower(address), "sender address", address)
		return err
	})
	return account, err
}

// MailSenderOrDomain is like MailSender, but falls back to the account that has the domain of address.
// A leaver does not regain access that way.
func (l *Ledger) MailSenderOrDomain(address string) (account string, err error) {
	if account, err = l.MailSender(address); err == nil || fax.KindOf(err) != fax.NotFound {
		return account, err
	}
	if account, err = l.MailSender(fax.DomainSender(address)); err != nil {
		return "", err
	}
	if left, err := l.LeaversAddress(address); left || err != nil {
		return "", cmp.Or(err, errNotFound("sender address", address))
	}
	return account, nil
}
