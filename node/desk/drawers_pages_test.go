package desk

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

func TestRotatePages(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	doc := fax.Document{Hash: strings.Repeat("a", 64), Size: 9, Pages: 3}
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", At: 5, Fax: doc, Assigned: []string{"Clerk"}}})
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "secret", Node: "north", Line: "1", At: 5, Fax: doc}})
	clerk, admin := d.VisitOf(login(t, d, "clerk")), d.VisitOf(login(t, d, "admin"))
	for _, step := range []struct {
		pages   []int
		degrees int
		want    fax.Rotation
	}{
		{[]int{2}, 90, fax.Rotation{0, 90}},
		{[]int{2}, 90, fax.Rotation{0, 90}}, // a repeated request
		{nil, 180, fax.Rotation{180, 180, 180}},
		{[]int{1, 3}, 0, fax.Rotation{0, 180}},
		{nil, 0, nil},
	} {
		if err := clerk.RotatePages(ctx, "letter", step.pages, step.degrees); err != nil {
			t.Fatal(err)
		}
		if f, err := admin.ReceivedFax(ctx, "letter"); err != nil || !slices.Equal(f.Rotation, step.want) || f.Fax != doc {
			t.Errorf("after %v to %d, another account sees %v of %v, %v; want %v", step.pages, step.degrees, f.Rotation, f.Fax, err, step.want)
		}
	}
	wantKind(t, "an odd angle", clerk.RotatePages(ctx, "letter", nil, 45), fax.Invalid)
	wantKind(t, "a missing page", clerk.RotatePages(ctx, "letter", []int{4}, 90), fax.Invalid)
	wantKind(t, "somebody else's fax", clerk.RotatePages(ctx, "secret", nil, 90), fax.NotFound)
}

func TestSplit(t *testing.T) {
	d, w := setUp(t)
	ctx := t.Context()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	var file bytes.Buffer
	out := tiff.NewWriter(&file, tiff.Options{})
	for _, height := range []int{10, 20, 30} {
		check(out.WritePage(t4.NewBitmap(1728, height), t4.Fine))
	}
	check(out.Close())
	doc, _, err := w.Put(ctx, &file)
	check(err)
	doc.Pages = 3
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "letter", Node: "north", Line: "1", At: 5, Fax: doc, Assigned: []string{"Clerk"}, Damaged: []fax.Damage{{Page: 1}, {Page: 3}}}})
	clerk, admin := d.VisitOf(login(t, d, "clerk")), d.VisitOf(login(t, d, "admin"))
	check(clerk.RotatePages(ctx, "letter", []int{3}, 180))

	const id = "secondpatient001"
	check(clerk.Split(ctx, "letter", id, []int{3, 2}))
	check(clerk.Split(ctx, "letter", id, []int{2, 3})) // a repeated request
	wantKind(t, "an id in use", clerk.Split(ctx, "letter", id, []int{1}), fax.Exists)
	for _, pages := range [][]int{nil, {0}, {4}, {1, 2, 3}} {
		wantKind(t, "invalid pages", clerk.Split(ctx, "letter", id+"x", pages), fax.Invalid)
	}
	part, err := clerk.ReceivedFax(ctx, id)
	check(err)
	if part.PartOf != "letter" || part.Fax.Pages != 2 || !slices.Equal(part.Rotation, fax.Rotation{0, 180}) || !slices.Equal(part.Damaged, []fax.Damage{{Page: 2}}) {
		t.Errorf("the part is %+v", part)
	}
	if history, err := clerk.History(ctx, id); err != nil || len(history) != 1 || history[0].What != "split-from" {
		t.Errorf("the part's history is %v, %v", history, err)
	}
	if whole, err := clerk.ReceivedFax(ctx, "letter"); err != nil || whole.Fax != doc {
		t.Errorf("the original is %+v, %v", whole, err)
	}

	// The part outlives the access to the original.
	check(admin.Withdraw(ctx, "letter", []string{"Clerk"}, nil))
	wantKind(t, "somebody else's fax", clerk.Split(ctx, "letter", id+"x", []int{1}), fax.NotFound)
	if list, err := clerk.Inbox(ctx, 0); err != nil || len(list) != 1 || list[0].ID != id {
		t.Errorf("the inbox has %v, %v", list, err)
	}
	_, r, err := clerk.OpenFax(ctx, id)
	check(err)
	defer r.Close()
	data, err := io.ReadAll(r)
	check(err)
	pages, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	check(err)
	first, _, err := pages.Page(0)
	check(err)
	if pages.Len() != 2 || first.Height != 20 {
		t.Errorf("the part has %d pages, the first of %d rows", pages.Len(), first.Height)
	}
}
