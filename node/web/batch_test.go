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

// batchDesk has a fax of five pages, and room for a limited number of parts.
type batchDesk struct {
	*fakeDesk
	room  int
	parts map[string][]int
	done  bool
}

func (*batchDesk) ReceivedFax(_ context.Context, id string) (fax.ReceivedFax, error) {
	return fax.ReceivedFax{ID: id, Fax: fax.Document{Pages: 5}}, nil
}

func (d *batchDesk) Split(_ context.Context, _, part string, pages []int) error {
	if d.parts[part] == nil && len(d.parts) == d.room {
		return fax.Errorf(fax.Full, "the disk is full")
	}
	d.parts[part] = pages
	return nil
}

func (d *batchDesk) TriageIn(context.Context, fax.List, fax.Action, []string) ([]fax.Triaged, error) {
	d.done = true
	return nil, nil
}

func TestSplitBatchLosesNoPage(t *testing.T) {
	d := &batchDesk{fakeDesk: &fakeDesk{}, parts: map[string][]int{}}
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
		d.room = step.room
		w := b.post("/fax/in1/split-batch", fields("form-key=k&"+step.form))
		if got := fmt.Sprint(slices.SortedFunc(maps.Values(d.parts), slices.Compare), d.done); w.Code != step.status || got != step.want {
			t.Errorf("%+v: status %d, %s", step, w.Code, got)
		}
	}
}

// commentedBatchDesk has a part whose original has two comments.
type commentedBatchDesk struct{ *fakeDesk }

func (commentedBatchDesk) LookUpFax(_ context.Context, id string) (*fax.ReceivedFax, *fax.Job, error) {
	f := in
	f.ID, f.PartOf = id, "batch"
	return &f, nil, nil
}

func (d commentedBatchDesk) ReceivedFax(ctx context.Context, id string) (fax.ReceivedFax, error) {
	f, _, err := d.LookUpFax(ctx, id)
	return *f, err
}

func (commentedBatchDesk) History(context.Context, string) ([]fax.Activity, error) { return nil, nil }

func (commentedBatchDesk) Comments(_ context.Context, id string) ([]fax.Comment, error) {
	return map[string][]fax.Comment{"batch": {{}, {}}}[id], nil
}

func TestPartCountsCommentsOfOriginal(t *testing.T) {
	page := signedInAt(t, fakeLogin{commentedBatchDesk{&fakeDesk{}}}).get("/fax/in1").Body.String()
	equal(t, strings.Contains(page, "(2 comments)"), true)
}
