package accountfile

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestNumbers(t *testing.T) {
	s := State{Accounts: []fax.Account{{Name: "ida"}}, Numbers: []fax.NumberOwner{{Number: "+49305550101", Account: "ida", Owned: true},
		{Number: "0305550120..0305550129", Account: "ida", Rule: "ida"}, {Number: "0305550110", Department: "lab"}}}
	var export strings.Builder
	if err := s.WriteCSV(&export); err != nil || !strings.Contains(export.String(), "+49305550101") {
		t.Fatal(export.String(), err)
	}
	for file, want := range map[string]string{
		export.String(): "",
		"Account,Fax number\na,030 555-0102; 089 5550101": "0305550102 0895550101",
		"Konto;Faxnummer\nIDA;030 5550101, 0305552*":      "0305552*",
		"Account,Fax\na,0305550102; +49305550102":         "0305550102",
		"Account,Fax\na,+49 (0)30 5550110":                "row 2: the number 0305550110 belongs to @lab; remove it there first",
		"Account,Fax\na,0305550101\nida,0305550101":       "row 2: the number +49305550101 belongs to ida; remove it there first",
		"Account,Fax\na,4.93056E+10":                      `row 2: "4.93056E+10" is not a fax number.`,
		"Account,Fax\na,none; 0305550102":                 `row 2: "none" is not a fax number.0305550102`,

		"Account,Fax\na,0305550102\nb,+49305550102": `row 2: 0305550102 is also listed for "b"; row 3: +49305550102 is also listed for "a"`,
		"Account,Fax\na,620\nb,620\nc,620": `row 2: 620 is also listed for "b"; row 3: 620 is also listed for "a"; ` +
			`row 4: 620 is also listed for "a"`,
	} {
		f, err := Read("people.csv", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		plan := MakePlan(f, s, "")
		if len(plan.Problems) > 0 || len(plan.Changes)+plan.Unchanged != len(f.rows) {
			t.Errorf("%q stops the import: %+v", file, plan)
		}
		shorten := strings.NewReplacer("a fax number is left out: ", "", "; give a shared number to a department", "")
		got := shorten.Replace(strings.Join(plan.Warnings, "; "))
		for _, c := range plan.Changes {
			got += strings.Join(c.Numbers, " ")
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}
