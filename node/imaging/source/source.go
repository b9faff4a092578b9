// Package source detects a document's format and renders its pages in greyscale at any
// requested size.
//
// The format is detected from the content, not the file name. Pages are not cached and use
// memory only while they are rendered. Conversion to black and white and layout on the fax
// page are left to the caller.
package source

import (
	"context"
	"errors"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Limits on a document.
const (
	MaxDocument = 256 << 20 // bytes
	MaxPages    = 1000
	MaxPixels   = 110_000_000 // per image; phones take 108 million
	MaxSide     = 65_535      // width and height in pixels
)

// Errors caused by the document. Any other error is not the document's fault.
var (
	ErrUnsupported = errors.New("document cannot be faxed")
	ErrDamaged     = errors.New("document is damaged")
	ErrTooLarge    = errors.New("document is too large")
	ErrPassword    = errors.New("document is encrypted") // the password is missing or wrong
	ErrTooCostly   = errors.New("document exceeds the time or memory limit")
)

// ErrProgram accompanies one of the errors above if an external converter is missing or
// failed. Another node may succeed.
var ErrProgram = errors.New("external converter is missing or failed")

// programError wraps an error so that it also matches ErrProgram.
type programError struct{ error }

func (e programError) Unwrap() error        { return e.error }
func (e programError) Is(target error) bool { return target == ErrProgram }

// Document is an open document. It and its pages are safe for concurrent use.
type Document interface {
	Kind() Kind
	// Len returns the number of pages, which is at least 1.
	Len() int
	// Page returns page i, counted from 0, without rendering it. The page is valid until
	// the document is closed.
	Page(ctx context.Context, i int) (Page, error)
	// Close releases the document's resources.
	Close() error
}

// Linked is a Document that can reference external images, as a web page does. They are not
// loaded.
type Linked interface {
	Document
	// Outside returns the number of external images.
	Outside() int
}

// Page is a page of a document. Its methods return one of this package's errors, an I/O
// error, or an error from a callback or ctx.
type Page interface {
	// Size returns the physical size of the page after rotation. It is zero if the document
	// does not specify one, as with most photographs and screenshots.
	Size() Size

	// Pixels returns the native pixel size of the page after rotation. It is 0 x 0 for a
	// vector page, such as a PDF page. A page without a Size always has Pixels.
	Pixels() (width, height int)

	// Gray renders the page at width x height pixels, which need not be square. Both
	// dimensions must be from 1 to MaxSide, and their product at most MaxPixels.
	//
	// It calls band with one or more rows at a time, from top to bottom. y is the first
	// row, and rows holds width bytes per row. 0 is black and 255 white; transparent areas
	// are white. band may modify rows but must not retain it. An error from band stops
	// rendering and is returned.
	//
	// At its native size a page is rendered exactly. Smaller sizes use area averaging, so
	// thin lines become lighter but do not vanish; to keep them black, render at native
	// size and reduce afterwards. An image needs a few rows of memory if its format allows,
	// and at most one byte per native pixel.
	Gray(ctx context.Context, width, height int, band func(y int, rows []uint8) error) error

	// Bitmap returns the exact pixels and the resolution (zero if unknown) of a bilevel
	// page, so that a fax can be resent unchanged. It returns nil for other pages.
	Bitmap(ctx context.Context) (*t4.Bitmap, t4.Resolution, error)
}

// Incomplete is a Page that can be rendered with content missing.
type Incomplete interface {
	Page
	// Lost returns the content that was missing when the page was last rendered.
	Lost() Lost
}

// Lost counts a page's unrenderable content: characters that no font has, and damaged
// images. Boxes are drawn in their place.
type Lost struct {
	Letters  int
	First    rune
	Pictures int
	// InFields counts the characters in form fields that no font has.
	InFields      int
	FirstInFields rune
}

// Size is the physical size of a page.
type Size struct{ Width, Height float64 } // mm

// Kind is a document format.
type Kind string

// Document formats. PostScript and those after it need an external converter; see
// conversions.go.
const (
	TIFF       Kind = "TIFF"
	PNG        Kind = "PNG"
	JPEG       Kind = "JPEG"
	GIF        Kind = "GIF"
	BMP        Kind = "BMP"
	WebP       Kind = "WebP"
	PNM        Kind = "PNM" // PBM, PGM and PPM
	PWG        Kind = "PWG raster"
	URF        Kind = "Apple raster"
	Text       Kind = "text"
	Mail       Kind = "e-mail"
	PDF        Kind = "PDF"
	PostScript Kind = "PostScript"
	Office     Kind = "office document"
	HTML       Kind = "web page"
	SVG        Kind = "SVG drawing"
	HEIC       Kind = "HEIC picture"
	AVIF       Kind = "AVIF picture"
)

// Drawn reports whether Opener can open documents of kind k. It is false for Text and Mail,
// which package imaging converts itself, and for the empty Kind.
func (k Kind) Drawn() bool { return k != Text && k != Mail && k != "" }
