package peer

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// pipeListener is an in-memory listener whose connections are created by dial.
type pipeListener struct {
	conns chan net.Conn
	done  chan struct{}
}

func newPipeListener() *pipeListener { return &pipeListener{make(chan net.Conn), make(chan struct{})} }

func (p *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

func (p *pipeListener) Close() error   { close(p.done); return nil }
func (p *pipeListener) Addr() net.Addr { return nil }

func (p *pipeListener) dial(ctx context.Context) (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case p.conns <- far:
		return near, nil
	case <-p.done:
	case <-ctx.Done():
	}
	return nil, net.ErrClosed
}

func discardLogger() *slog.Logger { return slog.New(slog.NewTextHandler(io.Discard, nil)) }

func TestCalls(t *testing.T) {
	l := newPipeListener()
	s := Serve(l, discardLogger())
	defer s.Close()
	dials := 0
	c := NewClient(func(ctx context.Context, node string) (net.Conn, error) {
		if node != "north" {
			return nil, errors.New("no such node")
		}
		dials++
		return l.dial(ctx)
	})
	defer c.Close()
	s.Handle("echo", func(_ context.Context, _ string, body []byte) ([]byte, error) { return body, nil })
	s.Handle("refuse", func(context.Context, string, []byte) ([]byte, error) {
		return nil, fmt.Errorf("really: %w", fax.Errorf(fax.Conflict, "the job runs"))
	})
	s.Handle("endless", func(context.Context, string, []byte) ([]byte, error) { return make([]byte, MaxBody+1), nil })
	for _, body := range [][]byte{nil, []byte("hello"), bytes.Repeat([]byte{7}, MaxBody)} {
		got, err := c.Call(t.Context(), "north", "echo", body)
		if err != nil || !bytes.Equal(got, body) {
			t.Errorf("echo of %d bytes: %d, %v", len(body), len(got), err)
		}
	}
	for method, kind := range map[string]fax.Kind{"refuse": fax.Conflict, "unknown": fax.Unsupported, "endless": fax.TooLarge} {
		if _, err := c.Call(t.Context(), "north", method, nil); fax.KindOf(err) != kind {
			t.Errorf("%s: %v, want %v", method, err, kind)
		}
	}
	if dials != 1 {
		t.Errorf("%d connections for calls one after another, want 1", dials)
	}
	if _, err := c.Call(t.Context(), "north", "echo", make([]byte, MaxBody+1)); !errors.Is(err, errFrame) {
		t.Errorf("too large: %v", err)
	}
	if _, err := c.Call(t.Context(), "west", "echo", nil); !errors.Is(err, ErrUnsent) {
		t.Errorf("nobody there: %v", err)
	}
}

// After the peer restarts, the call is retried on a new connection.
func TestRestartedPeer(t *testing.T) {
	l := newPipeListener()
	s := Serve(l, discardLogger())
	c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) { return l.dial(ctx) })
	defer c.Close()
	echo := func(_ context.Context, _ string, body []byte) ([]byte, error) { return body, nil }
	s.Handle("echo", echo)
	if _, err := c.Call(t.Context(), "north", "echo", nil); err != nil {
		t.Fatal(err)
	}
	s.Close()
	l = newPipeListener()
	s = Serve(l, discardLogger())
	defer s.Close()
	s.Handle("echo", echo)
	if _, err := c.Call(t.Context(), "north", "echo", nil); err != nil {
		t.Error(err)
	}
}

// A call to a node that never responds ends at its own timeout, and the handler's context
// is canceled.
func TestCallTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) { return l.dial(ctx) })
		var ended atomic.Int64
		begun := time.Now()
		s.Handle("hang", func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			<-ctx.Done()
			ended.Store(int64(time.Since(begun)))
			return nil, ctx.Err()
		})
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		_, err := c.CallOnce(ctx, "north", "hang", nil)
		if err == nil || time.Since(begun) > 3*time.Second {
			t.Errorf("%v after %v", err, time.Since(begun))
		}
		synctest.Wait()
		if got := time.Duration(ended.Load()); got != 3*time.Second {
			t.Errorf("the handler ended after %v", got)
		}
		c.Close()
		s.Close()
	})
}

// Concurrent calls to one node are limited, and so, separately, are concurrent dials.
func TestCallsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		var dialling, calling, mostDials, mostCalls atomic.Int32
		count := func(now, most *atomic.Int32) func() {
			if n := now.Add(1); n > most.Load() {
				most.Store(n)
			}
			time.Sleep(time.Second)
			return func() { now.Add(-1) }
		}
		c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) {
			defer count(&dialling, &mostDials)()
			return l.dial(ctx)
		})
		s.Handle("work", func(context.Context, string, []byte) ([]byte, error) {
			time.Sleep(10 * time.Second)
			defer count(&calling, &mostCalls)()
			return nil, nil
		})
		var all sync.WaitGroup
		for range 2 * MaxCalls {
			all.Go(func() {
				if _, err := c.Call(t.Context(), "north", "work", nil); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if mostDials.Load() != MaxDials || mostCalls.Load() > MaxCalls {
			t.Errorf("%d connections were opened at once, %d calls were under way", mostDials.Load(), mostCalls.Load())
		}
		c.Close()
		s.Close()
	})
}

// An abandoned call's connection is reused unless no response ever arrives. No call
// receives another call's response.
func TestLateResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		dials := 0
		c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) { dials++; return l.dial(ctx) })
		s.Handle("take", func(_ context.Context, _ string, body []byte) ([]byte, error) {
			took, err := time.ParseDuration(string(body))
			time.Sleep(took)
			return body, err
		})
		for _, x := range []struct {
			takes string
			dials int
		}{{"2s", 1}, {"0s", 1}, {"20s", 1}, {"0s", 2}} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			got, err := c.Call(ctx, "north", "take", []byte(x.takes))
			cancel()
			if late := x.takes != "0s"; late != errors.Is(err, ErrUnanswered) || !late && string(got) != x.takes || dials != x.dials {
				t.Errorf("%s: %q, %v over connection %d, want %d", x.takes, got, err, dials, x.dials)
			}
			time.Sleep(LateTime)
		}
		c.Close()
		s.Close()
	})
}

// A client closes an idle connection once it would not reuse it.
func TestIdleConnectionsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		dials := 0
		c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) { dials++; return l.dial(ctx) })
		s.Handle("echo", func(_ context.Context, _ string, body []byte) ([]byte, error) { return body, nil })
		for range 2 {
			if _, err := c.Call(t.Context(), "north", "echo", nil); err != nil {
				t.Error(err)
			}
			time.Sleep(ReuseTime + 2*time.Second)
			s.mu.Lock()
			if len(s.conns) != 0 {
				t.Errorf("%d idle connections stay open", len(s.conns))
			}
			s.mu.Unlock()
		}
		if dials != 2 {
			t.Errorf("%d connections, want 2", dials)
		}
		c.Close()
		s.Close()
	})
}

// The limit on idleness does not cut short a call that reuses the connection just in time.
func TestReusedConnectionOutlastsReuseTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		defer s.Close()
		dials := 0
		c := NewClient(func(ctx context.Context, _ string) (net.Conn, error) { dials++; return l.dial(ctx) })
		defer c.Close()
		s.Handle("slow", func(context.Context, string, []byte) ([]byte, error) { time.Sleep(10 * time.Second); return nil, nil })
		for range 2 {
			if _, err := c.Call(t.Context(), "north", "slow", nil); err != nil || dials != 1 {
				t.Errorf("%d connections, %v", dials, err)
			}
			time.Sleep(ReuseTime - time.Second)
		}
	})
}

func TestServerEndsIdleConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newPipeListener()
		s := Serve(l, discardLogger())
		defer s.Close()
		conn, err := l.dial(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		begun := time.Now()
		if _, err := conn.Read(make([]byte, 1)); err == nil || time.Since(begun) != IdleTime {
			t.Errorf("after %v: %v", time.Since(begun), err)
		}
	})
}

func TestHostileFrames(t *testing.T) {
	l := newPipeListener()
	s := Serve(l, discardLogger())
	defer s.Close()
	for name, size := range map[string][]byte{
		"oversized":   {0xff, 0xff, 0xff, 0xff},
		"too short":   {0, 0, 0, 1, 0},
		"long method": {0, 0, 0, 6, 0, 0, 0, 1, 200, 'x'},
		"lying":       {0, 0, 0, 6, 0, 0, 0, 1, 9, 'x'},
	} {
		conn, err := l.dial(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		conn.SetDeadline(time.Now().Add(time.Minute))
		conn.Write(size)
		if n, err := conn.Read(make([]byte, 1)); n != 0 || !errors.Is(err, io.EOF) {
			t.Errorf("%s: %d bytes, %v; want a closed connection", name, n, err)
		}
		conn.Close()
	}
}

func FuzzRequest(f *testing.F) {
	f.Add(encodeRequest(time.Second, "propose", []byte("body")))
	f.Add([]byte{0, 0, 0, 0, 255})
	f.Fuzz(func(t *testing.T, frame []byte) {
		patience, method, body, err := decodeRequest(frame)
		if err == nil && (patience > CallTime || len(method) > MaxMethod || !bytes.HasSuffix(frame, body)) {
			t.Fatal(patience, method, body)
		}
		if answer, err := decodeResponse(frame); err == nil && !bytes.Equal(encodeResponse(answer, nil), frame) {
			t.Fatal("the answer does not encode to what it was")
		}
		// A declared frame length is accepted only up to the limit.
		if got, err := ReadFrame(bytes.NewReader(frame), 64); err == nil {
			if n := binary.BigEndian.Uint32(frame); int(n) != len(got) || n > 64 {
				t.Fatal(n, len(got))
			}
		}
	})
}
