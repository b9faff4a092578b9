package t30

import (
	"cmp"
	"errors"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
)

// OrderKind is the type of action that an Engine requests from the code that drives it.
type OrderKind uint8

const (
	// Say transmits Signal. Only Err is set in the resulting event.
	Say OrderKind = iota
	// Hear receives as specified by Listen. The event carries Heard.
	Hear
	// Look gets the format of Page. The event carries Format and Separate, or None.
	Look
	// Code converts Page to the Format of Session and encodes it. The event carries Data,
	// in DTE bit order, with RTC or EOFB.
	Code
	// Judge decodes Data, a page received under Session. The event carries Quality.
	Judge
	// Store durably stores the last decoded page as Page. If the event has Busy set, the
	// action is repeated.
	Store
	// Ask precedes the post-message command for Page. The owner records that the remote
	// station may have the page from now on.
	Ask
	// Confirm records that the remote station has confirmed Page.
	Confirm
	// Done ends the call with the result in Report. Later line events are irrelevant.
	Done
	// Keep decodes and durably stores Data, an unconfirmed page received under Session. It
	// is issued only if the receiver's configuration sets Keep. Only Err is set in the
	// event.
	Keep
	// Compare finds out whether the document from Page on, converted to Format, is smaller
	// in JBIG than in MMR. It is issued only if both stations have JBIG. The event carries
	// Smaller.
	Compare
)

// Order is an action that the Engine asks its caller to perform; it is unrelated to a fax
// order. Its slices are valid until the next Step.
type Order struct {
	Kind    OrderKind
	Signal  line.Signal      // Say
	Listen  line.Listen      // Hear
	Offer   int              // Look, Code, Ask, Confirm: index of the polled document
	Page    int              // Look, Code, Judge, Store, Ask, Confirm; otherwise the current page
	Session dis.Session      // Code, Judge, Store; otherwise the current session
	Remote  dis.Capabilities // Code, Compare: of the remote station
	Format  dis.Format       // Compare
	Data    []byte           // Judge, Keep
	Lost    []line.Loss      // Judge, Keep: the parts of Data that the transport lost
	// Separate (Store, Keep) means that the page starts a new document.
	Separate bool
	Report   Report // Done
	// Settles marks a signal that decides whether both ends count the page as confirmed. It
	// must be sent or received completely even if the call is aborted.
	Settles bool
	Fault   Fault // Store, Keep
	// AfterGap (Store, Keep) means that an earlier page was missed entirely.
	AfterGap bool
}

// Quality is the result of decoding a page.
type Quality struct {
	Rows           int
	BadRows        int
	LostRows       int // estimated missing rows, not included in Rows
	ConsecutiveBad int // longest run of bad and lost rows
	Gaps           int // places at which a line of text may be missing
	// Cut means that the page ends without RTC. It is false for T.6, which has no RTC.
	Cut bool
	// Broken means that a JBIG page is invalid or incomplete after Rows rows.
	Broken bool
}

// Event is the result of the action that Step last returned.
type Event struct {
	Now     time.Duration // line time
	Heard   line.Heard
	Format  dis.Format
	Data    []byte
	Quality Quality
	// Busy means that the page is not durably stored yet.
	Busy bool
	// Separate means that the page starts a new document.
	Separate bool
	// None means that the page does not exist. It occurs only if Grows is set.
	None bool
	// Smaller means that JBIG is the smaller coding.
	Smaller bool
	// Err is set if the action failed.
	Err error
	// Abort ends the call regardless of the result, except that the result of an action with
	// Settles set is processed first.
	Abort bool
}

// Report is the result of a call.
type Report struct {
	Status     status.Code
	Err        error  // cause outside the T.30 procedure; may be nil
	Remote     string // identification of the remote station
	Subaddress string // SUB of the sender
	SenderID   string // SID of the sender
	Pages      int    // pages confirmed in this call, in either direction
	Unsettled  bool   // a post-message command went unanswered: the page may have arrived
	Unexpected int    // valid frames received out of sequence
	Rate       line.Rate
	ECM        bool
	Coding     string
	Transcript string
	Seen       Seen // set by a sender
}

// stepFn is a state of the engine. It takes the result of the last action.
type stepFn func(Event) Order

// role is the behaviour that differs between sender and receiver.
type role interface {
	// releaseStatus returns the status of the call if the line were released now.
	releaseStatus() status.Code
	// failureStatus returns the status of the call if an action of the given kind fails.
	failureStatus(OrderKind) status.Code
	// optional processes a non-final frame and reports whether its type is expected.
	optional(f FCF, fif []byte) bool
}

// Engine is the T.30 state machine for one end of a call.
type Engine struct {
	role       role
	next       stepFn
	lastOrder  OrderKind
	now        time.Duration
	restarted  time.Duration // see line.Heard
	maxBitRate int           // likewise
	teardown
	page       int
	offer      int // index of the polled document
	session    dis.Session
	trans      transcript
	report     Report
	x          byte          // X bit of outgoing frames
	lastSent   [][]byte      // frames of the last signal sent, for echo detection
	grace      time.Duration // how long to keep listening after a bad frame
	linger     time.Duration // how long to stay off hook after sending DCN; 0: derived from turnaround
	turnaround turnaround
	keeps      keepQueue
}

type teardown struct {
	aborted bool // the owner has requested an abort
	settles bool // the current actions decide about a page, which defers an abort
	ending  bool // the call is being disconnected
}

// Step takes the result of the previous action and returns the next action for the caller to
// perform. The first Step starts the fax call and needs only result.Now.
func (e *Engine) Step(result Event) Order {
	e.now, e.aborted = result.Now, result.Abort
	e.restarted = max(e.restarted, result.Heard.Restarted)
	if result.Heard.Kind == line.Frame && result.Heard.Good {
		e.maxBitRate = result.Heard.MaxBitRate
	}
	e.report.Seen.Lossy = e.report.Seen.Lossy || result.Heard.Lossy
	if e.keeps.held != nil {
		return e.afterKeep(result.Err)
	}
	e.turnaround.record(e.lastOrder, result)
	if r, ok := e.role.(*receiver); ok && e.keeps.image && (result.Err != nil || e.shouldAbort() || result.Heard.Kind == line.Noise) {
		r.rescue(result.Heard)
	}
	var o Order
	switch {
	case e.ending:
		o = e.next(result)
	case e.shouldAbort() && !e.settles:
		o = e.fail(status.Aborted, nil)
	case result.Err != nil:
		o = e.failedOrder(result.Err)
	default:
		o = e.next(result)
	}
	return e.issue(o)
}

// issue adds the session parameters and page number to the action o and returns o. If an
// unconfirmed page must be stored first, it returns a store action instead.
func (e *Engine) issue(o Order) Order {
	e.lastOrder = o.Kind
	o.Settles = e.settles && !e.ending
	o.Session, o.Offer = e.session, e.offer
	if o.Kind != Look {
		o.Page = e.page
	}
	return e.keepFirst(o)
}

func (e *Engine) shouldAbort() bool { return e.aborted && e.role.releaseStatus() != status.OK }

func (e *Engine) failedOrder(err error) Order {
	switch {
	case e.lastOrder != Say && e.lastOrder != Hear:
		return e.fail(e.role.failureStatus(e.lastOrder), err)
	case errors.Is(err, line.ErrHungUp):
		code := e.role.releaseStatus()
		if code == status.OK {
			err = nil
		}
		return e.end(code, err)
	default:
		return e.end(status.ModemFailure, err)
	}
}

// end finishes the call without sending anything.
func (e *Engine) end(code status.Code, err error) Order {
	e.ending = true
	if r, ok := e.role.(*receiver); ok {
		r.keep(Interrupted)
	}
	e.trans.decide(e.now, "end: %v", code)
	e.report.Status, e.report.Err = code, err
	e.report.ECM = e.session[dis.ECM] != 0
	if rate, ok := e.session.LineRate(); ok && e.report.Coding != "" {
		e.report.Rate = rate
	}
	e.report.Transcript = e.trans.String()
	done := Order{Kind: Done, Report: e.report}
	e.next = func(Event) Order { return done }
	return done
}

func (e *Engine) fail(code status.Code, err error) Order {
	if err != nil {
		e.trans.decide(e.now, "%v: %v", code, err)
	}
	return e.disconnect(code, err)
}

// disconnect sends DCN, which has no response (T.30 5.3.6.1.8), and ends the call with the
// given status. It may first wait briefly so that DCN reaches the remote station.
func (e *Engine) disconnect(code status.Code, err error) Order {
	e.ending = true
	return e.send(func(in Event) Order {
		linger := cmp.Or(e.linger, e.turnaround.linger())
		if in.Err != nil || linger <= 0 {
			return e.end(code, err)
		}
		e.next = func(Event) Order { return e.end(code, err) }
		return Order{Kind: Hear, Listen: line.Listen{Timeout: linger}}
	}, e.command(DCN))
}

func (e *Engine) setSession(s dis.Session) {
	e.session = s
	e.report.Coding = s.Coding()
}

func (e *Engine) rate() line.Rate {
	r, _ := e.session.LineRate()
	return r
}

func (e *Engine) ecm() bool { return e.session[dis.ECM] != 0 }

// endOfT1 returns when a timer T1 that was set to until expires. It starts again if the call
// moves to another transport, or reaches a fax machine only after the answer.
func (e *Engine) endOfT1(until time.Duration) time.Duration {
	if e.restarted == 0 {
		return until
	}
	return max(until, e.restarted+T1)
}
