package pages

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestCheckConsent(t *testing.T) {
	harmless, lossy := Drawn{Notes: []string{"inverted"}}, Drawn{Loss: "L1", MoreLosses: []string{"L2"}}
	withdrawn, both := Drawn{Withdrawn: []string{"W"}}, Drawn{Loss: "L1", Withdrawn: []string{"W"}}
	workbook := Drawn{Sheets: &fax.SheetChoice{All: "A/B", Active: "B"}}
	const accepted = fax.Internal // the kind of a nil error
	for i, c := range []struct {
		Drawn
		fax.Order
		want  fax.Kind
		names string
	}{
		{harmless, fax.Order{Whole: true, Review: true}, accepted, ""},
		{harmless, fax.Order{AskSheets: true}, accepted, ""},
		{workbook, fax.Order{Whole: true, Review: true}, accepted, ""},
		{workbook, fax.Order{AskSheets: true, AllowUnredacted: true}, fax.Unredacted, "sheets"},
		{workbook, fax.Order{AskSheets: true, Layout: &fax.Layout{Sheets: "*"}}, accepted, ""},
		{lossy, fax.Order{}, accepted, ""},
		{lossy, fax.Order{Whole: true}, fax.Incomplete, "L1 L2"},
		{lossy, fax.Order{Review: true, AllowUnredacted: true}, fax.Incomplete, "L1 L2"},
		{lossy, fax.Order{Whole: true, Review: true, AllowIncomplete: true}, accepted, ""},
		{withdrawn, fax.Order{}, fax.Unredacted, "W"},
		{withdrawn, fax.Order{AllowIncomplete: true}, fax.Unredacted, "W"},
		{withdrawn, fax.Order{Whole: true, AllowUnredacted: true}, accepted, ""},
		{both, fax.Order{Review: true}, fax.Unredacted, "W L1"},
		{both, fax.Order{Review: true, AllowUnredacted: true}, fax.Incomplete, "L1"},
	} {
		err := checkConsent(c.Order, c.Drawn, 1)
		if fax.KindOf(err) != c.want || (err == nil) != (c.want == accepted) {
			t.Errorf("case %d: %v, want %v", i, err, c.want)
			continue
		}
		for name := range strings.FieldsSeq(c.names) {
			if !strings.Contains(err.Error(), name) {
				t.Errorf("case %d: %q omits %s", i, err, name)
			}
		}
	}
}
