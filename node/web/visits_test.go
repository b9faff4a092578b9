package web

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOnce(t *testing.T) {
	v, tried := &visit{done: map[onceKey]bool{}}, 0
	for _, fails := range []error{errNotSignedIn, nil, nil} {
		if err := v.once("read", "in1", func() error { tried++; return fails }); err != fails {
			t.Errorf("%v, want %v", err, fails)
		}
	}
	if tried != 2 {
		t.Errorf("done %d times, with one failure", tried)
	}
}

func TestPageGetsEventThatArrivesWhileRendering(t *testing.T) {
	d := &fakeDesk{}
	d.on.SearchFaxes = func(ctx context.Context, q fax.Query) ([]fax.Item, error) {
		items, err := d.released().SearchFaxes(ctx, q)
		if err != nil {
			return nil, err
		}
		return items, d.push([]fax.Event{{Seq: 7, Kind: fax.EventReceived}})
	}
	b := signedInAt(t, fakeLogin{d})
	for i, want := range []string{`data-last="0"`, `data-last="7"`} {
		if !strings.Contains(b.get("/received").Body.String(), want) {
			t.Errorf("page %d lacks %s", i+1, want)
		}
	}
}
