package search

import "testing"

func TestNameMatcher(t *testing.T) {
	for _, c := range []struct {
		typed, name string
		want        bool
	}{
		{"Dr. Okafor", "aokafor Ada Okafor", true},
		{"Dr. Okafor", "aokafor Dr Ada Okafor", true},
		{"Prof. Dr. med. oka", "aokafor Ada Okafor", true},
		{"okafor ada", "aokafor Ada Okafor", true},
		{"Ben Okafor", "aokafor Ada Okafor", false},
		{"dr", "aokafor Ada Okafor", false},
		{"dr", "drew Drew Lee", true},
		{"Mueller", "jm Jörg Müller", true},
		{"Müller", "jm Joerg Mueller", true},
		{"muller", "jm Jörg Müller", true},
		{"Mu\u0308ller", "jm Joerg Mueller", true},
		{"obrien", "pob Pat O'Brien", true},
		{"山田", "yt 山田 太郎", true},
		{"@rec", "@records", true},
		{"rec", "@records", true},
		{"@rec", "reception Front Desk", false},
	} {
		if got := NameMatcher(c.typed)(c.name); got != c.want {
			t.Errorf("NameMatcher(%q)(%q) = %t, want %t", c.typed, c.name, got, c.want)
		}
	}
}
