package ledger

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
	"github.com/faxmesh/faxmesh/test/ground"
)

// markersIn returns the distinct words in data that start with prefix and a hyphen.
func markersIn(data []byte, prefix string) string {
	found := regexp.MustCompile(prefix+`-(title|label|key|comment|print|callback)`).FindAllString(string(data), -1)
	slices.Sort(found)
	return strings.Join(slices.Compact(found), " ")
}

// addMarked stores a cancelled job, which was printed as a draft, and a commented received fax. All
// their texts start with name.
func addMarked(t *testing.T, l *Ledger, name string) {
	t.Helper()
	clerk, _, err := l.Account("clerk")
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, PutDraft{Account: "clerk", Born: clerk.Born, Message: fmt.Sprintf("%q is waiting", name+"-print"), Node: "north",
		Draft: fax.Draft{ID: name + "0", Documents: []fax.DraftDocument{{Name: name + "-print", Document: fax.Document{Hash: hashOf(1)}}}}})
	c := job(name+"1", "clerk", 1)
	c.Job.Title, c.Job.Labels, c.Job.Callback = name+"-title", []string{name + "-label"}, "https://example.org/"+name+"-callback"
	c.Request = &Request{Key: name + "-key"}
	data, err := Encode(c)
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, Once{Node: name, Run: 1, Seq: 1, Open: 1, Command: data})
	must(t, l, Direct{Job: name + "1", State: fax.Cancelled, By: "clerk", Node: "north", At: 2000})
	must(t, l, Receive{fax.ReceivedFax{ID: name + "2", Node: "north", Line: "line1", Caller: "0301", At: 1000, Fax: fax.Document{Hash: hashOf(3), Pages: 1}, Assigned: []string{"clerk"}}})
	for _, id := range []string{name + "1", name + "2"} {
		must(t, l, PutComment{CommentFax: CommentFax{Fax: id, Comment: fax.Comment{ID: "c", By: "chief", Text: name + "-comment", At: 2000}, Account: "chief", Node: "north"}})
	}
}

// withDeletedFaxes returns a ledger with the faxes "kept", in which the faxes "gone" were deleted at
// the given time. Its webhook has pending and ended deliveries.
func withDeletedFaxes(t *testing.T, at fax.Millis) *Ledger {
	t.Helper()
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("chief", fax.Administrator))
	must(t, l, PutDestination{Destination: fax.Destination{Name: "hook", Kind: fax.KindWebhook, Events: []fax.EventKind{fax.EventComment}}})
	addMarked(t, l, "gone")
	addMarked(t, l, "kept")
	must(t, l, NoteDelivery{Destination: "hook", Number: 1 | afterTests, Outcome: Outcome{Node: "north", At: 2500, Tries: 1}})
	clerk, _, _ := l.Account("clerk")
	must(t, l, DropDraft{Account: "clerk", Born: clerk.Born, ID: "gone0"})
	must(t, l, DeleteFax{ID: "gone1", By: "chief", Node: "north", At: at})
	must(t, l, DeleteFax{ID: "gone2", Received: true, By: "chief", Node: "north", At: at})
	return l
}

func eraseTraces(t *testing.T, l *Ledger) (records int) {
	t.Helper()
	for c, err := range l.Traces() {
		if err != nil {
			t.Fatal(err)
		}
		if records += len(c.Records); len(c.Records) > 0 {
			must(t, l, c)
		}
	}
	return records
}

func checkMarkers(t *testing.T, path, gone string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	all := "X-callback X-comment X-key X-label X-print X-title"
	if got := markersIn(data, "kept"); got != strings.ReplaceAll(all, "X", "kept") {
		t.Errorf("of the faxes that were kept, the file has only %q", got)
	}
	if got := markersIn(data, "gone"); got != strings.ReplaceAll(strings.ReplaceAll(gone, "all", all), "X", "gone") {
		t.Errorf("of the deleted faxes, the file has %q, want %q", got, gone)
	}
}

func TestErasureLeavesNoText(t *testing.T) {
	l := withDeletedFaxes(t, 3000)
	checkMarkers(t, l.path, "all")
	index, _ := l.Applied()
	before, _ := l.StateAt(index)
	eraseTraces(t, l)
	if err := l.Wipe(t.Context()); err != nil {
		t.Fatal(err)
	}
	checkMarkers(t, l.path, "")

	if n := eraseTraces(t, l); n != 0 {
		t.Errorf("a second search finds %d traces", n)
	}
	index, _ = l.Applied()
	if after, ok := l.StateAt(index); !ok || after != before {
		t.Error("the erasure changed the state digest")
	}
	if _, err := VerifyActivity(l.WholeActivity()); err != nil {
		t.Error(err)
	}
	for key, want := range map[string]fax.Kind{"gone-key": fax.Conflict, "another": fax.Exists, "": fax.Exists} {
		if _, err := l.Submission("clerk", "gone1", key); fax.KindOf(err) != want {
			t.Errorf("a retry with the key %q: %v, want %v", key, err, want)
		}
	}
	path := l.path
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := verifyFile(t, path); err != nil {
		t.Errorf("the wiped file is damaged: %v", err)
	}
}

func TestErasureOfEvents(t *testing.T) {
	for at, want := range map[fax.Millis]string{
		3000:       "queued: cancelled: comment: deleted:+49 30 1",
		3000 + day: "deleted:+49 30 1",
	} {
		l := withDeletedFaxes(t, at)
		eraseTraces(t, l)
		events, err := l.Events("clerk", 0, 0)
		var got []string
		for _, e := range events {
			if e.Fax == "gone1" {
				got = append(got, fmt.Sprint(e.Kind, ":", e.Number, e.Text))
			}
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("deleted at %d: the events are %q, want %q (%v)", at, got, want, err)
		}
	}
}

func TestBackupIsCleanAtOnce(t *testing.T) {
	l := withDeletedFaxes(t, 3000)
	s, err := l.BackupSnapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer s.Release()
	var stream bytes.Buffer
	if _, err := s.WriteTo(&stream); err != nil {
		t.Fatal(err)
	}
	restored := openAt(t, filepath.Join(t.TempDir(), "ledger.db"))
	if err := restored.Restore(&stream); err != nil {
		t.Fatal(err)
	}
	checkMarkers(t, restored.path, "")
	checkMarkers(t, l.path, "all")
}

// The search and the wipe both take several steps in a larger ledger.
func TestErasureInSteps(t *testing.T) {
	ground.Long(t)
	l := withDeletedFaxes(t, 3000)
	must(t, l, Receive{fax.ReceivedFax{ID: "long", Node: "north", Line: "line1", At: 1000, Fax: fax.Document{Hash: hashOf(3), Pages: 1}, Assigned: []string{"clerk"}}})
	for i := range 2 * maxTraces {
		text := "gone-comment" + strings.Repeat(".", 900)
		must(t, l, PutComment{CommentFax: CommentFax{Fax: "long", Comment: fax.Comment{ID: fmt.Sprint(i), By: "chief", Text: text, At: 2000}, Account: "chief", Node: "north"}})
	}
	must(t, l, DeleteFax{ID: "long", Received: true, By: "chief", Node: "north", At: 3000})
	eraseTraces(t, l)
	if err := l.Wipe(t.Context()); err != nil {
		t.Fatal(err)
	}
	checkMarkers(t, l.path, "")
}

func TestTracesSinceSkipsOldTombstones(t *testing.T) {
	l := withDeletedFaxes(t, 0)
	tombstones := func(version uint64) (n int) {
		for c, err := range l.TracesSince(version) {
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range c.Records {
				if r.In == inDeleted {
					n++
				}
			}
		}
		return n
	}
	now := l.DeletionVersion()
	if all, recent, none := tombstones(now+1), tombstones(0), tombstones(now); all == 0 || recent != all || none != 0 {
		t.Errorf("%d tombstones for an unknown version, %d since the start, %d since now", all, recent, none)
	}
}

// verifyFile checks every page and record of the ledger file at path, as Restore does.
func verifyFile(t *testing.T, path string) error {
	receive := func(w io.Writer) error { _, err := w.Write(readFile(t, path)); return err }
	_, err := fresh(t).db.Replace(receive, func(storage.Position) bool { return false })
	return err
}
