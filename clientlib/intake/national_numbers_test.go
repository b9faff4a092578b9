package intake

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestUseCountries(t *testing.T) {
	inGermany := func(all []NationalNumber) error {
		for i, n := range all {
			switch {
			case n.Country == "AT" && len(n.Number) > 4:
				all[i].Number = "+43" + n.Number[1:]
			case n.Country != "DE":
				all[i].Problem = "not valid there"
			}
		}
		return nil
	}
	for _, c := range []struct {
		number, column, kept, want string
		faults, omitted            int
	}{
		{"0316700002", "Österreich", "", "+43316700002", 0, 0},
		{"0316700002", "", "ADR;TYPE=work:;;Ring 1;Graz;;8010;Austria", "+43316700002", 0, 0},
		{"069 700001", "Germany", "", "069 700001", 0, 0},
		{"+33145550102", "Austria", "", "+33145550102", 0, 0},
		{"069 700001", "Hessen", "", "069 700001", 1, 0},
		{"0316", "Austria", "", "", 1, 1},
	} {
		f := File{Items: []Item{{Countries: []string{c.column}, Entry: fax.Entry{Kept: []string{c.kept}, Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: c.number}}}}}}
		err := f.UseCountries(inGermany)
		if got, _ := f.Items[0].Entry.FaxTo(); err != nil || got != c.want || len(f.Faults) != c.faults || f.Omitted != c.omitted {
			t.Errorf("%+v: %q, %v, %v", c, got, f.Faults, err)
		}
	}
}

// Only a table cell can have lost its zero. A cell that the server accepts is stored as written.
func TestCheckNumbers(t *testing.T) {
	server := func(all []NationalNumber) error {
		for i, n := range all {
			if n.Number == "69700001.0" {
				all[i].Problem = "ambiguous"
			}
		}
		return nil
	}
	for _, c := range []struct {
		number, want string
		columns      int
	}{{"69700001", "", 1}, {"69700001", "69700001", 0}, {"2125550102", "2125550102", 1}} {
		f := file(fax.Entry{Numbers: faxNumbers(c.number)})
		f.Columns = make([]Column, c.columns)
		err := f.CheckNumbers(server)
		if got, _ := f.Items[0].Entry.FaxTo(); err != nil || got != c.want || (f.Omitted == 1) != (c.want == "") {
			t.Errorf("%+v: %q, %v, %v", c, got, f.Faults, err)
		}
	}
}

func TestImportAtAnotherSiteKeepsTheArea(t *testing.T) {
	inMunich := func(all []NationalNumber) error {
		for i, n := range all {
			all[i].Number = "+4989" + strings.TrimPrefix(fax.Digits(n.Number), "089")
		}
		return nil
	}
	have := []fax.Entry{{ID: "vera", Name: "Vera", Numbers: faxNumbers("+49305550102")}}
	for number, wantSame := range map[string]bool{"555-01-02": true, "5550103": false, "0895550102": false} {
		f := file(fax.Entry{Name: "Vera", Numbers: faxNumbers(number)})
		err := f.CheckNumbers(inMunich)
		if plan := Make(have, nil, f, nil); err != nil || (plan.Same == 1) != wantSame {
			t.Errorf("importing %s plans %+v, %v", number, plan, err)
		}
	}
}

// Only the fax cells of a table may be refused for their digit groups. A directory or a vCard holds
// nothing but the number, and must not lose it.
func TestCell(t *testing.T) {
	const grouped = "089 123456 99"
	var f File
	var e fax.Entry
	if f.Cell(&e, 1, grouped, fax.Reachable{Kind: fax.FaxNumber}) || f.Omitted != 1 {
		t.Errorf("the fax cell gave %v, %v", e.Numbers, f.Faults)
	}
	if !f.Cell(&e, 2, grouped, fax.Reachable{Kind: fax.WorkNumber}) || !f.Number(&e, 3, grouped, fax.Reachable{Kind: fax.FaxNumber}) {
		t.Errorf("refused: %v", f.Faults)
	}
}

func TestCellThatIsNoFaxNumber(t *testing.T) {
	for cell, isFax := range map[string]bool{
		"Tel. 030 5550102":          false,
		"Tél : 01 99 00 12 34":      false,
		"030 5550102 (Telefon)":     false,
		"(212) 555-0142 (phone)":    false,
		"Telefax 030 5550102":       true,
		"Tel./Fax 030 5550102":      true,
		"tel:+49305550102":          true,
		"030 5550102 (phone first)": true,

		"030 5550102 (kein Fax)":             false,
		"030 5550102 (Do not use!)":          false,
		"030 5550102 (alt, siehe Labor)":     false,
		"030 5550102 (nur Telefon)":          false,
		"030 5550102 (voice only)":           false,
		"030 5550102 (stillgelegt)":          false,
		"030 5550102 (freitags geschlossen)": true,
		"030 5550102 (old building)":         true,
		"030 5550102 (closed on Fridays)":    true,
		"-555003":                            false,
	} {
		var f File
		imported := f.Cell(new(fax.Entry), 1, cell, fax.Reachable{Kind: fax.FaxNumber})
		if _, err := ReadNumber(cell); imported != isFax || (err == nil) != isFax {
			t.Errorf("%q: an import reports %v, and a list %v", cell, f.Faults, err)
		}
	}
}

func TestRemarkBecomesLabel(t *testing.T) {
	for cell, want := range map[string]string{"030 5550102 (Anmeldung)": "Anmeldung", "030 5550102 (Fax)": "", "030 5550102 (Fax defekt)": "Fax defekt", "(030) 5550102": ""} {
		var e fax.Entry
		if !new(File).Cell(&e, 1, cell, fax.Reachable{Kind: fax.FaxNumber}) || e.Numbers[0].Label != want {
			t.Errorf("%q gives %+v, want the label %q", cell, e.Numbers, want)
		}
	}
}
