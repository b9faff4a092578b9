package reports

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
)

// Disclosures reports who saw the selected faxes, their copies or their batches, or what a person saw.
// The report is itself recorded. A query that selects nothing only checks the caller's rights.
func (r Reports) Disclosures(ctx context.Context, q disclosure.Query) (report disclosure.Report, err error) {
	a, err := r.Auditor()
	if err != nil || !q.ByFax() && q.Account == "" {
		return report, err
	}
	if q.Until != 0 && q.Until <= q.From {
		return report, fax.Errorf(fax.Invalid, "the report period ends before it begins")
	}
	if _, err := r.Freshen(ctx, "report"); err != nil {
		return report, err
	}
	var filed []string
	if q.Words != "" && a.Rights.Has(fax.MaySeeAll) { // a search misses the values of a filing that was corrected
		filed, err = r.Ledger.FiledUnder(naming.Composed(q.Words))
		if err != nil {
			return report, err
		}
		isFiled := func(id string) bool { return slices.Contains(filed, id) }
		q.Found = slices.DeleteFunc(slices.Clone(q.Found), isFiled)
		q.Faxes = append(slices.DeleteFunc(slices.Clone(q.Faxes), isFiled), filed...)
	}
	q.Account = naming.Composed(q.Account)
	mail, _ := r.Ledger.MailAccount(q.Account) // a deleted account has entries, but no address
	trace := disclosure.NewTrace(q, mail.Address)
	trace.Webhooks, err = r.Ledger.WebhooksOfProgram(q.Account)
	if err != nil {
		return report, err
	}
	if err := trace.AddBatches(func(s disclosure.Sources) error { return r.Record.Scan(ctx, s) }); err != nil {
		return report, err
	}
	if err := r.Record.Scan(ctx, trace); err != nil {
		return report, err
	}
	if report, err = trace.Report(); err != nil {
		return report, err
	}
	if _, _, err := r.Ledger.Account(q.Account); err != nil && q.Account != "" && len(report.Rows) == 0 {
		report.Unknown = append(report.Unknown, q.Account)
	}
	report.Filed = len(filed) > 0
	resets := disclosure.NewResets(report.Rows)
	if err := r.Record.Scan(ctx, resets); err != nil {
		return report, err
	}
	report.Rows = resets.Insert(report.Rows)
	r.Note(fax.Activity{
		At:     access.Now(),
		Who:    a.By(),
		Node:   r.Node,
		What:   "report-disclosures",
		Object: q.Account,
		Detail: strings.TrimSpace(q.Number + " " + strings.Join(q.Faxes[:min(len(q.Faxes), maxNoted)], " ")),
	})
	return r.annotate(report, q)
}

// maxNoted is the number of faxes that the entry about a report names.
const maxNoted = 50

// annotate adds what the record does not tell to the report for q.
func (r Reports) annotate(report disclosure.Report, q disclosure.Query) (disclosure.Report, error) {
	for i, row := range report.Rows {
		exists, err := r.Ledger.HasFax(row.Object)
		if err != nil {
			return report, err
		}
		report.Rows[i].Deleted, report.Rows[i].Former = row.Object != "" && !exists, r.Ledger.ByFormer(row.Activity)
	}
	parts, err := r.Ledger.ActivityParts()
	if err == nil && q.Searched {
		report.Textless, err = r.Ledger.CountTextless()
	}
	if err != nil {
		return report, err
	}
	if parts.Checkpoint.Latest >= q.From {
		report.Expired = parts.Checkpoint.Latest
	}
	nodes, err := r.Cluster.Status()
	for _, n := range nodes {
		if !n.Alive || n.Node.Name == r.Node && r.Alone() {
			report.Away = append(report.Away, n.Node.Name)
		}
	}
	return report, err
}
