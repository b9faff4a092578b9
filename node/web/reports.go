package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/modem/status"
)

const (
	reportsPath = "/admin/reports"

	maxReportDays = 3660   // length of a report's period
	maxReportRows = 100000 // rows of a report, as a limit on memory
	maxShownRows  = 500    // rows on the page; the CSV file has all
	maxChartDays  = 93     // a longer period has one column per month
)

var reportGroups = map[string]string{
	fax.ByAccount: msg("Account"), fax.ByDepartment: msg("Department"), fax.BySite: msg("Site"),
	fax.ByLine: msg("Line"), fax.ByDay: msg("Day"), fax.ByNumber: msg("Number"), fax.ByLabel: msg("Labels"),
}

// reportPage is the data of the page "Reports".
type reportPage struct {
	By, First, Last string // the query; the days are inclusive
	Kinds           []string
	Names           map[string]string // of the kinds
	Form            form

	Columns []bar // faxes over time
	Highest int   // number of faxes in the highest column
	Rows    []bar
	More    bool // rows were left out
	Total   bar
	CSV     string
}

// bar is the traffic of a day or a row, as a stacked bar.
type bar struct {
	Name string
	fax.Traffic
	Parts []barPart
	Why   string // Cause as a sentence
}

// barPart is a segment of a bar, in percent of the longest bar.
type barPart struct {
	Class        string
	Start, Width float64
}

func (b bar) faxes() int { return b.Sent + b.Failed + b.Received }

// CallTime returns the duration of all calls in minutes, rounded up.
func (b bar) CallTime() int64 { return (b.SendTime + b.ReceiveTime + 59999) / 60000 }

// scale computes the widths of the received, sent and failed segments of each bar in a chart. It
// returns the number of faxes in the longest bar.
func scale(bars []bar) (longest int) {
	for _, b := range bars {
		longest = max(longest, b.faxes())
	}
	for i, b := range bars {
		start := 0.0
		for j, n := range []int{b.Received, b.Sent, b.Failed} {
			if n > 0 {
				width := 100 * float64(n) / float64(longest)
				bars[i].Parts = append(bars[i].Parts, barPart{[]string{"received", "sent", "failed"}[j], start, width})
				start += width
			}
		}
	}
	return longest
}

// timeline returns a bar for each day from first to last, or for each month of a long period.
// It includes those without faxes.
func timeline(days []fax.ReportRow, first, last time.Time) (bars []bar) {
	traffic := map[string]fax.Traffic{}
	for _, row := range days {
		traffic[row.Of] = row.Traffic
	}
	layout := time.DateOnly
	if !last.Before(first.AddDate(0, 0, maxChartDays)) {
		layout = "2006-01"
	}
	for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
		if name := day.Format(layout); len(bars) == 0 || bars[len(bars)-1].Name != name {
			bars = append(bars, bar{Name: name})
		}
		bars[len(bars)-1].Add(traffic[day.Format(time.DateOnly)])
	}
	return bars
}

// reportQuery returns a report page with the period and grouping from the request's URL. The
// default is the last 30 days, grouped by account.
func (r *request) reportQuery() reportPage {
	q, today := r.URL.Query(), r.Now.In(r.Zone)
	return reportPage{
		By: cmp.Or(q.Get("by"), fax.ByAccount), Kinds: fax.ReportKinds, Names: reportGroups,
		First: cmp.Or(q.Get("first"), today.AddDate(0, 0, -29).Format(time.DateOnly)), Last: cmp.Or(q.Get("last"), today.Format(time.DateOnly)),
	}
}

// period returns the first and last day of the report, at midnight UTC.
func (p *reportPage) period() (first, last time.Time, err error) {
	first, firstErr := time.Parse(time.DateOnly, p.First)
	last, lastErr := time.Parse(time.DateOnly, p.Last)
	if firstErr != nil || lastErr != nil || last.Before(first) || last.After(first.AddDate(0, 0, maxReportDays)) {
		err = fax.Errorf(fax.Invalid, "choose a period from one day to ten years")
	}
	return first, last, err
}

// report returns the whole report for a period of days in the user's time zone.
func (r *request) report(by string, first, last time.Time) (fax.Report, error) {
	start := func(day time.Time) fax.Millis {
		return fax.At(time.Date(day.Year(), day.Month(), day.Day(), 0, 0, 0, 0, r.Zone))
	}
	f := fax.ReportFilter{By: by, From: start(first), Until: start(last.AddDate(0, 0, 1))}
	f.Zones = fax.ZonesIn(r.Zone, f.From, min(f.Until, fax.At(r.Now)+1))
	return fax.WholeReport(f, maxReportRows, func(f fax.ReportFilter) (fax.Report, error) { return r.visit.Report(r.Context(), f) })
}

func (r *request) reports() error {
	p, code := r.reportQuery(), http.StatusOK
	if err := r.fillReport(&p); fax.KindOf(err) == fax.Invalid || fax.KindOf(err) == fax.TooLarge {
		p.Form.Wrong, code = r.ErrorText(err), httpStatus(err)
	} else if err != nil {
		return err
	}
	return r.render(code, "reports", r.T("Reports"), reportsPath, p)
}

func (r *request) fillReport(p *reportPage) error {
	first, last, err := p.period()
	if err != nil {
		return err
	}
	report, err := r.report(p.By, first, last)
	days := report
	if err == nil && p.By != fax.ByDay {
		days, err = r.report(fax.ByDay, first, last)
	}
	if err != nil {
		return err
	}
	unnamed := r.T("None#report")
	if p.By == fax.ByAccount {
		unnamed = r.T("Not assigned to a person")
	}
	for _, row := range report.Rows {
		p.Rows = append(p.Rows, bar{Name: cmp.Or(row.Of, unnamed), Traffic: row.Traffic})
	}
	if p.By != fax.ByDay {
		slices.SortStableFunc(p.Rows, func(a, b bar) int { return b.faxes() - a.faxes() })
	}
	p.Rows, p.More = p.Rows[:min(len(p.Rows), maxShownRows)], len(p.Rows) > maxShownRows
	for i, row := range p.Rows {
		if row.Cause != 0 {
			p.Rows[i].Why = r.Sentence(status.Code(row.Cause).Sentence())
		}
		if p.By == fax.ByAccount {
			p.Rows[i].Name = r.fullName(row.Name)
		}
	}
	scale(p.Rows)
	p.Columns, p.Total = timeline(days.Rows, first, last), bar{Name: r.T("Total"), Traffic: report.Total}
	p.Highest = scale(p.Columns)
	p.CSV = reportsPath + ".csv?" + url.Values{"by": {p.By}, "first": {p.First}, "last": {p.Last}}.Encode()
	return nil
}

func (r *request) exportReport() error {
	p := r.reportQuery()
	first, last, err := p.period()
	if err != nil {
		return err
	}
	report, err := r.report(p.By, first, last)
	if err != nil {
		return err
	}
	r.w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	r.w.Header().Set("Content-Disposition", `attachment; filename="report-`+p.First+`.csv"`)
	_ = table.WriteRows(r.w, slices.Values(report.Cells(p.By))) // fails only if the browser has disconnected
	return nil
}
