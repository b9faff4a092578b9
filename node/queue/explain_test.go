package queue

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// The explanation matches the plan's decision, rule by rule.
func TestTestNumber(t *testing.T) {
	line := func(node, site, state string) fax.LineState {
		return fax.LineState{Node: node, Name: "1", Site: site, State: state}
	}
	rules := dialplan.New(dialplan.Source{Rules: []fax.PlanRule{
		{Name: "wards", Place: 1, Numbers: "4??", Inside: "Berlin", Rewrite: "+49304*"},
		{Name: "denmark", Place: 2, Numbers: "+45*", Site: "Copenhagen", Down: 5, Closed: fax.Stay, Busy: 60},
		{Name: "moved", Place: 3, Numbers: "+451*", Rewrite: "+452*"},
		{Name: "open", Place: 4, Numbers: "+453*"},
		{Name: "last", Place: 5, Numbers: "+45*", Node: "b", Busy: fax.Stay},
	}, Older: []fax.DialRule{{Prefix: "+46", Node: "b"}, {Prefix: "+4", Node: "b"}}})
	for _, c := range []struct {
		what, number, site string
		copenhagen, berlin string // states of the lines
		calls              string // node and number; "" if it waits
		says               []string
		note               string // the note, or the reason for waiting
	}{
		{
			"as planned", "+4511", "", free, free, "c +4511",
			[]string{
				"for the extensions of the site Berlin",
				"Line c/1 would make the call.",
				"rewrites the number to +4521",
				"+4521 does not match +453*",
				"is not used",
				"is not used",
			},
			"",
		},
		{
			"the site is down", "+4511", "", down, free, "b +4521",
			[]string{"", "no line works. The next rule is tried after 5 seconds.", "", "", "Line b/1 would make the call."},
			"the site Copenhagen, where no line works; another",
		},
		{"it is busy", "+4511", "", "sending", free, "", []string{"", "no line is free. The next rule is tried after 60 seconds."}, "where no line is free; other lines may call in 60 seconds."},
		{"it is closed", "+4511", "", answerOnly, free, "", []string{"", "no line makes calls now. The fax waits for these lines."}, "where no line makes calls now."},
		{"any line", "+4531", "", down, free, "b +4531", []string{"", "", "", "Any line may call", "not evaluated: the rule open is the last"}, "Copenhagen"},
		{"an extension", "412", "Berlin", free, free, "b +4930412", []string{"rewrites the number to +4930412"}, ""},
		{"no dial rule that does not match", "+4711", "", free, free, "b +4711", []string{"", "", "", "", "", "Line b/1 would make the call."}, ""},
	} {
		got := TestNumber(now, rules, []fax.LineState{line("c", "Copenhagen", c.copenhagen), line("b", "Berlin", c.berlin)}, c.number, c.site, "b", false)
		calls := ""
		if got.Call.Line != "" {
			calls = got.Call.Node + " " + got.Number
		}
		if calls != c.calls || !strings.Contains(got.Call.Note+got.Call.Waits, c.note) || c.note == "" && got.Call.Note+got.Call.Waits != "" {
			t.Errorf("%s: %+v, want a call by %q and %q", c.what, got.Call, c.calls, c.note)
		}
		if len(got.Rules) < len(c.says) {
			t.Errorf("%s: of %d rules something is said", c.what, len(got.Rules))
			continue
		}
		for i, says := range c.says {
			if !strings.Contains(got.Rules[i].Says, says) {
				t.Errorf("%s: the rule %s says %q, want %q", c.what, got.Rules[i].Rule.Name, got.Rules[i].Says, says)
			}
		}
	}
}
