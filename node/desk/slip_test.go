package desk_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/node/slip"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

func TestNeighboursOfNumbers(t *testing.T) {
	all := slip.Neighbours("+49305550102")
	for near, want := range map[string]bool{
		"+49305550103":  true, // changed
		"+4930555012":   true, // omitted
		"+493055501002": true, // added
		"+49305551002":  true, // transposed
		"+59305550102":  true,
		"+49305550102":  false,
		"49305550103":   false,
		"+49305550013":  false, // two digits
		"+49305550201":  false,
	} {
		if slices.Contains(all, near) != want {
			t.Errorf("%s: %v, want %v", near, !want, want)
		}
	}
	for _, none := range []string{"", "+", "0301", "555*102#", "5550102,,12"} {
		if got := slip.Neighbours(none); len(got) > 0 {
			t.Errorf("%q has neighbours %q", none, got)
		}
	}
}

// Neighbours are distinct, and the relation is symmetric.
func TestNeighboursAreMutual(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		number := rapid.StringMatching(`\+?[0-9]{8,15}`).Draw(t, "number")
		all := slip.Neighbours(number)
		if sorted := slices.Sorted(slices.Values(all)); len(slices.Compact(sorted)) != len(all) {
			t.Fatalf("%s has some neighbours twice", number)
		}
		near := rapid.SampledFrom(all).Draw(t, "near")
		if strings.HasPrefix(near, "+") != strings.HasPrefix(number, "+") || !slices.Contains(slip.Neighbours(near), number) {
			t.Fatalf("%s is near %s, not the other way round", near, number)
		}
	})
}

func TestMeantNumber(t *testing.T) {
	const number = "5550102"
	for _, c := range []struct{ known, meant []string }{
		{nil, nil},
		{[]string{"5550103"}, []string{"5550103"}},
		{[]string{"5550101", "5550103"}, nil},
		{[]string{"5550101", "5550103", "5551002"}, []string{"5551002"}},
	} {
		if got := slip.Meant(number, c.known); !slices.Equal(got, c.meant) {
			t.Errorf("of %q %q may be meant, want %q", c.known, got, c.meant)
		}
	}
}
