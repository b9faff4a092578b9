package clientlib

import (
	"context"
	"crypto/rand"
	"encoding/base32"
	"encoding/binary"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// NewID returns a new time-ordered ID: a 48-bit millisecond timestamp and 80 random bits,
// in lower-case base32.
func NewID() string {
	var b [16]byte
	binary.BigEndian.PutUint64(b[:], uint64(time.Now().UnixMilli())<<16)
	_, _ = rand.Read(b[6:]) // never fails
	return strings.ToLower(base32.HexEncoding.WithPadding(base32.NoPadding).EncodeToString(b[:]))
}

// Submit uploads a document of size bytes (-1 if unknown) and queues it for sending. It
// sets order.Upload, and order.ID if empty. progress, if not nil, is called with the number
// of bytes the node has received. Submit returns once the job and document are durable.
//
// If the connection is lost, Submit resumes the upload and retries without creating a
// second job. If the reader cannot seek, this works only once the upload is complete. Data
// that the account has already uploaded to the node is not sent again.
//
// If the node reports that it has no quorum, Submit asks it to send the fax anyway. If that
// response is lost, other nodes hold the job until they learn the outcome. After an
// *Unanswered error, resubmit only with Unanswered.Order. An order with an idempotency Key
// can always be resubmitted as is.
func (c *Client) Submit(ctx context.Context, order fax.Order, document io.Reader, size int64, progress func(sent int64)) (fax.Job, error) {
	p := Progress{}
	if progress != nil {
		p.Sent = func(_ int, size int64) { progress(size) }
	}
	return c.SubmitAll(ctx, order, []Document{{document, size}}, p)
}

// Document is one of the documents in a fax.
type Document struct {
	Content io.Reader
	Size    int64 // in bytes; -1 if unknown
}

// Progress holds optional callbacks that report the progress of a submission.
type Progress struct {
	Sent      func(document int, octets int64) // bytes received by the node; documents count from 0
	Converted func(done, of int)               // pages converted in one document
	// Asking is called before a node without quorum is asked to send the fax; an error prevents that.
	// A program that resubmits after its own crash stores node, and then passes it in Order.Asked.
	Asking func(node string) error
}

// SubmitAll uploads several documents and queues them, in sequence, as one fax with the
// options in order. It sets order.More. Retries work as in Submit. With order.CoverOnly
// or order.Original, documents must be empty.
func (c *Client) SubmitAll(ctx context.Context, order fax.Order, documents []Document, progress Progress) (fax.Job, error) {
	return c.submit(ctx, order, nil, documents, progress)
}

func (c *Client) submit(ctx context.Context, order fax.Order, to []fax.Recipient, documents []Document, progress Progress) (fax.Job, error) {
	switch {
	case order.CoverOnly && len(documents) > 0:
		return fax.Job{}, fax.Errorf(fax.Invalid, "a fax that is only a cover page cannot have documents")
	case order.Original != "" && len(documents) > 0:
		return fax.Job{}, fax.Errorf(fax.Invalid, "a marked copy of a fax cannot have further documents")
	case !order.CoverOnly && order.Original == "" && len(documents) == 0, len(documents) > fax.MaxDocuments:
		return fax.Job{}, fax.Errorf(fax.Invalid, "a fax needs 1 to %d documents, got %d", fax.MaxDocuments, len(documents))
	}
	if order.ID == "" {
		order.ID = NewID()
	}
	var err error
	if order.Number, err = fax.ReadNumber(order.Number); err != nil {
		return fax.Job{}, err
	}
	if progress.Sent == nil {
		progress.Sent = func(int, int64) {}
	}
	order.Upload, order.More = "", nil
	s := submitter{client: c, order: order, to: to, progress: progress, seekable: true}
	for _, d := range documents {
		if d.Size > wire.MaxDocument {
			return fax.Job{}, tooLarge(d.Size)
		}
		src, err := newSource(d.Content, d.Size)
		if err != nil {
			return fax.Job{}, err
		}
		// A node keeps one resumable upload of a document, and a submission consumes it.
		if first, taken := c.submitting.LoadOrStore(string(src.sum), &s); taken {
			src.separate = first != &s
		} else {
			defer c.submitting.Delete(string(src.sum))
		}
		s.sources, s.seekable = append(s.sources, src), s.seekable && src.sum != nil
	}
	for try := 0; ; try++ {
		err = c.do(ctx, retryable, func(cn *conn) error { return s.attempt(ctx, cn) })
		// Another client of the account may have submitted the same document and consumed
		// the upload.
		if fax.KindOf(err) != fax.NotFound || !s.seekable || try == maxRetries {
			break
		}
	}
	if err != nil && s.submitted && s.order.Again {
		s.order.Upload, s.order.More, s.order.Tell = "", nil, false
		err = &Unanswered{Order: s.order, err: err}
	}
	return s.answer.Job, err
}

func tooLarge(size int64) error {
	return fax.Errorf(fax.TooLarge, "the document has %d bytes or more, but the limit is %d bytes; split it into several faxes", size, wire.MaxDocument)
}

type submitter struct {
	client    *Client
	order     fax.Order
	to        []fax.Recipient // set for an order to several numbers
	sources   []*source
	seekable  bool // all sources can be reread
	progress  Progress
	begun     bool // reading of the sources has started
	submitted bool // a node may have received the order
	answer    wire.Job
}

// adapt fills the empty options of o from the user's profile if the node is too old to do that
// itself. It fails, before any upload, if the node is too old for an option of o.
func (cn *conn) adapt(ctx context.Context, o fax.Order) (fax.Order, error) {
	if err := cn.checkFeatures(&wire.Submit{Order: o}); err != nil || o.Defaults == nil || cn.submissions.Load() {
		return o, err
	}
	var profile fax.Profile
	var part wire.Profile
	err := cn.askAll(ctx, wire.AskProfile.Name, &wire.Done{}, &part, func() error {
		profile, part = append(profile, part.Settings...), wire.Profile{}
		return nil
	})
	if err != nil && fax.KindOf(err) != fax.Unsupported { // still older nodes have no profiles
		return o, err
	}
	now := time.Now()
	if o, err = submission.ApplyDefaults(o, profile, now); err != nil {
		return o, err
	}
	return o, submission.CheckSequence(o.NotBefore, o.Effort.Deadline(), now)
}

func (s *submitter) attempt(ctx context.Context, cn *conn) (err error) {
	numbers := []string{s.order.Number}
	for _, r := range s.to {
		numbers = append(numbers, r.Number)
	}
	if err := cn.checkSite(numbers...); err != nil {
		return err
	}
	if s.order, err = cn.adapt(ctx, s.order); err != nil {
		return err
	}
	if s.begun && !s.seekable && s.order.Upload == "" {
		return fax.Errorf(fax.Unavailable, "connection lost during the upload, and the document cannot be read twice; submit it again")
	}
	if len(s.sources) > 0 && (!s.begun || s.seekable) {
		s.begun, s.order.Upload, s.order.More = true, "", nil
		var ids []string
		for i, src := range s.sources {
			id, err := cn.upload(ctx, src, s.client.instanceID, func(sent int64) { s.progress.Sent(i, sent) })
			if err != nil {
				return err
			}
			ids = append(ids, id)
		}
		s.order.Upload, s.order.More = ids[0], ids[1:]
		if len(s.order.More) == 0 {
			s.order.More = nil
		}
	}
	s.submitted = true
	s.order, err = submitToNode(s.order, cn.node, s.progress.Asking, func(o fax.Order) (err error) {
		command, q := wire.AskSubmit.Name, wire.Message(&wire.Submit{Order: o, Progress: s.progress.Converted != nil})
		if s.to != nil {
			command = wire.AskSubmitOrder.Name
			if q, err = s.orderRequest(ctx, cn, o); err != nil {
				return err
			}
		}
		return cn.askAll(ctx, command, q, &s.answer, func() error {
			if j := s.answer.Job; j.State == fax.Converting && s.progress.Converted != nil {
				s.progress.Converted(j.Confirmed, j.Fax.Pages)
				s.answer = wire.Job{}
			}
			return nil
		})
	})
	return err
}

// submitToNode submits a fax by calling send. On failure, next is the request to retry with.
//
// If the node reports that it has no quorum, submitToNode asks it to send the fax anyway. If the
// response to that is lost, the node may be sending the fax. It is then added to next.Asked, so
// that other nodes put the fax on hold instead of sending a duplicate.
func submitToNode(order fax.Order, node string, asking func(string) error, send func(fax.Order) error) (next fax.Order, err error) {
	order.Tell = true
	if err = send(order); err == nil {
		return order, nil
	}
	next = order
	if refused(err) || order.Key != "" && fax.KindOf(err) == fax.Apart { // only AllowDuplicate overrides this
		return next, err
	}
	if fax.KindOf(err) == fax.Apart {
		if asking != nil && !order.Again {
			if err := asking(node); err != nil {
				return next, err
			}
		}
		order.Tell = false
		if err = send(order); err == nil {
			return order, nil
		}
		// A node without quorum does not dial an order that another node may have (Again).
		if !order.Again && !slices.Contains(order.Asked, node) && len(order.Asked) < fax.MaxAsked {
			next.Asked = append(slices.Clone(order.Asked), node)
		}
	}
	next.Again = true
	return next, err
}

// refused reports whether err means that the node definitely rejected a submitted fax.
func refused(err error) bool {
	if isLost(err) {
		return false
	}
	switch fax.KindOf(err) {
	case fax.Invalid, fax.NotFound, fax.NotAllowed, fax.BadLogin, fax.Exists, fax.Conflict, fax.TooLarge, fax.Unsupported, fax.Full, fax.Expired:
		return true
	}
	return false
}

// Unanswered is the error for a submission whose outcome is unknown: a node may have
// accepted it.
type Unanswered struct {
	// Order can be resubmitted with the same document. The fax is then sent once, whichever
	// node accepted it.
	Order fax.Order
	err   error
}

func (u *Unanswered) Error() string { return u.err.Error() }

// Unwrap returns the underlying error.
func (u *Unanswered) Unwrap() error { return u.err }

// SubmitTo uploads documents once and queues a fax to each recipient; either all faxes are
// accepted or none. The returned Job summarizes them, and its Tally counts them by state. The
// methods Job, Direct, ChangeJob, Resend and OrderJobs accept its ID. A single event reports
// the outcome. If any node is too old, SubmitTo returns Unsupported; then submit to each
// recipient separately.
func (c *Client) SubmitTo(ctx context.Context, order fax.Order, recipients []fax.Recipient, documents []Document, progress Progress) (fax.Job, error) {
	if len(recipients) == 0 || len(recipients) > fax.MaxOrder {
		return fax.Job{}, fax.Errorf(fax.Invalid, "a fax needs 1 to %d recipients, got %d", fax.MaxOrder, len(recipients))
	}
	order.Number = recipients[0].Number
	return c.submit(ctx, order, recipients, documents, progress)
}

// OrderJobs lists the individual faxes created by one SubmitTo call, in the sequence
// submitted.
func (c *Client) OrderJobs(ctx context.Context, orderID string) ([]fax.Job, error) {
	return c.Jobs(ctx, fax.JobFilter{Order: orderID})
}
