// Package reports computes traffic statistics, and reports who saw which faxes.
package reports

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Most bounds the work of one request, so that a response takes about a second and each
// ledger read only milliseconds.
var Most = struct {
	Faxes, Rows int
	AtOnce      int // faxes per ledger read
}{20_000, 2_000, 500}

// Reports provides the report operations for one caller.
type Reports struct{ access.Person }

// Report returns fax usage statistics. One call reads a limited number of faxes (see Most);
// if more remain, the result's Next is the cursor for the next call.
func (r Reports) Report(ctx context.Context, f fax.ReportFilter) (fax.Report, error) {
	a, err := r.WhoFor(fax.ScopeStatus|fax.ScopeAdmin, 0)
	if err != nil {
		return fax.Report{}, err
	}
	if a.Rights&(fax.MaySeeAll|fax.MayAdminister|fax.MayAudit) == 0 {
		return fax.Report{}, fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s or %s", a.Name, fax.MaySeeAll, fax.MayAdminister)
	}
	if err := f.Check(); err != nil {
		return fax.Report{}, err
	}
	s, err := r.newTally(f)
	if err != nil {
		return fax.Report{}, err
	}
	seesValues := a.Rights.Has(fax.MaySeeAll) && (a.Key == "" || a.Scopes&(fax.ScopeInbox|fax.ScopeView) != 0)
	s.hidesValues = s.by == fax.ByLabel && !seesValues
	begin := fax.Place{At: f.Until}
	next := fax.ReportPlace{After: begin}
	if f.Next != nil {
		next = *f.Next
	}
	for read := 0; read < Most.Faxes && len(s.rows) < Most.Rows; read += Most.AtOnce {
		if err := ctx.Err(); err != nil {
			return fax.Report{}, err
		}
		count := r.jobs
		if next.Received {
			count = r.received
		}
		n, err := count(s, f.From, &next.After)
		switch {
		case err != nil:
			return fax.Report{}, err
		case n == Most.AtOnce:
		case next.Received:
			return s.report(), nil
		default:
			next = fax.ReportPlace{Received: true, After: begin}
		}
	}
	part := s.report()
	part.Next = &next
	return part, nil
}

func (r Reports) newTally(f fax.ReportFilter) (*tally, error) {
	s := &tally{by: f.By, sites: map[string]string{}, rows: map[rowKey]*fax.Traffic{}, begun: map[string]fax.Millis{}}
	if name := f.LabelName(); name != "" {
		s.by, s.labelPrefix = fax.ByLabel, name+"="
	}
	s.day = func(at fax.Millis) string { return fax.DayIn(f.Zones, at) }
	if len(f.Zones) == 0 {
		s.day = func(at fax.Millis) string { return at.Time().Local().Format(time.DateOnly) }
	}
	nodes, err := r.Ledger.Nodes()
	for _, n := range nodes {
		s.sites[n.Name] = r.Ledger.SiteName(n.Site)
	}
	return s, err
}

// jobs adds the next batch of outgoing faxes to s, advances cursor and returns the batch's
// size.
func (r Reports) jobs(s *tally, startTime fax.Millis, cursor *fax.Place) (n int, err error) {
	jobs, err := r.Ledger.Jobs(ledger.JobFilter{After: ledger.Place{Submitted: cursor.At, ID: cursor.ID}, Since: startTime, Limit: Most.AtOnce})
	for i := range jobs {
		var calls []fax.Proof
		if jobs[i].Last != nil {
			if calls, err = r.Ledger.Proofs(jobs[i].ID); err != nil {
				return 0, err
			}
		}
		s.job(&jobs[i], calls)
		*cursor = *jobs[i].Place()
	}
	return len(jobs), err
}

// received adds the next batch of received faxes to s, advances cursor and returns the batch's
// size.
func (r Reports) received(s *tally, startTime fax.Millis, cursor *fax.Place) (n int, err error) {
	faxes, err := r.Ledger.ReceivedAll(ledger.Page{After: *cursor, Since: startTime, Limit: Most.AtOnce})
	for i := range faxes {
		if s.hidesValues && len(faxes[i].Labels) > 0 {
			faxes[i].Labels, err = r.Ledger.LabelsWithoutFields(faxes[i].ID)
			if err != nil {
				return 0, err
			}
		}
		s.received(&faxes[i])
		*cursor = *faxes[i].Place()
	}
	return len(faxes), err
}
