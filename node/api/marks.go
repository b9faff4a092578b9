package api

import (
	"bytes"
	"io"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SignatureChange sets the account's handwritten signature.
type SignatureChange struct {
	Upload string `json:"upload"` // upload ID of an image or PDF with dark ink on white; only its first page is used
}

var markOperations = []operation{
	{
		Method: http.MethodPost,
		Path:   "/preview/canvas",
		ID:     "previewCanvas",
		Says:   "Get the sizes of the pages and marks of a fax without sending it.",
		Body:   Sending{},
		Answer: fax.Canvas{},
		handle: jsonResult(func(c *call) (fax.Canvas, error) {
			o, _, err := c.resolvedOrder()
			if err != nil {
				return fax.Canvas{}, err
			}
			p, err := c.visit.PreviewMarks(c.Context(), o)
			return p.Canvas, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/signature",
		ID:     "getSignature",
		Says:   "Get the account's own signature.",
		Answer: binaryBody{"image/png"},
		handle: func(c *call) error {
			image, err := c.visit.Signature(c.Context())
			if err != nil {
				return err
			}
			return c.serveFile(io.NopCloser(bytes.NewReader(image)), "image/png")
		},
	},
	{
		Method: http.MethodPut,
		Path:   "/signature",
		ID:     "putSignature",
		Says:   "Store the account's signature, cropped to its ink and reduced to at most 900 by 400 pixels.",
		Body:   SignatureChange{},
		handle: withBody(func(c *call, q SignatureChange) error {
			if q.Upload == "" {
				return fax.Errorf(fax.Invalid, "give the ID of the uploaded image in \"upload\"")
			}
			return c.visit.SetSignature(c.Context(), q.Upload)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/signature",
		ID:     "deleteSignature",
		Says:   "Remove the account's signature.",
		handle: noContent(func(c *call) error { return c.visit.SetSignature(c.Context(), "") }),
	},
}
