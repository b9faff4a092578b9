package consensus

import (
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"
)

// Member is a node in the Raft configuration.
type Member struct {
	Name   string
	Voter  bool
	Leader bool
}

// AddVoter adds a voter or promotes a non-voter. It must be called on the leader.
//
// A node that has lost its files must be removed first, because it has forgotten its vote.
func (n *Node) AddVoter(ctx context.Context, name string) error {
	return n.change(ctx, "add "+name+" as voter", func(r *instance) raft.Future {
		return r.AddVoter(raft.ServerID(name), raft.ServerAddress(name), 0, n.cfg.Timeouts.Apply)
	})
}

// AddNonvoter adds a node that receives the log but does not vote. It must be called on the
// leader.
func (n *Node) AddNonvoter(ctx context.Context, name string) error {
	return n.change(ctx, "add "+name+" as non-voter", func(r *instance) raft.Future {
		return r.AddNonvoter(raft.ServerID(name), raft.ServerAddress(name), 0, n.cfg.Timeouts.Apply)
	})
}

// Demote turns another voter into a non-voter. It must be called on the leader.
func (n *Node) Demote(ctx context.Context, name string) error {
	return n.change(ctx, "demote "+name, func(r *instance) raft.Future {
		return r.DemoteVoter(raft.ServerID(name), 0, n.cfg.Timeouts.Apply)
	})
}

// Remove removes a node from the configuration. It must be called on the leader, which may
// remove itself.
func (n *Node) Remove(ctx context.Context, name string) error {
	return n.change(ctx, "remove "+name+" from Raft", func(r *instance) raft.Future {
		return r.RemoveServer(raft.ServerID(name), 0, n.cfg.Timeouts.Apply)
	})
}

// change runs a Raft configuration change, which must be idempotent.
func (n *Node) change(ctx context.Context, op string, begin func(*instance) raft.Future) error {
	if err := n.checkLeader(ctx); err != nil {
		return err
	}
	r := n.raft()
	if err := r.wait(ctx, begin(r), nil); err != nil {
		return fmt.Errorf("%s: %w", op, n.classify(err))
	}
	return nil
}

// Members returns the local copy of the Raft configuration.
func (n *Node) Members() ([]Member, error) {
	future := n.raft().GetConfiguration()
	if err := future.Error(); err != nil {
		return nil, fmt.Errorf("cannot read the Raft configuration: %w", err)
	}
	leader := n.Leader()
	var members []Member
	for _, s := range future.Configuration().Servers {
		members = append(members, Member{
			Name:   string(s.ID),
			Voter:  s.Suffrage == raft.Voter,
			Leader: string(s.ID) == leader,
		})
	}
	return members, nil
}

// Logged returns the last log index, committed or not, and the current term, both as stored on
// disk. Peers use them to check that this node lost nothing in a restart (see Standpoint).
// Raft's in-memory term can be higher when the disk is full.
func (n *Node) Logged() (index, term uint64) {
	return n.raft().LastIndex(), n.disk.term.Load()
}

// votes returns whether this node is a voter and the number of other voters, or zero values
// on error.
func (n *Node) votes() (votes bool, others int) {
	members, err := n.Members()
	if err != nil {
		return false, 0
	}
	for _, m := range members {
		switch {
		case !m.Voter:
		case m.Name == n.cfg.Name:
			votes = true
		default:
			others++
		}
	}
	return votes, others
}

func (n *Node) otherVoters() int {
	_, others := n.votes()
	return others
}

// SoleVoter returns the name of the only voter in the local configuration, or "" if there are
// several or none.
func (n *Node) SoleVoter() string {
	members, _ := n.Members() // none after an error
	if voters := slices.DeleteFunc(members, func(m Member) bool { return !m.Voter }); len(voters) == 1 {
		return voters[0].Name
	}
	return ""
}
