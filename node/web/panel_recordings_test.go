package web

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRecordingsPage(t *testing.T) {
	d := &fakeDesk{rights: fax.Administrator}
	d.on.Recordings = func(context.Context) (calls.Recordings, error) {
		return calls.Recordings{Stored: []calls.Recording{
			{Call: calls.Call{ID: "c1", Number: hostile}},
			{Call: calls.Call{ID: "c2"}, Problem: calls.RecordingSecret},
		}}, nil
	}
	d.on.Recording = func(_ context.Context, id string) (fax.Document, io.ReadCloser, error) {
		return fax.Document{Size: int64(len(id))}, io.NopCloser(strings.NewReader(id)), nil
	}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	page := b.get("/admin/recordings").Body.String()
	for text, want := range map[string]bool{"Start recording": true, "/admin/recording/c1": true, "/admin/recording/c2": false, hostile: false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the page has %q: %t", text, !want)
		}
	}
	if r := b.get("/admin/recording/c1"); r.Body.String() != "c1" ||
		r.Header().Get("Content-Disposition") != "attachment; filename=c1.pcap" ||
		!strings.Contains(r.Header().Get("Cache-Control"), "no-store") {
		t.Errorf("download: %v %q", r.Header(), r.Body)
	}
}

func TestRecordingForms(t *testing.T) {
	var state calls.Recordings
	d := &fakeDesk{rights: fax.Administrator}
	d.on.Recordings = func(context.Context) (calls.Recordings, error) { return state, nil }
	d.on.RecordCalls = func(_ context.Context, p *calls.Plan) (calls.Recordings, error) {
		state.Active = nil
		if p != nil {
			state.Active = []calls.ActivePlan{{Plan: *p}}
		}
		return state, nil
	}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	w := b.post("/admin/recordings/start", fields("number=0301&calls=many"))
	if state.Active != nil || !strings.Contains(w.Body.String(), `value="0301"`) {
		t.Errorf("a bad count: %+v\n%s", state, w.Body)
	}
	b.post("/admin/recordings/start", fields("number=0301&line=line1&calls=2"))
	if got := state.Active; len(got) != 1 || got[0].Plan != (calls.Plan{Line: "line1", Number: "0301", Calls: 2}) {
		t.Errorf("start: %+v", got)
	}
	if page := b.get("/admin/recordings").Body.String(); !strings.Contains(page, "/admin/recordings/stop") {
		t.Errorf("no way to stop:\n%s", page)
	}
	if w := b.post("/admin/recordings/stop", nil); w.Code != http.StatusSeeOther || state.Active != nil {
		t.Errorf("stop: %d, %+v", w.Code, state)
	}
}
