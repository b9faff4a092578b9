package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Sending manages outgoing faxes.
type Sending interface {
	// BeginUpload starts an upload, or resumes one that the desk has part of. It rejects a
	// size over the limit.
	BeginUpload(ctx context.Context, w fax.Upload) (Upload, error)
	// SubmitTold submits a fax. If told is not nil, it is called with the number of pages
	// converted and the total.
	SubmitTold(ctx context.Context, o fax.Order, told func(done, of int)) (fax.Job, error)
	// SubmitOrder is like SubmitTold for several recipients.
	SubmitOrder(ctx context.Context, o fax.Order, to []fax.Recipient, told func(done, of int)) (fax.Job, error)
	Jobs(ctx context.Context, f fax.JobFilter) ([]fax.Job, error)
	Job(ctx context.Context, id string) (fax.Job, error)
	Direct(ctx context.Context, id string, to fax.State) (fax.Job, error)
	// Resend submits a new fax with the pages of an existing one. ChangeJob edits a waiting
	// job.
	Resend(ctx context.Context, id string, o fax.Order) (fax.Job, error)
	// Doubts returns warnings about sending to the given numbers, as typed.
	Doubts(ctx context.Context, numbers []string) ([]fax.Doubt, error)
	ChangeJob(ctx context.Context, id string, c fax.JobChange) (fax.Job, error)
	SendAnyway(ctx context.Context, id string) (fax.Job, error)
}

// faxCommands are the commands for outgoing faxes and documents.
var faxCommands = []entry{
	entry{wire.AskUpload.Name, command{run: upload, transfer: true}},
	entry{wire.AskFetch.Name, command{run: fetch, transfer: true}},
	entry{wire.AskFetchPDF.Name, command{run: fetchPDF, transfer: true}},
	entry{wire.AskReceipt.Name, command{run: receipt, transfer: true}},
	entry{wire.AskPreviewMarks.Name, command{run: previewMarks, transfer: true}},
	entry{wire.AskSubmit.Name, command{run: submit}},
	entry{wire.AskSubmitOrder.Name, command{run: submitOrder, slow: true}},
	list(wire.AskJobs, func(ctx context.Context, v fullVisit, q *wire.Jobs) ([]fax.Job, error) { return v.Jobs(ctx, q.Filter) }),
	unary(wire.AskJob, func(ctx context.Context, v fullVisit, q *wire.ByID) (wire.Job, error) { return job(v.Job(ctx, q.ID)) }),
	unary(wire.AskDirect, direct),
	unary(wire.AskResend, func(ctx context.Context, v fullVisit, q *wire.Resend) (wire.Job, error) {
		return job(v.Resend(ctx, q.Fax, q.Order))
	}),
	action(wire.AskSetSignature, func(ctx context.Context, v fullVisit, q *wire.SetSignature) error {
		return v.SetSignature(ctx, q.Upload)
	}),
	unary(wire.AskSignature, func(ctx context.Context, v fullVisit, _ *wire.Done) (wire.Signature, error) {
		image, err := v.Signature(ctx)
		return wire.Signature{PNG: image}, err
	}),
	unary(wire.AskChangeJob, func(ctx context.Context, v fullVisit, q *wire.ChangeJob) (wire.Job, error) {
		return job(v.ChangeJob(ctx, q.Job, q.Change))
	}),
	unary(wire.AskResolve, resolve),
	unary(wire.AskInCountry, inCountry),
	unary(wire.AskDoubts, func(ctx context.Context, v fullVisit, q *wire.Numbers) (a wire.Doubts, err error) {
		a.Doubts, err = v.Doubts(ctx, q.Numbers)
		return a, err
	}),
}

func job(j fax.Job, err error) (wire.Job, error) { return wire.Job{Job: j}, err }

func direct(ctx context.Context, v fullVisit, q *wire.Direct) (wire.Job, error) {
	if q.Anyway && q.To == fax.Queued {
		return job(v.SendAnyway(ctx, q.ID))
	}
	return job(v.Direct(ctx, q.ID, q.To))
}
