package ledger

import (
	"fmt"
	"hash/crc32"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits that stop forwarding loops. A job that exceeds one is held, so that its owner decides.
const (
	maxHops = 5 // forwards of one fax inside the cluster

	// A loop through another system is visible only as a series of similar faxes: those with the
	// same sender and page count, forwarded to the same number within an hour per page.
	maxSimilar     = 20
	similarWindow  = fax.Millis(60 * 60 * 1000)
	maxWindowPages = 24
	forwardsKept   = 5 * maxSimilar // per number
)

// forwardHistory lists the latest forwards to one number, oldest first.
type forwardHistory struct {
	Recent []pastForward `msgpack:"r"`
}

type pastForward struct {
	Digest uint32     `msgpack:"d"` // of the sender and page count
	At     fax.Millis `msgpack:"t"`
}

// forwarder returns the stored name of an account, if the account may send forwarded faxes.
func (d *delta) forwarder(account string) (string, error) {
	r := load[accountRecord](d, inAccounts, fax.Fold(account))
	switch {
	case r == nil:
		return "", fax.Errorf(fax.NotFound, "there is no account %.80q to send the forwarded faxes", account)
	case !d.rights(r).Has(fax.MaySend):
		return "", fax.Errorf(fax.Invalid, "the account %s cannot forward faxes; it needs the right %s", r.Account.Name, fax.MaySend)
	}
	return r.Account.Name, nil
}

// forward submits one job with the pages of f for each request. A request that fails is recorded
// and does not affect the received fax.
func (d *delta) forward(f *receivedRecord, requests []fax.Forward, node string, at fax.Millis) {
	if f.Fax.Pages == 0 {
		return
	}
	for _, w := range requests[:min(len(requests), fax.MaxForwards)] {
		if err := d.submitForward(f, w, node, at); err != nil {
			d.record(fax.Activity{At: at, Who: node, Node: node, What: "forward-failed", Object: f.ID,
				Detail: clip(fmt.Sprintf("to %s by rule %s: %s", w.Number, w.Rule, storedText(err)), maxDetail)})
		}
	}
}

func (d *delta) submitForward(f *receivedRecord, w fax.Forward, node string, at fax.Millis) error {
	account, err := d.forwarder(w.Account)
	if !d.saw("forwarder", d.owner(w.Account).prefix(), account) {
		d.conflict(fax.ConflictAccount, f.ID, w.Account).Action = "forward"
		return nil
	}
	if err != nil {
		return err
	}
	// An island and the rest of the cluster must derive the same id.
	id := activity.ForwardID(f.ID, w.Number)
	if d.has(inJobs, id) {
		return nil
	}
	job := fax.Job{ID: id, Owner: account, Number: w.Number, To: w.Number, Title: clip("received "+f.ID+", forwarded by rule "+w.Rule, fax.MaxTitle),
		Fax: f.Fax, Source: f.Fax, Notes: w.Notes, Home: node, Alone: w.Alone, Submitted: at}
	if len(f.Departments) == 1 {
		job.Departments = f.Departments
	}
	if _, err := (Submit{Job: job, By: node, Chosen: d.usesRevision6()}).apply(d); err != nil {
		return err
	}
	queued, err := d.job(id)
	if err != nil {
		return err
	}
	j := *queued
	if origin := load[jobRecord](d, inJobs, f.SentAs); origin != nil {
		j.Trail = origin.Trail
	}
	similar := d.countSimilar(f, w.Number, at)
	switch {
	case w.Hold != "":
		j.Reason = clip(w.Hold, fax.MaxTitle)
	case slices.Contains(j.Trail, w.Number):
		j.Reason = "This fax has already been forwarded to this number."
	case len(j.Trail) >= maxHops:
		j.Reason = fmt.Sprintf("This fax has already been forwarded %d times.", maxHops)
	case similar >= maxSimilar:
		j.Reason = fmt.Sprintf("%d faxes with the same sender and page count were recently forwarded to this number.", similar)
	}
	j.Trail = append(j.Trail[:min(len(j.Trail), maxHops)], w.Number)
	if j.Reason != "" {
		j.State, j.Reason = fax.Held, j.Reason+" It may be in a loop. Resume it to send it, or cancel it."
	} else if d.ruleSuspended(w.Rule) {
		j.State, j.Reason = fax.Held, "The account that saved the forwarding rule is disabled. Resume this fax to send it, or cancel it."
	}
	d.storeJob(queued, &j)
	if j.State == fax.Held {
		d.notifyOwner(&j, fax.EventHeld, node, j.Reason)
	}
	return nil
}

// countSimilar adds f to the history of forwards to number, and returns how many similar faxes
// were forwarded there recently.
func (d *delta) countSimilar(f *receivedRecord, number string, at fax.Millis) (similar int) {
	var h forwardHistory
	if stored := load[forwardHistory](d, inForwards, number); stored != nil {
		h = *stored
	}
	digest := crc32.ChecksumIEEE(fmt.Appendf(nil, "%s\x00%d", sender(f.ReceivedFax), f.Fax.Pages))
	for _, past := range h.Recent {
		if past.Digest == digest && at-past.At < similarWindow*fax.Millis(min(f.Fax.Pages, maxWindowPages)) {
			similar++
		}
	}
	h.Recent = append(h.Recent[max(0, len(h.Recent)+1-forwardsKept):], pastForward{digest, at})
	d.store(inForwards, number, h)
	return similar
}
