package sending

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// coverUncorrected starts with the number, so that ledger.ChangeJob removes it at the next correction.
var coverUncorrected = fax.DeclareMessage("cover-uncorrected",
	"%s is the new number. If this fax has a cover page, that page still shows the old one.")

// maxNamedCovers is the size of the largest order whose cover pages can be corrected if each names its
// recipient. More names might not fit into a command.
const maxNamedCovers = 20

func sameNumber(a, b fax.Job) bool {
	return fax.RedactNumber(a.Called()) == fax.RedactNumber(b.Called()) && a.Account == b.Account
}

// forwards reports whether job j, a resend of an earlier fax (old), goes to a new recipient.
// Sending to the same number again is not forwarding, nor is correcting the number of a failed fax.
func forwards(old, j fax.Job) bool {
	corrected := old.State.Drawer() == fax.Failed && j.Account == ""
	return old.Number == "" || !corrected && !sameNumber(old, j)
}

// describeCover returns the description of the cover page that o has given to j, or nil if it cannot
// be drawn again. to holds the recipients of an order.
func describeCover(o fax.Order, j fax.Job, to []fax.Recipient) *ledger.JobCover {
	switch {
	case o.Cover == nil:
		return &ledger.JobCover{}
	case j.Fax.Pages <= j.BodyPages: // the conversion has failed, or the first page was moved onto the cover
		return nil
	}
	c := &ledger.JobCover{Text: new(*o.Cover), Body: j.BodyPages}
	if o.CoverPage != nil {
		c.Text.Page = o.CoverPage.Name
	}
	if o.Cover.ToName+o.Cover.ToCompany == "" && slices.ContainsFunc(to, func(r fax.Recipient) bool { return r.Name+r.Company != "" }) {
		if len(to) > maxNamedCovers {
			return nil
		}
		for _, r := range to {
			c.Names = append(c.Names, fax.Recipient{Name: r.Name, Company: r.Company})
		}
	}
	return c
}

// coverResend corrects the cover page of job j, a resend of old, and adds that of r. A fax that is not
// forwarded gets no further cover page, unless that has a message.
func (s Sending) coverResend(ctx context.Context, r *request, old fax.Job, j *fax.Job, forwarded bool) error {
	if !forwarded && r.Number != "" && !sameNumber(old, *j) {
		r.record.Cover = s.correctCover(ctx, old, j)
	}
	if r.Cover != nil && (forwarded || r.Cover.Comments != "") {
		if err := r.Cover.Check(); err != nil {
			return err
		}
		r.record.Cover = nil // it cannot describe two cover pages
		if err := s.cfg.Pages.AddCover(ctx, fax.Order{ID: j.ID, Number: j.Number, Cover: r.Cover, CoverPage: r.CoverPage}, j); err != nil {
			return err
		}
	}
	if forwarded {
		r.record.Cover = describeCover(r.Order, *j, nil)
	}
	return nil
}

// correctCover puts the number of j, which has pages of old, on its cover page, and returns the description
// of that page. If that is impossible, it adds a note to j and returns nil: the fax must go out all the same.
func (s Sending) correctCover(ctx context.Context, old fax.Job, j *fax.Job) *ledger.JobCover {
	c, err := s.Ledger.JobCover(old.ID)
	switch {
	case c == nil && old.Fax.Hash == old.Source.Hash, c != nil && c.Text == nil: // no cover page
		return c
	case c != nil && j.Fax == old.Fax:
		o := fax.Order{ID: old.ID, Number: j.Number, Cover: c.Text, Layout: old.Layout}
		if c.Text.Page != "" {
			err = s.chooseCoverPage(old.Owner, &o)
		}
		if err == nil {
			err = s.cfg.Pages.ReplaceCover(ctx, o, c.Body, &old)
		}
		if err == nil {
			j.Fax, j.Copies = old.Fax, old.Copies
			return c
		}
	}
	if err != nil {
		s.Log.Warn("cannot correct the cover page", "job", old.ID, "err", err)
	}
	j.Notes = append(j.Notes[:min(len(j.Notes), fax.MaxJobNotes-1)], coverUncorrected.With(j.Number).String())
	return nil
}

// CanCorrectCover reports whether a job either has no cover page, or one on which a corrected number would appear.
func (s Sending) CanCorrectCover(ctx context.Context, id string) (bool, error) {
	j, err := s.Job(ctx, id)
	if err != nil {
		return false, err
	}
	c, err := s.Ledger.JobCover(j.ID)
	return c != nil || j.Fax.Hash == j.Source.Hash, err
}
