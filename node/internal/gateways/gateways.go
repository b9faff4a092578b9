// Package gateways connects mail, print dialogs, watched folders and HylaFAX bridges to the desk and
// the cluster.
//
// The packages mailin, mailout, ipp and infolder speak the protocols. This one runs them, raises their
// alarms, and decides what is safe when several nodes or sites serve the same address.
package gateways

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Config configures New. All fields are required.
type Config struct {
	Cluster      *cluster.Cluster
	Desk         *desk.Desk
	Network      peer.Network // for the mail listener
	Certificates *webcert.Web
	Conditions   *alarm.Conditions
	IPP          settings.IPP
	Settings     func() Settings // returns those in force
	Log          *slog.Logger
}

// Settings holds the settings of the gateways that can change while a node runs.
type Settings struct {
	Mail  *Mail
	Place numbering.Place
	Site  string         // ID
	Zone  *time.Location // of the times in mails; nil means local time
}

// Service runs the gateways that create faxes at one node.
type Service struct {
	Config
	polling *chore.Shared // of the mailbox
}

// New returns a Service, and serves the other nodes' questions about its gateways. It starts none.
func New(cfg Config) *Service {
	rpc.Provide(cfg.Cluster, methodBridges, cfg.Desk.ConnectedBridges)
	rpc.Provide(cfg.Cluster, methodGateways, func() []string {
		return append(mailAddresses(cfg.Settings().Mail), printerAddresses(cfg.IPP)...)
	})
	return &Service{cfg, chore.Share(cfg.Cluster, methodMailbox)}
}

// methodBridges returns the token names of the HylaFAX bridges that are connected to a node.
const methodBridges rpc.Method[rpc.None, []string] = "bridges"

// BridgeFaults returns the faults of the bridges that have the given tokens. A bridge is down if no
// node has its connection, and stuck if a fax has waited for it longer than maxWait.
func BridgeFaults(ctx context.Context, c *cluster.Cluster, bridges []fax.APIToken, maxWait time.Duration) ([]alarm.Condition, error) {
	if len(bridges) == 0 {
		return nil, nil
	}
	// A bridge whose node is silent connects to another before the alarm starts.
	byNode, _ := methodBridges.All(ctx, c, append(c.OtherLiveNodes(), c.Name()), rpc.None{}, rpc.SurveyTimeout)
	connected := slices.Concat(slices.Collect(maps.Values(byNode))...)
	var faults []alarm.Condition
	for _, b := range bridges {
		tokens, _ := c.Ledger().APITokens(b.Account) // a removed account has none
		if !slices.ContainsFunc(tokens, func(t fax.APIToken) bool { return t.Name == b.Name }) {
			continue // a new setup has just replaced it
		}
		fault := alarm.Condition{Kind: fax.AlarmGateway, Subject: b.Name}
		if !slices.Contains(connected, b.Name) {
			fault.Text = fmt.Sprintf("the HylaFAX bridge of the account %s is not connected; start the service faxmesh-hylafax, or revoke the token %s", b.Account, b.Name)
		} else if b.Scopes.Has(fax.ScopeInbox) && maxWait > 0 {
			before := fax.Place{At: fax.At(time.Now().Add(-maxWait))}
			waiting, err := c.Ledger().ReceivedInCabinets(ctx, []ledger.Cabinet{{}}, ledger.Page{
				After:  before,
				Viewer: b.Account,
				Limit:  1,
				Trays:  []fax.Tray{fax.TrayOpen},
			}, nil)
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
