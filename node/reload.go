package node

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/node/desk"
)

// Reloadable holds the settings that can change while a node runs.
type Reloadable struct {
	DrainLimit time.Duration // see Config.DrainLimit
	// Web supplies CertificateFile, KeyFile and Proxies, and with Config also Certificate; its other
	// fields are ignored. Nil means that they are empty.
	Web     *Web
	Seating *desk.Seating // login rules; nil leaves them unchanged
	Config  *Config       // supplies the other live settings (settings.Key.Live); nil leaves them unchanged
}

// Reload applies r. After an error nothing has changed.
func (n *Node) Reload(r Reloadable) error {
	r.Web = new(*cmp.Or(r.Web, &Web{}))
	if old := n.reloaded.Load(); old != nil && r.Config == nil {
		r.Web.Certificate = old.Web.Certificate
	}
	if err := n.webFiles.Use(r.Web.CertificateFile, r.Web.KeyFile); err != nil {
		return err
	}
	n.reloaded.Store(&r)
	if r.Config != nil {
		next := *r.Config
		next.Mail = n.completeMail(next.Mail, n.config())
		n.applySite(&next)
		n.settings.SetLocal(next.LocalSettings)
		if n.store.Load() != nil && n.cluster.Inactive() != "" { // about to reopen, as after joining an inactive cluster
			n.live.confine()
		}
		n.live.update(&next)
	}
	if r.Seating != nil {
		n.desk.SetSeating(*r.Seating)
	}
	return nil
}

// followSettings calls follow as Config.Follow describes. It reads only the local ledger, so the
// settings hold without a quorum.
func (n *Node) followSettings(follow func(*Node) error) {
	if follow == nil {
		return
	}
	var applied uint64
	var site ownSite
	var failed bool
	apply := func() {
		site = n.ownSite()
		applied, _ = n.cluster.Ledger().SettingsVersion() // follow reports an unreadable ledger
		err := follow(n)
		if err != nil && !failed {
			n.log.Error("cannot apply the cluster's settings; the previous ones stay in force", "err", err)
		}
		failed = err != nil
	}
	changed, stop := n.cluster.StateChanged()
	apply()
	n.background(func(ctx context.Context) {
		defer stop()
		for retry := time.Tick(settingsRetry); ; {
			due := false
			select {
			case <-changed:
			case <-retry:
				due = failed || len(n.config().Off) > 0
			case <-ctx.Done():
				return
			}
			if version, _ := n.cluster.Ledger().SettingsVersion(); version == applied && site == n.ownSite() && !due {
				continue
			}
			// A joining node replays former settings before the ledger lists it as a member.
			if _, err := n.cluster.Ledger().Node(n.Name()); err == nil {
				apply()
			}
		}
	})
}

// catchUpTimeout limits the wait for the cluster while a person waits.
const catchUpTimeout = 5 * time.Second

// catchUpSettings applies the settings that were committed before the call. An island applies those
// that it has.
func (n *Node) catchUpSettings(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	if !n.cluster.IsIsland() {
		err = n.cluster.Fresh(ctx)
	}
	if follow := n.config().Follow; follow != nil {
		err = cmp.Or(follow(n), err)
	}
	return err
}
