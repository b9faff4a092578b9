package ledger

import (
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A fax that has needed attention for too long is escalated to the supervisors of its
// departments or, if there are none, to the administrators who may see it. The leader looks
// for such faxes. Escalations are stored so that the next leader does not repeat them.

// MaxNeglected is the maximum number of faxes in one TellSupervisors.
const MaxNeglected = 400

// Need is the reason why a fax needs attention.
type Need uint8

// Reasons for attention. The values are stored.
const (
	NeedFailed Need = iota + 1 // failed, and neither viewed nor resent
	NeedAnswer                 // held until its sender accepts an unexpected station
	NeedLine                   // due, but not assigned to a line
	NeedReader                 // received, but not viewed
)

type (
	// Neglected is a fax that needs attention.
	Neglected struct {
		Fax  string `msgpack:"f"` // a received fax for NeedReader, otherwise a job
		Need Need   `msgpack:"n"`
	}
	// TellSupervisors escalates faxes, with one event per supervisor and department. It
	// skips faxes that were already escalated or no longer need attention.
	TellSupervisors struct {
		Faxes []Neglected `msgpack:"f"`
		Node  string      `msgpack:"d"` // the leader
		At    fax.Millis  `msgpack:"t"`
	}
)

func (n Neglected) ref() string {
	if n.Need == NeedReader {
		return refReceived + n.Fax
	}
	return refJob + n.Fax
}

// needKey returns the key that records why a fax was reported to a supervisor.
func needKey(ref string) string { return "\x02\x00n" + ref }

// passedKey returns the key of the time at which a fax was last given to a department. Its reminder counts
// from then.
func passedKey(ref string) string { return "\x02\x00p" + ref }

// escalation is the message to one supervisor about one department's faxes.
type escalation struct {
	to    owner
	about string // the department, or "" for none
	fax   string // id of the first fax
	lines []string
}

func (c TellSupervisors) apply(d *delta) (*fax.Job, error) {
	if len(c.Faxes) == 0 || len(c.Faxes) > MaxNeglected {
		return nil, fax.Errorf(fax.Invalid, "1 to %d faxes can be escalated at once, not %d", MaxNeglected, len(c.Faxes))
	}
	var letters []*escalation
	told := 0
	for _, n := range c.Faxes {
		line, to := d.neglected(n)
		if line == "" || Need(d.number(inCounts, needKey(n.ref()))) == n.Need {
			continue
		}
		d.put(inCounts, needKey(n.ref()), []byte(number64(uint64(n.Need))))
		told++
		for _, who := range to {
			letters = who.add(letters, n.Fax, line)
		}
	}
	if told == 0 {
		return nil, nil
	}
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "supervisors-told", Object: c.Faxes[0].Fax, Detail: fmt.Sprintf("%d faxes that need a person", told)})
	for _, l := range letters {
		d.notify(l.to, fax.Event{Kind: fax.EventNeglected, Fax: l.fax, Node: c.Node, At: c.At, Text: l.text()})
	}
	return nil, nil
}

// add appends a line of text about a fax to the message for l's supervisor and department. If
// messages has no such message, l becomes that message. add returns the updated slice.
func (l escalation) add(messages []*escalation, faxID, line string) []*escalation {
	for _, other := range messages {
		if other.to.is(l.to) && other.about == l.about {
			other.lines = append(other.lines, line)
			return messages
		}
	}
	l.fax, l.lines = faxID, []string{line}
	return append(messages, &l)
}

func (l *escalation) text() string {
	text := "a fax needs a person"
	if n := len(l.lines); n > 1 {
		text = fmt.Sprintf("%d faxes need a person", n)
	}
	if l.about != "" {
		text += " in " + l.about
	}
	for i, line := range l.lines {
		if len(text)+len(line) > fax.MaxReason-80 {
			text += fmt.Sprintf("; and %d more", len(l.lines)-i)
			break
		}
		text += map[bool]string{true: ": ", false: "; "}[i == 0] + line
	}
	return text + ". See: faxmesh admin attention"
}

// neglected returns a one-line description of a fax's problem, and an empty message for each
// user to notify. The description is "" if the problem is resolved.
func (d *delta) neglected(n Neglected) (line string, recipients []escalation) {
	if n.Need == NeedReader {
		f := load[receivedRecord](d, inReceived, n.Fax)
		if f == nil || !d.awaitsReader(f) {
			return "", nil
		}
		return fmt.Sprintf("%s from %s is unread", f.ID, sender(f.ReceivedFax)),
			d.supervisors(f.Departments, f.DepBorn, fax.MaySeeReceived)
	}
	j := load[jobRecord](d, inJobs, n.Fax)
	if j == nil || needOf(&j.Job) != n.Need {
		return "", nil
	}
	switch n.Need {
	case NeedFailed:
		line = fmt.Sprintf("%s to %s has failed: %s", j.ID, j.Number, strings.TrimSuffix(clip(j.Reason, 120), "."))
	case NeedAnswer:
		line = fmt.Sprintf("%s to %s is held: another machine has answered than before", j.ID, j.Number)
	default:
		line = fmt.Sprintf("%s to %s waits for a line", j.ID, j.Number)
	}
	return line, d.supervisors(j.Departments, j.DepBorn, fax.MaySeeAll)
}

// needOf returns the problem to report if j stays in its current state too long, or 0 for
// none.
func needOf(j *fax.Job) Need {
	switch {
	case j.State == fax.Undone && !j.Resent.Active() && j.Imported == "":
		return NeedFailed
	case j.State == fax.Held && j.Stranger != nil:
		return NeedAnswer
	case j.State == fax.Queued:
		return NeedLine
	}
	return 0
}

func needsSince(j *fax.Job) fax.Millis {
	if j.State == fax.Queued {
		return max(j.Submitted, j.NotBefore)
	}
	return j.Updated
}

// supervisors returns an empty message for each supervisor of the departments. createdAt[i] is
// the log index at which departments[i] was created. If there are no supervisors, the messages
// go to the administrators who have viewRight or may see all faxes.
func (d *delta) supervisors(departments []string, createdAt []uint64, viewRight fax.Rights) (recipients []escalation) {
	add := func(o owner, about string) {
		for _, l := range recipients {
			if l.to.is(o) {
				return
			}
		}
		recipients = append(recipients, escalation{to: o, about: about})
	}
	for i, name := range departments {
		r := load[departmentRecord](d, inDepartments, fax.Fold(name))
		if r == nil || i >= len(createdAt) || r.Born != createdAt[i] {
			continue
		}
		for _, p := range r.People {
			if p.Supervisor && !(d.usesRevision7() && d.attendance().absent(p.Account)) {
				add(p.Account, r.Department.Name)
			}
		}
	}
	if len(recipients) > 0 {
		return recipients
	}
	for _, o := range d.withRight(fax.MayAdminister) {
		if r := load[accountRecord](d, inAccounts, fax.Fold(o.Name)); r != nil && d.publicAccount(r).Rights&(viewRight|fax.MaySeeAll) != 0 {
			add(o, "")
		}
	}
	return recipients
}

// Neglected returns up to MaxNeglected unread, failed or stuck faxes not yet reported to a
// supervisor. It omits problems that arose after cutoff, and failed and received faxes older
// than horizon.
func (l *Ledger) Neglected(cutoff, horizon fax.Millis) (found []Neglected, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		open := func(n Neglected) bool {
			return Need(d.number(inCounts, needKey(n.ref()))) != n.Need && d.number(inCounts, viewerCountKey(n.ref())) == 0
		}
		for _, s := range []fax.State{fax.Queued, fax.Held, fax.Undone} {
			from := ""
			if s == fax.Undone {
				from = Place{horizon, ""}.at()
			}
			var w walk
			w.up(st, inQueue, queuePrefix(owner{}, s), from)
			for id, ok := w.next(); ok && len(found) < MaxNeglected; id, ok = w.next() {
				j, err := readIn[jobRecord](st, inJobs, id)
				if err != nil {
					return err
				}
				if j.Submitted >= cutoff {
					break
				}
				n := Neglected{j.ID, needOf(&j.Job)}
				if n.Need == 0 || j.State != s || needsSince(&j.Job) >= cutoff || !open(n) {
					continue
				}
				again := false
				if s == fax.Undone { // checked last, because it scans all the owner's later jobs
					if again, err = sentAgain(st, &j); err != nil {
						return err
					}
				}
				if !again {
					found = append(found, n)
				}
			}
		}
		var w walk
		w.down(st, inDrawers, drawerPrefix(owner{}), Place{cutoff, ""}.at())
		for id, ok := w.next(); ok && len(found) < MaxNeglected; id, ok = w.next() {
			f, err := readIn[receivedRecord](st, inReceived, id)
			if err != nil {
				return err
			}
			if f.At < horizon {
				break
			}
			if n := (Neglected{f.ID, NeedReader}); open(n) && f.Imported == "" && !d.has(inCounts, passedKey(n.ref())) {
				found = append(found, n)
			}
		}
		found = d.appendPassedUnread(found, cutoff, horizon)
		return d.fault
	})
	return found, err
}

// appendPassedUnread adds to the result of Neglected the faxes that were given to a department.
func (d *delta) appendPassedUnread(found []Neglected, cutoff, horizon fax.Millis) []Neglected {
	prefix, c := passedKey(refReceived), d.state.cursor(inCounts)
	for k, v := c.Seek([]byte(prefix)); hasPrefix(k, prefix) && len(found) < MaxNeglected; k, v = c.Next() {
		n, at := Neglected{string(k[len(prefix):]), NeedReader}, fax.Millis(numberOr0(v))
		if at < horizon || at >= cutoff || d.has(inCounts, needKey(n.ref())) {
			continue
		}
		if f := load[receivedRecord](d, inReceived, n.Fax); f != nil && f.stateIn(owner{}) == (trayState{}) && d.awaitsReader(f) {
			found = append(found, n)
		}
	}
	return found
}

// sentAgain reports whether the owner of a failed job has since sent or queued the same
// pages to the same number.
func sentAgain(st state, old *jobRecord) (bool, error) {
	for _, s := range states {
		if s == fax.Undone || s == fax.Cancelled {
			continue
		}
		var w walk
		for _, o := range traysOf([]owner{old.owner()}, trays[:]) {
			w.down(st, inQueue, queuePrefix(o, s), "")
		}
		for id, ok := w.next(); ok; id, ok = w.next() {
			j, err := readIn[jobRecord](st, inJobs, id)
			if err != nil {
				return false, err
			}
			if j.Submitted < old.Submitted {
				break
			}
			if j.Fax.Hash == old.Fax.Hash && sameGoal(&old.Job, &j.Job) {
				return true, nil
			}
		}
	}
	return false, nil
}
