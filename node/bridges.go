package node

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodBridges returns the token names of the HylaFAX bridges that are connected to a node.
const methodBridges rpc.Method[rpc.None, []string] = "bridges"

func (n *Node) openBridges() { rpc.Provide(n.cluster, methodBridges, n.desk.ConnectedBridges) }

// bridgeFaults returns the faults of the bridges that have the given tokens. A bridge is down if no
// node has its connection, and stuck if a fax has waited for it longer than maxWait.
func (n *Node) bridgeFaults(ctx context.Context, bridges []fax.APIToken, maxWait time.Duration) (faults []alarm.Condition, err error) {
	if len(bridges) == 0 {
		return nil, nil
	}
	// A bridge whose node is silent connects to another before the alarm starts.
	byNode, _ := methodBridges.All(ctx, n.cluster.Call, append(n.cluster.OtherLiveNodes(), n.Name()), rpc.None{}, surveyTimeout)
	connected := slices.Concat(slices.Collect(maps.Values(byNode))...)
	for _, b := range bridges {
		tokens, _ := n.cluster.Ledger().APITokens(b.Account) // a removed account has none
		if !slices.ContainsFunc(tokens, func(t fax.APIToken) bool { return t.Name == b.Name }) {
			continue // a new setup has just replaced it
		}
		fault := alarm.Condition{Kind: fax.AlarmGateway, Subject: b.Name}
		if !slices.Contains(connected, b.Name) {
			fault.Text = fmt.Sprintf("the HylaFAX bridge of the account %s is not connected; start the service faxmesh-hylafax, or revoke the token %s", b.Account, b.Name)
		} else if b.Scopes.Has(fax.ScopeInbox) && maxWait > 0 {
			before := fax.Place{At: fax.At(time.Now().Add(-maxWait))}
			waiting, err := n.cluster.Ledger().ReceivedInCabinets(ctx, []ledger.Cabinet{{}}, ledger.Page{After: before, Viewer: b.Account, Limit: 1, Trays: []fax.Tray{fax.TrayOpen}}, nil)
			if err != nil {
				return nil, err
			} else if len(waiting) > 0 {
				fault.Text = fmt.Sprintf("the HylaFAX bridge of the account %s does not deliver its faxes; read the log of the service faxmesh-hylafax", b.Account)
			}
		}
		if fault.Text != "" {
			faults = append(faults, fault)
		}
	}
	return faults, nil
}
