package web

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSplitBatchLosesNoPage(t *testing.T) {
	room := 0 // the number of parts that fit on the disk
	parts, done := map[string][]int{}, false
	d := &fakeDesk{}
	d.on.ReceivedFax = func(_ context.Context, id string) (fax.ReceivedFax, error) {
		return fax.ReceivedFax{ID: id, Fax: fax.Document{Pages: 5}}, nil
	}
	d.on.Split = func(_ context.Context, _, part string, pages []int) error {
		if parts[part] == nil && len(parts) == room {
			return fax.Errorf(fax.Full, "the disk is full")
		}
		parts[part] = pages
		return nil
	}
	d.on.TriageIn = func(context.Context, fax.List, fax.Action, []string) ([]fax.Triaged, error) {
		done = true
		return nil, nil
	}
	b := signedInAt(t, fakeLogin{d})
	for _, step := range []struct {
		form         string
		room, status int
		want         string
	}{
		{"page=1&page=6&page=x", 9, http.StatusUnprocessableEntity, "[] false"},
		{"page=5&page=2&page=2", 2, http.StatusInsufficientStorage, "[[1] [2 3 4]] false"},
		{"page=5&page=2&page=2", 9, http.StatusSeeOther, "[[1] [2 3 4] [5]] true"},
	} {
		room = step.room
		w := b.post("/fax/in1/split-batch", fields("form-key=k&"+step.form))
		if got := fmt.Sprint(slices.SortedFunc(maps.Values(parts), slices.Compare), done); w.Code != step.status || got != step.want {
			t.Errorf("%+v: status %d, %s", step, w.Code, got)
		}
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
