package api

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Disclosure is an entry of the activity record by which somebody saw or got the fax in "object".
type Disclosure struct {
	fax.Activity
	CopyOf      string `json:"copy_of,omitempty"`     // the selected fax of which this one is a copy
	Deleted     bool   `json:"deleted,omitempty"`     // the fax no longer exists
	Unconfirmed bool   `json:"unconfirmed,omitempty"` // the outcome of the delivery is not on record
}

// DisclosureReport lists disclosures, and the reasons why some may be missing.
type DisclosureReport struct {
	Items   []Disclosure `json:"items"`             // oldest first
	Unknown []string     `json:"unknown,omitempty"` // faxes, a number or an account of the request that are not on record
	Away    []string     `json:"away,omitempty"`    // unreachable nodes, whose recent entries are missing
	Expired fax.Millis   `json:"expired,omitempty"` // the entries up to this time have been deleted
	Lost    bool         `json:"lost,omitempty"`    // some archived entries are on no node
}

var disclosureOperations = []operation{{
	Method: http.MethodGet,
	Path:   "/disclosures",
	ID:     "disclosures",
	Says:   "Report who saw some faxes or their copies, or what a person saw. It needs the right audit or administer.",
	Query: []parameter{
		{"fax", "complete fax IDs, separated by commas"},
		{"number", "adds the faxes that came from this number or went to it"},
		{"who", "only what this account saw"},
		{"from", "start time, in " + millisUnit},
		{"until", "end time (exclusive), in " + millisUnit},
	},
	Answer: DisclosureReport{},
	handle: jsonResult((*call).disclosures),
}}

func (c *call) disclosures() (DisclosureReport, error) {
	from, fromErr := c.number("from", 0)
	until, untilErr := c.number("until", 0)
	if err := cmp.Or(fromErr, untilErr); err != nil {
		return DisclosureReport{}, err
	}
	q := disclosure.Query{
		Faxes:   strings.Fields(strings.ReplaceAll(c.query("fax"), ",", " ")),
		Number:  c.query("number"),
		Account: c.query("who"),
		From:    fax.Millis(from),
		Until:   fax.Millis(until),
	}
	r, err := c.visit.Disclosures(c.Context(), q)
	if err == nil && !q.ByFax() && q.Account == "" { // an empty report would say that nobody saw anything
		err = fax.Errorf(fax.Invalid, "give at least one of the parameters fax, number and who")
	}
	report := DisclosureReport{Items: []Disclosure{}, Unknown: r.Unknown, Away: r.Away, Expired: r.Expired, Lost: r.Lost}
	for _, row := range r.Rows {
		report.Items = append(report.Items, Disclosure(row))
	}
	return report, err
}
