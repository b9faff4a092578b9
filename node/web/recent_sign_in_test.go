package web

import (
	"context"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/ids"
)

// agedDesk opens sessions that appear to have begun an hour ago.
type agedDesk struct{ realDesk }

type agedVisit struct{ *desk.Visit }

func (d agedDesk) Login(ctx context.Context, l fax.Login) (Visit, error) {
	v, err := d.Desk.Login(ctx, l)
	return agedVisit{v}, err
}

func (v agedVisit) Session() fax.Session {
	s := v.Visit.Session()
	s.ID = ids.New(time.Now().Add(-time.Hour))
	return s
}

func TestGrantingNeedsRecentSignIn(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("joel", testPassword, fax.Individual)
	c.AddPerson("clerk", testPassword, fax.Administrator)
	b := signedInAt(t, agedDesk{realDesk{c.At("north").Real()}})
	c.changes()
	var held string
	for _, path := range []string{"/admin/person/rights", "/admin/groups/save", "/admin/routes/rule", "/admin/webhooks/add",
		"/admin/destinations/add", "/admin/destination/a/settings",
		"/admin/settings/set", "/me/tokens/add", "/admin/people"} {
		w := b.post(path, fields("name=omar&password=a+temporary+secret&right=8"))
		if w.Code != http.StatusPreconditionRequired || strings.Contains(w.Body.String(), "temporary") {
			t.Fatalf("%s: status %d\n%s", path, w.Code, w.Body)
		}
		held = html.UnescapeString(regexp.MustCompile(`name="held" value="(.*?)"`).FindStringSubmatch(w.Body.String())[1])
	}
	b.submit("/admin/person/block", "name=joel")
	equal(t, c.changes(), "block-account joel")
	for _, form := range []url.Values{{"held": {held}}, {"held": {held}, "password": {"a guess"}}} {
		equal(t, b.post("/admin/people", form).Code, http.StatusPreconditionRequired)
	}
	b.submit("/admin/people", url.Values{"held": {held}, "password": {testPassword}}.Encode())
	equal(t, c.account("omar").Own, fax.MaySeeAll)
}
