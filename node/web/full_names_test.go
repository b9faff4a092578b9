package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestAdministrationShowsNamesAndLabels(t *testing.T) {
	d := clusterSettingsDesk()
	d.on.PolicyRules = func(context.Context) ([]fax.PolicyRule, error) {
		return []fax.PolicyRule{{Key: "SESSION.IDLELIMIT", Value: "15", By: "aberg"}, {Key: "send.margin", Value: "5", By: "bo"}}, nil
	}
	d.on.Sites = func(context.Context) (fax.Sites, error) { return nil, nil }
	d.on.Accounts = func(context.Context) ([]fax.Account, error) {
		return []fax.Account{{Name: "aberg"}, {Name: "bo"}}, nil
	}
	q := httptest.NewRequest(http.MethodGet, "/", nil)
	r := &panelRequest{request: &request{Request: q, visit: &visit{fullVisit: d}, Locale: english(time.Time{})}}
	sections, err := r.policySections()
	if err != nil {
		t.Fatal(err)
	}
	idle, margin := sections[0].Rows[0].Cells, sections[0].Rows[1].Cells
	if idle[0] != "Idle timeout, in minutes (SESSION.IDLELIMIT)" || idle[4] != "Anna Berg (aberg)" || margin[0] != "Margin around pages, in mm (send.margin)" {
		t.Errorf("the locked settings are %q and %q", idle, margin)
	}
	if got := r.describeMembers(fax.Department{Members: []string{"bo", "aberg"}}); got != "bo, Anna Berg (aberg)" {
		t.Errorf("the members are %q", got)
	}
	if got := r.accountOptions(); !slices.Equal(got, []option{{"aberg", "Anna Berg (aberg)"}, {"bo", "bo"}}) {
		t.Errorf("the suggestions are %q", got)
	}
}
