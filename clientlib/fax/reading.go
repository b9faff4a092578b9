package fax

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"strings"
)

// Limits on the reading of a fax. Words and codes beyond them are dropped.
const (
	MaxReadPages = 1000 // later pages are not read
	MaxPageWords = 4000
	MaxWord      = 128 // bytes
	MaxPageCodes = 32
	MaxCodeValue = 4096 // bytes
)

// maxReading limits the size of a stored Reading after decompression.
const maxReading = 256 << 20

// Reading holds the text and bar codes that were recognized on the pages of a fax. It is stored as
// a document of its own, to which ReceivedFax.Reading or Job.Reading refers.
type Reading struct {
	OCR   bool          `msgpack:"o" json:"ocr"`   // false if only bar codes were read
	Pages []PageReading `msgpack:"p" json:"pages"` // in page order; at most 1000
}

// PageReading is the reading of one page. Its boxes refer to the page as stored, before any rotation.
type PageReading struct {
	Words    []PageWord `msgpack:"w,omitempty" json:"words,omitempty"`    // in reading order
	Codes    []Code     `msgpack:"c,omitempty" json:"codes,omitempty"`    // the bar codes
	Inverted bool       `msgpack:"i,omitempty" json:"inverted,omitempty"` // the page is stored upside down
	Failed   bool       `msgpack:"f,omitempty" json:"failed,omitempty"`   // the page could not be read completely
	// Sideways is 90 or 270 if the page must be turned clockwise by that angle to make its words upright.
	Sideways int `msgpack:"s,omitempty" json:"sideways,omitempty"`
	// Doubtful is set if the page reads best when turned, but too poorly to be shown that way unasked.
	Doubtful bool `msgpack:"d,omitempty" json:"doubtful,omitempty"`
}

// Turn returns the clockwise angle in degrees that makes the page's words upright.
func (p *PageReading) Turn() int {
	if p.Inverted {
		return 180
	}
	return p.Sideways
}

// PageWord is a recognized word, with any punctuation attached to it.
type PageWord struct {
	Text string `msgpack:"t" json:"text"` // without spaces
	Line int    `msgpack:"l" json:"line"` // the words of one line share this number
	Box  Box    `msgpack:"b" json:"box"`  // the word's position
}

// BoxScale is the width and the height of a page in the unit of Box.
const BoxScale = 10_000

// Box is a rectangle on a page, in ten-thousandths of the page's width and height.
type Box struct {
	X int `msgpack:"x" json:"x"` // distance from the left edge
	Y int `msgpack:"y" json:"y"` // distance from the top edge
	W int `msgpack:"w" json:"w"` // width
	H int `msgpack:"h" json:"h"` // height
}

// Rotated returns the position of b after its page is turned clockwise by 0, 90, 180 or 270 degrees.
func (b Box) Rotated(degrees int) Box {
	for range degrees / 90 {
		b = Box{BoxScale - b.Y - b.H, b.X, b.H, b.W}
	}
	return b
}

// Union returns the smallest box that contains b and other.
func (b Box) Union(other Box) Box {
	x, y := min(b.X, other.X), min(b.Y, other.Y)
	return Box{X: x, Y: y, W: max(b.X+b.W, other.X+other.W) - x, H: max(b.Y+b.H, other.Y+other.H) - y}
}

// Code is a bar code.
type Code struct {
	Kind  string `msgpack:"k" json:"kind"`  // code128, code39, qr or datamatrix
	Value string `msgpack:"v" json:"value"` // the decoded content
}

// Text returns the page's words, with a newline after each line.
func (p *PageReading) Text() string {
	var text strings.Builder
	for i, w := range p.Words {
		text.WriteString(w.Text)
		if i+1 < len(p.Words) && p.Words[i+1].Line == w.Line {
			text.WriteByte(' ')
		} else {
			text.WriteByte('\n')
		}
	}
	return text.String()
}

// Page returns the reading of a page, counted from 1. It is empty if r is nil or lacks the page.
func (r *Reading) Page(n int) *PageReading {
	if r == nil || n < 1 || n > len(r.Pages) {
		return &PageReading{}
	}
	return &r.Pages[n-1]
}

// Encode returns r in its stored form, which is gzip-compressed JSON.
func (r *Reading) Encode() []byte {
	var data bytes.Buffer
	z := gzip.NewWriter(&data)
	_ = json.NewEncoder(z).Encode(r) // neither the types nor the buffer can fail
	_ = z.Close()
	return data.Bytes()
}

// DecodeReading is the inverse of Reading.Encode.
func DecodeReading(stored io.Reader) (*Reading, error) {
	r := new(Reading)
	z, err := gzip.NewReader(stored)
	if err == nil {
		err = json.NewDecoder(io.LimitReader(z, maxReading)).Decode(r)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot decode the text of the fax: %w", err)
	}
	return r, nil
}

// FaxText is the text of a fax without positions, as clients and folder sidecars show it.
type FaxText struct {
	State ReadingState `msgpack:"s" json:"state"`                     // read, codes-only, pending or unread
	Pages []PageText   `msgpack:"p,omitempty" json:"pages,omitempty"` // as far as they are read
}

// EventText goes to destinations when the text of a received fax is ready, or has changed.
const EventText EventKind = "text"

// ReadingState is the stage of a fax's reading.
type ReadingState string

// The stages of a reading.
const (
	ReadingNone    ReadingState = "unread"     // the fax is not queued for reading
	ReadingPending ReadingState = "pending"    // the fax is queued or being read, perhaps for the second time
	ReadingCodes   ReadingState = "codes-only" // a node without OCR has read the bar codes
	ReadingDone    ReadingState = "read"
)

// PageText is the text of one page.
type PageText struct {
	Page   int    `msgpack:"n" json:"page"`                       // counted from 1
	Text   string `msgpack:"t" json:"text"`                       // recognized by OCR, so it may contain errors
	Codes  []Code `msgpack:"c,omitempty" json:"codes,omitempty"`  // the bar codes
	Failed bool   `msgpack:"f,omitempty" json:"failed,omitempty"` // the page could not be read completely
}

// TextIn returns the text of a fax whose reading is in the given state. r may be nil.
func (r *Reading) TextIn(state ReadingState) (t FaxText) {
	if r != nil {
		t = r.Text()
	}
	t.State = state
	return t
}

// State returns ReadingDone or ReadingCodes.
func (r *Reading) State() ReadingState {
	if r.OCR {
		return ReadingDone
	}
	return ReadingCodes
}

// Text returns r without its positions.
func (r *Reading) Text() FaxText {
	t := FaxText{State: r.State()}
	for i, p := range r.Pages {
		t.Pages = append(t.Pages, PageText{Page: i + 1, Text: p.Text(), Codes: p.Codes, Failed: p.Failed})
	}
	return t
}

// ReadingProgress describes the cluster's work on reading faxes.
type ReadingProgress struct {
	OCRNodes  []string `msgpack:"o,omitempty" json:"ocr_nodes,omitempty"`  // nodes that read text and bar codes
	CodeNodes []string `msgpack:"c,omitempty" json:"code_nodes,omitempty"` // nodes that read only bar codes
	Pending   int      `msgpack:"p" json:"pending"`                        // new faxes that are not read yet

	Running  bool `msgpack:"r" json:"running"`  // the existing faxes are being read
	Existing int  `msgpack:"e" json:"existing"` // faxes that existed when that was last started
	Done     int  `msgpack:"d" json:"done"`     // how many of them are read or need no reading
}
