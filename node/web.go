package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/acme"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/metrics"
	"github.com/faxmesh/faxmesh/node/web"
)

// Web is how browsers are served.
type Web struct {
	Listen    string // host:port
	Advertise string // host:port at which browsers reach the node, if that is another one
	// Certificate is shown beyond the machine itself; nil: the node's own, which
	// browsers know only when the cluster's authority was given to them.
	Certificate *tls.Certificate
	// ACME is the name for which an authority signs a certificate, Authority that one's
	// address; see acme.Config. Without the name none does.
	ACME, Authority string
}

// secured is how browsers are served beyond the machine itself.
func (n *Node) secured(w *Web, dir string) *tls.Config {
	if w.ACME != "" {
		return acme.TLS(acme.Config{Name: w.ACME, Authority: w.Authority, Dir: filepath.Join(dir, "cluster", "acme"), Other: n.certificate, Log: n.log})
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"}, GetCertificate: n.certificate}
	if own := w.Certificate; own != nil {
		c.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return own, nil }
	}
	return c
}

// openWeb serves browsers. A port that another program has is no reason for a node to
// stop: faxes go on.
func (n *Node) openWeb(cfg Config) error {
	if cfg.Web == nil {
		return nil
	}
	ln, err := net.Listen("tcp", cfg.Web.Listen)
	if err != nil {
		n.log.Warn("browsers are not served, because the port of [WEB] cannot be opened; another program may have it", "err", err)
		return nil
	}
	c := web.Config{Desk: browserDesk{n.desk}, Node: n.cluster.Name(), Site: cfg.Cluster.Site, NewID: func() string { return ids.New(time.Now()) },
		Scratch: filepath.Join(cfg.Cluster.Dir, "scratch"), Log: n.log}
	c.Health, c.Visitors = health{n}, cfg.Seating.Visitors != nil
	browsers := openAsking(n, methodBrowsers, browsersAgain, func() string { return reachedAt(*cfg.Web, ln.Addr()) })
	c.Others = func() []web.Place { return places(n.cluster.Members(), n.cluster.Name(), browsers.of) }
	if addr, ok := ln.Addr().(*net.TCPAddr); !ok || !addr.IP.IsLoopback() {
		c.TLS = n.secured(cfg.Web, cfg.Cluster.Dir)
	}
	s := web.New(c)
	n.web = ln
	n.serving.Go(func() {
		if err := s.Serve(ln); err != nil && !errors.Is(err, net.ErrClosed) {
			n.log.Error("browsers are served no longer", "err", err)
		}
	})
	n.closing = append(n.closing, s.Close)
	n.log.Info("serving browsers", "address", n.WebAddress())
	return nil
}

// health is how the node is, for programs that watch it.
type health struct{ *Node }

func (h health) Ready() error {
	if err := h.cluster.Err(); err != nil {
		return err
	}
	if _, alone := h.cluster.Alone(); h.cluster.Leader() == "" && !alone {
		return errors.New("no leader is known yet")
	}
	return nil // one that is cut off goes on taking faxes
}

func (h health) Metrics(ctx context.Context, w io.Writer) error {
	r, err := h.cluster.Report(ctx)
	if err != nil {
		return err
	}
	oldest, err := h.oldestDue(time.Now())
	if err != nil {
		return err
	}
	return metrics.Write(w, r, &h.counts, oldest)
}

// mostLooked is in how many of the oldest faxes that wait the one is looked for that has been
// due longest: others may be for a later day.
const mostLooked = 200

// oldestDue is for how long the fax has been due that has waited longest.
func (n *Node) oldestDue(now time.Time) (time.Duration, error) {
	waiting, err := n.cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Queued}, Oldest: true, Limit: mostLooked})
	var longest time.Duration
	for _, j := range waiting {
		longest = max(longest, now.Sub(max(j.Submitted, j.NotBefore).Time()))
	}
	return longest, err
}

func (health) MetricsType() string { return metrics.ContentType }

// WebAddress is what a browser is given to see the web client; "" if none are served.
func (n *Node) WebAddress() string {
	if n.web == nil {
		return ""
	}
	scheme := "https"
	if addr, ok := n.web.Addr().(*net.TCPAddr); ok && addr.IP.IsLoopback() {
		scheme = "http"
	}
	return fmt.Sprintf("%s://%s/", scheme, n.web.Addr())
}
