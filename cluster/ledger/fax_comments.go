package ledger

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// CommentFax adds a comment to a received fax or a job and is idempotent. It notifies the
// fax's recipients or the job's owner, and earlier commenters.
type CommentFax struct {
	Fax     string      `msgpack:"f"`
	Comment fax.Comment `msgpack:"c"`
	Account string      `msgpack:"a"` // the author; Comment.By may name one of its API tokens
	Node    string      `msgpack:"d"`

	inTask bool // the comment belongs to an ActOnTask, which decides where the fax goes
	isNote bool // that ActOnTask does not move the fax
}

// maxCommentsWithAnswers replaces fax.MaxComments for an answer, so that a long discussion cannot keep a
// fax with somebody who was asked.
const maxCommentsWithAnswers = fax.MaxComments + 50

// PutComment is like CommentFax, but keeps the text out of the activity record. It notifies
// an earlier commenter only if the Still field lists that account.
type PutComment struct {
	CommentFax `msgpack:",inline"`
	Still      []string `msgpack:"s,omitempty"` // accounts that may still see the fax
}

func (c PutComment) apply(d *delta) (*fax.Job, error) {
	return nil, c.put(d, "", func(o owner) bool { return fax.Names(c.Still, o.Name) })
}

// commentRecord is the stored form of a comment.
type commentRecord struct {
	fax.Comment `msgpack:",inline"`
	Account     owner `msgpack:"a"`
}

func commentKey(ref string, n uint64) string { return ref + "\x00" + number64(n) }

func (c CommentFax) apply(d *delta) (*fax.Job, error) {
	return nil, c.put(d, clip(c.Comment.Text, maxDetail), func(owner) bool { return true })
}

// put stores the comment. Of the earlier commenters, it notifies only those that pass
// hasAccess.
func (c CommentFax) put(d *delta, detail string, hasAccess func(owner) bool) error {
	if err := checkID("comment", c.Comment.ID); err != nil {
		return err
	}
	text := c.Comment.Text
	if strings.TrimSpace(text) == "" || len(text) > fax.MaxComment || !utf8.ValidString(text) {
		return fax.RewordedErrorf(fax.Invalid, "a comment must be valid UTF-8 of 1 to %d bytes", fax.MaxComment)
	}
	p, ok := d.locate(c.Fax)
	if !ok {
		return fax.Errorf(fax.NotFound, "there is no fax %.80q", c.Fax)
	}
	var told []owner
	n := uint64(0)
	for _, key := range d.keys(inComments, p.ref+"\x00") {
		r := load[commentRecord](d, inComments, key)
		if r == nil {
			return d.fault
		}
		if r.ID == c.Comment.ID {
			return nil
		}
		n++
		if hasAccess(r.Account) {
			told = append(told, r.Account)
		}
	}
	if n >= maxCommentsWithAnswers || n >= fax.MaxComments && !c.isAnswer(d) {
		return fax.Errorf(fax.TooLarge, "there are %d comments on the fax %s already, which is the limit", n, c.Fax)
	}
	author := d.actor(c.Account)
	d.store(inComments, commentKey(p.ref, n+1), commentRecord{c.Comment, author})
	d.reindex(p.ref)
	d.noteDepartments(p)
	d.record(fax.Activity{At: c.Comment.At, Who: who(c.Comment.By, c.Node), Node: c.Node, What: "comment", Object: c.Fax, Detail: detail})
	if !c.inTask {
		c.moveFax(d, p.ref, author)
	}
	e := fax.Event{Kind: fax.EventComment, Fax: c.Fax, Node: c.Node, At: c.Comment.At, Text: eventText(c.Comment)}
	d.notifyWebhooks(e, d.departmentsOfFax(c.Fax))
	for _, o := range d.concerned(c.Fax, told) {
		if !o.is(author) {
			d.notify(o, e)
		}
	}
	return nil
}

// eventText returns the text of the event that announces c.
func eventText(c fax.Comment) string { return clip(c.By+": "+c.Text, fax.MaxReason) }

// currentEvent returns e without the text of a comment that has since been withdrawn, or deleted with its fax.
func (d *delta) currentEvent(e fax.Event) fax.Event {
	if e.Kind != fax.EventComment {
		return e
	}
	p, exists := d.locate(e.Fax)
	if exists && slices.ContainsFunc(d.commentsOf(p.ref), func(c commentRecord) bool { return eventText(c.Comment) == e.Text }) {
		return e
	}
	return e.WithoutComment(withdrawnText)
}

// CurrentEvent returns a stored event as it may be shown now; see currentEvent.
func (l *Ledger) CurrentEvent(e fax.Event) (fax.Event, error) {
	return query(l.view, func(d *delta) fax.Event { return d.currentEvent(e) })
}

// isAnswer reports whether the author holds a question about the fax, and c is more than a note.
func (c CommentFax) isAnswer(d *delta) bool {
	f := load[receivedRecord](d, inReceived, c.Fax)
	if f == nil || c.isNote || !d.usesRevision9() {
		return false
	}
	v := d.viewOf(f, Worker{Account: c.Account})
	return len(v.questionsTo(v.mine...)) > 0
}

// moveFax applies a plain comment to the tasks. It is a reply only from somebody who was asked.
func (c CommentFax) moveFax(d *delta, ref string, author owner) {
	e := timelineEntry{ID: c.Comment.ID, Action: fax.ActionNote, By: c.Comment.By, At: c.Comment.At}
	if givers := d.bringBack(c.Fax, author, fax.TurnAnswered, stamp{e.By, c.Node, e.At}); len(givers) > 0 {
		e.Action, e.Asked = fax.ActionReply, true
	}
	if d.usesRevision8() {
		t := d.timelineOf(ref)
		d.wake(t, e.At)
		d.extend(t, e, nil)
	}
}

// commentsOf returns the comments on the fax ref, oldest first.
func (d *delta) commentsOf(ref string) (comments []commentRecord) {
	for _, key := range d.keys(inComments, ref+"\x00") {
		comments = append(comments, orZero(load[commentRecord](d, inComments, key)))
	}
	return comments
}

// concerned returns the distinct accounts to notify about a fax: its recipients or owner, plus
// extra.
func (d *delta) concerned(id string, extra []owner) (all []owner) {
	add := func(o owner) {
		if !slices.ContainsFunc(all, o.is) {
			all = append(all, o)
		}
	}
	if f := load[receivedRecord](d, inReceived, id); f != nil {
		f.indexOf("")
		for i, name := range f.Assigned {
			add(owner{name, f.Born[i]})
		}
		for i, name := range f.Departments {
			if r := load[departmentRecord](d, inDepartments, fax.Fold(name)); r != nil && r.Born == f.DepBorn[i] {
				for _, m := range r.People {
					add(m.Account)
				}
			}
		}
	} else if j := load[jobRecord](d, inJobs, id); j != nil {
		add(j.owner())
	}
	for _, o := range extra {
		add(o)
	}
	return all
}

// Commenters returns the distinct existing accounts that have commented on a fax.
func (l *Ledger) Commenters(id string) (accounts []string, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		p, ok := d.locate(id)
		if !ok {
			return errNotFound("fax", id)
		}
		records, err := scan[commentRecord](st, inComments, p.ref+"\x00", maxCommentsWithAnswers)
		for _, r := range records {
			if d.owner(r.Account.Name).is(r.Account) && !fax.Names(accounts, r.Account.Name) {
				accounts = append(accounts, r.Account.Name)
			}
		}
		return err
	})
	return accounts, err
}

// Comments returns the comments on a fax, oldest first.
func (l *Ledger) Comments(id string) (comments []fax.Comment, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		p, ok := d.locate(id)
		if !ok {
			return errNotFound("fax", id)
		}
		comments, err = commentsOn(st, p.ref)
		return err
	})
	return comments, err
}

// CommentsOn is Comments for a fax that has been listed. It does not read the fax again.
func (l *Ledger) CommentsOn(item fax.Item) (comments []fax.Comment, err error) {
	kind := refJob
	if item.Received != nil {
		kind = refReceived
	}
	err = l.view(func(st state) error {
		comments, err = commentsOn(st, kind+item.Place().ID)
		return err
	})
	return comments, err
}

func commentsOn(st state, ref string) (comments []fax.Comment, err error) {
	records, err := scan[commentRecord](st, inComments, ref+"\x00", maxCommentsWithAnswers)
	for _, r := range records {
		comments = append(comments, r.Comment)
	}
	return comments, err
}
