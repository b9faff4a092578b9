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

type policyDesk struct{ clusterSettingsDesk }

func (*policyDesk) PolicyRules(context.Context) ([]fax.PolicyRule, error) {
	return []fax.PolicyRule{{Key: "SESSION.IDLELIMIT", Value: "15", By: "aberg"}, {Key: "send.margin", Value: "5", By: "bo"}}, nil
}

func (*policyDesk) Sites(context.Context) (fax.Sites, error) { return nil, nil }

func (*policyDesk) Accounts(context.Context) ([]fax.Account, error) {
	return []fax.Account{{Name: "aberg"}, {Name: "bo"}}, nil
}

func TestAdministrationShowsNamesAndLabels(t *testing.T) {
	r := &panelRequest{request: &request{Request: httptest.NewRequest(http.MethodGet, "/", nil), visit: &visit{fullVisit: &policyDesk{}}, Locale: english(time.Time{})}}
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
