package web

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk"
)

// removingDesk is a real desk at which the removal of the server south succeeds.
type removingDesk struct{ realDesk }

func (d removingDesk) Login(ctx context.Context, l fax.Login) (Visit, error) {
	v, err := d.Desk.Login(ctx, l)
	return removingVisit{v}, err
}

type removingVisit struct{ *desk.Visit }

func (removingVisit) RemoveNode(_ context.Context, node string, _ bool) error {
	if node != "south" {
		return fax.Errorf(fax.NotFound, "there is no node %q", node)
	}
	return nil
}

func TestRemovalListsSecrets(t *testing.T) {
	c := newCluster(t)
	hook := fax.Destination{Name: markupName, Kind: fax.KindWebhook, Address: "https://archive.example/", Events: []fax.EventKind{fax.EventReceived}}
	secret := must(c.admin.AddDestination(t.Context(), hook))(t)
	c.AddPerson("clerk", testPassword, fax.Administrator)
	b := signedInAt(t, removingDesk{realDesk{c.At("north").Real()}})

	w := b.post("/admin/nodes/remove", fields("node=west"))
	if w.Code != http.StatusNotFound || strings.Contains(w.Body.String(), "Signing secret") {
		t.Errorf("a refused removal: status %d\n%s", w.Code, w.Body)
	}
	page := b.post("/admin/nodes/remove", fields("node=south")).Body.String()
	for _, want := range []string{"The server is removed.", "Signing secret of R&amp;D", "faxmesh admin webhook rotate", "faxmeshd expire-passwords"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page has no %q:\n%s", want, page)
		}
	}
	if strings.Contains(page, secret) {
		t.Error("the page shows the secret")
	}
}
