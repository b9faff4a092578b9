package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SplitTask is an ActOnTask that makes new faxes of some pages. Each gets the caller's task. With
// fax.ActionSend, the action and its comment apply to them instead of the original.
type SplitTask struct {
	ActOnTask `msgpack:",inline"`
	Parts     []StoredPart `msgpack:"ps"`
}

// StoredPart is a fax.Part whose pages are in the document store.
type StoredPart struct {
	fax.Part `msgpack:",inline"`
	Document fax.Document `msgpack:"d"`
}

func (c SplitTask) apply(d *delta) (*fax.Job, error) {
	if c.Action != fax.ActionSend {
		return nil, c.run(d, c.Parts)
	}
	copying, sending := c.ActOnTask, c.ActOnTask
	copying.Action, copying.Intent, copying.Text = fax.ActionCopyPages, "", ""
	err := copying.run(d, c.Parts)
	for i := 0; i < len(c.Parts) && err == nil; i++ {
		sending.FaxVersion = FaxVersion{Fax: c.Parts[i].ID}
		err = sending.run(d, nil)
	}
	return nil, err
}

func (x receivedAction) split() error {
	for _, e := range x.timeline.Entries {
		if x.Action == fax.ActionSplit && e.Action == fax.ActionSplit && !e.Undone && !x.Confirm {
			return fax.Errorf(fax.Duplicate, "%s has already split this fax", x.d.personNames(e.By))
		}
	}
	tasks := filter(x.v.turns, func(t turnMark) bool { return containsOwner(x.v.mine, t.Owner) })
	if len(tasks) == 0 {
		for _, o := range filter(x.v.origins(), x.v.has) {
			tasks = append(tasks, turnMark{Owner: o, Turn: fax.Turn{At: x.At, Reason: fax.TurnReceived}})
		}
	}
	for _, p := range x.parts {
		if err := x.makePart(p, tasks); err != nil {
			return err
		}
		x.entry.Parts = append(x.entry.Parts, p.ID)
	}
	if x.Action != fax.ActionSplit || x.v.mayBeRemoval() {
		return nil
	}
	if len(tasks) > 0 { // somebody outside the fax's homes leaves their work as it is
		x.v.release(x.v.mine...)
		x.v.store()
	}
	if x.v.SeesAll {
		doneInOverview.move(x.d, x.Fax)
	}
	return nil
}

// makePart makes a fax with the given tasks. Without any, it is open for all recipients of the original.
func (x receivedAction) makePart(p StoredPart, tasks []turnMark) error {
	c := SplitFax{Fax: x.Fax, Pages: p.Pages, Part: p.ID, Document: p.Document, By: x.By, Node: x.Node, At: x.At}
	if _, err := c.apply(x.d); err != nil {
		return err
	}
	part := load[receivedRecord](x.d, inReceived, p.ID)
	if part != nil && len(tasks) > 0 {
		g := taskGraph{attendance: x.v.attendance, f: part, isNew: true, turns: tasks, links: x.v.linksAbove(cabinetsOf(tasks)...)}
		slices.Reverse(g.links)
		g.store()
	}
	if x.v.hasAnswer(x.timeline) {
		t := x.d.timelineOf(refReceived + p.ID)
		t.Answered = true
		x.d.store(inAnswers, timelines+t.ref, t)
	}
	if p.Title == "" && x.Action != fax.ActionSplit {
		return nil
	}
	// Before Revision9, SplitFax has copied the title of the batch.
	_, err := TitleFax{Fax: p.ID, Title: p.Title, By: x.By, Node: x.Node, At: x.At}.apply(x.d)
	return err
}
