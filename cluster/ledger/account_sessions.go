package ledger

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on ended sessions.
const (
	MaxEnded       = 200_000                       // stored at one time
	MaxSessionLife = fax.Millis(7 * 24 * 3600_000) // maximum from the command's At to Expires
	maxDropped     = 256                           // expired records deleted per command
)

// endedRecord is the stored form of an ended session, keyed by its id.
type endedRecord struct {
	Account string     `msgpack:"a"` // empty for a visitor
	Expires fax.Millis `msgpack:"e"`
	Why     string     `msgpack:"w,omitempty"` // set if the user did not end it
}

// refusal returns the error to send to a client that uses the ended session.
func (r *endedRecord) refusal() error {
	if r.Why == "" {
		return fax.Errorf(fax.BadLogin, "the session is not valid any more; log in again")
	}
	return fax.Errorf(fax.BadLogin, "the session was ended: %s; log in again", r.Why)
}

func (c EndSession) apply(d *delta) (*fax.Job, error) {
	if err := checkID("session", c.ID); err != nil {
		return nil, err
	}
	if err := fax.CheckName("account", c.Account); err != nil {
		return nil, err
	}
	if c.Expires <= c.At || c.Expires > c.At+MaxSessionLife || c.At < 0 {
		return nil, fax.RewordedErrorf(fax.Invalid, "the revocation of session %s would last %d ms; 1 to %d are allowed", c.ID, c.Expires-c.At, MaxSessionLife)
	}
	if d.has(inEnded, c.ID) {
		return nil, nil
	}
	kept := d.number(inMeta, keyEnded) - d.dropEnded(c.At)
	if kept >= MaxEnded {
		return nil, fax.RewordedErrorf(fax.Busy, "cannot end the session: the list of revoked sessions is full (%d entries); try again later", kept)
	}
	d.put(inMeta, keyEnded, []byte(number64(kept)))
	r := endedRecord{c.Account, c.Expires, clip(c.Why, fax.MaxReason)}
	if v := load[accountRecord](d, inAccounts, fax.Fold(c.Account)); v == nil || v.Account.Visitor {
		r.Account = ""
	}
	d.end(c.ID, r)
	what := "logout"
	if c.By != "" || c.Why != "" {
		what = "end-session"
	}
	d.record(fax.Activity{At: c.At, Who: cmp.Or(c.By, c.Account), Node: c.Node, What: what, Object: c.ID, Detail: endDetail(c)},
		d.owner(c.Account))
	d.leave(c.Account, c.ID, c.At, c.By, c.Node, cmp.Or(c.Why, "logout"))
	return nil, nil
}

func (c EndTokens) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Account)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	r.Account.Epoch = d.index
	d.store(inAccounts, fax.Fold(c.Account), *r)
	for _, s := range d.seats(c.Account) {
		d.dropSeat(s)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "end-tokens", Object: r.Account.Name})
	return nil, nil
}

// endDetail returns the activity text for a session that ended other than by its user's
// logout.
func endDetail(c EndSession) string {
	if c.By == "" && c.Why == "" {
		return ""
	}
	return clip(c.Account+": "+c.Why, maxDetail)
}

func (d *delta) end(id string, r endedRecord) {
	if d.has(inEnded, id) {
		return
	}
	d.store(inEnded, id, r)
	d.mark(inEndings, endingKey(r.Expires, id))
	d.put(inMeta, keyEnded, []byte(number64(d.number(inMeta, keyEnded)+1)))
}

// dropEnded deletes the records of ended sessions that have expired by cutoff, oldest first,
// and returns their number.
func (d *delta) dropEnded(cutoff fax.Millis) (dropped uint64) {
	c := d.state.cursor(inEndings)
	past := endingKey(cutoff+1, "")
	for k, _ := c.Seek(nil); k != nil && string(k) < past && dropped < maxDropped; k, _ = c.Next() {
		if !d.has(inEndings, string(k)) {
			continue // already deleted by an earlier command of this import
		}
		d.delete(inEndings, string(k))
		d.delete(inEnded, string(k[len(past):]))
		dropped++
	}
	return dropped
}

func endingKey(expires fax.Millis, id string) string { return number64(uint64(expires)) + id }

// SessionEnded reports whether a session was explicitly ended. The record lasts as long as
// the session's tokens could be valid.
func (l *Ledger) SessionEnded(id string) (ended bool, err error) {
	err = l.view(func(st state) error {
		ended = id != "" && st.has(inEnded, id)
		return nil
	})
	return ended, err
}

// WhyEnded reports why a session has ended. The first result is the error to send to its
// client, or nil if the session has not ended; the second reports a failed read.
func (l *Ledger) WhyEnded(id string) (refusal, err error) {
	err = l.view(func(st state) error {
		if id == "" || !st.has(inEnded, id) {
			return nil
		}
		r, err := readIn[endedRecord](st, inEnded, id)
		if err == nil {
			refusal = r.refusal()
		}
		return err
	})
	return refusal, err
}
