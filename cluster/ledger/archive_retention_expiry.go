package ledger

import (
	"iter"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// expired describes a fax, and reports whether it has outlived its retention period at the time now.
// A pending job never expires.
func (d *delta) expired(p periods, id string, received bool, now fax.Millis) (f fax.ExpiredFax, due bool) {
	f = fax.ExpiredFax{ID: id, Received: received}
	var rule fax.RetentionRule
	if received {
		if r := load[receivedRecord](d, inReceived, id); r != nil && len(r.pendingFilings()) == 0 {
			f.At, f.Bytes, f.Held = max(r.At, r.Since), r.Fax.Size, d.has(inHolds, id)
			f.Owners, rule = ownerLabels(r.Departments, r.people()), p.of(r.DepBorn, d.keptFor(r))
		}
	} else if j := load[jobRecord](d, inJobs, id); j != nil && j.State.Ended() {
		people := append(j.Formers, j.owner())
		f.At, f.Held = max(j.Updated, j.Submitted, j.Since), d.onHold(j)
		f.Owners, rule = ownerLabels(j.Departments, people), d.ruleFor(p, j.DepBorn, j.Submitted, people)
		for _, doc := range documentsOf(j.Job) {
			f.Bytes += doc.Size
		}
	}
	f.Days, f.Rule = rule.Days, rule.Department
	return f, f.Days > 0 && now-f.At >= fax.Millis(f.Days)*retentionDay
}

// ownerLabels returns the value of fax.ExpiredFax.Owners.
func ownerLabels(departments []string, people []owner) string {
	if len(departments) > 0 {
		return "@" + strings.Join(departments, ", @")
	}
	return clip(strings.Join(namesOf(people), ", "), fax.MaxReason)
}

// Expired iterates over the faxes that have outlived their retention period at the time now,
// including those under a hold. If change is not nil, the rules are evaluated as if that change
// had been made. Expired holds no transaction while yielding.
func (l *Ledger) Expired(now fax.Millis, change *fax.RetentionChange) iter.Seq2[fax.ExpiredFax, error] {
	return func(yield func(fax.ExpiredFax, error) bool) {
		p, err := l.periodsAfter(change)
		if err != nil {
			yield(fax.ExpiredFax{}, err)
			return
		}
		until := now - fax.Millis(p.shortest())*retentionDay
		if p.shortest() == 0 || until < 0 {
			return
		}
		var lists []string
		for _, o := range traysOf([]owner{{}}, trays[:]) {
			lists = append(lists, drawerPrefix(o), queuePrefix(o, fax.Done), queuePrefix(o, fax.Undone), queuePrefix(o, fax.Cancelled))
		}
		for _, prefix := range append(lists, drawerPrefix(junkOwner)) {
			in, end := bucketOf(prefix), prefix+number64(uint64(until)+1)
			for from := prefix; from != ""; {
				var page []fax.ExpiredFax
				err := l.view(func(st state) error {
					d, c := newDelta(st, 0), st.cursor(in)
					k, _ := c.Seek([]byte(from))
					from = ""
					for n := 0; k != nil && string(k) < end; k, _ = c.Next() {
						if n++; n > MaxList {
							from = string(k)
							break
						}
						if f, due := d.expired(p, string(k[len(end):]), in == inDrawers, now); due {
							page = append(page, f)
						}
					}
					return d.fault
				})
				if err != nil {
					yield(fax.ExpiredFax{}, err)
					return
				}
				for _, f := range page {
					if !yield(f, nil) {
						return
					}
				}
			}
		}
	}
}

// periodsAfter returns the retention periods that would be in force after change, which may be
// nil.
func (l *Ledger) periodsAfter(change *fax.RetentionChange) (p periods, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		p = d.periods()
		if change == nil {
			return d.fault
		}
		r, err := d.retentionTarget(*change)
		if err != nil {
			return err
		}
		p[r.Born] = r.Rule
		if change.Remove {
			delete(p, r.Born)
		}
		return d.fault
	})
	return p, err
}
