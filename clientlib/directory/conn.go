package directory

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Timeouts.
const (
	requestTimeout  = 30 * time.Second // for one request
	startTLSTimeout = 20 * time.Second // for StartTLS; shorter, because the LDAP library misbehaves if both expire together
)

// Conn is a session with a Source's server and with the servers that it refers to. A Conn is not
// safe for concurrent use.
type Conn struct {
	ctx     context.Context
	source  *Source
	trace   func(step string)
	servers map[endpoint]*ldap.Conn
	closers []func()
}

// Connect opens a TLS connection and logs in as s.Account. All operations of the Conn fail once
// ctx is done. If trace is not nil, it receives a description of each completed step.
func (s *Source) Connect(ctx context.Context, trace func(step string)) (*Conn, error) {
	return s.connect(ctx, trace, false)
}

func (s *Source) connect(ctx context.Context, trace func(string), plainOnLoopback bool) (*Conn, error) {
	c := &Conn{ctx: ctx, source: s, trace: trace, servers: map[endpoint]*ldap.Conn{}}
	if _, err := c.server(s.endpoint, plainOnLoopback); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// Close closes all network connections.
func (c *Conn) Close() {
	for _, f := range c.closers {
		f()
	}
}

func (c *Conn) tracef(format string, args ...any) {
	if c.trace != nil {
		c.trace(fmt.Sprintf(format, args...))
	}
}

// server returns a connection to the LDAP server e, logged in as the search account. It dials on
// first use and caches the connection.
func (c *Conn) server(e endpoint, plainOnLoopback bool) (*ldap.Conn, error) {
	if conn := c.servers[e]; conn != nil {
		return conn, nil
	}
	conn, err := c.dial(e, plainOnLoopback)
	if err != nil {
		return nil, explain(e.server, err)
	}
	c.tracef("connected to %s and verified its certificate", e.server)
	if account := c.source.Account; account != "" {
		if err := c.source.Guard.bind(c.ctx, conn, c.source, e.server); err != nil {
			return nil, fmt.Errorf("cannot log in as the search account %s: %w", account, err)
		}
		c.tracef("logged in as the search account %s", account)
	}
	c.servers[e] = conn
	return conn, nil
}

// dial connects to the LDAP server e without logging in. Conn.Close closes the connection.
func (c *Conn) dial(e endpoint, plainOnLoopback bool) (*ldap.Conn, error) {
	secure := &tls.Config{ServerName: e.host, RootCAs: c.source.Roots, MinVersion: tls.VersionTLS12}
	dialer := &net.Dialer{Timeout: requestTimeout}
	dial := dialer.DialContext
	if e.secure {
		dial = (&tls.Dialer{NetDialer: dialer, Config: secure}).DialContext
	}
	raw, err := dial(c.ctx, "tcp", e.addr)
	if err != nil {
		return nil, err
	}
	conn := newConn(raw, e.secure)
	stop := context.AfterFunc(c.ctx, func() { raw.Close() })
	c.closers = append(c.closers, func() { stop(); conn.Close() })
	if remote, ok := raw.RemoteAddr().(*net.TCPAddr); e.secure || plainOnLoopback && ok && remote.IP.IsLoopback() {
		return conn, nil
	}
	err = startTLS(c.ctx, conn, raw, secure)
	if refusal, ok := errors.AsType[*ldap.Error](err); ok && refusal.ResultCode < ldap.ErrorNetwork {
		return nil, fmt.Errorf("StartTLS failed: %v; %s", err, needsCertificate)
	}
	if err != nil {
		return nil, fmt.Errorf("StartTLS failed: %w", err)
	}
	return conn, nil
}

var errTimeout = errors.New("timeout waiting for the LDAP server")

// startTLS upgrades the connection c to TLS with a timeout. The LDAP library's StartTLS
// would wait forever for an unresponsive server.
func startTLS(ctx context.Context, conn *ldap.Conn, c net.Conn, secure *tls.Config) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTLSTimeout, errTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	err := conn.StartTLS(secure)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func newConn(c net.Conn, secure bool) *ldap.Conn {
	conn := ldap.NewConn(c, secure)
	conn.SetTimeout(requestTimeout)
	conn.Start()
	return conn
}

const needsCertificate = "check that the server has a certificate, which a new domain controller lacks"

// AuthorityError reports that a server's certificate is signed by a CA that is not in Source.Roots.
type AuthorityError struct{ error }

// Unwrap returns a fax.Error.
func (e AuthorityError) Unwrap() error { return e.error }

// AccountError reports that a server has refused the search account, or requires one.
type AccountError struct{ error }

// Unwrap returns a fax.Error.
func (e AccountError) Unwrap() error { return e.error }

// explain converts an LDAP error to a fax.Error that suggests a remedy.
func explain(server string, err error) error {
	switch {
	case ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidCredentials):
		return AccountError{fax.Errorf(fax.BadLogin, "LDAP server %s refused the login: %s", server, refusalReason(err))}
	case ldap.IsErrorWithCode(err, ldap.LDAPResultInvalidDNSyntax):
		return fax.Errorf(fax.Invalid, "LDAP server %s needs a distinguished name, such as cn=reader,dc=example,dc=org; check the account and the base DN", server)
	case (errors.Is(err, io.EOF) || fault.HungUp(err)) && strings.HasPrefix(server, "ldaps:"):
		return fax.Errorf(fax.Unavailable, "LDAP server %s closed the connection; if this is its port for StartTLS, usually 389, write ldap://; %s", server, needsCertificate)
	case ldap.IsErrorWithCode(err, ldap.LDAPResultNoSuchObject):
		return fax.Errorf(fax.NotFound, "LDAP server %s has no such base DN; check the part of the URL after the host", server)
	case ldap.IsErrorAnyOf(err, ldap.LDAPResultOperationsError, ldap.LDAPResultInsufficientAccessRights, ldap.LDAPResultStrongAuthRequired):
		return AccountError{fax.Errorf(fax.NotAllowed, "LDAP server %s requires authentication: specify an account with read access (%v)", server, err)}
	case ldap.IsErrorAnyOf(err, ldap.LDAPResultSizeLimitExceeded, ldap.LDAPResultAdminLimitExceeded):
		return fax.Errorf(fax.TooLarge,
			"LDAP server %s limits the number of results for this account, so the list would be incomplete; "+
				"raise the limit (OpenLDAP: olcLimits with size.prtotal=unlimited) or add a filter to the URL",
			server)
	case errors.As(err, new(x509.UnknownAuthorityError)), strings.Contains(err.Error(), x509.UnknownAuthorityError{}.Error()): // StartTLS keeps only the text
		return AuthorityError{fax.Errorf(fax.Unavailable, "the certificate of %s is signed by an unknown authority; specify the file with your CA certificate", server)}
	}
	return fax.Errorf(fax.Unavailable, "LDAP server %s cannot be read: %v", server, err)
}
