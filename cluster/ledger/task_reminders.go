package ledger

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// reminders is a key prefix in inAnswers: owner prefix -> reminderRecord.
const reminders = "m"

// MaxReminded is the number of accounts that fit into one Remind.
const MaxReminded = 100

type (
	// Remind updates the reminders of accounts. It shows a reminder again, and mails it, if another fax has
	// become pressing or the daily summary is due. Repeating it is harmless.
	Remind struct {
		Accounts []Overdue  `msgpack:"a"`
		Node     string     `msgpack:"d"`
		At       fax.Millis `msgpack:"t"`
	}
	// Overdue is the present reminder of an account.
	Overdue struct {
		Account string       `msgpack:"a"`
		Counts  fax.Reminder `msgpack:"c"`
		Newest  fax.Millis   `msgpack:"n,omitempty"` // the start of the newest pressing task
	}
	// DismissReminder hides an account's reminder until the next one.
	DismissReminder struct {
		Account string `msgpack:"a"`
	}
)

type reminderRecord struct {
	Last       Overdue    `msgpack:"l"`
	Summarized fax.Millis `msgpack:"s,omitempty"` // the hour of the last summary
	Dismissed  bool       `msgpack:"x,omitempty"`
	UsesTasks  bool       `msgpack:"u,omitempty"` // see noteTaskUser
}

func (r reminderRecord) summaryDue(o Overdue, now fax.Millis) bool {
	return o.Counts.Older > 0 && now >= r.Summarized+retentionDay
}

func (d *delta) reminderOf(account string) (r reminderRecord, key string) {
	key = reminders + d.owner(account).prefix()
	return orZero(load[reminderRecord](d, inAnswers, key)), key
}

// noteTaskUser records that an account has acted on a task. Others get no reminders by mail: a program, or a
// person who reads faxes only by mail, never marks one as done.
func (d *delta) noteTaskUser(account string) {
	if r, key := d.reminderOf(account); !r.UsesTasks && d.has(inAccounts, fax.Fold(account)) {
		r.UsesTasks = true
		d.store(inAnswers, key, r)
	}
}

func (c Remind) apply(d *delta) (*fax.Job, error) {
	for _, o := range c.Accounts {
		if !d.has(inAccounts, fax.Fold(o.Account)) {
			continue
		}
		r, key := d.reminderOf(o.Account)
		due := r.summaryDue(o, c.At)
		if due {
			r.Summarized = c.At - c.At%(retentionDay/24) // so that it does not come later each day
		}
		if due || o.Newest > r.Last.Newest || o.Counts.Pressing > r.Last.Counts.Pressing {
			r.Dismissed = false
			if r.UsesTasks {
				c.mail(d, o)
			}
		}
		r.Last = o
		d.store(inAnswers, key, r)
	}
	return nil, nil
}

// mail queues the reminder for an account that gets mail about received or failed faxes.
func (c Remind) mail(d *delta, o Overdue) {
	m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(o.Account))
	if m == nil || !d.subscribes(m, fax.MailReceived) && !d.subscribes(m, fax.MailFailed) {
		return
	}
	text := fmt.Sprintf("Urgent, returned, failed or unread: %d\nWaiting for more than a day: %d", o.Counts.Pressing, o.Counts.Older)
	e := fax.Event{Kind: fax.EventReminder, Account: o.Account, Node: c.Node, At: c.At, Text: text}
	d.enqueue(fax.Target{Kind: fax.KindMail, Address: m.Address}, e)
}

func (c DismissReminder) apply(d *delta) (*fax.Job, error) {
	r, key := d.reminderOf(c.Account)
	if d.has(inAnswers, key) && d.saw("reminder", number64(uint64(r.Summarized)), number64(uint64(r.Last.Newest))) {
		r.Dismissed = true
		d.store(inAnswers, key, r)
	}
	return nil, nil
}

// Reminder returns an account's reminder, which is zero if there is none or it has been dismissed.
func (l *Ledger) Reminder(account string) (fax.Reminder, error) {
	return query(l.view, func(d *delta) fax.Reminder {
		r, _ := d.reminderOf(account)
		if r.Dismissed {
			return fax.Reminder{}
		}
		return r.Last.Counts
	})
}
