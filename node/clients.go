package node

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/internal/callbacks"
)

func (n *Node) listen(network peer.Network, addr string) (err error) {
	if addr == "" {
		addr = DefaultClientListen
	}
	if n.listener, err = network.Listen(addr); err != nil {
		return fmt.Errorf("cannot open the client port (another program may be using it): %w", err)
	}
	n.onClose(func() error {
		if err := n.listener.Close(); !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil // the client server has closed it
	})
	return nil
}

func (n *Node) openCallbacks(cfg Config) {
	n.callbacks = callbacks.Open(callbacks.Config{
		Cluster: n.cluster,
		Network: cfg.ClientNetwork,
		Counts:  &n.counts,
		Log:     n.log,
	})
	n.stopOnClose(n.callbacks.Notifier.Close)
}

// checkDiskResponds implements desk.Config.CheckDisk.
func (n *Node) checkDiskResponds() error {
	if n.cluster.Resting(n.Name()) && n.cluster.Health().Stalled {
		return fax.Errorf(fax.Unavailable, "the disk of node %s is not responding; try again later, or log in at another node", n.Name())
	}
	return nil
}

func (n *Node) openClientServer(cfg Config) error {
	server, err := clientconn.New(clientconn.Config{
		Desk:        clientDesk{n.desk},
		TLS:         &tls.Config{GetCertificate: n.certificates.Store.Node},
		WebURL:      n.webURL,
		Logger:      n.log,
		Limits:      cfg.ClientLimits,
		ClientsFrom: n.cluster.Presence().ClientsFrom,
		Sheds:       n.cluster.Sheds,
	})
	if err != nil {
		return fmt.Errorf("cannot start the server for client connections: %w", err)
	}
	n.serving.Go(func() {
		if err := server.Serve(n.listener); err != nil {
			n.log.Error("the client port has failed; clients cannot connect to this node", "err", err)
		}
	})
	n.onClose(func() error {
		err := server.Close()
		n.serving.Wait()
		return err
	})
	n.log.Info("serving", "clients", n.listener.Addr().String(), "nodes", n.cluster.PeerAddr().String(),
		"lines", len(n.dialling.Table().Lines))
	return nil
}
