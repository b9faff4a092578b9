package accountfile

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestFullNames(t *testing.T) {
	s := State{Accounts: []fax.Account{{Name: "named", FullName: "Night Desk"}}}
	for file, want := range map[string]string{
		"Account,Name\na, Ward  Clerk ":                        "Ward Clerk",
		"Name,SamAccountName,DisplayName\nwclerk,a,Ward Clerk": "Ward Clerk",
		"Account,Full name,Display name\na,Ward Clerk,W.":      "Ward Clerk",
		"Account,Last name,First name\na,Clerk,Ward":           "Ward Clerk",
		"Konto;Name;Vorname\na;Wardens;Ward":                   "Ward Wardens",
		"Cuenta,Nombre,Apellidos\na,Ward,Clerk":                "Ward Clerk",
		"Account,Name,Surname\na,\"Clerk, Ward\",Clerk":        "Clerk, Ward",
		"Account,Name\nnamed,Day Desk":                         "Day Desk",
		"Account,Name\nnamed,Night Desk":                       "",
		"Account,Name\nnamed,":                                 "",
		"Account,Name\na," + strings.Repeat("x", 257):          "row 2: a full name must be one line of at most 256 bytes",
	} {
		f, err := Read("people.csv", []byte(file))
		if err != nil {
			t.Fatal(err)
		}
		plan := MakePlan(f, s, "")
		got := strings.Join(plan.Problems, "; ")
		for _, c := range plan.Changes {
			got += c.FullName
		}
		if got != want || want == "" && plan.Unchanged != 1 {
			t.Errorf("%q: got %q with %d unchanged, want %q", file, got, plan.Unchanged, want)
		}
	}
}
