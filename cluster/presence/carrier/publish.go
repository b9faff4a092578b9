package carrier

import (
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// PutSession publishes that a client is logged in at this node.
func (c *Carrier) PutSession(s presence.Session) error {
	change, err := c.cfg.Table.PutSession(s)
	c.Tell("session "+s.Key(), change)
	return err
}

// DropSession publishes that a client, identified by its presence.Key, has left this node.
func (c *Carrier) DropSession(client string) {
	c.Tell("session "+client, c.cfg.Table.DropSession(client))
}

// ShowWrong publishes this node's failed-login count for an account or address.
func (c *Carrier) ShowWrong(w presence.Wrong) error {
	change, err := c.cfg.Table.PutWrong(w)
	c.Tell("wrong "+w.Key, change)
	return err
}

// HideWrong withdraws this node's failed-login count for an account or address.
func (c *Carrier) HideWrong(key string) { c.Tell("wrong "+key, c.cfg.Table.DropWrong(key)) }

// WrongsElsewhere returns the other nodes' failed-login counts for an account or address.
func (c *Carrier) WrongsElsewhere(key string) []presence.Wrong { return c.cfg.Table.Wrongs(key) }

// SetLine publishes the state of one of this node's lines.
func (c *Carrier) SetLine(l fax.LineState) error {
	change, err := c.cfg.Table.PutLine(l)
	c.Tell("line "+l.Name, change)
	return errors.Join(err, c.setCondition(&l))
}

// DropLine publishes that this node no longer has the named line.
func (c *Carrier) DropLine(name string) {
	line, condition := c.cfg.Table.DropLine(name)
	c.Tell("line "+name, line)
	c.Tell("condition "+name, condition)
}

// setCondition publishes a line's health.
func (c *Carrier) setCondition(l *fax.LineState) error {
	change, err := c.cfg.Table.PutCondition(l.Name, l.Condition())
	c.Tell("condition "+l.Name, change)
	return err
}

// SetLoad publishes this node's disk usage.
func (c *Carrier) SetLoad(l presence.Load) error {
	change, err := c.cfg.Table.PutLoad(l)
	c.Tell("load", change)
	return err
}
