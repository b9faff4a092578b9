package api

import (
	"cmp"
	"context"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Reports is the part of Visit for usage reports.
type Reports interface {
	Report(ctx context.Context, f fax.ReportFilter) (fax.Report, error)
}

// maxReport is the maximum number of rows in a report.
const maxReport = 10_000

var reportOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/report",
		ID:     "report",
		Says:   "Count sent, failed and received faxes. Days are in the node's time zone.",
		Query: []parameter{
			{
				"by",
				"group rows by account (default), department, site, line, day, number or label; " +
					"label:NAME groups by the values of the labels NAME=VALUE",
			},
			{"from", "start time, in milliseconds since 1970 UTC"},
			{"until", "end time (exclusive), in milliseconds since 1970 UTC"},
		},
		Answer: fax.Report{},
		handle: jsonResult((*call).report),
	},
}

func (c *call) report() (fax.Report, error) {
	from, err := c.number("from", 0)
	if err != nil {
		return fax.Report{}, err
	}
	until, err := c.number("until", 0)
	if err != nil {
		return fax.Report{}, err
	}
	f := fax.ReportFilter{By: cmp.Or(c.query("by"), fax.ByAccount), From: fax.Millis(from), Until: fax.Millis(until)}
	return fax.WholeReport(f, maxReport, func(f fax.ReportFilter) (fax.Report, error) { return c.visit.Report(c.Context(), f) })
}
