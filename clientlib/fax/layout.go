package fax

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// Limits on layout options.
const (
	MaxMargin    = 50   // in mm
	MaxPageList  = 256  // bytes in Layout.Pages
	MaxSheetList = 2048 // bytes in Layout.Sheets
	MaxDocuments = 16   // documents per fax
	maxPage      = 1000
)

// Layout holds the options for converting a document to fax pages. Empty fields select the
// defaults: fine resolution, each page at its own size, rotated and scaled down as needed,
// with text and image regions detected automatically.
type Layout struct {
	Resolution string `msgpack:"r,omitempty" json:"resolution,omitempty"` // "best" is the highest that the receiver supports
	Paper      string `msgpack:"p,omitempty" json:"page_size,omitempty"`  // "own" keeps each page's size, up to A3
	Fit        string `msgpack:"f,omitempty" json:"fit,omitempty"`        // "fit" scales oversized pages down, "fill" scales pages to fill the paper, "crop" cuts off the excess
	Margin     int    `msgpack:"m,omitempty" json:"margin,omitempty"`     // in mm
	Turn       string `msgpack:"t,omitempty" json:"rotate,omitempty"`     // rotation, in degrees clockwise
	Image      string `msgpack:"i,omitempty" json:"image,omitempty"`      // rendering mode: "darker" keeps pale writing, "picture" is dithered, "text" is sharp, "plain" is not enhanced
	Pages      string `msgpack:"g,omitempty" json:"pages,omitempty"`      // page ranges, such as "1-3,7,12-"
	Charset    string `msgpack:"s,omitempty" json:"charset,omitempty"`    // character encoding of plain text; "auto" detects it
	// Sheets names the sheets of a workbook to send, such as "Order/Prices". "2:Order" applies only to the
	// second document. "*" selects all, which is the default.
	Sheets string `msgpack:"sh,omitempty" json:"sheets,omitempty" needs:"choices of sheets"`
	// ImageEach replaces Image for single documents. It has a mode for each, separated by commas:
	// ",darker" applies only to the second document.
	ImageEach string `msgpack:"ie,omitempty" json:"image_each,omitempty" needs:"image modes of single documents"`
}

// ImageOf returns the rendering mode of the document with index i, or "" if none was chosen.
func (l Layout) ImageOf(i int) string {
	if each := strings.Split(l.ImageEach, ","); i < len(each) && each[i] != "" {
		return each[i]
	}
	return l.Image
}

// WithImage returns l with a rendering mode for the document with index i.
func (l Layout) WithImage(i int, mode string) Layout {
	each := strings.Split(l.ImageEach+strings.Repeat(",", i), ",")
	each[i] = mode
	l.ImageEach = strings.TrimRight(strings.Join(each, ","), ",")
	return l
}

// Rendering describes the fax pages of one document. The documents' pages are the last of a fax.
type Rendering struct {
	Pages   int    `msgpack:"p"`
	Image   string `msgpack:"i,omitempty"` // see Layout.ImageOf
	Scanned bool   `msgpack:"s,omitempty"` // a page is an image or a scan
	// Halftone is the first such page that was taken for a photograph, counted from 1, or 0.
	Halftone int `msgpack:"h,omitempty"`
	// Advice is set inside a node: the note about that page, which a front end that offers the modes can omit.
	Advice string `msgpack:"-"`
}

// Undecided reports whether the document may be a paper or a photograph, and its sender has not chosen a mode.
func (r Rendering) Undecided() bool { return r.Halftone > 0 && r.Image == "" }

// ImageChoice asks for the mode of each Undecided document; see Order.AskImages.
type ImageChoice struct {
	Documents []Rendering `msgpack:"d"` // all those of the fax
}

// ImageChoiceOf returns the question with which err refuses a fax, or nil.
func ImageChoiceOf(err error) *ImageChoice {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Images
	}
	return nil
}

// SheetChoice asks which sheets to send; see Order.AskSheets. Both fields have the form of Layout.Sheets.
type SheetChoice struct {
	All    string `msgpack:"a"`
	Active string `msgpack:"p"` // the proposal
}

// SheetChoiceOf returns the question with which err refuses a fax, or nil.
func SheetChoiceOf(err error) *SheetChoice {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Sheets
	}
	return nil
}

// Values of Layout.Image.
const (
	ImagePlain   = "plain"   // turns all enhancement off
	ImageDarker  = "darker"  // draws every image as writing on paper
	ImagePicture = "picture" // draws everything as a photograph
)

// Allowed values of the Layout fields.
var (
	resolutions = []string{"", "auto", "standard", "fine", "superfine", "best"}
	papers      = []string{"", "auto", "a4", "letter", "legal", "b4", "a3", "own"}
	fits        = []string{"", "fit", "fill", "crop"}
	rotations   = []string{"", "auto", "none", "90", "180", "270"}
	images      = []string{"", "auto", "text", ImagePicture, ImagePlain, ImageDarker}
)

// charsets lists the supported character encodings of plain text.
var charsets = []string{"", "auto", "utf-8",
	"windows-1250", "windows-1251", "windows-1252", "windows-1253", "windows-1254", "windows-1257",
	"iso-8859-1", "iso-8859-2", "iso-8859-5", "iso-8859-7", "iso-8859-9", "iso-8859-13", "iso-8859-15", "iso-8859-16",
	"cp437", "cp850", "cp852", "cp855", "cp858", "cp865", "cp866", "koi8-r", "koi8-u", "macintosh", "x-mac-cyrillic",
	"shift-jis", "euc-jp", "euc-kr", "gb18030", "big5"}

// Resolutions returns the allowed values of Layout.Resolution. "best" selects the highest
// resolution and width that the receiver supports.
func Resolutions() []string { return resolutions[1:] }

// Papers returns the allowed values of Layout.Paper. "own" keeps each page's size, up to
// A3.
func Papers() []string { return papers[1:] }

// Fits returns the allowed values of Layout.Fit: "fit" scales oversized pages down, "fill"
// scales pages to fill the paper, and "crop" cuts off the excess.
func Fits() []string { return fits[1:] }

// Turns returns the allowed values of Layout.Turn. Angles are in degrees clockwise.
func Turns() []string { return rotations[1:] }

// Images returns the allowed values of Layout.Image: "text" is sharp, "picture" is
// dithered, "plain" is not enhanced, and "darker" keeps pale writing.
func Images() []string { return images[1:] }

// Charsets returns the allowed values of Layout.Charset. "auto" detects the encoding.
func Charsets() []string { return charsets[1:] }

// Check validates the options.
func (l *Layout) Check() error {
	for _, f := range [...]struct {
		what, word string
		words      []string
	}{
		{"resolution", l.Resolution, resolutions}, {"page size", l.Paper, papers}, {"fit", l.Fit, fits},
		{"rotation", l.Turn, rotations}, {"image", l.Image, images}, {"charset", l.Charset, charsets},
	} {
		if !slices.Contains(f.words, f.word) {
			return RewordedErrorf(Invalid, "the %s must be one of %s, not %.40q", f.what, strings.Join(f.words[1:], ", "), f.word)
		}
	}
	if l.Margin < 0 || l.Margin > MaxMargin {
		return RewordedErrorf(Invalid, "the margin must be 0 to %d mm, not %d", MaxMargin, l.Margin)
	}
	if len(l.Sheets) > MaxSheetList || strings.ContainsAny(l.Sheets, "?\x00\r\n") {
		return Errorf(Invalid, "name the sheets in a form such as Order/Prices, in at most %d bytes", MaxSheetList)
	}
	return CheckPages(l.Pages)
}

// CheckPages validates a comma-separated list of page numbers and ranges, such as
// "1-3,7,12-".
func CheckPages(s string) error {
	if len(s) > MaxPageList {
		return Errorf(Invalid, "the list of pages has %d bytes; at most %d are allowed", len(s), MaxPageList)
	}
	if s == "" {
		return nil
	}
	for part := range strings.SplitSeq(s, ",") {
		first, last, through := strings.Cut(strings.TrimSpace(part), "-")
		low, ok := parsePage(first)
		high := low
		if last = strings.TrimSpace(last); ok && through && last != "" {
			high, ok = parsePage(last)
		}
		if !ok || high < low {
			return RewordedErrorf(Invalid, "invalid page range %.40q: use a form such as 1-3,7,12-", part)
		}
	}
	return nil
}

func parsePage(s string) (int, bool) {
	n, err := strconv.Atoi(strings.TrimSpace(s))
	return n, err == nil && n >= 1 && n <= maxPage
}

// Or0 returns *l, or the zero Layout if l is nil.
func (l *Layout) Or0() Layout {
	if l == nil {
		return Layout{}
	}
	return *l
}
