package table

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

func TestOptOutColumns(t *testing.T) {
	for heading, values := range map[string][2]string{
		"Fax Opt Out":            {"TRUE", "FALSE"},
		"Do Not Fax":             {"1", "0"},
		"HasOptedOutOfFax":       {"Yes", "No"},
		"do_not_fax?":            {"x", ""},
		"No Fax":                 {"Y", "N"},
		"Kein Fax":               {"WAHR", "FALSCH"},
		"Fax Opt-In":             {"", "ja"},
		"Fax Opt Out (Y/N)":      {"yes", "no"},
		"Fax Opt Out Status":     {"yes", "no"},
		"Contact: Fax Opt Out":   {"yes", "no"},
		"Do not call/fax":        {"yes", "no"},
		"Fax Blacklist":          {"yes", "no"},
		"Fax gesperrt":           {"yes", "no"},
		"Kein Faxversand":        {"yes", "no"},
		"Fax abgemeldet":         {"yes", "no"},
		"Werbewiderspruch":       {"yes", "no"},
		"No Fax (Y/N)":           {"yes", "no"},
		"Opt Out (Yes/No)":       {"yes", "no"},
		"Fax not allowed":        {"yes", "no"},
		"Fax consent withdrawn":  {"yes", "no"},
		"Fax Consent Denied":     {"yes", "no"},
		"Keine Einwilligung Fax": {"yes", "no"},
		"Fax Opt Out Date":       {"yes", "no"},
		"Einwilligung Fax":       {"no", "yes"},
		"Consent to fax given":   {"no", "yes"},
		"Patient Fax Consent":    {"no", "yes"},
		"Fax OK":                 {"no", "yes"},
		"Opt-In":                 {"no", "yes"},
		"Fax Consent (Yes/No)":   {"no", "yes"},
		"Fax nicht gesperrt":     {"no", "yes"},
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

func TestOtherColumnsAreNoOptOuts(t *testing.T) {
	for _, name := range []string{"Email Opt Out", "Do Not Call", "SMS Opt-In", "Medicare Opt Out", "Consent", "Orthodontist Fax", "Fax Oktober", "Fax No", "Expired"} {
		if field := columnOf(name).field; field == optOut || field == optIn {
			t.Errorf("%s is read as %s", name, field)
		}
	}
}

func TestRowsWithoutFax(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"Do Not Fax\nA,0305550102,yes\nB,030 5550102,no\nC,+49 (0)30 5550102,\nD,040 5550102,no", "ABC"},
		{"Do Not Fax\nA,(212) 555-0102,no\nB,+1 212 555 0102,yes\nC,312 555 0102,no", "AB"},
		{"Fax Consent\nA,0305550101,yes\nB,0305550101,\nC,0305550102,yes\nD,0305550102,no", "BCD"},
		{"Fax Consent\nA,0305550101,\nB,0305550102,", "AB"},
		{"Fax Consent,Fax Consent Date,Fax Consent Notes\nA,0305550101,yes,2026-03-01,\nB,0305550102,no,,", "B"},
		{"Fax Consent Date\nA,0305550101,2026-03-01\nB,0305550102,", "AB"},
		{"Fax Consent,Fax Consent Expiry Date\nA,0305550101,yes,2020-05-01", "A"},
		{"Fax Opt Out\nA,0305550101,\nB,0305550102,", ""},
		{"Fax Opt Out Date\nA,0305550101,2026-03-01\nB,0305550102,", "A"},
	} {
		var notes intake.File
		l, listErr := CSVList(&notes, []byte("Name,Fax,"+c.text), "")
		f, err := Read(strings.NewReader("Name,Fax," + c.text))
		got := ""
		for _, row := range l.Rows {
			if row.OptedOut || row.Unclear != nil {
				got += row.Name
			}
		}
		if added := intake.Make(nil, nil, &f, nil).Added; listErr != nil || err != nil || got != c.want || added != len(l.Rows)-len(c.want) {
			t.Errorf("%q: the list stops %q, and the import adds %d: %v, %v", c.text, got, added, listErr, err)
		}
	}
}

func TestUnusableConsentColumnChangesNothing(t *testing.T) {
	have := []fax.Entry{{ID: "a", Name: "A", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0305550101"}}}}
	for heading, values := range map[string][2]string{
		"Fax Consent":                 {"", ""},
		"Fax Consent Date":            {"", "2026-03-01"},
		"Fax Consent Missing":         {"no", "yes"},
		"Fax Consent Not Given":       {"no", "yes"},
		"Fax Opt Out Revoked":         {"yes", "no"},
		"Not Fax Opt Out":             {"yes", "no"},
		"Fax Consent Not Revoked":     {"yes", "no"},
		"Fax Einwilligung verweigert": {"no", "yes"},
	} {
		f, err := Read(strings.NewReader("Name,Fax," + heading + "\nA,0305550101," + values[0] + "\nB,0305550102," + values[1]))
		if plan := intake.Make(have, nil, &f, nil); err != nil || len(plan.Entries) != 0 || f.Omitted != 2 {
			t.Errorf("%s: the import plans %+v, %v", heading, plan, err)
		}
	}
}

func TestOptOutHoldsForEntriesOfOtherNames(t *testing.T) {
	number := func(digits string) fax.Reachable { return fax.Reachable{Kind: fax.FaxNumber, Number: digits} }
	hamburg := number("040 5550101")
	have := []fax.Entry{
		{ID: "a", Name: "Old name", Numbers: []fax.Reachable{number("0305550101"), hamburg}},
		{ID: "b", Name: "Hamburg", Numbers: []fax.Reachable{hamburg}},
		{ID: "c", Name: "Paris", Numbers: []fax.Reachable{number("+33305550101")}},
	}
	f, err := Read(strings.NewReader("Name,Fax,Fax Opt Out\nNew name,030 5550101,yes"))
	plan := intake.Make(have, nil, &f, nil)
	if err != nil || len(plan.Entries) != 1 || !slices.Equal(plan.Entries[0].Now.Numbers, []fax.Reachable{hamburg}) {
		t.Fatalf("the import plans %+v, %v", plan, err)
	}
	w := plan.Faults[1:] // after the count of the rows
	if len(w) != 2 || !strings.HasPrefix(w[0].Text, `"Old name" loses`) || !strings.HasPrefix(w[1].Text, `"Paris" keeps`) {
		t.Errorf("the warnings are %v", w)
	}
}

func TestUnknownFavourite(t *testing.T) {
	f, err := Read(strings.NewReader("Name,Fax,Favourite\nAnna,0305550101,Ja\nBen,0305550102,maybe\n"))
	if err != nil || !f.Items[0].Entry.Favourite || f.Items[1].Entry.Favourite || len(f.Faults) != 1 {
		t.Errorf("read %+v, %v", f, err)
	}
}
