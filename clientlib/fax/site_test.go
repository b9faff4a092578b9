package fax

import "testing"

func TestPlace(t *testing.T) {
	sites := Sites{{ID: "Koeln", Name: "Köln", Former: []string{"Koeln", "Cologne"}, Settings: 1}, {ID: "Bonn", Name: "Bonn"}, {ID: "Ulm", Name: "Ulm", Rules: 1}}
	for _, c := range []struct{ name, configured, current, want string }{
		{"the new name", "KÖLN", "Koeln", "Koeln"},
		{"a former name", "Cologne", "", "Koeln"},
		{"the new name, registered before the rename arrived", "Köln", "Köln", "Koeln"},
		{"another case", "ULM", "ulm", "ulm"},
		{"a new spelling with settings", "Kölle", "Koeln", "Koeln"},
		{"a new spelling with rules", "Ulm (Donau)", "Ulm", "Ulm"},
		{"no name", "", "Bonn", "Bonn"},
		{"a move", "bonn", "Koeln", "Bonn"},
		{"nothing to lose", "Trier", "Bonn", "Trier"},
		{"a first site", "Trier", "", "Trier"},
	} {
		if got := sites.Place(c.configured, c.current); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
