package documents

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
)

// openSingle returns the Documents of a node whose ledger commits locally.
func openSingle(t *testing.T) *Documents {
	t.Helper()
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	l, agree := ledgertest.Open(t)
	alone, err := island.Open(island.Config{Name: "north", Dir: dir, Ledger: l, Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { alone.Close() })
	d := &Documents{cfg: Config{Name: "north", Ledger: l, Island: alone, Propose: agree, Logger: log}}
	d.space = diskspace.Open(diskspace.Config{Node: "north", Dir: dir, Limits: diskspace.Limits{MinFree: 1}, Used: func() int64 { return 0 }, Crossed: d.crossed, Logger: log})
	t.Cleanup(func() { d.space.Close() })
	return d
}

func (d *Documents) recorded(t *testing.T, what string) bool {
	t.Helper()
	for a, err := range d.cfg.Ledger.WholeActivity() {
		if err != nil {
			t.Fatal(err)
		}
		if a.What == what && a.Object == d.cfg.Name {
			return true
		}
	}
	return false
}

// Documents referenced by committed or queued records are reported as needed.
func TestRecordsOfDocuments(t *testing.T) {
	north := openSingle(t)
	hash := func(c string) string { return strings.Repeat(c, 64) }
	_, err := north.cfg.Propose(t.Context(), ledger.Receive{Fax: fax.ReceivedFax{ID: "aa", Node: "north", Line: "1", Fax: fax.Document{Hash: hash("b"), Size: 1, Pages: 1}}})
	if err != nil {
		t.Fatal(err)
	}
	known := func(c string) bool {
		t.Helper()
		named, err := records{north}.Named(hash(c))
		if err != nil {
			t.Fatal(err)
		}
		listed := false
		last := ""
		for h, err := range (records{north}).Needed("") {
			if err != nil || h <= last {
				t.Fatalf("%.4s after %.4s, %v", h, last, err)
			}
			listed, last = listed || h == hash(c), h
		}
		if named != listed {
			t.Errorf("%s is named: %v, listed: %v", c, named, listed)
		}
		return named
	}
	if !known("b") || known("a") {
		t.Error("the ledger's documents are not known")
	}
	if err := (records{north}).Confirm(t.Context(), "none"); err != nil {
		t.Error(err)
	}
	if !north.recorded(t, "documents-removed") {
		t.Error("a removal is not on record")
	}
	north.crossed(diskspace.Ample, diskspace.Scarce, diskspace.Usage{Used: 9 << 20})
	queued, err := north.cfg.Island.Kept()
	if note, ok := queued[len(queued)-1].(ledger.Note); !ok || err != nil || note.Activity.What != "disk-scarce" || note.Activity.Object != "north" {
		t.Errorf("the alarm is not noted: %+v, %v", queued, err)
	}
	if err := north.Admit(0); err != nil {
		t.Error(err)
	}
	if err := north.Admit(1 << 60); fax.KindOf(err) != fax.Full {
		t.Error(err)
	}
}

func TestForeignDocuments(t *testing.T) {
	d := openSingle(t)
	store, err := blob.Open(blob.Config{Dir: t.TempDir(), Logger: d.cfg.Logger})
	if err != nil {
		t.Fatal(err)
	}
	d.store = store
	d.cfg.Sites = func() map[string]string { return map[string]string{"north": "a", "twin": "a", "south": "b"} }
	var want []string
	for receivers, isForeign := range map[string]bool{"": false, "north": false, "twin": false, "south north": false, "twin south": false, "south": true, "removed": true} {
		doc, err := store.Put(strings.NewReader("received at " + receivers))
		if err != nil {
			t.Fatal(err)
		}
		doc.Pages = 1
		for i, node := range strings.Fields(receivers) {
			f := fax.ReceivedFax{ID: fmt.Sprint(doc.Hash[:8], i), Node: node, Line: "1", Fax: doc}
			if _, err := d.cfg.Propose(t.Context(), ledger.Receive{Fax: f}); err != nil {
				t.Fatal(err)
			}
		}
		if isForeign {
			want = append(want, doc.Hash)
		}
	}
	got, err := d.foreign(t.Context())
	slices.Sort(got)
	slices.Sort(want)
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("foreign documents: %.8q, want %.8q; %v", got, want, err)
	}
}
