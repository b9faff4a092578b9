package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"go.etcd.io/bbolt"
)

// Entry is a command as the log holds it.
type Entry struct {
	Index uint64
	Data  []byte // as Encode wrote it
}

// ApplyBatch applies entries in their order, in one transaction with the
// applied index, and returns a result for each. An entry at or below the
// applied index has been applied before: it changes nothing and its result is
// empty but for the index.
//
// An error means that nothing of the batch was applied and that this node
// cannot go on: its disk fails, its state is damaged, or the log holds a
// command of a newer program (ErrUnknownCommand).
func (l *Ledger) ApplyBatch(entries []Entry) ([]Result, error) {
	l.applying.Lock()
	defer l.applying.Unlock()
	l.file.RLock()
	defer l.file.RUnlock()
	if l.db == nil {
		return nil, ErrClosed
	}
	begun := time.Now()
	results := make([]Result, len(entries))
	if known, _ := l.Applied(); len(entries) == 0 || entries[len(entries)-1].Index <= known {
		for i, e := range entries {
			results[i].Index = e.Index
		}
		return results, nil // no need to write anything
	}
	var p position
	var way []position
	var needs uint64
	var seen touched
	changed := func() {}
	defer func() { changed() }()
	err := l.update(func(tx *bbolt.Tx) (err error) {
		if p, err = positionOf(tx); err != nil {
			return err
		}
		before, needed := p.applied, numberOr0(stored(tx, inMeta, []byte(keyNeeds)))
		way, needs = way[:0], needed
		for i, e := range entries {
			results[i].Index = e.Index
			if e.Index <= p.applied {
				continue
			}
			var need int
			if results[i], need, err = applyOne(state{base: tx, seen: &seen}, e); err != nil {
				return fmt.Errorf("apply entry %d: %w", e.Index, err)
			}
			needs = max(needs, uint64(need))
			p = p.after(e)
			way = append(way, p)
		}
		if p.applied == before {
			return nil
		}
		l.foretell(seen.events)
		if seen.rules {
			changed = l.rulesChange()
		}
		if needs != needed {
			if err := store(tx, inMeta, []byte(keyNeeds), []byte(number64(needs))); err != nil {
				return err
			}
		}
		return errors.Join(
			store(tx, inMeta, []byte(keyApplied), binary.BigEndian.AppendUint64(nil, p.applied)),
			store(tx, inMeta, []byte(keyChain), p.chain[:]))
	})
	if err != nil {
		return nil, err
	}
	l.noteChanges(seen)
	l.moveTo(p, way...)
	l.log.Debug("applied what was agreed on", "index", p.applied, "took", time.Since(begun), "told", seen.accounts)
	return results, nil
}

// update changes the agreed state in one transaction.
func (l *Ledger) update(change func(*bbolt.Tx) error) error {
	return l.careful(func() error {
		return l.db.Update(func(tx *bbolt.Tx) error {
			l.listPages()
			return change(tx)
		})
	})
}

// after is the position once e has been applied.
func (p position) after(e Entry) position {
	h := sha256.New()
	h.Write(p.chain[:])
	h.Write(binary.BigEndian.AppendUint64(nil, e.Index))
	h.Write(e.Data)
	next := position{applied: e.Index}
	h.Sum(next.chain[:0])
	return next
}

// applyOne judges one command and writes what it changes. needs is what a program
// has to know to go on from there, see Needs.
func applyOne(st state, e Entry) (r Result, needs int, err error) {
	r.Index = e.Index
	c, err := Decode(e.Data)
	if errors.Is(err, ErrUnknownCommand) {
		return r, 0, err
	}
	if err != nil { // damaged before it got into the log: so it is on every node
		r.Err = &fax.Error{Kind: fax.Invalid, Text: "the command cannot be read: " + err.Error()}
		return r, 0, nil
	}
	needs = neededFor(c)
	if once, ok := c.(Once); ok {
		r, err = once.judge(st, e.Index)
		return r, needs, err
	}
	d := newDraft(st, e.Index)
	r, err = judge(d, c)
	if err == nil && r.Err == nil {
		err = d.commit()
	}
	return r, needs, err
}

// judge applies a command to a draft. An error is a fault of the state, with
// which this node cannot go on.
func judge(d *draft, c Command) (r Result, err error) {
	r.Index = d.index
	r.Job, err = c.apply(d)
	if d.fault != nil {
		return r, d.fault
	}
	return r, refusal(&r, err)
}
