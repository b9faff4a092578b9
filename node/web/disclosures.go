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
	unmatched := false
	words := strings.TrimSpace(r.openQuery(r.URL).Get("search"))
	if words != "" && r.session().Rights&(fax.MayAdminister|fax.MayAudit) != 0 { // others are refused below
		exact, near, err := r.faxesWith(words)
		if err != nil {
			return nil, nil, err
		}
		q.Found = slices.DeleteFunc(exact, func(id string) bool { return slices.Contains(q.Faxes, id) })
		q.Faxes, q.Words, q.Searched = append(q.Faxes, q.Found...), words, true
		near = slices.DeleteFunc(near, func(id string) bool { return slices.Contains(q.Faxes, id) })
		incomplete, _ := r.visit.TextIndexIncomplete(r.Context()) // the search has checked the rights
		warn(incomplete, r.T("This server has not indexed the text of all faxes yet, so the search may miss some. Search again later."))
		warn(!r.session().Rights.Has(fax.MaySeeAll), r.T("The search covers only the faxes that you may see."))
		warn(len(near) > 0, r.T("These faxes have similar words, and are left out unless you add their IDs: %s", strings.Join(near, " ")))
		unmatched = len(exact) == 0
	}
	report, err := r.visit.Disclosures(r.Context(), q)
	warn(unmatched && !report.Filed, r.T("Nothing is on record for: %s. Check the spelling.", q.Words))
	warn(len(report.Partial) > 0,
		r.T("Other pages of these faxes are left out unless you add their IDs: %s", strings.Join(report.Partial, " ")))
	warn(len(report.Unknown) > 0, r.T("Nothing is on record for: %s. Check the spelling.", strings.Join(report.Unknown, ", ")))
	warn(len(report.Away) > 0, r.T("The latest entries of disconnected servers are missing: %s.", strings.Join(report.Away, ", ")))
	warn(report.Expired != 0, r.T("Entries up to %s have expired.", report.Expired.Time().In(r.Zone).Format(time.DateOnly)))
	warn(report.Textless > 0,
		r.T("The search misses %d fax whose text has not been read.|The search misses %d faxes whose text has not been read.", report.Textless))
	warn(report.Lost, r.T("Some archived entries are lost."))
	return report.Rows, warnings, err
}

// faxesWith returns the IDs of the faxes that a search finds, and of its near matches.
func (r *request) faxesWith(words string) (exact, near []string, err error) {
	found, err := r.visit.SearchFaxes(r.Context(), fax.Query{
		Words:      words,
		All:        true,
		NoSnippets: true,
		AddNear:    true,
		Trays:      []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash, fax.TrayJunk},
		Limit:      maxFoundFaxes,
	})
	for _, item := range found {
		if item.Near {
			near = append(near, item.Place().ID)
		} else {
			exact = append(exact, item.Place().ID)
		}
	}
	if len(exact) == maxFoundFaxes {
		err = fax.Errorf(fax.Invalid, "the search finds too many faxes; add more words")
	}
	return exact, near, err
}

func (r *request) disclosures() error {
	rows, warnings, err := r.disclosureReport()
	p, code := disclosuresPage{Query: r.openQuery(r.URL), Warnings: warnings, More: len(rows) > maxShownRows}, http.StatusOK
	switch kind := fax.KindOf(err); {
	case kind == fax.Invalid || kind == fax.TooLarge:
		p.Form.Wrong, code = r.ErrorText(err), httpStatus(err)
	case err != nil:
		return err
	case r.term("fax")+r.term("number")+strings.TrimSpace(p.Query.Get("search"))+r.term("who") != "":
		p.CSV = disclosuresPath + ".csv?" + r.sealQuery(p.Query)
	}
	for _, row := range slices.Backward(rows[max(0, len(rows)-maxShownRows):]) {
		shown := r.activityRow(row.Activity)
		if row.What == disclosure.PasswordReset {
			shown.Detail = r.T("for %s; this person could then have signed in to that account", row.Detail)
		}
		p.Rows = append(p.Rows, disclosureRow{shown, row.CopyOf, row.Deleted, row.Unconfirmed})
	}
	return r.render(code, "disclosures", r.T("Disclosures"), disclosuresPath, p)
}

func (r *request) exportDisclosures() error {
	rows, warnings, err := r.disclosureReport()
	if err != nil {
		return err
	}
	header := strings.Fields("time who action detail fax copy_of deleted node entry unconfirmed person person_id account_deleted")
	cells := [][]string{header}
	for _, text := range warnings {
		row := make([]string, len(header))
		row[2], row[3] = "warning", text
		cells = append(cells, row)
	}
	for _, x := range rows {
		personID := ""
		if x.Actor().ID != 0 {
			personID = strconv.FormatUint(x.Actor().ID, 10)
		}
		cells = append(cells, []string{
			x.At.Time().In(r.Zone).Format(time.RFC3339),
			x.Who,
			x.What,
			x.Detail,
			x.Object,
			x.CopyOf,
			strconv.FormatBool(x.Deleted),
			x.Node,
			strconv.FormatUint(x.Seq, 10),
			strconv.FormatBool(x.Unconfirmed),
			x.Actor().FullName,
			personID,
			strconv.FormatBool(x.Former),
		})
	}
	r.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	r.w.Header().Set("Content-Disposition", `attachment; filename="disclosures.csv"`)
	_ = table.WriteRows(r.w, slices.Values(cells)) // fails only if the browser has disconnected
	return nil
}
