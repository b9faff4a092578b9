package sending

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// request is a request for a new fax: a submission to one or several numbers, or a resend.
type request struct {
	fax.Order
	account   fax.Account
	agent     *fax.Account // see actFor
	at        fax.Millis
	to        []fax.Recipient // of an order to several numbers; otherwise nil
	toAccount string          // the recipient of a reply that needs no number
	replyTo   string          // the fax that such a reply answers
	source    string          // the fax to resend; empty for a submission

	written []fax.Recipient // the recipients before applyChoices, which sets these fields
	noArea  []string        // see ledger.Submit.NoArea
	holdAll bool            // noArea cannot be stored, so every job is held

	refusal     error    // why the agent may send no new fax for the account
	departments []string // the only ones for which the agent may send, or nil

	documents []*uploads.Document // nil for each upload that could not be opened
	missing   error               // why the first of those could not be opened

	record *ledger.Request // stored with the job; set by submitOnce
}

func uploadIDs(o fax.Order) []string {
	if o.CoverOnly || o.Original != "" && o.Upload == "" && len(o.More) == 0 {
		return nil
	}
	return append([]string{o.Upload}, o.More...)
}

func (r *request) recipients() []fax.Recipient {
	if r.to == nil {
		return []fax.Recipient{{Number: r.Number}}
	}
	return r.to
}

// lookupErr returns the reason why the request's names could not be resolved, or nil.
func (r *request) lookupErr() error {
	if r.Lookup == nil {
		return nil
	}
	return r.Lookup.Err
}

// identity returns the fingerprint by which a retry of the request is recognized. It
// excludes profile defaults and address book data, so a retry matches even if they have changed.
func (r *request) identity() *ledger.Request {
	recipients, cover := r.recipients(), r.Cover
	if r.Lookup != nil {
		recipients, cover = nil, r.Lookup.Cover
		for _, number := range r.Lookup.Numbers {
			recipients = append(recipients, fax.Recipient{Number: number})
		}
	}
	var to []string
	for _, one := range recipients {
		to = append(to, strings.Join(strings.Fields(one.Number), ""))
		if r.Cover != nil {
			to = append(to, one.Name, one.Company)
		}
	}
	if cover != nil {
		c := *cover
		c.Zone, cover = 0, &c // the offset changes with daylight saving time
	}
	notBefore, effort := r.NotBefore, fax.Effort{}
	if r.Effort != nil {
		effort = *r.Effort
	}
	if r.Times != "" {
		notBefore, effort.Before = 0, 0
	}
	var except []string
	if r.Defaults != nil {
		except = slices.Sorted(slices.Values(r.Defaults.Except))
	}
	id := &ledger.Request{Key: r.Key, Digest: idempotency.Digest(r.source, to, r.Title, notBefore, r.Times, effort, r.Layout.Or0(), cover, except)}
	if hasJobOptions(r.Order) { // the digests of other requests must match those of earlier releases
		id.Digest = idempotency.Digest(id.Digest, r.Labels, r.SenderID, r.Callback)
	}
	if len(r.Pages) > 0 {
		id.Digest = idempotency.Digest(id.Digest, r.Pages)
	}
	if r.Lookup != nil {
		id.Digest = idempotency.Digest(id.Digest, "names", r.Lookup.Names)
	}
	for _, f := range r.Joined {
		id.Digest = idempotency.Digest(id.Digest, "joined", f.ID)
	}
	if r.Colleague != "" {
		id.Digest = idempotency.Digest(id.Digest, "colleague", r.Colleague)
	}
	if r.Copy {
		id.Digest = idempotency.Digest(id.Digest, "copy")
	}
	if r.ExpectAnswer {
		id.Digest = idempotency.Digest(id.Digest, "answer code")
	}
	if r.Department != "" {
		id.Digest = idempotency.Digest(id.Digest, "department", r.Department)
	}
	if r.CoverOnly {
		id.Digest = idempotency.Digest(id.Digest, "cover only")
	}
	if r.Marked() {
		id.Digest = idempotency.Digest(id.Digest, "marks", r.Original, r.Marks)
		for _, d := range r.documents {
			if d != nil {
				id.Hashes = append(id.Hashes, d.Hash)
			}
		}
	}
	if r.agent != nil && r.Key != "" && r.source == "" {
		id.Digest = idempotency.Digest(id.Digest, "for", fax.Fold(r.For))
	}
	if r.agent != nil {
		id.Agent = r.agent.Born
	}
	if r.source == "" {
		id.Uploads = uploadIDs(r.Order)
	}
	return id
}

func (r *request) command(j fax.Job) ledger.Submit {
	if r.Department != "" && r.Department != fax.Personally {
		j.Departments = []string{r.Department}
	}
	c := ledger.Submit{
		Job:     j,
		Chosen:  r.Department != "",
		Again:   r.Again,
		Tell:    r.Tell,
		Born:    r.account.Born,
		By:      r.caller().By(),
		Request: r.record,
	}
	if r.holdAll {
		c.Job.State = fax.Held
	} else {
		c.NoArea = r.noArea
	}
	if r.Version != "" {
		c.Saw = &ledger.FaxVersion{Fax: cmp.Or(r.Original, r.InReplyTo), Version: r.Version}
	}
	return c
}

// failoverDelay is how long a client may have spent on an earlier try at another node.
const failoverDelay = 15 * time.Minute

// prepare applies the sender's profile and checks the resulting times and priority.
func (s Sending) prepare(ctx context.Context, r *request) (err error) {
	now := submission.InZone(r.at.Time().Local(), r.Defaults)
	limited := r.Defaults != nil || r.source != "" // without Defaults, the protocol has always accepted any later date
	if err := s.applyProfile(ctx, r, now); err != nil {
		return err
	}
	if err := s.applyWholeDocuments(&r.Order); err != nil {
		return err
	}
	var delay time.Duration
	for _, d := range r.documents {
		if d != nil {
			delay += d.Elapsed
		}
	}
	if r.Again {
		delay += failoverDelay
	}
	if err := submission.CheckTimes(r.NotBefore, r.Effort.Deadline(), now, delay); err != nil {
		return err
	}
	if err := submission.CheckHorizon(r.NotBefore, r.Effort.Deadline(), now); err != nil && limited {
		return err
	}
	if err := s.checkJobOptions(r.Order); err != nil {
		return err
	}
	return checkPriority(r.account, r.Effort)
}

// applyWholeDocuments applies the cluster setting whole-documents to a submission.
func (s Sending) applyWholeDocuments(o *fax.Order) error {
	stored, err := s.Ledger.Settings()
	o.Review = o.Review || agreed.WholeDocuments.In(stored)
	return err
}

// withProfile fills in unset options from the sender's profile. The send.* settings apply if
// o.Defaults is set or the administrator has locked them. The cover.* settings apply if there is
// a cover page.
func (s Sending) withProfile(ctx context.Context, a fax.Account, o fax.Order, now time.Time) (fax.Order, error) {
	profiles := s.cfg.Books.Under(s.Person)
	p, err := profiles.ProfileOf(a)
	if err != nil {
		return o, err
	}
	if o, err = submission.ApplyLocks(o, p, now); err != nil {
		return o, err
	}
	if o, err = submission.ApplyDefaults(o, p, now); err != nil {
		return o, err
	}
	if err := s.chooseDepartment(ctx, a, p, &o); err != nil {
		return o, err
	}
	o.Cover = profiles.Cover(a, o.Cover)
	err = s.chooseCoverPage(a.Name, &o)
	return o, err
}

// checkChange validates the new send time and deadline of a job. The send time must precede
// the deadline, even if only one of them changes.
func checkChange(j fax.Job, c fax.JobChange, now time.Time) error {
	var notBefore, deadline fax.Millis // zero unless changed
	if c.NotBefore != nil {
		notBefore = *c.NotBefore
	}
	if c.Effort.Deadline() != j.Effort.Deadline() {
		deadline = c.Effort.Deadline()
	}
	if err := submission.CheckTimes(notBefore, deadline, now, 0); err != nil {
		return err
	}
	if err := submission.CheckHorizon(notBefore, deadline, now); err != nil {
		return err
	}
	switch {
	case notBefore != 0 && (c.Effort == nil || c.Effort.Deadline() != 0) && deadline == 0:
		deadline = j.Effort.Deadline()
	case c.NotBefore == nil && j.Tries == 0: // after an attempt, NotBefore is the time of the retry
		notBefore = j.NotBefore
	}
	return submission.CheckSequence(notBefore, deadline, now)
}
