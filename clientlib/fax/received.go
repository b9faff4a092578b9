package fax

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// ReceivedFax is an incoming fax.
type ReceivedFax struct {
	ID       string   `msgpack:"id" json:"id"`                              // unique in the cluster
	Node     string   `msgpack:"d" json:"node"`                             // the node that received the fax
	Line     string   `msgpack:"l" json:"line"`                             // name of the line at Node
	Called   string   `msgpack:"cd" json:"called"`                          // the line's number, or the DID number
	Caller   string   `msgpack:"cr" json:"caller"`                          // caller ID, if available
	Name     string   `msgpack:"nm,omitempty" json:"caller_name,omitempty"` // caller name, if available
	Ring     string   `msgpack:"rg,omitempty" json:"ring,omitempty"`        // distinctive ring pattern as reported by the modem; "" for a normal ring
	Remote   string   `msgpack:"rm" json:"remote"`                          // the sender's station ID (TSI)
	Fax      Document `msgpack:"fax" json:"fax"`                            // the pages as TIFF-F
	At       Millis   `msgpack:"at" json:"at"`                              // end of the call
	Status   int      `msgpack:"s" json:"status"`                           // result code, 0 if complete; see docs/reference/result-codes.md
	Reason   string   `msgpack:"rs" json:"reason"`                          // explanation if the fax is incomplete or damaged
	Details  string   `msgpack:"i" json:"details"`                          // call parameters, such as "V.17 14400, ECM, MMR"
	BadRows  int      `msgpack:"br" json:"bad_rows"`                        // number of scan lines damaged in transmission
	Assigned []string `msgpack:"as" json:"assigned"`                        // accounts that may see the fax
	// Departments lists the departments whose members may see the fax.
	Departments []string `msgpack:"dp,omitempty" json:"departments,omitempty"`
	// Unseen is set if the requesting account has not viewed the fax. It is not stored with
	// the fax.
	Unseen bool `msgpack:"us,omitempty" json:"unseen,omitempty"`
	// Unread is set if no account has viewed the fax, or none of those to whom it was passed on. It is
	// not stored with the fax.
	Unread bool `msgpack:"ur,omitempty" json:"unread,omitempty"`
	// Tray is the fax's tray in the cabinet that was listed. It is not stored with the fax.
	Tray Tray `msgpack:"tray,omitempty" json:"tray,omitempty"`
	// SentAs is the ID of the originating job if the fax was delivered within the cluster,
	// without a call.
	SentAs string `msgpack:"sa,omitempty" json:"sent_as,omitempty"`
	// Imported is set if the fax was imported from another fax server, and is its name there.
	Imported string `msgpack:"imp,omitempty" json:"imported,omitempty"`
	// ReplyTo is the account that sent an internal fax, if no number leads back to it.
	ReplyTo string `msgpack:"rto,omitempty" json:"reply_to,omitempty"`
	// Title is given by a user.
	Title string `msgpack:"ttl,omitempty" json:"title,omitempty"`
	// Labels are given by a user.
	Labels []string `msgpack:"lb,omitempty" json:"labels,omitempty"`
	// Snippet is set by a search that has found a word in the fax's text. It is not stored with the fax.
	Snippet *Snippet `msgpack:"snp,omitempty" json:"snippet,omitempty"`
	// Header is the header line to add when the pages are displayed. It is set if Fax is
	// the sender's own document, which has none.
	Header *PageHeader `msgpack:"hd,omitempty" json:"header,omitempty"`
	// Damaged gives the positions of the bad rows, if known.
	Damaged []Damage `msgpack:"dm,omitempty" json:"damaged,omitempty"`
	// Flaws lists rejected, interrupted and missing pages. If there are any, Status is not
	// 0.
	Flaws []Flaw `msgpack:"fw,omitempty" json:"flaws,omitempty"`
	// Targets lists where to deliver the fax when it is filed. It is not stored with the fax.
	Targets []Target `msgpack:"tg,omitempty" json:"-"`
	// Forwards lists the numbers to which the fax is sent when it is filed. It is not stored
	// with the fax.
	Forwards []Forward `msgpack:"fd,omitempty" json:"-"`

	Subaddress string   `msgpack:"sb,omitempty" json:"subaddress,omitempty"` // the T.30 sub-address that the sender gave
	Rules      []string `msgpack:"ru,omitempty" json:"rules,omitempty"`      // the routing rules that were applied
	Junk       bool     `msgpack:"jk,omitempty" json:"junk,omitempty"`       // listed only as junk, until it is restored or assigned

	// Rotation holds the clockwise angle in degrees at which to show each page. Pages beyond its end
	// are shown as received.
	Rotation Rotation `msgpack:"rot,omitempty" json:"rotation,omitempty"`
	// PartOf is the ID of the fax from which these pages were copied, if any.
	PartOf string `msgpack:"pof,omitempty" json:"part_of,omitempty"`
	// Reading is the document with the recognized text and bar codes, once the fax has been read.
	Reading *Document `msgpack:"rdg,omitempty" json:"reading,omitempty"`
	// TextPending is set while the fax waits for recognition, so that its PDF and text are not final. Only the HTTP API and
	// webhooks report it.
	TextPending bool `msgpack:"-" json:"text_pending,omitempty"`
	// RouteBy is set while a routing rule waits for Reading, and is the end of that wait. Until it is
	// routed, the fax is in no list.
	RouteBy Millis `msgpack:"rby,omitempty" json:"-"`
	// RouteAs is set along with RouteBy.
	RouteAs *Arrival `msgpack:"ras,omitempty" json:"-"`

	// Holders lists the accounts and departments that have the fax, each with its state. It is
	// omitted if all are present and have the fax open, and is not stored with the fax.
	Holders []Holder `msgpack:"hol,omitempty" json:"holders,omitempty"`
	// Abandoned is set if the fax is open only for absent holders, and has not been given to anybody
	// else since. It then counts as unassigned. It is not stored with the fax.
	Abandoned bool `msgpack:"abn,omitempty" json:"abandoned,omitempty"`
}

// Arrival holds the facts for routing a fax that only the receiving node knows.
type Arrival struct {
	Line   string   `msgpack:"l,omitempty"` // NODE/LINE
	Number string   `msgpack:"n,omitempty"` // the line's number
	Blocks []string `msgpack:"b,omitempty"` // all numbers of a trunk
	Caller string   `msgpack:"c,omitempty"`
	Site   Location `msgpack:"s"` // of the line
}

// PageHeader is the content of the header line at the top of each page, apart from the page
// number.
type PageHeader struct {
	At       Millis `msgpack:"t" json:"at"`       // the time to print
	Zone     string `msgpack:"z" json:"zone"`     // time zone abbreviation, such as "CET"
	Offset   int    `msgpack:"o" json:"offset"`   // time zone offset in seconds east of UTC
	Name     string `msgpack:"n" json:"name"`     // the sender's name
	Number   string `msgpack:"nr" json:"number"`  // the sender's number
	To       string `msgpack:"to" json:"to"`      // the recipient's number as typed
	Language string `msgpack:"l" json:"language"` // two-letter language code

	AnswerCode string `msgpack:"c,omitempty" json:"answer_code,omitempty"` // printed below the line; if At is 0, there is no line
}

// MaxDamaged is the number of damaged bands recorded per fax. Later ones are dropped.
const MaxDamaged = 32

// Damage is a horizontal band of a received page whose scan lines were corrupted in
// transmission.
type Damage struct {
	Page int `msgpack:"p" json:"page"` // 1-based
	From int `msgpack:"f" json:"from"` // distance from the top, in thousandths of the page height
	To   int `msgpack:"t" json:"to"`   // lower edge of the band, in the unit of From
}

// MaxFlaws is the number of flaws recorded per fax. Later ones are dropped.
const MaxFlaws = 64

// Flaw marks a page of a received fax as rejected, incomplete or otherwise unreliable.
type Flaw struct {
	Page int      `msgpack:"p" json:"page"` // 1-based, counting stored pages
	Kind FlawKind `msgpack:"k" json:"kind"` // rejected, interrupted, partial, suspect or gap
}

// FlawKind is the type of a Flaw.
type FlawKind string

// Flaw kinds. After a rejected or interrupted page the sender may repeat the page or
// continue; T.30 does not indicate which.
const (
	FlawRejected    FlawKind = "rejected"    // too damaged to be confirmed
	FlawInterrupted FlawKind = "interrupted" // part of the page may be missing
	FlawPartial     FlawKind = "partial"     // lines may be missing where the page's image is marked
	FlawSuspect     FlawKind = "suspect"     // reported as bad by the modem, without a position
	FlawGap         FlawKind = "gap"         // the preceding page was sent but not received
)

// Condition returns "incomplete" if pages or parts of pages may be missing, "damaged" if
// all pages were confirmed but some have bad rows, and "" for an intact fax.
func (f *ReceivedFax) Condition() string {
	switch {
	case f.Status != 0 || len(f.Flaws) > 0:
		return "incomplete"
	case f.BadRows > 0:
		return "damaged"
	}
	return ""
}

// Warning returns the text that clients and printouts show for an incomplete or damaged
// fax, or "" for an intact one.
func (f *ReceivedFax) Warning() string {
	headline := map[string]string{"incomplete": "This fax may be incomplete.", "damaged": "This fax is damaged."}[f.Condition()]
	if headline == "" {
		return ""
	}
	// Records from older releases have no Reason for bad rows.
	return strings.TrimSpace(headline + " " + cmp.Or(f.Reason, f.DescribeDamage()))
}

// Damaged reports whether the event announces an incomplete or damaged received fax. If so,
// e.Text is the fax's Reason.
func (e Event) Damaged() bool {
	return (e.Kind == EventReceived || e.Kind == EventAssigned) && e.Text != ""
}

// maxDescribed is the number of flaws that DescribeDamage lists. It keeps the text within
// MaxReason.
const maxDescribed = 6

// DescribeDamage returns sentences about the fax's faulty pages and damaged scan lines, or ""
// if there are none. The receiving node appends the text to f.Reason so that every client
// shows it.
func (f *ReceivedFax) DescribeDamage() string {
	var text []string
	for _, x := range f.Flaws[:min(len(f.Flaws), maxDescribed)] {
		text = append(text, x.describe(f.Fax.Pages))
	}
	if len(f.Flaws) > maxDescribed {
		text = append(text, fmt.Sprintf("There are more faults from page %d on.", f.Flaws[maxDescribed].Page))
	}
	if f.BadRows == 0 {
		return strings.Join(text, " ")
	}
	rows := fmt.Sprintf("%d scan lines are damaged", f.BadRows)
	if f.BadRows == 1 {
		rows = "1 scan line is damaged"
	}
	var pages []string
	for _, d := range f.Damaged {
		pages = append(pages, strconv.Itoa(d.Page))
	}
	if pages = slices.Compact(pages); len(pages) == 1 {
		rows += ", on page " + pages[0]
	} else if len(pages) > 1 {
		rows += ", on pages " + strings.Join(pages, ", ")
	}
	if len(f.Damaged) >= MaxDamaged {
		rows += " and possibly later ones"
	}
	return strings.Join(append(text, rows+"."), " ")
}

// describe returns a sentence about a missing or damaged page in a fax of pageCount pages.
func (x Flaw) describe(pageCount int) string {
	var text string
	switch x.Kind {
	case FlawGap:
		if x.Page == 1 {
			return "A page may be missing before page 1."
		}
		return fmt.Sprintf("A page may be missing before page %d, or page %[1]d may repeat page %d.", x.Page, x.Page-1)
	case FlawPartial:
		return fmt.Sprintf("Lines may be missing where page %d is marked.", x.Page)
	case FlawRejected:
		text = "arrived damaged and was rejected"
	case FlawInterrupted:
		text = "was interrupted and may be partial"
	default:
		return fmt.Sprintf("The modem reported page %d as bad.", x.Page)
	}
	if x.Page < pageCount {
		text += fmt.Sprintf("; page %d may be a repeat of it", x.Page+1)
	}
	return fmt.Sprintf("Page %d %s.", x.Page, text)
}

// InboxFilter selects received faxes for a list.
type InboxFilter struct {
	Own        bool   // only faxes assigned to the account itself
	Department string // only this department's faxes; "" selects all visible faxes
	After      *Place // pagination cursor: only faxes received earlier
	Since      Millis // only faxes received at or after this time
	Limit      int    // 0 selects the node's default
	Junk       bool   // the faxes filed as junk, instead of the others; excludes Own and Department
}

// Place returns the fax's pagination cursor.
func (f *ReceivedFax) Place() *Place { return &Place{f.At, f.ID} }
