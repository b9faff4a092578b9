package node

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/activation"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// A node is active or inactive from Open to Close, and reopens when that changes. An inactive node
// has only the configuration that Config.inward lists, runs no service of Node.follow, and has no
// delivery queue. A new gateway is therefore off unless it is exempted.

// Control RPCs for an inactive cluster.
const (
	MethodActivationPlan = "activation-plan" // returns an ActivationPlan
	MethodActivate       = MethodAdoptStore
)

// ActivationPlan describes the effect of MethodActivate.
type ActivationPlan = activation.Plan

// reopenDelay lets the response to an activation leave before the node closes.
const reopenDelay = time.Second

// inward returns the parts of c that serve signed-in readers. Sign-on and the object store are only read.
func (c Config) inward() Config {
	return Config{
		Cluster: c.Cluster, ClientListen: c.ClientListen, ClientLimits: c.ClientLimits, ClientNetwork: c.ClientNetwork, Web: c.Web, ShippedDir: c.ShippedDir,
		Seating: c.Seating, OIDC: c.OIDC, SignOn: c.SignOn, ObjectStore: c.ObjectStore,
		Station: c.Station, Place: c.Place, Header: c.Header, Receipts: c.Receipts, Retry: c.Retry, Documents: c.Documents, Reading: c.Reading, Covers: c.Covers,
		Values: c.Values, LocalSettings: c.LocalSettings, Off: c.Off, Digests: c.Digests, Follow: c.Follow, Preview: c.Preview,
	}
}

// openActivation decides whether the node is active. Nothing that acts outside may start before it.
func (n *Node) openActivation(ctx context.Context) error {
	state, err := n.cluster.Ledger().Activation()
	if state.Unchecked && n.cluster.Inactive() == "" {
		var found string
		if found, err = n.findOriginal(ctx, true); err == nil {
			err = n.cluster.SetInactive(ctx, n.Name(), found)
		}
	}
	if err != nil {
		return err
	}
	changed, stop := n.cluster.StateChanged()
	if n.inactive = n.cluster.Inactive(); n.inactive != "" {
		n.live.confine()
		n.log.Warn(n.inactiveText())
		n.conditions.Raise(fax.AlarmHistory, "inactive", n.inactiveText())
	} else {
		n.conditions.Watch(fax.AlarmHistory, "copy", n.cluster.Rival)
	}
	n.background(func(ctx context.Context) {
		defer stop()
		for n.cluster.Inactive() == n.inactive {
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
		}
		if n.inactive == "" || pause.For(ctx, reopenDelay) == nil {
			n.cluster.Reopen()
		}
	})
	rpc.HandleOwn(n.cluster, MethodActivationPlan, func(ctx context.Context, _ rpc.None) (ActivationPlan, error) { return n.ActivationPlan(ctx) })
	rpc.HandleOwn(n.cluster, MethodActivate, func(ctx context.Context, _ rpc.None) (rpc.None, error) { return rpc.None{}, n.Activate(ctx, n.Name()) })
	return nil
}

// inactiveText explains to users why the node is inactive. It returns "" for an active node.
func (n *Node) inactiveText() string {
	if n.inactive == "" {
		return ""
	}
	return fmt.Sprintf("this server is inactive and sends, receives and delivers nothing: %v; see faxmeshd activate", n.inactive)
}

func (n *Node) mayDial() bool {
	return n.inactive == "" && n.store.Load().MayDial() && n.cluster.MayDial()
}

// findOriginal returns the evidence that the cluster of which this one is a copy still runs, or "".
func (n *Node) findOriginal(ctx context.Context, askPeers bool) (found string, err error) {
	if askPeers {
		found, err = n.cluster.Original(ctx)
	}
	if found == "" {
		found = n.objectStore().OtherUser(ctx)
	}
	return found, cmp.Or(err, ctx.Err())
}

// Activate makes this cluster the live one and the owner of its object store, unless the original
// still runs. by is an account or a node. Inactive nodes then fail with cluster.ErrReopen.
func (n *Node) Activate(ctx context.Context, by string) error {
	if rival := n.cluster.Rival(); rival != "" {
		return fax.Errorf(fax.Conflict, "not activated: %v; stop it and wait a minute, or add this machine to it with faxmeshd join --fresh", rival)
	}
	// An active cluster gains only the store, which a former machine that still runs need not be using.
	if found, err := n.findOriginal(ctx, n.inactive != ""); err != nil {
		return err
	} else if found != "" {
		return fax.Errorf(fax.Conflict, "not activated: %v; stop the original first", found)
	}
	if n.config().ObjectStore.Bucket != nil && (n.inactive == "" || n.cluster.HasQuorum()) {
		adopting, cancel := context.WithTimeout(ctx, catchUpTimeout)
		defer cancel()
		if err := n.objectStore().Adopt(adopting); n.inactive == "" { // faxing must not wait for the store, which has an alarm
			return storeError(err)
		}
	}
	return n.cluster.SetInactive(ctx, by, "")
}

// ActivationPlan returns the effect of Activate.
func (n *Node) ActivationPlan(ctx context.Context) (ActivationPlan, error) {
	jobs, errJobs := n.cluster.Ledger().Tally()
	store, errStore := n.cluster.Ledger().ObjectStore()
	held, err := n.cluster.InDoubt(ctx)
	gainsStore := n.config().ObjectStore.Bucket != nil && (store.Inherited || n.inactive != "")
	return activation.NewPlan(n.inactive, n.config().Values, jobs.Queued, gainsStore, held), cmp.Or(errJobs, errStore, err)
}
