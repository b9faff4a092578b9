package cluster

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/handover"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// rejoin joins the machine of a removed node to the cluster again.
func (w *testCluster) rejoin(name, as string) *Cluster {
	w.t.Helper()
	dir := w.dirs[name]
	if _, err := datadir.Retire(dir); err != nil {
		w.t.Fatal(err)
	}
	if err := Join(testContext(w.t), dir, w.token(), w.nodes["north"].PeerAddr().String(), Options{Name: as, Network: w.network()}); err != nil {
		w.t.Fatal(err)
	}
	w.dirs[as] = dir
	return w.open(as, w.free)
}

func (w *testCluster) handedOver(c *Cluster) handover.Handed {
	w.t.Helper()
	waitFor(w.t, "everything is handed over", func() bool { return c.former.Remains() == "" })
	dirs, err := os.ReadDir(filepath.Join(c.opt.Dir, datadir.Former))
	if err != nil || len(dirs) == 0 {
		w.t.Fatal(dirs, err)
	}
	h, ok := handover.Read(filepath.Join(c.opt.Dir, datadir.Former, dirs[len(dirs)-1].Name()))
	if !ok {
		w.t.Error("there is no note of what was handed over")
	}
	w.waitConverged()
	return h
}

// A partitioned node is removed but keeps accepting, sending and receiving faxes. After its
// machine rejoins, under the old or a new name, the cluster has each fax exactly once.
func TestRemovedIslandHandsOver(t *testing.T) {
	ground.Long(t)
	for _, as := range []string{"west", "west-2"} {
		t.Run(as, func(t *testing.T) {
			withCluster(t, func(t *testing.T, w *testCluster) {
				w.addNodes("south", "west")
				w.mustPropose(w.nodes["north"], ledger.AddAccount{Account: fax.Account{Name: "leaver", Rights: fax.Individual}, Hash: hash})
				before := sendCommands("before", "west")
				w.mustPropose(w.nodes["north"], before[0], before[1], before[2]) // in progress there when the partition starts
				w.waitConverged()
				west := w.partition("west")
				w.waitIsland(west)
				doc, _, err := west.Blobs().Put(testContext(t), strings.NewReader("a page"))
				if err != nil {
					t.Fatal(err)
				}
				doc.Pages = 1
				waiting := submitCommand("waiting", "west")
				waiting.Job.Fax = doc
				stale := submitCommand("stale", "west")
				stale.Job.Submitted -= fax.Millis((10 * 24 * time.Hour).Milliseconds())
				leaver := submitCommand("of-leaver", "west")
				leaver.Job.Owner = "leaver"
				w.mustPropose(west, before[3], waiting, stale, leaver)
				w.mustPropose(west, sendCommands("sent", "west")...)
				w.mustPropose(west, ledger.Receive{Fax: fax.ReceivedFax{ID: "in", Node: "west", Line: "1", Assigned: []string{"admin"}}},
					ledger.AssignFax{ID: "in", Accounts: []string{"leaver"}, By: "admin", Node: "west"},
					ledger.CommentFax{Fax: "in", Account: "admin", Node: "west", Comment: fax.Comment{ID: "c", By: "admin", Text: "for the files"}})
				if err := west.Keep(ledger.Note{Activity: fax.Activity{Who: "admin", Node: "west", What: "kept"}}); err != nil {
					t.Fatal(err)
				}
				if err := west.Close(); err != nil {
					t.Errorf("the island closes: %v", err)
				}
				w.mustPropose(w.nodes["north"], ledger.DropAccount{Name: "leaver"}, ledger.AddAccount{Account: fax.Account{Name: "leaver", Rights: fax.Individual}, Hash: hash})
				if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
					t.Fatal(err)
				}
				again := w.rejoin("west", as)
				h := w.handedOver(again)
				w.checkAllNodes(map[string]fax.State{"before": fax.Done, "sent": fax.Done, "waiting": fax.Queued, "stale": fax.Held, "of-leaver": fax.Held})
				if h.Jobs != 5 || h.Received != 1 || !slices.Equal(h.Gone, []string{"leaver"}) || len(h.Refused) != 0 {
					t.Errorf("handed over: %+v", h)
				}
				if jobs, err := again.Ledger().Jobs(ledger.JobFilter{Owner: "leaver"}); err != nil || len(jobs) != 0 {
					t.Errorf("whoever has the name now sees %+v, %v", jobs, err)
				}
				in, err := w.nodes["south"].Ledger().Received("in")
				if comments, bad := w.nodes["south"].Ledger().Comments("in"); err != nil || bad != nil || !slices.Equal(in.Assigned, []string{"admin"}) || len(comments) != 1 {
					t.Errorf("received: %+v with %+v, %v, %v", in, comments, err, bad)
				}
				if got := []int{w.recorded("sent"), w.recorded("receive"), w.recorded("kept"), w.recorded("hand-over"), w.recorded("import-refused")}; !slices.Equal(got, []int{2, 1, 1, 1, 0}) {
					t.Errorf("on record: %v", got)
				}
				r, err := w.nodes["north"].Blobs().Open(testContext(t), doc.Hash)
				if err != nil {
					t.Fatalf("the document that west alone had: %v", err)
				}
				r.Close()
			})
		})
	}
}

// Quorum is lost and the cluster is recovered from a lagging node. When a lost node
// rejoins, the entries committed there are handed over. A fax that another node may have
// sent is held.
func TestHandoverAfterRecovery(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitVoters(3)
		w.mustPropose(w.nodes["north"], submitCommand("waits", "north"))
		w.waitConverged()
		stop := func(name string) {
			if err := w.nodes[name].Close(); err != nil {
				t.Errorf("close %s: %v", name, err)
			}
			delete(w.nodes, name)
		}
		stop("north")
		west := w.nodes["west"]
		at := fax.At(time.Now())
		w.mustPropose(west, ledger.Assign{Job: "waits", Attempt: 1, Node: "west", Line: "1", At: at, Until: at + 30_000},
			ledger.Finish{Job: "waits", Attempt: 1, Node: "west", State: fax.Done, Confirmed: 1, At: at})
		w.mustPropose(west, sendCommands("later", "south")...)
		w.mustPropose(west, submitCommand("later-waits", "south"), ledger.Receive{Fax: fax.ReceivedFax{ID: "later-in", Node: "south", Line: "1", Assigned: []string{"admin"}}})
		w.waitConverged()
		stop("south")
		stop("west")
		if r, err := create.Recover(testContext(t), Options{Dir: w.dirs["north"], Network: w.network(), Logger: w.logger()}.Node(), true); err != nil {
			t.Fatal(r, err)
		}
		w.open("north", w.free)
		h := w.handedOver(w.rejoin("west", "west"))
		w.checkAllNodes(map[string]fax.State{"waits": fax.Done, "later": fax.Done, "later-waits": fax.Held})
		if _, err := w.nodes["north"].Ledger().Received("later-in"); err != nil || h.Jobs != 3 || h.Received != 1 {
			t.Errorf("%+v, %v", h, err)
		}
	})
}

// A machine that rejoins under a new name hands nothing over until its former node is
// removed, because that node may be running elsewhere.
func TestMemberIsNotHandedOver(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitConverged()
		west := w.partition("west")
		w.waitIsland(west)
		w.mustPropose(west, submitCommand("alone", "west"))
		if err := west.Close(); err != nil {
			t.Error(err)
		}
		again := w.rejoin("west", "copy")
		waitFor(t, "a warning names the remedy", func() bool {
			r, err := again.Report(testContext(t))
			return err == nil && strings.Contains(strings.Join(r.Warnings, "\n"), "node west is still a member; if it is no longer running anywhere, remove it: faxmeshd remove west")
		})
		if _, err := again.Ledger().Job("alone"); fax.KindOf(err) != fax.NotFound {
			t.Errorf("it is handed over: %v", err)
		}
		if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		w.handedOver(again)
		w.checkAllNodes(map[string]fax.State{"alone": fax.Queued})
	})
}

// A document stored only on a removed node is restored when its machine rejoins.
func TestLostDocumentComesBack(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.alter = func(opt *Options) { opt.Copies = 1 }
		w.addNodes("south", "west")
		w.waitConverged()
		doc := w.file("west", "job")
		w.waitConverged()
		if err := w.nodes["west"].Close(); err != nil {
			t.Error(err)
		}
		delete(w.nodes, "west")
		r, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true})
		if err != nil || r.Documents != 1 || !r.Silent {
			t.Fatalf("%+v, %v", r, err)
		}
		if h := w.handedOver(w.rejoin("west", "west")); h.Documents != 1 || h.Jobs != 0 {
			t.Errorf("%+v", h)
		}
		page, err := w.nodes["south"].Blobs().Open(testContext(t), doc.Hash)
		if err != nil {
			t.Fatal(err)
		}
		page.Close()
	})
}

// Unfiled pages received by a removed node move to the new node's spool, encrypted with the
// new node's key.
func TestHandoverAdoptsReceivedPages(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitConverged()
		west := w.nodes["west"]
		page, err := west.Blobs().AtRest.Sealed([]byte("a page"))
		if err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(w.dirs["west"], datadir.Spool, "00abc", "page-0001")
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, page, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := west.Close(); err != nil {
			t.Error(err)
		}
		delete(w.nodes, "west")
		if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		again := w.rejoin("west", "west")
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := again.Blobs().AtRest.Opened(data); err != nil || string(got) != "a page" || string(data) == string(page) {
			t.Errorf("in the spool is %q, %v", got, err)
		}
		w.handedOver(again)
	})
}

// An unreadable page does not block the handover of other received faxes or accepted jobs,
// and is not silently dropped from its fax.
func TestHandoverSkipsUnreadableFax(t *testing.T) {
	ground.Long(t)
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.addNodes("south", "west")
		w.waitConverged()
		west := w.partition("west")
		w.waitIsland(west)
		w.mustPropose(west, submitCommand("alone", "west"))
		spool := filepath.Join(w.dirs["west"], datadir.Spool)
		unreadable := filepath.Join(spool, "00aaa", "page-0002") // a directory in place of a file
		if err := os.MkdirAll(unreadable, 0o700); err != nil {
			t.Fatal(err)
		}
		whole := filepath.Join(spool, "00bbb", "page-0001")
		if err := os.MkdirAll(filepath.Dir(whole), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(whole, []byte("a page"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := west.Close(); err != nil {
			t.Error(err)
		}
		if _, err := w.nodes["north"].Remover().Remove(testContext(t), leave.RemoveOrder{Node: "west", Force: true}); err != nil {
			t.Fatal(err)
		}
		again := w.rejoin("west", "west")
		if h := w.handedOver(again); h.Jobs != 1 {
			t.Errorf("%+v", h)
		}
		for file, want := range map[string]string{unreadable: "", whole: "a page"} {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := again.Blobs().AtRest.Opened(data); err != nil || string(got) != want {
				t.Errorf("%s is %q, %v", filepath.Base(file), got, err)
			}
		}
	})
}

// A node starts, with a warning, even if its former directories cannot be listed.
func TestStartWithUnreadableFormerDirectories(t *testing.T) {
	withCluster(t, func(t *testing.T, w *testCluster) {
		w.alter = func(opt *Options) {
			if err := os.WriteFile(filepath.Join(opt.Dir, datadir.Former), nil, 0o600); err != nil {
				t.Error(err)
			}
		}
		w.addNodes("south")
		if warnings := w.nodes["south"].former.Warnings(); len(warnings) != 1 {
			t.Errorf("%q", warnings)
		}
	})
}
