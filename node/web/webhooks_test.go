package web

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestWebhooks(t *testing.T) {
	c, ctx := newCluster(t), t.Context()
	c.Apply(ledger.MergeQueues{}) // as a leader does, to index deliveries by their ID
	must(c.admin.AddDestination(ctx, fax.Destination{Name: markupName, Kind: fax.KindWebhook, Address: "https://archive.example/", Events: []fax.EventKind{fax.EventReceived}}))(t)
	for i, outcome := range []ledger.Outcome{{At: 1e12}, {At: 1e12, Failed: true, Text: "nobody answered"}, {At: 1e12, Next: 2e12, Text: "status 500"}} {
		id := fmt.Sprint("f", i)
		c.PutReceived(fax.ReceivedFax{ID: id, At: 1e12, Fax: fax.Document{Pages: 1}}, []byte("pages"))
		c.Apply(ledger.SettleDelivery{ID: c.delivery(fax.DeliveryFilter{Fax: id}).ID, Outcome: outcome})
	}
	b := c.browser(fax.Administrator)
	page := b.get("/admin/webhooks?of=" + url.QueryEscape(markupName)).Body.String()
	for _, want := range []string{html.EscapeString(markupName), "https://archive.example/", "Delivered", "Status 500. Next attempt", "Failed. Nobody answered."} {
		if !strings.Contains(page, want) {
			t.Errorf("the page has no %q", want)
		}
	}
	if unescaped(page) {
		t.Error("a name is a script")
	}
	w := b.post("/admin/webhooks/add", fields("name=archive&address=https://a.example/&event=sent&event=failed"))
	got := must(c.admin.Destinations(ctx))(t)[0]
	want := fax.Destination{Name: "archive", Kind: fax.KindWebhook, Address: "https://a.example/", Events: []fax.EventKind{fax.EventSent, fax.EventFailed}, By: "clerk", At: got.At}
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), "whsec_c2VjcmV0") || !reflect.DeepEqual(got, want) {
		t.Errorf("%d, %+v", w.Code, got)
	}
	if strings.Contains(b.get("/admin/webhooks").Body.String(), "whsec_c2VjcmV0") {
		t.Error("the secret is shown again")
	}
	b.submit("/admin/webhooks/set", "name=archive&address=https://b.example/&owner=clerk&event=changed")
	page = b.get("/admin/webhooks?of=archive").Body.String()
	if !strings.Contains(page, `value="https://b.example/"`) || !strings.Contains(page, `value="changed" checked`) {
		t.Errorf("the form lacks the change:\n%s", page)
	}
	b.submit("/admin/webhooks/test", "name=archive")
	equal(t, must(c.admin.Deliveries(ctx, "archive"))(t)[0].Event.Kind, fax.EventTest)
	b.submit("/admin/webhooks/remove", "name=archive")
	if left := must(c.admin.Destinations(ctx))(t); len(left) != 1 || left[0].Name != markupName {
		t.Errorf("after the removal: %+v", left)
	}
	w = b.post("/admin/webhooks/add", fields("name=x/y&address=http://a.example/&event=sent"))
	if w.Code != http.StatusUnprocessableEntity ||
		!strings.Contains(w.Body.String(), `value="http://a.example/"`) ||
		strings.Contains(w.Body.String(), "whsec") {
		t.Errorf("a refused webhook: %d\n%s", w.Code, w.Body)
	}
}

func TestWebhookForCallbacks(t *testing.T) {
	c := newCluster(t)
	typed := "name=crm&address=https://a.example/&callbacks=on&event=sent&event=failed&event=received"
	c.browser(fax.Administrator).post("/admin/webhooks/add", fields(typed))
	equal(t, fmt.Sprint(must(c.admin.Destinations(t.Context()))(t)[0].Events), "[received sent failed held cancelled changed]")
}
