package cluster

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Commands from the next release stop no node, whether a newer node sends one to an older
// leader or a newer leader proposes one while an older member exists.
func TestNewerChangesWait(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.waitConverged()
		north := w.nodes["north"]
		newer := binary.BigEndian.AppendUint16(nil, uint16(ledger.Newest)+1)
		newer = append(newer, 0x80)
		waitFor(t, "both islands have confirmed their jobs", func() bool {
			nodes, err := north.Ledger().Nodes()
			return err == nil && len(nodes) == 2 && nodes[0].Knows == ledger.Newest && nodes[1].Knows == ledger.Newest
		})
		once, err := ledger.Encode(ledger.Once{Node: "south", Run: 1, Seq: 1, Open: 1, Command: newer})
		if err != nil {
			t.Fatal(err)
		}
		refusals := map[string]error{"plain": members.MayPropose(north.Ledger(), newer), "wrapped": members.MayPropose(north.Ledger(), once)}
		_, refusals["sent"] = north.proposer.Answer(testContext(t), "south", once)
		for what, err := range refusals {
			if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "not yet upgraded: north, south") {
				t.Errorf("%s: %v", what, err)
			}
		}
		w.propose("south", "clerk")

		token, err := north.NewToken(testContext(t), "admin", 1, time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		old := map[string]any{"secret": secretOf(t, token), "request": request(t), "node": fax.Node{Name: "west", Knows: ledger.Baseline - 1}}
		if err := w.requestJoin(old); fax.KindOf(err) != fax.Unsupported {
			t.Errorf("a node of an older release joins: %v", err)
		}
		old["node"] = fax.Node{Name: "west", Knows: ledger.Newest}
		if err := w.requestJoin(old); err != nil { // the token is still usable
			t.Error(err)
		}
	})
}

// request returns a certificate request like that of a joining node.
func request(t *testing.T) []byte {
	t.Helper()
	a, err := peer.Apply(t.TempDir(), "west")
	if err != nil {
		t.Fatal(err)
	}
	r, err := a.Request()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// requestJoin sends north a join request from an unauthenticated peer.
func (w *testCluster) requestJoin(question map[string]any) error {
	w.t.Helper()
	north := w.nodes["north"]
	conn, err := peer.DialJoin(testContext(w.t), w.network(), north.PeerAddr().String(), north.id.Authority())
	if err != nil {
		w.t.Fatal(err)
	}
	defer conn.Close()
	frame, err := json.Marshal(question)
	if err == nil {
		err = peer.WriteFrame(conn, frame)
	}
	if err == nil {
		frame, err = peer.ReadFrame(conn, 1<<20)
	}
	var answer struct{ Error *fax.Error }
	if err == nil {
		err = json.Unmarshal(frame, &answer)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	if answer.Error != nil {
		return answer.Error
	}
	return nil
}

// addLostMember simulates the member "old", which ran a release with the given level and is down.
func (w *testCluster) addLostMember(level int) fax.Node {
	w.t.Helper()
	old := fax.Node{Name: "old", Fingerprint: strings.Repeat("1", 64), PeerAddr: "127.0.0.1:1", Knows: level}
	if _, err := w.nodes["north"].Propose(testContext(w.t), ledger.PutNode{Node: old}); err != nil {
		w.t.Fatal(err)
	}
	return old
}

var someNote = ledger.Note{Activity: fax.Activity{At: 1, Who: "admin", What: "look"}}

// A lost member of a release below StoppedFloor is named and stops all work, until it is removed.
func TestLostMemberBelowFloor(t *testing.T) {
	for _, level := range []int{0, ledger.Revision2, ledger.StoppedFloor - 1} {
		t.Run(fmt.Sprint(level), func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				north := w.nodes["north"]
				w.addLostMember(level)
				if err := north.Keep(someNote); err != nil {
					t.Fatal(err)
				}
				_, refusal := north.Propose(testContext(t), someNote)
				if fax.KindOf(refusal) != fax.Unavailable || !strings.Contains(refusal.Error(), "too old: old;") {
					t.Fatalf("a change: %v; want a refusal that names the member", refusal)
				}
				if north.MayDial() || north.island.Unheard() == 0 {
					t.Error("the node may dial, or has not retained its queued entry")
				}

				if _, err := north.remover.Remove(testContext(t), leave.RemoveOrder{Node: "old"}); err != nil {
					t.Fatal(err)
				}
				w.propose("north", "clerk")
				waitFor(t, "the node dials, and has committed its entry", func() bool { return north.MayDial() && north.island.Unheard() == 0 })
			})
		})
	}
}

// After a skipped release, the first node works while the other is still stopped, but commits nothing that it lacks.
func TestStoppedMemberOfASkippedRelease(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north := w.nodes["north"]
		w.addLostMember(ledger.StoppedFloor)
		if _, err := north.Propose(testContext(t), someNote); err != nil || north.ReleaseFault() != "" {
			t.Errorf("a change ends with %v while the fault is %q; want neither", err, north.ReleaseFault())
		}
		_, refusal := north.Propose(testContext(t), ledger.ExpireCredentials{})
		if fax.KindOf(refusal) != fax.Unavailable || !strings.Contains(refusal.Error(), "not yet upgraded: old") {
			t.Errorf("a command of the skipped release: %v; want a refusal that names the member", refusal)
		}
		if err := members.CheckFloor(north.ledger, func() []string { return []string{"old"} }); err == nil {
			t.Error("the member may run beside this release")
		}
	})
}

// A change right after the start waits for the other members to record their upgrade.
func TestChangeWaitsForJointUpgrade(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		north, old := w.nodes["north"], w.addLostMember(ledger.StoppedFloor-1)
		time.AfterFunc(time.Second, func() {
			old.Knows = ledger.Floor
			if _, err := north.Propose(t.Context(), ledger.PutNode{Node: old}); err != nil {
				t.Error(err)
			}
		})
		if _, err := north.Propose(testContext(t), someNote); err != nil || north.ReleaseFault() != "" {
			t.Errorf("the change ends with %v while the fault is %q; want neither", err, north.ReleaseFault())
		}
	})
}

// A node that is upgraded while it is cut off cannot know the others' release, and works alone.
func TestIslandIgnoresFloor(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south")
		w.addLostMember(ledger.StoppedFloor - 1)
		w.waitConverged()
		northAddr := w.nodes["north"].PeerAddr().String()
		w.nodes["south"].Close()
		w.nodes["north"].Close()

		south := w.open("south", w.free)
		listing := ledger.NoteListing{Activity: fax.Activity{At: 1, Who: "admin", What: "listed"}} // unknown to the member
		if _, err := south.Propose(testContext(t), listing); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the island dials", south.MayDial)

		north := w.open("north", northAddr)
		time.Sleep(time.Minute)
		if _, alone := south.Alone(); !alone {
			t.Error("the island has merged beside a member that is too old")
		}
		if _, err := north.remover.Remove(testContext(t), leave.RemoveOrder{Node: "old"}); err != nil {
			t.Fatal(err)
		}
		waitFor(t, "the island merges", func() bool { _, alone := south.Alone(); return !alone })
	})
}
