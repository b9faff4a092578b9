package node

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
)

// gatewayNumbers refuses a local number that another site with the same mail domain, printer address
// or folder would read differently, because the sender does not choose the node.
type gatewayNumbers struct {
	access.Numbers
	node *Node
	// serves reports whether another node has the same gateway.
	serves func(node string) (yes, known bool)
}

func (g gatewayNumbers) Read(typed string) (string, error) {
	cfg := g.node.config()
	n, _ := phone.Read(typed) // Numbers reports the error
	if !dialling.DependsOnArea(cfg.Place, n) {
		return g.Numbers.Read(typed)
	}
	var undecided error
	for _, m := range g.node.cluster.Members() {
		if m.Site == cfg.Cluster.Site || m.Location.Area != "" && m.Location.Area == cfg.Place.Area && m.Location.Country == cfg.Place.Country {
			continue
		}
		if yes, known := g.serves(m.Name); yes {
			return "", fax.Errorf(fax.Invalid, "the number %s needs its area code, because several sites serve this address or folder", n.Digits)
		} else if !known {
			undecided = fax.Errorf(fax.Busy, "the number %s needs its area code until node %s responds", n.Digits, m.Name)
		}
	}
	to, err := g.Numbers.Read(typed)
	return to, cmp.Or(err, undecided)
}
