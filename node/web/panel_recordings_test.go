package web

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (callsDesk) Recordings(context.Context) (calls.Recordings, error) {
	return calls.Recordings{Stored: []calls.Recording{{Call: calls.Call{ID: "c1", Number: hostile}}, {Call: calls.Call{ID: "c2"}, Problem: calls.RecordingSecret}}}, nil
}

func (callsDesk) Recording(_ context.Context, id string) (fax.Document, io.ReadCloser, error) {
	return fax.Document{Size: int64(len(id))}, io.NopCloser(strings.NewReader(id)), nil
}

func TestRecordingsPage(t *testing.T) {
	s := New(Config{Desk: fakeLogin{callsDesk{fakeDesk: &fakeDesk{rights: fax.Administrator}}}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	page := b.get("/admin/recordings").Body.String()
	for text, want := range map[string]bool{"Start recording": true, "/admin/recording/c1": true, "/admin/recording/c2": false, hostile: false} {
		if strings.Contains(page, text) != want {
			t.Errorf("the page has %q: %t", text, !want)
		}
	}
	if r := b.get("/admin/recording/c1"); r.Body.String() != "c1" || r.Header().Get("Content-Disposition") != "attachment; filename=c1.pcap" || !strings.Contains(r.Header().Get("Cache-Control"), "no-store") {
		t.Errorf("download: %v %q", r.Header(), r.Body)
	}
}
