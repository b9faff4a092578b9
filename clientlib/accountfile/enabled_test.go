package accountfile

import "testing"

func TestEnabledColumn(t *testing.T) {
	for value, want := range map[string]struct{ rows, problems int }{
		"True": {1, 0}, "WAHR": {1, 0}, "": {1, 0},
		"FALSCH": {0, 0}, "Nein": {0, 0}, "N": {0, 0},
		"Disabled": {0, 1}, "?": {0, 1},
	} {
		f, err := Read("accounts.csv", []byte("Account,Enabled\nanna,yes\nben,"+value+"\n"))
		if err != nil || len(f.rows)-1 != want.rows || len(f.problems) != want.problems {
			t.Errorf("%q: read %+v, %v", value, f, err)
		}
	}
}

func TestHeadingsOfDisabledAccounts(t *testing.T) {
	for rows, headings := range map[string][]string{
		"anna,yes\nben,\ncleo,no":                {"AccountEnabled", "Account Enabled", "Active", "Aktiv", "Active (Y/N)"},
		"anna,no\nben,\ncleo,yes":                {"Disabled", "accountDisabled", "Gesperrt", "Block credential", "Désactivé"},
		"anna,yes,yes\nben,,\ncleo,no,yes":       {"Enabled,Active"},
		"anna,yes,no\nben,yes,no\ncleo,yes,true": {"Enabled,Blocked"},
	} {
		for _, heading := range headings {
			f, err := Read("accounts.csv", []byte("Account,"+heading+"\n"+rows))
			if err != nil || len(f.rows) != 2 || f.rows[1].cells[account] != "ben" || len(f.problems)+len(f.Unused) > 0 {
				t.Errorf("%s: read %+v, %v", heading, f, err)
			}
		}
	}
}
