package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/feed"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// ErrReopen means that the node must be closed and opened again, so that Replace can change its files.
var ErrReopen = consensus.ErrReopen

// Files in datadir.Own.
const (
	stateFile   = "history.json"
	newerLedger = "newer.db"
)

const stateVersion = 1

// state is the content of stateFile.
type state struct {
	Version int        `json:"version"`
	Ran     fax.Millis `json:"ran"` // when the node last ran, to within ranInterval; not before its last backup
	Doubt   Doubt      `json:"doubt,omitzero"`
	Plan    plan       `json:"plan,omitzero"`

	Running  bool   `json:"running,omitempty"`  // not shut down since Ran, as in a snapshot of a running machine
	Inactive string `json:"inactive,omitempty"` // why this machine is a copy; the ledger has the state of a whole cluster
	Original string `json:"original,omitempty"` // where the node ran before this machine became a copy

	Rival fax.Millis `json:"rival,omitempty"` // when a restored cluster last announced itself
	Place string     `json:"place,omitempty"` // of the last start; see place
	Moved fax.Millis `json:"moved,omitempty"` // when Place changed, until AcceptMove

	SoleSince uint64 `json:"sole_since,omitempty"` // see position.Position
}

// plan is the work of the next Replace.
type plan struct {
	Adopt   bool                  `json:"adopt,omitempty"`   // newerLedger replaces the ledger and the Raft log
	Former  string                `json:"former,omitempty"`  // the directory in datadir.Former for the old ledger, if it has changes of its own
	Rebuild *consensus.Standpoint `json:"rebuild,omitempty"` // a new Raft log starts above this
}

func readState(own string) (s state, err error) {
	path := filepath.Join(own, stateFile)
	data, err := os.ReadFile(path)
	if err != nil {
		return s, unlessMissing(err)
	}
	if json.Unmarshal(data, &s) != nil || s.Version != stateVersion {
		return s, fmt.Errorf("%s is damaged or was written by a newer release; delete it, and start the node once with faxmeshd run --hold-queue", path)
	}
	return s, nil
}

func (s state) write(own string) error {
	s.Version = stateVersion
	data, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(own, stateFile), data, 0o600)
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// adopt fetches the ledger of a peer for the next Replace, and returns ErrReopen. forked means that
// this node's ledger may have changes that the peer's lacks. d may be zero.
func (g *Guard) adopt(ctx context.Context, from string, forked bool, d Doubt) (err error) {
	g.Node.Logger.Error("this node's history differs from that of another node; it takes that node's ledger", "peer", from, "own_changes", forked)
	if err := g.fetch(ctx, from); err != nil {
		return fmt.Errorf("cannot fetch the ledger of node %s: %w", from, err)
	}
	p := plan{Adopt: true}
	if forked {
		if p.Former, err = datadir.Supersede(g.Node.Dir, g.ID); err != nil {
			return err
		}
	}
	return g.reopenFor(p, d)
}

func (g *Guard) reopenFor(p plan, d Doubt) error {
	if err := g.update(func(s *state) { s.Plan, s.Doubt = p, s.Doubt.merge(d) }); err != nil {
		return err
	}
	return ErrReopen
}

func (g *Guard) fetch(ctx context.Context, from string) error {
	path := filepath.Join(g.Node.Own(), newerLedger)
	if err := unlessMissing(disk.Remove(path)); err != nil {
		return err
	}
	conn, err := g.Dial(ctx, from, peer.Feed)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	l, err := ledger.Open(path, g.Node.Logger)
	if err != nil {
		return err
	}
	return errors.Join(feed.Fetch(conn, l), l.Close())
}

// Replace makes the changes to a stopped node's files for which its Guard has returned ErrReopen.
// It can be repeated after an interruption.
func Replace(node datadir.Node) error {
	s, err := readState(node.Own())
	switch {
	case err != nil:
	case s.Plan.Adopt:
		err = replaceLedger(node, s.Plan.Former)
	case s.Plan.Rebuild != nil:
		err = rebuildLog(node, *s.Plan.Rebuild)
	default:
		return unlessMissing(disk.Remove(filepath.Join(node.Own(), newerLedger))) // of an interrupted fetch
	}
	if err != nil {
		return err
	}
	s.Plan = plan{}
	return s.write(node.Own())
}

// replaceLedger installs newerLedger, and leaves the node as one that has lost its Raft log.
func replaceLedger(node datadir.Node, former string) error {
	own := func(name string) string { return filepath.Join(node.Own(), name) }
	if _, err := os.Stat(own(newerLedger)); err != nil {
		return unlessMissing(err) // installed already
	}
	oldLog := own(datadir.Log + ".old")
	if err := errors.Join(consensus.SetLogAside(own(datadir.Log), oldLog), disk.RemoveAll(oldLog)); err != nil {
		return err
	}
	for _, name := range []string{datadir.Members, datadir.Ledger + ledger.WALSuffix, datadir.Ledger} {
		var err error
		if former == "" {
			err = disk.Remove(own(name))
		} else {
			err = durable.Rename(own(name), filepath.Join(node.Dir, datadir.Former, former, datadir.Own, name))
		}
		if unlessMissing(err) != nil {
			return err
		}
	}
	return durable.Rename(own(newerLedger), own(datadir.Ledger))
}

func rebuildLog(node datadir.Node, above consensus.Standpoint) error {
	l, err := ledger.Open(filepath.Join(node.Own(), datadir.Ledger), node.Logger)
	if err != nil {
		return err
	}
	cfg := consensus.Config{Name: node.Name, Dir: filepath.Join(node.Own(), datadir.Log), Machine: consensus.OverLedger(l), Logger: node.Logger}
	return errors.Join(consensus.Rebuild(cfg, above), l.Close())
}
