package handover

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/former"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// A former directory with unreadable keys, as after copying by another user, is reported. A
// directory without node data is ignored.
func TestUnreadableFormerIsNamed(t *testing.T) {
	m := New(Config{Dir: t.TempDir(), ID: &peer.Identity{Cluster: "c"}})
	west, notes := filepath.Join(m.cfg.Dir, datadir.Former, "west"), filepath.Join(m.cfg.Dir, datadir.Former, "notes")
	keys := filepath.Join(west, datadir.Own, datadir.Identity)
	for _, dir := range []string{keys, notes} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(keys, "secrets.json"), []byte("half"), 0o600); err != nil {
		t.Fatal(err)
	}
	if dirs, err := m.formerDirs(m.formerRoot()); err != nil || !slices.Equal(dirs, []string{west}) {
		t.Errorf("to be handed over: %v, %v", dirs, err)
	}
}

// A data directory is found even if it was copied together with its parents.
func TestNestedFormerIsFound(t *testing.T) {
	for _, path := range []string{"disk/faxmesh", "disk/var/lib/faxmesh"} {
		m := New(Config{Dir: t.TempDir(), ID: &peer.Identity{}})
		west, disk := filepath.Join(m.formerRoot(), path), filepath.Join(m.formerRoot(), "disk")
		formerWest(t, west)
		formerWest(t, filepath.Join(disk, "other-cluster"))
		err := os.WriteFile(filepath.Join(disk, "notes.txt"), nil, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if _, m.cfg.ID.Cluster, err = datadir.Owner(west); err != nil {
			t.Fatal(err)
		}
		if dirs, err := m.formerDirs(m.formerRoot()); err != nil || !slices.Equal(dirs, []string{west}) {
			t.Errorf("%s: found %v, %v", path, dirs, err)
		}
	}
}

// peerDocuments stands in for the other nodes' documents. A nil Store has none.
type peerDocuments struct{ *blob.Store }

func (peerDocuments) Put(context.Context, io.Reader) (doc fax.Document, copies int, err error) {
	return doc, 0, blob.ErrNotFound
}

func (e peerDocuments) Open(_ context.Context, hash string) (*blob.Reader, error) {
	if e.Store == nil {
		return nil, blob.ErrNotFound
	}
	return e.Store.Open(hash)
}

func (peerDocuments) Missing(context.Context, func(string) bool) ([]string, error) { return nil, nil }

// formerWest creates the directory of a former node with a fax whose document is lost, and applies more commands.
func formerWest(t *testing.T, dir string, more ...ledger.Command) {
	t.Helper()
	own := filepath.Join(dir, datadir.Own)
	id, err := peer.Found("west")
	if err != nil {
		t.Fatal(err)
	}
	if err := durable.MkdirAll(filepath.Join(own, datadir.Identity), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := id.Save(filepath.Join(own, datadir.Identity)); err != nil {
		t.Fatal(err)
	}
	l, err := ledger.Open(filepath.Join(own, datadir.Ledger), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	for i, c := range append([]ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: "leaver", Rights: fax.Administrator}, Hash: "$argon2id$x"},
		ledger.Submit{Job: fax.Job{ID: "j1", Owner: "leaver", Number: "0401", Home: "west", Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 3, Pages: 1}}},
	}, more...) {
		data, err := ledger.Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		if r, err := l.ApplyBatch([]ledger.Entry{{Index: uint64(i + 1), Data: data}}); err != nil || r[0].Err != nil {
			t.Fatal(r, err)
		}
	}
}

// The final summary includes the findings of an interrupted attempt.
func TestRetryKeepsFindings(t *testing.T) {
	m := newNorth(t)
	agree := m.cfg.Agree
	broken := fax.Errorf(fax.Unavailable, "the link is down")
	var told []string
	m.cfg.Agree = func(ctx context.Context, c ledger.Command) (ledger.Result, error) {
		switch c := c.(type) {
		case ledger.Note:
			if err := broken; err != nil {
				broken = nil
				return ledger.Result{}, err
			}
		case ledger.Message:
			told = append(told, c.Text)
		}
		return agree(ctx, c)
	}
	dir := t.TempDir()
	formerWest(t, dir)
	if err := m.handOver(t.Context(), dir); fax.KindOf(err) != fax.Unavailable {
		t.Fatalf("the first try: %v", err)
	}
	if err := m.handOver(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	h, ok := Read(dir)
	if !ok || h.Jobs != 1 || !slices.Equal(h.Missing, []string{"j1"}) || !slices.Equal(h.Gone, []string{"leaver"}) {
		t.Errorf("handed over: %+v, %v", h, ok)
	}
	if len(told) != 1 || !strings.Contains(told[0], "faxes whose documents are lost: j1") {
		t.Errorf("the administrators are told %q", told)
	}
}

// A document that was unavailable only during a partition is not reported as lost.
func TestRetryFindsDocument(t *testing.T) {
	var stores [2]*blob.Store
	for i := range stores {
		var err error
		if stores[i], err = blob.Open(blob.Config{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)}); err != nil {
			t.Fatal(err)
		}
	}
	doc, err := stores[0].Put(strings.NewReader("a page"))
	if err != nil {
		t.Fatal(err)
	}
	h := handover{Machine: New(Config{}), f: &formerNode{store: stores[1]}, uploaded: map[string]bool{}}
	for _, c := range []struct {
		others  *blob.Store
		missing []string
	}{{nil, []string{"j1"}}, {stores[0], nil}} {
		h.cfg.Documents = peerDocuments{c.others}
		if err := h.upload(t.Context(), "j1", []fax.Document{doc}); err != nil || !slices.Equal(h.sum.Missing, c.missing) {
			t.Errorf("missing are %q, %v; want %q", h.sum.Missing, err, c.missing)
		}
	}
}

// A former node does not bring back a deleted fax whose tombstone has expired.
func TestExpiredTombstone(t *testing.T) {
	l, agree := ledgertest.Open(t)
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	const day = 24 * 60 * 60 * 1000
	for _, c := range []ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: "leaver", Rights: fax.Administrator}, Hash: "$argon2id$x"},
		ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: id.Fingerprint(), Joined: 100 * day}},
		ledger.Submit{Job: fax.Job{ID: "j1", Owner: "leaver", Number: "0401", Home: "west", Fax: fax.Document{Hash: strings.Repeat("0", 64), Size: 3, Pages: 1}}},
		ledger.Direct{Job: "j1", State: fax.Cancelled},
		ledger.DeleteFax{ID: "j1", At: day},
	} {
		if _, err := agree(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	for c := range l.ExpiredTombstones() {
		if _, err := agree(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	formerWest(t, dir)
	m := New(Config{ID: id, Ledger: l, Documents: peerDocuments{}, Logger: slog.New(slog.DiscardHandler),
		CutOff: func() bool { return false }, Fresh: func(context.Context) error { return nil }, Agree: agree})
	if err := m.handOver(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	_, err = l.Job("j1")
	if h, _ := Read(dir); err == nil || !slices.Equal(h.TooOld, []string{"j1"}) {
		t.Errorf("handed over: %+v; the job: %v", h, err)
	}
}

// What a routing rule has yet to deliver is handed over with its fax.
func TestUnfinishedDeliveries(t *testing.T) {
	now := fax.At(time.Now())
	old := fax.At(time.Now().Add(-former.Stale - time.Hour))
	for name, c := range map[string]struct {
		received fax.Millis
		outcome  *ledger.Outcome // of an attempt at the former node
		want     []fax.DeliveryState
	}{
		"untried":   {now, nil, []fax.DeliveryState{fax.DeliveryPending}},
		"deferred":  {now, &ledger.Outcome{Next: now + 1}, []fax.DeliveryState{fax.DeliveryPending}},
		"delivered": {now, &ledger.Outcome{}, nil},
		"failed":    {now, &ledger.Outcome{Failed: true, Text: "no such mailbox"}, []fax.DeliveryState{fax.DeliveryFailed}},
		"stale":     {old, nil, []fax.DeliveryState{fax.DeliveryFailed}},
	} {
		t.Run(name, func(t *testing.T) {
			target := fax.Target{Kind: fax.KindMail, Address: "pharmacy@example.org", Rule: "prescriptions"}
			commands := []ledger.Command{ledger.Receive{Fax: fax.ReceivedFax{ID: "r1", Node: "west", At: c.received, Targets: []fax.Target{target}}}}
			if c.outcome != nil {
				c.outcome.Node, c.outcome.At = "west", now
				commands = append(commands, ledger.SettleDelivery{ID: onlyDelivery(t, commands[0]).ID, Outcome: *c.outcome})
			}
			dir := t.TempDir()
			formerWest(t, dir, commands...)

			m := newNorth(t)
			l := m.cfg.Ledger
			if err := m.handOver(t.Context(), dir); err != nil {
				t.Fatal(err)
			}
			if _, err := l.Received("r1"); err != nil {
				t.Fatal(err)
			}
			found, err := l.FindDeliveries(fax.DeliveryFilter{Fax: "r1"}, 10)
			matches := func(d fax.Delivery, want fax.DeliveryState) bool { return d.Target == target && d.State() == want }
			if err != nil || !slices.EqualFunc(found, c.want, matches) {
				t.Fatalf("the cluster has the deliveries %+v, %v; want %v", found, err, c.want)
			}
			if c.outcome != nil && c.outcome.Failed && found[0].Text != c.outcome.Text {
				t.Errorf("the reason is %q, want %q", found[0].Text, c.outcome.Text)
			}
		})
	}
}

// newNorth returns the only machine of a cluster with an administrator.
func newNorth(t *testing.T) *Machine {
	t.Helper()
	l, agree := ledgertest.Open(t)
	id, err := peer.Found("north")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []ledger.Command{
		ledger.AddAccount{Account: fax.Account{Name: "admin", Rights: fax.Administrator}, Hash: "$argon2id$x"},
		ledger.PutNode{Node: fax.Node{Name: "north", Fingerprint: id.Fingerprint()}},
	} {
		if _, err := agree(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	return New(Config{
		ID:        id,
		Ledger:    l,
		Documents: peerDocuments{},
		Logger:    slog.New(slog.DiscardHandler),
		CutOff:    func() bool { return false },
		Fresh:     func(context.Context) error { return nil },
		Agree:     agree,
	})
}

// onlyDelivery returns the delivery that c queues in an empty ledger.
func onlyDelivery(t *testing.T, c ledger.Command) fax.Delivery {
	t.Helper()
	l, agree := ledgertest.Open(t)
	if _, err := agree(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	found, err := l.FindDeliveries(fax.DeliveryFilter{}, 10)
	if err != nil || len(found) != 1 {
		t.Fatalf("the ledger has the deliveries %+v, %v", found, err)
	}
	return found[0]
}
