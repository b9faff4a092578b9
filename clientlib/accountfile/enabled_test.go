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
