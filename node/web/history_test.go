package web

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestHistoryPage(t *testing.T) {
	d := &fakeDesk{}
	d.on.History = func(context.Context, string) ([]fax.Activity, error) {
		return []fax.Activity{{At: 5, Who: "<nurse>", What: "view"}}, nil
	}
	page := signedInAt(t, fakeLogin{d}).get("/fax/in1/history").Body.String()
	if !strings.Contains(page, "&lt;nurse&gt;") || !strings.Contains(page, ">Viewed<") {
		t.Errorf("the page does not say who viewed the fax:\n%s", page)
	}
}
