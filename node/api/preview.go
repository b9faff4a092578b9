package api

import (
	"cmp"
	"context"
	"io"
	"mime"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/linetime"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// Opener opens a document as TIFF-F.
type Opener = func(context.Context) (io.ReadCloser, error)

// ExportOptions selects the pages and the format of a download.
type ExportOptions struct {
	Pages    string       // page ranges, such as "1-3,7,12-"; "" selects all pages
	PDF      bool         // otherwise TIFF-F, which has no rotation
	Notice   string       // printed on every page
	Rotation fax.Rotation // by page of the whole document
	Reading  *fax.Reading // makes a PDF searchable; may be nil
}

// Preview is the response to a preview request: the length of a fax and any warnings,
// before it is sent.
type Preview struct {
	Pages   int         `json:"pages"`   // including the cover page
	Seconds int         `json:"seconds"` // estimated call duration at 14400 bit/s
	Notes   []string    `json:"notes"`   // conversion notes: guesses and content that could not be rendered
	Doubts  []fax.Doubt `json:"doubts"`  // warnings about numbers that may be mistyped
	To      []string    `json:"to"`      // the recipients' numbers, in international form where they have one
	// LongCall is present if the call is unusually long for its number of pages.
	LongCall *fax.LongCall `json:"long_call,omitempty"`
}

var pagesFormat = parameter{"format", "tiff (default) or pdf"}

// previewOperations renders faxes without sending them. The uploads remain available for
// sending.
var previewOperations = []operation{
	{
		Method: http.MethodPost,
		Path:   "/preview",
		ID:     "preview",
		Says:   "Preview a fax without sending it: page count, call duration and warnings.",
		Body:   Sending{},
		Answer: Preview{},
		handle: jsonResult((*call).preview),
	},
	{
		Method: http.MethodPost,
		Path:   "/preview/pages",
		ID:     "previewPages",
		Says:   "Get the pages as the recipient would receive them, without sending them.",
		Query:  []parameter{pagesFormat},
		Body:   Sending{},
		Answer: pagesBody,
		handle: (*call).previewPages,
	},
}

// resolvedOrder is like order, but fails if a name cannot be resolved.
func (c *call) resolvedOrder() (fax.Order, []fax.Recipient, error) {
	o, to, err := c.order()
	if err == nil && o.Lookup != nil {
		err = o.Lookup.Err
	}
	return o, to, err
}

func (c *call) preview() (Preview, error) {
	o, recipients, err := c.resolvedOrder()
	if err != nil {
		return Preview{}, err
	}
	doc, notes, _, err := c.visit.Preview(c.Context(), o)
	if err != nil {
		return Preview{}, err
	}
	long, err := c.visit.LongCall(c.Context(), o, doc)
	if err != nil {
		return Preview{}, err
	}
	to, resolved := make([]string, len(recipients)), make([]string, len(recipients))
	for i, r := range recipients {
		typed := r.Number
		to[i] = typed
		number, err := c.visit.InternationalNumber(c.Context(), typed)
		if err != nil {
			return Preview{}, err
		}
		resolved[i] = cmp.Or(number, fax.RedactNumber(typed))
	}
	doubts, err := c.visit.Doubts(c.Context(), to)
	return Preview{doc.Pages, linetime.V17.OfDocument(doc.Pages, doc.Size), append([]string{}, notes...), append([]fax.Doubt{}, doubts...), resolved, long}, err
}

func (c *call) previewPages() error {
	o, _, err := c.resolvedOrder()
	if err != nil {
		return err
	}
	doc, notes, open, err := c.visit.Preview(c.Context(), o)
	if err != nil {
		return err
	}
	return c.servePages(forwarded.Notice(notes), func() (fax.Document, io.ReadCloser, error) {
		r, err := open(c.Context())
		return doc, r, err
	})
}

// servePages responds with a document in the requested format. A stored fax has its own warning.
func (c *call) servePages(warning string, open func() (fax.Document, io.ReadCloser, error)) error {
	asPDF, pages := c.query("format") == "pdf", c.query("pages")
	doc, r, err := open()
	if err != nil {
		return err
	}
	defer r.Close()
	if id := c.PathValue("id"); id != "" {
		if warning, err = c.visit.FaxWarning(c.Context(), id); err != nil {
			return err
		}
	}
	if warning != "" {
		c.w.Header().Set("Fax-Warning", mime.QEncoding.Encode("utf-8", warning))
	}
	rotation, err := c.rotation()
	if err != nil {
		return err
	}
	var reading *fax.Reading
	if id := c.PathValue("id"); id != "" && asPDF {
		reading, _ = c.visit.Reading(c.Context(), id) // the pages are still worth having without their text
	}
	opened := func(context.Context) (io.ReadCloser, error) { return io.NopCloser(r), nil }
	switch {
	case c.Export != nil && (pages != "" || !asPDF && warning != "" || asPDF && len(rotation) > 0 || reading != nil):
		return c.Export(c.Context(), c.w, doc, opened, ExportOptions{pages, asPDF, warning, rotation, reading})
	case pages != "":
		return fax.Errorf(fax.Unsupported, "this server cannot select pages; download the whole fax")
	case !asPDF:
		return c.serveFile(io.NopCloser(r), "image/tiff")
	case warning != "" && c.NoticePDF != nil:
		return c.NoticePDF(c.Context(), c.w, doc, opened, warning)
	}
	return c.PDF(c.Context(), c.w, doc, opened)
}
