package node

import (
	"context"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/internal/selfcheck"
)

// parts adapts the cluster to the interfaces that the server's components require.
type parts struct {
	*Node
	selfcheck.Client
}

func (p *parts) prepare() error {
	if err := disk.RemoveAll(p.scratch); err != nil {
		return fmt.Errorf("cannot clear the directory for temporary files: %w", err)
	}
	if err := durable.MkdirAll(p.scratch, 0o700); err != nil {
		return fmt.Errorf("cannot create the directory for temporary files: %w", err)
	}
	return nil
}

func (p *parts) Propose(ctx context.Context, c ledger.Command) (ledger.Result, error) {
	return p.cluster.Propose(ctx, c)
}

func (p *parts) Keep(c ledger.Command) error { return p.cluster.Keep(c) }

func (p *parts) Kept() ([]ledger.Command, error) { return p.cluster.Kept() }

func (p *parts) Fresh(ctx context.Context) error { return p.cluster.Fresh(ctx) }

func (p *parts) Alone() bool { return p.cluster.IsIsland() }

func (p *parts) Resting() bool { return p.cluster.Resting(p.cluster.Name()) }

func (p *parts) IsLeader() bool { return p.cluster.IsLeader() }

func (p *parts) Sessions() []presence.Session { return p.cluster.Presence().Sessions("") }

func (p *parts) SessionsOf(account string) []presence.Session {
	return p.cluster.Presence().Sessions(account)
}

func (p *parts) Elsewhere(sessionID string) bool { return p.cluster.Presence().Elsewhere(sessionID) }

func (p *parts) EraseRoaming(owner string) error { return p.cluster.Roaming().Erase(owner) }

func (p *parts) PutSession(s presence.Session) error { return p.cluster.Show().PutSession(s) }

func (p *parts) DropSession(client string) { p.cluster.Show().DropSession(client) }

func (p *parts) ShowWrong(w presence.Wrong) error { return p.cluster.Show().ShowWrong(w) }

func (p *parts) HideWrong(key string) { p.cluster.Show().HideWrong(key) }

func (p *parts) WrongsElsewhere(key string) []presence.Wrong {
	return p.cluster.Show().WrongsElsewhere(key)
}

func (p *parts) NewToken(ctx context.Context, by string, uses int, life time.Duration) (string, error) {
	return p.cluster.NewToken(ctx, by, uses, life)
}

func (p *parts) Drain(ctx context.Context, account string, d fax.Drain) error {
	return p.control.Drain(ctx, account, d)
}

func (p *parts) Status() ([]fax.NodeStatus, error) { return p.overview.Status() }
