package ledger

import (
	"slices"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// EventsKept is the number of events retained per account; older ones are deleted.
const EventsKept = fax.EventsKept

// notify appends an event to an account's stream, and mails it if the account has subscribed to it. It
// does nothing if the account no longer exists.
func (d *delta) notify(o owner, e fax.Event) {
	r := load[accountRecord](d, inAccounts, fax.Fold(o.Name))
	if r == nil || r.Born != o.Born {
		return
	}
	d.mailEvent(r.Account.Name, e)
	d.appendEvent(r.Account.Name, e)
}

// appendEvent appends an event to the stream of an existing account.
func (d *delta) appendEvent(account string, e fax.Event) {
	key := fax.Fold(account)
	if d.tentative != 0 {
		if d.eventCounts == nil {
			d.eventCounts = make(map[string]uint64)
		}
		e.Account, e.Seq = account, d.tentative+d.eventCounts[key]
		d.eventCounts[key]++
		d.store(inEvents, eventKey(key, e.Seq), e)
		return
	}
	base := d.number(inMeta, keyEventBase)
	seq := max(d.lastEvent(key), base) + 1
	e.Account, e.Seq = account, seq
	d.store(inEvents, eventKey(key, seq), e)
	d.put(inEventSeq, key, []byte(number64(seq)))
	switch {
	case seq-base > EventsKept:
		d.delete(inEvents, eventKey(key, seq-EventsKept))
	case seq-base == EventsKept:
		d.dropEventsUpTo(key, base)
	}
}

// dropEventsUpTo deletes the events of a folded account name that are numbered up to seq.
func (d *delta) dropEventsUpTo(key string, seq uint64) {
	for _, k := range d.keys(inEvents, key+"\x00") {
		if k <= eventKey(key, seq) {
			d.delete(inEvents, k)
		}
	}
}

func (d *delta) lastEvent(key string) uint64 { return d.number(inEventSeq, key) }

// dropEvents deletes an account's events. It keeps the sequence counter, so that a later
// account with the same name reuses no number.
func (d *delta) dropEvents(account string) {
	key := fax.Fold(account)
	d.dropEventsUpTo(key, d.lastEvent(key))
}

// Events returns up to limit of an account's events numbered above afterSeq, oldest first.
// Only the last EventsKept are retained. Events raised on this node without quorum come last;
// if not all fit, the newest are returned.
func (l *Ledger) Events(account string, afterSeq uint64, limit int) (events []fax.Event, err error) {
	prefix := fax.Fold(account) + "\x00"
	err = l.view(func(st state) error {
		c := st.cursor(inEvents)
		end := prefix + number64(fax.Tentative)
		from := prefix + number64(afterSeq)
		for k, v := c.Seek([]byte(from)); k != nil && string(k) < end && len(events) < listLimit(limit); k, v = c.Next() {
			if string(k) == from {
				continue
			}
			var e fax.Event
			if err := unmarshal(v, &e); err != nil {
				return damaged(inEvents, string(k), err)
			}
			events = append(events, e)
		}
		if st.Overlay() == nil {
			return nil
		}
		tail, err := latestEvents(st, prefix, max(afterSeq, fax.Tentative), listLimit(limit)-len(events))
		events = append(events, tail...)
		return err
	})
	return events, err
}

// latestEvents returns up to limit of an account's newest events numbered above afterSeq.
func latestEvents(st state, prefix string, afterSeq uint64, limit int) (events []fax.Event, err error) {
	c := st.cursor(inEvents)
	var k, v []byte
	if behind, _ := c.Seek([]byte(prefix[:len(prefix)-1] + "\x01")); behind == nil {
		k, v = c.Last()
	} else {
		k, v = c.Prev()
	}
	for ; len(events) < limit && hasPrefix(k, prefix) && string(k) > prefix+number64(afterSeq); k, v = c.Prev() {
		var e fax.Event
		if err := unmarshal(v, &e); err != nil {
			return nil, damaged(inEvents, string(k), err)
		}
		events = append(events, e)
	}
	slices.Reverse(events)
	return events, nil
}

// Tentative returns an account's uncommitted events, raised on this node without quorum: the
// newest numbered above afterSeq, up to limit. An afterSeq from an earlier network partition
// is treated as 0.
func (l *Ledger) Tentative(account string, afterSeq uint64, limit int) (events []fax.Event, err error) {
	err = l.view(func(st state) error {
		if st.Overlay() != nil {
			if own := (fax.Event{Seq: tentative(st.Overlay().Era, 0)}); !own.SameTail(afterSeq) {
				afterSeq = 0
			}
			events, err = latestEvents(st, fax.Fold(account)+"\x00", max(afterSeq, fax.Tentative), listLimit(limit))
		}
		return err
	})
	return events, err
}

// LastTentative returns the number of the account's newest uncommitted event, raised without
// quorum, or 0.
func (l *Ledger) LastTentative(account string) (uint64, error) {
	events, err := l.Tentative(account, 0, 1)
	if err != nil || len(events) == 0 {
		return 0, err
	}
	return events[0].Seq, nil
}

// MaxTold is the maximum number of recipients of one Message.
const MaxTold = 256

// Message sends an administrator's message to accounts. It skips accounts that do not
// exist.
type Message struct {
	To   []string   `msgpack:"to"`
	Text string     `msgpack:"x"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c Message) apply(d *delta) (*fax.Job, error) {
	switch {
	case len(c.To) > MaxTold:
		return nil, fax.Errorf(fax.TooLarge, "a message cannot be sent to %d accounts at once; at most %d are allowed", len(c.To), MaxTold)
	case c.Text == "" || len(c.Text) > fax.MaxReason || !utf8.ValidString(c.Text):
		return nil, fax.Errorf(fax.Invalid, "a message must be valid UTF-8 of 1 to %d bytes", fax.MaxReason)
	}
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	to, _ := d.lookupAccounts(c.To)
	if len(to) == 0 {
		return nil, fax.Errorf(fax.NotFound, "there is no account %s to send the message to", list(c.To))
	}
	e := fax.Event{Kind: fax.EventMessage, Node: c.Node, At: c.At, Text: c.Text, By: clip(c.By, fax.MaxName)}
	for _, o := range to {
		d.notify(o, e)
	}
	d.record(stamp{c.By, c.Node, c.At}.entry("message", to[0].Name, "to "+list(namesOf(to))+": "+c.Text), to...)
	return nil, nil
}
