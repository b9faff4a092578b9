package node

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/retention"
	"github.com/faxmesh/faxmesh/test/ground"
)

func (w *testCluster) actAsAdmin(node string) *desk.GatewayVisit {
	return must(w.nodes[node].desk.ActAs("admin"))(w.t)
}

// print prints a letter at a node, and reports whether it was sent directly.
func (w *testCluster) print(node string, p fax.PrintJob) bool {
	v := w.actAsAdmin(node)
	id, size, err := v.StoreFrom(testContext(w.t), strings.NewReader(text(2)))
	if err != nil {
		w.t.Fatal(err)
	}
	defer v.Discard(id)
	p.Uploads, p.Size = []string{id}, size
	return must(v.Print(testContext(w.t), p))(w.t)
}

// awaitDrafts waits until the administrator has count drafts at a node.
func (w *testCluster) awaitDrafts(node string, count int) (drafts []fax.Draft) {
	w.t.Helper()
	waitFor(w.t, "the drafts are listed", func() bool {
		drafts = must(w.actAsAdmin(node).Drafts(testContext(w.t)))(w.t)
		return len(drafts) == count
	})
	return drafts
}

func TestPrintedDraftOutlivesItsNode(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("south", "admin")
		if w.print("west", fax.PrintJob{Name: "Referral", Numbers: []string{"0101"}}) {
			t.Error("a job without a password was sent")
		}
		w.stop("west")
		if got := until(t, admin, "", fax.EventMessage); !strings.Contains(got[len(got)-1].Event.Text, "Referral") {
			t.Errorf("notified of %+v", got)
		}
		d := w.awaitDrafts("south", 1)[0]
		o := fax.Order{ID: d.ID, Upload: d.Documents[0].Upload}
		if err := admin.AddAccount(testContext(t), "other", password, fax.Individual); err != nil {
			t.Fatal(err)
		}
		if _, err := must(w.nodes["south"].desk.ActAs("other"))(t).SubmitTo(testContext(t), o, d.To); fax.KindOf(err) != fax.NotFound {
			t.Errorf("another account uses the draft's document: %v", err)
		}
		if j := must(w.actAsAdmin("south").SubmitTo(testContext(t), o, d.To))(t); j.Fax.Pages != 2 {
			t.Errorf("submitted %+v", j)
		}
		until(t, admin, d.ID, fax.EventSent)
	})
}

func TestDirectPrintJob(t *testing.T) {
	c := &cable{}
	inVirtualTime(t, strandable(c), func(t *testing.T, w *testCluster) {
		job := fax.PrintJob{Name: "Referral", Numbers: []string{"0101"}, Direct: true}
		if !w.print("north", job) {
			t.Fatalf("not sent: %+v", w.awaitDrafts("north", 1))
		}
		drafts := 0
		expectDraft := func(node string, p fax.PrintJob, note string) {
			t.Helper()
			time.Sleep(time.Second) // drafts are sorted by time
			sent := w.print(node, p)
			drafts++
			if d := w.awaitDrafts(node, drafts)[0]; sent || !strings.Contains(d.Note, note) || len(d.Documents) != 1 {
				t.Errorf("sent %t, draft %+v; want the note %q", sent, d, note)
			}
		}
		expectDraft("west", job, "submitted recently") // the spooler repeats the job
		expectDraft("north", fax.PrintJob{Numbers: []string{"5550102 or 5550103"}, Direct: true}, "two numbers")
		expectDraft("north", fax.PrintJob{Numbers: []string{"0102"}, Direct: true, Doubt: "a page range"}, "a page range")
		for range 2 { // the repeat leaves no second draft
			w.actAsAdmin("north").PrintFailed(testContext(t), "Atlas", "the job is too large")
		}
		drafts++
		w.awaitDrafts("south", drafts)
		c.pull()
		waitFor(t, "south is an island", func() bool { _, alone := w.nodes["south"].Cluster().Alone(); return alone })
		expectDraft("south", fax.PrintJob{Numbers: []string{"0201"}, Direct: true}, "no quorum")
		c.plug()
		w.awaitDrafts("north", drafts)
		if jobs := must(w.actAsAdmin("north").Jobs(testContext(t), fax.JobFilter{}))(t); len(jobs) != 1 {
			t.Errorf("the cluster has %d faxes", len(jobs))
		}
	})
}

// Three nodes watch one share, which is mounted late. One of them dies while the fax is pending.
func TestFolderSendsOnce(t *testing.T) {
	ground.Long(t)
	share := filepath.Join(t.TempDir(), "share")
	as := testCluster{alter: func(_ string, c *Config) {
		c.InFolders = []settings.InFolder{{Section: "FOLDER1", Dir: share, Account: "admin", Settle: 2 * time.Second}}
	}}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		source := fax.AlarmSource{Kind: fax.AlarmGateway, Node: "north", Subject: "FOLDER1"}
		awaitAlarm(t, admin, source, true)
		if err := os.Mkdir(share, 0o700); err != nil {
			t.Fatal(err)
		}
		for name, content := range map[string]string{"a.txt": text(2), "a.txt.json": `{"to": ["0101", "0201"]}`, "to=0102.bin": "\x7fELF"} {
			if err := os.WriteFile(filepath.Join(share, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		waitFor(t, "the document is taken", func() bool { return len(must(filepath.Glob(filepath.Join(share, "*", "*", "a.txt")))(t)) > 0 })
		w.stop("west")
		for dir, want := range map[string]string{"sent": `"pages": 2`, "failed": "a program"} {
			var results []string
			waitFor(t, "there is a result in "+dir, func() bool {
				results = must(filepath.Glob(filepath.Join(share, dir, "*", "faxmesh-result.json")))(t)
				return len(results) > 0
			})
			if result := string(must(os.ReadFile(results[0]))(t)); !strings.Contains(result, want) {
				t.Errorf("%s has %s", dir, result)
			}
		}
		if jobs := must(admin.Jobs(testContext(t), fax.JobFilter{}))(t); len(jobs) != 2 {
			t.Errorf("the cluster has %d faxes", len(jobs))
		}
		awaitAlarm(t, admin, source, false)
	})
}

func TestUnwatchedConversionLosesNothing(t *testing.T) {
	const letter, refusal = "Take \U00013000 tablets", "cannot be faxed completely" // no font has this hieroglyph
	share := t.TempDir()
	if err := os.WriteFile(filepath.Join(share, "to=0101.txt"), []byte(letter), 0o600); err != nil {
		t.Fatal(err)
	}
	as := testCluster{alter: func(_ string, c *Config) {
		c.InFolders = []settings.InFolder{{Section: "FOLDER1", Dir: share, Account: "admin", Settle: 2 * time.Second}}
	}}
	as.lone = true
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		v := w.actAsAdmin("north")
		id, _, err := v.StoreFrom(testContext(t), strings.NewReader(letter))
		if err != nil {
			t.Fatal(err)
		}
		must(v.Print(testContext(t), fax.PrintJob{Uploads: []string{id}, Numbers: []string{"0101"}, Direct: true}))(t)
		if note := w.awaitDrafts("north", 1)[0].Note; !strings.Contains(note, refusal) {
			t.Errorf("the draft has the note %q", note)
		}
		waitFor(t, "the file is refused", func() bool {
			results := must(filepath.Glob(filepath.Join(share, "failed", "*", "faxmesh-result.json")))(t)
			return len(results) > 0 && strings.Contains(string(must(os.ReadFile(results[0]))(t)), refusal)
		})
	})
}

// Of two drafts with the same document, one is about to expire.
func TestDraftsExpire(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		w.print("north", fax.PrintJob{Name: "Referral"})
		fresh := w.awaitDrafts("north", 1)[0]
		old, c := fresh, w.nodes["north"].Cluster()
		old.ID, old.Updated = ids.New(time.Now()), fax.At(time.Now().Add(time.Minute-fax.DraftLife))
		admin, _, err := c.Ledger().Account("admin")
		if err != nil {
			t.Fatal(err)
		}
		must(c.Propose(testContext(t), ledger.PutDraft{Account: admin.Name, Born: admin.Born, Draft: old, Node: "north"}))(t)
		w.awaitDrafts("south", 2)
		time.Sleep(retention.DraftInterval)
		if left := w.awaitDrafts("south", 1)[0]; left.ID != fresh.ID {
			t.Errorf("left %+v, want %+v", left, fresh)
		}
	})
}
