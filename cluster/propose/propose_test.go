package propose

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
)

// singleNode returns the proposer of a one-node cluster.
func singleNode(t *testing.T) *Proposer {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	dir := t.TempDir()
	l, _ := ledgertest.Open(t)
	raft, err := consensus.Open(consensus.Config{Name: "north", Dir: filepath.Join(dir, "raft"), Machine: consensus.OverLedger(l), Stream: consensus.Nobody(), Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { raft.Close() })
	if err := raft.Bootstrap(); err != nil {
		t.Fatal(err)
	}
	alone, err := island.Open(island.Config{Name: "north", Dir: dir, Ledger: l, Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { alone.Close() })
	p, err := New(t.Context(), Config{Name: "north", Ledger: l, Raft: raft, Island: alone, Leader: raft.Leader, Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A node whose clock was set back while it was down can still propose.
func TestClockSetBack(t *testing.T) {
	p := singleNode(t)
	note := ledger.Note{Activity: fax.Activity{At: 1, Who: "north", What: "look"}}
	if _, err := p.Propose(t.Context(), note); err != nil {
		t.Fatal(err)
	}
	p.numbers.mu.Lock()
	p.numbers.run = 1
	p.numbers.mu.Unlock()
	if _, err := p.Propose(t.Context(), note); err != nil {
		t.Fatal(err)
	}
	if run, err := p.cfg.Ledger.RunOf("north"); run <= 1 || err != nil {
		t.Error(run, err)
	}
	noted := 0
	for a, err := range p.cfg.Ledger.WholeActivity() {
		if err != nil {
			t.Fatal(err)
		}
		if a.What == "look" {
			noted++
		}
	}
	if noted != 2 {
		t.Errorf("%d of 2 are on record", noted)
	}
}

// A leader of an older release would commit a command with a newer field or value, which some
// nodes then apply and others reject. The node that proposes the command must refuse it.
func TestNewerFieldsAreNotForwarded(t *testing.T) {
	p := singleNode(t)
	p.started = time.Time{} // long ago
	old := fax.Node{Name: "old", Fingerprint: strings.Repeat("1", 64), PeerAddr: "10.0.0.9:7487", Knows: ledger.Revision3 - 1}
	if _, err := p.Propose(t.Context(), ledger.PutNode{Node: old}); err != nil {
		t.Fatal(err)
	}
	// A Raft node that was never bootstrapped is a follower.
	idle, _ := ledgertest.Open(t)
	follower, err := consensus.Open(consensus.Config{Name: "north", Dir: t.TempDir(), Machine: consensus.OverLedger(idle), Stream: consensus.Nobody(), Logger: p.cfg.Logger})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { follower.Close() })
	errForwarded := errors.New("forwarded to the leader")
	p.cfg.Raft, p.cfg.Leader = follower, func() string { return old.Name }
	p.cfg.Call = func(context.Context, string, string, []byte) ([]byte, error) { return nil, errForwarded }

	for name, propose := range map[string]func(context.Context, ledger.Command) (ledger.Result, error){"Propose": p.Propose, "Agree": p.Agree} {
		if _, err := propose(t.Context(), ledger.PutNode{Node: old}); !errors.Is(err, errForwarded) {
			t.Errorf("%s of a member record that all nodes support: %v", name, err)
		}
		for _, newer := range []ledger.Command{
			ledger.PutNode{Node: fax.Node{Location: fax.Location{Country: "DE"}}},
			ledger.Submit{Job: fax.Job{Layout: &fax.Layout{Image: fax.ImagePlain}}},
		} {
			_, err := propose(t.Context(), newer)
			if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "too old: old;") {
				t.Errorf("%s of a %T that needs the upgrade: %v", name, newer, err)
			}
		}
	}
}
