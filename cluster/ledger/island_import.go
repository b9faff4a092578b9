package ledger

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on imports.
const (
	MaxImport      = 60 << 10 // bytes of an encoded Import
	MaxImported    = 256      // commands per Import
	ImportOverhead = 512      // bytes of an Import besides its commands, plus 8 per command
	maxReleased    = 2000     // jobs released per Ashore
)

// landed is a flag in an import counter (inImports). It is set once Ashore has ended that
// series of commands.
const landed = 1 << 63

// checkKnown returns an error if the import contains a command from a newer release.
// Otherwise some nodes would apply that command and others reject it.
func (c Import) checkKnown() error {
	for _, data := range c.Commands {
		n, ok := numberOf(data)
		if ok && !known(n) {
			return fmt.Errorf("number %d in an import: %w", n, ErrUnknownCommand)
		}
		if ok && (n == commandNumber(Once{}) || n == commandNumber(Offline{})) {
			if _, err := Decode(data); errors.Is(err, ErrUnknownCommand) {
				return fmt.Errorf("in an import: %w", err)
			}
		}
	}
	return nil
}

// apply applies each command that has not been imported yet. A rejection is written to the
// activity record and does not stop the import: the action has already happened, and no
// caller is waiting for the error.
func (c Import) apply(d *delta) (*fax.Job, error) {
	if err := checkEra(c.Node, c.Era); err != nil {
		return nil, err
	}
	if len(c.Commands) == 0 || len(c.Commands) > MaxImported || c.First == 0 || c.First > landed/2 {
		return nil, fax.Errorf(fax.Invalid, "an import of a node's offline changes must contain 1 to %d commands, numbered from 1 or higher", MaxImported)
	}
	key := importKey(c.Node, c.Era)
	next := max(d.number(inImports, key)&^landed, 1)
	if c.First > next {
		return nil, fax.Errorf(fax.Conflict, "the offline changes imported from node %s have a gap: record %d is followed by record %d; resume at record %d", c.Node, next-1, c.First, next)
	}
	before := next
	for i, data := range c.Commands {
		if c.First+uint64(i) != next {
			continue // already imported
		}
		if err := d.importEncoded(c.Node, data); err != nil {
			d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "import-refused",
				Object: fmt.Sprintf("%s/%d", c.Era, next), Detail: importRefusal(data, err)})
		}
		next++
	}
	if next != before {
		d.put(inImports, key, []byte(number64(next)))
	}
	return nil, nil
}

func (d *delta) importEncoded(node string, data []byte) error {
	c, err := Decode(data)
	if err != nil {
		return err
	}
	if once, ok := c.(Once); ok {
		return d.importOnce(node, once)
	}
	return d.importCommand(node, c)
}

// importOnce imports a command that may already be committed: the node proposed it, got no
// response, and then executed it locally. Only the first committed copy takes effect. A
// duplicate goes undetected if the node has restarted in between, because a restart deletes the
// node's deduplication records.
func (d *delta) importOnce(node string, c Once) error {
	if err := c.check(); err != nil {
		return err
	}
	if c.Node != node {
		return fax.Errorf(fax.NotAllowed, "node %s imports a command of %.64q", node, c.Node)
	}
	p := load[proposer](d, inProposers, node)
	same := p != nil && p.Run == c.Run
	if same && d.has(inOnce, c.key(c.Seq)) {
		return nil
	}
	err := d.importCommand(node, c.inner)
	if c.Run == d.run && !(same && c.Seq < p.Low) {
		r := Result{Index: d.index}
		if other := refusal(&r, err); other != nil {
			return other
		}
		d.store(inOnce, c.key(c.Seq), r)
	}
	return err
}

// importCommand applies one imported command atomically.
func (d *delta) importCommand(node string, c Command) error {
	if islandRuleOf(c) != handedOver && !Importable(Within(c)) {
		return fax.Errorf(fax.NotAllowed, "command %d is not one that a node takes alone", commandNumber(c))
	}
	return d.attemptAs(node, c)
}

// attemptAs applies c atomically as a command of an island: if c is refused, d is unchanged.
func (d *delta) attemptAs(island string, c Command) error {
	sub := newDelta(d.state, d.index)
	sub.parent, sub.island, sub.tentative, sub.basis = d, island, d.tentative, d.basis
	_, err := sub.applyWhole(c)
	if sub.fault != nil {
		d.fault = sub.fault
		return nil
	}
	if err != nil {
		return err
	}
	for _, w := range sub.writes {
		d.put(w.in, string(w.key), w.value)
	}
	return nil
}

// apply lets all nodes dial up to maxReleased jobs that were reserved for a node while it had
// no quorum.
func (c Ashore) apply(d *delta) (*fax.Job, error) {
	if err := checkEra(c.Node, c.Era); err != nil {
		return nil, err
	}
	key := importKey(c.Node, c.Era)
	next := d.number(inImports, key)
	if c.Next != 0 && next&^landed > c.Next {
		return nil, fax.Errorf(fax.Conflict, "node %s cannot hand its faxes over to the cluster yet: %d of its offline changes are imported, but its request expects %d", c.Node, next&^landed-1, c.Next-1)
	}
	freed := d.release(c.Node, maxReleased)
	if freed == 0 && (next == 0 || next&landed != 0) {
		return nil, nil
	}
	d.put(inImports, key, []byte(number64(next|landed)))
	d.record(fax.Activity{At: c.At, Who: c.Node, Node: c.Node, What: "ashore", Object: c.Era,
		Detail: fmt.Sprintf("%d records, %d faxes still to be sent", max(next&^landed, 1)-1, freed)})
	return nil, nil
}

// release makes up to limit jobs (0 for all) reserved for node available to all nodes, and
// returns their number.
func (d *delta) release(node string, limit int) (freed int) {
	c := d.state.cursor(inAlone)
	prefix := aloneKey(node, "")
	for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix) && (limit == 0 || freed < limit); k, _ = c.Next() {
		id := strings.TrimPrefix(string(k), prefix)
		old := load[jobRecord](d, inJobs, id)
		if old == nil {
			d.delete(inAlone, string(k))
			continue
		}
		j := *old
		j.Alone = ""
		j.holdIfOwnerRemoved()
		d.storeJob(old, &j)
		freed++
	}
	return freed
}

func checkEra(node, era string) error {
	if err := fax.CheckName("node", node); err != nil {
		return err
	}
	return checkID("era", era)
}

func importKey(node, era string) string { return node + "\x00" + era }

func aloneKey(node, job string) string { return node + "\x00" + job }

// Imported returns the number of the next command to import from a node that worked without
// quorum. The node numbers such commands from 1 within each series; era names the series.
func (l *Ledger) Imported(node, era string) (next uint64, err error) {
	err = l.viewCommitted(func(st state) error {
		next = 1
		if v := st.get(inImports, []byte(importKey(node, era))); len(v) == 8 {
			next = max(binary.BigEndian.Uint64(v)&^landed, 1)
		}
		return nil
	})
	return next, err
}

// Reserved reports whether the committed state has jobs that only node may dial.
func (l *Ledger) Reserved(node string) (found bool, err error) {
	err = l.viewCommitted(func(st state) error {
		prefix := aloneKey(node, "")
		k, _ := st.cursor(inAlone).Seek([]byte(prefix))
		found = hasPrefix(k, prefix)
		return nil
	})
	return found, err
}
