package sending

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// Resend creates a job with the pages of a sent, failed or received fax, if the caller may
// see that fax. If o has no number, the job goes to the original recipient and skips the
// pages already confirmed. A received fax is sent with its saved rotation. A resend
// that duplicates an earlier one is refused with fax.Duplicate unless o.Duplicate is set.
func (s Sending) Resend(ctx context.Context, id string, o fax.Order) (fax.Job, error) {
	a, err := s.submitter()
	if err != nil {
		return fax.Job{}, err
	}
	if o.Marked() {
		return fax.Job{}, fax.Errorf(fax.Invalid, "a resent fax cannot have marks; submit a new fax with this one as its original")
	}
	r := &request{Order: o, account: a, at: access.Now(), source: id}
	if err := s.keepSender(ctx, r); err != nil {
		return fax.Job{}, err
	}
	r.InReplyTo = id // for its department
	return s.submitOnce(ctx, r, func(r *request) (fax.Job, error) { return s.resend(ctx, r, id) })
}

func (s Sending) resend(ctx context.Context, r *request, id string) (fax.Job, error) {
	a, o := r.account, r.Order
	old, err := access.Found(ctx, s.Office, func() (fax.Job, error) { return s.pagesOf(r.caller(), id) })
	if err != nil {
		return fax.Job{}, err
	}
	if old.Tally != nil {
		if len(o.Pages)+len(o.Joined) > 0 || o.Colleague != "" {
			return fax.Job{}, fax.Errorf(fax.Invalid, "order %s is a group of faxes; to send some of its pages, give the id of one fax, such as %s", old.ID, fax.JobID(old.ID, 0))
		}
		return s.resendOrder(ctx, r, old.ID)
	}
	if old.Fax.Hash == "" {
		return fax.Job{}, fax.Errorf(fax.Conflict, "fax %s has no pages because its conversion failed; retry with: faxmesh resume %s", old.ID, old.ID)
	}
	at := r.at
	j := fax.Job{ID: o.ID, Owner: a.Name, Title: old.Title, Fax: old.Fax, Source: old.Source, More: old.More, Layout: old.Layout,
		State: fax.Queued, Submitted: at, Updated: at, Home: s.Node, Effort: o.Effort}
	if o.Title != "" {
		j.Title = o.Title
	}
	inheritJobOptions(&j, old)
	if err := s.addressResend(ctx, a, o, old, &j); err != nil {
		return fax.Job{}, err
	}
	copied := o.Copy && old.State.Drawer() == fax.Failed && !sameNumber(old, j)
	if copied {
		j.Labels, j.Callback = nil, "" // a program would take the copy for the fax itself
	}
	forwarding := copied || forwards(old, j)
	c, partial := ledger.Resend{Of: old.ID, Duplicate: o.Duplicate}, false
	if len(o.Joined) > 0 {
		c.Joined, err = s.joinPages(ctx, r, old.ID, &j)
	} else {
		partial, err = s.usePagesAsShown(ctx, r, old, &j)
	}
	if err != nil {
		return fax.Job{}, err
	}
	j.Notes = append(forwarded.Inherited(old.Notes), j.Notes...)
	j.Notes = j.Notes[:min(len(j.Notes), fax.MaxJobNotes)]
	if err := s.coverResend(ctx, r, old, &j, forwarding); err != nil {
		return fax.Job{}, err
	}
	j.AnswerCode = newAnswerCode(o.ExpectAnswer || old.AnswerCode != "" && !forwarding)
	j.NotBefore = sendTime(o, s.dispatchTime())
	c.Submit, c.Track = r.command(j), !partial && !copied && o.Colleague == "" // none of them replaces a failed fax
	return s.proposeJob(ctx, c)
}

// addressResend sets the recipient of job j, a resend of old, and the warnings about its number.
func (s Sending) addressResend(ctx context.Context, a fax.Account, o fax.Order, old fax.Job, j *fax.Job) (err error) {
	if o.Colleague != "" {
		to, err := s.InternalRecipient(ctx, old.ID, o.Colleague)
		j.AddressTo(to.Account)
		j.Callback = "" // its program would take the copy for the fax itself
		return err
	}
	number, err := s.chosenNumber(ctx, a, o.Number, o.Confirm)
	if err == nil {
		err = s.checkAreaChosen(old, cmp.Or(number, old.Number))
	}
	switch {
	case err != nil:
		return err
	case number == "" && old.Number == "":
		return fax.Errorf(fax.Invalid, "fax %s is a received fax; specify the number to send it to", old.ID)
	case number == "":
		if number = old.Called(); old.Site != "" && old.Site != s.Numbers.SiteOf(number) {
			return fax.Errorf(fax.Invalid, "fax %s went to %s, a number local to site %s; specify the number to send it to", old.ID, old.Number, s.Ledger.SiteName(old.Site))
		}
	}
	if o.Number == "" && strings.Contains(number, phone.Masked) {
		if number, err = s.Ledger.MarkedNumber(old.ID); err != nil {
			return err
		}
	}
	if o.Number == "" && old.To == fax.ToAccount {
		j.AddressTo(old.Account)
		err = s.checkStillThere(old.Account, old.Submitted)
	} else {
		err = s.Number(j, number)
	}
	if err != nil {
		return err
	}
	if o.Number == "" {
		j.Number, j.Subaddress = old.Number, old.Subaddress
	} else {
		if j.Notes, err = s.checkRecipients(ctx, a, []fax.Job{*j}, o.Confirm); err != nil {
			return err
		}
	}
	return nil
}

// toResend returns the failed jobs that have not been resent yet. If every failed job was
// resent, it fails with fax.Duplicate or, if confirmed is true, returns them all. The ledger
// repeats this check to settle races.
func toResend(orderID string, jobs []fax.Job, confirmed bool) ([]fax.Job, error) {
	failed := slices.DeleteFunc(jobs, func(j fax.Job) bool { return j.State != fax.Undone })
	open := slices.DeleteFunc(slices.Clone(failed), func(j fax.Job) bool { return j.Resent.Active() })
	switch {
	case len(failed) == 0:
		return nil, fax.Errorf(fax.Conflict, "no fax of order %s has failed; only failed faxes are resent", orderID)
	case len(open) > 0:
		return open, nil
	case !confirmed:
		return nil, fax.Errorf(fax.Duplicate, "every failed fax of order %s was already resent; confirm that you want to send them again", orderID)
	}
	return failed, nil
}

// pagesOf returns a sent or received fax in the form of a job, if the account may resend
// it. Resending reveals the pages, so a script without the view scope may resend only its
// account's own faxes.
func (s Sending) pagesOf(a fax.Account, id string) (fax.Job, error) {
	script := a.Key != "" && !a.Scopes.Has(fax.ScopeView)
	j, err := sight.Of(s.Office, a).Job(id)
	if err == nil && script {
		if _, err := s.Ledger.JobOf(a.Name, sight.Of(s.Office, a).OneOf(j)); err != nil {
			return fax.Job{}, access.ErrScope(a, fax.ScopeView)
		}
	}
	if fax.KindOf(err) != fax.NotFound {
		return j, err
	}
	f, err := sight.Of(s.Office, a).Received(id)
	switch {
	case fax.KindOf(err) == fax.NotFound:
		err = sight.NotThere("fax", id)
	case err == nil && script:
		err = access.ErrScope(a, fax.ScopeView)
	}
	return fax.Job{ID: f.ID, Title: "received " + f.ID, Fax: f.Fax, Source: f.Fax, Notes: forwarded.Notes(f)}, err
}

// ChangeJob changes the number, time or priority of one of the caller's pending jobs. An
// administrator may change any visible job.
func (s Sending) ChangeJob(ctx context.Context, id string, c fax.JobChange) (fax.Job, error) {
	a, err := s.Who(fax.MaySend)
	if err != nil {
		return fax.Job{}, err
	}
	j, err := s.controllableJob(ctx, a, id)
	if err != nil {
		return fax.Job{}, err
	}
	if err := checkPriority(a, c.Effort); err != nil {
		return fax.Job{}, err
	}
	if err := checkChange(j, c, time.Now()); err != nil {
		return fax.Job{}, err
	}
	profile, err := s.cfg.Books.Under(s.Person).ProfileOf(a)
	if err == nil {
		err = submission.CheckChangeLocks(j, c, profile)
	}
	if err != nil {
		return fax.Job{}, err
	}
	change := ledger.ChangeJob{Job: j.ID, NotBefore: c.NotBefore, Effort: c.Effort, By: a.By(), Node: s.Node, At: access.Now()}
	if c.Number != "" {
		c.Number, err = s.chosenNumber(ctx, a, c.Number, c.Confirm)
		if err != nil {
			return fax.Job{}, err
		}
		next := fax.Job{Fax: j.Fax}
		if err := cmp.Or(s.checkAreaChosen(j, c.Number), s.Number(&next, c.Number)); err != nil {
			return fax.Job{}, err
		}
		if change.Notes, err = s.checkRecipients(ctx, a, []fax.Job{next}, c.Confirm); err != nil {
			return fax.Job{}, err
		}
		if j.Tally == nil && !sameNumber(j, next) {
			s.correctCover(ctx, j, &next)
			change.Notes = append(change.Notes, next.Notes...)
		}
		if next.Fax != j.Fax {
			change.Pages = &next.Fax
		}
		change.Number = &ledger.Goal{Number: next.Number, To: next.To, Site: next.Site}
	}
	if j.Tally != nil {
		change.Job = ""
		return s.directOrder(ctx, a, j.ID, change)
	}
	return s.proposeJob(ctx, change)
}

func checkPriority(a fax.Account, e *fax.Effort) error {
	if e.Level() == fax.Urgent && !a.Rights.Has(fax.MaySendUrgent) {
		return fax.Errorf(fax.NotAllowed, "the account %s may not send urgent faxes; it needs the right %s", a.Name, fax.MaySendUrgent)
	}
	return nil
}

func (s Sending) proposeJob(ctx context.Context, c ledger.Command) (fax.Job, error) {
	r, err := s.Propose(ctx, c)
	if err != nil {
		return fax.Job{}, err
	}
	if r.Job == nil {
		return fax.Job{}, errors.New("internal error: the cluster accepted the request but returned no fax job")
	}
	return s.withWaits(*r.Job), nil
}
