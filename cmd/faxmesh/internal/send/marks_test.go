package send

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestParseMark(t *testing.T) {
	for text, want := range map[string]fax.Mark{
		"tick:1:20,85.5":          {Kind: fax.MarkTick, Page: 1, X: 20, Y: 85.5},
		"redact:2:15,40,90x12":    {Kind: fax.MarkRedact, Page: 2, X: 15, Y: 40, Width: 90, Height: 12},
		"text:1:5,6,7:at 8:30, A": {Kind: fax.MarkText, Page: 1, X: 5, Y: 6, Height: 7, Text: "at 8:30, A"},
	} {
		if got, err := parseMark(text); got != want || err != nil {
			t.Errorf("parseMark(%q) = %+v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "tick", "tick:1:20", "tick:one:1,2", "redact:1:1,2x3", "redact:1:1,2,3,4"} {
		if got, err := parseMark(text); err == nil {
			t.Errorf("parseMark(%q) = %+v", text, got)
		}
	}
}
