package sending

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// SubmitTold creates a job from a submission and its finished uploads. It returns when the
// record and the documents are durable; a node without quorum stores them locally and sets
// the job's Alone field. A retry, at any node, returns the existing job; a different
// submission with the same key or id is a Conflict. If progress is not nil, it receives the
// number of pages converted and the total.
func (s Sending) SubmitTold(ctx context.Context, o fax.Order, progress func(done, of int)) (fax.Job, error) {
	return s.submit(ctx, o, nil, func(r *request) (fax.Job, error) { return s.createJob(ctx, r, progress, s.proposeSubmit) })
}

func (s Sending) submit(ctx context.Context, o fax.Order, to []fax.Recipient, create creator) (fax.Job, error) {
	a, err := s.submitter()
	if err != nil {
		return fax.Job{}, err
	}
	if err := checkOrder(o); err != nil {
		return fax.Job{}, err
	}
	o.Country = s.country()
	r := &request{Order: o, account: a, at: access.Now(), to: to}
	if err := s.actFor(r); err != nil {
		return fax.Job{}, err
	}
	// Uploads are opened before the lookup: if a concurrent retry has used them up,
	// the lookup finds its fax.
	r.documents, r.missing = s.openUploads(ctx, a, o)
	defer closeUploads(r.documents)
	j, err := s.submitOnce(ctx, r, create)
	if fax.KindOf(err) == fax.Exists { // the client starts again under another id
		s.finishUploads(r, nil)
	}
	return j, diskspace.Explain(s.Node, err)
}

// createJob checks and converts a submission to one number, and passes its command to propose.
func (s Sending) createJob(ctx context.Context, r *request, progress func(done, of int), propose func(context.Context, ledger.Submit) (fax.Job, error)) (_ fax.Job, err error) {
	job := fax.Job{ID: r.ID, Owner: r.account.Name, Title: r.Title, State: fax.Queued, Submitted: r.at, Home: s.Node,
		Updated: r.at, Asked: r.Asked, Layout: r.Layout, Effort: r.Effort, Subaddress: r.Subaddress,
		Labels: r.Labels, SenderID: r.SenderID, Callback: r.Callback, AnswerCode: newAnswerCode(r.ExpectAnswer)}
	warnings, err := s.address(ctx, r, &job)
	if err != nil {
		return fax.Job{}, err
	}
	if r.missing != nil {
		return fax.Job{}, r.missing
	}
	defer func() { s.finishUploads(r, err) }()
	store := func(docs []*uploads.Document, o fax.Order) error {
		return s.cfg.Pages.Store(ctx, docs, o, &job, progress)
	}
	if err := s.storePages(ctx, r, &job, store); err != nil {
		return fax.Job{}, err
	}
	r.record.DSN, r.record.Cover = r.DSN, describeCover(r.Order, job, nil)
	// The conversion notes are shared with other submissions of the document and must not
	// be modified.
	warnings = append(warnings, r.Notes[:min(len(r.Notes), fax.MaxJobNotes/4)]...)
	job.Notes = slices.Concat(job.Notes[:min(len(job.Notes), fax.MaxJobNotes-len(warnings))], warnings)
	job.NotBefore = sendTime(r.Order, s.dispatchTime())
	return propose(ctx, r.command(job))
}

func (s Sending) proposeSubmit(ctx context.Context, c ledger.Submit) (fax.Job, error) {
	j, err := s.proposeJob(ctx, c)
	if err == nil {
		s.logSubmitted(j)
	}
	return j, err
}

func (s Sending) logSubmitted(j fax.Job) {
	s.Log.Info("submitted", "account", j.Owner, "job", j.ID, "number", j.Number, "pages", j.Fax.Pages, "alone", j.Alone != "", "waits_for", j.Asked)
}

// maySend checks a submission's numbers and returns warnings for the sender. On a node without
// quorum it fails with fax.Apart if the client asked to be informed of that (o.Tell).
func (s Sending) maySend(ctx context.Context, a fax.Account, o fax.Order, recipients []fax.Job) (warnings []string, err error) {
	if o.Tell && !o.Again && s.Alone() {
		return nil, fax.Errorf(fax.Apart, "node %s has no quorum; it can send the fax on its own and report the result after it rejoins the cluster", s.Node)
	}
	return s.checkRecipients(ctx, a, recipients, o.Confirm)
}

func checkOrder(o fax.Order) error {
	if o.Key == "" && (o.ID == "" || len(o.ID) > 64 || strings.Trim(o.ID, "abcdefghijklmnopqrstuvwxyz0123456789-") != "") {
		return fax.Errorf(fax.Invalid, "the id must be 1 to 64 lower-case letters, digits and hyphens, not %.80q", o.ID)
	}
	if len(o.Title) > fax.MaxTitle || !utf8.ValidString(o.Title) {
		return fax.Errorf(fax.Invalid, "the title must be valid UTF-8 of at most %d bytes; choose another", fax.MaxTitle)
	}
	if strings.ContainsRune(o.Title, 0) {
		return fax.Errorf(fax.Invalid, "the title must not contain a NUL character; choose another")
	}
	if len(o.Asked) > fax.MaxAsked {
		return fax.Errorf(fax.Invalid, "the list of nodes that this fax was already submitted to is too long; at most %d are allowed", fax.MaxAsked)
	}
	if o.Effort != nil {
		if err := o.Effort.Check(); err != nil {
			return err
		}
	}
	if err := cmp.Or(checkPages(o), fax.CheckSubaddress(o.Subaddress)); err != nil {
		return err
	}
	if o.Lookup != nil { // a retry must not depend on the current number; a new job's is checked later
		return nil
	}
	_, err := fax.ReadNumber(o.Number)
	return err
}
