package ledger

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for alarms.
type (
	// SetAlarm reports that a fault exists or, if Text is "", that it has ended. Administrators
	// and webhooks are notified when an alarm starts, reopens or ends; a new text for an
	// active alarm is only stored. The command is idempotent and is never rejected.
	SetAlarm struct {
		Source fax.AlarmSource `msgpack:"s"`
		Text   string          `msgpack:"x,omitempty"`
		ID     string          `msgpack:"i,omitempty"` // used if a new alarm starts
		Node   string          `msgpack:"d"`           // the reporting node
		At     fax.Millis      `msgpack:"t"`
	}
	// AcknowledgeAlarm records that an administrator has seen an alarm. A second
	// acknowledgement changes nothing.
	AcknowledgeAlarm struct {
		ID   string     `msgpack:"i"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

const (
	// AlarmsKept is the maximum number of active alarms, and also of ended ones.
	AlarmsKept = 500
	// A fault that returns within reopenWithin of its end reopens its alarm.
	reopenWithin = fax.Millis(time.Hour / time.Millisecond)

	// Key prefixes in the alarms bucket.
	activeAlarms = "active\x00" // kind, 0, node, 0, subject
	endedAlarms  = "ended\x00"  // u64 end time, id
)

func alarmKey(a *fax.Alarm) string {
	if a.Active() {
		return activeAlarmKey(a.AlarmSource)
	}
	return endedAlarms + number64(uint64(a.Ended)) + a.ID
}

func activeAlarmKey(s fax.AlarmSource) string {
	return activeAlarms + string(s.Kind) + "\x00" + s.Node + "\x00" + s.Subject
}

// StoredAlarm returns source and text as SetAlarm stores them: valid UTF-8, cut to their limits.
func StoredAlarm(source fax.AlarmSource, text string) (fax.AlarmSource, string) {
	return fax.AlarmSource{Kind: fax.AlarmKind(clip(string(source.Kind), fax.MaxName)), Node: clip(source.Node, fax.MaxName),
		Subject: clip(source.Subject, fax.MaxName)}, clip(text, fax.MaxReason)
}

func (c SetAlarm) apply(d *delta) (*fax.Job, error) {
	c.Source, c.Text = StoredAlarm(c.Source, c.Text)
	c.ID, c.Node, c.At = clip(c.ID, fax.MaxName), clip(c.Node, fax.MaxName), max(c.At, 1)
	switch a := load[fax.Alarm](d, inAlarms, activeAlarmKey(c.Source)); {
	case a != nil && c.Text == "":
		c.end(d, a)
	case a != nil:
		a.Text = c.Text
		d.store(inAlarms, alarmKey(a), a)
	case c.Text != "" && len(d.keys(inAlarms, activeAlarms)) < AlarmsKept:
		c.raise(d)
	}
	return nil, nil
}

func (c SetAlarm) raise(d *delta) {
	a := fax.Alarm{AlarmRef: fax.AlarmRef{ID: c.ID, AlarmSource: c.Source}, Text: c.Text, Started: c.At, Raised: c.At, Count: 1}
	earlier := d.findAlarm(func(old *fax.Alarm) bool { return old.AlarmSource == c.Source && c.At-old.Ended < reopenWithin })
	if earlier != nil {
		d.delete(inAlarms, alarmKey(earlier))
		a.ID, a.Started, a.Count = earlier.ID, earlier.Started, earlier.Count+1
	}
	d.store(inAlarms, alarmKey(&a), a)
	d.announceAlarm(alarmEvent(a, c.Node))
}

func (c SetAlarm) end(d *delta, a *fax.Alarm) {
	d.delete(inAlarms, alarmKey(a))
	a.Ended = max(c.At, a.Raised) // the clocks of two reporting nodes may differ
	d.store(inAlarms, alarmKey(a), a)
	ended := d.keys(inAlarms, endedAlarms)
	for _, key := range ended[:max(len(ended)-AlarmsKept, 0)] {
		d.delete(inAlarms, key)
	}
	d.announceAlarm(alarmEvent(*a, c.Node))
}

// alarmEvent returns the event by which node announces the start or the end of an alarm.
func alarmEvent(a fax.Alarm, node string) fax.Event {
	e := fax.Event{Kind: fax.EventAlarm, Alarm: a.AlarmRef, Node: node, At: a.Raised, Text: a.Text}
	if !a.Active() {
		e.Kind, e.At = fax.EventAlarmEnded, a.Ended
	}
	return e
}

func (d *delta) announceAlarm(e fax.Event) {
	d.notifyByRight(fax.MayAdminister, nil, e)
	d.notifyWebhooks(e, nil)
	d.record(fax.Activity{At: e.At, Who: e.Node, Node: e.Node, What: string(e.Kind), Object: e.Alarm.ID, Detail: clip(e.Text, maxDetail)})
}

// findAlarm returns an active or ended alarm for which match returns true, or nil.
func (d *delta) findAlarm(match func(*fax.Alarm) bool) *fax.Alarm {
	for _, key := range d.keys(inAlarms, "") {
		if a := load[fax.Alarm](d, inAlarms, key); a != nil && match(a) {
			return a
		}
	}
	return nil
}

func (c AcknowledgeAlarm) apply(d *delta) (*fax.Job, error) {
	a := d.findAlarm(func(a *fax.Alarm) bool { return a.ID == c.ID })
	if a == nil {
		return nil, errNotFound("alarm", c.ID)
	}
	if a.AlarmSource == UnconfirmedAddressesAlarm && a.Active() && !d.confirmAddresses(a.Text) {
		d.record(stamp{c.By, c.Node, c.At}.entry("acknowledge-alarm", a.ID, clip(a.Text, maxDetail)))
		return nil, nil // the alarm goes on to ask about the other addresses
	}
	if a.Acknowledged == 0 {
		a.Acknowledged, a.AcknowledgedBy = c.At, clip(c.By, fax.MaxName)
		d.store(inAlarms, alarmKey(a), a)
		d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "acknowledge-alarm", Object: a.ID, Detail: clip(a.Text, maxDetail)})
	}
	return nil, nil
}

// Alarms returns the active and the ended alarms, the most recently raised first.
func (l *Ledger) Alarms() ([]fax.Alarm, error) {
	alarms, err := readAll[fax.Alarm](l, inAlarms)
	slices.SortFunc(alarms, func(a, b fax.Alarm) int { return cmp.Or(cmp.Compare(b.Raised, a.Raised), strings.Compare(b.ID, a.ID)) })
	return alarms, err
}

// ActiveAlarms returns the alarms that have not ended.
func (l *Ledger) ActiveAlarms() (alarms []fax.Alarm, err error) {
	err = l.view(func(st state) error {
		alarms, err = scan[fax.Alarm](st, inAlarms, activeAlarms, 0)
		return err
	})
	return alarms, err
}

// MailsAlarms reports whether some administrator gets alarms by mail.
func (l *Ledger) MailsAlarms() (bool, error) {
	return query(l.view, func(d *delta) bool {
		return slices.ContainsFunc(d.withRight(fax.MayAdminister), func(o owner) bool {
			m := load[fax.MailAccount](d, inMailAccounts, fax.Fold(o.Name))
			return m != nil && slices.Contains(m.Notify, fax.MailAlarms)
		})
	})
}
