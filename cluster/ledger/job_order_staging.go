package ledger

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The recipients of a large order do not fit into one Raft entry. They are staged in parts, which
// have no effect until a SubmitOrder names them. The order is thus accepted whole or not at all.
type (
	// StageOrder stores one part of the recipients of an order.
	StageOrder struct {
		Stage Stage          `msgpack:"s"`
		Part  int            `msgpack:"p"`
		To    []Leg          `msgpack:"t"`
		Faxes []fax.Document `msgpack:"f,omitempty"` // Leg.Fax counts the Faxes of all parts
	}
	// Stage identifies the parts of one attempt to submit an order.
	Stage struct {
		ID    string     `msgpack:"i"`
		At    fax.Millis `msgpack:"a"`
		Parts int        `msgpack:"n"`
	}
)

const (
	legsPerPart = 100 // the longest legs then fit into MaxImport
	// stageLifetime is how long the parts of an order that was never submitted are kept.
	stageLifetime = fax.Millis(time.Hour / time.Millisecond)
)

func (s Stage) key(part int) string {
	return number64(uint64(s.At)) + s.ID + "\x00" + number64(uint64(part))
}

// Split returns the commands that stage the recipients of c, and the command to propose after all of
// them. id must be unique.
func (c SubmitOrder) Split(id string, at fax.Millis) (parts []StageOrder, last SubmitOrder) {
	stage := Stage{ID: id, At: at, Parts: (len(c.To) + legsPerPart - 1) / legsPerPart}
	for i := range stage.Parts {
		from, to := i*legsPerPart, (i+1)*legsPerPart
		parts = append(parts, StageOrder{Stage: stage, Part: i,
			To: c.To[from:min(to, len(c.To))], Faxes: c.Faxes[min(from, len(c.Faxes)):min(to, len(c.Faxes))]})
	}
	c.To, c.Faxes, c.Staged = nil, nil, &stage
	return parts, c
}

func (c StageOrder) apply(d *delta) (*fax.Job, error) {
	if err := checkID("order", c.Stage.ID); err != nil {
		return nil, err
	}
	if c.Stage.At < 0 || c.Part < 0 || c.Part >= c.Stage.Parts || c.Stage.Parts > fax.MaxOrder/legsPerPart {
		return nil, fax.Errorf(fax.Invalid, "order %.80q has a missing or inconsistent list of jobs", c.Stage.ID)
	}
	d.store(inStaged, c.Stage.key(c.Part), c)
	return nil, nil
}

// unstage returns c with its staged recipients, and deletes their parts.
func (c SubmitOrder) unstage(d *delta) (SubmitOrder, error) {
	for i := range c.Staged.Parts {
		part := load[StageOrder](d, inStaged, c.Staged.key(i))
		if part == nil {
			return c, fax.Errorf(fax.Busy, "nothing was sent, because the list of recipients expired before the fax was submitted; send it again")
		}
		c.To, c.Faxes = append(c.To, part.To...), append(c.Faxes, part.Faxes...)
		d.delete(inStaged, c.Staged.key(i))
	}
	return c, nil
}

// dropAbandonedStages deletes the parts that a rejected order or a failed node has left behind.
func (d *delta) dropAbandonedStages(now fax.Millis) {
	before := number64(uint64(max(now-stageLifetime, 0)))
	c := d.state.cursor(inStaged)
	for k, _ := c.Seek(nil); k != nil && string(k) < before && d.has(inStaged, string(k)); k, _ = c.Next() {
		d.delete(inStaged, string(k))
	}
}
