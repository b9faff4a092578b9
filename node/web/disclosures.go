package web

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

const (
	disclosuresPath = "/admin/disclosures"

	maxFoundFaxes = 500 // that a search adds to a report
)

// disclosuresPage is the data of the page "Disclosures".
type disclosuresPage struct {
	Query    url.Values
	CSV      string // "" until a report is asked for
	Form     form
	Warnings []string
	Rows     []disclosureRow
	More     bool // rows were left out
}

type disclosureRow struct {
	activityRow
	CopyOf               string
	Deleted, Unconfirmed bool
}

// disclosureReport returns the report that the URL asks for, and the reasons why it may be incomplete.
func (r *request) disclosureReport() (rows []disclosure.Row, warnings []string, err error) {
	warn := func(applies bool, text string) {
		if applies {
			warnings = append(warnings, text)
		}
	}
	q := disclosure.Query{Faxes: splitList(strings.Join(strings.Fields(r.term("fax")), ",")), Number: r.term("number"), Account: r.term("who"), From: r.dayStart("first", 0), Until: r.dayStart("last", 1)}
	if words := r.term("search"); words != "" && r.session().Rights&(fax.MayAdminister|fax.MayAudit) != 0 { // others are refused below
		found, err := r.visit.SearchFaxes(r.Context(), fax.Query{Words: words, All: true, NoSnippets: true, Trays: []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash}, Limit: maxFoundFaxes})
		if err != nil {
			return nil, nil, err
		}
		for _, item := range found {
			q.Faxes = append(q.Faxes, item.Place().ID)
		}
		if len(found) == maxFoundFaxes {
			return nil, nil, fax.Errorf(fax.Invalid, "the search finds too many faxes; add more words")
		}
		incomplete, _ := r.visit.TextIndexIncomplete(r.Context()) // the search has checked the rights
		warn(incomplete, r.T("This server has not indexed the text of all faxes yet, so the search may miss some. Search again later."))
		if warn(len(found) == 0, r.T("Nothing is on record for: %s. Check the spelling.", words)); !q.ByFax() {
			return nil, warnings, nil // a query without faxes would select all of them
		}
	}
	report, err := r.visit.Disclosures(r.Context(), q)
	warn(len(report.Unknown) > 0, r.T("Nothing is on record for: %s. Check the spelling.", strings.Join(report.Unknown, ", ")))
	warn(len(report.Away) > 0, r.T("The latest entries of disconnected servers are missing: %s.", strings.Join(report.Away, ", ")))
	warn(report.Expired != 0, r.T("Entries up to %s have expired.", report.Expired.Time().In(r.Zone).Format(time.DateOnly)))
	warn(report.Lost, r.T("Some archived entries are lost."))
	return report.Rows, warnings, err
}

func (r *request) disclosures() error {
	rows, warnings, err := r.disclosureReport()
	p, code := disclosuresPage{Query: r.URL.Query(), Warnings: warnings, More: len(rows) > maxShownRows}, http.StatusOK
	switch kind := fax.KindOf(err); {
	case kind == fax.Invalid || kind == fax.TooLarge:
		p.Form.Wrong, code = r.ErrorText(err), httpStatus(err)
	case err != nil:
		return err
	case r.term("fax")+r.term("number")+r.term("search")+r.term("who") != "":
		p.CSV = disclosuresPath + ".csv?" + p.Query.Encode()
	}
	for _, row := range slices.Backward(rows[max(0, len(rows)-maxShownRows):]) {
		p.Rows = append(p.Rows, disclosureRow{r.activityRow(row.Activity), row.CopyOf, row.Deleted, row.Unconfirmed})
	}
	return r.render(code, "disclosures", r.T("Disclosures"), disclosuresPath, p)
}

func (r *request) exportDisclosures() error {
	rows, warnings, err := r.disclosureReport()
	if err != nil {
		return err
	}
	cells := [][]string{{"time", "who", "action", "detail", "fax", "copy_of", "deleted", "node", "entry", "unconfirmed"}}
	for _, text := range warnings {
		cells = append(cells, []string{"", "", "warning", text, "", "", "", "", "", ""})
	}
	for _, x := range rows {
		cells = append(cells, []string{x.At.Time().In(r.Zone).Format(time.RFC3339), x.Who, x.What, x.Detail, x.Object, x.CopyOf, strconv.FormatBool(x.Deleted), x.Node, strconv.FormatUint(x.Seq, 10), strconv.FormatBool(x.Unconfirmed)})
	}
	r.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	r.w.Header().Set("Content-Disposition", `attachment; filename="disclosures.csv"`)
	_ = table.WriteRows(r.w, slices.Values(cells)) // fails only if the browser has disconnected
	return nil
}
