package match

import (
	"testing"

	"github.com/faxmesh/faxmesh/node/numbering"
)

var berlin = numbering.Place{Country: "DE", Area: "30"}

func TestFullNumber(t *testing.T) {
	for _, c := range []struct {
		site   numbering.Place
		blocks Blocks
		want   map[string]string // by announced number
	}{
		{berlin, Blocks{"+4930123400..+4930123499", "+4930123400", "0405558800..0405558849", "621"}, map[string]string{
			"+4930123405": "+4930123405", "004930123405": "+4930123405", "4930123405": "+4930123405", "030123405": "+4930123405",
			"30123405": "+4930123405", "0030123405": "+4930123405", "123405": "+4930123405", "405": "+4930123405", "400": "+4930123400",
			"405558807": "+49405558807", "807": "+49405558807", "77": "+4930123477",
			"07": "", "5": "", "850": "", "621": "", "+4130123405": "", "040123405": "", "+15554930123405": "", "": "", "fax": "",
		}},
		{numbering.Place{}, Blocks{"+4930123400..+4930123499"}, map[string]string{"030123405": "+4930123405", "30123405": "+4930123405"}},
		{numbering.Place{}, Blocks{"030123400..030123499"}, map[string]string{"+4930123405": "+4930123405", "30123405": "030123405"}},
		{numbering.Place{Country: "US"}, Blocks{"2125550100..2125550199"}, map[string]string{
			"12125550105": "+12125550105", "2125550105": "+12125550105", "5550105": "+12125550105", "3125550105": "",
		}},
	} {
		for announced, want := range c.want {
			if _, full := Announced(c.site, announced).CalledOn(Number{}, c.blocks); full != want {
				t.Errorf("%q in %q at %+v is %q, want %q", announced, c.blocks, c.site, full, want)
			}
		}
	}
}

func TestScore(t *testing.T) {
	called, _ := Announced(berlin, "30123405").CalledOn(Number{}, Blocks{"+4930123400..+4930123499"})
	for configured, want := range map[string]int{
		"30123405": SameDigits, "+49 30 123405": SameNumber, "030123405": SameNumber, "123405": SameNumber,
		"03012340*": SameNumber - 2, "+4930*": SameNumber - 7,
		"+493030123405": None, "+4940123405": None, "405": None, "": None,
	} {
		if got := called.Score(configured); got != want {
			t.Errorf("%q scores %d, want %d", configured, got, want)
		}
	}
}

func TestNumbersThatATrunkShows(t *testing.T) {
	for _, c := range [][3]string{ // the line's number, the owner's, and the caller ID
		{"+49305550100", "+49305550123", "+49305550123"},
		{"030 5550100", "+49305550123", "0305550123"},
		{"49305550100", "+49305550123", "49305550123"},
		{"0049305550100", "+49305550123", "0049305550123"},
		{"030 5550-0", "+49305550123", "0305550123"},
		{"030 5550100", "+49407770042", "0407770042"},
		{"030 5550100", "+49895550123", ""},
		{"620", "621", ""},
	} {
		line, got := Announced(numbering.Place{Country: "DE", Area: "30"}, c[0]), ""
		if (Blocks{"+49407770000..+49407770099"}).Covers(c[1], line) {
			got = line.Spell(c[1])
		}
		if got != c[2] {
			t.Errorf("line %s shows %s as %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
