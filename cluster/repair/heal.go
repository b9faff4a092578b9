package repair

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/feed"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

const (
	maxRepairs  = 10 // per day; more indicates failing hardware
	fetchRetry  = 2 * time.Second
	dialTimeout = 5 * time.Second
	logInterval = time.Minute // between log messages while no node has the ledger
)

// Heal repairs the damage recorded by Note. A corrupt ledger is replaced with another
// node's, and a corrupt log with an empty one (see consensus.SetLogAside). Both steps can
// be repeated if interrupted.
func Heal(ctx context.Context, node datadir.Node, id *peer.Identity) error {
	dir := node.Own()
	d, err := readDamage(dir)
	if err != nil || !d.Ledger && !d.Log {
		return err
	}
	d.Healed = d.recent(time.Now())
	if len(d.Healed) >= maxRepairs {
		return fax.Errorf(fax.Conflict, "files of node %s were damaged %d times in a day (%s), so automatic repair has stopped: check the machine's disk and memory, then delete %s",
			id.Name, len(d.Healed), d.Why, filepath.Join(dir, damageFile))
	}
	if err := durable.MkdirAll(filepath.Join(dir, datadir.Damaged), 0o700); err != nil {
		return err
	}
	if d.Log {
		if err := consensus.SetLogAside(filepath.Join(dir, datadir.Log), filepath.Join(dir, datadir.Damaged, datadir.Log)); err != nil {
			return err
		}
	}
	if d.Ledger {
		if err := replaceLedger(ctx, node, id); err != nil {
			return fmt.Errorf("the ledger of node %s is damaged: %w", id.Name, err)
		}
	}
	node.Logger.Warn("damaged files set aside", "ledger", d.Ledger, "log", d.Log, "aside", filepath.Join(dir, datadir.Damaged), "was", d.Why)
	return damage{Healed: append(d.Healed, fax.At(time.Now()))}.write(dir)
}

// replaceLedger replaces the corrupt ledger with another node's. In a one-node cluster it
// uses an empty ledger if the log is complete enough to rebuild it.
func replaceLedger(ctx context.Context, node datadir.Node, id *peer.Identity) error {
	dir := node.Own()
	path, log := filepath.Join(dir, datadir.Ledger), filepath.Join(dir, datadir.Log)
	needed, err := consensus.Needed(log)
	if err != nil {
		return err
	}
	known, err := salvage(node, id)
	if err != nil {
		return err
	}
	made := path + ".healed"
	if err := disk.Remove(made); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := fetchLedger(ctx, node, id, made, known, needed); err != nil {
		return err
	}
	if err := errors.Join(durable.MkdirAll(log, 0o700), consensus.MarkFed(log)); err != nil {
		return err
	}
	if err := durable.Rename(path, filepath.Join(dir, datadir.Damaged, datadir.Ledger)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot move the damaged ledger aside: %w", err)
	}
	return durable.Rename(made, path)
}

// salvage reads the member list from a corrupt ledger, saves it in its own file and returns
// the members. If the list is unreadable, it returns the last saved one.
func salvage(node datadir.Node, id *peer.Identity) (known []fax.Node, err error) {
	l, err := ledger.Open(filepath.Join(node.Own(), datadir.Ledger), node.Logger)
	if err != nil {
		l = nil
	}
	path := filepath.Join(node.Own(), datadir.Members)
	b, err := members.Open(path, id.Name, l, node.Logger)
	if err != nil {
		return nil, err
	}
	if l == nil {
		return b.Told().Nodes, nil
	}
	defer l.Close() // already corrupt, so errors are irrelevant
	r, err := b.Current()
	if err != nil || len(r.Nodes) == 0 {
		return b.Told().Nodes, nil
	}
	return r.Nodes, r.Write(path)
}

// fetchLedger copies the ledger of one of candidates to path. It retries until a candidate has
// applied the Raft log up to minIndex.
func fetchLedger(ctx context.Context, node datadir.Node, id *peer.Identity, path string, candidates []fax.Node, minIndex uint64) (err error) {
	l, err := ledger.Open(path, node.Logger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	for logged := (time.Time{}); ; {
		others := 0
		for _, n := range candidates {
			if n.Name == id.Name || n.PeerAddr == "" {
				continue
			}
			others++
			err := fetchFrom(ctx, node, id, n, l)
			if index, _ := l.Applied(); index > 0 && index >= minIndex {
				node.Logger.Warn("damaged ledger replaced with a copy from another node", "peer", n.Name, "index", index)
				return nil
			}
			node.Logger.Debug("cannot fetch a copy of the ledger from another node", "peer", n.Name, "needed", minIndex, "err", err)
		}
		switch {
		case others == 0 && len(candidates) == 1 && minIndex == 0:
			node.Logger.Warn("rebuilding damaged ledger from this node's Raft log")
			return nil
		case others == 0:
			return fax.Errorf(fax.Unavailable, "no other node has a copy of the ledger; restore the last backup into a new directory: faxmeshd restore --help")
		case time.Since(logged) > logInterval:
			logged = time.Now()
			node.Logger.Error("this node's ledger is damaged and no other node has supplied a copy yet; start the other nodes, or restore a backup into a new directory", "needed", minIndex)
		}
		if err := pause.For(ctx, fetchRetry); err != nil {
			return err
		}
	}
}

func fetchFrom(ctx context.Context, node datadir.Node, id *peer.Identity, n fax.Node, l *ledger.Ledger) error {
	dialling, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := peer.DialNode(dialling, node.Network, id, n.PeerAddr, n.Name, n.Fingerprint, peer.Feed)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	return feed.Fetch(conn, l)
}
