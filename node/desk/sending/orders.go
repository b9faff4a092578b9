package sending

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
)

// SubmitOrder submits a fax to several numbers; see SubmitTold. It atomically creates one job
// per number and returns a summary of the jobs (fax.OrderOf). A number that is listed twice
// gets one fax, with a note if it was written in two ways.
func (s Sending) SubmitOrder(ctx context.Context, o fax.Order, recipients []fax.Recipient, progress func(done, of int)) (fax.Job, error) {
	if len(recipients) == 0 || len(recipients) > fax.MaxOrder {
		return fax.Job{}, fax.Errorf(fax.Invalid, "a fax can be sent to 1 to %d numbers at once, not %d; split the list of numbers", fax.MaxOrder, len(recipients))
	}
	o.Number = recipients[0].Number
	return s.submit(ctx, o, recipients, func(r *request) (fax.Job, error) { return s.createOrder(ctx, r, progress) })
}

func (s Sending) createOrder(ctx context.Context, r *request, progress func(done, of int)) (fax.Job, error) {
	open, err := s.applyChoices(ctx, r)
	if err != nil {
		return fax.Job{}, err
	}
	to, legs, notes, err := s.legs(r.to)
	if err != nil {
		return fax.Job{}, err
	}
	goals := make([]fax.Job, len(legs))
	for i, l := range legs {
		goals[i] = fax.Job{Number: l.Number, To: l.To, Site: l.Site}
	}
	a := r.account
	warnings, err := s.maySend(ctx, a, r.Order, goals)
	if err != nil {
		return fax.Job{}, err
	}
	if r.missing != nil {
		return fax.Job{}, r.missing
	}
	notes = slices.Concat(notes, open, warnings)
	c := ledger.SubmitOrder{To: legs, Submit: r.command(fax.Job{
		ID: r.ID, Owner: a.Name, Title: r.Title, State: fax.Queued, Submitted: r.at, Updated: r.at, Home: s.Node,
		Labels: r.Labels, SenderID: r.SenderID, Callback: r.Callback, AnswerCode: newAnswerCode(r.ExpectAnswer),
		Asked: r.Asked, Layout: r.Layout, Effort: r.Effort, Order: &fax.Joined{Order: r.ID, Of: len(legs), Each: s.cfg.Books.Under(s.Person).WantsEach(a)}})}
	store := func(docs []*uploads.Document, o fax.Order) error { return s.storeOrder(ctx, docs, o, to, &c, progress) }
	if err = s.storePages(ctx, r, &c.Submit.Job, store); err == nil {
		notes = append(notes, c.Submit.Job.Notes...)
		c.Submit.Job.NotBefore = sendTime(r.Order, s.dispatchTime())
		r.record.Cover = describeCover(r.Order, c.Submit.Job, to)
		err = s.proposeOrder(ctx, c)
	}
	s.finishUploads(r, err)
	if err != nil {
		return fax.Job{}, err
	}
	s.Log.Info("submitted", "account", a.Name, "order", r.ID, "numbers", len(legs), "pages", c.Submit.Job.Fax.Pages)
	return s.showAccepted(a, c, notes)
}

// showAccepted summarizes a committed order. If the local ledger lags behind, the jobs come from the command.
func (s Sending) showAccepted(a fax.Account, c ledger.SubmitOrder, notes []string) (fax.Job, error) {
	jobs, err := sight.Of(s.Office, a).OwnOrder(c.Submit.Job.ID)
	if fax.KindOf(err) == fax.Exists {
		return fax.Job{}, err
	}
	if len(jobs) == 0 {
		for i := range c.To {
			one, _ := c.Alone(i) // the leader has checked it
			jobs = append(jobs, one.Job)
		}
	}
	return sight.Of(s.Office, a).ShowOrder(jobs, notes), nil
}

// legs removes duplicate recipients. It returns the remaining ones, their parsed numbers, and
// notes about the duplicates. The error lists all numbers that cannot be dialled.
func (s Sending) legs(recipients []fax.Recipient) (unique []fax.Recipient, legs []ledger.Leg, notes []string, err error) {
	type goal struct{ called, site string }
	first := map[goal]string{}
	var wrong []string
	for _, r := range recipients {
		var j fax.Job
		if err := s.Number(&j, r.Number); err != nil {
			wrong = append(wrong, err.Error())
			continue
		}
		at := goal{j.Called(), j.Site}
		if before, twice := first[at]; twice {
			if before != r.Number {
				notes = append(notes, fmt.Sprintf("%s and %s are the same number: one fax is sent", fax.RedactNumber(before), fax.RedactNumber(r.Number)))
			}
			continue
		}
		first[at], unique = r.Number, append(unique, r)
		legs = append(legs, ledger.Leg{Number: j.Number, To: j.To, Site: j.Site})
	}
	if most := 20; len(wrong) > most {
		wrong = append(wrong[:most], fmt.Sprintf("and %d more", len(wrong)-most))
	}
	if len(wrong) > 0 {
		err = fax.Errorf(fax.Invalid, "nothing was sent, because some numbers cannot be called. %s", strings.Join(wrong, "; "))
	}
	if most := fax.MaxJobNotes / 2; len(notes) > most {
		notes = append(notes[:most-1], fmt.Sprintf("%d more numbers were listed twice: one fax is sent to each", len(notes)-most+1))
	}
	return unique, legs, notes, err
}

// storeOrder stores the documents and converted pages of a fax to several numbers. Without a
// cover page, all jobs share one copy of the pages.
func (s Sending) storeOrder(ctx context.Context, docs []*uploads.Document, o fax.Order, recipients []fax.Recipient, c *ledger.SubmitOrder, progress func(done, of int)) error {
	covered := func(i int) fax.Order {
		one := o
		one.ID, one.Number = fax.JobID(o.ID, i), recipients[i].Number
		if o.Cover != nil {
			cover := *o.Cover
			if cover.ToName == "" && cover.ToCompany == "" {
				cover.ToName, cover.ToCompany = recipients[i].Name, recipients[i].Company
			}
			one.Cover = &cover
		}
		return one
	}
	j := &c.Submit.Job
	err := s.cfg.Pages.Store(ctx, docs, covered(0), j, progress)
	var failed *pages.Unmade
	if errors.As(err, &failed) {
		return fax.Errorf(fax.Invalid, "nothing was sent, because the document could not be converted: %v", failed)
	}
	if err != nil {
		return err
	}
	if o.Cover == nil {
		return nil
	}
	own := make([]fax.Job, len(recipients)-1)
	var mu sync.Mutex
	made := 1
	err = runParallel(ctx, len(own), func(ctx context.Context, i int) error {
		defer func() {
			mu.Lock()
			defer mu.Unlock()
			made++
			if progress != nil && j.Order.Large() {
				progress(made, len(recipients))
			}
		}()
		own[i] = *j
		return s.cfg.Pages.Make(ctx, docs, covered(i+1), &own[i], nil)
	})
	for i := range own {
		c.Faxes = append(c.Faxes, own[i].Fax)
		c.To[i+1].Fax, j.Copies = len(c.Faxes), min(j.Copies, own[i].Copies)
	}
	return err
}

// maxParallelCovers is the number of cover pages of an order that are created concurrently.
// The work mostly waits for disks and other nodes.
const maxParallelCovers = 8

// runParallel calls fn for each i from 0 to n-1, at most maxParallelCovers at a time, and
// stops at the first error.
func runParallel(ctx context.Context, n int, fn func(ctx context.Context, i int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	next := make(chan int)
	var working sync.WaitGroup
	for range min(n, maxParallelCovers) {
		working.Go(func() {
			for i := range next {
				if err := fn(ctx, i); err != nil {
					cancel(err)
				}
			}
		})
	}
	for i := 0; i < n && ctx.Err() == nil; i++ {
		next <- i
	}
	close(next)
	working.Wait()
	return context.Cause(ctx)
}

// proposeOrder adds all jobs of c to the ledger atomically. A node without quorum adds them
// one by one, like single faxes.
func (s Sending) proposeOrder(ctx context.Context, c ledger.SubmitOrder) error {
	if !s.Alone() {
		err := s.commitOrder(ctx, c)
		if err == nil || !s.Alone() || fax.KindOf(err) != fax.Unavailable {
			return err
		}
	}
	for i := range c.To {
		one, err := c.Alone(i)
		if err == nil && c.To[i].Again != "" {
			_, err = s.Propose(ctx, ledger.Resend{Of: c.To[i].Again, Submit: one, Track: c.Track, Duplicate: c.Duplicate})
		} else if err == nil {
			_, err = s.Propose(ctx, one)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
