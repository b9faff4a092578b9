package callbacks

import (
	"net/netip"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A client cannot make a node connect to a cluster port, whichever address it uses.
func TestIsPort(t *testing.T) {
	for _, c := range []struct {
		own, addr string
		want      bool
	}{
		{"192.0.2.1:7487", "192.0.2.1:7487", true},
		{"192.0.2.1:7487", "[::ffff:192.0.2.1]:7487", true},
		{"192.0.2.1:7487", "192.0.2.1:7485", false},
		{"192.0.2.1:7487", "192.0.2.9:7487", false},
		{"192.0.2.1:7487", "127.0.0.1:7487", true},
		{"192.0.2.1:7487", "[::1]:7487", true},
		{"[2001:db8::1]:7487", "[2001:db8::1]:7487", true},
		{"192.0.2.1:7487", "[fe80::1]:7487", true},
		{"127.0.0.1:7487", "127.0.0.2:7487", false}, // clusters on one machine
		{"north.example:7487", "192.0.2.9:7487", true},
		{"north.example:7487", "192.0.2.9:1500", false},
		{"", "192.0.2.9:1500", false},
	} {
		if got := isPort(c.own, netip.MustParseAddrPort(c.addr)); got != c.want {
			t.Errorf("isPort(%q, %s) = %v", c.own, c.addr, got)
		}
	}
}

// Nodes that connect over loopback share one machine.
func TestOnLoopback(t *testing.T) {
	for addr, want := range map[string]bool{"127.0.0.1:7487": true, "[::1]:7487": true, "192.0.2.1:7487": false, "north.example:7487": false} {
		if got := onLoopback(fax.Node{PeerAddr: addr}); got != want {
			t.Errorf("shared(%s) = %v", addr, got)
		}
	}
}
