package agreed

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		typed, kept string
		has, hasNot string // one number of each kind
	}{
		{"none", "none", "", "+4533123456"},
		{"+45 33 12 34 56", "+4533123456", "+4533123456,,12", "+45331234567"},
		{"0302,+49 (30)*", "0302, +4930*", "+49305550102", "+49895550102"},
		{"*", "*", "0302", ""},
		{"0045 33", "", "", ""},
		{"Copenhagen", "", "", ""},
		{"+45,", "", "", ""},
	} {
		_, kept, err := Check("separate-calls", c.typed)
		if kept != c.kept || (err == nil) != (c.kept != "") {
			t.Errorf("%q is kept as %q, %v; want %q", c.typed, kept, err, c.kept)
			continue
		}
		n := Apart.In(Stored{{Name: "separate-calls", Value: kept}})
		if c.has != "" && !n.Has(c.has) || c.hasNot != "" && n.Has(c.hasNot) {
			t.Errorf("%q has %s: %v, and %s: %v", c.typed, c.has, n.Has(c.has), c.hasNot, n.Has(c.hasNot))
		}
	}
}

func TestMayShareCall(t *testing.T) {
	all := fax.ClusterSetting{Name: "shared-calls", Value: "*"}
	for name, c := range map[string]struct {
		stored Stored
		want   bool
	}{
		"default":           {nil, false},
		"all":               {Stored{all}, true},
		"listed":            {Stored{all, {Name: "separate-calls", Value: "+4930*"}}, false},
		"allowed":           {Stored{{Name: "shared-calls", Value: "+4930*"}}, true},
		"another allowed":   {Stored{{Name: "shared-calls", Value: "+4940*"}}, false},
		"allowed, national": {Stored{{Name: "shared-calls", Value: "0305550102"}}, true},
		"another national":  {Stored{{Name: "shared-calls", Value: "040*"}}, false},
		"listed, national":  {Stored{all, {Name: "separate-calls", Value: "030*"}}, false},
	} {
		inGermany := func(entry string) (string, error) { return "+49" + strings.TrimPrefix(entry, "0"), nil }
		if got := MayShareCall(c.stored, "+49305550102", inGermany); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
