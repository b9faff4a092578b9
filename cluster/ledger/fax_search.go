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

// A searchable list is identified by its key prefix in inDrawers or inQueue, so a search
// covers exactly the faxes in that list.

// searchTimeout limits a search. Only a search of many millions of faxes approaches it.
const searchTimeout = 30 * time.Second

// preloadFaxes is the smallest fax list that PreloadSearch indexes. Indexing a shorter one does
// not delay a search noticeably.
const preloadFaxes = 20_000

// PreloadSearch indexes the long fax lists, so that the first search of them is fast.
func (l *Ledger) PreloadSearch(ctx context.Context) {
	lists, err := l.longLists(preloadFaxes)
	for i := 0; i < len(lists) && err == nil; i++ {
		err = l.searchIndex.Preload(ctx, lists[i])
	}
	if err != nil && ctx.Err() == nil {
		l.log.Warn("cannot load the search index; the first search of a large drawer will be slow", "err", err)
	}
}

// longLists returns the fax lists whose drawers hold at least n faxes, received ones first. The
// lists of all faxes, which few users may search, follow those of accounts and departments.
func (l *Ledger) longLists(n uint64) (lists []string, err error) {
	err = l.view(func(st state) error {
		for _, in := range []bucket{inDrawers, inQueue} {
			var ofAll []string
			c := st.cursor(in)
			for k, _ := c.Seek(nil); k != nil; {
				list, _ := splitKey(string(k))
				drawer := fax.Received
				if in == inQueue {
					drawer = stateOf(list).Drawer()
				}
				count := list[:ownerLength(list)] + string(drawer) + "\x00" // as in countKey
				if drawer != fax.Pending && numberOr0(st.get(inCounts, []byte(count))) >= n {
					if strings.HasPrefix(list, owner{}.prefix()) {
						ofAll = append(ofAll, list)
					} else {
						lists = append(lists, list)
					}
				}
				k, _ = c.Seek([]byte(list[:len(list)-1] + "\x01")) // the next list
			}
			lists = append(lists, ofAll...)
		}
		return nil
	})
	return lists, err
}

// FindReceived returns the received faxes in the mailbox c that match q, newest first. If c is
// zero, it searches the faxes visible to p.Viewer.
func (l *Ledger) FindReceived(ctx context.Context, c Cabinet, p Page, q search.Query) (faxes []fax.ReceivedFax, err error) {
	return l.receivedIn(ctx, p, &q, func(st state) ([]owner, error) {
		if c == (Cabinet{}) {
			return visibleOwners(st, p.Viewer)
		}
		return ownersOf(st, []Cabinet{c}, p.Viewer)
	})
}

// ReceivedInCabinets returns the received faxes in the cabinets, newest first. A zero Cabinet
// holds only the faxes assigned to p.Viewer. If q is not nil, the faxes must match it.
func (l *Ledger) ReceivedInCabinets(ctx context.Context, cabinets []Cabinet, p Page, q *search.Query) ([]fax.ReceivedFax, error) {
	return l.receivedIn(ctx, p, q, func(st state) ([]owner, error) { return ownersOf(st, cabinets, p.Viewer) })
}

func ownersOf(st state, cabinets []Cabinet, account string) (owners []owner, err error) {
	owners = make([]owner, len(cabinets))
	for i, c := range cabinets {
		switch {
		case c.Department != "":
			owners[i], err = departmentIn(st, c.Department)
		case !c.All:
			owners[i], err = ownerIn(st, account)
		}
		if err != nil {
			return nil, err
		}
	}
	return owners, nil
}

// receivedIn returns the received faxes of the cabinets that readOwners selects. q may be nil.
func (l *Ledger) receivedIn(ctx context.Context, p Page, q *search.Query, readOwners func(state) ([]owner, error)) (faxes []fax.ReceivedFax, err error) {
	if q == nil {
		err = l.view(func(st state) error {
			owners, err := readOwners(st)
			if err == nil {
				faxes, err = receivedOf(st, owners, p)
			}
			return err
		})
		return faxes, err
	}
	var lists []owner
	prefixes := func(st state) (names []string, err error) {
		owners, err := readOwners(st)
		lists = receivedLists(owners, p.Trays)
		for _, o := range lists {
			names = append(names, drawerPrefix(o))
		}
		return names, err
	}
	err = l.find(ctx, prefixes, p, *q, func(st state, ids idSource) (err error) {
		faxes, err = receivedAmong(st, ids, lists, p)
		return err
	})
	if err == nil && q.Unassigned() && containsOwner(lists, owner{}) {
		return l.withAbandoned(ctx, faxes, p, *q)
	}
	return faxes, err
}

// FindJobs returns the jobs that match both f and q, always newest first.
func (l *Ledger) FindJobs(ctx context.Context, f JobFilter, q search.Query) (jobs []fax.Job, err error) {
	p := Page{After: fax.Place{At: f.After.Submitted, ID: f.After.ID}, Since: f.Since, Limit: f.Limit}
	err = l.find(ctx, f.lists, p, q, func(st state, ids idSource) (err error) {
		jobs, err = f.among(st, ids)
		return err
	})
	return jobs, err
}

// find searches the given fax lists and passes one page of matching ids to readPage. If a
// match is moved or deleted meanwhile, find starts again, because a short page would look like
// the end of the results.
func (l *Ledger) find(ctx context.Context, lists func(state) ([]string, error), p Page, q search.Query, readPage func(state, idSource) error) error {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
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
		if found, err = l.searchIndex.Find(ctx, names, q, span, listLimit(p.Limit)); err != nil {
			break
		}
		err = l.view(func(st state) (err error) {
			if names, err = lists(st); err != nil {
				return err
			}
			if again = slices.ContainsFunc(found, func(at fax.Place) bool { return !inLists(st, names, at) }); again {
				return nil
			}
			return readPage(st, idsOf(found))
		})
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fax.Errorf(fax.Busy, "search timed out: too many faxes; narrow the date range")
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

func ownerLength(key string) int { return strings.IndexByte(key, 0) + 1 + 8 }

// stateOf returns the job state in the key prefix of a list in inQueue.
func stateOf(list string) fax.State { return fax.State(list[ownerLength(list) : len(list)-1]) }

// bucketOf returns the bucket that holds a fax list, given the list's key prefix: inQueue
// for jobs, whose prefix includes a job state, and inDrawers for received faxes.
func bucketOf(list string) bucket {
	if list[ownerLength(list)] == 0 {
		return inDrawers
	}
	return inQueue
}

// splitKey splits a fax list's index key into the list's prefix and the fax's position.
func splitKey(key string) (list string, at fax.Place) {
	n := ownerLength(key)
	n += strings.IndexByte(key[n:], 0) + 1
	return key[:n], fax.Place{At: fax.Millis(binary.BigEndian.Uint64([]byte(key[n : n+8]))), ID: key[n+8:]}
}

// reindex marks a fax's searchable text as changed in all lists that contain it.
func (d *delta) reindex(ref string) {
	id := ref[1:]
	if strings.HasPrefix(ref, refJob) {
		if j := load[jobRecord](d, inJobs, id); j != nil {
			for _, o := range j.lists() {
				d.state.seen.note(inQueue, []byte(queueKey(o, j.State, j.Submitted, id)), nil)
			}
		}
	} else if f := load[receivedRecord](d, inReceived, id); f != nil {
		for _, o := range f.location().in {
			d.state.seen.note(inDrawers, []byte(drawerKey(o, f.At, id)), nil)
		}
	}
}

// readSearchEntries reads the faxes under a list's key prefix for the search index.
func (l *Ledger) readSearchEntries(list string, s search.Span, limit int) (faxes []search.Fax, err error) {
	err = l.view(func(st state) error {
		in := bucketOf(list)
		summarized := st.Overlay() == nil && summariesValid(st) // an island does not update summaries
		faxes = make([]search.Fax, 0, limit)
		var arena strings.Builder // holds the ids and summaries, to save allocations
		keep := func(b []byte) string {
			if arena.Cap()-arena.Len() < len(b) {
				arena.Reset()
				arena.Grow(max(len(b), 16<<10))
			}
			arena.Write(b)
			return arena.String()[arena.Len()-len(b):]
		}
		c := st.cursor(in)
		for k, summary := c.Before([]byte(list + Place{s.Before.At, s.Before.ID}.at())); hasPrefix(k, list) && len(faxes) < limit; k, summary = c.Prev() {
			// With an overlay, the record's time may differ from the key's.
			at := fax.Place{At: fax.Millis(binary.BigEndian.Uint64(k[len(list):])), ID: keep(k[len(list)+8:])}
			if search.Compare(at, s.From) < 0 {
				break
			}
			var f search.Fax
			if summarized && len(summary) > 0 {
				f.Summary = keep(summary)
			} else if f, err = searchEntry(st, in, at.ID); err != nil {
				return err
			}
			f.Place = at
			faxes = append(faxes, f)
		}
		return nil
	})
	return faxes, err
}

func textKeyOf(reading *fax.Document) search.TextKey {
	if reading == nil {
		return 0
	}
	return search.TextKeyOf(reading.Hash)
}

func searchEntry(st state, in bucket, id string) (f search.Fax, err error) {
	ref := refJob + id
	if in == inDrawers {
		r, err := readIn[receivedRecord](st, inReceived, id)
		if err != nil {
			return f, err
		}
		ref = refReceived + id
		f = search.Fax{Number: sender(r.ReceivedFax), Numbers: []string{r.Caller, r.Remote}, Texts: []string{r.Name}, Unassigned: len(r.Assigned)+len(r.Departments) == 0}
		if r.Title != "" {
			f.Texts = append(f.Texts, r.Title)
		}
		f.Texts, f.Text = append(f.Texts, r.Labels...), textKeyOf(r.Reading)
	} else {
		j, err := readIn[jobRecord](st, inJobs, id)
		if err != nil {
			return f, err
		}
		f = search.Fax{Number: j.Called(), Numbers: []string{j.Number}, Texts: append([]string{j.Title}, j.Labels...), Text: textKeyOf(j.Reading)}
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
