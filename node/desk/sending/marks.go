package sending

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

func checkMarks(o fax.Order) error {
	switch {
	case o.CoverOnly && o.Marked():
		return fax.Errorf(fax.Invalid, "marks cannot be placed on a cover page")
	case o.Original != "" && o.Upload == "" && o.Layout.Or0() != fax.Layout{Pages: o.Layout.Or0().Pages}:
		return fax.Errorf(fax.Invalid, "a marked copy of a fax keeps its resolution and layout; only its pages can be chosen")
	}
	return fax.CheckMarks(o.Marks)
}

// drawMarks returns the pages of o, made of its original and docs, with its marks. It also returns
// the full ID of the original, if there is one. A colleague's signature that does not belong to these
// pages becomes an empty place.
func (s Sending) drawMarks(ctx context.Context, a fax.Account, o fax.Order, docs []*uploads.Document) (marked pages.Marked, original string, err error) {
	var signature []byte
	if signerOf(o.Marks) != "" {
		if signature, err = s.colleagueSignature(ctx, o, docs); signature != nil {
			marked, original, err = s.drawSigned(ctx, a, o, docs, signature)
			if err != nil || marked.Canvas.Basis == o.Basis {
				return marked, original, err
			}
			marked.Close() // a page has been turned, or was converted differently
		}
		o.Marks, signature = unsigned(o.Marks), nil
	}
	if err == nil && o.Signed() {
		signature, err = s.Signature(ctx)
	}
	if err != nil {
		return pages.Marked{}, "", err
	}
	return s.drawSigned(ctx, a, o, docs, signature)
}

// drawSigned is drawMarks with the image for the signatures among the marks.
func (s Sending) drawSigned(ctx context.Context, a fax.Account, o fax.Order, docs []*uploads.Document, signature []byte) (_ pages.Marked, original string, err error) {
	marking := pages.Marking{Marks: slices.Clone(o.Marks), Signature: signature}
	for i, m := range marking.Marks {
		if m.Kind == fax.MarkDate && m.Text == "" {
			marking.Marks[i].Text = submission.InZone(time.Now(), o.Defaults).Format(time.DateOnly)
		}
	}
	if o.Original == "" {
		marked, err := s.cfg.Pages.MarkDocuments(ctx, docs, o, marking)
		return marked, "", err
	}
	old, err := access.Found(ctx, s.Office, func() (fax.Job, error) { return s.pagesOf(a, o.Original) })
	if err != nil {
		return pages.Marked{}, "", err
	}
	if old.Tally != nil || old.Fax.Hash == "" {
		return pages.Marked{}, "", fax.Errorf(fax.Invalid, "the fax %.80q has no pages", o.Original)
	}
	f := fax.ReceivedFax{ID: old.ID, Fax: old.Fax}
	if old.Number == "" { // a received fax has a saved rotation
		if f, err = sight.Of(s.Office, a).Received(old.ID); err != nil {
			return pages.Marked{}, "", err
		}
	}
	marking.Pages = o.Layout.Or0().Pages
	marked, err := s.cfg.Pages.MarkFax(ctx, f, s.cfg.Headed, marking)
	if err == nil && len(docs) > 0 {
		marked, err = s.cfg.Pages.Append(ctx, marked, docs, o)
	}
	marked.Notes = slices.Concat(forwarded.Inherited(old.Notes), marked.Notes)
	return marked, old.ID, err
}

// ofMarked returns o for the single document that drawMarks has made of it.
func ofMarked(o fax.Order) fax.Order {
	o.Layout, o.Names, o.Password = &fax.Layout{Turn: "none"}, nil, ""
	return o
}

// storePages calls store, which stores documents and their pages as those of the job j. If r has
// marks, store gets the marked pages as the only document, so that j refers to nothing else.
func (s Sending) storePages(ctx context.Context, r *request, j *fax.Job, store func([]*uploads.Document, fax.Order) error) error {
	if err := s.linkReply(r); err != nil {
		return err
	}
	if !r.Marked() {
		return store(r.documents, r.Order)
	}
	if err := s.checkAsSigned(ctx, r); err != nil {
		return err
	}
	marked, original, err := s.drawMarks(ctx, r.account, r.Order, r.documents)
	if err != nil {
		return err
	}
	defer marked.Close()
	if r.Basis != "" && r.Basis != marked.Canvas.Basis {
		return fax.Errorf(fax.Invalid, "the pages have changed since the marks were placed; check every mark in the preview")
	}
	if slices.ContainsFunc(marked.Canvas.Marks, func(m fax.Mark) bool { return m.Kind == fax.MarkSignHere }) {
		return fax.Errorf(fax.Invalid, "a place for a signature is empty; sign the fax, hand it to a colleague, or remove the place")
	}
	// Such a box was probably measured on another page or orientation, and its target is still legible.
	if i := slices.IndexFunc(marked.Canvas.Marks, func(m fax.Mark) bool { return m.Blank }); i >= 0 && !r.AllowUnredacted {
		return fax.Errorf(fax.Unredacted, "a black box on page %d covers nothing; check its position", marked.Canvas.Marks[i].Page)
	}
	r.record.Listed, r.record.Signer = r.record.Listed || original != "", signerOf(r.Marks)
	j.Original, j.Signed, j.Layout = original, r.Signed(), nil
	err = store([]*uploads.Document{marked.Document}, ofMarked(r.Order))
	j.Notes = slices.Concat(marked.Notes, j.Notes)
	return err
}

// previewMarks is drawMarks for a preview. The pages leave the node, so it adds the view of the
// original and the use of a signature to the activity record.
func (s Sending) previewMarks(ctx context.Context, a fax.Account, o fax.Order, docs []*uploads.Document) (pages.Marked, error) {
	marked, original, err := s.drawMarks(ctx, a, o, docs)
	if err != nil {
		return marked, err
	}
	if original != "" {
		err = s.Disclose(a, disclosure.Viewed, original)
	}
	if err == nil && o.Signed() {
		err = s.Disclose(a, disclosure.SignaturePreviewed(marked.Canvas.Basis), original)
	}
	if err != nil {
		marked.Close()
	}
	return marked, err
}

// flattened adapts the draft of an undone fax whose documents had marks or followed an original. That
// fax has only the finished pages, which replace the documents and the fields that shaped the pages.
func flattened(d fax.Draft) fax.Draft {
	if len(d.Documents) == 0 || d.Field("marks")+d.Field("original") == "" {
		return d
	}
	d.Documents = []fax.DraftDocument{{Upload: ids.New(time.Now()), Name: d.Documents[0].Name}}
	d.Fields = slices.DeleteFunc(slices.Clone(d.Fields), func(f fax.DraftField) bool {
		return slices.Contains([]string{"original", "marks", "basis", "only", "images"}, f.Name)
	})
	return d
}
