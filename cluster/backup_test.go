package cluster

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// An online backup contains the ledger, documents and address books, and reports documents
// that no node has.
func TestBackupOfARunningNode(t *testing.T) {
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
	var job fax.Job
	for i, text := range []string{strings.Repeat("a page ", 1<<16), "another"} {
		doc, _, err := c.Blobs().Put(t.Context(), strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		doc.Pages = 1
		job = fax.Job{ID: fmt.Sprintf("j%d", i), Owner: "admin", Number: "0401", Home: "north", Fax: doc}
		if i == 1 {
			job.Source = fax.Document{Hash: strings.Repeat("0", 64), Size: 3} // on no node, but not needed
		}
		if _, err := c.Propose(t.Context(), ledger.Submit{Job: job}); err != nil {
			t.Fatal(err)
		}
	}
	pageless := fax.ReceivedFax{ID: "r", Node: "north", Fax: fax.Document{Hash: strings.Repeat("1", 64), Size: 3, Pages: 1}}
	if _, err := c.Propose(t.Context(), ledger.Receive{Fax: pageless}); err != nil {
		t.Fatal(err)
	}
	const entries = 3000 // several pages
	for i := 0; i < entries; i += 100 {
		var edits []roaming.Edit
		for k := range 100 {
			edits = append(edits, roaming.Edit{Key: roaming.Key{Kind: roaming.Shared, Owner: "all", ID: fmt.Sprintf("e%05d", i+k)},
				Set: map[string]string{"name": strings.Repeat("x", 100), "number": fmt.Sprint(i + k)}})
		}
		if err := c.Roaming().Edit(edits...); err != nil {
			t.Fatal(err)
		}
	}
	own, err := control.Reach(dir, c.PeerAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	for _, documents := range []bool{false, true} {
		var made bytes.Buffer
		order := backup.Order{Documents: documents, Files: []backup.File{{Name: "NCFXSERVER.DAT", Content: []byte("[NODE]\n")}}}
		result, err := backup.Fetch(t.Context(), own, order, &made, func(backup.Progress) {})
		if err != nil {
			t.Fatal(err)
		}
		want, lost := 0, 0
		if documents {
			want, lost = 2, 1
		}
		if result.Documents != want || result.Lost != lost || len(result.Missing) != lost {
			t.Errorf("a backup has %d documents, %d are missing; want %d and %d", result.Documents, result.Lost, want, lost)
		}
		checkRestore(t, made.Bytes(), documents, job, entries)
	}
}

func checkRestore(t *testing.T, made []byte, documents bool, job fax.Job, entries int) {
	t.Helper()
	if _, err := backup.Check(bytes.NewReader(made)); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	opt := Options{Dir: dir, Name: "north", PeerListen: "127.0.0.1:0", PeerAdvertise: "127.0.0.1:9"}
	r, err := create.Restore(t.Context(), bytes.NewReader(made), opt.Node(), true)
	if err != nil {
		t.Fatal(err)
	}
	if r.Jobs.Queued != 2 || len(r.Contents.Files) != 1 {
		t.Errorf("restored are jobs %+v and %d files", r.Jobs, len(r.Contents.Files))
	}
	opt.PeerAdvertise = ""
	c, err := Open(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	n, err := c.Roaming().Count(roaming.Shared, "all")
	last, ok, getErr := c.Roaming().Get(roaming.Key{Kind: roaming.Shared, Owner: "all", ID: fmt.Sprintf("e%05d", entries-1)})
	if err != nil || getErr != nil || n != entries || !ok || last.Fields()["number"] != fmt.Sprint(entries-1) {
		t.Errorf("the address book has %d entries (%v), the last is %v (%v)", n, err, last.Fields(), getErr)
	}
	page, err := c.Blobs().Open(t.Context(), job.Fax.Hash)
	switch {
	case !documents && fax.KindOf(err) != fax.NotFound:
		t.Errorf("a document that was not backed up: %v", err)
	case documents && err != nil:
		t.Error(err)
	case documents:
		text, err := io.ReadAll(page)
		page.Close()
		if err != nil || string(text) != "another" {
			t.Errorf("the document has %d bytes, %v", len(text), err)
		}
	}
}
