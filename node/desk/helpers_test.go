package desk

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

var quiet = slog.New(slog.NewTextHandler(io.Discard, nil))

// testCluster is a single-node cluster with a real ledger and blob store.
type testCluster struct {
	t      *testing.T
	ledger *ledger.Ledger
	blobs  *blob.Store
	keys   keyRing
	dir    string // of the ledger and the blob store

	mu       sync.Mutex
	index    uint64
	down     bool // no quorum
	sessions map[string]presence.Session
	acked    []uint64
	push     func([]fax.Event) error // of the last connection
	kept     []ledger.Command        // queued by Keep while there is no quorum
	keeping  time.Duration           // delay of Keep after the ledger has the command
	behind   []ledger.Command        // committed but not applied here yet
	before   func(ledger.Command)    // called before each command is committed
	log      [][]byte                // the applied commands
	legacy   bool                    // the ledger keeps the rules of release 0.7 or older; see legacyCommand
}

func (w *testCluster) Propose(_ context.Context, c ledger.Command) (ledger.Result, error) {
	if w.before != nil {
		w.before(c)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down {
		return ledger.Result{}, fax.Errorf(fax.Unavailable, "no quorum")
	}
	if err := w.ledger.RequireCommand(c, fax.Unavailable); err != nil {
		return ledger.Result{}, err
	}
	return w.proposeLocked(c)
}

func (w *testCluster) proposeLocked(c ledger.Command) (ledger.Result, error) {
	if w.legacy {
		c = w.legacyCommand(c)
	}
	data, err := ledger.Encode(c)
	if err != nil {
		return ledger.Result{}, err
	}
	w.index++
	w.log = append(w.log, data)
	r, err := w.ledger.ApplyBatch([]ledger.Entry{{Index: w.index, Data: data}})
	if err != nil {
		return ledger.Result{}, err
	}
	return r[0], nil
}

// legacyCommand returns c as release 0.7 wrote it. Any newer field would put the newer rules into force.
func (w *testCluster) legacyCommand(c ledger.Command) ledger.Command {
	switch old := c.(type) {
	case ledger.Note:
		old.Activity.Values = nil
		c = old
	case ledger.Submit:
		if old.Request != nil {
			old.Request.Cover = nil
		}
	}
	if !ledger.KnownTo([]fax.Node{{Knows: ledger.Revision7}}, c) {
		w.t.Errorf("release 0.7 lacks the command %#v", c)
	}
	return c
}

// upgrade puts the rules of this release into force.
func (w *testCluster) upgrade() {
	w.legacy = false
	w.must(ledger.FinishUpgrade{At: now(), Level: ledger.Newest})
}

// Fresh applies the commands in behind.
func (w *testCluster) Fresh(ctx context.Context) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down {
		return errors.New("no leader")
	}
	for _, c := range w.behind {
		if r, err := w.proposeLocked(c); err != nil || r.Err != nil {
			w.t.Error(err, r.Err)
		}
	}
	w.behind = nil
	return ctx.Err()
}

func (w *testCluster) PutSession(s presence.Session) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sessions[s.Key()] = s
	return nil
}

func (w *testCluster) DropSession(id string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.sessions, id)
}

func (w *testCluster) online(id string) (presence.Session, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s, ok := w.sessions[id]
	return s, ok
}

func (w *testCluster) NewToken(_ context.Context, by string, uses int, life time.Duration) (string, error) {
	return fmt.Sprint(by, uses, life), nil
}

func (w *testCluster) Status() ([]fax.NodeStatus, error) { return []fax.NodeStatus{{Alive: true}}, nil }

func (w *testCluster) Put(_ context.Context, r io.Reader) (fax.Document, int, error) {
	doc, err := w.blobs.Put(r)
	return doc, 2, err
}

func (w *testCluster) Open(_ context.Context, hash string) (io.ReadCloser, error) {
	return w.blobs.Open(hash)
}

func (w *testCluster) Attach(_, _, _ string, _ uint64, push func([]fax.Event) error) func() {
	w.push = push
	return func() {}
}

func (w *testCluster) Ack(_, _ string, seqs []uint64) { w.acked = append(w.acked, seqs...) }

func (w *testCluster) ShowWrong(presence.Wrong) error { return nil }

func (w *testCluster) HideWrong(string) {}

func (w *testCluster) WrongsElsewhere(string) []presence.Wrong { return nil }

func (w *testCluster) must(c ledger.Command) {
	w.t.Helper()
	if r, err := w.Propose(context.Background(), c); err != nil || r.Err != nil {
		w.t.Fatal(err, r.Err)
	}
}

const password = "correct horse"

// passwordHash is computed once.
var passwordHash = sync.OnceValues(func() (string, error) { return passwords.Hash(password) })

// setUp opens a desk with the accounts admin, clerk, other and reader (who may see and
// assign received faxes).
func setUp(t *testing.T) (*Desk, *testCluster) {
	t.Helper()
	dir := t.TempDir()
	l, err := ledger.Open(filepath.Join(dir, "ledger"), quiet)
	if err != nil {
		t.Fatal(err)
	}
	b, err := blob.Open(blob.Config{Dir: filepath.Join(dir, "blobs"), Logger: quiet})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	w := &testCluster{t: t, ledger: l, blobs: b, dir: dir, sessions: map[string]presence.Session{}}
	d := w.desk("north")
	hash, err := passwordHash()
	if err != nil {
		t.Fatal(err)
	}
	for name, rights := range map[string]fax.Rights{"admin": fax.Administrator, "Clerk": fax.Individual, "other": fax.Individual,
		"reader": fax.MaySend | fax.MaySeeReceived | fax.MayAssign} {
		w.must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: rights}, Hash: hash, Node: "north"})
	}
	return d, w
}

// desk opens a desk of the cluster.
func (w *testCluster) desk(node string) *Desk {
	w.t.Helper()
	d, err := Open(Config{Node: node, ClusterID: "c1", Keys: &w.keys, Dir: w.t.TempDir(), Ledger: w.ledger,
		Cluster: w, Blobs: w, Notifier: w, Drawer: &fakeRenderer{convert}, Log: quiet})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { d.Close(); d.Close() })
	return d
}

// cut removes or restores the quorum.
func (w *testCluster) cut(down bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.down = down
	for ; !down && len(w.kept) > 0; w.kept = w.kept[1:] {
		if _, err := w.proposeLocked(w.kept[0]); err != nil {
			w.t.Error(err)
		}
	}
}

func (w *testCluster) Keep(c ledger.Command) error {
	defer func() { time.Sleep(w.keeping) }()
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.down {
		w.kept = append(w.kept, c)
		return nil
	}
	_, err := w.proposeLocked(c)
	return err
}

func (w *testCluster) Kept() ([]ledger.Command, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.kept), nil
}

// fakeRenderer is a pages.Drawer that looks only at a document's first bytes.
type fakeRenderer struct {
	draw func(ctx context.Context, all []pages.Original, l fax.Layout, out io.Writer, progress func(done, of int)) (pages.Drawn, error)
}

func (*fakeRenderer) Ready(ctx context.Context, src io.ReaderAt, size int64, l fax.Layout) (int, bool, error) {
	return ready(ctx, src, size, l)
}

func (x *fakeRenderer) Draw(ctx context.Context, all []pages.Original, l fax.Layout, out io.Writer, progress func(done, of int)) (pages.Drawn, error) {
	return x.draw(ctx, all, l, out, progress)
}

func (*fakeRenderer) Cover(ctx context.Context, doc io.ReaderAt, size int64, o fax.Order, at fax.Millis, out io.Writer) (int, error) {
	return covered(ctx, doc, size, o, at, out)
}

// listener is a Client made of optional callbacks.
type listener struct {
	events  func([]fax.Event) error
	changed func(fax.Changed) error
	warn    func(fax.Notice) error
	end     func(error)
}

func (l listener) Push(e []fax.Event) error {
	if l.events == nil {
		return nil
	}
	return l.events(e)
}

func (l listener) Changed(c fax.Changed) error {
	if l.changed == nil {
		return nil
	}
	return l.changed(c)
}

func (l listener) Warn(n fax.Notice) error {
	if l.warn == nil {
		return nil
	}
	return l.warn(n)
}

func (l listener) End(why error) {
	if l.end != nil {
		l.end(why)
	}
}

// stay sends a session's notifications to l until leave is called.
func stay(d *Desk, s fax.Session, l listener) (leave func(ended bool)) {
	v := d.VisitOf(s)
	v.Stay(l)
	return v.Close
}

// Submit, Inbox, InboxOf and Assign are shorthands for common requests.

func (v *Visit) Submit(ctx context.Context, o fax.Order) (fax.Job, error) {
	return v.SubmitTold(ctx, o, nil)
}

func (v *Visit) Inbox(ctx context.Context, limit int) ([]fax.ReceivedFax, error) {
	return v.Received(ctx, fax.InboxFilter{Limit: limit})
}

func (v *Visit) InboxOf(ctx context.Context, department string, limit int) ([]fax.ReceivedFax, error) {
	return v.Received(ctx, fax.InboxFilter{Department: department, Limit: limit})
}

func (v *Visit) Assign(ctx context.Context, id string, accounts []string) error {
	return v.AssignTo(ctx, id, accounts, nil)
}

// ready treats documents that begin with FAX as three-page faxes.
func ready(_ context.Context, src io.ReaderAt, size int64, l fax.Layout) (int, bool, error) {
	data, err := io.ReadAll(io.NewSectionReader(src, 0, size))
	if err != nil || !bytes.HasPrefix(data, []byte("FAX")) || l != (fax.Layout{}) {
		return 0, false, err
	}
	return 3, true, nil
}

// convert renders documents that begin with PAGE or FAX as one page each, and reports the
// requested page range in its output and notes.
func convert(_ context.Context, all []pages.Original, l fax.Layout, out io.Writer, progress func(done, of int)) (pages.Drawn, error) {
	for i, o := range all {
		data, err := io.ReadAll(io.NewSectionReader(o.Content, 0, o.Size))
		if err != nil {
			return pages.Drawn{}, err
		}
		if !bytes.HasPrefix(data, []byte("PAGE")) && !bytes.HasPrefix(data, []byte("FAX")) {
			return pages.Drawn{}, fax.Errorf(fax.Unsupported, "not a document")
		}
		if _, err := fmt.Fprintf(out, "TIFF %s%s", l.Pages, data); err != nil {
			return pages.Drawn{}, err
		}
		if progress != nil {
			progress(i+1, len(all))
		}
	}
	return pages.Drawn{Pages: len(all), Notes: []string{"pages " + l.Pages}}, nil
}

// covered prepends a line with the cover page's text to a document.
func covered(_ context.Context, doc io.ReaderAt, size int64, o fax.Order, at fax.Millis, out io.Writer) (int, error) {
	if o.Cover.Subject == "refuse" {
		return 0, fax.Errorf(fax.Unsupported, "no such letter")
	}
	fmt.Fprintf(out, "COVER %s %v %+v\n", o.Number, at > 0, *o.Cover)
	_, err := io.Copy(out, io.NewSectionReader(doc, 0, size))
	return 2, err
}

var from = netip.MustParseAddrPort("192.0.2.1:4000")

func login(t *testing.T, d *Desk, name string) fax.Session {
	t.Helper()
	s, err := d.login(t.Context(), fax.Login{Account: name, Password: password, Remote: from, Client: "test"})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func upload(t *testing.T, d *Desk, s fax.Session, data string) string {
	t.Helper()
	up, err := d.VisitOf(s).BeginUpload(t.Context(), fax.Upload{Size: int64(len(data))})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := up.Write([]byte(data)); err != nil {
		t.Fatal(err)
	}
	sum := sha256.Sum256([]byte(data))
	if err := up.Commit(t.Context(), hex.EncodeToString(sum[:])); err != nil {
		t.Fatal(err)
	}
	return up.State().ID
}

func submit(t *testing.T, d *Desk, s fax.Session, id string) fax.Job {
	t.Helper()
	j, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: id, Upload: upload(t, d, s, "PAGE "+id), Number: "123", Title: "t"})
	if err != nil {
		t.Fatal(err)
	}
	return j
}

func wantKind(t *testing.T, what string, err error, kind fax.Kind) {
	t.Helper()
	if err == nil || fax.KindOf(err) != kind {
		t.Errorf("%s: %v, want an error of kind %v", what, err, kind)
	}
}

func activity(t *testing.T, w *testCluster) (whats []string) {
	t.Helper()
	all, err := w.ledger.Activity(0, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range all {
		whats = append(whats, a.Who+" "+a.What)
	}
	return whats
}
