package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Offline wraps a command that a node executed without quorum, together with the state that its
// author saw. It is valid only inside an Import. There the command applies to that state only, and
// any remainder is reported as a fax.MergeConflict.
//
// The state is a set of facts, such as "this name is the account created at index 17". A command
// states the facts that it relies on by calling delta.saw, so the code that records a fact on the
// island is the code that checks it at the merge.
type Offline struct {
	Command []byte `msgpack:"c"`           // output of Encode; must be Importable
	Author  owner  `msgpack:"a"`           // the account that acted; zero for an action of the node
	Basis   []byte `msgpack:"b,omitempty"` // the digests of the facts, sorted
	Visitor bool   `msgpack:"v,omitempty"` // Author is a visitor, whose faxes outlast the visit

	inner Command // Command, decoded
}

const (
	maxOffline = MaxImport - ImportOverhead - OnceOverhead - 8 // bytes of an encoded Offline
	factSize   = 8                                             // bytes of a fact's digest
)

// basis holds the facts of one command while an island records them, or while a merge checks them.
type basis struct {
	recording bool
	facts     map[string]bool // by digest

	// The remaining fields are used by a merge only.
	author    owner
	visitor   bool
	departure departure         // what became of the author of a new job
	formerIDs map[string]string // new ID of a job -> its ID on the island
	conflicts []conflictRecord
}

// digestOf returns the SHA-256 of a list of strings. Digests are stored, so neither this function
// nor the parts of a released fact may change.
func digestOf(parts ...string) []byte {
	h := sha256.New()
	for _, p := range parts {
		fmt.Fprintf(h, "%d:%s", len(p), p)
	}
	return h.Sum(nil)
}

// derivedID returns an ID that all nodes compute alike.
func derivedID(parts ...string) string { return hex.EncodeToString(digestOf(parts...)[:10]) }

// saw reports whether the command's author saw a fact that holds now. That is always so, except
// at a merge. On an island, saw also records the fact.
func (d *delta) saw(fact ...string) bool {
	if d.basis == nil {
		return true
	}
	digest := string(digestOf(fact...)[:factSize])
	if d.basis.recording {
		d.basis.facts[digest] = true
	}
	return d.basis.facts[digest]
}

// merging reports whether d applies an Offline command, to a state that its author may not have
// seen.
func (d *delta) merging() bool { return d.basis != nil && !d.basis.recording }

// recordBasis applies c on an island and returns c wrapped with the facts that it relied on.
func (d *delta) recordBasis(c Command) (wrapped Offline, j *fax.Job, err error) {
	if wrapped.Command, err = Encode(c); err != nil {
		return wrapped, nil, err
	}
	if name := actionOf(c).account(); name != "" {
		wrapped.Author = d.owner(name)
		if r, err := d.account(name); err == nil {
			wrapped.Visitor = r.Account.Visitor
		}
	}
	d.basis = &basis{recording: true, facts: map[string]bool{}}
	if j, err = d.applyWhole(d.retarget(c)); err != nil {
		return wrapped, j, err
	}
	for _, digest := range slices.Sorted(maps.Keys(d.basis.facts)) {
		wrapped.Basis = append(wrapped.Basis, digest...)
	}
	if _, err := Encode(wrapped); err != nil {
		return wrapped, nil, fax.Errorf(fax.TooLarge, "node %s has no quorum and cannot change so many faxes at once; select fewer", d.island)
	}
	return wrapped, j, nil
}

// decodeInner decodes the wrapped command, so that an unknown command stops the node even when it
// is wrapped.
func (c Offline) decodeInner() (Command, error) {
	if n, _ := numberOf(c.Command); n == commandNumber(Offline{}) || n == commandNumber(Once{}) || n == commandNumber(Import{}) {
		return nil, errNested
	}
	inner, err := Decode(c.Command)
	if errors.Is(err, ErrUnknownCommand) {
		return nil, err
	}
	if err == nil { // otherwise apply refuses c
		c.inner = inner
	}
	return c, nil
}

// apply merges the wrapped command. It reports the refusal of a user's action as a conflict, and
// returns any other refusal.
func (c Offline) apply(d *delta) (*fax.Job, error) {
	if d.island == "" || !Importable(c.inner) {
		return nil, fax.Errorf(fax.Invalid, "an offline command must be imported, and must wrap a command that a node takes alone")
	}
	d.basis = &basis{facts: map[string]bool{}, author: c.Author, visitor: c.Visitor, formerIDs: map[string]string{}}
	for digest := range slices.Chunk(c.Basis, factSize) {
		d.basis.facts[string(digest)] = true
	}
	command := d.retarget(c.inner)
	a, err := actionOf(command), d.attemptAs(d.island, command)
	switch command := command.(type) {
	case Resend:
		if err != nil { // the island may have sent the new fax, and its later commands need the job
			err = d.attemptAs(d.island, command.Submit)
		}
	case Finish:
		if command.State == fax.Done && d.reportUnrecordedSending(command.Job, command.At, err) {
			err = nil
		}
	case Deliver:
		if d.reportUnrecordedSending(command.Job, command.At, err) {
			err = d.keepDelivered(command)
		}
	}
	if err != nil && a.name == "" {
		return nil, err
	}
	if err != nil {
		d.basis.conflicts = nil // they describe writes that were discarded
		d.conflict(d.reasonFor(err), "")
	}
	for _, r := range d.basis.conflicts {
		r.Fax, r.At = cmp.Or(r.Fax, a.fax), cmp.Or(r.At, a.at)
		d.report(r, a)
	}
	return nil, nil
}

// reasonFor returns the reason code for the refusal of a merged command.
func (d *delta) reasonFor(refusal error) fax.ConflictReason {
	switch kind := fax.KindOf(refusal); {
	case d.authorRemoved():
		return fax.ConflictAccount
	case kind == fax.NotFound:
		return fax.ConflictDeleted
	case kind == fax.Conflict:
		return fax.ConflictChanged
	}
	return fax.ConflictRefused
}

func (d *delta) authorRemoved() bool {
	author := d.basis.author
	return author.Born != 0 && !d.owner(author.Name).is(author)
}

// actor returns the account that acts under name: at a merge, the one that had the name on the
// island.
func (d *delta) actor(name string) owner {
	if d.merging() && fax.Fold(name) == fax.Fold(d.basis.author.Name) {
		return d.basis.author
	}
	return d.owner(name)
}

// sawRecipient reports whether a name still means the account or department that the author
// saw. born is its creation index, or 0 if there is none. label is the name, after @ for a
// department. A recipient that has been removed or replaced is reported.
func (d *delta) sawRecipient(label string, born uint64) bool {
	const fact = "recipient"
	if d.saw(fact, fax.Fold(label), number64(born)) {
		return true
	}
	if !d.saw(fact, fax.Fold(label), number64(0)) {
		d.conflict(fax.ConflictRecipient, "", label)
	}
	return false
}
