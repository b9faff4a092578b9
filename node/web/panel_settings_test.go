package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSavingKeepsBookRestricted(t *testing.T) {
	books := &fakeBooks{books: []fax.AddressBook{
		{Name: "Orphan", Limited: true},
		{Name: "Read", Limited: true, Readers: []string{"anna"}},
		{Name: "Open"},
	}}
	for _, c := range []struct {
		name, readers string
		saved         bool
	}{{"orphan", "", false}, {"Orphan", "bert", true}, {"Read", "", true}, {"Open", "", true}} {
		d, saved := books.desk(), false
		d.on.PutBook = func(context.Context, string, []string, []string) error {
			saved = true
			return nil
		}
		q := httptest.NewRequest(http.MethodPost, "/", nil)
		q.PostForm = url.Values{"editing": {"1"}, "name": {c.name}, "readers": {c.readers}}
		r := &panelRequest{request: &request{Request: q, visit: &visit{fullVisit: d}}}
		if err := r.saveBook(); saved != c.saved || (err == nil) != c.saved {
			t.Errorf("%s with readers %q: saved %t, %v", c.name, c.readers, saved, err)
		}
	}
}
