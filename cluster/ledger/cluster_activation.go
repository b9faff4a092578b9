package ledger

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Activation says whether the cluster may act on the outside world. The zero value allows it.
type Activation struct {
	Inactive string `msgpack:"i,omitempty"` // why it may not, as a clause
	// Unchecked is set until a restored cluster has looked for its original, at its first start.
	Unchecked bool       `msgpack:"u,omitempty"`
	Since     fax.Millis `msgpack:"s"`
	// Authority and Proof identify a restored cluster to its former machines; see join.Successor.
	Authority []byte `msgpack:"a,omitempty"`
	Proof     []byte `msgpack:"p,omitempty"`
}

const keyActivation = "activation" // in inMeta

// SetActivation replaces the cluster's Activation.
type SetActivation struct {
	To   Activation `msgpack:"a"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
}

func (c SetActivation) apply(d *delta) (*fax.Job, error) {
	if c.To.Inactive != "" {
		d.record(fax.Activity{At: c.To.Since, Who: c.By, Node: c.Node, What: "deactivate", Object: c.Node, Detail: c.To.Inactive})
	} else if d.activation().Inactive != "" {
		d.record(fax.Activity{At: c.To.Since, Who: c.By, Node: c.Node, What: "activate", Object: c.Node})
	}
	d.store(inMeta, keyActivation, c.To)
	return nil, nil
}

func (d *delta) activation() Activation {
	return *cmp.Or(load[Activation](d, inMeta, keyActivation), &Activation{})
}

// Activation returns the cluster's Activation.
func (l *Ledger) Activation() (Activation, error) { return query(l.view, (*delta).activation) }
