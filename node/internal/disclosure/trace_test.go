package disclosure

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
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
