package mailout

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/mailconn"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	ground.InMemory()
	os.Exit(m.Run())
}

// loneLedger is a cluster of one node without Raft, whose day takes little time to simulate.
type loneLedger struct {
	ledger *ledger.Ledger
	mu     sync.Mutex
}

func (l *loneLedger) Deliveries(context.Context) ([]ledger.Delivery, error) {
	return l.ledger.Deliveries("north", 0)
}

func (l *loneLedger) Watch() (<-chan struct{}, func()) { return l.ledger.Watch() }

func (*loneLedger) WritePDF(context.Context, ledger.Print, io.Writer) error {
	return errors.ErrUnsupported
}

func (l *loneLedger) Propose(_ context.Context, c ledger.Command) (ledger.Result, error) {
	data, err := ledger.Encode(c)
	if err != nil {
		return ledger.Result{}, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	index, _ := l.ledger.Applied()
	results, err := l.ledger.ApplyBatch([]ledger.Entry{{Index: index + 1, Data: data}})
	if err != nil {
		return ledger.Result{}, err
	}
	return results[0], nil
}

// countingSession is an SMTP session that counts its mails.
type countingSession struct {
	tokenSession
	mails *atomic.Int32
}

func (s countingSession) Data(io.Reader) error {
	s.mails.Add(1)
	return nil
}

// The queue retries while the server is away for a day, and then sends each mail once.
func TestServerAwayForADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
		l, err := ledger.Open(filepath.Join(t.TempDir(), "ledger"), log)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		cluster, host := &loneLedger{ledger: l}, simnet.NewNetwork().Host(netip.MustParseAddr("127.0.1.1"))
		var dials, mails atomic.Int32
		relay := Relay{From: "a@example.com", Server: mailconn.Server{Addr: "127.0.1.1:25", Security: mailconn.None,
			Dial: func(ctx context.Context, addr string) (net.Conn, error) {
				dials.Add(1)
				return host.Dial(ctx, addr)
			}}}
		queue, err := delivery.Open(delivery.Config{Node: "north", Cluster: cluster, Dir: dir, Scratch: dir, Log: log,
			Kinds: map[string]delivery.Kind{fax.KindMail: relay.Kind(func(delivery.Attempt) (Message, error) { return Message{}, nil })}})
		if err != nil {
			t.Fatal(err)
		}
		defer queue.Close()
		for _, id := range []string{"one", "two", "three"} {
			if r, err := cluster.Propose(t.Context(), ledger.Enqueue{Target: fax.Target{Kind: fax.KindMail, Address: "b@example.com"},
				Event: fax.Event{Kind: fax.EventMailRefused, Fax: id, Node: "north", At: fax.At(time.Now())}}); err != nil || r.Err != nil {
				t.Fatal(err, r.Err)
			}
			time.Sleep(8 * time.Hour)
		}
		if n := dials.Load(); n < 280 || n > 300 {
			t.Errorf("%d attempts in a day; want one in five minutes, however many mails wait", n)
		}

		ln, err := host.Listen(relay.Server.Addr)
		if err != nil {
			t.Fatal(err)
		}
		server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return countingSession{mails: &mails}, nil }))
		go func() { _ = server.Serve(ln) }() // ends with Close
		defer server.Close()
		for _, wait := range []time.Duration{6 * time.Minute, time.Hour} {
			time.Sleep(wait)
			if pending, err := cluster.Deliveries(t.Context()); mails.Load() != 3 || len(pending) > 0 || err != nil {
				t.Errorf("after %v, %d of 3 mails have arrived and %d are pending: %v", wait, mails.Load(), len(pending), err)
			}
		}
	})
}

func TestWithdrawnMailIsNoFailure(t *testing.T) {
	kind := new(Relay).Kind(func(delivery.Attempt) (Message, error) { return Message{}, ErrWithdrawn })
	if response, err := kind.Deliver(t.Context(), delivery.Attempt{}); err != nil || response != ErrWithdrawn.Error() {
		t.Errorf("got %q, %v", response, err)
	}
}
