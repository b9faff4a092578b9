package node

import (
	"context"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/selfcheck"
)

// MethodTestSettings is the RPC that runs a fax.SettingsTest at one node.
const MethodTestSettings = string(selfcheck.MethodTest)

func (n *Node) openSelfCheck(cfg Config) {
	tests := selfcheck.New(selfcheck.Config{
		Cluster:      n.cluster,
		Source:       testedSettings{n},
		Stored:       n.settings,
		Planner:      n.outgoing,
		Trunks:       n.trunks,
		Mailer:       n.mailer,
		Mirror:       n.mirror,
		Backups:      n.backups,
		SignOn:       n.signOn.Load,
		DiagnoseOIDC: n.desk.DiagnoseOIDC,
		Conditions:   &n.conditions,
		Dir:          cfg.Cluster.Dir,
		Inactive:     n.inactiveText(),
		Log:          n.log,
	})
	// Trunks, backups and the object store are monitored by their own components.
	for _, topic := range []string{fax.TestMail, fax.TestDirectory, fax.TestOIDC} {
		n.follow(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
			if cfg.Follow != nil {
				wg.Go(func() { tests.Watch(ctx, topic) })
			}
		}, strings.ToUpper(topic))
	}
}

// testedSettings implements selfcheck.Source.
type testedSettings struct{ node *Node }

func (s testedSettings) CatchUp(ctx context.Context) error { return s.node.catchUpSettings(ctx) }

func (s testedSettings) Current() selfcheck.Settings { return s.node.config().tested() }

func (s testedSettings) Preview(stored nodesettings.Snapshot) (selfcheck.Settings, error) {
	cfg := s.node.config()
	if cfg.Preview == nil {
		return cfg.tested(), nil
	}
	next, err := cfg.Preview(stored)
	next.Mail = s.node.completeMail(next.Mail, cfg)
	if next.Mail.OAuthRefresh != cfg.Mail.OAuthRefresh {
		next.Mail.RefreshStore = nil // the store must keep the token that is in use
	}
	return next.tested(), err
}

func (c *Config) tested() selfcheck.Settings {
	return selfcheck.Settings{
		Place:       c.Place,
		Trunks:      c.trunks(),
		Mail:        c.Mail.gateway(),
		Directory:   (*bookmirror.Directory)(c.Directory),
		SignOn:      c.SignOn,
		OIDC:        c.OIDC,
		Backups:     (*autobackup.Settings)(c.Backups),
		ObjectStore: c.ObjectStore,
		Off:         c.Off,
		Digests:     c.Digests,
	}
}
