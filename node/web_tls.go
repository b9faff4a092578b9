package node

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/url"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/node/acme"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
)

// webTLS selects the web server's certificate by the settings in force.
type webTLS struct {
	node  *Node
	dir   string
	local *tls.Config // with the given certificate, or else a self-signed certificate
	acme  atomic.Pointer[acmeOrder]
}

// acmeOrder is the manager for one name at one CA.
type acmeOrder struct {
	name, authority string
	*acme.Manager
}

// openWebTLS starts watching the web certificate and returns the TLS configuration.
// dir stores the certificates that the node obtains.
func (n *Node) openWebTLS(dir string) *tls.Config {
	fallback := n.webCertificate(filepath.Join(dir, "web.pem"))
	t := &webTLS{node: n, dir: dir, local: &tls.Config{MinVersion: tls.VersionTLS12, NextProtos: []string{"h2", "http/1.1"}}}
	t.local.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if own := n.givenCertificate(); own != nil {
			return own, nil
		}
		return fallback(hello)
	}
	t.local.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		if order := t.order(); order != nil {
			return order.TLS(), nil
		}
		return nil, nil
	}
	n.watchWebCertificate(t.check, t.expiry)
	return t.local
}

// givenCertificate returns the web certificate from files or else from the settings, or nil.
func (n *Node) givenCertificate() *tls.Certificate {
	return cmp.Or(n.webFiles.current.Load(), n.webSettings().Certificate)
}

// order returns the manager for [WEB] ACME, or nil if that is not set, the node is inactive or HTTPS is not served.
func (t *webTLS) order() *acmeOrder {
	w := t.node.webSettings()
	if w.ACME == "" || t.node.inactive != "" || !t.node.webAddr.ServesHTTPS() {
		return nil
	}
	if old := t.acme.Load(); old == nil || old.name != w.ACME || old.authority != w.Authority {
		m := acme.New(acme.Config{Name: w.ACME, Authority: w.Authority, Dir: filepath.Join(t.dir, "acme"), Other: t.local.GetCertificate, Log: t.node.log})
		t.acme.CompareAndSwap(old, &acmeOrder{w.ACME, w.Authority, m})
	}
	return t.acme.Load()
}

func (t *webTLS) check() error {
	if order := t.order(); order != nil {
		return order.Check()
	}
	if c := t.node.givenCertificate(); c != nil && c.Leaf != nil && t.node.webSettings().CertificateFile == "" {
		return cmp.Or(expiryWarning("[WEB] CERTIFICATEPEM", c.Leaf, time.Now()), hostWarning(t.node.webSettings(), c.Leaf))
	}
	return t.node.webFiles.check()
}

// hostWarning returns an error if leaf does not cover the public URL. A reverse proxy has its own certificate.
func hostWarning(w *webaddr.Settings, leaf *x509.Certificate) error {
	u, err := url.Parse(w.URL)
	if err != nil || u.Scheme != "https" || len(w.Proxies) > 0 || leaf.VerifyHostname(u.Hostname()) == nil {
		return nil
	}
	return fmt.Errorf("the stored web certificate is not valid for %s; replace it, which needs no restart", u.Hostname())
}

func (t *webTLS) expiry() time.Time {
	if order := t.order(); order != nil {
		return order.Expiry()
	}
	if c := t.node.givenCertificate(); c != nil && c.Leaf != nil {
		return c.Leaf.NotAfter
	}
	return time.Time{}
}
