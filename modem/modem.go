// Package modem sends and receives faxes over a telephone line.
//
// The dispatcher uses only the Modem interface. Where the host runs T.30 (Class 1, T.38),
// New builds a Modem from a Phone and the t30 engine. A modem that runs T.30 itself
// implements Modem directly.
package modem

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Modem owns one telephone line. It is used by one goroutine at a time.
type Modem interface {
	// Send dials, sends the pages and reports the result. Cancelling ctx ends the call
	// gracefully (DCN) with status.Aborted.
	Send(ctx context.Context, out Outgoing) Report
	// WaitRing returns when the line rings. Cancelling ctx leaves the modem
	// ready to dial; the error is then ctx.Err().
	WaitRing(ctx context.Context) (Ring, error)
	// Receive answers the ringing line.
	Receive(ctx context.Context, in Incoming) Report
	// Reset returns a failed modem to a known state.
	Reset(ctx context.Context) error
	Close() error
}

// Phone is a telephone line on which the host runs T.30. Each call is a line.Line.
type Phone interface {
	// Dial returns when the called station has answered. Errors are *status.Error.
	Dial(ctx context.Context, number string) (line.Line, error)
	WaitRing(ctx context.Context) (Ring, error)
	Answer(ctx context.Context) (line.Line, error)
	HangUp(ctx context.Context) error
	Reset(ctx context.Context) error
	Close() error
}

// Outgoing describes a call to make.
type Outgoing struct {
	Number  string
	Station string // local station ID (TSI), at most 20 characters
	// CallerID replaces the number that the line shows, where the line can choose it.
	CallerID string
	// Subaddress (SUB) and SenderID (SID) are sent if the station supports them; at most 20
	// characters each.
	Subaddress string
	SenderID   string
	Pages      Pages // nil with Poll: nothing is sent
	First      int   // index of the first page to send; earlier pages are already confirmed
	// Asking is called before the remote station is asked to confirm a page. From then on
	// the station may have the page, even if no response arrives. An error ends the call.
	// It may be nil.
	Asking func(page int) error
	// Confirmed is called for each page that the remote station confirms, before the next
	// signal is sent. An error ends the call.
	Confirmed func(page int) error
	// Rejected is called each time the remote station rejects a page, before the next
	// signal is sent, and decides whether the page is skipped or sent again. It must skip
	// a page eventually. A call in which a page was skipped does not end with status.OK.
	// An error ends the call. nil: a page is repeated twice at most, then the call ends.
	Rejected func(page int) (skip bool, err error)
	// Answered is called with the remote station ID ("" if there is none) before anything
	// is sent. An error ends the call with status.OtherStation. nil accepts every station.
	Answered func(station string) error
	// Stage receives progress updates for display. It must not block and may be nil.
	Stage func(Stage)
	// Poll, if not nil, polls a document from the remote station after Pages.
	Poll *Poll
	// Known is the history of earlier calls to the remote station.
	Known station.Known
	// Trial is set for a call that tests the line. The line learns nothing about the remote station from it.
	Trial *Trial
}

// Trial overrides the settings of a SIP trunk for one test call. The zero value overrides none.
type Trial struct {
	From string // a sip.FromForm
	G711 bool   // do not use T.38
}

// SIPCall describes a call on a SIP trunk.
type SIPCall struct {
	CallID   string
	From     string // the sip.FromForm of the last INVITE
	Response int    // the final response to the INVITE; 0: none
	T38      bool
}

// Poll selects a document to poll and says where to store it.
type Poll struct {
	Password  string // PWD, sent if the remote station supports it
	Selection string // SEP, which selects one of several documents
	// Subaddress (PSA) narrows Selection, if the remote station supports it.
	Subaddress string
	// Store and Keep are as in Incoming.
	Store func(ctx context.Context, p ReceivedPage) error
	Keep  func(ctx context.Context, p ReceivedPage) error
}

// Stage describes the progress of a call for display.
type Stage struct {
	Name   string // "dialing", "answered", "training", "page"
	Page   int    // index of the current page, for "page"
	Detail string // such as "V.17 14400, ECM, MMR"
}

// Ring is an incoming call.
type Ring struct {
	Caller  string // caller ID number, if available
	Name    string // caller ID name, if available
	Called  string // called number (DID, distinctive ring), if available
	Pattern string // the modem's name of the distinctive ring, such as "B" or "2"; empty: normal ring
}

// Incoming describes how to answer a call.
type Incoming struct {
	Station string // local station ID (CSI), at most 20 characters
	// Store stores one page durably. The page is confirmed only after Store returns nil; if
	// that is slow, the sender is asked to wait. Receive does not return before Store does.
	Store func(ctx context.Context, p ReceivedPage) error
	Stage func(Stage)
	// Offers are the documents available for polling, selected by Selection and Subaddress.
	// A poll that matches none is refused.
	Offers []Offer
	// Keep durably stores an unconfirmed page: a rejected page before the sender is
	// notified, or the received part of an interrupted page. Its Index is the number of
	// pages confirmed before it. Store and Keep are called one at a time, in order of
	// arrival. If Keep is nil, such pages are discarded.
	Keep func(ctx context.Context, p ReceivedPage) error
}

// Offer is a document that callers may poll.
type Offer struct {
	Pages Pages
	// Selection (SEP) and Subaddress (PSA) must match the caller's. Empty values match a
	// caller that sends none.
	Selection  string
	Subaddress string
	Password   string // required from the caller; empty: none
	// Confirmed is as in Outgoing.
	Confirmed func(page int) error
}

// Report is the result of a call.
type Report struct {
	Status     status.Code
	Err        error  // underlying error; may be nil
	Remote     string // identification of the remote station
	Subaddress string // SUB of the sender
	SenderID   string // SID of the sender
	Pages      int    // pages confirmed in this call, in either direction
	Unsettled  bool   // a post-message command went unanswered: the page may have arrived
	Unexpected int    // valid frames received out of sequence
	Rate       line.Rate
	ECM        bool
	Coding     string        // "MH", "MR", "MMR", "JBIG"
	Duration   time.Duration // line time from answer to on hook; 0: not answered
	Dialled    bool          // no answer was detected, but the remote telephone may have rung
	Transcript string        // the call log
	Converted  []Conversion  // pages converted for the remote station, in ascending order
	SIP        SIPCall       // zero on other lines
	// Known is Outgoing.Known updated by this call; zero if nothing was learned.
	Known station.Known
}
