package api

import (
	"context"
	"net/http"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) FindDeliveries(_ context.Context, f fax.DeliveryFilter) ([]fax.Delivery, error) {
	if f.Fax == "" { // the query of Survey, which other tests do not expect
		return nil, nil
	}
	return nil, o.note("find %v", f)
}

func (o *fakeDesk) RepeatDelivery(_ context.Context, id string, to fax.Target) error {
	return o.note("repeat %s: %s", id, to)
}

func (o *fakeDesk) CancelDelivery(_ context.Context, id string) error { return o.note("cancel %s", id) }

func TestDeliveryQueue(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		code               int
		said               []string
	}{
		{"GET", "/deliveries?state=failed&kind=mail&fax=f1&to=crm&from=5&until=9", "", http.StatusOK, []string{"find {failed mail f1 crm 5 9}"}},
		{"POST", "/deliveries/d1/repeat", "", http.StatusNoContent, []string{"repeat d1:  "}},
		{"POST", "/deliveries/d1/redirect", `{"kind":"printer","address":"south/hall"}`, http.StatusNoContent, []string{"repeat d1: printer south/hall"}},
		{"POST", "/deliveries/d1/redirect", `{}`, http.StatusUnprocessableEntity, nil},
		{"POST", "/deliveries/d1/cancel", "", http.StatusNoContent, []string{"cancel d1"}},
	} {
		o := &fakeDesk{}
		if code, got := request(t, o, c.method, c.path, c.body); code != c.code || !slices.Equal(o.said, c.said) {
			t.Errorf("%s %s: %d, %v; the desk got %q", c.path, c.body, code, got, o.said)
		}
	}
}
