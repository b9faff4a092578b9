package sending

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDepartmentChoices(t *testing.T) {
	const noOriginal = "new"
	for _, c := range []struct {
		own, original string
		preset        fax.Setting
		want          string
	}{
		{"", noOriginal, fax.Setting{}, "-"},
		{"a", noOriginal, fax.Setting{}, "a -"},
		{"a", noOriginal, fax.Setting{Value: "-"}, "- a"},
		{"a b", noOriginal, fax.Setting{}, "- a b"},
		{"a b", noOriginal, fax.Setting{Value: "B"}, "b - a"},
		{"a b", noOriginal, fax.Setting{Value: "former"}, "- a b"},
		{"a b", noOriginal, fax.Setting{Value: "a", Locked: true}, "a"},
		{"a b", "a", fax.Setting{Value: "b", Locked: true}, "a"},
		{"a", "c", fax.Setting{}, "c"},
		{"a", "", fax.Setting{Value: "a"}, "- a"},
		{"a b", "b c", fax.Setting{Value: "a"}, "b"},
		{"a b c", "a b", fax.Setting{Value: "c"}, "- a b"},
		{"a", "b c", fax.Setting{}, "-"},
	} {
		got := choicesForNew(strings.Fields(c.own), c.preset)
		if c.original != noOriginal {
			got = choicesForCopy(strings.Fields(c.own), strings.Fields(c.original), c.preset)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
