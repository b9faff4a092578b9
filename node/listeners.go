package node

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// listenRetry is the time between attempts to open a port.
const listenRetry = 3 * time.Second

// whenListening opens addr, the ADDRESS and PORT of a section of the settings, and calls start. If
// the port cannot be opened, the node raises an alarm and retries in the background, so that faxing
// continues. The function that start returns is called when the node closes.
func (n *Node) whenListening(network peer.Network, section, addr string, start func(net.Listener) (stop func() error)) {
	var stop func() error
	var logged string
	attempt := func() {
		ln, err := network.Listen(addr)
		if err == nil {
			n.conditions.Clear(fax.AlarmGateway, section)
			stop = start(ln)
		} else if text := fmt.Sprintf("[%s] is off: %v; the node keeps retrying", section, fault.ListenError(err, section)); text != logged {
			logged = text
			n.log.Warn(text)
			n.conditions.Raise(fax.AlarmGateway, section, text)
		}
	}
	attempt()
	n.onClose(func() error { // runs after the retries have ended
		if stop == nil {
			return nil
		}
		return stop()
	})
	n.background(func(ctx context.Context) {
		for stop == nil && pause.For(ctx, listenRetry) == nil {
			attempt()
		}
	})
}
