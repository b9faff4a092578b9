package sim

import (
	"bytes"
	"context"
	"math/bits"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestModelMarks plays every variant of sendMarked, which random stories seldom do, before and while
// a site is cut off.
func TestModelMarks(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	var story []step
	add := func(do func(*world, step), n int) {
		story = append(story, step{action: &action{do: do}, who: n, where: n, how: n, pause: 10 * time.Second})
	}
	for n := range 3 {
		add((*world).receive, n)
	}
	for n := range 10 {
		if add((*world).sendMarked, n); n == 5 {
			add((*world).cutSite, 0)
		}
	}
	r := play(t, layouts[0], story)
	if len(r.faults) > 0 || !r.commands["SetSignature"] {
		t.Errorf("faults: %v; a signature was stored: %t\n%s", r.faults, r.commands["SetSignature"], r)
	}
}

// blackOut returns the redaction that covers a bar of the first page, and nothing else that markOn reads.
func blackOut(bar int) fax.Mark {
	const barWidth = 8 * barBytes * 25.4 / 204 // mm
	return fax.Mark{Kind: fax.MarkRedact, Page: 1, X: float64(bar+1) * barWidth, Width: barWidth, Height: 10}
}

// sendMarked sends a file, or a copy of a received fax, with a redaction and perhaps a signature.
//
// The file's page lacks a bar, which the redaction adds. If that page were stored, read or sent in
// place of the marked one, it would count as another page, which the oracle does not allow there.
func (w *world) sendMarked(s step) {
	h := w.findFax(s)
	if h == nil || h.user.person == admin {
		return
	}
	u, o := h.user, fax.Order{ID: clientlib.NewID(), Marks: []fax.Mark{blackOut(20)}, AllowUnredacted: true} // beside the bars
	doc, what, files := &h.document, "faxes a marked copy of "+h.name, []clientlib.Document(nil)
	if s.how%2 == 0 && !h.rotated && h.fax.Status == 0 && h.fax.Header == nil {
		o.Original = h.fax.ID
		h.bringBack(w.newWrite(u.person, u.host, "the failure of the copy"))
	} else {
		doc, what = w.newDocument(1), "sends a redacted file"
		bar := bits.TrailingZeros(uint(doc.pages[0]))
		file := marks{doc.pages[0] &^ (1 << bar)}.tiff()
		o.Marks, files = []fax.Mark{blackOut(bar)}, []clientlib.Document{{Content: bytes.NewReader(file), Size: int64(len(file))}}
	}
	if image := (marks{1}).tiff(); s.how%3 != 0 && u.act("stores a signature", func(ctx context.Context) error {
		return u.SetSignature(ctx, bytes.NewReader(image), int64(len(image)))
	}) != nil {
		o.Marks = append(o.Marks, fax.Mark{Kind: fax.MarkSignature, Page: 1, X: 190, Height: 4})
	}
	r := w.newRequest(u.person, doc, answers)
	o.Number = r.number
	u.submit(r, what, func(ctx context.Context) error {
		j, err := u.SubmitAll(ctx, o, files, clientlib.Progress{})
		if err != nil {
			return err
		}
		if len(j.Sources()) != 1 || j.Source.Hash != j.Fax.Hash || j.Fax.Hash == h.fax.Fax.Hash {
			w.fault(notDisclosed, "the marked fax to %s refers to %v besides its pages %v", r.number, j.Sources(), j.Fax)
		}
		if stored, err := u.pages(j.ID); err == nil && files != nil && !slices.Equal(stored, doc.pages) {
			w.fault(notDisclosed, "the redacted fax to %s stores the pages %v instead of %v", r.number, stored, doc.pages)
		}
		return nil
	})
}
