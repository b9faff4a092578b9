package web

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

func TestCallsPage(t *testing.T) {
	d := &fakeDesk{rights: fax.MayAdminister}
	d.on.Calls = func(_ context.Context, f calls.Filter) (l calls.List, err error) {
		call := calls.Call{
			ID:        "c1",
			Node:      "north",
			Line:      "line1",
			Direction: calls.In,
			At:        1e12,
			Number:    hostile,
			Called:    "4711",
			Status:    int(status.NoMedia),
			Proof:     true,
		}
		if f.Direction == calls.In {
			call.Status = int(status.NoAnswer)
		}
		if f.Matches(&call) {
			l = calls.List{Calls: []calls.Call{call}, Next: call.ID, Missing: []string{"west"}}
		}
		return l, nil
	}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	for address, want := range map[string][]string{
		"/admin/calls?failed=on": {`href="/admin/call?call=c1"`, "4711", "(Test fax)", "no audio arrived", "older release: west",
			`name="before" value="c1"`, `name="failed" value="on"`},
		"/admin/calls?direction=in":  {"Refused by the server."},
		"/admin/calls?direction=out": {"There are no calls."},
		"/admin/call?call=c1":        {"&lt; TSI", `href="/admin/calls"`},
	} {
		page := b.get(address).Body.String()
		for _, text := range want {
			if !strings.Contains(page, text) || strings.Contains(page, hostile) {
				t.Errorf("%s lacks %q, or has a script", address, text)
			}
		}
	}
}
