package sending

import (
	"context"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// SubmitTold makes a job of an order and its finished uploads. It returns when record
// and documents are durable: at a node that is cut off, on its own disk, which
// the job then says (Alone). An order that has been submitted before, at
// whatever node, returns its job as it stands. It tells, if told is not nil, how many
// pages of how many of a document are made.
func (s Sending) SubmitTold(ctx context.Context, o fax.Order, told func(done, of int)) (fax.Job, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return fax.Job{}, err
	}
	if err := checkOrder(o); err != nil {
		return fax.Job{}, err
	}
	if j, err := s.Ledger.JobOf(a.Name, o.ID); err == nil {
		return j, nil
	}
	var number fax.Job
	if err := s.Number(&number, o.Number); err != nil {
		return fax.Job{}, err
	}
	warnings, err := s.maySend(ctx, a, o, []fax.Job{number})
	if err != nil {
		return fax.Job{}, err
	}
	all, err := s.openUploads(uploads.Of(s.Session(), a), o)
	if err != nil {
		return fax.Job{}, err
	}
	over := false // the uploads have served their turn
	defer func() { s.closeUploads(all, o, over) }()
	at := access.Now()
	o.Cover = s.cfg.Books.Cover(a, o.Cover)
	job := fax.Job{ID: o.ID, Owner: a.Name, Number: number.Number, To: number.To, Site: number.Site, Title: o.Title, State: fax.Queued, Submitted: at, Home: s.Node,
		NotBefore: o.NotBefore, Updated: at, Asked: o.Asked, Layout: o.Layout, Effort: o.Effort}
	if err := s.cfg.Pages.Store(ctx, all, o, &job, told); err != nil {
		err = diskspace.Explain(s.Node, err)
		over = forGood(err)
		return fax.Job{}, err
	}
	// The notes on the pages belong to all orders of the document: they stay as they are.
	job.Notes = slices.Concat(job.Notes[:min(len(job.Notes), fax.MaxJobNotes-len(warnings))], warnings)
	taken, err := s.proposeJob(ctx, ledger.Submit{Again: o.Again, Tell: o.Tell, Born: a.Born, By: a.By(), Job: job})
	if err != nil {
		over = forGood(err)
		return fax.Job{}, err
	}
	over = true
	s.Log.Info("submitted", "account", a.Name, "job", o.ID, "number", o.Number, "pages", job.Fax.Pages, "alone", taken.Alone != "", "waits_for", taken.Asked)
	return taken, nil
}

// maySend says why an order to some numbers is not taken, and what the sender should know
// if it is. A client that wants to know of it is told that this node would send alone.
func (s Sending) maySend(ctx context.Context, a fax.Account, o fax.Order, to []fax.Job) (warnings []string, err error) {
	if err := mayHurry(a, o.Effort); err != nil {
		return nil, err
	}
	if o.Tell && !o.Again && s.Alone() {
		return nil, fax.Errorf(fax.Apart, "node %s is cut off from the other servers: it can send the fax alone, and tells them when the link is back", s.Node)
	}
	return s.mayCall(ctx, a, to, o.Confirm)
}

// forGood reports whether an order was refused that is refused again with the same
// documents, and not for want of room, a majority or their password.
func forGood(err error) bool {
	var refused *fax.Error
	return errors.As(err, &refused) && !slices.Contains([]fax.Kind{fax.Full, fax.Unavailable, fax.Apart, fax.Busy, fax.Locked}, refused.Kind)
}

func checkOrder(o fax.Order) error {
	if o.ID == "" || len(o.ID) > 64 || strings.Trim(o.ID, "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
		return fax.Errorf(fax.Invalid, "an order's id is 1 to 64 small letters, digits and -, not %.80q", o.ID)
	}
	if len(o.Title) > fax.MaxTitle || !utf8.ValidString(o.Title) {
		return fax.Errorf(fax.Invalid, "the title is not UTF-8 of at most %d bytes; choose another", fax.MaxTitle)
	}
	if len(o.Asked) > fax.MaxAsked {
		return fax.Errorf(fax.Invalid, "an order names at most %d servers that were asked before", fax.MaxAsked)
	}
	if o.Effort != nil {
		if err := o.Effort.Check(); err != nil {
			return err
		}
	}
	if err := checkPages(o); err != nil {
		return err
	}
	_, err := fax.ReadNumber(o.Number)
	return err
}
