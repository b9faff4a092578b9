package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// archived is a cluster whose first activity entries, among them those of a fax, are in a segment.
type archived struct {
	*testCluster
	job     fax.Job
	segment ledger.Segment
	export  []byte // made before the entries were archived
}

func inArchivedCluster(t *testing.T, test func(t *testing.T, w archived)) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, c *testCluster) {
		w, admin := archived{testCluster: c}, c.login("north", "admin")
		w.job = send(t, admin, "0301", 1)
		until(t, admin, w.job.ID, fax.EventSent)
		w.export = w.exportAt("north")
		north := w.nodes["north"]
		command := must(north.archiver().Next(testContext(t), fax.At(time.Now().Add(48*time.Hour)), time.Hour))(t)
		must(north.cluster.Propose(testContext(t), command))(t)
		waitFor(t, "all nodes have archived the entries", func() bool {
			return !slices.ContainsFunc(names, func(name string) bool {
				return must(w.nodes[name].cluster.Ledger().ActivityParts())(t).Archived == 0
			})
		})
		w.segment = must(north.cluster.Ledger().SegmentAt(1))(t)
		test(t, w)
	})
}

func (w archived) exportAt(node string) []byte {
	w.t.Helper()
	var b bytes.Buffer
	must(w.login(node, "admin").ExportActivity(testContext(w.t), 0, &b))(w.t)
	return b.Bytes()
}

// checkRecord checks that a node returns the whole record and the fax's history.
func (w archived) checkRecord(node string) {
	w.t.Helper()
	_, head, err := activity.Extend(bytes.NewReader(w.export), bytes.NewReader(w.exportAt(node)))
	if err != nil && !errors.Is(err, activity.ErrOtherAuthority) || head.First != 1 {
		w.t.Errorf("the export of %s begins with entry %d: %v", node, head.First, err)
	}
	history := must(w.login(node, "admin").History(testContext(w.t), w.job.ID))(w.t)
	if len(history) == 0 || history[len(history)-1].What != "submit" {
		w.t.Errorf("history at %s: %+v", node, history)
	}
}

func (w archived) holders() []string {
	return slices.DeleteFunc(slices.Clone(names), func(n string) bool { return w.nodes[n] == nil || !w.stores(n, w.segment.Document.Hash) })
}

// damage corrupts the segment's copies at the given running nodes. Their next scrub is hours away.
func (w archived) damage(nodes ...string) {
	synctest.Wait() // no scrub or transfer is reading the files
	hash := w.segment.Document.Hash
	for _, name := range nodes {
		for _, file := range must(filepath.Glob(filepath.Join(w.dirs[name], "cluster", "documents", hash[:2], hash[2:4], hash+"*")))(w.t) {
			content := must(os.ReadFile(file))(w.t)
			content[len(content)/2] ^= 1
			if err := os.WriteFile(file, content, 0o600); err != nil {
				w.t.Fatal(err)
			}
		}
	}
}

func (w archived) backUp(order backup.Order) (*bytes.Buffer, backup.Result) {
	network, _ := w.host("north")
	source := must(control.ReachOver(network, w.dirs["north"], w.peer["north"]))(w.t)
	defer source.Close()
	var b bytes.Buffer
	return &b, must(backup.Fetch(testContext(w.t), source, order, &b, func(backup.Progress) {}))(w.t)
}

// Every backup has the whole activity record, even one without documents.
func TestSegmentSurvivesRestore(t *testing.T) {
	ground.Long(t)
	for name, documents := range map[string]bool{"with documents": true, "without": false} {
		t.Run(name, func(t *testing.T) {
			inArchivedCluster(t, func(t *testing.T, w archived) {
				made, result := w.backUp(backup.Order{Documents: documents})
				if result.Lost != 0 || !documents && result.Documents != 1 {
					t.Errorf("backup: %+v", result)
				}
				for _, name := range names {
					w.stop(name)
				}
				w.dirs["north"] = t.TempDir()
				network, _ := w.host("north")
				to := cluster.Options{Dir: w.dirs["north"], Name: "north", PeerListen: w.peer["north"], Network: network}
				if r := must(create.Restore(testContext(t), made, to.Node(), false))(t); (r.Missing == 0) != documents {
					t.Errorf("%d documents are missing", r.Missing)
				}
				w.open("north")
				w.checkRecord("north")
			})
		})
	}
}

// The request that finds a copy damaged gets another node's copy.
func TestDamagedSegmentIsReplaced(t *testing.T) {
	ground.Long(t)
	inArchivedCluster(t, func(t *testing.T, w archived) {
		holder := w.holders()[0]
		w.damage(holder)
		w.checkRecord(holder)
	})
}

func TestSegmentIsCopiedAfterRemoval(t *testing.T) {
	inArchivedCluster(t, func(t *testing.T, w archived) {
		holders := w.holders()
		w.stop(holders[1])
		delete(w.nodes, holders[1])
		waitFor(t, "the node is removed", func() bool {
			_, err := w.nodes[holders[0]].cluster.Remover().Remove(testContext(t), leave.RemoveOrder{Node: holders[1], Force: true})
			return err == nil
		})
		waitFor(t, "both remaining nodes have the segment", func() bool { return len(w.holders()) == 2 })
		for name := range w.nodes {
			w.checkRecord(name)
		}
	})
}

// A segment without an intact copy is reported, and the entries after it stay available.
func TestLostSegment(t *testing.T) {
	ground.Long(t)
	inArchivedCluster(t, func(t *testing.T, w archived) {
		w.damage(names...)
		admin := w.login("north", "admin")
		var rest bytes.Buffer
		if _, err := admin.ExportActivity(testContext(t), 0, &rest); fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "continue after entry") {
			t.Errorf("export: %v", err)
		}
		rest.Reset()
		must(admin.ExportActivity(testContext(t), w.segment.Last, &rest))(t)
		must(activity.Verify(&rest, nil))(t)
		if _, result := w.backUp(backup.Order{}); !slices.Equal(result.Missing, []string{w.segment.Document.Hash}) {
			t.Errorf("backup: %+v", result)
		}
	})
}
