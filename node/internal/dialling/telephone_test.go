package dialling

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// A job accepted by one node is dialled correctly by another, including an older node's
// job, which has only the typed number.
func TestTelephone(t *testing.T) {
	blocked := func() ([]string, error) { return []string{"+49900*", "+49305550199"}, nil }
	berlin := telephone{place: numbering.Place{Country: "DE", Area: "30"}, prefixes: map[string]string{"line1": "0W"}, blocked: blocked}
	boston := telephone{place: numbering.Place{Country: "US", Area: "617"}, prefixes: map[string]string{"line1": "9"}, blocked: blocked}
	for _, c := range []struct{ typed, to, berlin, boston string }{
		{"5550102", "+49305550102", "0W0305550102", "901149305550102"},
		{"030 5550102 ext. 12", "+49305550102,,12", "0W0305550102,,12", "901149305550102,,12"},
		{"+45 33 12 34 56", "+4533123456", "0W004533123456", "90114533123456"},
		{"030 5550199", "", "", ""},
		{"0900 123456", "", "", ""},
		{"112", "", "", ""},
		{"0900,,123456", "", "", ""}, // the exchange also receives the digits after the pause
	} {
		to, err := berlin.Read(c.typed)
		if c.to == "" {
			if fax.KindOf(err) != fax.NotAllowed {
				t.Errorf("%s is taken: %s, %v", c.typed, to, err)
			}
			continue
		}
		if to != c.to || err != nil {
			t.Errorf("%s is kept as %s, %v; want %s", c.typed, to, err, c.to)
		}
		here, err := berlin.dialString("line1", &fax.Job{Number: c.typed})
		if here != c.berlin || err != nil {
			t.Errorf("%s of an older release is dialled %s, %v; want %s", c.typed, here, err, c.berlin)
		}
		there, err := boston.dialString("line1", &fax.Job{Number: c.typed, To: to})
		if there != c.boston || err != nil {
			t.Errorf("%s is dialled %s in Boston, %v; want %s", to, there, err, c.boston)
		}
	}
	for line, want := range map[string]string{"030 5550100": "+49305550100", "": "", "ward 3": "ward 3"} {
		if got := berlin.canonicalLine(line); got != want {
			t.Errorf("the number %q of a line is told as %q, want %q", line, got, want)
		}
	}
	berlin.site, berlin.place.Extensions = "Berlin", 4
	for to, want := range map[string]string{"412": "Berlin", "11833": "Berlin", "+49305550102": ""} {
		if got := berlin.SiteOf(to); got != want {
			t.Errorf("%s is of the site %q, want %q", to, got, want)
		}
	}
	if nowhere := (&telephone{site: "Berlin"}); nowhere.SiteOf("0301") != "" {
		t.Error("a node that does not know its place holds numbers to its site")
	}
	if number, err := berlin.dialString("line1", &fax.Job{Number: "49305550102"}); fax.KindOf(err) != fax.NotAllowed {
		t.Errorf("a number of an older release without its + is dialled as %s, %v", number, err)
	}
	if number, err := boston.dialString("line1", &fax.Job{Number: "412", To: "412", Site: "Berlin"}); fax.KindOf(err) != fax.Conflict {
		t.Errorf("an extension in Berlin is dialled as %s in Boston, %v", number, err)
	}
	// The number is harmless where it is submitted but not where it is dialled.
	if number, err := boston.dialString("line1", &fax.Job{Number: "11", To: "11"}); fax.KindOf(err) != fax.NotAllowed {
		t.Errorf("9 and 11 is dialled as %s, %v", number, err)
	}
}

func TestTelephoneSecrets(t *testing.T) {
	const marked = "+18885550177,,{73194}#,,3125550102"
	stored := marked
	boston := telephone{place: numbering.Place{Country: "US", Area: "617"}, prefixes: map[string]string{"line1": "9,2580#"},
		marked: func(string) (string, error) { return stored, nil }}
	if to, err := boston.Read("888 555 0177,,73194#,,3125550102"); to != marked || err != nil {
		t.Errorf("the number is read as %q, %v", to, err)
	}
	job := fax.Job{To: "+18885550177,,****#,,3125550102", Last: &fax.Attempt{To: "+18885550178,,****#,,3125550102"}}
	if got, err := boston.dialString("line1", &job); got != "9,{2580}#18885550178,,{73194}#,,3125550102" || err != nil {
		t.Errorf("after a rewrite the line dials %q, %v", got, err)
	}
	stored = job.To
	if got, err := boston.dialString("line1", &job); fax.KindOf(err) != fax.NotAllowed {
		t.Errorf("without its secret the job is dialled as %q, %v", got, err)
	}
	if _, err := boston.dialString("line1", &fax.Job{To: "911"}); err == nil || strings.Contains(err.Error(), "2580") {
		t.Errorf("want a refusal without the account code, got %v", err)
	}
}

func TestUndiallableNumber(t *testing.T) {
	for _, elsewhere := range []bool{false, true} {
		recife := telephone{place: numbering.Place{Country: "BR", Area: "81"}, reachable: func(string) bool { return elsewhere }}
		if _, err := recife.Read("(41) 2555-0102"); elsewhere != (err == nil) || err != nil && !strings.Contains(err.Error(), "TRUNKPREFIX") {
			t.Errorf("another site can dial it: %v; got %v", elsewhere, err)
		}
	}
}

func TestLocalNumberOnASharedTrunk(t *testing.T) {
	for _, c := range []struct {
		area, number  string
		shared, valid bool
	}{
		{"", "4961234", true, false},
		{"", "4961234", false, true},
		{"113", "4961234", true, true},
		{"", "0113 4961234", true, true},
		{"", "2010", true, true},
	} {
		tel := telephone{place: numbering.Place{Country: "GB", Area: c.area}, site: "Leeds", members: nodesAt("Leeds", "York"), sharesTrunk: func() bool { return c.shared }}
		if to, err := tel.Read(c.number); (err == nil) != c.valid {
			t.Errorf("%+v: got %q, %v", c, to, err)
		}
	}
}

// nodesAt returns members that are named after their sites.
func nodesAt(sites ...string) func() []members.Status {
	all := make([]members.Status, len(sites))
	for i, site := range sites {
		all[i].Name, all[i].Site = "at "+site, site
	}
	return func() []members.Status { return all }
}

// Cologne has no area code. Whichever node accepts its local number, Munich does not dial it.
func TestLocalNumberStaysAtItsSite(t *testing.T) {
	places := []numbering.Place{{}, {Country: "DE"}, {Country: "DE", Area: "89"}}
	for _, site := range []string{"Cologne", ""} {
		for i := range 2 * len(places) {
			cologne := &telephone{place: places[i%2], site: site, members: nodesAt(site, "Munich")}
			munich := &telephone{place: places[i/2], site: "Munich", members: cologne.members}
			origin := fax.Node{Name: "at " + site, Site: site, Location: fax.Location(cologne.place)}
			jobs := []fax.Job{{Number: "5550342", To: "5550342", Home: origin.Name}} // of an older release
			for home, numbers := range map[string]access.Numbers{origin.Name: cologne, "at Munich": munich.of(origin)} {
				if to, err := numbers.Read("5550342"); err == nil {
					jobs = append(jobs, fax.Job{Number: "5550342", To: to, Site: numbers.SiteOf(to), Home: home})
				} else if site != "" && home == origin.Name {
					t.Errorf("%+v refuses its own number: %v", origin, err)
				}
			}
			for _, j := range jobs {
				here, _ := cologne.dialString("line1", &j)
				if there, err := munich.dialString("line1", &j); err == nil || here != "5550342" {
					t.Errorf("from %+v, accepted %s for the site %q: dialled as %q, and as %q at %+v", origin, j.Home, j.Site, here, there, munich.place)
				}
			}
			if to, err := cologne.Read("0221 5550342"); err != nil || cologne.SiteOf(to) != "" {
				t.Errorf("%+v keeps a number with an area code to itself: %v", origin, err)
			}
		}
	}
}

func TestTrunkDialFormat(t *testing.T) {
	tel := telephone{place: numbering.Place{Country: "DE", Area: "30"}, international: map[string]string{"local": "", "plus": "+", "zeros": "00"},
		blocked: func() ([]string, error) { return []string{"+49900*"}, nil }}
	for _, c := range []struct{ line, to, want string }{
		{"local", "+49401234567", "0401234567"}, {"plus", "+49401234567", "+49401234567"}, {"zeros", "+49401234567", "0049401234567"},
		{"plus", "+499001234567", ""}, {"plus", "+49401234567,12", "+49401234567,12"},
	} {
		if got, err := tel.dialString(c.line, &fax.Job{To: c.to}); (err != nil) != (c.want == "") || err == nil && got != c.want {
			t.Errorf("%s dials %s as %q, %v; want %q", c.line, c.to, got, err, c.want)
		}
	}
}

func TestAccountPrefixAndCallerID(t *testing.T) {
	for form, want := range map[string][2]string{
		"":                {"0401234567", ""},
		"00":              {"0049401234567", ""},
		"+":               {"+49401234567", "+49305550100"},
		linekind.NoPrefix: {"49401234567", "49305550100"},
	} {
		tel := telephone{
			place:         numbering.Place{Country: "DE", Area: "30"},
			international: map[string]string{"line": form},
			prefixes:      map[string]string{"line": "12345678*"},
		}
		got, err := tel.dialString("line", &fax.Job{To: "+49401234567"})
		if id := tel.signalled("line", "030 5550100"); err != nil || got != "{12345678}*"+want[0] || id != want[1] {
			t.Errorf("%q dials %s as %q, %v; want %q", form, got, id, err, want)
		}
	}
}
