package desk

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/ids"
)

// unknownOrigin is the origin of a client whose own server matches no present or former member.
// No node can have this name.
const unknownOrigin = "?"

// originOf returns the node whose country and area code apply to the numbers typed in a session.
// For a resumed session, oldToken is not nil and names that node. Tokens of older releases do
// not; l.Origin is then used if set.
func (d *Desk) originOf(l fax.Login, oldToken *tokens.Token) (string, error) {
	switch {
	case oldToken != nil && oldToken.Origin != "" && oldToken.Origin != unknownOrigin:
		return oldToken.Origin, nil
	case oldToken != nil && l.Origin == "":
		return cmp.Or(oldToken.Origin, oldToken.Home), nil
	case l.Origin == "" || l.Origin == d.office.Node:
		return d.office.Node, nil
	}
	nodes, err := d.servers()
	for _, n := range nodes {
		if n.Name == l.Origin || n.ClientAddr == l.Origin {
			return n.Name, nil
		}
	}
	return cmp.Or(d.office.Ledger.Origin(l.Origin).Name, unknownOrigin), err
}

// officeFor returns a copy of d.office for a session. The copy uses the site policy of the session's origin,
// and parses telephone numbers for its location.
func (d *Desk) officeFor(s fax.Session) *access.Office {
	o := *d.office
	o.Origin = s.Origin
	if born, ok := ids.Born(s.ID); ok {
		o.Began = fax.At(born)
	}
	origin := o.OriginName()
	if origin == "" || origin == d.office.Node || d.cfg.NumbersOf == nil {
		return &o
	}
	o.Numbers = originNumbers{func() access.Numbers { return d.cfg.NumbersOf(o.Ledger.Origin(o.OriginName())) }}
	return &o
}

// originNumbers parses numbers for another node's location. It looks the location up on
// each use, since it can change during a session.
type originNumbers struct{ current func() access.Numbers }

func (o originNumbers) Read(typed string) (string, error)    { return o.current().Read(typed) }
func (o originNumbers) SiteOf(canonical string) string       { return o.current().SiteOf(canonical) }
func (o originNumbers) Blocked(typed string) (string, error) { return o.current().Blocked(typed) }
func (o originNumbers) Home() []string                       { return o.current().Home() }
