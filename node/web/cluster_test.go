package web

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk"
)

const (
	// testPassword is the password of every account of a testCluster.
	testPassword = "right"
	// markupName is a name that must be escaped in HTML. The desk refuses hostile as a name.
	markupName = "R&D"
)

// testCluster is the real desk and ledger of the node north, with the administrator ana.
type testCluster struct {
	*clienttest.Desk
	t     *testing.T
	admin *desk.Visit // ana's session, which sets up state and reads results
	seen  uint64      // the last activity entry that changes has examined
}

func newCluster(t *testing.T) *testCluster {
	c := &testCluster{Desk: clienttest.Start(t, "north").Desk, t: t}
	c.AddPerson("ana", testPassword, fax.Administrator)
	c.admin = must(c.login(fax.Login{Account: "ana", Password: testPassword}))(t)
	return c
}

func (c *testCluster) login(l fax.Login) (*desk.Visit, error) {
	return c.At("north").Real().Login(c.t.Context(), l)
}

// browser signs in as a new account, clerk. This ends the setup: changes omits earlier actions.
func (c *testCluster) browser(rights fax.Rights) *browser {
	c.AddPerson("clerk", testPassword, rights)
	b := signedInAt(c.t, realDesk{c.At("north").Real()})
	c.changes()
	return b
}

// setUp ends the test if one of its preparations has failed.
func (c *testCluster) setUp(results ...error) {
	c.t.Helper()
	if err := errors.Join(results...); err != nil {
		c.t.Fatal(err)
	}
}

// changes returns the actions of clerk since the last call, with their objects, from the activity
// record. It omits refusals.
func (c *testCluster) changes() string {
	var all []string
	for {
		entries, more, err := c.admin.Activity(c.t.Context(), fax.ActivityFilter{After: c.seen})
		c.setUp(err)
		for _, a := range entries {
			if c.seen = a.Seq; a.Who == "clerk" && a.What != "refused" {
				all = append(all, strings.TrimSpace(a.What+" "+a.Object))
			}
		}
		if more == 0 {
			return strings.Join(all, "; ")
		}
	}
}

// realDesk adapts desk.Desk to Desk, as package node does.
type realDesk struct{ *desk.Desk }

func (d realDesk) Login(ctx context.Context, l fax.Login) (Visit, error) { return d.Desk.Login(ctx, l) }

func (d realDesk) Request(ctx context.Context, l fax.Login) (Visit, error) {
	return d.Desk.Request(ctx, l)
}

// submit posts a URL-encoded form that the server must accept.
func (b *browser) submit(path, form string) {
	b.t.Helper()
	if w := b.post(path, fields(form)); w.Code != http.StatusSeeOther {
		b.t.Fatalf("%s with %s: status %d\n%s", path, form, w.Code, w.Body)
	}
}

// unescaped reports whether a page has a user's text as HTML.
func unescaped(page string) bool {
	return strings.Contains(page, hostile) || strings.Contains(page, markupName)
}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
