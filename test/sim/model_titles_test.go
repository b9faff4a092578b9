package sim

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// describeEvery is the number of steps after which the administrator describes a fax.
const describeEvery = 25

// A description is the text that a write has made the title and the only label of a fax.
type description struct {
	*write
	text string
}

// describe sets the title and label of a received fax. Both need a quorum.
func (w *world) describe(s step) {
	u := w.office(s)
	if u == nil {
		return
	}
	v := w.look(u.host)
	if v == nil || len(v.received) == 0 {
		return
	}
	f := recent(v.received, s.which)
	a := w.arrivalOf(&f)
	if a == nil || !a.committed() {
		return
	}
	text := fmt.Sprint("Case", textMarker, w.step)
	c := u.administer("describe "+a.name+" as "+text, func(ctx context.Context) error {
		return cmp.Or(u.SetTitle(ctx, f.ID, text), u.SetLabels(ctx, f.ID, []string{text}))
	})
	a.described = &description{c, text}
}

// checkDescription checks that merges and crashes have left the latest description of a fax intact.
func (a audit) checkDescription(in *arrival, f fax.ReceivedFax) {
	want := in.described
	if want == nil || want.undone {
		return
	}
	a.checkChanged(f.ID, fax.ChangedTitle)
	a.checkChanged(f.ID, fax.ChangedLabels)
	if f.Title != want.text || !slices.Equal(f.Labels, []string{want.text}) {
		a.fault(takesEffect, "%s has the title %q and the labels %q, want %q", in.name, f.Title, f.Labels, want.text)
	}
}
