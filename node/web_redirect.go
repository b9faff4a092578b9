package node

import (
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/peer"
)

// openRedirect sends browsers that connect to addr with plain HTTP on to the web client.
func (n *Node) openRedirect(network peer.Network, addr string) {
	ln, err := network.Listen(addr)
	if err != nil { // worth no alarm: the web client works, and the port may have a better use
		n.log.Warn("cannot open [WEB] REDIRECTPORT", "err", err)
		return
	}
	s := &http.Server{Handler: http.HandlerFunc(n.redirect), ReadTimeout: 10 * time.Second, WriteTimeout: 10 * time.Second, MaxHeaderBytes: 32 << 10}
	n.closers = append(n.closers, s.Close)
	n.serving.Go(func() {
		if err := s.Serve(ln); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			n.log.Warn("[WEB] REDIRECTPORT has failed", "err", err)
		}
	})
}

// redirect refers to the public URL. It refuses requests with credentials or data, so that a
// program that sends them unencrypted does not appear to work.
func (n *Node) redirect(w http.ResponseWriter, r *http.Request) {
	public := n.webSettings().URL
	if public == "" || r.Method != http.MethodGet && r.Method != http.MethodHead || r.Header.Get("Authorization") != "" {
		http.Error(w, "Use https:// in place of http://.", http.StatusBadRequest)
		return
	}
	http.Redirect(w, r, public+"/"+strings.TrimPrefix(r.URL.RequestURI(), "/"), http.StatusFound)
}
