package dialling

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

// No combination of typed number, line prefix and dial plan dials a blocked or emergency
// number. Both kinds are written here as each location's network receives them.
func TestNeverDialled(t *testing.T) {
	list := func() ([]string, error) { return []string{"+49305550199", "+49900*"}, nil }
	places := []struct {
		telephone
		never, begins []string
	}{
		{telephone{place: numbering.Place{Country: "DE", Area: "30"}}, []string{"5550199", "0305550199", "0049305550199"}, []string{"110", "112", "0900", "0049900"}},
		{telephone{place: numbering.Place{Country: "DE", Area: "89", Extensions: 3}}, []string{"0305550199", "0049305550199"}, []string{"110", "112", "0900", "0049900"}},
		{telephone{place: numbering.Place{Country: "DK"}}, []string{"0049305550199"}, []string{"112", "0049900"}},
		{telephone{place: numbering.Place{Country: "US", Area: "617"}}, []string{"01149305550199"}, []string{"911", "01149900"}},
	}
	digits := rapid.SampledFrom([]string{"", "0", "00", "1", "11", "110", "112", "9", "911", "12", "30", "030", "+", "+49", "0049", "+4930", "555", "5550199", "0199", "900", "0900", "+49900", "4930"})
	number := rapid.Custom(func(t *rapid.T) string {
		return strings.Join(rapid.SliceOfN(digits, 1, 3).Draw(t, "digits"), "")
	})
	dialledAny := false
	property.Check(t, func(t *rapid.T) {
		at := rapid.SampledFrom(places).Draw(t, "place")
		prefix := rapid.SampledFrom([]string{"", "0", "9", "1", "0W", "9,"}).Draw(t, "prefix")
		at.blocked, at.prefixes = list, map[string]string{"line1": prefix}
		var from dialplan.Source
		for range rapid.IntRange(0, 3).Draw(t, "rules") {
			r := fax.PlanRule{Numbers: strings.TrimRight(number.Draw(t, "numbers"), "*") + "*", Rewrite: number.Draw(t, "rewrite") + rapid.SampledFrom([]string{"", "*"}).Draw(t, "open")}
			if rapid.Bool().Draw(t, "lines") {
				r.Node = "here"
			}
			from.Rules = append(from.Rules, r)
		}
		typed := number.Draw(t, "typed")
		path := dialplan.New(from).Path(typed, "")
		for _, to := range path.Numbers() {
			heard, err := at.dialString("line1", &fax.Job{Number: typed, To: typed, Last: &fax.Attempt{To: to}})
			if err != nil {
				continue
			}
			dialledAny = true
			heard = strings.Map(func(r rune) rune {
				if r >= '0' && r <= '9' {
					return r
				}
				return -1
			}, heard)
			inside := strings.TrimPrefix(heard, strings.Trim(prefix, "W,"))
			wrong := func(begins string) bool {
				return strings.HasPrefix(inside, begins) && (len(begins) == 3 || len(inside) > 7) // shorter numbers reach nobody
			}
			if slices.Contains(at.never, inside) || slices.ContainsFunc(at.begins, wrong) {
				t.Fatalf("%q as %q is dialled %s after %q in %+v", typed, to, heard, prefix, at.place)
			}
		}
	})
	if !dialledAny {
		t.Error("nothing was dialled at all")
	}
}
