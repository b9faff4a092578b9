package web

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMenuNamesEachListOnce(t *testing.T) {
	d := &fakeDesk{}
	d.on.Counts = func(context.Context) ([]fax.Count, error) {
		return []fax.Count{{Drawer: fax.Received, Total: 9, Unseen: 9}, {Department: "ward", Drawer: fax.Received, Total: 5, Unseen: 3}}, nil
	}
	d.on.SearchFaxes = func(context.Context, fax.Query) ([]fax.Item, error) {
		return []fax.Item{{Received: &in}}, nil
	}
	b := signedInAt(t, fakeLogin{d})
	for path, current := range map[string]string{"/d/ward/received": "/d/ward/received", "/d/ward/done": "/done"} {
		menu, list, _ := strings.Cut(b.get(path).Body.String(), "</nav>")
		if strings.Count(menu, ">Received<") != 1 || strings.Count(menu, ">Done<") != 1 || !strings.Contains(menu, `>ward<span class="count">3<`) || !strings.Contains(menu, `href="`+current+`" aria-current`) {
			t.Errorf("%s has the menu\n%s", path, menu)
		}
		if !strings.Contains(list, `href="`+path+`" aria-current="true">ward`) || !strings.Contains(list, ">My faxes<") || !strings.Contains(list, `To do<span class="count">1<`) {
			t.Errorf("%s lacks the choice of a cabinet, or the tab To do:\n%s", path, list)
		}
	}
}
