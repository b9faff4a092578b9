package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// Entry is a command in the Raft log.
type Entry struct {
	Index uint64
	Data  []byte // output of Encode
}

// ApplyBatch applies entries in order and returns a result for each. The changes and the
// new applied index are written atomically and durably. Entries at or below the applied index
// are skipped; their results hold only the index.
//
// An error is fatal for this node and means that no entry was applied: the disk failed, the
// state is corrupt, or the log holds a command from a newer release (ErrUnknownCommand).
func (l *Ledger) ApplyBatch(entries []Entry) ([]Result, error) {
	batch, err := l.db.Begin()
	if err != nil {
		return nil, err
	}
	defer batch.End()
	begun := time.Now()
	results := make([]Result, len(entries))
	var p position
	if p.applied, p.chain = l.Applied(); len(entries) == 0 || entries[len(entries)-1].Index <= p.applied {
		for i, e := range entries {
			results[i].Index = e.Index
		}
		return results, nil // nothing to write
	}
	var way []position
	var needs, needed uint64
	var seen touched
	keys := l.keys.clone()
	err = batch.Write(func(tx storage.Tx) (end storage.Position, err error) {
		st, observed := state{Tx: tx}, state{Tx: tx, seen: &seen, keys: keys}
		needed = numberOr0(st.get(inMeta, []byte(keyNeeds)))
		needs = needed
		for i, e := range entries {
			results[i].Index = e.Index
			if e.Index <= p.applied {
				continue
			}
			var need int
			if results[i], need, err = applyOne(observed, e); err != nil {
				return end, fmt.Errorf("cannot apply Raft log entry %d: %w", e.Index, err)
			}
			needs = max(needs, uint64(need))
			p = p.after(e)
			p.state = keys.stateDigest(st)
			way = append(way, p)
		}
		if needs != needed {
			if err := st.put(inMeta, []byte(keyNeeds), []byte(number64(needs))); err != nil {
				return end, err
			}
		}
		end = storage.Position{Index: p.applied, Chain: p.chain}
		return end, errors.Join(updateSummaries(st, seen.filed, p.applied), keys.save(st, p.applied))
	})
	if err != nil {
		return nil, err
	}
	l.runCommitHook(seen.events)
	if seen.rules {
		defer l.invalidateRules()()
	}
	if err := batch.Commit(needs != needed); err != nil { // an older release finds keyNeeds only in the file
		return nil, err
	}
	l.keys = keys
	l.noteChanges(seen)
	l.moveTo(p, way...)
	l.log.Debug("applied committed entries", "index", p.applied, "took", time.Since(begun), "told", seen.accounts)
	return results, nil
}

// after returns the ledger's index and chain hash once e has been applied.
func (p position) after(e Entry) position {
	h := sha256.New()
	h.Write(p.chain[:])
	h.Write(binary.BigEndian.AppendUint64(nil, e.Index))
	h.Write(e.Data)
	next := position{applied: e.Index}
	h.Sum(next.chain[:0])
	return next
}

// applyOne executes one log entry and writes its changes. It returns, as needs, the highest
// command number that a release must support to read the new state.
func applyOne(st state, e Entry) (r Result, needs int, err error) {
	r.Index = e.Index
	c, err := Decode(e.Data)
	if errors.Is(err, ErrUnknownCommand) {
		return r, 0, err
	}
	if err != nil { // corrupted before it entered the log, so all nodes reject it
		r.Err = &fax.Error{Kind: fax.Invalid, Text: "cannot decode command: " + err.Error()}
		return r, 0, nil
	}
	needs = neededFor(c)
	if once, ok := c.(Once); ok {
		r, err = once.execute(st, e.Index)
		return r, needs, err
	}
	d := newDelta(st, e.Index)
	r, err = execute(d, c)
	if err == nil && r.Err == nil {
		err = d.commit()
	}
	return r, needs, err
}

// execute applies c to the write buffer d. A rejection is returned in the Result; an error
// means that the state is corrupt and is fatal for this node.
func execute(d *delta, c Command) (r Result, err error) {
	r.Index = d.index
	d.noteLevel(neededFor(c))
	r.Job, err = d.applyWhole(c)
	if d.fault != nil {
		return r, d.fault
	}
	return r, refusal(&r, err)
}
