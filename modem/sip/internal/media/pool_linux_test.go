package media

import (
	"net"
	"testing"

	"golang.org/x/net/ipv4"
)

func TestDSCP(t *testing.T) {
	pool, err := NewPool(Config{Addr: loopback, DSCP: 46})
	if err != nil {
		t.Fatal(err)
	}
	s := open(t, pool, true)
	defer s.Close()
	if tos, err := ipv4.NewConn(s.conn.(*net.UDPConn)).TOS(); tos != 0xB8 {
		t.Errorf("the type of service is %#x (%v), want 0xb8", tos, err)
	}
}
