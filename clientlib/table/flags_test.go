package table

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

func TestOptOutColumns(t *testing.T) {
	for heading, values := range map[string][2]string{
		"Fax Opt Out":      {"TRUE", "FALSE"},
		"Do Not Fax":       {"1", "0"},
		"HasOptedOutOfFax": {"Yes", "No"},
		"do_not_fax?":      {"x", ""},
		"No Fax":           {"Y", "N"},
		"Kein Fax":         {"WAHR", "FALSCH"},
		"Fax Opt-In":       {"", "ja"},
	} {
		text := "Name,Fax,Email Opt Out," + heading + "\nAnna,0305550101,no," + values[0] + "\nBen,0305550102,yes," + values[1] +
			"\nCleo,0305550103,no,maybe\n"
		var notes intake.File
		l, err := CSVList(&notes, []byte(text), "")
		if err != nil || len(l.Rows) != 3 || !l.Rows[0].OptedOut || l.Rows[1].OptedOut || l.Rows[1].Unclear != nil || l.Rows[2].Unclear == nil {
			t.Errorf("%s: the list has the rows %+v, %v", heading, l.Rows, err)
		}
		if len(notes.Faults) != 1 || !strings.HasSuffix(notes.Faults[0].Text, ": 1") {
			t.Errorf("%s: the list has the warnings %v", heading, notes.Faults)
		}

		f, err := Read(strings.NewReader(text))
		if plan := intake.Make(nil, nil, &f, nil); err != nil || plan.Added != 1 || plan.Entries[0].Now.Name != "Ben" || f.Omitted != 1 {
			t.Errorf("%s: the import plans %+v, %v", heading, plan, err)
		}
		anna := fax.Entry{ID: "a", Name: "Anna", Numbers: []fax.Reachable{{Number: "0305550101", Kind: fax.FaxNumber}}}
		if plan := intake.Make([]fax.Entry{anna}, nil, &f, nil); plan.Changed != 1 || len(plan.Entries[0].Now.Numbers) > 0 {
			t.Errorf("%s: an existing entry keeps its number: %+v", heading, plan)
		}
	}
}

func TestUnknownFavourite(t *testing.T) {
	f, err := Read(strings.NewReader("Name,Fax,Favourite\nAnna,0305550101,Ja\nBen,0305550102,maybe\n"))
	if err != nil || !f.Items[0].Entry.Favourite || f.Items[1].Entry.Favourite || len(f.Faults) != 1 {
		t.Errorf("read %+v, %v", f, err)
	}
}
