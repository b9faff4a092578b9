package drawers

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestValuesOn(t *testing.T) {
	number := fax.FilingField{Name: "Patient/MRN", Pattern: "[0-9]{7}"}
	docket := fax.FilingField{Pattern: `\d+ O \d+/\d\d`}
	born := fax.FilingField{Name: "Born", Pattern: `\d\d\.\d\d\.\d{4}`}
	kind := fax.FilingField{Name: "Kind", Choices: []string{"Lab", "Lab report"}}
	for _, c := range []struct {
		field      fax.FilingField
		text, want string // each value with its first word, its number of words, and "?" if it is doubtful
	}{
		{number, "Patient no: 1234567, born 03.04.1950", "1234567@2+1;"},
		{number, "MRN:1234567 (7654321)\n1234567", "1234567@0+1;7654321@1+1?;"},
		{number, "12345678 030-1234567 123456 7", ""},
		{number, "MRN 4400071 1", "4400071@1+1?;"},
		{number, "MRN:4400071 1, born", "4400071@0+1?;"},
		{number, "Fax 030 5550199\nTel. (030) 5550188.", "5550199@2+1?;5550188@2+1?;"},
		{number, "089 / 6623410\n089/ 6623411\n6623412 - 20", "6623410@2+1?;6623411@1+1?;6623412@0+1?;"},
		{number, "+49 (0)89 / 6623410\n(0)89 6623411", "6623410@3+1?;6623411@1+1?;"},
		{number, "089 — 6623410\n0 89 -— 6623411\n6623412 – 20", "6623410@2+1?;6623411@3+1?;6623412@0+1?;"},
		{number, "MRN / 1234567", "1234567@2+1;"},
		{number, "03.04.1950 MRN:1234567 04/03/1950", "1234567@1+1;"},
		{number, "bed 12, MRN:1234567, 42 years", "1234567@2+1;"},
		{number, "12\nMRN:1234567\n34", "1234567@0+1;"},
		{number, "Telefon: 6623410\nOrder:7654321\nPatient\n1234567", "6623410@1+1?;7654321@0+1?;1234567@0+1?;"},
		{number, "1234567\nMRN 1234567\nPatient no 1234567", "1234567@1+1;"},
		{number, "the contact for this\npatient: 6623410. She\nPatient: 6623411 (mobile)", "6623410@1+1?;6623411@1+1?;"},
		{born, "Born: 03.04.1950\nDate: 04.01.2027", "03.04.1950@1+1;04.01.2027@1+1?;"},
		{number, strings.Repeat("1234567\n", maxPagePlaces) + "MRN 7654321", "1234567@0+1?;7654321@1+1?;"},
		{docket, "Re: 12 O 345/26", "12 O 345/26@1+3;"},
		{docket, "1 2 O 345/26\n(0)89 – 3 O 345/26", "2 O 345/26@1+3?;3 O 345/26@2+3?;"},
		{kind, "Kind: LAB REPORT\n3", "Lab report@1+2;"},
		{kind, "Kind: [ ] Lab\n[X] Referral", "Lab@3+1?;"},
		{kind, "Kind: Lab cancelled", "Lab@1+1?;"},
		{number, "MRN 1234567 (mother)\nMRN 1234568 [mother]", "1234567@1+1?;1234568@1+1?;"},
		{number, "MRN 1234567 - mother, born 1990\nMRN 1234568, mother of the child", "1234567@1+1?;1234568@1+1?;"},
		{number, "MRN 1234567 Date of birth: 1950\nMRN 1234568 | Ward 4", "1234567@1+1;1234568@1+1;"},
		{number, "MRN 1234567 _ _ _ City Hospital\nMRN 1234568 _ _ _ (mother)", "1234567@1+1;1234568@1+1?;"},
		{kind, "Enclosures:\nLab report", "Lab report@0+2?;"},
		{kind, "Please bring your lab report", "Lab report@3+2?;"},
		{kind, "Thank you for your lab report.", "Lab report@4+2?;"},
		{kind, "Kind: Lab.", "Lab@1+1;"},
		{kind, "Lab\nreport", "Lab@0+1?;"},
		{fax.FilingField{Pattern: `\w`}, "a b c d e f g h i", "a@0+1;b@1+1;c@2+1;d@3+1;e@4+1;f@5+1;g@6+1;h@7+1;"},
	} {
		var words []fax.PageWord
		for line, text := range strings.Split(c.text, "\n") {
			for x, word := range strings.Fields(text) {
				if word != "_" { // an empty place
					words = append(words, fax.PageWord{Text: word, Line: line, Box: fax.Box{X: x, Y: line, W: 1, H: 1}})
				}
			}
		}
		got := ""
		for _, s := range valuesOn(fax.PageReading{Words: words}, c.field, c.field.Matcher()) {
			got += fmt.Sprintf("%s@%d+%d", s.Value, s.Box.X, s.Box.W)
			if s.Doubtful {
				got += "?"
			}
			got += ";"
		}
		if got != c.want {
			t.Errorf("%q suggests %q, want %q", c.text, got, c.want)
		}
	}
}
