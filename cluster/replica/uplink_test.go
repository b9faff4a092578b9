package replica

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

// An uplink with a rate delays and counts the bytes that one node writes. By default it has
// a buffer so large that writes show nothing of their progress.
type uplink struct {
	rate             atomic.Int64 // bytes per second on each new connection; 0 for no limit
	paused           atomic.Bool
	unbuffered       atomic.Bool
	sent, background atomic.Int64
}

func (w *testCluster) uplink(node string) *uplink {
	u, _ := w.uplinks.LoadOrStore(node, new(uplink))
	return u.(*uplink)
}

func (w *testCluster) traitsOf(node string) Traits {
	t, _ := w.traits.LoadOrStore(node, Traits{})
	return t.(Traits)
}

type dialFunc = func(context.Context, string) (net.Conn, error)

func (u *uplink) dialer(dial dialFunc) dialFunc {
	return func(ctx context.Context, node string) (net.Conn, error) { return u.shape(dial(ctx, node)) }
}

type uplinkListener struct {
	net.Listener
	*uplink
}

func (u *uplink) listener(l net.Listener) net.Listener { return uplinkListener{l, u} }

func (l uplinkListener) Accept() (net.Conn, error) { return l.shape(l.Listener.Accept()) }

type shapedConn struct {
	net.Conn
	class   atomic.Int32
	packets chan packet
	closed  chan struct{}
	once    sync.Once
}

type packet struct {
	data  []byte
	class pace.Class
}

func (u *uplink) shape(conn net.Conn, err error) (net.Conn, error) {
	if err != nil || u.rate.Load() == 0 {
		return conn, err
	}
	buffer := 1024
	if u.unbuffered.Load() {
		buffer = 0
	}
	c := &shapedConn{Conn: conn, packets: make(chan packet, buffer), closed: make(chan struct{})}
	go func() {
		for {
			select {
			case p := <-c.packets:
				u.deliver(c, p)
			case <-c.closed:
				return
			}
		}
	}()
	return c, nil
}

func (u *uplink) deliver(c *shapedConn, p packet) {
	for wait := true; wait; wait = u.paused.Load() {
		select {
		case <-time.After(time.Duration(len(p.data)) * time.Second / time.Duration(u.rate.Load())):
		case <-c.closed:
			return
		}
	}
	if u.sent.Add(int64(len(p.data))); p.class == pace.Background {
		u.background.Add(int64(len(p.data)))
	}
	c.Conn.Write(p.data)
}

func (c *shapedConn) SetClass(class pace.Class) { c.class.Store(int32(class)) }

func (c *shapedConn) Write(b []byte) (int, error) {
	for data := range slices.Chunk(slices.Clone(b), 1000) {
		select {
		case c.packets <- packet{data, pace.Class(c.class.Load())}:
		case <-c.closed:
			return 0, net.ErrClosed
		}
	}
	return len(b), nil
}

func (c *shapedConn) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}
