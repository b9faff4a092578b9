package media

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestStallIsLogged(t *testing.T) {
	for _, stall := range []time.Duration{0, 2 * time.Second} {
		simulate(t, func(c call) {
			synctest.Wait() // until the reader has taken the socket
			c.caller.mu.Lock()
			c.caller.conn = &stallingConn{c.caller.conn, stall}
			c.caller.mu.Unlock()
			set(c.t, c.caller, g711To(calledAddr))
			time.Sleep(5 * time.Second)
			if log := fmt.Sprint(c.caller.Remarks()); strings.Contains(log, "fell behind by 2.0 seconds") != (stall > 0) {
				c.t.Errorf("after a stall of %v: %s", stall, log)
			}
		})
	}
}

// stallingConn holds up the clock of its Pool once.
type stallingConn struct {
	Conn
	stall time.Duration
}

func (c *stallingConn) WriteToUDPAddrPort(b []byte, _ netip.AddrPort) (int, error) {
	time.Sleep(c.stall)
	c.stall = 0
	return len(b), nil
}
