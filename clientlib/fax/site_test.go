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

func TestPrepareJoin(t *testing.T) {
	sites := Sites{
		{Name: "Office", Former: []string{"Old"}, Nodes: []string{"north"}},
		{Name: "Ashby", Nodes: []string{"ashby"}, Branch: true},
		{Name: "Planned", Branch: true},
	}
	for _, c := range []struct {
		name    string
		branch  bool
		edits   int
		refused bool
	}{
		{"New", true, 1, false},
		{"New", false, 0, false},
		{"ashby", true, 0, false},
		{"Planned", false, 1, false},
		{"Ashby", false, 0, true},
		{" office ", true, 0, true},
		{"Old", true, 0, true},
		{" ", true, 0, true},
	} {
		edits, err := sites.PrepareJoin(c.name, c.branch)
		if len(edits) != c.edits || (err != nil) != c.refused || c.edits > 0 && edits[0].Reset == c.branch {
			t.Errorf("PrepareJoin(%q, %v) = %v, %v", c.name, c.branch, edits, err)
		}
	}
}
