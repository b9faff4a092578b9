package delivery

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// defaultParallel is the default of Kind.Parallel.
const defaultParallel = 64

// Kind is a delivery method.
type Kind struct {
	// Backoff lists the delays between attempts and must not be empty. If MaxAge is 0, a delivery
	// fails after the last delay. Otherwise the last delay repeats until the delivery reaches MaxAge.
	Backoff []time.Duration
	MaxAge  time.Duration
	// InOrder keeps the deliveries for each fax in sequence.
	InOrder bool
	// Parallel is the number of receivers that a node delivers to at the same time; default: 64.
	Parallel int
	// Local means that an address is valid at one site only, so that only the nodes of the same
	// site take over from a lost or failing node.
	Local bool
	// Serves reports whether this node is configured to deliver to a target. If it is not, the
	// delivery is offered to the other nodes. A nil Serves accepts every target.
	Serves func(fax.Target) bool
	// NotBefore, if set, returns the time before which a delivery is not attempted. It is asked again when the ledger changes.
	NotBefore func(ledger.Delivery) time.Time
	// Deliver makes one attempt and returns the receiver's response. An error is temporary and
	// concerns only this delivery, unless it is wrapped by Permanent or Unavailable.
	Deliver func(ctx context.Context, a Attempt) (response string, err error)

	// annotate, if set, completes the outcome of an attempt. unsure is set if a failed one may have arrived.
	annotate func(o *ledger.Outcome, d ledger.Delivery, fault error, unsure bool)
}

// Attempt is one attempt to make a delivery.
type Attempt struct {
	ledger.Delivery
	// Begin writes a marker file. A kind whose receiver cannot detect duplicates calls Begin just
	// before its first side effect, so that the node does not repeat the delivery after a restart.
	Begin func() error
	// Received returns the received fax that the delivery concerns.
	Received func() (fax.ReceivedFax, error)
	// Job returns the outgoing fax that the delivery concerns.
	Job func() (fax.Job, error)
	// Disclose records that the delivery hands out content of its fax. WritePDF and WriteTIFF call it themselves.
	Disclose func() error
	// Unseal is Config.Unseal.
	Unseal func(sealed []byte, binding string) (string, error)
	// WritePDF writes the received fax as a PDF, which says so if the fax is incomplete.
	WritePDF func(w io.Writer) error
	// WriteTIFF writes the pages of the received fax as TIFF-F, with the same warning.
	WriteTIFF func(w io.Writer) error
	// Text, if set, returns the text of the received fax. It may wait for the fax to be read.
	Text func() fax.FaxText
	// Filings, if set, returns the filings of the received fax.
	Filings func() ([]fax.Filing, error)
	// Paper and Subject are set for a mail that files the fax.
	Paper   *fax.FiledPaper
	Subject string

	clientCertificates []tls.Certificate
}

// Faxes gives access to received faxes.
type Faxes interface {
	Received(id string) (fax.ReceivedFax, error)
	WriteTIFF(ctx context.Context, id string, w io.Writer) error
}

// Prepare validates the address of a new destination of the given kind, such as a webhook, and
// returns a new secret for the destination.
func Prepare(kindName, address string) (secret string, err error) {
	if kindName != fax.KindWebhook {
		return "", fax.Errorf(fax.Invalid, "unknown destination kind %.40q", kindName)
	}
	return prepareWebhook(address)
}

// Unavailable marks an error as affecting the whole receiver, not just one delivery. All
// deliveries to the receiver then wait.
func Unavailable(err error) error { return unavailable{err} }

type unavailable struct{ error }

func (a unavailable) Unwrap() error { return a.error }

// postponed is an error whose receiver has asked for a minimum delay before the next attempt.
type postponed struct {
	error
	delay time.Duration
}

// requestedDelay returns the delay that the receiver has asked for in err, or 0.
func requestedDelay(err error) time.Duration {
	p, _ := errors.AsType[postponed](err)
	return p.delay
}

// Permanent marks an error that a retry cannot fix, such as an unknown recipient. The delivery
// fails at once.
func Permanent(err error) error { return permanent{err} }

type permanent struct{ error }

func (p permanent) Unwrap() error { return p.error }

// Uncertain marks an error after which the receiver may have the delivery. The delivery is then
// not passed to another node.
func Uncertain(err error) error { return uncertain{err} }

type uncertain struct{ error }

func (u uncertain) Unwrap() error { return u.error }

// unconfirmed is an Uncertain error of a receiver that may store each repeat as another copy.
type unconfirmed struct{ error }

func (u unconfirmed) Unwrap() error { return u.error }

// unconfirmedBackoff lists the delays after such errors. The last one repeats.
var unconfirmedBackoff = []time.Duration{30 * time.Second, 2 * time.Minute, 10 * time.Minute, 30 * time.Minute, time.Hour}

// serverError is a response that a receiver may give after it has stored the delivery. Another node may try it.
type serverError struct{ error }

func (s serverError) Unwrap() error { return s.error }

// serves reports whether this node can deliver to t. It is false for the zero Kind.
func (k Kind) serves(t fax.Target) bool {
	return k.Deliver != nil && (k.Serves == nil || k.Serves(t))
}

// retryDelay returns the delay before retrying a delivery with the given failure count and
// age, or false if no retry remains.
func (k Kind) retryDelay(failures int, age time.Duration) (time.Duration, bool) {
	if k.MaxAge == 0 && failures > len(k.Backoff) {
		return 0, false
	}
	return k.delay(failures), k.MaxAge == 0 || age+k.delay(failures) <= k.MaxAge
}

func (k Kind) delay(failed int) time.Duration { return k.Backoff[min(failed, len(k.Backoff))-1] }
