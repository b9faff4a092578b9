package web

import (
	"slices"
	"testing"
)

func TestNamedNumbers(t *testing.T) {
	for text, want := range map[string][]string{
		"Please fax this page back to 030 / 555 01 99.":            {"030 / 555 01 99"},
		"Tel. 030 5550188\nTelefax: +49 (0)30 5550199, 3 pages":    {"+49 (0)30 5550199"},
		"FAX (212) 555-0199 and again fax 212.555.0199":            {"(212) 555-0199"},
		"From fax +49 30 555 0101 to fax no. 0405550102":           nil, // the sender's and ours
		"Your fax of 24.03.2025, and the fax dated 2025-03-24":     nil,
		"Sent by fax\nInsurance number 123456789":                  nil,
		"Fax 0305550001, Fax 0305550002, Fax 0305550003, Fax 1234": {"0305550001", "0305550002"},
	} {
		if got := namedNumbers(text, "0305550101", "+49405550102", ""); !slices.Equal(got, want) {
			t.Errorf("%q names %q, want %q", text, got, want)
		}
	}
}
