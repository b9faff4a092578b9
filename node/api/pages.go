package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// RotationChange turns pages of a received fax.
type RotationChange struct {
	Pages   []int `json:"pages,omitempty"` // counted from 1; all pages if omitted
	Degrees *int  `json:"degrees"`         // required; clockwise from the page as received: 0, 90, 180 or 270
}

// SplitRequest copies pages of a received fax to a new fax.
type SplitRequest struct {
	ID    string `json:"id"`    // of the new fax: at least 16 lowercase letters and digits, chosen by the client
	Pages []int  `json:"pages"` // counted from 1
}

// TitleChange sets the title of a received fax.
type TitleChange struct {
	Title *string `json:"title"` // required; at most 256 bytes on one line; "" removes the title
}

// LabelsChange replaces the labels of a received fax.
type LabelsChange struct {
	Labels []string `json:"labels"` // required; at most 16 of up to 100 bytes; [] removes them
}

var pageOperations = []operation{
	{
		Method: http.MethodPut,
		Path:   "/faxes/{id}/title",
		ID:     "setTitle",
		Says:   "Set the title under which everybody sees and finds a received fax.",
		Body:   TitleChange{},
		handle: withBody(func(c *call, q TitleChange) error {
			if q.Title == nil {
				return fax.Errorf(fax.Invalid, "give \"title\"; an empty one removes the title")
			}
			return c.visit.SetTitle(c.Context(), c.PathValue("id"), *q.Title)
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/faxes/{id}/labels",
		ID:     "setLabels",
		Says:   "Replace the labels under which everybody sees and finds a received fax.",
		Body:   LabelsChange{},
		handle: withBody(func(c *call, q LabelsChange) error {
			if q.Labels == nil {
				return fax.Errorf(fax.Invalid, "give \"labels\"; an empty list removes the labels")
			}
			return c.visit.SetLabels(c.Context(), c.PathValue("id"), q.Labels)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/split",
		ID:     "split",
		Says: "Copy pages of a received fax to a new fax for the same accounts and departments, " +
			"except outsiders whose task has ended. Repeating the request is harmless.",
		Body: SplitRequest{},
		handle: withBody(func(c *call, q SplitRequest) error {
			return c.visit.Split(c.Context(), c.PathValue("id"), q.ID, q.Pages)
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/history",
		ID:     "history",
		Says:   "List who saw and handled a fax, newest first, up to 1,000 entries.",
		Answer: Page[fax.Activity]{},
		handle: fullList(func(c *call) ([]fax.Activity, error) { return c.visit.History(c.Context(), c.PathValue("id")) }),
	},
	{
		Method: http.MethodPatch,
		Path:   "/faxes/{id}/rotation",
		ID:     "rotatePages",
		Says: "Set the angle at which everybody sees pages of a received fax. " +
			"PDF downloads follow it; the TIFF file stays as received.",
		Body: RotationChange{},
		handle: withBody(func(c *call, q RotationChange) error {
			if q.Degrees == nil { // read as 0, it would undo a rotation
				return fax.Errorf(fax.Invalid, "give \"degrees\": 0, 90, 180 or 270")
			}
			return c.visit.RotatePages(c.Context(), c.PathValue("id"), q.Pages, *q.Degrees)
		}),
	},
}

// rotation returns the saved page rotations of the fax whose ID is in the request URL, or nil.
func (c *call) rotation() (fax.Rotation, error) {
	if c.PathValue("id") == "" {
		return nil, nil
	}
	return c.visit.FaxRotation(c.Context(), c.PathValue("id"))
}
