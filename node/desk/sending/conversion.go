package sending

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/longcall"
)

func (s Sending) reconvert(ctx context.Context, a fax.Account, j fax.Job) (fax.Job, error) {
	size := int64(0)
	for _, doc := range j.Sources() {
		size += doc.Size
	}
	if err := s.cfg.Uploads.Room(size); err != nil {
		return fax.Job{}, err
	}
	var all []*uploads.Document
	defer func() {
		for _, one := range all {
			one.Close()
		}
	}()
	for _, doc := range j.Sources() {
		one, err := s.cfg.Pages.Fetch(ctx, doc)
		if err != nil {
			return fax.Job{}, err
		}
		all = append(all, one)
	}
	o := fax.Order{ID: j.ID, Number: j.Number, Title: j.Title, Layout: j.Layout, Cover: j.Cover, Country: s.country()}
	j.State, j.Reason, j.Home, j.Updated = fax.Queued, "", s.Node, access.Now()
	j.Source, j.More, j.Cover = fax.Document{}, nil, nil
	if err := cmp.Or(s.applyWholeDocuments(&o), s.chooseCoverPage(j.Owner, &o)); err != nil {
		return fax.Job{}, err
	}
	if err := s.cfg.Pages.Store(ctx, all, o, &j, nil); fax.NeedsConsent(err) {
		return fax.Job{}, fax.Errorf(fax.KindOf(err), "%v; to send it anyway, submit the document again", err)
	} else if err != nil {
		return fax.Job{}, diskspace.Explain(s.Node, err)
	}
	if j.Unmade() {
		return fax.Job{}, fax.Errorf(fax.Unsupported, "%s", j.Reason)
	}
	c := ledger.Submit{By: a.By(), Job: j}
	if choice, err := s.areaChoice(ctx, a, j.Number, nil); err != nil {
		return fax.Job{}, err
	} else if choice != nil {
		c.NoArea = []string{j.Number}
	}
	made, err := s.proposeJob(ctx, c)
	if err != nil {
		return fax.Job{}, err
	}
	s.Log.Info("conversion retry succeeded", "account", a.Name, "job", j.ID, "pages", j.Fax.Pages)
	return made, nil
}

// Preview converts a submission to fax pages, including the cover page, but creates no job.
// The uploads remain available, and the pages are stored for a day so that submitting needs no
// second conversion. Preview asks for consent only if o.Whole or o.Review is set.
func (s Sending) Preview(ctx context.Context, o fax.Order) (doc fax.Document, notes []string, open func(context.Context) (io.ReadCloser, error), err error) {
	p, err := s.PreviewFax(ctx, o)
	return p.Pages, p.Notes, p.Open, err
}

// PreviewFax is like Preview, and also describes the pages of each document.
func (s Sending) PreviewFax(ctx context.Context, o fax.Order) (fax.Preview, error) {
	return s.preview(ctx, o, o.Marked())
}

// PreviewMarks is like Preview, and also describes the pages and marks, even if o has no marks yet.
func (s Sending) PreviewMarks(ctx context.Context, o fax.Order) (fax.Preview, error) {
	return s.preview(ctx, o, !o.CoverOnly)
}

// LongCall returns a warning if previewed, the pages of a preview of o, make an unusually long call,
// and otherwise nil. Only then does it convert the documents again, to find a shorter mode.
func (s Sending) LongCall(ctx context.Context, o fax.Order, previewed fax.Document) (*fax.LongCall, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return nil, err
	}
	effective, err := s.withProfile(ctx, a, o, time.Now())
	if err != nil {
		return nil, err
	}
	o.Marks, o.Whole, o.Review = nil, false, false
	return longcall.Check(previewed, effective.Layout.Or0(), func(l fax.Layout) (fax.Document, error) {
		o.Layout = &l
		p, err := s.preview(ctx, o, o.Original != "") // refuses a locked option, and any for a stored fax alone
		return p.Pages, err
	}), ctx.Err()
}

func (s Sending) preview(ctx context.Context, o fax.Order, withCanvas bool) (p fax.Preview, err error) {
	a, err := s.Who(fax.MaySend)
	if err == nil && o.Original != "" { // the preview shows a stored fax
		_, err = s.WhoFor(fax.ScopeView, 0)
	}
	if err != nil {
		return p, err
	}
	if err := checkPages(o); err != nil {
		return p, err
	}
	all, err := s.openUploads(ctx, a, o)
	defer closeUploads(all)
	if err != nil {
		return p, err
	}
	r := &request{Order: o, account: a}
	if err := s.actFor(r); err != nil {
		return p, err
	}
	if err := s.applyProfile(ctx, r, time.Now()); err != nil {
		return p, err
	}
	o = r.Order
	o.AllowUnredacted = o.AllowUnredacted || !o.Whole && !o.Review
	o.Country, o.AskImages = s.country(), false
	if withCanvas {
		marked, err := s.previewMarks(ctx, a, o, all)
		if err != nil {
			return p, diskspace.Explain(s.Node, err)
		}
		defer marked.Close()
		all, o, p.Canvas, p.Notes = []*uploads.Document{marked.Document}, ofMarked(o), marked.Canvas, marked.Notes
		p.Documents = marked.Documents
	}
	j := fax.Job{ID: o.ID, Submitted: access.Now()}
	documents, err := s.cfg.Pages.Render(ctx, all, o, &j)
	if !withCanvas {
		p.Documents = documents
	}
	if err != nil {
		var failed *pages.Unmade
		if errors.As(err, &failed) {
			return p, fax.Errorf(fax.Unsupported, "cannot convert the file to fax pages: %v", failed.Err)
		}
		return p, diskspace.Explain(s.Node, err)
	}
	p.Pages, p.Notes, p.Cover = j.Fax, slices.Concat(p.Notes, j.Notes), o.Cover != nil
	p.Open = func(ctx context.Context) (io.ReadCloser, error) { return s.cfg.Pages.Blobs.Open(ctx, j.Fax.Hash) }
	return p, nil
}

// country returns the country of the node at which the user logged in, or else of this node.
func (s Sending) country() string {
	own, _ := s.Ledger.Node(s.Node)
	return cmp.Or(s.Ledger.Origin(s.OriginName()).Location.Country, own.Location.Country)
}
