package sim

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Schedule of a working day. All nodes are off at night, which keeps the simulation short
// and makes each island reload its local state every morning.
const (
	morning  = time.Minute     // for islands to form
	workday  = 3 * time.Minute // faxes are submitted and received
	evening  = 4 * time.Minute // for retries of busy numbers
	faxesOut = 14              // per node and day
	faxesIn  = 6
)

// week records the work done during the simulated week.
type week struct {
	*simCluster
	sent     []string          // job IDs, which also determine the numbers
	received []string          // ids
	edits    map[string]string // profile fields of "admin"
	logins   int
}

func (w *week) number(id string) string {
	j, err := w.nodes["a"].Ledger().Job(id)
	if err != nil {
		w.t.Fatalf("fax %s: %v", id, err)
	}
	return fax.Digits(j.Number)
}

func (w *week) must(node string, c ledger.Command) {
	w.t.Helper()
	if r, err := w.nodes[node].Propose(w.t.Context(), c); err != nil || r.Err != nil {
		w.t.Errorf("day of %s, node %s: %T: %v, %v", time.Now().Format("Mon 15:04"), node, c, err, r.Err)
	}
}

// work runs one day's work on nodes.
func (w *week) work(day int, nodes []string) {
	w.t.Helper()
	for n := range faxesOut {
		for i, node := range nodes {
			now := fax.At(time.Now())
			id := fmt.Sprintf("%s-%d-%d", node, day, n)
			number := fmt.Sprintf("%d%d%02d%d", i+1, day, n, n%3%2)
			w.must(node, ledger.Submit{Job: fax.Job{ID: id, Owner: "admin", Number: number, Home: node, Submitted: now,
				Fax: fax.Document{Hash: fmt.Sprintf("%064x", n+1), Size: 9, Pages: 1 + n%2}}})
			w.sent = append(w.sent, id)
			if n < faxesIn {
				id = "in-" + id
				w.must(node, ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: node, Line: "l0", At: now, Assigned: []string{"admin"},
					Fax: fax.Document{Hash: fmt.Sprintf("%064x", n+1), Size: 9, Pages: 1}}})
				w.received = append(w.received, id)
			}
			if n%5 == 0 {
				w.visit(node, day, n)
			}
		}
		time.Sleep(workday / faxesOut)
	}
}

// visit logs in, edits the profile and logs out.
func (w *week) visit(node string, day, n int) {
	w.t.Helper()
	c, id := w.nodes[node], fmt.Sprintf("s-%s-%d-%d", node, day, n)
	if err := c.Show().PutSession(presence.Session{ID: id, Account: "admin", Node: node, Since: fax.At(time.Now())}); err != nil {
		w.t.Errorf("log in at %s: %v", node, err)
	}
	field := fmt.Sprintf("%s-%d", node, n)
	value := fmt.Sprint("day ", day)
	if err := c.Roaming().Edit(roaming.Edit{Key: roaming.Key{Kind: roaming.Profile, Owner: "admin", ID: "settings"}, Set: map[string]string{field: value}}); err != nil {
		w.t.Errorf("edit a profile at %s: %v", node, err)
	}
	w.edits[field] = value
	now := fax.At(time.Now())
	w.must(node, ledger.EndSession{ID: id, Account: "admin", Node: node, At: now, Expires: now + 3600_000})
	c.Show().DropSession(id)
	w.logins++
}

// TestWeekAsIslands partitions a site for a week. Its two nodes keep working as separate
// islands; one crashes midweek and returns after the link does. In the end every node has
// all data once, and every fax arrived once.
func TestWeekAsIslands(t *testing.T) {
	ground.Long(t, "TestThreeIslands of package cluster")
	ground.Bulk(t)
	t.Parallel()
	const days = 7
	synctest.Test(t, func(t *testing.T) {
		w := &week{simCluster: newSimCluster(t, "a", "main"), edits: map[string]string{}}
		w.timeouts = consensus.Timeouts{Heartbeat: 3 * time.Second, Election: 3 * time.Second, Lease: 3 * time.Second, Commit: time.Second}
		w.stop("a")
		w.openOffice("a", 2)
		all := []string{"a", "b", "c", "d", "e"}
		for _, name := range all[1:] {
			site := "main"
			if name > "c" {
				site = "west"
			}
			w.join(name, site, "a")
			w.stop(name)
			w.openOffice(name, 2)
		}
		time.Sleep(time.Minute)
		w.net.Cut([]netip.Addr{w.hosts["d"], w.hosts["e"]})
		at := slices.Clone(all)
		for day := range days {
			for _, name := range at {
				if w.offices[name] == nil {
					w.openOffice(name, 2)
				}
			}
			time.Sleep(morning)
			for _, name := range at {
				if _, alone := w.nodes[name].Alone(); alone != (name > "c") {
					t.Errorf("day %d: %s is alone: %v", day, name, alone)
				}
			}
			if _, err := w.nodes["d"].Propose(t.Context(), ledger.AddAccount{
				Account: fax.Account{Name: fmt.Sprint("new", day), Rights: fax.Individual},
				Hash:    hash,
				By:      "admin",
				Node:    "d",
			}); fax.KindOf(err) != fax.Unavailable {
				t.Errorf("day %d: an account on an island: %v", day, err)
			}
			w.work(day, at)
			time.Sleep(evening)
			if day == days/2 { // e crashes but keeps its disk
				w.net.Reset(w.hosts["e"])
				w.closeOffice("e")
				at = all[:4]
			}
			for _, name := range at {
				w.closeOffice(name)
			}
			time.Sleep(24*time.Hour - morning - workday - evening)
		}
		w.net.Mend()
		for _, name := range at {
			w.openOffice(name, 2)
		}
		time.Sleep(2 * time.Minute)
		if _, alone := w.nodes["d"].Alone(); alone {
			t.Error("the link is back, and d is alone")
		}
		w.openOffice("e", 2)
		time.Sleep(3 * time.Minute)
		w.checkAllNodes()
		w.closeAll()
	})
}

// checkAllNodes compares each node's state with the recorded work.
func (w *week) checkAllNodes() {
	w.t.Helper()
	chains := map[string]bool{}
	for name, c := range w.nodes {
		index, chain := c.Ledger().Applied()
		chains[fmt.Sprint(index, chain)] = true
		if _, alone := c.Alone(); alone {
			w.t.Errorf("%s is still alone", name)
		}
		for _, id := range w.sent {
			if j, err := c.Ledger().Job(id); err != nil || j.State != fax.Done || j.Confirmed != j.Fax.Pages || j.Alone != "" {
				w.t.Errorf("%s has fax %s as %+v, %v", name, id, j, err)
			}
		}
		for _, id := range w.received {
			if _, err := c.Ledger().Received(id); err != nil {
				w.t.Errorf("%s has not what came as %s: %v", name, id, err)
			}
		}
		r, _, err := c.Roaming().Get(roaming.Key{Kind: roaming.Profile, Owner: "admin", ID: "settings"})
		if err != nil {
			w.t.Error(err)
		}
		got := r.Fields()
		for field, value := range w.edits {
			if got[field] != value {
				w.t.Errorf("%s has %q in field %s of the profile, not %q", name, got[field], field, value)
			}
		}
	}
	if len(chains) != 1 {
		w.t.Errorf("there are %d different ledgers", len(chains))
	}
	whats := map[string]int{}
	for a, err := range w.nodes["e"].Ledger().WholeActivity() {
		if err != nil {
			w.t.Fatal(err)
		}
		whats[a.What]++
	}
	if whats["submit"] != len(w.sent) || whats["sent"] != len(w.sent) || whats["receive"] != len(w.received) || whats["import-refused"] != 0 {
		w.t.Errorf("of %d faxes sent and %d received there are on record %v", len(w.sent), len(w.received), whats)
	}
	if _, err := ledger.VerifyActivity(w.nodes["d"].Ledger().WholeActivity()); err != nil {
		w.t.Error(err)
	}
	for n, id := range w.sent {
		number := w.number(id)
		j, _ := w.nodes["a"].Ledger().Job(id)
		if w.stations.pages[number] != j.Fax.Pages {
			w.t.Errorf("fax %d, %s: %d pages have arrived, of %d", n, id, w.stations.pages[number], j.Fax.Pages)
		}
	}
	w.t.Logf("%d faxes out, %d in, %d logins; on record: %v", len(w.sent), len(w.received), w.logins, whats)
}
