package sending

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// Print turns a print job into a draft and notifies the caller's clients. If the job has fax
// numbers and came with credentials (p.Direct), Print submits it instead and returns true. Print
// dialogs show no error messages, so a job that cannot be submitted also becomes a draft, with
// the reason as its note.
func (s Sending) Print(ctx context.Context, p fax.PrintJob) (submitted bool, err error) {
	p.Name = printTitle(p.Name)
	d := fax.Draft{ID: ids.New(time.Now()), Note: p.Doubt}
	for _, id := range p.Uploads {
		d.Documents = append(d.Documents, fax.DraftDocument{Upload: id, Name: p.Name})
	}
	if p.Pages != "" {
		d.Fields = []fax.DraftField{{Name: "only", Value: p.Pages}}
	}
	for _, number := range p.Numbers {
		d.To = append(d.To, fax.Recipient{Number: number})
	}
	if p.Direct && p.Doubt == "" && len(p.Numbers) > 0 {
		// The draft is saved first, because a refusal deletes the uploads. It has this note until the outcome is known.
		d.Note = fax.DraftSubmitted.With().String()
		if err := s.SaveDraft(ctx, d); err != nil {
			return false, err
		}
		err := s.submitPrintJob(ctx, p, d.To, time.Now())
		if err == nil {
			if err := s.DiscardDraft(ctx, d.ID); err != nil {
				s.Log.Warn("cannot delete the draft of a submitted print job", "draft", d.ID, "err", err)
			}
			return true, nil
		}
		if _, forUsers := errors.AsType[*fax.Error](err); !forUsers || fax.KindOf(err) == fax.Unavailable {
			s.Log.Warn("the outcome of submitting a print job is unknown", "draft", d.ID, "err", err)
		} else {
			d.Note = naming.Clip(err.Error(), fax.MaxReason)
		}
	}
	return false, s.saveDraft(ctx, s.cfg.Pages.Blobs.Put, d, fmt.Sprintf("%q is waiting under Drafts in the web client. Open it to send it.", p.Name))
}

func printTitle(jobName string) string {
	return cmp.Or(naming.Clip(strings.ToValidUTF8(strings.ReplaceAll(jobName, "\x00", ""), "?"), fax.MaxTitle/2), "Print job")
}

// PrintFailed reports a print job whose documents were not accepted. It leaves an empty draft with the
// reason as its note, one for all repeats of a day, and notifies the caller's clients.
func (s Sending) PrintFailed(ctx context.Context, name, reason string) {
	name = printTitle(name)
	d := fax.Draft{ID: idempotency.Digest(s.Session().Account, time.Now().UTC().Format(time.DateOnly), name, reason),
		Note: naming.Clip("the print job was not accepted: "+reason, fax.MaxReason), Fields: []fax.DraftField{{Name: "subject", Value: name}}}
	if _, err := s.Draft(ctx, d.ID); err == nil {
		return
	}
	if err := s.saveDraft(ctx, s.cfg.Pages.Blobs.Put, d, fmt.Sprintf("%q was not faxed: %s", name, reason)); err != nil {
		s.Log.Warn("cannot report a failed print job", "account", s.Session().Account, "reason", reason, "err", err)
	}
}

// submitPrintJob submits p unless it looks like a repeat of a job from today or yesterday. A spooler
// repeats a job whose response was lost, and IPP has no way to mark the repeat. The size stands in
// for the content, because the spooler may write a new time stamp into the document.
func (s Sending) submitPrintJob(ctx context.Context, p fax.PrintJob, to []fax.Recipient, now time.Time) error {
	key := func(day time.Time) string {
		return "ipp:" + idempotency.Digest(day.UTC().Format(time.DateOnly), p.Name+p.Pages, p.Numbers, p.Size)
	}
	for _, day := range []time.Time{now, now.Add(-24 * time.Hour)} {
		if repeat, err := s.Submitted(ctx, key(day)); err != nil {
			return err
		} else if repeat {
			return fax.Errorf(fax.Duplicate, "a job with the same name, size and numbers was submitted recently; check Pending and Sent before you send this one")
		}
	}
	o := fax.Order{Key: key(now), Title: p.Name, Upload: p.Uploads[0], More: p.Uploads[1:], Whole: true, Defaults: &fax.Defaults{}}
	if p.Pages != "" {
		o.Layout = &fax.Layout{Pages: p.Pages}
	}
	_, err := s.SubmitTo(ctx, o, to)
	if fax.KindOf(err) == fax.Apart {
		return fax.Errorf(fax.Apart, "node %s has no quorum and cannot check whether another node has accepted this print job; if it was printed only once, send it now", s.Node)
	}
	return err
}

// SubmitTo submits a fax to one recipient (see SubmitTold) or to several (see SubmitOrder).
func (s Sending) SubmitTo(ctx context.Context, o fax.Order, to []fax.Recipient) (fax.Job, error) {
	if len(to) != 1 {
		return s.SubmitOrder(ctx, o, to, nil)
	}
	o.Number = to[0].Number
	return s.SubmitTold(ctx, o, nil)
}

// JobByKey returns the fax that the caller submitted with an idempotency key. The error is NotFound if
// this node has no such fax, and Conflict if the fax has been deleted.
func (s Sending) JobByKey(ctx context.Context, key string) (fax.Job, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return fax.Job{}, err
	}
	prior, _, err := s.lookUp(&request{Order: fax.Order{Key: key}, account: a})
	switch {
	case err != nil:
		return fax.Job{}, err
	case len(prior.Jobs) == 0:
		return fax.Job{}, fax.Errorf(fax.NotFound, "no fax has the idempotency key %.80q", key)
	}
	return s.Job(ctx, prior.ID)
}
