package propose

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
)

// follower returns the proposer of a node that follows leader, which responds with response.
func follower(t *testing.T, leader string, response []byte) *Proposer {
	p := singleNode(t)
	idle, _ := ledgertest.Open(t)
	raft, err := consensus.Open(consensus.Config{Name: "north", Dir: t.TempDir(), Machine: consensus.OverLedger(idle), Stream: consensus.Nobody(), Logger: p.cfg.Logger})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { raft.Close() })
	p.cfg.Raft, p.cfg.Leader = raft, func() string { return leader }
	p.cfg.Call = func(context.Context, string, string, []byte) ([]byte, error) { return response, nil }
	return p
}

func TestCommandThatNeverFitsIsTooLarge(t *testing.T) {
	for role, p := range map[string]*Proposer{"leader": singleNode(t), "follower": follower(t, "south", nil)} {
		for _, cmd := range []ledger.Command{
			ledger.Note{Activity: fax.Activity{Detail: strings.Repeat("x", ledger.MaxCommand)}},
			ledger.RotatePages{Pages: make([]int, 5000)}, // few bytes, but too many values
		} {
			if _, err := p.Propose(t.Context(), cmd); fax.KindOf(err) != fax.TooLarge {
				t.Errorf("%T at a %s: %v: %v", cmd, role, fax.KindOf(err), err)
			}
		}
	}
}

func TestAbandonedProposalNamesItsCause(t *testing.T) {
	for _, c := range []struct {
		name     string
		leader   string
		response []byte
		want     string
	}{
		{"no leader", "", nil, "no quorum"},
		{"busy leader", "south", []byte{NotLeader}, "could not commit the change in time"},
		{"unknown outcome", "south", []byte{Unknown}, "check whether the change was made"},
		{"unreadable result", "south", []byte{Done, 0xc1}, "check whether the change was made"},
	} {
		p := follower(t, c.leader, c.response)
		expired, cancel := context.WithDeadline(t.Context(), time.Time{}) // allows one attempt
		_, err := p.Agree(expired, ledger.Note{})
		cancel()
		if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v: %v; want unavailable: %s", c.name, fax.KindOf(err), err, c.want)
		}
	}
}

func TestCanceledProposalIsNoLostQuorum(t *testing.T) {
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := follower(t, "", nil).Agree(canceled, ledger.Note{})
	if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "canceled by the caller") {
		t.Errorf("%v: %v", fax.KindOf(err), err)
	}
}
