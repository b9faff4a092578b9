package disclosure

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/segments"
)

func TestTrace(t *testing.T) {
	const order = "0123456789abcdef"
	record := [][4]string{
		0:  {"north", "receive", "f", "from +49305550100 on line 1 for nobody"},
		1:  {"ann/crm", "view", "f", "text"},
		2:  {"bob", "search", "", "g f"},
		3:  {"north", "mail-delivered", "f", "received, to ann@example.org: 250"}, // committed before its hand-out
		4:  {"north", "hand-out", "f", "mail ann@example.org"},
		5:  {"north", "mail-delivered", "f", "received, to link@example.org: " + WithoutPages + ": 250"},
		6:  {"north", "hand-out", "f", "folder scans"},
		7:  {"north", "folder-failed", "f", "received, to north/scans: full"},
		8:  {"older", "print", "f", "on hall for ward: done"},
		9:  {"older", "print-failed", "f", "on attic for ward: jam"},
		10: {"bob", "mark", "f", order + "x001"},
		11: {"cy", "view", order + "x002", ""},
		12: {"north", "failed", order + "x001", "0301, attempt 1, status 3, 0 pages confirmed: busy"},
		13: {"north", "failed", order + "x002", "0302, attempt 1, status 3, 2 pages confirmed: lost"},
		14: {"north", "mail-delivered", order + "x002", "failed, to ann@example.org: 250"},
		15: {"ann", "view", "g", ""},
		16: {"ann", "comment", "f", ""},
		17: {"north", "hand-out", "h", "mail lost@example.org"},
		18: {"north", "hand-out", "h", "webhook archive"},
		19: {"north", "mail-delivered", "h", "assigned, to mover@example.org: " + NotSent},
		20: {"north", "mail-delivered", "f", "assigned, to ann@example.org: " + NotSent},
		21: {"dee", "submit", "j", "to 0309, 1 pages"},
		22: {"north", "sent", "j", "0309, attempt 1, status 0, 1 pages confirmed: "},
	}
	for _, c := range []struct {
		Query
		want string // the entries (? if unconfirmed), and the unknown IDs and numbers
	}{
		{Query{Faxes: []string{"f", "typo"}}, "1 2 4 6 7 8 10 11 13 typo"},
		{Query{Faxes: []string{"f"}, From: 11, Until: 13}, "11"},
		{Query{Faxes: []string{order}}, "11 13"},
		{Query{Number: "(030) 555 01-00", Account: "cy"}, "11"},
		{Query{Faxes: []string{"h"}}, "17? 18"},
		{Query{Number: "0100"}, "0100"},
		{Query{Account: "Ann"}, "1 4 15"},
		{Query{Account: "dee"}, "22"},
		{Query{Account: "bob"}, "2 2 10"},
	} {
		trace := NewTrace(c.Query, c.Account+"@example.org")
		for i, e := range record {
			if trace.Wants(activity.Preview{Who: []byte(e[0]), What: []byte(e[1]), Object: []byte(e[2]), Detail: []byte(e[3])}) {
				trace.Add(fax.Activity{Seq: uint64(i), At: fax.Millis(i), Who: e[0], What: e[1], Object: e[2], Detail: e[3]})
			}
		}
		report, err := trace.Report()
		var got []string
		for _, row := range report.Rows {
			if got = append(got, fmt.Sprint(row.Seq)); row.Unconfirmed {
				got[len(got)-1] += "?"
			}
		}
		if got := strings.Join(append(got, report.Unknown...), " "); got != c.want || err != nil {
			t.Errorf("%+v: got %q, %v; want %q", c.Query, got, err, c.want)
		}
	}
}

// record is an activity record whose entries are numbered by their index.
type record []fax.Activity

func (r record) scan(c segments.Collector) error {
	for i, a := range r {
		a.Seq, a.At = uint64(i), fax.Millis(i)
		if c.Wants(activity.Preview{Who: []byte(a.Who), What: []byte(a.What), Object: []byte(a.Object), Detail: []byte(a.Detail)}) {
			c.Add(a)
		}
	}
	return nil
}

func (r record) report(t *testing.T, trace *Trace) Report {
	if err := cmp.Or(trace.AddBatches(func(s Sources) error { return r.scan(s) }), r.scan(trace)); err != nil {
		t.Fatal(err)
	}
	report, err := trace.Report()
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestTraceOfParts(t *testing.T) {
	entries := record{
		0:  {What: "receive", Object: "batch", Detail: "from +49305550100 on line 1 for nobody"},
		1:  {What: "view", Object: "batch"},
		2:  {What: "split", Object: "batch", Detail: "into first: pages [1]"},
		3:  {What: "split-from", Object: "first", Detail: "from batch: pages [1]"},
		4:  {What: "hand-out", Object: "first", Detail: "filing Archive"},
		5:  {What: "split", Object: "batch", Detail: "into rest: pages [2 3]"},
		6:  {What: "split-from", Object: "rest", Detail: "from batch: pages [2 3]"},
		7:  {What: "split", Object: "rest", Detail: "into second: pages [1]"},
		8:  {What: "split-from", Object: "second", Detail: "from rest: pages [1]"},
		9:  {What: "split", Object: "rest", Detail: "into third: pages [2]"},
		10: {What: "split-from", Object: "third", Detail: "from rest: pages [2]"},
		11: {What: "view", Object: "third"},
		12: {What: "resend", Object: "second", Detail: "as job to 0301"},
		13: {What: "download", Object: "batch", Detail: "pages 1-2"},
		14: {What: "browser-print", Object: "batch", Detail: "pages 1,3"},
		15: {What: "split", Object: "batch", Detail: "into twin: pages [3]"},
		16: {What: "view", Object: "twin"},
		17: {What: "split", Object: "batch", Detail: "into long: pages [1 2 3 4 5"}, // truncated
		18: {What: "split-from", Object: "long", Detail: "from batch: pages [1 2 3 4 5"},
	}
	const all = "1 2 4 5 7 9 11 12 13 14 15 16 17"
	both := []string{"batch", "third"}
	for _, c := range []struct {
		Query
		want string // the entries, and the faxes that are covered in part
	}{
		{Query{Faxes: []string{"first"}}, "1 2 4 13 14 17"},
		{Query{Faxes: []string{"second"}}, "1 5 7 12 13 17"},
		{Query{Faxes: []string{"third"}}, "1 5 9 11 14 15 16 17"},
		{Query{Faxes: both, Found: both}, "1 5 9 11 14 15 16 17 batch"},
		{Query{Faxes: both, Found: both[1:]}, all},
		{Query{Faxes: both[:1], Found: both[:1]}, all},
		{Query{Faxes: []string{"third"}, Number: "030 5550100"}, all},
		{Query{Faxes: []string{"long"}}, all},
	} {
		report := entries.report(t, NewTrace(c.Query, ""))
		var got []string
		for _, row := range report.Rows {
			got = append(got, fmt.Sprint(row.Seq))
		}
		if got := strings.Join(append(got, report.Partial...), " "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.Query, got, c.want)
		}
	}
}

func TestTraceOfAnApplication(t *testing.T) {
	doctor, crm := []fax.Participant{{ID: 1, Account: "doctor"}}, fax.Participant{ID: 2, Account: "crm"}
	entries := record{
		{Who: "crm/key", What: "submit", Object: "j", Values: &fax.ActivityValues{Actor: crm, People: doctor}},
		{Who: "north", What: "sent", Object: "j", Values: &fax.ActivityValues{People: doctor, Pages: 1}},
		{Who: "north", What: "hand-out", Object: "j", Detail: "webhook crm-events"},
		{Who: "north", What: "hand-out", Object: "j", Detail: "webhook other"},
	}
	for _, c := range []struct {
		Query
		webhooks []string
		want     string
	}{
		{Query{Faxes: []string{"j"}}, nil, "1 crm, 2 north, 3 north"},
		{Query{Account: "crm"}, []string{"crm-events"}, "1 crm, 2 north"},
		{Query{Account: "doctor"}, nil, "1 crm"},
	} {
		trace := NewTrace(c.Query, "")
		trace.Webhooks = c.webhooks
		var got []string
		for _, row := range entries.report(t, trace).Rows {
			got = append(got, fmt.Sprint(row.Seq, " ", row.Who))
		}
		if got := strings.Join(got, ", "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.Query, got, c.want)
		}
	}
}
