package node

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

var lostDocuments = fax.AlarmSource{Kind: fax.AlarmDocuments}

// lose deletes a document's directory on all nodes while they run, as a clean-up job would.
func (w *testCluster) lose(hash string) {
	for _, dir := range w.dirs {
		for _, store := range []string{"documents", "cache"} {
			leaf := filepath.Join(dir, "cluster", store, hash[:2], hash[2:4])
			for _, file := range must(filepath.Glob(filepath.Join(leaf, hash+"*")))(w.t) {
				if err := os.Remove(file); err != nil {
					w.t.Fatal(err)
				}
			}
			_ = os.Remove(leaf) // fails if it holds another document
		}
	}
}

func (w *testCluster) findMissing(node string) *documents.Admin {
	network, _ := w.host(node)
	c := must(control.ReachOver(network, w.dirs[node], w.peer[node]))(w.t)
	w.t.Cleanup(func() { c.Close() })
	return must(documents.FindMissing(testContext(w.t), c))(w.t)
}

func (w *testCluster) restoreMissing(node string, made []byte) {
	found := w.findMissing(node)
	offer := func(doc fax.Document, content io.Reader) error { return found.Offer(testContext(w.t), doc, content) }
	if err := backup.ReadDocuments(bytes.NewReader(made), "", offer); err != nil {
		w.t.Fatal(err)
	}
}

func TestLostPages(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		submit := func(text string) fax.Job {
			order := fax.Order{Number: "0399", NotBefore: fax.At(time.Now().Add(24 * time.Hour))}
			return must(admin.Submit(testContext(t), order, strings.NewReader(text), int64(len(text)), nil))(t)
		}
		kept, deleted := submit("Referral\n"), submit("Mistake\n")
		made, _ := archived{testCluster: w}.backUp(backup.Order{Documents: true})
		for _, c := range []ledger.Command{ledger.Direct{Job: deleted.ID, State: fax.Cancelled}, ledger.DeleteFax{ID: deleted.ID}} {
			must(w.nodes["north"].cluster.Propose(testContext(t), c))(t)
		}
		w.lose(kept.Fax.Hash)
		w.lose(deleted.Fax.Hash)
		raised := awaitAlarm(t, admin, lostDocuments, true)
		if _, err := admin.Fetch(testContext(t), kept.ID, io.Discard); fax.KindOf(err) != fax.Gone || !strings.Contains(err.Error(), "from a backup") {
			t.Errorf("a reader gets %v", err)
		}

		// The alarm outlasts a restart, even if a node that might have the pages stays down.
		for _, name := range names {
			w.stop(name)
		}
		w.open("north")
		w.open("south")
		time.Sleep(time.Minute)
		if err := w.findMissing("south").AcceptLoss(testContext(t)); fax.KindOf(err) != fax.Conflict {
			t.Errorf("accepting the loss while a node is down: %v", err)
		}
		w.open("west")
		w.settle()
		admin = w.login("north", "admin")
		if now := awaitAlarm(t, admin, lostDocuments, true); now.ID != raised.ID || now.Count != 1 {
			t.Errorf("after a restart the alarm is %+v", now)
		}

		found := w.findMissing("south")
		if uses := must(found.Uses(testContext(t)))(t); len(uses) != 1 || uses[0].ID != kept.ID || found.States[uses[0].Hash] != documents.Lost {
			t.Errorf("missing: %+v, %v", uses, found.States)
		}
		if err := found.AcceptLoss(testContext(t)); err != nil {
			t.Fatal(err)
		}
		awaitAlarm(t, admin, lostDocuments, false)

		for range 2 { // a second loss is reported too
			w.restoreMissing("west", made.Bytes())
			if !w.nodes["west"].cluster.Blobs().Replicated(testContext(t), kept.Fax.Hash) || len(fetch(t, admin, kept.ID)) != 1 {
				t.Error("the pages are not back on two nodes")
			}
			if w.stores("west", deleted.Fax.Hash) {
				t.Error("the pages of a deleted fax are back")
			}
			waitFor(t, "the pages are no longer given up", func() bool { return !must(w.nodes["north"].cluster.Ledger().GivenUp(kept.Fax.Hash))(t) })
			w.lose(kept.Fax.Hash)
			awaitAlarm(t, admin, lostDocuments, true)
		}
	})
}

// The entries on both sides of a lost segment can be searched and exported.
func TestLostSegmentBlocksNothing(t *testing.T) {
	ground.Long(t)
	inArchivedCluster(t, func(t *testing.T, w archived) {
		admin, north := w.login("north", "admin"), w.nodes["north"]
		job := send(t, admin, "0301", 1)
		until(t, admin, job.ID, fax.EventSent)
		command := must(north.archiver().Next(testContext(t), fax.At(time.Now().Add(48*time.Hour)), time.Hour))(t)
		must(north.cluster.Propose(testContext(t), command))(t)
		lost := command.(ledger.ArchiveActivity)
		made, _ := w.backUp(backup.Order{})
		w.lose(lost.Document.Hash)
		awaitAlarm(t, admin, lostDocuments, true)

		isGap := func(a fax.Activity) bool { return a.What == activity.Gap }
		for _, newest := range []bool{false, true} {
			var all []fax.Activity
			err := admin.FindActivity(testContext(t), fax.ActivityFilter{Newest: newest}, func(a fax.Activity) error {
				all = append(all, a)
				return nil
			})
			if newest {
				slices.Reverse(all)
			}
			if at := slices.IndexFunc(all, isGap); err != nil || uint64(at) != lost.First-1 || all[at+1].Seq != lost.Last+1 {
				t.Errorf("newest first %v: the gap is at %d of %d entries: %v", newest, at, len(all), err)
			}
		}
		if history := must(admin.History(testContext(t), job.ID))(t); !slices.ContainsFunc(history, isGap) {
			t.Errorf("the history has no gap: %+v", history)
		}
		var before bytes.Buffer
		must(admin.ExportActivityBetween(testContext(t), 0, lost.First, &before))(t)
		if head := must(activity.Verify(&before, nil))(t); head.First != 1 || head.Last != lost.First-1 {
			t.Errorf("exported entries %d to %d", head.First, head.Last)
		}
		if uses := must(w.findMissing("west").Uses(testContext(t)))(t); len(uses) != 1 || uses[0].Kind != "activity" {
			t.Errorf("missing: %+v", uses)
		}
		w.restoreMissing("west", made.Bytes())
		w.checkRecord("north")
		awaitAlarm(t, admin, lostDocuments, false)
	})
}
