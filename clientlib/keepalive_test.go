package clientlib

import (
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// node is a fake peer that responds to pings until it is silenced and ignores requests.
type node struct {
	link *wire.Link
	raw  net.Conn
}

func pair(t *testing.T) (*conn, *node) {
	here, there := net.Pipe()
	raw := newTrackedConn(here)
	c := newConn(raw, raw, "north", wire.Answer{Window: wire.Window}, newFeed(), nil, newChangeNotifier())
	go c.keepalive(0)
	n := &node{wire.NewLink(there, time.Time{}), there}
	t.Cleanup(func() { c.close(); n.link.Close() })
	return c, n
}

func (n *node) respond() {
	for {
		if _, err := n.link.Read(); err != nil {
			return
		}
	}
}

// discard reads without responding, like a firewall or a frozen node's kernel.
func (n *node) discard() {
	for p := make([]byte, 4096); ; {
		if _, err := n.raw.Read(p); err != nil {
			return
		}
	}
}

func TestKeepaliveTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, n := pair(t)
		go n.discard()
		begun := time.Now()
		<-c.done
		if took := time.Since(begun); took > 20*time.Second || fax.KindOf(c.ended()) != fax.Unavailable {
			t.Errorf("an idle client noticed it after %v: %v", took, c.ended())
		}
	})
	synctest.Test(t, func(t *testing.T) {
		c, n := pair(t)
		go n.discard()
		begun := time.Now()
		err := c.ask(t.Context(), wire.CmdCounts, &wire.Done{}, &wire.Done{})
		if took := time.Since(begun); !isLost(err) || took > 10*time.Second {
			t.Errorf("whoever asked was told after %v: %v", took, err)
		}
	})
}

func TestKeepaliveToleratesSlowResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, n := pair(t)
		go n.respond()
		cl, err := c.begin(t.Context(), wire.CmdCounts, &wire.Done{})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
		if err := c.ended(); err != nil {
			t.Errorf("while an answer was waited for: %v", err)
		}
		cl.drop()
		time.Sleep(24 * time.Hour)
		if err := c.ended(); err != nil {
			t.Errorf("while nothing was: %v", err)
		}
	})
}

// A node may not read for half a minute while it checks a password. The client keeps
// waiting.
func TestKeepaliveToleratesSlowLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, n := pair(t)
		go func() {
			f, err := n.link.Read()
			if err != nil {
				return
			}
			time.Sleep(29 * time.Second)
			busy := wire.Fail(fax.Errorf(fax.Busy, "too many people log in"))
			_ = n.link.Send(t.Context(), wire.Frame{Type: wire.ERR, Stream: f.Stream, Payload: busy})
			n.respond()
		}()
		_, err := (&Client{seeds: []string{"north:7488"}}).loginAt(t.Context(), c, wire.Login{Account: "clerk", Password: "good enough"})
		if fax.KindOf(err) != fax.Busy || c.ended() != nil {
			t.Errorf("the login: %v; the connection: %v", err, c.ended())
		}
	})
}
