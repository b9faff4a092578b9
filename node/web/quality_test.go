package web

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestQualityChoice(t *testing.T) {
	r := &request{Locale: localeOf(httptest.NewRequest(http.MethodGet, "/", nil), nil)}
	for _, value := range append([]string{"sharp plain"}, qualities...) {
		var posted, reopened draft
		posted.set("quality", value)
		reopened.load(posted.stored("d"))
		got, options := r.qualityChoice(reopened, formDefaults{})
		if got != value || !slices.ContainsFunc(options, func(o option) bool { return o.Value == value }) {
			t.Errorf("%q is reopened as %q among %v", value, got, options)
		}
	}
	profile := fax.Profile{{Key: "send.resolution", Value: "best", Locked: true}, {Key: "send.image", Value: "plain"}}
	if got, options := r.qualityChoice(newDraft(profile), formDefaultsOf(profile)); got != "plain" || len(options) != 3 {
		t.Errorf("with a locked resolution: %q among %v", got, options)
	}
}
