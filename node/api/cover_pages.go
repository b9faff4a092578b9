package api

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

var coverOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/cover-pages",
		ID:     "listCoverPages",
		Says:   "List the cover pages that are stored in the cluster. There are at most 100.",
		Answer: Page[fax.CoverPage]{},
		handle: fullList(func(c *call) ([]fax.CoverPage, error) {
			return c.visit.CoverPages(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/cover-pages/{name}",
		ID:     "putCoverPage",
		Says:   "Add or replace a cover page. The logo may have 512 KiB and 8 million pixels.",
		Body:   fax.CoverPage{},
		handle: withBody(func(c *call, p fax.CoverPage) error {
			if p.Name != "" && fax.Fold(p.Name) != fax.Fold(c.PathValue("name")) {
				return fax.Errorf(fax.Invalid, "the name in the body differs from the one in the path")
			}
			p.Name = c.PathValue("name")
			return c.visit.PutCoverPage(c.Context(), p)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/cover-pages/{name}",
		ID:     "removeCoverPage",
		Says:   "Remove a cover page. Faxes that already have it are unchanged.",
		handle: noContent(func(c *call) error {
			return c.visit.DropCoverPage(c.Context(), c.PathValue("name"))
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/preview/cover",
		ID:     "previewCoverPage",
		Says:   "Get a cover page with sample text.",
		Query: []parameter{
			{"name", "a stored cover page; default: the account's default"},
			{"language", "of the built-in layout: en, de, fr, es or ja"},
			pagesFormat,
		},
		Answer: binaryBody{"image/tiff"},
		handle: func(c *call) error {
			doc, open, err := CoverSample(c.visit.PreviewCoverPage(c.Context(), c.query("name"), c.query("language")))
			if err != nil {
				return err
			}
			return c.servePages("", func() (fax.Document, io.ReadCloser, error) {
				r, err := open(c.Context())
				return doc, r, err
			})
		},
	},
}

// CoverSample turns the result of the desk's PreviewCoverPage into a document.
func CoverSample(file []byte, err error) (fax.Document, Opener, error) {
	if err != nil {
		return fax.Document{}, nil, err
	}
	f, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		return fax.Document{}, nil, err
	}
	doc := fax.Document{Hash: fmt.Sprintf("%x", sha256.Sum256(file)), Size: int64(len(file)), Pages: f.Len()}
	return doc, func(context.Context) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(file)), nil }, nil
}
