package reports

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/ids"
)

// tally accumulates the rows of a report.
type tally struct {
	by    string
	sites map[string]string // by node name
	day   func(fax.Millis) string
	rows  map[rowKey]*fax.Traffic
	total fax.Traffic
	// begun holds, for each line, the start of the call that was counted last.
	begun map[string]fax.Millis
	// labelPrefix selects the labels that make rows.
	labelPrefix string
	// hidesValues is set if the labels that show filed values make no rows.
	hidesValues bool
}

type rowKey struct {
	of    string
	cause int
}

// dimensions holds the attributes by which a fax or call can be grouped.
type dimensions struct {
	accounts, departments []string
	labels                []string
	node, line, number    string // line is "" if there was no call
	at                    fax.Millis
}

// job counts an outgoing fax. Each of its calls is counted for the line that made it.
func (s *tally) job(j *fax.Job, calls []fax.Proof) {
	about := dimensions{accounts: []string{j.Owner}, departments: j.Departments, labels: j.Labels, node: j.Home, number: j.Called(), at: j.Submitted}
	if j.Last != nil {
		about.node = j.Last.Node
		if j.ReceivedAs == "" {
			about.line = j.Last.Line
		}
	}
	s.add(about, sent(j))
	if about.line == "" {
		return
	}
	if len(calls) == 0 { // older nodes did not record each call
		calls = []fax.Proof{{Attempt: j.Last.Number, Node: j.Last.Node, Line: j.Last.Line, Begun: j.Last.Begun, Ended: j.Last.Ended}}
		calls[0].Status = j.Last.Status
	}
	for _, c := range calls {
		if c.Attempt == 0 || c.Begun == 0 || c.Ended < c.Begun { // part of another fax's call, never made, or with an unknown end
			continue
		}
		about.node, about.line = c.Node, c.Line
		s.add(about, fax.Traffic{Calls: 1})
		if j.State.Ended() {
			s.add(about, fax.Traffic{SendTime: int64(c.Ended - c.Begun)})
		}
		if c.Status != 0 && c.Status != int(status.Aborted) {
			s.add(about, fax.Traffic{FailedCalls: 1, Cause: c.Status})
		}
	}
}

func sent(j *fax.Job) fax.Traffic {
	switch j.State {
	case fax.Done:
		return fax.Traffic{Sent: 1, SentPages: j.Confirmed}
	case fax.Undone:
		return fax.Traffic{Failed: 1, SentPages: j.Confirmed, FailedPages: j.Fax.Pages - j.Confirmed}
	case fax.Cancelled:
		return fax.Traffic{Failed: 1, Cancelled: 1, SentPages: j.Confirmed, FailedPages: j.Fax.Pages - j.Confirmed}
	}
	return fax.Traffic{Waiting: 1}
}

// received counts a received fax. Faxes must be passed newest first.
func (s *tally) received(f *fax.ReceivedFax) {
	if f.PartOf != "" { // its pages were counted with the original
		return
	}
	about := dimensions{accounts: f.Assigned, departments: f.Departments, labels: f.Labels, node: f.Node, line: f.Line, number: f.Called, at: f.At}
	if f.SentAs != "" {
		about.line = ""
	}
	t := fax.Traffic{Received: 1, ReceivedPages: f.Fax.Pages}
	if rang, ok := ids.Born(f.ID); ok && about.line != "" {
		line, begun, ended := f.Node+"/"+f.Line, fax.At(rang), f.At
		if next, ok := s.begun[line]; ok {
			ended = min(ended, next) // one call may carry several faxes
		}
		t.ReceiveTime = int64(max(ended-begun, 0))
		s.begun[line] = begun
	}
	s.add(about, t)
}

func (s *tally) add(about dimensions, t fax.Traffic) {
	s.total.Add(t)
	for _, of := range s.rowsOf(about) {
		key := rowKey{of, t.Cause}
		if s.rows[key] == nil {
			s.rows[key] = &fax.Traffic{Cause: t.Cause}
		}
		s.rows[key].Add(t)
	}
}

// rowsOf returns the names of the report rows that a fax or call is counted in.
func (s *tally) rowsOf(about dimensions) []string {
	several := about.accounts
	switch s.by {
	case fax.ByDepartment:
		several = about.departments
	case fax.ByLabel:
		several = nil
		for _, label := range about.labels {
			if value, ok := strings.CutPrefix(label, s.labelPrefix); ok && !slices.Contains(several, value) {
				several = append(several, value)
			}
		}
	case fax.BySite:
		return []string{s.sites[about.node]}
	case fax.ByLine:
		if about.line == "" {
			return []string{""}
		}
		line, _ := fax.SplitChannel(about.line)
		return []string{about.node + "/" + line}
	case fax.ByDay:
		return []string{s.day(about.at)}
	case fax.ByNumber:
		return []string{about.number}
	}
	if len(several) == 0 {
		return []string{""}
	}
	return several
}

func (s *tally) report() fax.Report {
	r := fax.Report{Total: s.total}
	order := func(a, b rowKey) int { return cmp.Or(cmp.Compare(a.of, b.of), a.cause-b.cause) }
	for _, key := range slices.SortedFunc(maps.Keys(s.rows), order) {
		r.Rows = append(r.Rows, fax.ReportRow{Of: key.of, Traffic: *s.rows[key]})
	}
	return r
}
