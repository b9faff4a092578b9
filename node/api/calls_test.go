package api

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) Calls(_ context.Context, f calls.Filter) (calls.List, error) {
	return calls.List{Calls: []calls.Call{{ID: "c1", Outcome: "busy"}}, Next: "c1", Missing: []string{"west"}}, o.note("calls %v", f)
}

func TestCalls(t *testing.T) {
	o := &fakeDesk{}
	code, got := request(t, o, "GET", "/calls?line=north&direction=in&failed=1&after=c2&limit=500", "")
	if code != http.StatusOK || !slices.Equal(o.said, []string{"calls { north in true c2 200}"}) {
		t.Fatalf("%d, %v; the desk got %q", code, got, o.said)
	}
	if got["items"].([]any)[0].(map[string]any)["outcome"] != "busy" || got["next"] != "c1" || got["missing_nodes"].([]any)[0] != "west" {
		t.Errorf("the page is %v", got)
	}
	if code, got := request(t, o, "GET", "/calls?direction=up", ""); code != http.StatusUnprocessableEntity {
		t.Errorf("%d, %v", code, got)
	}
}

func (o *fakeDesk) RecordCalls(_ context.Context, p *calls.Plan) (calls.Recordings, error) {
	return calls.Recordings{}, o.note("record %v", p)
}

func (o *fakeDesk) Recordings(context.Context) (calls.Recordings, error) {
	return calls.Recordings{}, o.note("recordings")
}

func (o *fakeDesk) Recording(_ context.Context, id string) (fax.Document, io.ReadCloser, error) {
	if id != "c1" {
		return fax.Document{}, nil, fax.Errorf(fax.NotFound, "no recording")
	}
	return fax.Document{}, io.NopCloser(strings.NewReader(`{"packets":1}`)), nil
}

func TestRecordings(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		code               int
		said, field        string
	}{
		{"POST", "/recordings/start", `{"line":"north","number":"0301","calls":2,"hours":3}`, http.StatusOK, "record &{north 0301 2 3}", "active"},
		{"POST", "/recordings/start", `{"numbr":"0301"}`, http.StatusUnprocessableEntity, "", ""}, // would record every number
		{"POST", "/recordings/stop", "", http.StatusOK, "record <nil>", "active"},
		{"GET", "/recordings", "", http.StatusOK, "recordings", "recordings"},
		{"GET", "/calls/c1/recording", "", http.StatusOK, "", "packets"},
		{"GET", "/calls/c2/recording", "", http.StatusNotFound, "", ""},
	} {
		o := &fakeDesk{}
		code, got := request(t, o, c.method, c.path, c.body)
		if _, has := got[c.field]; code != c.code || strings.Join(o.said, ";") != c.said || c.field != "" && !has {
			t.Errorf("%+v: %d, %v; the desk got %q", c, code, got, o.said)
		}
	}
}
