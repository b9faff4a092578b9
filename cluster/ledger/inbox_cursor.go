package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// turnCursor moves a cursor with the time of its fax's reception or submission, as clients of release 0.6
// send it, to the time of the fax's turn. It returns any other cursor unchanged.
func (b *openInbox) turnCursor(d *delta, cursor fax.Place) fax.Place {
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
	for _, e := range b.entries {
		if e.place.ID == cursor.ID {
			return e.place
		}
	}
	return cursor
}
