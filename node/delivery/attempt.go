package delivery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// recordRetry is the delay before retrying to record a final outcome.
const recordRetry = 15 * time.Second

type result struct {
	ledger.Delivery
	try      retryState
	receiver receiver
}

// seriesTime is how long a series may start deliveries. It bounds the wait of an event that is not
// in the series, such as a test or the next event of a fax.
const seriesTime = 200 * time.Millisecond

// attemptSeries makes deliveries to one receiver, one after the other, until one fails. Their outcomes are
// recorded meanwhile, so that they share commits. It returns a result for each attempt, and at least one.
func (r *Runner) attemptSeries(ctx context.Context, k Kind, series []choice, to receiver) []result {
	results := make([]result, len(series))
	var recording sync.WaitGroup
	defer recording.Wait()
	begun := time.Now()
	for i, c := range series {
		if i > 0 && r.cfg.Current != nil && !r.cfg.Current(c.Delivery) {
			return results[:i]
		}
		started := time.Now()
		response, fault := r.attempt(ctx, k, c, to)
		recording.Go(func() { results[i] = r.conclude(ctx, k, c, to, started, response, fault) })
		if fault != nil || ctx.Err() != nil || time.Since(begun) >= seriesTime {
			return results[:i+1]
		}
	}
	return results
}

func (r *Runner) attempt(ctx context.Context, k Kind, c choice, to receiver) (response string, fault error) {
	switch {
	case c.try.response != "":
		return c.try.response, nil
	case !k.serves(c.Target()):
		return "", Permanent(fmt.Errorf("node %s is not configured to deliver to %s %s", r.cfg.Node, c.Kind, c.To()))
	case c.giveUp:
		return "", to.fault
	case c.Destination.Name != "":
		return r.forward(ctx, k, c.Delivery)
	}
	return r.deliverOnce(ctx, k, c.Delivery)
}

// conclude records the outcome of an attempt, and offers a failed delivery to other nodes.
func (r *Runner) conclude(ctx context.Context, k Kind, c choice, to receiver, started time.Time, response string, fault error) result {
	log := r.cfg.Log.With("kind", c.Kind, "to", c.To(), "fax", c.Fax())
	o, t := ledger.Outcome{Text: response}, c.try
	if ctx.Err() != nil {
		return result{c.Delivery, t, to}
	}
	t.alone = t.alone && !concernsAll(fault)
	after := k.receiverAfter(to, t, fault, time.Now())
	if c.giveUp || t.response != "" || fault != nil && to.failed > 0 && c.test() { // no new information about the receiver
		after = to
	}
	var move ledger.MoveDeliveries
	logged := any(fault)
	refusal, refused := errors.AsType[paperRefusal](fault)
	if refused {
		logged = refusal.code
	}
	if fault == nil {
		t.response = o.Text // prevents a repeat even if the marker could not be written
		o.Tries = t.failed + 1
	} else if o, t = k.failed(c, t, fault, time.Now()); o.Failed {
		log.Error("delivery failed and will not be retried", "err", logged)
	} else if refused {
		log.Warn("delivery refused like the ones before; will retry", "err", logged)
	} else {
		log.Warn("delivery failed; will retry", "err", logged)
		if move = r.planMove(ctx, c, fault, time.Since(started)); slices.Contains(move.IDs, c.Event.ID) {
			o.Tries-- // the next node continues this attempt
		}
	}
	if k.annotate != nil {
		t.unsure = fault != nil && (t.unsure || errors.As(fault, &serverError{}) || r.mayHaveMade(c.Delivery))
		k.annotate(&o, c.Delivery, fault, t.unsure)
	}
	o.Node, o.At = r.cfg.Node, fax.At(time.Now())
	t = r.record(ctx, c.Delivery, o, t)
	if len(move.IDs) > 0 {
		after = r.passOn(ctx, move, after, fault)
	}
	return result{c.Delivery, t, after}
}

// record writes a delivery attempt's outcome to the ledger and returns t, updated. If the
// delivery is finished but the write fails, it schedules another write.
func (r *Runner) record(ctx context.Context, d ledger.Delivery, o ledger.Outcome, t retryState) retryState {
	command := d.Noted(o)
	if command == nil {
		return t
	}
	got, err := r.cfg.Cluster.Propose(ctx, command)
	if err == nil && got.Err != nil {
		err = got.Err
	}
	switch {
	case err != nil && o.Next == 0:
		t.next = time.Now().Add(recordRetry)
		fallthrough
	case err != nil:
		r.cfg.Log.Warn("cannot record the outcome of a delivery in the ledger yet", "kind", d.Kind, "fax", d.Fax(), "err", err)
	default:
		t.recorded = o.Next == 0
	}
	return t
}

// newAttempt returns an Attempt without its Begin function.
func (r *Runner) newAttempt(ctx context.Context, d ledger.Delivery) Attempt {
	return Attempt{
		Delivery: d,
		Received: func() (fax.ReceivedFax, error) { return r.cfg.Faxes.Received(d.Fax()) },
		Job:      r.jobOf(d),
		Filings:  r.filingsOf(d),
		Disclose: func() error { return r.disclose(d) },
		Unseal:   r.cfg.Unseal,
		Text:     r.textOf(ctx, d),
		WritePDF: func(w io.Writer) error {
			if err := r.disclose(d); err != nil {
				return err
			}
			return r.cfg.Cluster.WritePDF(ctx, ledger.Print{Fax: d.Fax(), Department: d.Target().Department}, w)
		},
		WriteTIFF: func(w io.Writer) error {
			if err := r.disclose(d); err != nil {
				return err
			}
			return r.cfg.Faxes.WriteTIFF(ctx, d.Fax(), w)
		},
	}
}

func (r *Runner) disclose(d ledger.Delivery) error {
	if r.cfg.Disclose == nil || d.Fax() == "" || d.Event.Event.Kind == fax.EventTest {
		return nil
	}
	return r.cfg.Disclose(d)
}

func (r *Runner) textOf(ctx context.Context, d ledger.Delivery) func() fax.FaxText {
	if r.cfg.Text == nil {
		return nil
	}
	return func() fax.FaxText { return r.cfg.Text(ctx, d.Fax()) }
}

func (r *Runner) jobOf(d ledger.Delivery) func() (fax.Job, error) {
	if r.cfg.Job == nil {
		return nil
	}
	return func() (fax.Job, error) { return r.cfg.Job(d.Fax()) }
}

func (r *Runner) filingsOf(d ledger.Delivery) func() ([]fax.Filing, error) {
	if r.cfg.Filings == nil {
		return nil
	}
	return func() ([]fax.Filing, error) { return r.cfg.Filings(d.Fax()) }
}

// deliverOnce performs a delivery, unless a marker file shows that it already succeeded.
func (r *Runner) deliverOnce(ctx context.Context, k Kind, d ledger.Delivery) (response string, err error) {
	if response, ok := r.wasDone(d); ok { // done, but not recorded in the ledger
		return response, nil
	}
	if d.Kind == fax.KindWebhook { // it gets no pages, but titles, labels and comments
		if err := r.disclose(d); err != nil {
			return "", err
		}
	}
	unsure, marked := r.wasBegun(d), false
	a := r.newAttempt(ctx, d)
	a.Begin = func() error {
		if err := durable.WriteFile(r.markerPath(d)+begun, nil, 0o600); err != nil {
			return fmt.Errorf("cannot write the file that marks a delivery as started: %w", err)
		}
		marked = true
		return nil
	}
	response, err = k.Deliver(ctx, a)
	if errors.As(err, &uncertain{}) {
		err = errors.Join(err, durable.WriteFile(r.markerPath(d)+doubtful, nil, 0o600))
	}
	switch {
	case err != nil && ctx.Err() != nil: // the outcome is unknown
		return "", ctx.Err()
	case err != nil && marked && !unsure: // the marker of an earlier attempt stays
		return "", errors.Join(err, os.Remove(r.markerPath(d)+begun))
	case err != nil:
		return "", err
	}
	switch response = cmp.Or(response, "delivered"); {
	case unsure:
		response = "possible duplicate, because the server stopped during an earlier attempt: " + response
	case marked && d.Event.TakenFrom != "":
		response = "possible duplicate, because node " + d.Event.TakenFrom + " was lost before it reported an outcome: " + response
	}
	if marked {
		r.markDone(d, response)
	}
	r.cfg.Log.Info("delivered", "kind", d.Kind, "to", d.To(), "fax", d.Fax(), "said", response)
	return response, nil
}
