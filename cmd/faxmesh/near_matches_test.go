package main

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
)

// misread starts a server, $MISREAD, at which a fax is a near match of every search: misread FAX.
func (s *fixture) misread(ts *testscript.TestScript, _ bool, args []string) {
	server, err := clientconn.New(clientconn.Config{
		Desk:   misreadDesk{s.cluster.Desk.At("north").Real(), args[0]},
		TLS:    &tls.Config{Certificates: []tls.Certificate{s.cluster.Authority.Node(s.t, "north")}},
		Logger: slog.New(slog.DiscardHandler),
	})
	ts.Check(err)
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	ts.Check(err)
	go server.Serve(ln)
	ts.Defer(func() { _ = server.Close() })
	ts.Setenv("MISREAD", ln.Addr().String())
}

// misreadDesk adds a near match to a test desk, which recognizes no text.
type misreadDesk struct {
	*desk.Desk
	faxID string
}

func (d misreadDesk) Login(ctx context.Context, l fax.Login) (clientconn.Visit, error) {
	v, err := d.Desk.Login(ctx, l)
	return misreadVisit{v, d.faxID}, err
}

type misreadVisit struct {
	*desk.Visit
	faxID string
}

func (v misreadVisit) SearchFaxes(ctx context.Context, q fax.Query) ([]fax.Item, error) {
	if !q.Near {
		return v.Visit.SearchFaxes(ctx, q)
	}
	f, err := v.ReceivedFax(ctx, v.faxID)
	f.Snippet = &fax.Snippet{Page: 1, Match: "Miller"}
	return []fax.Item{{Received: &f, Near: true}}, err
}
