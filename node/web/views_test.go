package web

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"testing"
)

func TestEveryReadingIsRecorded(t *testing.T) {
	d := &fakeDesk{} // d.viewed also lists downloads and prints, in order
	d.on.Downloaded = func(ctx context.Context, id string, pages []int) error {
		return d.Viewed(ctx, fmt.Sprint("download ", id, pages))
	}
	d.on.PrintedInBrowser = func(ctx context.Context, id string, pages []int) error {
		return d.Viewed(ctx, fmt.Sprint("print ", id, pages))
	}
	d.on.Listed = func(ctx context.Context, ids []string) error {
		return d.Viewed(ctx, fmt.Sprint("list ", ids))
	}
	b := signedInAt(t, fakeLogin{d})
	for _, path := range []string{"/fax/in1/top.png", "/fax/in1/1-small.png", "/fax/in1/9.png", "/fax/in1/1.png", "/fax/in1/fax.pdf", "/fax/in1/fax.tif?page=1",
		"/fax/in1/fax.pdf?page=9", "/print?fax=in1", "/fax/in1/1.png", "/received/in1?glance=1", "/received/in1?opened=1", "/fax/in1/1.png"} {
		b.get(path)
	}
	b.post("/fax/in1/printed", url.Values{"page": {"1"}})
	if want := []string{"list [in1]", "in1", "in1", "download in1[1]", "download in1[1]", "print in1[1]", "in1", "in1", "in1", "print in1[1]"}; !slices.Equal(d.viewed, want) {
		t.Errorf("recorded %q, want %q", d.viewed, want)
	}
	if got := b.post("/sign-out", nil).Header().Get("Clear-Site-Data"); got != `"cache"` {
		t.Errorf("signing out clears %q", got)
	}
}
