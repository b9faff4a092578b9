package link

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Only a closed connection counts as a refusal. The advice for a refusal is to rejoin,
// which would be wrong for a slow peer.
func TestObstacleOf(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ask := func(answer func(net.Conn)) error {
			near, far := net.Pipe()
			defer far.Close()
			go answer(far)
			client := peer.NewClient(func(context.Context, string) (net.Conn, error) { return near, nil })
			defer client.Close()
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := client.CallOnce(ctx, "south", position.Method, nil)
			return err
		}
		read := func(conn net.Conn) { _, _ = peer.ReadFrame(conn, 1000) }
		for name, c := range map[string]struct {
			err  error
			want Obstacle
		}{
			"hangs up":      {ask(func(conn net.Conn) { read(conn); conn.Close() }), Refusal},
			"is slow":       {ask(read), Silence},
			"answers no":    {fax.Errorf(fax.Busy, "not now"), Nothing},
			"is gone again": {peer.ErrUnsent, Silence},
		} {
			if got := obstacleOf(c.err); got != c.want {
				t.Errorf("a node that %s (%v): %d, want %d", name, c.err, got, c.want)
			}
		}
	})
}

func TestMinorStride(t *testing.T) {
	for links, want := range map[int]int{0: 1, 15: 1, 16: coldStride, 96: coldStride} {
		if got := minorStride(make([]string, links)); got != want {
			t.Errorf("%d minor links: a turn every %d rounds, want %d", links, got, want)
		}
	}
}

func TestStoppingPeerIsNoRefusal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct{ first, later, want Obstacle }{
			{Refusal, Silence, Silence}, {Stranger, Silence, Silence}, {Refusal, Refusal, Refusal}, {Silence, Refusal, Silence},
		} {
			begun := time.Now()
			got := confirm(t.Context(), func() Hindrance {
				if time.Since(begun) < time.Second {
					return Hindrance{What: c.first}
				}
				return Hindrance{What: c.later}
			})
			if got.What != c.want {
				t.Errorf("%+v: got %d", c, got.What)
			}
		}
	})
}
