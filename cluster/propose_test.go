package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/propose"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A proposal is applied exactly once despite lost requests, lost responses, duplicates and
// leader changes.
func TestProposeExactlyOnce(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		var asks atomic.Int32
		for _, c := range w.nodes {
			c.Handle(propose.Method, func(ctx context.Context, from string, data []byte) ([]byte, error) {
				lost := func(string) ([]byte, error) { return append([]byte{propose.Unknown}, "lost"...), nil }
				switch ask := asks.Add(1); ask % 5 {
				case 0: // the request is lost
					return lost("")
				case 1: // the response is lost
					_, err := c.proposer.Answer(ctx, from, data)
					return lost(fmt.Sprint(err))
				case 2: // the request is duplicated
					if answer, err := c.proposer.Answer(ctx, from, data); err != nil {
						return answer, err
					}
				case 3: // leadership is lost along with the response
					if ask == 8 {
						_, err := c.proposer.Answer(ctx, from, data)
						return lost(fmt.Sprint(err, c.raft.Transfer()))
					}
				}
				return c.proposer.Answer(ctx, from, data)
			})
		}
		const each = 6
		for name, c := range w.nodes {
			for i := range each {
				res, err := c.Propose(testContext(t), ledger.Note{Activity: fax.Activity{At: 1, Who: name, What: "look", Object: fmt.Sprint(name, i)}})
				if err != nil || res.Void != ledger.VoidNot {
					t.Fatalf("%s %d: %+v, %v", name, i, res, err)
				}
			}
		}
		w.waitConverged()
		told := map[string]int{}
		for a, err := range w.nodes["west"].Ledger().WholeActivity() {
			if err != nil {
				t.Fatal(err)
			}
			if a.What == "look" {
				told[a.Object]++
			}
		}
		for object, n := range told {
			if n != 1 {
				t.Errorf("%s is told %d times", object, n)
			}
		}
		if len(told) != 3*each || asks.Load() <= each { // a proposer that becomes leader makes no RPCs
			t.Errorf("%d of %d are told, after %d asks", len(told), 3*each, asks.Load())
		}
	})
}

// The leader rejects a forwarded command that lacks the sender's sequence number.
func TestProposalWithoutNumber(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north := w.nodes["north"]
		note, err := ledger.Encode(ledger.Note{Activity: fax.Activity{At: 1, Who: "a", What: "look"}})
		if err != nil {
			t.Fatal(err)
		}
		numbered, err := ledger.Encode(ledger.Once{Node: "west", Run: 1, Seq: 1, Open: 1, Command: note})
		if err != nil {
			t.Fatal(err)
		}
		index, _ := north.Ledger().Applied()
		for why, data := range map[string][]byte{"none": note, "another's": numbered, "nothing": nil} {
			if _, err := north.proposer.Answer(testContext(t), "south", data); fax.KindOf(err) != fax.Invalid {
				t.Errorf("%s: %v", why, err)
			}
		}
		if now, _ := north.Ledger().Applied(); now != index {
			t.Error("something was taken")
		}
	})
}

// gate is a mutex that blocks durably under synctest.
type gate chan struct{}

func (g gate) Lock()   { g <- struct{}{} }
func (g gate) Unlock() { <-g }

// slowLedger applies no entries while its gate is locked.
type slowLedger struct {
	consensus.StateMachine
	gate gate
}

func (s *slowLedger) ApplyBatch(entries []consensus.Entry) ([][]byte, error) {
	s.gate.Lock()
	defer s.gate.Unlock()
	return s.StateMachine.ApplyBatch(entries)
}

// A password change takes effect on all nodes immediately: Fresh blocks on a lagging node
// until it has caught up.
func TestFresh(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		slow := &slowLedger{gate: make(gate, 1)}
		w.alter = func(o *Options) {
			if o.Name == "south" {
				o.wrapMachine = func(m consensus.StateMachine) consensus.StateMachine {
					slow.StateMachine = m
					return slow
				}
			}
		}
		w.addNodes("south")
		north, south := w.nodes["north"], w.nodes["south"]
		w.waitConverged()
		for name, c := range w.nodes {
			if err := c.Fresh(testContext(t)); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		slow.gate.Lock()
		const changed = "$argon2id$v=19$m=65536,t=1,p=1$c2FsdHNhbHRzYWx0$bmV3aGFzaG5ld2hhc2huZXdoYXNobmV3aGFzaG5ld2hhc2g"
		if _, err := north.Propose(testContext(t), ledger.SetPassword{Name: "admin", Hash: changed, By: "admin", Node: "north", At: fax.At(time.Now())}); err != nil {
			t.Fatal(err)
		}
		if _, old, err := south.Ledger().Account("admin"); old != hash || err != nil {
			t.Fatalf("the slow node has %q already, %v", old, err)
		}
		short, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if err := south.Fresh(short); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a node that is behind calls itself fresh: %v", err)
		}
		slow.gate.Unlock()
		if err := south.Fresh(testContext(t)); err != nil {
			t.Fatal(err)
		}
		if _, now, err := south.Ledger().Account("admin"); now != changed || err != nil {
			t.Errorf("fresh, and it shows %q, %v", now, err)
		}
	})
}

// Without a leader, Fresh gives up after a timeout, or immediately once the node is an
// island.
func TestFreshWithoutQuorum(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		island := w.partition("south")
		if err := island.Fresh(testContext(t)); !errors.Is(err, propose.ErrStale) {
			t.Errorf("cut off: %v", err)
		}
		waitFor(t, "the node is an island", func() bool { _, alone := island.Alone(); return alone && island.Leader() == "" })
		if err := island.Fresh(testContext(t)); !errors.Is(err, propose.ErrStale) || fax.KindOf(err) != fax.Internal {
			t.Errorf("an island: %v", err)
		}
		if _, err := island.proposer.AnswerFresh(testContext(t), "north", nil); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("asked by another: %v", err)
		}
	})
}
