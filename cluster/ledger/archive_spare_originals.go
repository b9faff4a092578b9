package ledger

import (
	"cmp"
	"context"
	"slices"
)

// SplitSpare divides documents into the spare originals and the rest. A spare original is referenced
// only as a sender's file of jobs that have their pages, so no fax depends on it.
//
// SplitSpare reads the jobs, roughly newest first, until it has decided on every document.
// After an error, rest may include spare originals.
func (l *Ledger) SplitSpare(ctx context.Context, hashes []string) (spare, rest []string, err error) {
	// undecided holds the jobs found so far that can do without each document.
	undecided, isSpare := make(map[string][]string, len(hashes)), map[string]bool{}
	for _, hash := range hashes {
		undecided[hash] = nil
	}
	examine := func(d *delta, j jobRecord) {
		delete(undecided, j.Fax.Hash)
		for _, doc := range j.Sources() {
			jobs, open := undecided[doc.Hash]
			if !open || j.Fax.Hash == "" || len(jobs) > 0 && jobs[len(jobs)-1] == j.ID {
				continue
			}
			undecided[doc.Hash] = append(jobs, j.ID)
			if len(jobs)+1 == int(d.number(inCounts, refCountKey(doc.Hash))) {
				// A job that was deleted since an earlier batch would hide another reference.
				isSpare[doc.Hash] = !slices.ContainsFunc(jobs, func(id string) bool { return !d.has(inJobs, id) })
				delete(undecided, doc.Hash)
			}
		}
	}
	for before := "\xff"; before != "" && len(undecided) > 0 && err == nil; {
		err = l.view(func(st state) error {
			d, c := newDelta(st, 0), st.cursor(inJobs)
			k, v := c.Before([]byte(before))
			before = ""
			for n := 0; k != nil && n < iterateBatch; k, v = c.Prev() {
				var j jobRecord
				if err := unmarshal(v, &j); err != nil {
					return damaged(inJobs, string(k), err)
				}
				examine(d, j)
				before, n = string(k), n+1
			}
			return cmp.Or(d.fault, ctx.Err())
		})
	}
	for _, hash := range hashes {
		if isSpare[hash] {
			spare = append(spare, hash)
		} else {
			rest = append(rest, hash)
		}
	}
	return spare, rest, err
}
