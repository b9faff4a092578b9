package demo

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node"
)

// site is one of the demo's sites, with its only node.
type site struct {
	title      string
	name       string // of the node
	dir        string
	lines      []string    // telephone numbers
	sockets    []io.Closer // of the lines, at the exchange
	clientPort int         // preferred; another is used if it is taken
	peerPort   int
	webPort    int    // likewise
	clientAddr string // actual address
	peerAddr   string
	webAddr    string
	sipPort    int
	sipAddr    string
	uplink     uplink
	switches   // guarded by env.mu
	output     // likewise

	mu   sync.Mutex
	node *node.Node // nil while it is stopped
}

func (x *site) url() string { return "http://" + x.webAddr }

// hasData reports whether the node has been created, as by an earlier demo.
func (x *site) hasData() bool {
	_, err := os.Stat(filepath.Join(x.dir, "cluster"))
	return err == nil
}

// use calls f, during which the node does not stop. It fails if the node is stopped.
func (x *site) use(f func(*cluster.Cluster) error) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.node == nil {
		return fmt.Errorf("%s is switched off", x.name)
	}
	return f(x.node.Cluster())
}

func (x *site) swap(n *node.Node) (old *node.Node) {
	x.mu.Lock()
	defer x.mu.Unlock()
	old, x.node = x.node, n
	return old
}

func (x *site) stop() error {
	n := x.swap(nil)
	if n == nil {
		return nil
	}
	return n.Close()
}

// choosePorts picks free ports for a demo node, preferring the same ones each time: nodes
// cannot find each other if all restart on new addresses.
func (x *site) choosePorts() (err error) {
	if x.clientAddr, err = freeAddr(x.clientPort); err != nil {
		return err
	}
	if x.peerAddr, err = freeAddr(x.peerPort); err != nil {
		return err
	}
	if x.sipAddr, err = freeAddr(x.sipPort); err != nil {
		return err
	}
	x.webAddr, err = freeAddr(x.webPort)
	return err
}

// freeAddr returns a loopback address whose port is free for TCP and UDP, trying preferred
// and then steps of 1000 above it.
func freeAddr(preferred int) (string, error) {
	for port := preferred; port < preferred+20_000; port += 1000 {
		tcp, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			continue
		}
		udp, err := net.ListenPacket("udp", tcp.Addr().String())
		tcp.Close()
		if err == nil {
			udp.Close()
			return tcp.Addr().String(), nil
		}
	}
	return "", errors.New("cannot find a free port on 127.0.0.1")
}
