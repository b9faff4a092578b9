package cluster

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestBackupLeavesSpaceForFaxes(t *testing.T) {
	ground.Long(t)
	dir := t.TempDir()
	opt := Options{Dir: dir, Name: "north", PeerListen: "127.0.0.1:0", ClientAddr: "127.0.0.1:1", Admin: create.Administrator{Name: "admin", Hash: "$argon2id$x"}}
	if err := Init(dir, opt); err != nil {
		t.Fatal(err)
	}
	c, err := Open(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	doc, _, err := c.Blobs().Put(t.Context(), strings.NewReader("page"))
	if err != nil {
		t.Fatal(err)
	}
	doc.Pages = 1
	if _, err := c.Propose(t.Context(), ledger.Receive{Fax: fax.ReceivedFax{ID: "a", Node: "north", Fax: doc}}); err != nil {
		t.Fatal(err)
	}
	source := c.backups()
	source.Fits = func(size int64) bool { return size < int64(len("page")) }
	if _, err := source.Series(dir).Add(t.Context(), time.Now(), "the first passphrase", nil); err == nil || !strings.Contains(err.Error(), "too little space") {
		t.Errorf("a backup whose document does not fit: %v", err)
	}

	move := func(to ledger.ObjectState) ledger.Command {
		return ledger.MoveObjects{Folder: "f", Documents: []string{doc.Hash}, Seen: 1 << 60, To: to}
	}
	for _, cmd := range []ledger.Command{ledger.ClaimObjects{Folder: "f"}, move(ledger.ObjectUploading), move(ledger.ObjectStored)} {
		if _, err := c.Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	source.ReadArchived = func(context.Context, string) ([]byte, bool) { return []byte("page"), true }
	series := source.Series(dir)
	series.Archived = true
	if _, err := series.Add(t.Context(), time.Now(), "the first passphrase", nil); err != nil {
		t.Fatalf("an archived document that does not fit prevents the backup: %v", err)
	}
	if l, err := series.List(); len(l) != 1 || l[0].Verified == 0 || l[0].Documents != 0 || l[0].Omitted != 1 || !strings.Contains(l[0].Warning, "do not fit") {
		t.Errorf("the list of backups: %+v, %v", l, err)
	}
}

// Scheduled backups share their documents, repair damaged ones, and delete those that no kept
// backup needs.
func TestBackupSeries(t *testing.T) {
	ground.Long(t)
	dir, folder := t.TempDir(), t.TempDir()
	opt := Options{Dir: dir, Name: "north", PeerListen: "127.0.0.1:0", ClientAddr: "127.0.0.1:1", Admin: create.Administrator{Name: "admin", Hash: "$argon2id$x"}}
	if err := Init(dir, opt); err != nil {
		t.Fatal(err)
	}
	c, err := Open(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	propose := func(cmd ledger.Command) {
		t.Helper()
		_, err := c.Propose(t.Context(), cmd)
		check(err)
	}
	receive := func(id string) {
		doc, _, err := c.Blobs().Put(t.Context(), strings.NewReader("confidential page "+id))
		check(err)
		doc.Pages = 1
		propose(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Fax: doc}})
	}
	files := func(pattern string) []string {
		found, err := filepath.Glob(filepath.Join(folder, "north-*", pattern))
		check(err)
		return found
	}
	series, now, passphrase := c.BackupSeries(folder), time.Now(), "the first passphrase"
	add := func(documents, copied, pooled int) string {
		t.Helper()
		now = now.Add(time.Hour)
		saved, err := series.Add(t.Context(), now, passphrase, nil)
		check(err)
		check(series.Rotate(2, saved.Path))
		if saved.Documents != documents || saved.Copied != copied || saved.Lost != 0 || len(files("documents/*/*")) != pooled {
			t.Fatalf("saved %+v with %d files in the pool; want %d documents, %d copied, %d in the pool", saved, len(files("documents/*/*")), documents, copied, pooled)
		}
		return saved.Path
	}
	restore := func(path string, documents, missing int) {
		t.Helper()
		data, err := os.ReadFile(path)
		check(err)
		decrypted, err := archive.NewReader(bytes.NewReader(data), passphrase)
		check(err)
		r := backup.Resolve(decrypted, filepath.Dir(path))
		defer r.Close()
		done, err := create.Restore(t.Context(), r, Options{Dir: t.TempDir(), Name: "north", PeerListen: "127.0.0.1:0", PeerAdvertise: "127.0.0.1:9"}.Node(), false)
		if err != nil || done.Documents != documents || done.Missing != missing || done.Contents.Result.Unreadable != missing {
			t.Fatalf("restored %d documents, %d missing: %v", done.Documents, done.Missing, err)
		}
	}

	if _, err := c.BackupSeries(filepath.Join(folder, "unmounted")).Add(t.Context(), now, passphrase, nil); err == nil {
		t.Error("a backup was written to a folder that did not exist")
	}
	receive("a")
	receive("b")
	first := add(2, 2, 2)
	if data, err := os.ReadFile(files("documents/*/*")[0]); err != nil || bytes.Contains(data, []byte("confidential")) {
		t.Errorf("a document in the pool is not encrypted (%v)", err)
	}
	check(os.WriteFile(files("documents/*/*")[0], []byte("damaged"), 0o600))
	restore(first, 1, 1)
	receive("c")
	second := add(3, 1, 3) // the count is that of the second pass, which replaces the damaged file

	propose(ledger.DeleteFax{ID: "a", Received: true})
	for _, name := range []string{"notes.txt", "2020-01-01T000000Z.backup.partial"} {
		check(os.WriteFile(filepath.Join(filepath.Dir(first), name), nil, 0o600))
	}
	add(2, 0, 3)
	restore(second, 3, 0)
	now = now.Add(-24 * time.Hour) // the clock is set back
	add(2, 0, 2)
	if got := files("*.*"); len(got) != 7 || len(files("notes.txt")) != 1 {
		t.Errorf("want two backups, their indexes and summaries, and the foreign file, got %q", got)
	}

	passphrase = "the second passphrase"
	restore(add(2, 2, 4), 2, 0)
}
