package cluster

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/test/ground"
)

// corrupt flips a byte in the middle of each occurrence of word in the file.
func corrupt(t *testing.T, path, word string) {
	t.Helper()
	file, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	bad := bytes.ReplaceAll(file, []byte(word), []byte(word[:len(word)/2]+"#"+word[len(word)/2+1:]))
	if bytes.Equal(bad, file) {
		t.Fatalf("%q is not in %s", word, path)
	}
	if err := os.WriteFile(path, bad, 0o600); err != nil {
		t.Fatal(err)
	}
}

// A file of one of three nodes is damaged while the node is stopped. The node repairs
// itself from its peers' ledger and becomes a voter again.
func TestDamagedNodeHeals(t *testing.T) {
	ground.Long(t)
	log := filepath.Join(datadir.Log, "raft.db")
	for name, c := range map[string]struct {
		node, file, aside string
		short             bool // truncate instead of flipping a byte
	}{
		"ledger":           {node: "south", file: datadir.Ledger, aside: datadir.Ledger},
		"ledger cut short": {node: "north", file: datadir.Ledger, aside: datadir.Ledger, short: true},
		"log":              {node: "north", file: log, aside: datadir.Log},
		"log cut short":    {node: "south", file: log, aside: datadir.Log, short: true},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.addNodes("south", "west")
				w.waitVoters(3)
				w.propose("north", "hippopotamus")
				w.waitConverged()
				addr := w.nodes[c.node].PeerAddr().String()
				if err := w.nodes[c.node].Close(); err != nil {
					t.Fatal(err)
				}
				delete(w.nodes, c.node)
				w.propose("west", "while it was away")
				dir := filepath.Join(w.dirs[c.node], datadir.Own)
				path := filepath.Join(dir, c.file)
				if c.short {
					if err := os.Truncate(path, 12<<10); err != nil {
						t.Fatal(err)
					}
				} else {
					corrupt(t, path, "hippopotamus")
				}
				faulty := w.open(c.node, addr)
				waitFor(t, "the damage is repaired", func() bool {
					select {
					case <-faulty.Failed(): // found by the scrub: restart as a service manager would
						if !errors.Is(faulty.Err(), durable.ErrDamaged) {
							t.Fatalf("it fails with %v", faulty.Err())
						}
						_ = faulty.Close() // Close may fail on a damaged file
						faulty = w.open(c.node, addr)
					default:
					}
					_, err := os.Stat(filepath.Join(dir, datadir.Damaged, c.aside))
					return err == nil
				})
				w.waitVoters(3)
				w.waitConverged()
				for _, who := range []string{"hippopotamus", "while it was away"} {
					if _, _, err := faulty.Ledger().Account(who); err != nil {
						t.Errorf("%s: %v", who, err)
					}
				}
				waitFor(t, "it takes part", func() bool { return !faulty.raft.LostLog() && faulty.raft.Leader() != "" })
				if r, err := faulty.Report(testContext(t)); err != nil || !strings.Contains(strings.Join(r.Warnings, " "), "were damaged") {
					t.Errorf("the report warns of %q, %v", r.Warnings, err)
				}
				// The repaired node and one other form a quorum.
				if err := w.nodes["west"].Close(); err != nil {
					t.Fatal(err)
				}
				delete(w.nodes, "west")
				w.propose(c.node, "with its vote")
				w.waitConverged()
			})
		})
	}
}

// A single node repairs its Raft log by itself. With a damaged ledger it refuses to start
// and names the remedy.
func TestDamagedSingleNode(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		dir := filepath.Join(w.dirs["north"], datadir.Own)
		for _, c := range []struct{ account, file string }{
			{"hippopotamus", filepath.Join(datadir.Log, "raft.db")},
			{"rhinoceros", datadir.Ledger},
		} {
			w.propose("north", c.account)
			if err := w.nodes["north"].Close(); err != nil {
				t.Fatal(err)
			}
			corrupt(t, filepath.Join(dir, c.file), c.account)
			opt := Options{Dir: w.dirs["north"], PeerListen: w.free, ClientAddr: "127.0.0.1:7488", Network: w.network(), Logger: w.logger()}
			north, err := Open(t.Context(), opt)
			if err == nil && c.file == datadir.Ledger { // the start has not read the record
				select {
				case <-north.Failed():
				case <-time.After(time.Minute):
					t.Fatal("the damage is not found")
				}
				_ = north.Close() // Close may fail on a damaged file
				north, err = Open(t.Context(), opt)
			}
			if c.file == datadir.Ledger {
				if fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "restore") {
					t.Fatalf("nobody has the ledger, and it is told: %v", err)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			w.nodes["north"] = north
			t.Cleanup(func() { north.Close() })
			waitFor(t, "it leads", north.IsLeader)
			if _, _, err := north.Ledger().Account(c.account); err != nil {
				t.Errorf("%s is lost: %v", c.account, err)
			}
		}
	})
}
