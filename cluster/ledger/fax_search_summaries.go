package ledger

import (
	"bytes"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// The values in inDrawers and inQueue hold each fax's search.Summarize text, so that the
// search index loads a list in one sequential read. Summaries are derived data: commands
// never read them, and a key without one is searched through its fax's record. Pending jobs
// have none, because they change often.
//
// Earlier releases apply entries without updating summaries. Summaries are therefore valid
// only while keySummarized equals the applied index.

// summariesPerTx limits the memory that rebuildSummaries uses.
const summariesPerTx = 20_000

// summariesValid reports whether the faxes' stored search texts (summaries) are up to date.
func summariesValid(st state) bool {
	return numberOr0(st.committed(inMeta, []byte(keySummarized))) == numberOr0(st.committed(inMeta, []byte(keyApplied)))
}

// summarize stores each fax's search text (summary) under the given keys of the fax list
// buckets, inDrawers and inQueue. It skips deleted keys and pending jobs.
func summarize(st state, keys []string) error {
	written := map[string][]byte{} // by fax id; a fax is in several lists
	for _, key := range keys {
		list, at := splitKey(key)
		in := bucketOf(list)
		if in == inQueue && !stateOf(list).Ended() {
			continue
		}
		old := st.get(in, []byte(key))
		if old == nil {
			continue
		}
		summary, ok := written[string(in)+at.ID]
		if !ok {
			summary = []byte{} // if the record is unreadable, searches report that
			if f, err := searchEntry(st, in, at.ID); err == nil {
				summary = []byte(search.Summarize(f))
			}
			written[string(in)+at.ID] = summary
		}
		if !bytes.Equal(old, summary) {
			if err := st.put(in, []byte(key), summary); err != nil {
				return err
			}
		}
	}
	return nil
}

// updateSummaries refreshes the search texts (summaries) under the fax list keys in touched,
// and marks all summaries as current at the given log index. It does nothing if they were
// already stale. Call it before keyApplied is updated.
func updateSummaries(st state, touched []string, applied uint64) error {
	if !summariesValid(st) {
		return nil
	}
	if err := summarize(st, slices.Compact(slices.Sorted(slices.Values(touched)))); err != nil {
		return err
	}
	return st.put(inMeta, []byte(keySummarized), []byte(number64(applied)))
}

// rebuildSummaries rewrites the search texts (summaries) of all faxes if they are stale. If it
// fails, searches still work, more slowly, and the next start tries again.
func (l *Ledger) rebuildSummaries(f storage.File) {
	valid := false
	err := f.View(withState(func(st state) error { valid = summariesValid(st); return nil }))
	if valid {
		return
	}
	l.log.Info("indexing the faxes for search; this happens once after an upgrade")
	for _, in := range []bucket{inDrawers, inQueue} {
		for from := []byte{}; from != nil && err == nil; {
			err = f.Update(withState(func(st state) error {
				var keys []string
				c := st.cursor(in)
				k, _ := c.Seek(from)
				for ; k != nil && len(keys) < summariesPerTx; k, _ = c.Next() {
					keys = append(keys, string(k))
				}
				from = bytes.Clone(k)
				return summarize(st, keys)
			}))
		}
	}
	if err == nil {
		err = f.Update(withState(func(st state) error {
			return st.put(inMeta, []byte(keySummarized), st.get(inMeta, []byte(keyApplied)))
		}))
	}
	if err != nil {
		l.log.Warn("cannot index the faxes for search; the first search of each drawer will be slow", "err", err)
	}
}
