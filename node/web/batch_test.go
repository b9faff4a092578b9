package web

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSplitBatchLosesNoPage(t *testing.T) {
	parts := ""
	d := &fakeDesk{}
	d.on.ReceivedFax = func(_ context.Context, id string) (fax.ReceivedFax, error) {
		return fax.ReceivedFax{ID: id, Fax: fax.Document{Pages: 5}}, nil
	}
	d.on.Act = func(_ context.Context, r fax.TaskRequest) error {
		for _, part := range r.Parts {
			parts += fmt.Sprint(part.Pages, part.Title)
		}
		return nil
	}
	b := signedInAt(t, fakeLogin{d})
	for form, want := range map[string]string{
		"page=1&page=6&page=x":               "",
		"omit=1&omit=2&omit=3&omit=4&omit=5": "",
		"page=5&page=2&page=2":               "[1][2 3 4][5]",
		"omit=1&title-1=Berg":                "[2 3 4 5]Berg",
		"omit=1&page=2&page=4&title-4=Berg":  "[2 3][4 5]Berg",
	} {
		parts = ""
		b.post("/fax/in1/split-batch", fields(form))
		equal(t, parts, want)
	}
}

func TestPartCountsCommentsOfOriginal(t *testing.T) {
	d := &fakeDesk{}
	d.on.LookUpFax = func(_ context.Context, id string) (*fax.ReceivedFax, *fax.Job, error) {
		f := in
		f.ID, f.PartOf = id, "batch"
		return &f, nil, nil
	}
	d.on.ReceivedFax = func(ctx context.Context, id string) (fax.ReceivedFax, error) {
		f, _, err := d.LookUpFax(ctx, id)
		return *f, err
	}
	d.on.BatchComments = func(context.Context, string) (int, error) { return 2, nil }
	page := signedInAt(t, fakeLogin{d}).get("/fax/in1").Body.String()
	equal(t, strings.Contains(page, "The original has 2 comments"), true)
}
