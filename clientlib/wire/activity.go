package wire

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// AskActivity searches the activity record. The audit right also permits it.
var AskActivity = list[ActivityQuery](CmdActivity, func(a *ActivityList) *[]fax.Activity { return &a.Entries }, administrators)

// ActivityQuery selects entries of the activity record.
type ActivityQuery struct {
	fax.ActivityFilter `msgpack:",inline"`
}

// Check implements Message.
func (q *ActivityQuery) Check() error {
	var f validator
	f.count("the limit", q.Limit, MaxList)
	f.text("the account", q.Account, fax.MaxName)
	f.text("the action", q.What, fax.MaxName)
	f.text("the object", q.Object, MaxText)
	return f.err
}

// ActivityList is one batch of matching activity entries. More is the last sequence number
// searched, or 0 at the end of the record; it is the same in all batches of a response. To
// continue, pass it as After, or as Before if the newest entries come first.
type ActivityList struct {
	Entries []fax.Activity `msgpack:"i"`
	More    uint64         `msgpack:"m,omitempty"`
}

// Check implements Message.
func (l *ActivityList) Check() error {
	var f validator
	for _, a := range l.Entries {
		f.text("the entry's account", a.Who, fax.MaxName)
		f.text("the entry's node", a.Node, fax.MaxName)
		f.text("the entry's action", a.What, fax.MaxName)
		f.text("the entry's object", a.Object, MaxText)
		f.text("the entry's detail", a.Detail, MaxDetail)
		f.hash("the entry's chain hash", a.Chain)
	}
	return f.err
}

// AskActivityHead requests the signed header for an export of the activity record. The audit right
// also permits it.
var AskActivityHead = safe[ActivityAfter, ActivityHead](CmdActivityHead, administrators)

// ActivityAfter holds the sequence number after which an export starts.
type ActivityAfter struct {
	After uint64 `msgpack:"a"`
	// Before, if not 0, is the sequence number before which the export ends.
	Before uint64 `msgpack:"b,omitempty" needs:"exports that end before an entry"`
}

// Check implements Message.
func (*ActivityAfter) Check() error { return nil }

// ActivityHead is the signed header of an export.
type ActivityHead struct {
	fax.ActivityHead `msgpack:",inline"`
}

// Check implements Message.
func (h *ActivityHead) Check() error {
	var f validator
	f.text("the cluster", h.Cluster, fax.MaxName)
	f.text("the node", h.Node, fax.MaxName)
	f.hash("the initial chain hash", h.Before)
	f.hash("the final chain hash", h.End)
	for _, b := range [][]byte{h.Certificate, h.Authority, h.Signature} {
		f.count("the certificate size", len(b), MaxDER)
	}
	return f.err
}

// AskReport returns traffic statistics. The rights administer and audit also permit it.
var AskReport = list[ReportQuery]("report", func(r *Report) *[]fax.ReportRow { return &r.Rows },
	Who{fax.MaySeeAll, fax.ScopeStatus | fax.ScopeAdmin})

// ReportQuery selects the faxes to count and their grouping.
type ReportQuery struct {
	fax.ReportFilter `msgpack:",inline"`
}

// Check implements Message.
func (q *ReportQuery) Check() error {
	var f validator
	f.text("the report's grouping", q.By, fax.MaxName)
	f.count("the time zone changes", len(q.Zones), fax.MaxZones)
	if q.Next != nil {
		f.cursor(&q.Next.After)
	}
	return f.err
}

// Report is one batch of report rows. A node counts a few thousand faxes per request; the
// client continues with Next and sums the rows that have the same key. Total and Next are
// the same in all batches of a response.
type Report struct {
	fax.Report `msgpack:",inline"`
}

// Check implements Message.
func (r *Report) Check() error {
	var f validator
	for _, row := range r.Rows {
		f.text("the row's key", row.Of, MaxText)
	}
	if r.Next != nil {
		f.cursor(&r.Next.After)
	}
	return f.err
}
