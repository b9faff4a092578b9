package api

import (
	"context"
	"math"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Retention is an optional extension of Visit that manages how long faxes are kept.
type Retention interface {
	RetentionRules(ctx context.Context) ([]fax.RetentionRule, error)
	SetRetention(ctx context.Context, c fax.RetentionChange) error
	PreviewRetention(ctx context.Context, change *fax.RetentionChange) (fax.RetentionPreview, error)
	RetentionHolds(ctx context.Context) ([]fax.RetentionHold, error)
	PutRetentionHold(ctx context.Context, id, why string) error
	DropRetentionHold(ctx context.Context, id string) error
}

// RetentionPeriod is the time for which faxes are kept.
type RetentionPeriod struct {
	Days *int `json:"days"` // required; 0 keeps faxes forever
}

var departmentRule = parameter{"department", "the department whose rule is meant; omit it for the cluster's rule"}

var retentionOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/retention",
		ID:     "listRetention",
		Says:   "List the retention rules. Without rules, all faxes are kept forever.",
		Answer: Page[fax.RetentionRule]{},
		handle: fullList(func(c *call) ([]fax.RetentionRule, error) {
			return c.visit.RetentionRules(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/retention",
		ID:     "setRetention",
		Says: "Set for how many days faxes are kept; 0 keeps them forever. " +
			"Expired faxes are deleted within an hour, which cannot be undone.",
		Query: []parameter{departmentRule},
		Body:  RetentionPeriod{},
		handle: withBody(func(c *call, q RetentionPeriod) error {
			if q.Days == nil {
				return fax.Errorf(fax.Invalid, `"days" is required; 0 keeps faxes forever`)
			}
			return c.visit.SetRetention(c.Context(), fax.RetentionChange{Department: c.query("department"), Days: *q.Days})
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/retention",
		ID:     "deleteRetention",
		Says:   "Remove a retention rule. A department then follows the cluster's rule.",
		Query:  []parameter{departmentRule},
		handle: noContent(func(c *call) error {
			return c.visit.SetRetention(c.Context(), fax.RetentionChange{Department: c.query("department"), Remove: true})
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/retention/preview",
		ID:     "previewRetention",
		Says:   "Show which faxes retention would delete now. Nothing is changed.",
		Query:  []parameter{{"days", "assume this period instead of the current rule"}, departmentRule},
		Answer: fax.RetentionPreview{},
		handle: jsonResult(previewRetention),
	},
	{
		Method: http.MethodGet,
		Path:   "/retention/holds",
		ID:     "listRetentionHolds",
		Says:   "List the faxes that are protected from deletion.",
		Answer: Page[fax.RetentionHold]{},
		handle: fullList(func(c *call) ([]fax.RetentionHold, error) {
			return c.visit.RetentionHolds(c.Context())
		}),
	},
	{
		Method: http.MethodPut,
		Path:   "/retention/holds/{id}",
		ID:     "putRetentionHold",
		Says:   "Protect a fax or an order from retention and from deletion by users.",
		Body:   Reason{},
		handle: withBody(func(c *call, q Reason) error {
			return c.visit.PutRetentionHold(c.Context(), c.PathValue("id"), q.Why)
		}),
	},
	{
		Method: http.MethodDelete,
		Path:   "/retention/holds/{id}",
		ID:     "deleteRetentionHold",
		Says:   "Release a retention hold.",
		handle: noContent(func(c *call) error {
			return c.visit.DropRetentionHold(c.Context(), c.PathValue("id"))
		}),
	},
}

func previewRetention(c *call) (fax.RetentionPreview, error) {
	days, err := c.number("days", 0)
	switch {
	case err != nil:
		return fax.RetentionPreview{}, err
	case c.query("days") != "":
		return c.visit.PreviewRetention(c.Context(), &fax.RetentionChange{Department: c.query("department"), Days: int(min(days, math.MaxInt32))})
	case c.query("department") != "":
		return fax.RetentionPreview{}, fax.Errorf(fax.Invalid, "the parameter department requires the parameter days")
	}
	return c.visit.PreviewRetention(c.Context(), nil)
}
