package ledger

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FileFax executes a fax.FilingRequest whose pages and values the desk has checked. It is idempotent.
type FileFax struct {
	FaxVersion `msgpack:",inline"`
	ID         string        `msgpack:"id"`
	Digest     string        `msgpack:"g"` // of the request, which a repeat must match
	Worker     Worker        `msgpack:"w"`
	Papers     []StoredPaper `msgpack:"ps"`
	LeftOut    []int         `msgpack:"o,omitempty"`
	Confirm    bool          `msgpack:"ok,omitempty"`
	By         string        `msgpack:"b"`
	Node       string        `msgpack:"d"`
	At         fax.Millis    `msgpack:"t"`
}

// StoredPaper is a fax.Paper whose pages are in the document store. A paper with the ID of the fax is the
// whole fax, and the only paper.
type StoredPaper struct {
	StoredPart  `msgpack:",inline"`
	Destination string           `msgpack:"x,omitempty"`
	Fields      []fax.FieldValue `msgpack:"v,omitempty"`
	Check       *PaperCheck      `msgpack:"pc,omitempty"` // if the destination has a lookup; since Revision10
}

// PaperCheck is the result of comparing the pages of a paper with the person for whom it is filed.
type PaperCheck struct {
	Person     string       `msgpack:"n"` // the full name
	Evidence   fax.Evidence `msgpack:"e"`
	Overridden bool         `msgpack:"o,omitempty"` // the filer has overridden a doubt
}

const maxFilings = 50 // of one fax, without those of its parts

func (c FileFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.Fax)
	if f == nil || len(c.Papers) == 0 {
		return nil, errNotFound("received fax", c.Fax)
	}
	if earlier, err := c.earlier(d); err != nil || earlier.ID != "" {
		return nil, err
	}
	v := d.viewOf(f, c.Worker)
	filings, err := c.plan(d, f)
	if err := cmp.Or(c.check(d, c.By), err); err != nil {
		return nil, err
	}
	if len(filter(v.mine, owner.isDepartment)) > 1 {
		return nil, ErrSeveralLists(f.ID, namesOfDepartments(d.existingDepartments(v.mine)))
	}
	finishes := c.coversAll(d, f)
	if c.Papers[0].ID != f.ID {
		if err := c.split(d, finishes); err != nil {
			return nil, err
		}
	}
	for i, p := range c.Papers {
		if err := c.file(d, p, filings[i], finishes && len(v.mine) > 0); err != nil {
			return nil, err
		}
	}
	t := d.timelineOf(refReceived + f.ID)
	t.Entries[len(t.Entries)-1].Digest, t.Undo = c.Digest, nil
	d.store(inAnswers, timelines+t.ref, t)
	d.noteTaskUser(c.Worker.Account)
	return nil, nil
}

// earlier returns the timeline entry of c, which is zero unless c is a repeat.
func (c FileFax) earlier(d *delta) (timelineEntry, error) {
	e := d.timelineOf(refReceived + c.Fax).entryOf(c.ID)
	if e.ID != "" && e.Digest != c.Digest {
		return e, fax.Errorf(fax.Conflict, "this request was already carried out with other pages or values; see the timeline of the fax")
	}
	return e, checkID("comment", c.ID)
}

// FilingsOf reports whether c was applied, and returns its filings, except those of deleted parts. It reads only
// c.Fax, c.ID and c.Digest.
func (l *Ledger) FilingsOf(c FileFax) (filings []fax.Filing, applied bool, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		e, err := c.earlier(d)
		filings, applied = d.filingsOf(c.Fax, e), e.ID != ""
		return cmp.Or(d.fault, err)
	})
	return filings, applied, err
}

// plan checks the destinations and what they already have, and returns the filing for each paper.
func (c FileFax) plan(d *delta, f *receivedRecord) ([]fax.Filing, error) {
	filings, batch := make([]fax.Filing, len(c.Papers)), d.batchOf(f)
	for i, p := range c.Papers {
		if p.Destination == "" {
			continue
		}
		r, err := d.filingDestination(p.Destination)
		if err != nil || !d.mayFile(c.Worker.Account, *r) {
			return nil, errNotFound("destination", p.Destination)
		}
		pages := f.inBatch(p.Pages)
		earlier := filter(batch.filedAmong(pages), func(x filedPages) bool { return x.Destination == r.Name })
		content := fmt.Sprintf("%d %q %d", pages, p.Fields, len(filter(earlier, filedPages.sure)))
		document := derivedID(cmp.Or(f.Batch, f.ID), r.Name, content)
		earlier = filter(earlier, func(x filedPages) bool { return x.Unsure != document }) // the receiver can recognize that one
		next := filingRecord{Filing: fax.Filing{Destination: r.Name, Fields: p.Fields}}
		earlier = append(earlier, d.straysElsewhere(f, pages, next)...)
		if len(earlier) > 0 && !c.Confirm {
			return nil, fax.Errorf(fax.Duplicate,
				"%s has already sent some of these pages to %s; if you file them again, the fax stays open for removing the first copy",
				d.personNames(earlier[0].By), earlier[0].Destination)
		}
		filings[i] = fax.Filing{
			ID:          hashedID(c.ID + p.ID),
			Document:    document,
			Fax:         p.ID,
			Destination: r.Name,
			Fields:      p.Fields,
			By:          c.By,
			At:          c.At,
			State:       fax.DeliveryPending,
			Surplus:     len(earlier) > 0,
			Evidence:    orZero(p.Check).Evidence,
		}
		d.nameCopies(&filings[i], f, earlier)
	}
	if f.MayBeFiled && !c.Confirm {
		return nil, fax.Errorf(fax.Duplicate,
			"this fax may have been filed before a restore or rollback; check the records system before you file it again")
	}
	return filings, nil
}

// coversAll reports whether every page of f is in a paper, is left out, or was filed there before.
func (c FileFax) coversAll(d *delta, f *receivedRecord) bool {
	covered := d.pagesFiled(f, func(x filedPages) bool {
		return x.sure() && slices.ContainsFunc(c.Papers, func(p StoredPaper) bool { return p.Destination == x.Destination })
	})
	covered = append(covered, c.LeftOut...)
	for _, p := range c.Papers {
		covered = append(covered, p.Pages...)
	}
	slices.Sort(covered)
	return len(slices.Compact(covered)) == f.Fax.Pages
}

// split makes the parts. If finishes is set, they replace the worker's task on the fax.
func (c FileFax) split(d *delta, finishes bool) error {
	split := SplitTask{ActOnTask: ActOnTask{
		FaxVersion: c.FaxVersion,
		ID:         c.ID,
		Action:     fax.ActionCopyPages,
		Worker:     c.Worker,
		Confirm:    c.Confirm,
		By:         c.By,
		Node:       c.Node,
		At:         c.At,
	}}
	if finishes {
		split.Action = fax.ActionSplit
	}
	for _, p := range c.Papers {
		split.Parts = append(split.Parts, p.StoredPart)
	}
	_, err := split.apply(d)
	return err
}

// file queues the fax of one paper.
func (c FileFax) file(d *delta, p StoredPaper, filing fax.Filing, endsTask bool) error {
	isPart, s := p.ID != c.Fax, stamp{c.By, c.Node, c.At}
	if isPart || p.Title != "" { // the title of a batch may name another patient
		_, err := TitleFax{Fax: p.ID, Title: p.Title, By: c.By, Node: c.Node, At: c.At}.apply(d)
		if err != nil || p.Destination == "" {
			return err
		}
	}
	f := load[receivedRecord](d, inReceived, p.ID)
	if f == nil || len(f.Filings) >= maxFilings {
		return fax.Errorf(fax.TooLarge, "a fax can be filed at most %d times", maxFilings)
	}
	v := d.viewOf(f, c.Worker)
	if isPart {
		v.mine = cabinetsOf(v.turns)
	}
	r := filingRecord{
		Filing:   filing,
		Person:   orZero(p.Check).Person,
		Worker:   c.Worker,
		Filer:    v.self,
		From:     v.origins(),
		EndsTask: endsTask,
	}
	f.Filings, f.MayBeFiled = append(f.Filings, r), false
	v.handToDestination(r)
	d.updateFiled(f, r, s)
	d.hastenReading(f.ID)
	event := f.event(fax.EventReceived, c.Node, c.At)
	d.queueDelivery(fax.Delivery{ID: r.ID, Event: event, Target: filingTarget(r.Destination), Node: c.Node})
	d.extend(d.timelineOf(refReceived+f.ID), timelineEntry{ID: c.ID, Action: fax.ActionFile, By: c.By, At: c.At, Filing: r.ID}, nil)
	if orZero(p.Check).Overridden {
		d.record(s.entry(string(fax.ActionOverrideDoubt), f.ID, r.Destination))
	}
	d.record(s.entry(string(fax.ActionFile), f.ID, r.Destination))
	return nil
}
