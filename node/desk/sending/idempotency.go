package sending

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/sight"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// creator creates the jobs of a prepared request in the ledger, with the id r.ID.
type creator func(r *request) (fax.Job, error)

// submitOnce calls create for a new request, after applying defaults and checks. For a
// retry it returns the existing fax instead. If the idempotency key or id was used for a
// different request, the error is Conflict.
func (s Sending) submitOnce(ctx context.Context, r *request, create creator) (fax.Job, error) {
	if err := fax.CheckKey(r.Key); err != nil {
		return fax.Job{}, err
	}
	r.record = r.identity()
	if r.Key != "" && !s.Alone() {
		// Without a quorum the lookup may miss a fax; then the proposal fails, too.
		_ = s.Cluster.Fresh(ctx)
	}
	prior, id, err := s.lookUp(r)
	if err != nil {
		return fax.Job{}, err
	}
	if err := r.lookupErr(); err != nil && (len(prior.Jobs) == 0 || prior.Request == nil) {
		return fax.Job{}, err
	}
	if len(prior.Jobs) == 0 {
		return s.submitNew(ctx, r, id, create)
	}
	if err := s.checkRetry(r, prior); err != nil {
		return fax.Job{}, err
	}
	// An island accepts the jobs of an order one by one, and may have been interrupted.
	var notes []string
	switch o := prior.Jobs[0].Order; {
	case o == nil:
		return s.withWaits(prior.Jobs[0]), nil
	case len(prior.Jobs) == o.Of:
	case r.Lookup != nil && !s.sameLegs(r, prior):
		notes = append(notes, fmt.Sprintf("only %d of the %d faxes exist; the others were not created again, because the address book has changed", len(prior.Jobs), o.Of))
	case r.to != nil && r.missing == nil:
		if j, err := s.createAs(ctx, r, prior.ID, create); fax.KindOf(err) != fax.Conflict { // Conflict: the others were deleted
			return j, err
		}
	}
	_, _, duplicates, _ := s.legs(r.to) // the numbers were checked the first time
	return sight.Of(s.Office, r.account).ShowOrder(prior.Jobs, slices.Concat(notes, duplicates, prior.Jobs[0].Notes)), nil
}

// sameLegs reports whether r has as many recipients as the earlier order, and each existing job of
// that order is at its position among them. Otherwise completing the order could skip a
// recipient or send to one twice.
func (s Sending) sameLegs(r *request, prior ledger.Submission) bool {
	_, legs, _, err := s.legs(r.to)
	if err != nil || len(legs) != prior.Jobs[0].Order.Of {
		return false
	}
	byJob := map[string]ledger.Leg{}
	for i, l := range legs {
		byJob[fax.JobID(prior.ID, i)] = l
	}
	return !slices.ContainsFunc(prior.Jobs, func(j fax.Job) bool { return byJob[j.ID].Number != j.Number })
}

// lookUp returns the earlier submission that has the request's idempotency key or id. If there
// is none, it returns the id to give the new fax.
func (s Sending) lookUp(r *request) (prior ledger.Submission, newID string, err error) {
	if r.Key == "" {
		prior, err = s.Ledger.Submission(r.account.Name, r.ID, "")
		return prior, r.ID, err
	}
	candidates := idempotency.For(r.caller(), r.Key)
	for _, candidate := range candidates.All() {
		prior, err = s.Ledger.Submission(r.caller().Name, candidate, r.Key)
		if fax.KindOf(err) == fax.Exists && r.agent != nil && candidate != candidates.Literal { // a tombstone names only the sender
			prior, err = s.Ledger.Submission(r.account.Name, candidate, r.Key)
		}
		switch {
		case fax.KindOf(err) == fax.Exists:
		case err != nil || len(prior.Jobs) > 0:
			return prior, "", err
		case candidate == candidates.Literal && r.agent == nil: // the sender may use the same key
			return ledger.Submission{}, candidates.Literal, nil
		}
	}
	return ledger.Submission{}, candidates.Derived, nil
}

// submitNew creates a fax with the given id. If r has an idempotency key, it falls back to an
// id derived from the key when the given id is taken, or when the node has no quorum and
// r.AllowDuplicate is set.
func (s Sending) submitNew(ctx context.Context, r *request, id string, create creator) (fax.Job, error) {
	j, err := s.createAs(ctx, r, id, create)
	if r.Key == "" {
		return j, err
	}
	candidates := idempotency.For(r.caller(), r.Key)
	if fax.KindOf(err) == fax.Exists && id == candidates.Literal { // another account or key won the race
		j, err = s.createAs(ctx, r, candidates.Derived, create)
	}
	switch {
	case fax.KindOf(err) != fax.Apart:
		return j, err
	case r.AllowDuplicate:
		return s.createAs(ctx, r, candidates.Island, create)
	case s.canWaitForQuorum(ctx, r):
		deferred, record := *r, *r.record
		record.Fallback = &ledger.Fallback{Derived: candidates.Derived, Unique: ids.New(time.Now())}
		deferred.record = &record
		return s.createAs(ctx, &deferred, id, create)
	case s.cfg.InDoubt != nil && slices.ContainsFunc(candidates.All(), s.cfg.InDoubt):
		return fax.Job{}, fax.Errorf(fax.Unavailable, "no response from the leader; the fax may have been accepted; "+
			"repeat the request with the same key, later or at another node")
	}
	return fax.Job{}, fax.Errorf(fax.Apart, "node %s has no quorum and cannot check whether the idempotency key was used at another node; "+
		"retry with the same key at another node or later, or accept that the fax may arrive twice (allow_duplicate, --allow-duplicate)", s.Node)
}

// minDeferral is how far ahead a fax must be scheduled for an island to queue it. The
// caller of an earlier one is better served by an error and another node.
const minDeferral = time.Hour

// canWaitForQuorum reports whether r is scheduled late enough for a node without quorum to
// queue it. The fax is dialled only after the node has rejoined and checked the idempotency
// key.
func (s Sending) canWaitForQuorum(ctx context.Context, r *request) bool {
	prepared := *r
	return r.to == nil && r.source == "" &&
		s.prepare(ctx, &prepared) == nil && prepared.NotBefore.Time().Sub(r.at.Time()) >= minDeferral
}

// createAs creates the jobs of r under the given id. A node without quorum cannot check
// idempotency keys, so it refuses a request that has one with fax.Apart. The exceptions are:
//   - a request that no other node can have: one from an exclusive gateway, or a resend, which
//     the ledger allows only for a fax that the other nodes lack
//   - a fax that submitNew defers until the node rejoins
//   - a request that allows duplicates, to which submitNew gives the id idempotency.IDs.Island
func (s Sending) createAs(ctx context.Context, r *request, id string, create creator) (fax.Job, error) {
	prepared, deferred := *r, r.record.Fallback != nil
	prepared.ID = id
	if r.Key != "" {
		alone := s.Exclusive || r.source != "" || r.AllowDuplicate && id == idempotency.For(r.caller(), r.Key).Island
		prepared.Tell, prepared.Asked = !alone && !deferred, nil
	}
	if err := s.prepare(ctx, &prepared); err != nil {
		return fax.Job{}, err
	}
	if r.Key != "" {
		prepared.Again = deferred // with Again, an island queues the fax and does not dial it
	}
	j, err := create(&prepared)
	if err != nil || j.Submitted == r.at && j.Home == s.Node {
		return j, err
	}
	// A concurrent request has won. The ledger compares the two, except on an island.
	if prior, err := s.Ledger.Submission(r.account.Name, id, r.Key); err == nil && len(prior.Jobs) > 0 {
		if err := s.checkRetry(r, prior); err != nil {
			return fax.Job{}, err
		}
	}
	return j, nil
}

// checkRetry returns an error unless r repeats the given earlier submission. Documents are
// compared by content, or by upload id if the upload no longer exists.
func (s Sending) checkRetry(r *request, prior ledger.Submission) error {
	if r.Key == "" && r.Defaults == nil && r.missing != nil {
		return nil // older clients ask for the result of an order by its id alone
	}
	different := ledger.ErrDifferentRequest(prior.ID)
	if prior.Request == nil && !s.resembles(r, prior.Jobs) || prior.Request != nil && prior.Request.Digest != r.record.Digest {
		return different
	}
	if r.source != "" || uploadIDs(r.Order) == nil {
		return nil
	}
	sources, uploads := prior.Jobs[0].Sources(), uploadIDs(r.Order)
	if r.Marked() && prior.Request != nil {
		sources = nil
		for _, hash := range prior.Request.Hashes {
			sources = append(sources, fax.Document{Hash: hash})
		}
	}
	if len(sources) != len(r.documents) {
		return different
	}
	var unknown error
	for i, d := range r.documents {
		switch {
		case d != nil && d.Hash != sources[i].Hash:
			return different
		case d == nil && prior.Request != nil && slices.Index(prior.Request.Uploads, uploads[i]) != slices.Index(uploads, uploads[i]):
			unknown = r.missing
		}
	}
	return unknown
}

// resembles reports whether the jobs could have come from r. It is the fallback for jobs that an
// older release stored without their request.
func (s Sending) resembles(r *request, jobs []fax.Job) bool {
	first := jobs[0]
	if r.source != "" {
		if old, err := s.pagesOf(r.account, r.source); err == nil && len(r.Pages) == 0 && old.Source.Hash != first.Source.Hash {
			return false
		}
	} else if r.Title != first.Title || r.Layout.Or0().Pages != first.Layout.Or0().Pages {
		return false
	}
	if r.NotBefore != 0 && r.Times == "" && first.Tries == 0 && r.NotBefore != first.NotBefore {
		return false
	}
	if r.Number == "" { // a resend to the original numbers
		return true
	}
	_, legs, _, err := s.legs(r.recipients())
	if err != nil || first.Order == nil && len(legs) != 1 || first.Order != nil && len(legs) != first.Order.Of {
		return false
	}
	return !slices.ContainsFunc(jobs, func(j fax.Job) bool {
		return !slices.ContainsFunc(legs, func(l ledger.Leg) bool { return l.Number == j.Number || l.To == j.To })
	})
}
