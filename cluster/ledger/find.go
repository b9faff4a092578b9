package ledger

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// A list that is searched is named by its prefix in inDrawers or inQueue. So a search sees
// exactly the faxes that the list has.

// searchTime bounds a search. Only one through many millions of faxes comes near it.
const searchTime = 30 * time.Second

// FindReceived returns the received faxes of a cabinet that fit, the newest first. The
// zero Cabinet is what p.Viewer sees, as ReceivedSeen lists it.
func (l *Ledger) FindReceived(ctx context.Context, c Cabinet, p Page, q search.Query) (faxes []fax.ReceivedFax, err error) {
	lists := func(st state) (names []string, err error) {
		owners := []owner{{}}
		switch {
		case c.Department != "":
			owners[0], err = departmentIn(st, c.Department)
		case !c.All:
			owners, err = seenBy(st, p.Viewer)
		}
		for _, o := range owners {
			names = append(names, drawerPrefix(o))
		}
		return names, err
	}
	err = l.find(ctx, lists, p, q, func(st state, ids idSource) (err error) {
		faxes, err = receivedAmong(st, ids, p)
		return err
	})
	return faxes, err
}

// FindJobs returns the jobs that the filter chooses and that fit, always the newest first.
func (l *Ledger) FindJobs(ctx context.Context, f JobFilter, q search.Query) (jobs []fax.Job, err error) {
	p := Page{After: fax.Place{At: f.After.Submitted, ID: f.After.ID}, Since: f.Since, Limit: f.Limit}
	err = l.find(ctx, f.lists, p, q, func(st state, ids idSource) (err error) {
		jobs, err = f.among(st, ids)
		return err
	})
	return jobs, err
}

// find gives the ids of a page of faxes that fit to read. No transaction is open while it
// searches. If a fax has left the lists meanwhile, it searches again: the fax may not be
// shown, and a page without it would look like the last one.
func (l *Ledger) find(ctx context.Context, lists func(state) ([]string, error), p Page, q search.Query, read func(state, idSource) error) error {
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	span := search.Span{From: fax.Place{At: p.Since}, Before: p.After}
	if p.After == (fax.Place{}) {
		span.Before = search.End
	}
	var names []string
	err := l.view(func(st state) (err error) {
		names, err = lists(st)
		return err
	})
	for again := true; again && err == nil; {
		var found []fax.Place
		if found, err = l.cards.Find(ctx, names, q, span, listLimit(p.Limit)); err != nil {
			break
		}
		err = l.view(func(st state) (err error) {
			if names, err = lists(st); err != nil {
				return err
			}
			if again = slices.ContainsFunc(found, func(at fax.Place) bool { return !inLists(st, names, at) }); again {
				return nil
			}
			return read(st, idsOf(found))
		})
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fax.Errorf(fax.Busy, "there are too many faxes to search them all at once; choose the days in which to search")
	}
	return err
}

func inLists(st state, lists []string, at fax.Place) bool {
	return slices.ContainsFunc(lists, func(list string) bool { return st.has(bucketOf(list), list+Place{at.At, at.ID}.at()) })
}

func idsOf(places []fax.Place) idSource {
	return func() (id string, ok bool) {
		if ok = len(places) > 0; ok {
			id, places = places[0].ID, places[1:]
		}
		return id, ok
	}
}

// ownerLength is that of the owner's prefix with which a key or a list begins.
func ownerLength(key string) int { return strings.IndexByte(key, 0) + 1 + 8 }

// bucketOf is where a list is: one of jobs has a state after its owner.
func bucketOf(list string) bucket {
	if list[ownerLength(list)] == 0 {
		return inDrawers
	}
	return inQueue
}

// splitKey reads what drawerKey and queueKey write.
func splitKey(key string) (list string, at fax.Place) {
	n := ownerLength(key)
	n += strings.IndexByte(key[n:], 0) + 1
	return key[:n], fax.Place{At: fax.Millis(binary.BigEndian.Uint64([]byte(key[n : n+8]))), ID: key[n+8:]}
}

// reworded notes that a fax is found by other searches now, in all lists that have it.
func (d *draft) reworded(ref string) {
	id := ref[1:]
	if strings.HasPrefix(ref, refJob) {
		if j := load[jobRecord](d, inJobs, id); j != nil {
			for _, o := range j.filed() {
				d.state.seen.note(inQueue, []byte(queueKey(o, j.State, j.Submitted, id)), nil)
			}
		}
	} else if f := load[receivedRecord](d, inReceived, id); f != nil {
		for _, o := range f.lies().in {
			d.state.seen.note(inDrawers, []byte(drawerKey(o, f.At, id)), nil)
		}
	}
}

// readCards is the source of the index.
func (l *Ledger) readCards(list string, s search.Span, limit int) (faxes []search.Fax, err error) {
	err = l.view(func(st state) error {
		in := bucketOf(list)
		var w walk
		w.down(st, in, list, Place{s.Before.At, s.Before.ID}.at())
		for ; w[0].rest != "" && len(faxes) < limit; w.next() {
			_, at := splitKey(list + w[0].rest) // under a tail the record may have another time
			if search.Compare(at, s.From) < 0 {
				break
			}
			f, err := cardOf(st, in, at.ID)
			if err != nil {
				return err
			}
			f.Place = at
			faxes = append(faxes, f)
		}
		return nil
	})
	return faxes, err
}

// cardOf is what a fax of a list is found by.
func cardOf(st state, in bucket, id string) (f search.Fax, err error) {
	ref := refJob + id
	if in == inDrawers {
		r, err := readIn[receivedRecord](st, inReceived, id)
		if err != nil {
			return f, err
		}
		ref = refReceived + id
		f = search.Fax{Number: sender(r.ReceivedFax), Numbers: []string{r.Caller, r.Remote}, Texts: []string{r.Name}, Unassigned: len(r.Assigned)+len(r.Departments) == 0}
	} else {
		j, err := readIn[jobRecord](st, inJobs, id)
		if err != nil {
			return f, err
		}
		f = search.Fax{Number: j.Called(), Numbers: []string{j.Number}, Texts: []string{j.Title}}
		if j.Last != nil {
			f.Numbers = append(f.Numbers, j.Last.Remote)
		}
	}
	err = each(st, inComments, ref+"\x00", func(c commentRecord) bool {
		f.Texts = append(f.Texts, c.By, c.Text)
		return true
	})
	return f, err
}
