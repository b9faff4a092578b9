package ledger

import (
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// LineProof is the latest proof of a trunk or modem.
type LineProof struct {
	Proof calls.Proof `msgpack:"p"`
	Until fax.Millis  `msgpack:"u,omitempty"` // when a running proof counts as interrupted
	// Each proof takes these over from the one before.
	DailyAt fax.Millis `msgpack:"y,omitempty"` // the start of the last daily proof that has ended
	Fault   string     `msgpack:"f,omitempty"` // its failure, until a proof with the same number passes
}

// PutLineProof stores a proof, and adds its rows to those that are stored under the same ID. A new
// proof also deletes those of removed trunks and nodes.
type PutLineProof struct {
	Record   LineProof `msgpack:"r"`
	Replaces string    `msgpack:"i"` // the ID of the stored proof, if any; otherwise the command fails with Conflict
}

// Keys of inLineProofs. Rows are separate records, because those of a large cluster exceed maxItems.
const lineProofPrefix = "p"

func proofRowPrefix(name string) string { return "r" + name + "\x00" }

func (c PutLineProof) apply(d *delta) (*fax.Job, error) {
	p, storedID := c.Record.Proof, ""
	if stored := load[LineProof](d, inLineProofs, lineProofPrefix+p.Name); stored != nil {
		storedID = stored.Proof.ID
	}
	switch {
	case len(p.Name) > MaxTrunkName || !d.hasLine(p.Name):
		return nil, fax.Errorf(fax.NotFound, "there is no trunk or modem %.80q", p.Name)
	case storedID != c.Replaces:
		return nil, fax.Errorf(fax.Conflict, "a proof of %s is already running", p.Name)
	case storedID != p.ID:
		d.dropLineProofs(p.Name)
	}
	for _, row := range p.Rows {
		d.store(inLineProofs, proofRowPrefix(p.Name)+clip(row.Node+"/"+row.Line, MaxTrunkName), row)
	}
	c.Record.Proof.Rows = nil
	d.store(inLineProofs, lineProofPrefix+p.Name, c.Record)
	return nil, nil
}

// hasLine reports whether name is that of a trunk, or NODE/LINE with the name of a member.
func (d *delta) hasLine(name string) bool {
	node, _, isModem := strings.Cut(name, "/")
	return d.has(inTrunks, name) || isModem && d.has(inNodes, node)
}

// dropLineProofs deletes the proof of one line, and those of the lines that no longer exist.
func (d *delta) dropLineProofs(replaced string) {
	for _, key := range d.keys(inLineProofs, "") {
		name, _, _ := strings.Cut(key[1:], "\x00")
		if name == replaced || !d.hasLine(name) {
			d.delete(inLineProofs, key)
		}
	}
}

// LineProofs returns the stored proofs by name, each with its rows in the order of their nodes.
func (l *Ledger) LineProofs() (map[string]LineProof, error) {
	byName := map[string]LineProof{}
	err := l.view(func(st state) error {
		records, err := scan[LineProof](st, inLineProofs, lineProofPrefix, 0)
		for i := 0; i < len(records) && err == nil; i++ {
			r := records[i]
			r.Proof.Rows, err = scan[calls.ProofRow](st, inLineProofs, proofRowPrefix(r.Proof.Name), 0)
			byName[r.Proof.Name] = r
		}
		return err
	})
	return byName, err
}
