package cluster

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Propose replicates cmd to all nodes and returns once the local ledger reflects it; see
// propose.Proposer.Propose.
func (c *Cluster) Propose(ctx context.Context, cmd ledger.Command) (ledger.Result, error) {
	return c.proposer.Propose(ctx, cmd)
}

// commit replicates cmd through Raft and returns its result. Unlike Propose, it fails without
// a quorum instead of storing cmd locally.
func (c *Cluster) commit(ctx context.Context, cmd ledger.Command) (ledger.Result, error) {
	return c.proposer.Agree(ctx, cmd)
}

// Fresh is a read barrier: it returns once the local ledger contains every command
// committed before the call; see propose.Proposer.Fresh.
func (c *Cluster) Fresh(ctx context.Context) error { return c.proposer.Fresh(ctx) }

// ExpireLog removes this node's old Raft log entries; see consensus.Node.ExpireLog.
func (c *Cluster) ExpireLog(ctx context.Context, maxAge time.Duration) error {
	return c.raft.ExpireLog(ctx, maxAge)
}

// Position returns this node's Raft term and log indexes.
func (c *Cluster) Position() position.Position { return c.positions.Own() }

// Alone reports whether this node is an island (working without a quorum), and since when. The
// node stays an island until the cluster has imported its changes.
func (c *Cluster) Alone() (since time.Time, alone bool) { return c.island.Alone() }

// IsIsland is Alone without the time.
func (c *Cluster) IsIsland() bool {
	_, alone := c.Alone()
	return alone
}

// MayHaveCommitted reports whether the leader may have a fax or order that this node has proposed and does not know.
func (c *Cluster) MayHaveCommitted(id string) bool {
	return c.island.InDoubt(id) || c.island.InDoubt(fax.JobID(id, 0))
}

// Commit is Propose for background work that needs no result. It waits for at most a minute.
func (c *Cluster) Commit(ctx context.Context, cmd ledger.Command) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	_, err := c.Propose(ctx, cmd)
	return err
}

// Keep queues cmd, which must record a past event, to be committed later. If Keep returns nil,
// cmd is on disk and will be committed exactly once. Reads reflect cmd only after the commit.
func (c *Cluster) Keep(cmd ledger.Command) error { return c.island.Keep(cmd) }

// Kept returns the commands queued by Keep that are not yet known to be committed.
func (c *Cluster) Kept() ([]ledger.Command, error) { return c.island.Kept() }

// Merged reports whether the cluster has all changes of this node; see island.Island.Merged.
func (c *Cluster) Merged() (eras []string, merged bool) { return c.island.Merged() }

func (c *Cluster) noQuorum() bool {
	_, alone := c.Alone()
	return alone || c.Leader() == ""
}

// unreplicated describes the data, other than documents, that exists only on this node, or
// returns "".
func (c *Cluster) unreplicated() string {
	if n := c.island.Unheard(); n > 0 {
		return fmt.Sprintf("%d unreplicated records", n)
	}
	return c.former.Remains()
}

func (c *Cluster) backups() *backup.Source {
	return &backup.Source{
		ID: c.id, Ledger: c.ledger, Roaming: c.roaming.Store, Open: c.documents.Open, Note: c.island.Note, Logger: c.opt.Logger,
		Unagreed: c.island.Unheard, Begin: c.history.Ran, ReadArchived: c.documents.ReadArchived,
		Stored: c.documents.Local().Has, Thin: func() bool { return c.Links()[c.id.Name].Thin() },
		MemberDown: func() bool { return slices.ContainsFunc(c.Members(), func(m members.Status) bool { return !m.Alive }) },
		Alone:      func() bool { _, alone := c.Alone(); return alone || c.Fresh(c.life.ctx) != nil },
	}
}
