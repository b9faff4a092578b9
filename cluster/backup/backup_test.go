package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A backup round-trips the ledger, settings, address books and all available documents.
func TestRoundTrip(t *testing.T) {
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	l, agree := ledgertest.Open(t)
	books, err := roaming.Open(filepath.Join(dir, "roaming.db"), "north")
	if err != nil {
		t.Fatal(err)
	}
	defer books.Close()
	if _, err := books.Write(time.Now(), roaming.Edit{Key: roaming.Key{Kind: roaming.Shared, Owner: "all", ID: "1"}, Set: map[string]string{"name": "Anna"}}); err != nil {
		t.Fatal(err)
	}
	store, err := blob.Open(blob.Config{Dir: filepath.Join(dir, "documents"), Logger: log})
	if err != nil {
		t.Fatal(err)
	}
	doc, err := store.Put(strings.NewReader("a page"))
	if err != nil {
		t.Fatal(err)
	}
	lost := strings.Repeat("0", 64)
	for _, c := range []ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: "admin", Rights: fax.Administrator}, Hash: "$argon2id$x"},
		ledger.Submit{Job: fax.Job{ID: "j1", Owner: "admin", Number: "0401", Home: "north", Fax: fax.Document{Hash: lost, Size: 3, Pages: 1}, Source: fax.Document{Hash: doc.Hash, Size: doc.Size}}},
	} {
		if _, err := agree(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	var noted []string
	source := &Source{ID: id, Ledger: l, Roaming: books, Logger: log, Unagreed: func() int { return 3 }, Alone: func() bool { return true },
		Open: func(_ context.Context, hash string) (*blob.Reader, error) { return store.Open(hash) },
		Note: func(what, _, _ string) { noted = append(noted, what) }}
	for _, c := range []struct {
		order Order
		fails string
	}{
		{Order{Documents: true, Files: []File{{Name: "NCFXSERVER.DAT", Content: []byte("[NODE]")}, {Name: "../fonts/a b.ttf", Content: make([]byte, maxFile+1), Named: true}}}, ""},
		{Order{Files: make([]File, maxFiles+1)}, "too many settings files"},
	} {
		near, far := net.Pipe()
		served := make(chan error, 1)
		go func() { served <- source.serve(t.Context(), far, make(chan struct{}, 1)) }()
		order, err := json.Marshal(c.order)
		if err != nil {
			t.Fatal(err)
		}
		var made bytes.Buffer
		result, err := receive(t.Context(), near, order, &made, func(Progress) {})
		if c.fails != "" {
			if told := <-served; err == nil || !strings.Contains(err.Error(), c.fails) || told == nil {
				t.Errorf("the node says %v, and notes %v; want %q", err, told, c.fails)
			}
			continue
		}
		if err := errors.Join(err, <-served); err != nil {
			t.Fatal(err)
		}
		if result.Documents != 1 || !result.Alone || !slices.Equal(result.Missing, []string{lost}) {
			t.Errorf("%+v", result)
		}
		found, err := Check(&made)
		if m := found.Manifest; err != nil || m.Node != "north" || m.Index != 2 || m.Unagreed != 3 || !m.Alone || !reflect.DeepEqual(found.Files, c.order.Files) || found.Result.Lost != 1 {
			t.Errorf("%+v, %d files, %+v, %v", m, len(found.Files), found.Result, err)
		}
	}
	if !slices.Equal(noted, []string{"backup"}) {
		t.Errorf("on record is %q", noted)
	}
}

// A scheduled backup has the pages of a fax that is deleted while the backup is written. A file
// that cannot be read from the pool stays there unless it can be replaced.
func TestSeriesKeepsDocuments(t *testing.T) {
	ground.Long(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	log, dir := slog.New(slog.DiscardHandler), t.TempDir()
	id, err := peer.Found("north")
	check(err)
	l, agree := ledgertest.Open(t)
	books, err := roaming.Open(filepath.Join(dir, "roaming.db"), "north")
	check(err)
	defer books.Close()
	store, err := blob.Open(blob.Config{Dir: filepath.Join(dir, "store"), Logger: log})
	check(err)
	for _, name := range []string{"deleted", "kept"} {
		doc, err := store.Put(strings.NewReader(name))
		check(err)
		doc.Pages = 1
		_, err = agree(t.Context(), ledger.Receive{Fax: fax.ReceivedFax{ID: name, Node: "north", Fax: doc}})
		check(err)
	}
	source := &Source{ID: id, Ledger: l, Roaming: books, Logger: log, Alone: func() bool { return false }, Note: func(_, _, _ string) {},
		Open: func(_ context.Context, hash string) (*blob.Reader, error) { return store.Open(hash) },
		Unagreed: func() int { // called just after the snapshot is taken
			_, _ = agree(t.Context(), ledger.DeleteFax{ID: "deleted", Received: true}) // fails from the second call on
			return 0
		}}
	series := source.Series(dir)
	saved, err := series.Add(t.Context(), time.Now(), "a long passphrase", nil)
	if err != nil || saved.Documents != 2 {
		t.Fatalf("saved %+v, %v", saved, err)
	}
	pooled, err := filepath.Glob(filepath.Join(series.dir, PoolFolder, "*", "*"))
	check(err)
	for _, path := range pooled {
		check(os.Truncate(path, 1))
	}
	source.Open = func(context.Context, string) (*blob.Reader, error) { return nil, os.ErrNotExist }
	if saved, err = series.Add(t.Context(), time.Now().Add(time.Hour), "a long passphrase", nil); err != nil || saved.Lost != 1 {
		t.Fatalf("saved %+v, %v", saved, err)
	}
	for _, path := range pooled {
		_, err := os.Stat(path)
		check(err)
	}
}

func TestDocumentsAreCounted(t *testing.T) {
	meter := new(progress.Meter)
	var got []string
	for range metered(slices.Values([]string{"a", "b"}), meter) {
		got = append(got, meter.String())
	}
	if want := []string{"writing documents: 0 of 2 (0%)", "writing documents: 1 of 2 (50%)"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A second backup request waits for the first without timing out.
func TestConcurrentBackupWaits(t *testing.T) {
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		l, _ := ledgertest.Open(t)
		books, err := roaming.Open(filepath.Join(t.TempDir(), "roaming.db"), "north")
		if err != nil {
			t.Fatal(err)
		}
		defer books.Close()
		source := &Source{ID: id, Ledger: l, Roaming: books, Logger: slog.New(slog.DiscardHandler),
			Unagreed: func() int { return 0 }, Alone: func() bool { return false }, Note: func(_, _, _ string) {}}
		sem := make(chan struct{}, 1)
		sem <- struct{}{}
		time.AfterFunc(3*ioTimeout, func() { <-sem })
		near, far := net.Pipe()
		served := make(chan error, 1)
		go func() { served <- source.serve(t.Context(), far, sem) }()
		var statuses []string
		result, err := receive(t.Context(), near, []byte("{}"), io.Discard, func(p Progress) { statuses = append(statuses, p.Status) })
		if err != nil || result.Status != "" || !slices.Contains(statuses, "waiting for another backup") {
			t.Errorf("result %+v, %v, after %q", result, err, slices.Compact(statuses))
		}
		near.Close()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
}
