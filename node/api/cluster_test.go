package api

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk"
)

// testCluster is the real desk and ledger of the node north, with the accounts admin and clerk.
type testCluster struct {
	*clienttest.Desk
	t            *testing.T
	admin, clerk *desk.Visit // sessions of API tokens with all scopes
}

func newCluster(t *testing.T) *testCluster {
	c := &testCluster{Desk: clienttest.Start(t, "north").Desk, t: t}
	c.admin, c.clerk = c.tokenSession("admin", fax.Administrator), c.tokenSession("clerk", fax.Individual)
	return c
}

func (c *testCluster) tokenSession(account string, rights fax.Rights) *desk.Visit {
	c.AddPerson(account, "right", rights)
	d, ctx := c.At("north").Real(), c.t.Context()
	v, err := d.Login(ctx, fax.Login{Account: account, Password: "right"})
	if err != nil {
		c.t.Fatal(err)
	}
	secret, err := v.NewAPIToken(ctx, fax.APIToken{Name: "test", Scopes: fax.KnownScopes})
	if err != nil {
		c.t.Fatal(err)
	}
	if v, err = d.Request(ctx, fax.Login{Token: secret}); err != nil {
		c.t.Fatal(err)
	}
	return v
}

// call makes a request, such as "PUT /groups/night", that must end with the given status.
func (c *testCluster) call(v Visit, line, body string, status int) map[string]any {
	c.t.Helper()
	method, path, _ := strings.Cut(line, " ")
	code, got := request(c.t, v, method, path, body)
	if code != status {
		c.t.Errorf("%s %s as %s: status %d, want %d: %v", line, body, v.Session().Account, code, status, got)
	}
	return got
}

// administer makes a request as admin, after checking that it is refused to clerk.
func (c *testCluster) administer(line, body string, status int) map[string]any {
	c.t.Helper()
	c.call(c.clerk, line, body, http.StatusForbidden)
	return c.call(c.admin, line, body, status)
}

// shows checks admin's response for path against a JSON pattern; see matches.
func (c *testCluster) shows(path, pattern string) {
	c.t.Helper()
	var want any
	if err := json.Unmarshal([]byte(pattern), &want); err != nil {
		c.t.Fatal(err)
	}
	if got := c.call(c.admin, "GET "+path, "", http.StatusOK); !matches(got, want) {
		c.t.Errorf("%s is %v, want %s", path, got, pattern)
	}
}

// matches compares decoded JSON. Objects may have more fields than want names, and an omitted field
// matches null or an empty list.
func matches(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		fields, ok := got.(map[string]any)
		for name, value := range want {
			ok = ok && matches(fields[name], value)
		}
		return ok
	case []any:
		list, _ := got.([]any)
		return slices.EqualFunc(list, want, matches)
	}
	return got == want
}
