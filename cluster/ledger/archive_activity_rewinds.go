package ledger

import (
	"encoding/binary"
	"slices"
	"strconv"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A restore or recovery rewinds the activity record: its own entry and the later ones reuse the
// numbers of entries that were lost. The numbers cannot skip ahead as those of events do, because
// the chain has no gaps. A number alone is thus a safe cursor only for a reader that has passed the
// rewind since, which the record itself shows.

const whatResumed = "resume-activity"

// rewindIndex lists the rewinds in the activity record, and their readers.
type rewindIndex struct {
	mu      sync.Mutex
	scanned uint64            // the last entry examined
	rewinds []uint64          // entry numbers, ascending
	passed  map[string]uint64 // by reader: the highest rewind passed
}

// PassRewind returns the command which records that reader has read up to the entry seq.
func PassRewind(reader string, seq uint64, node string, at fax.Millis) Command {
	return Note{Activity: fax.Activity{At: at, Who: reader, Node: node, What: whatResumed, Detail: strconv.FormatUint(seq, 10)}}
}

// NextRewind returns the number of the first restore or recover entry that reader has not passed
// (see PassRewind), or 0. reader is an account or API token, as in fax.Activity.Who.
func (l *Ledger) NextRewind(reader string) (seq uint64, err error) {
	x := &l.rewinds
	x.mu.Lock()
	defer x.mu.Unlock()
	for more := true; more && err == nil; {
		err = l.view(func(st state) (err error) {
			more, err = x.scan(st)
			return err
		})
	}
	for _, seq := range x.rewinds {
		if seq > x.passed[clip(reader, fax.MaxName)] {
			return seq, err
		}
	}
	return 0, err
}

// LacksActivity reports whether a, an entry of another copy of the record, is lost here. Among
// archived entries it recognizes only the first lost one, whose number a rewind has taken.
func (l *Ledger) LacksActivity(a fax.Activity) (bool, error) {
	return query(l.view, func(d *delta) bool {
		if a.Seq > lastArchived(d.state) {
			own := load[fax.Activity](d, inActivity, number64(a.Seq))
			return own == nil || own.Chain != a.Chain
		}
		rewind := load[fax.Activity](d, inSegments, rewindBySeq+number64(a.Seq))
		return rewind != nil && rewind.What != a.What
	})
}

// scan adds up to MaxSearch entries to the index, and reports whether more follow.
func (x *rewindIndex) scan(st state) (more bool, err error) {
	if !st.has(inMeta, keyEra) {
		return false, nil
	}
	if x.passed == nil {
		x.passed = map[string]uint64{}
	}
	if archived := lastArchived(st); x.scanned < archived {
		if err := each(st, inSegments, rewindBySeq, func(a fax.Activity) bool {
			if a.Seq > x.scanned {
				x.add(a)
			}
			return true
		}); err != nil {
			return false, err
		}
		x.scanned = archived
	}
	d := newDelta(st, 0)
	expired := d.checkpoint().Last
	x.rewinds = slices.DeleteFunc(x.rewinds, func(seq uint64) bool { return seq <= expired })
	c := st.cursor(inActivity)
	k, v := c.Seek([]byte(number64(x.scanned + 1)))
	for n := 0; len(k) == 8 && n < MaxSearch; k, v = c.Next() {
		if g, ok := peek(v); !ok || string(g.What) == "restore" || string(g.What) == "recover" || string(g.What) == whatResumed {
			var a fax.Activity
			if err := unmarshal(v, &a); err != nil {
				return false, damaged(inActivity, string(k), err)
			}
			x.add(a)
		}
		x.scanned, n = binary.BigEndian.Uint64(k), n+1
	}
	return len(k) == 8, d.fault
}

func (x *rewindIndex) add(a fax.Activity) {
	switch {
	case a.What == whatResumed:
		seq, _ := strconv.ParseUint(a.Detail, 10, 64) // written by PassRewind
		x.passed[a.Who] = max(x.passed[a.Who], seq)
	case isRewind(a):
		x.rewinds = append(x.rewinds, a.Seq)
	}
}

func isRewind(a fax.Activity) bool {
	return (a.What == "restore" || a.What == "recover") && a.Object == a.Node // not a fax that was restored from the trash
}
