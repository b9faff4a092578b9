package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Trunk records which nodes use one SIP trunk, and which of them holds its registration.
type Trunk struct {
	Name   string      `msgpack:"n"`
	Lines  []TrunkLine `msgpack:"l"`
	Holder string      `msgpack:"h,omitempty"` // a node of Lines, or ""
}

// TrunkLine is a line that is connected to a Trunk.
type TrunkLine struct {
	Trunk    string `msgpack:"t"`
	Node     string `msgpack:"d"`
	Line     string `msgpack:"l"`
	Channels int    `msgpack:"c"`
}

// Limit returns the number of calls that the trunk carries at once: the lowest channel count
// among its lines.
func (t *Trunk) Limit() (limit int) {
	for i, l := range t.Lines {
		if i == 0 || l.Channels < limit {
			limit = l.Channels
		}
	}
	return limit
}

// Has reports whether a channel of the given node belongs to the trunk.
func (t *Trunk) Has(node, channel string) bool {
	return slices.ContainsFunc(t.Lines, func(l TrunkLine) bool { return l.Node == node && fax.OnLine(l.Line, channel) })
}

// Limits on trunks.
const (
	MaxTrunkLines = 64  // per node
	MaxTrunkName  = 512 // bytes
)

// Commands for SIP trunks.
type (
	// SetTrunkLines replaces the list of a node's lines that are connected to trunks. The node
	// stops being the holder of a trunk that is no longer listed.
	SetTrunkLines struct {
		Node  string      `msgpack:"d"`
		Lines []TrunkLine `msgpack:"l"` // their Node is ignored
	}
	// HoldTrunk changes the holder of a trunk's registration. It fails with Conflict unless
	// From is the current holder.
	HoldTrunk struct {
		Trunk string     `msgpack:"n"`
		From  string     `msgpack:"f"`
		To    string     `msgpack:"h"` // "" releases the registration
		At    fax.Millis `msgpack:"t"`
	}
)

// Trunks returns all trunks, sorted by name.
func (l *Ledger) Trunks() ([]Trunk, error) { return readAll[Trunk](l, inTrunks) }

func (c SetTrunkLines) apply(d *delta) (*fax.Job, error) {
	if !d.has(inNodes, c.Node) {
		return nil, fax.Errorf(fax.NotFound, "there is no node %.80q to register SIP trunks for", c.Node)
	}
	if len(c.Lines) > MaxTrunkLines {
		return nil, fax.Errorf(fax.TooLarge, "node %s has %d SIP trunks; at most %d are allowed", c.Node, len(c.Lines), MaxTrunkLines)
	}
	for _, l := range c.Lines {
		if err := fax.CheckName("line", l.Line); err != nil {
			return nil, err
		}
		if l.Trunk == "" || len(l.Trunk) > MaxTrunkName || l.Channels < 1 {
			return nil, fax.Errorf(fax.Invalid, "the SIP trunk of line %s needs a name of at most %d bytes and at least one channel", l.Line, MaxTrunkName)
		}
	}
	d.setTrunkLines(c.Node, c.Lines)
	return nil, nil
}

func (d *delta) setTrunkLines(node string, lines []TrunkLine) {
	trunks := all[Trunk](d, inTrunks)
	for _, l := range lines {
		if !slices.ContainsFunc(trunks, func(t Trunk) bool { return t.Name == l.Trunk }) {
			trunks = append(trunks, Trunk{Name: l.Trunk})
		}
	}
	for _, t := range trunks {
		t.Lines = slices.DeleteFunc(t.Lines, func(l TrunkLine) bool { return l.Node == node })
		others := len(t.Lines)
		for _, l := range lines {
			l.Node = node
			if l.Trunk == t.Name {
				t.Lines = append(t.Lines, l)
			}
		}
		if t.Holder == node && len(t.Lines) == others {
			t.Holder = ""
		}
		if len(t.Lines) == 0 {
			d.delete(inTrunks, t.Name)
			if d.has(inTrunkLessons, t.Name) { // an older node must write the same keys
				d.delete(inTrunkLessons, t.Name)
			}
		} else {
			d.store(inTrunks, t.Name, t)
		}
	}
}

func (c HoldTrunk) apply(d *delta) (*fax.Job, error) {
	t := load[Trunk](d, inTrunks, c.Trunk)
	switch {
	case t == nil || c.To != "" && !slices.ContainsFunc(t.Lines, func(l TrunkLine) bool { return l.Node == c.To }):
		return nil, fax.Errorf(fax.NotFound, "node %.80q has no line on SIP trunk %.80q", c.To, c.Trunk)
	case t.Holder != c.From:
		return nil, fax.Errorf(fax.Conflict, "the registration of SIP trunk %s is held by %q, not by %.80q", t.Name, t.Holder, c.From)
	}
	t.Holder = c.To
	d.store(inTrunks, t.Name, t)
	if c.To != "" && len(t.Lines) > 1 {
		d.record(fax.Activity{At: c.At, Who: c.To, Node: c.To, What: "trunk-takeover", Detail: clip("holds the registration of "+t.Name, maxDetail)})
	}
	return nil, nil
}

const keyOlderTrunks = "older-trunks" // in inMeta; the names of the trunks at the upgrade to Revision10

// noteOlderTrunks stores the names apart from the trunks, whose records go whenever no node can open them.
func (d *delta) noteOlderTrunks() {
	if names := d.keys(inTrunks, ""); len(names) > 0 {
		d.store(inMeta, keyOlderTrunks, names)
	}
}

// IsOlderTrunk reports whether the cluster had a trunk before it completed its upgrade to release 0.10.
func (l *Ledger) IsOlderTrunk(name string) (bool, error) {
	return query(l.view, func(d *delta) bool {
		if !d.has(inMeta, keyUpgraded10) {
			return d.has(inTrunks, name)
		}
		names := load[[]string](d, inMeta, keyOlderTrunks)
		return names != nil && slices.Contains(*names, name)
	})
}
