package nodesettings

import (
	"strings"
	"testing"
)

func TestTrunkWithoutRegistrationKeepsItsPort(t *testing.T) {
	const own = "Munich: LINE2.SERVER=pbx "
	for _, c := range []struct {
		name, stored, change string
		cutOff, refused      bool
	}{
		{name: "first trunk removed", stored: trunk + own, change: "LINE1", refused: true},
		{name: "first trunk turned off", stored: trunk + own, change: "Munich: LINE1.SERVER=", refused: true},
		{name: "first trunk added", stored: own, change: trunk, refused: true},
		{name: "account without registration", stored: trunk + own + "LINE2.USER=u2 LINE2.REGISTER=no", change: "LINE1", refused: true},
		{name: "cut-off site", stored: trunk + own, change: "LINE1", cutOff: true, refused: true},
		{name: "registers", stored: trunk + own + "LINE2.USER=u2 LINE2.REGISTER=yes", change: "LINE1"},
		{name: "both removed", stored: trunk + own, change: "LINE1 Munich: LINE2"},
		{name: "turned off elsewhere", stored: trunk + own, change: "Berlin: LINE1.SERVER="},
		{name: "later trunk added", stored: own, change: "LINE3.SERVER=other.example"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change(c.stored))
			if c.cutOff {
				delete(f.machines, "south")
			}
			err := f.change(c.change)
			if !c.refused {
				f.must(err)
				return
			}
			if err == nil || !strings.Contains(err.Error(), "SIPPORT=5064 for it in the settings file of south") {
				t.Fatalf("got %v, want a refusal with the remedy", err)
			}
			f.machines["south"] = file("LINE2.SIPPORT=5064")
			f.must(f.change(c.change))
			f.expect("south", "LINE1.SIPPORT=0 LINE2.SERVER=pbx LINE2.SIPPORT=5064")
		})
	}
}
