package nodesettings

import "testing"

func TestRemovalLeavesOtherTrunks(t *testing.T) {
	const shared = trunk + "LINE1.CHANNELS=4 LINE1.NUMBERS=+49305550XX "
	for _, c := range []struct{ name, stored, change, south string }{
		{"another carrier", "Munich: LINE1.SERVER=other.example LINE1.PASSWORD=own", "line1",
			"LINE1.SERVER=other.example LINE1.USER=u1 LINE1.PASSWORD=own LINE1.CHANNELS=4"},
		{"another account", "south: LINE1.USER=u2", "LINE1", "LINE1.SERVER=sip.example LINE1.USER=u2 LINE1.PASSWORD=hunter3 LINE1.NUMBERS="},
		{"edited in the same change", "Munich: LINE1.USER=u2", "LINE1 Munich: LINE1.CHANNELS=8", "LINE1.SERVER=sip.example LINE1.CHANNELS=8"},
		{"removed in the same change", "Munich: LINE1.USER=u2", "LINE1 Munich: LINE1", "LINE1.SERVER= LINE1.PASSWORD="},
		{"turned off there", "Munich: LINE1.SERVER=", "LINE1", "LINE1.SERVER= LINE1.USER="},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change(shared + c.stored))
			f.must(f.change(c.change))
			f.expect("north", "LINE1.SERVER= LINE1.USER=")
			f.expect("south", c.south)
			f.must(f.undo(0))
			f.expect("north", "LINE1.SERVER=sip.example LINE1.PASSWORD=hunter3")
		})
	}
}

func TestRemovalLeavesATrunkTurnedOff(t *testing.T) {
	f := newFixture(t)
	f.must(f.change(trunk + "Berlin: LINE1.USER=u2 Munich: LINE1.SERVER="))
	f.must(f.change("Berlin: LINE1"))
	f.expect("north", "LINE1.USER=u1")
	f.expect("south", "LINE1.SERVER=")
}
