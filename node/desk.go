package node

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/drawing"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/clientconfig"
	"github.com/faxmesh/faxmesh/node/internal/outbox"
	"github.com/faxmesh/faxmesh/node/internal/overview"
	"github.com/faxmesh/faxmesh/node/internal/receiptissuer"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/selfcheck"
)

func (n *Node) openConverter(cfg Config) {
	n.drawer = drawing.Open(drawing.Config{
		Programs: cfg.Documents.Programs,
		Workers:  cfg.Documents.Workers,
		Covers:   cfg.Covers,
		Cache:    filepath.Join(cfg.Cluster.Dir, "cache", "pdf"),
		Scratch:  n.faxes.Scratch,
		Log:      n.log,
	})
	n.live.subscribe(func(c *Config) { n.drawer.Reload(c.Covers, n.headerWarnings(c.Header)) }, "HEADER")
	n.onClose(n.drawer.Close)
}

// headerWarnings logs and returns a warning if the header cannot show the sender's name.
func (n *Node) headerWarnings(h *Header) []string {
	if h == nil || h.Fonts == nil {
		return nil
	}
	warning := header.Warning(h.Fonts, h.Name)
	if warning == "" {
		return nil
	}
	n.log.Warn(warning)
	return []string{warning}
}

func (n *Node) openDesk(cfg Config) error {
	members := deskCluster{
		Cluster:  n.cluster,
		Tries:    n.cluster.Show(),
		Drainer:  n.control,
		Prover:   n.proofs,
		Client:   selfcheck.Client{Cluster: n.cluster},
		overview: n.overview,
	}
	cfg.Seating.Presence = members
	texts, err := n.openTextIndex(cfg)
	if err != nil {
		return err
	}
	addAddrs, pollAddrs := clientconfig.ShareAddrs(n.cluster, n.listener.Addr())
	n.background(pollAddrs)
	receipts := &receiptissuer.Issuer{
		Cluster: n.cluster,
		Faxes:   n.faxes,
		Style:   func() receiptissuer.Style { return receiptissuer.Style(n.config().Receipts) },
		KeyFile: filepath.Join(cfg.Cluster.Dir, "cluster", "receipts.pem"),
		Log:     n.log,
	}
	n.desk, err = desk.Open(desk.Config{
		Node:        n.cluster.Name(),
		ClusterID:   n.cluster.ID(),
		Keys:        n.cluster.Keys(),
		Dir:         cfg.Cluster.Dir,
		Ledger:      n.cluster.Ledger(),
		Cluster:     members,
		CheckDisk:   n.checkDiskResponds,
		InDoubt:     n.cluster.MayHaveCommitted,
		Blobs:       n.faxes.Blobs,
		Texts:       texts,
		AddAlarms:   n.monitor.AddUnstored,
		Settings:    n.settings,
		Drawer:      n.drawer,
		Notifier:    n.callbacks.Notifier,
		Tasks:       n.chores,
		Log:         n.log,
		Certificate: n.cluster.Certificate,
		Seal:        n.cluster.Blobs().AtRest,
		Admit:       n.cluster.Blobs().Admit,
		Numbers:     n.dialling,
		NumbersOf:   n.dialling.NumbersOf,
		Roaming:     n.cluster.Roaming(),
		Mirrored:    n.mirrors,
		Sites:       n.overview,
		Activator:   n,
		Waits:       func(jobs []fax.Job) { n.outgoing.ExplainWaits(n.dispatch, jobs) },
		Abandon:     n.dispatch.Abandon,
		LeaderAhead: n.cluster.LeaderAhead,
		LineNumbers: n.dialling.LineNumbers,
		HasOwner:    n.dialling.HasOwner,
		Plan:        n.outgoing,
		OwnNumbers:  n.dialling.OwnNumbers,
		Prepare:     delivery.Prepare,
		Receipt:     receipts.Write,
		Dialogues:   n.control.CallLog,
		Calls:       n.control.Calls,
		Trunks:      n.trunks.List,
		Backups:     n.backups.List,
		Recorders:   n.recorders(),
		Headed:      n.faxes.Download,
		Shipped:     clientconfig.SettingsReader(cmp.Or(cfg.ShippedDir, cfg.Cluster.Dir), n.log),
		MakesFax:    func(address string) bool { return n.config().Mail.gateway().MakesFax(address) },
		Folders:     outbox.ShareFolderNames(n.cluster, cfg.OutFolders),
		Reached:     addAddrs,
		Probe:       n.callbacks.Probe,
		Directory:   &n.signOn,
		Used:        n.openPrefetch(cfg),
		Seating:     cfg.Seating,
		UploadPeers: uploads.Peers{Names: n.cluster.OtherLiveNodes, Call: n.cluster.Call},

		ClientRejected: func(err error) { n.conditions.TestFailed(n.Name(), fax.TestOIDC, err.Error()) },
	})
	if err != nil {
		return fmt.Errorf("open desk: %w", err)
	}
	n.stopOnClose(n.desk.Close)
	n.live.subscribe(func(c *Config) { n.desk.SetOIDC(c.OIDC) }, "OIDC")
	n.conditions.Watch(fax.AlarmSettings, alarm.RequireSubject, n.desk.SignOnFault)
	rpc.Provide(n.cluster, methodActive, n.desk.Actives)
	n.cluster.Handle(uploads.Method, n.desk.ServeUploads)
	rpc.Provide(n.cluster, overview.MethodFileRules, n.desk.FileRules)
	return nil
}
