package ledger

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// turnCursor moves a cursor with the time of its fax's reception or submission, as clients of release 0.6
// send it, to the time of the fax's turn, which is listed unless that is zero. It returns any other cursor unchanged.
func (b *openInbox) turnCursor(d *delta, cursor, listed fax.Place) fax.Place {
	// The record has the last turn of a fax that the client has finished since the previous page.
	switch f, j := load[receivedRecord](d, inReceived, cursor.ID), load[jobRecord](d, inJobs, cursor.ID); {
	case f != nil && f.At == cursor.At:
		for _, o := range f.owners() {
			if slices.Contains(b.lists, inboxList{o.prefix(), refReceived, dueSection}) {
				cursor.At = max(cursor.At, f.markOf(o).Turn.At)
			}
		}
	case j != nil && j.Submitted == cursor.At:
		cursor.At = max(cursor.At, j.Updated)
	default:
		return cursor
	}
	return cmp.Or(listed, cursor)
}

// moveCursor applies turnCursor to the query of b. The first turn of a fax has the time of its reception too,
// so a cursor that is known to end a page stays, even if its fax has got a new turn since.
func (l *Ledger) moveCursor(ctx context.Context, b *openInbox) error {
	if b.query.After == nil || slices.Contains(l.inboxes.pageEndsOf(b), *b.query.After) {
		return nil
	}
	cursor, listed := *b.query.After, fax.Place{}
	err := l.walkInbox(ctx, b, func(e *inboxEntry) {
		if e.place.ID == cursor.ID {
			listed = e.place
		}
	})
	return cmp.Or(err, inspect(l.view, func(d *delta) { b.query.After = new(b.turnCursor(d, cursor, listed)) }))
}

// maxPageEnds allows for retries, and for several programs that use one account.
const maxPageEnds = 32

func (x *inboxIndex) pageEndsOf(b *openInbox) []fax.Place {
	stored, _ := x.pageEnds.Load(b.viewer)
	ends, _ := stored.([]fax.Place)
	return ends
}

// notePageEnd records the place up to which b has been listed. It replaces an earlier place of the same fax.
func (x *inboxIndex) notePageEnd(b *openInbox) {
	x.mu.Lock()
	defer x.mu.Unlock()
	end := b.query.After.Or0()
	ends := append(filter(x.pageEndsOf(b), func(p fax.Place) bool { return p.ID != end.ID }), end)
	x.pageEnds.Store(b.viewer, ends[max(len(ends)-maxPageEnds, 0):])
}
