// Package create sets up a one-node cluster: from scratch, from a backup, or from a
// surviving node after quorum is lost.
package create

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

const (
	bootstrapTimeout = 30 * time.Second      // for the first entries; a single node elects itself immediately
	electionPoll     = 50 * time.Millisecond // while waiting for that election
)

// Administrator is the first account of a new cluster.
type Administrator struct {
	Name string // login name
	Hash string // argon2id hash of the password, as a PHC string
}

// New creates a cluster with node as its only member: the CA, the keys and a ledger with
// the first administrator. It fails without changes if the directory already belongs to a
// cluster. ofNodes are its first node settings, which must be valid, in canonical form and not secret.
func New(node datadir.Node, admin Administrator, ofNodes []fax.SettingEdit) error {
	if err := datadir.CheckUnowned(node.Dir); err != nil {
		return err
	}
	if err := fax.CheckName("account", admin.Name); err != nil {
		return err
	}
	id, err := peer.Found(node.Name)
	if err != nil {
		return err
	}
	staging := filepath.Join(node.Dir, datadir.New)
	if err := disk.RemoveAll(staging); err != nil {
		return fmt.Errorf("cannot remove the files of a partly created cluster: %w", err)
	}
	if err := durable.MkdirAll(filepath.Join(staging, datadir.Identity), 0o700); err != nil {
		return err
	}
	if err := id.Save(filepath.Join(staging, datadir.Identity)); err != nil {
		return err
	}
	if err := bootstrap(staging, id, node, admin, ofNodes); err != nil {
		return fmt.Errorf("create ledger: %w", err)
	}
	return durable.Rename(staging, node.Own())
}

// bootstrap creates the ledger of a one-node cluster, with the first administrator and
// member.
func bootstrap(dir string, id *peer.Identity, node datadir.Node, admin Administrator, ofNodes []fax.SettingEdit) (err error) {
	l, err := ledger.Open(filepath.Join(dir, datadir.Ledger), node.Logger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	n, err := consensus.Open(consensus.Config{
		Name: id.Name, Dir: filepath.Join(dir, datadir.Log), Machine: consensus.OverLedger(l), Stream: consensus.Nobody(),
		Logger: node.Logger,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.Close()) }()
	if err := n.Bootstrap(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), bootstrapTimeout)
	defer cancel()
	now := fax.At(time.Now())
	commands := []ledger.Command{
		ledger.FinishUpgrade{At: now, Level: ledger.Revision10},
		ledger.AddAccount{
			Account: fax.Account{Name: admin.Name, Rights: fax.Administrator, Created: now},
			Hash:    admin.Hash, By: admin.Name, Node: id.Name,
		},
		ledger.PutNode{Node: memberRecord(node, id, now)},
	}
	if len(ofNodes) > 0 {
		change := ledger.ChangeSettings{By: admin.Name, Node: id.Name, At: now}
		for _, e := range ofNodes {
			change.Values = append(change.Values, ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: e.Name, Site: e.Site, Node: e.Node, Value: e.Value}})
		}
		commands = append(commands, change)
	}
	for _, cmd := range commands {
		if err := applySingle(ctx, n, cmd); err != nil {
			return err
		}
	}
	return nil
}

func memberRecord(node datadir.Node, id *peer.Identity, joined fax.Millis) fax.Node {
	return fax.Node{
		Name: id.Name, PeerAddr: node.PeerAddr, ClientAddr: node.ClientAddr, Fingerprint: id.Fingerprint(), Joined: joined,
		Site: node.Site, NoVote: node.NoVote, Knows: ledger.Newest,
	}
}

// applySingle commits cmd on a single-node Raft cluster, waiting for the node to elect
// itself.
func applySingle(ctx context.Context, n *consensus.Node, cmd ledger.Command) error {
	data, err := ledger.Encode(cmd)
	if err != nil {
		return err
	}
	for {
		answer, err := n.Apply(ctx, data)
		var notLeader consensus.ErrNotLeader
		if errors.As(err, &notLeader) && pause.For(ctx, electionPoll) == nil {
			continue
		}
		if err != nil {
			return err
		}
		res, err := ledger.DecodeResult(answer)
		if err != nil {
			return err
		}
		if res.Err != nil {
			return res.Err
		}
		return nil
	}
}
