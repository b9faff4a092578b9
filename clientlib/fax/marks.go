package fax

import (
	"context"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits on marks.
const (
	MaxMarks      = 200  // per fax
	MaxMarkText   = 2000 // bytes
	MinMarkHeight = 2    // in mm; does not apply to MarkRedact
	MaxMarkHeight = 50
	MaxSignature  = 48 << 10 // bytes of a stored signature

	maxMarkExtent = 10000 // in mm, beyond any page
)

// MarkKind is the type of a Mark.
type MarkKind string

// The kinds of marks.
const (
	MarkText      MarkKind = "text"
	MarkTick      MarkKind = "tick"
	MarkDate      MarkKind = "date"      // like MarkText; without Text, the sender's current date as 2006-01-02
	MarkStamp     MarkKind = "stamp"     // bold text in a frame
	MarkSignature MarkKind = "signature" // the sender's stored signature
	MarkRedact    MarkKind = "redact"    // a black rectangle, which covers other marks too
	// MarkSignHere is the place for a signature in a draft. Nothing is drawn, and a fax with it is refused.
	MarkSignHere MarkKind = "sign-here"
)

// Mark is something that the node draws on a page of a new fax. Positions and sizes are in
// millimetres, on the page as it is sent, without its header line.
type Mark struct {
	Kind MarkKind `msgpack:"k" json:"kind"` // text, tick, date, stamp, signature or redact
	// Page is counted from 1: in the original fax if there is one, and otherwise among the
	// converted pages of the documents. A cover page does not count.
	Page int     `msgpack:"p" json:"page"`
	X    float64 `msgpack:"x" json:"x"` // mm from the left edge of the page to that of the mark
	Y    float64 `msgpack:"y" json:"y"` // mm from the top edge of the page to that of the mark
	// Width is required for a redaction, in mm. The width of another mark follows from its height.
	Width float64 `msgpack:"w,omitempty" json:"width,omitempty"`
	// Height is required for a redaction, in mm. Otherwise it is 2 to 50, by default 5, or 10 for a
	// stamp and 15 for a signature. For a text it is the height of one line.
	Height float64 `msgpack:"h,omitempty" json:"height,omitempty"`
	Text   string  `msgpack:"t,omitempty" json:"text,omitempty"` // of a text, date or stamp: up to 2,000 bytes without line breaks; a text wraps at the right margin
	// By is set by the node in a draft that a colleague has signed: the account of that colleague.
	By string `msgpack:"b,omitempty" json:"by,omitempty"`

	Lines int  `msgpack:"l,omitempty" json:"lines,omitempty"` // in a preview, the number of lines of a text that wraps
	Blank bool `msgpack:"e,omitempty" json:"blank,omitempty"` // in a preview, set for a redaction that covers no ink
}

// CheckMarks returns an error if there are too many marks, or one of them is invalid on any page.
func CheckMarks(marks []Mark) error {
	if len(marks) > MaxMarks {
		return Errorf(Invalid, "a fax can have at most %d marks", MaxMarks)
	}
	for _, m := range marks {
		if err := m.check(); err != nil {
			return err
		}
	}
	return nil
}

func (m Mark) check() error {
	within := func(v float64) bool { return v >= 0 && v <= maxMarkExtent } // false for NaN
	needsText := m.Kind == MarkText || m.Kind == MarkStamp
	switch {
	case !slices.Contains([]MarkKind{MarkText, MarkTick, MarkDate, MarkStamp, MarkSignature, MarkRedact, MarkSignHere}, m.Kind):
		return Errorf(Invalid, "unknown kind of mark %.20q; use text, tick, date, stamp, signature or redact", string(m.Kind))
	case m.Page < 1 || !within(m.X) || !within(m.Y) || !within(m.Width) || !within(m.Height):
		return Errorf(Invalid, "a mark needs a page, counted from 1, and a position on that page in millimetres")
	case m.Kind == MarkRedact && (m.Width == 0 || m.Height == 0):
		return Errorf(Invalid, "an area to black out needs a width and a height")
	case m.Kind != MarkRedact && m.Height != 0 && (m.Height < MinMarkHeight || m.Height > MaxMarkHeight):
		return Errorf(Invalid, "a mark must be %d to %d mm high", MinMarkHeight, MaxMarkHeight)
	case m.By != "" && m.Kind != MarkSignature:
		return Errorf(Invalid, "only a signature can name an account")
	case m.Text != "" && !needsText && m.Kind != MarkDate:
		return Errorf(Invalid, "only a text, a date or a stamp can have a text")
	case len(m.Text) > MaxMarkText:
		return Errorf(Invalid, "the text of a mark is too long; it can have at most %d bytes", MaxMarkText)
	case needsText && strings.TrimSpace(m.Text) == "", !utf8.ValidString(m.Text), strings.ContainsFunc(m.Text, unicode.IsControl):
		return Errorf(Invalid, "the text of a mark must be one line of 1 to %d bytes", MaxMarkText)
	}
	return nil
}

// Marked reports whether the node builds the pages of o from marks or from a stored fax.
func (o *Order) Marked() bool { return len(o.Marks) > 0 || o.Original != "" }

// Signed reports whether o has a signature.
func (o *Order) Signed() bool {
	return slices.ContainsFunc(o.Marks, func(m Mark) bool { return m.Kind == MarkSignature })
}

// Preview is a fax that was converted but not submitted.
type Preview struct {
	Pages  Document
	Notes  []string // of the conversion
	Canvas Canvas
	Open   func(context.Context) (io.ReadCloser, error) // returns Pages as TIFF-F

	Cover    bool      // Pages begins with a cover page, which differs for each recipient
	LongCall *LongCall // set by the client library; a node has a separate method for it

	Documents []Rendering // set inside a node
}

// Canvas describes the pages of a new fax on which marks can be placed.
type Canvas struct {
	Basis string       `json:"basis"` // identifies the pages without their marks; see Order.Basis
	Pages []CanvasPage `json:"pages"` // in the order in which they are sent, without the cover page
	Marks []Mark       `json:"marks"` // as drawn, with their positions and sizes
	// Appended is the number of pages that follow those of an original. They take no marks.
	Appended int `json:"appended,omitempty"`
}

// CanvasPage is the size of a page.
type CanvasPage struct {
	Page   int     `json:"page"`   // the number by which a mark refers to the page
	Width  float64 `json:"width"`  // in mm
	Height float64 `json:"height"` // in mm
}
