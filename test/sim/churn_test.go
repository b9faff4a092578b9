package sim

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Expectations for membership changes, which happen a minute apart.
const (
	settled   = 4 * time.Minute // limit for the voters to be rebalanced
	wantVotes = 5               // in clusters of more than four nodes
	standbys  = 2
)

// churn is a cluster with changing membership.
type churn struct {
	*simCluster
	lot      *rand.Rand
	next     int
	leader   string
	changes  int // leader changes
	excused  int // leader changes caused by the leader's own departure
	accounts []string
}

// TestMembershipChurn makes nodes join, leave and fail permanently, one at a time. It
// checks the set of voters, that leadership changes only for a reason, and that all ledgers
// end up equal.
//
// FAXMESH_SIM_NODES sets the number of nodes; 100 is feasible on an idle machine.
func TestMembershipChurn(t *testing.T) {
	t.Parallel()
	const comings, between = 10, time.Minute // and as many departures
	nodes, text := 14, os.Getenv("FAXMESH_SIM_NODES")
	if text == "" {
		ground.Long(t, "TestLeaderLeaves of package cluster")
		ground.Bulk(t)
	} else {
		var err error
		if nodes, err = strconv.Atoi(text); err != nil || nodes < 8 {
			t.Fatalf("FAXMESH_SIM_NODES=%s: at least 8 nodes", text)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		w := &churn{simCluster: newSimCluster(t, "n000", "site0"), lot: rand.New(rand.NewPCG(1, 2)), next: 1}
		w.timeouts = consensus.Timeouts{Heartbeat: 2 * time.Second, Election: 2 * time.Second, Lease: 2 * time.Second, Commit: 500 * time.Millisecond}
		w.stop("n000")
		w.open("n000")
		w.wait(10 * time.Second)
		for len(w.nodes) < nodes {
			w.joins()
		}
		w.awaitRoles()
		w.changes, w.excused = 0, 0
		begun := time.Now()
		for n := range comings {
			w.joins()
			w.work()
			w.wait(between)
			if n%3 == 1 {
				w.loseNode()
			} else {
				w.leaves()
			}
			w.work()
			w.wait(between)
			w.awaitRoles()
		}
		t.Logf("%d nodes; in %v there came %d and went %d; the leader changed %d times, %d of them since it went itself", nodes, time.Since(begun), comings, comings, w.changes, w.excused)
		if w.changes > w.excused {
			t.Errorf("the lead changed %d times, and %d leaders went", w.changes, w.excused)
		}
		w.awaitSameLedgers()
		w.closeAll()
	})
}

// wait sleeps for d while tracking leader changes.
func (w *churn) wait(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		w.checkLeader()
	}
}

func (w *churn) checkLeader() {
	for _, c := range w.nodes {
		if !c.IsLeader() || c.Name() == w.leader {
			continue
		}
		w.leader = c.Name()
		w.changes++
	}
}

// randomNode returns a random running node.
func (w *churn) randomNode() string {
	names := slices.Sorted(maps.Keys(w.nodes))
	return names[w.lot.IntN(len(names))]
}

func (w *churn) joins() {
	w.t.Helper()
	w.join(fmt.Sprintf("n%03d", w.next), fmt.Sprint("site", w.next%3), w.randomNode())
	w.next++
	w.wait(2 * time.Second)
}

// leaves makes a node leave gracefully and waits until it has.
func (w *churn) leaves() {
	w.t.Helper()
	name := w.randomNode()
	if name == w.leader {
		w.excused++
	}
	order, err := json.Marshal(leave.Order{})
	if err != nil {
		w.t.Fatal(err)
	}
	for begun := time.Now(); ; w.wait(time.Second) {
		var p leave.Progress
		answer, err := w.nodes[name].Call(w.t.Context(), name, leave.Method, order)
		if err == nil {
			err = json.Unmarshal(answer, &p)
		}
		if p.Done {
			break
		}
		if time.Since(begun) > settled {
			w.t.Fatalf("%s does not come to leave: %+v, %v", name, p, err)
		}
	}
	w.stop(name)
}

// loseNode crashes a node permanently and removes it.
func (w *churn) loseNode() {
	w.t.Helper()
	name := w.randomNode()
	if name == w.leader {
		w.excused++
	}
	w.net.Cut([]netip.Addr{w.hosts[name]})
	w.net.Reset(w.hosts[name])
	w.stop(name)
	w.wait(30 * time.Second)
	w.net.Mend()
	by := w.randomNode()
	order, err := json.Marshal(leave.RemoveOrder{Node: name, Force: true})
	if err != nil {
		w.t.Fatal(err)
	}
	if _, err := w.nodes[by].Call(w.t.Context(), by, leave.MethodRemove, order); err != nil {
		w.t.Errorf("%s is not removed: %v", name, err)
	}
}

// work commits a write.
func (w *churn) work() {
	w.t.Helper()
	by, account := w.randomNode(), fmt.Sprint("account", len(w.accounts))
	_, err := w.nodes[by].Propose(w.t.Context(), ledger.AddAccount{Account: fax.Account{Name: account, Rights: fax.Individual, Created: fax.At(time.Now())}, Hash: hash, By: "admin", Node: by})
	if err != nil {
		w.t.Errorf("%s, by way of %s: %v", account, by, err)
	}
	w.accounts = append(w.accounts, account)
}

// awaitRoles waits until voters and standbys have the expected counts and the voters are
// spread over the sites.
func (w *churn) awaitRoles() {
	w.t.Helper()
	var why string
	for begun := time.Now(); time.Since(begun) < settled; w.wait(5 * time.Second) {
		if why = w.roleProblem(); why == "" {
			return
		}
	}
	w.t.Errorf("after %v %s", settled, why)
}

// roleProblem describes a wrong assignment of roles, or returns "".
func (w *churn) roleProblem() string {
	if w.nodes[w.leader] == nil {
		return "there is no leader"
	}
	members := w.nodes[w.leader].Members()
	votes, at, stand := 0, map[string]int{}, 0
	for _, m := range members {
		if m.Voter {
			votes++
			at[m.Site]++
		} else if m.Standby {
			stand++
		}
		if w.nodes[m.Name] == nil || !m.Alive {
			return fmt.Sprintf("%s is a member and gone", m.Name)
		}
	}
	if len(members) != len(w.nodes) || votes != wantVotes || stand != standbys {
		return fmt.Sprintf("of %d nodes %d are members, %d vote, %d stand by", len(w.nodes), len(members), votes, stand)
	}
	for site, n := range at {
		if n > 2 || len(at) < 3 {
			return fmt.Sprintf("%d of the votes are at %s: %v", n, site, at)
		}
	}
	return ""
}

// awaitSameLedgers waits until all ledgers are equal and checks their content.
func (w *churn) awaitSameLedgers() {
	w.t.Helper()
	chains := map[string]int{}
	for begun := time.Now(); time.Since(begun) < settled; w.wait(time.Second) {
		clear(chains)
		for _, c := range w.nodes {
			index, chain := c.Ledger().Applied()
			chains[fmt.Sprint(index, chain)]++
		}
		if len(chains) == 1 {
			break
		}
	}
	if len(chains) != 1 {
		w.t.Errorf("there are %d different ledgers", len(chains))
	}
	for name, c := range w.nodes {
		for _, account := range w.accounts {
			if _, _, err := c.Ledger().Account(account); err != nil {
				w.t.Errorf("%s: %v", name, err)
			}
		}
	}
}
