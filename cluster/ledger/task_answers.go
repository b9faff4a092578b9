package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// HasPendingAnswer reports whether the worker was asked about a received fax, and an answer has yet to reach
// an asker. MoveFaxes would close the asker's cabinet, so such a task must be ended by ActOnTask.
func (l *Ledger) HasPendingAnswer(id string, w Worker) (bool, error) {
	return query(l.view, func(d *delta) bool {
		f := load[receivedRecord](d, inReceived, id)
		if f == nil || len(f.Handovers) == 0 {
			return false
		}
		v, t := d.viewOf(f, w), d.timelineOf(refReceived+id)
		questions := v.questionsTo(v.mine...)
		if len(v.returnsOf(questions)) == 0 && !slices.ContainsFunc(questions, v.askerIsAbsent) {
			return false
		}
		return slices.ContainsFunc(v.linksAbove(v.mine...), func(l taskLink) bool { return l.asks() || !l.taken() && v.isAnswered(l, t) })
	})
}

// isAnswered reports whether somebody who was asked has commented since the question l, or since the fax last
// returned to its asker.
func (g *taskGraph) isAnswered(l taskLink, t *timeline) bool {
	comments := g.d.commentsOf(t.ref)
	for _, e := range slices.Backward(t.Entries) {
		asks := fax.Names(e.To, l.to.Name) && !e.Asked && !e.isBy(l.to.Name)
		returns := fax.Names(e.To, l.from.label()) || e.Action == fax.ActionReply && len(e.To) == 0 // the latter is a CommentFax
		answers := func(c commentRecord) bool {
			return c.ID == e.ID && !c.Withdrawn && (e.Asked || g.f.actsFor(c.Account, l.to))
		}
		switch {
		case e.Undone:
		case asks, returns:
			return false
		case slices.ContainsFunc(comments, answers):
			return true
		}
	}
	return t.Answered
}

// askerIsAbsent reports whether the author of the question l can no longer act.
func (g *taskGraph) askerIsAbsent(l taskLink) bool { return g.absent(l.asker) }

// keepOrphanedAnswer keeps Done from hiding an answer that cannot return. If the answer has returned on an island,
// Done is refused at the merge. If its asker is absent, the fax no longer counts as done for absent recipients.
func (x receivedAction) keepOrphanedAnswer(questions []taskLink) error {
	if !x.d.usesRevision9() || len(questions) == 0 || !x.answers && !x.v.hasAnswer(x.timeline) {
		return nil
	}
	returns := len(x.v.returnsOf(questions)) > 0
	returnedOnIsland := (returns || x.d.merging()) && x.d.saw("asker", x.Fax)
	switch {
	case returns:
	case returnedOnIsland:
		return errNotPossible()
	case slices.ContainsFunc(questions, x.v.askerIsAbsent):
		x.v.f.Successors = nil
	}
	return nil
}
