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
		"Account,Fax\na,+49 (0)30 5550110":                "row 2: the number 0305550110 belongs to @lab; remove it there first",
		"Account,Fax\na,0305550102\nb,0049305550102":      "row 3: the number 0305550102 belongs to a; remove it there first0305550102",
		"Account,Fax\na,4.93056E+10":                      `row 2: "4.93056E+10" is not a fax number.`,
		"Account,Fax\na,none":                             `row 2: "none" is not a fax number.`,
	} {
		f, err := Read("people.csv", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		plan := MakePlan(f, s, "")
		got := strings.Join(plan.Problems, "; ")
		for _, c := range plan.Changes {
			got += strings.Join(c.Numbers, " ")
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}
