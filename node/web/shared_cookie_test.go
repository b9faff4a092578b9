package web

import (
	"context"
	"crypto/rand"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// tokenDesk issues a new token for every login and renewal, as the real desk does.
type tokenDesk struct{ fakeLogin }

func (tokenDesk) Login(ctx context.Context, _ fax.Login) (Visit, error) {
	v := &tokenVisit{fakeDesk: &fakeDesk{}}
	v.session = v.fakeDesk.Session()
	_, err := v.Renew(ctx, "")
	return v, err
}

type tokenVisit struct {
	*fakeDesk
	session fax.Session
}

func (v *tokenVisit) Session() fax.Session { return v.session }

func (v *tokenVisit) Renew(context.Context, string) (fax.Session, error) {
	v.session.Token = rand.Text()
	v.session.Expires = fax.At(time.Now().Add(renewBefore + time.Second))
	return v.session, nil
}

// Nodes share the cookie behind a load balancer, or on different ports of one host.
func TestNodesShareCookie(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := signedInAt(t, tokenDesk{})
		nodes := []http.Handler{b.handler}
		for range 2 {
			s := New(Config{Desk: tokenDesk{}, Scratch: t.TempDir()})
			defer s.Close()
			nodes = append(nodes, s.Handler())
		}
		tokens := map[string]bool{}
		for i := range 30 {
			b.handler = nodes[i%len(nodes)]
			equal(t, b.get("/received").Code, http.StatusOK)
			tokens[b.cookies[0].Value] = true
		}
		equal(t, len(tokens), len(nodes))

		time.Sleep(2 * time.Second) // virtual time, until the renewal is due
		b.handler = nodes[0]        // which has withheld its latest token
		b.get("/received")
		if tokens[b.cookies[0].Value] {
			t.Error("the cookie was not renewed")
		}
	})
}
