package numbering

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	pn "github.com/nyaruka/phonenumbers"

	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/test/ground"
)

// exchange models the telephone exchange of a line. It uses libphonenumber's parser and
// the national dialling rules below, and no code of this package.
type exchange struct{ region, area string }

// domesticRules are the dialling rules that libphonenumber's lenient parser does not
// enforce: the patterns of a local call, a long-distance call and a call to a
// non-geographic number. An exchange connects a local call without waiting for more digits.
var domesticRules = map[string]struct{ local, distant, service *regexp.Regexp }{
	"BR": {regexp.MustCompile(`^(?:[2-5]\d{7}|9\d{8})`), regexp.MustCompile(`^0[1-9]{2}([1-9]{2}\d{8,9})$`), regexp.MustCompile(`^(?:0([3589]00\d{6,7})|([34]00\d{5}))$`)},
	"BO": {regexp.MustCompile(`^[2-4]\d{6}`), regexp.MustCompile(`^01\d([2-4]\d{7})$`), regexp.MustCompile(`^([67]\d{7}|800\d{6}|50\d{6})$`)},
}

// connect returns the E.164 number that dialled reaches, or "".
func (e exchange) connect(dialled string) string {
	dialled = strings.ReplaceAll(dialled, "W", "")
	if rules, ok := domesticRules[e.region]; ok && !strings.HasPrefix(dialled, "00") {
		code := fmt.Sprint("+", pn.GetCountryCodeForRegion(e.region))
		if m := rules.service.FindStringSubmatch(dialled); m != nil {
			return code + strings.Join(m[1:], "")
		}
		if m := rules.distant.FindStringSubmatch(dialled); m != nil {
			return code + m[1]
		}
		return code + e.area + rules.local.FindString(dialled)
	}
	n, err := pn.Parse(dialled, e.region)
	if err != nil {
		return ""
	}
	return pn.Format(n, pn.E164)
}

// examples returns libphonenumber's example numbers of a region, and valid variations of them.
func examples(region string, random *rand.Rand) (all []*pn.PhoneNumber) {
	for _, kind := range []pn.PhoneNumberType{pn.FIXED_LINE, pn.MOBILE, pn.TOLL_FREE, pn.PREMIUM_RATE, pn.SHARED_COST, pn.VOIP, pn.PERSONAL_NUMBER, pn.UAN} {
		example := pn.GetExampleNumberForType(region, kind)
		if example == nil {
			continue
		}
		all = append(all, example)
		digits := []byte(pn.Format(example, pn.E164))
		digits[len(digits)-1-random.IntN(len(pn.GetNationalSignificantNumber(example)))] = byte('0' + random.IntN(10))
		if n, err := pn.Parse(string(digits), "ZZ"); err == nil && pn.IsValidNumberForRegion(n, region) && pn.GetNumberType(n) == kind {
			all = append(all, n)
		}
	}
	return all
}

// TestDialledDigitsReachTheNumber types example numbers of every region at a site in that
// region and at a site abroad. Each is refused, or the dialled digits reach it.
func TestDialledDigitsReachTheNumber(t *testing.T) {
	ground.Long(t)
	random := rand.New(rand.NewPCG(1, 164))
	regions := slices.Sorted(maps.Keys(pn.GetSupportedRegions()))
	site := func(region string) Place {
		example := pn.GetExampleNumber(region)
		return Place{Country: region, Area: pn.GetNationalSignificantNumber(example)[:pn.GetLengthOfGeographicalAreaCode(example)]}
	}
	tried, refused := 0, 0
	try := func(p Place, typed string, want *pn.PhoneNumber) {
		tried++
		n, err := p.Read(typed)
		dialled := ""
		if err == nil {
			dialled, err = p.Dial(p.Canonical(n), Line{})
		}
		if err != nil {
			refused++
		} else if got := (exchange{p.Country, p.Area}).connect(dialled); got != pn.Format(want, pn.E164) {
			t.Errorf("%+v: %q is dialled as %s, which reaches %q, not %s", p, typed, dialled, got, pn.Format(want, pn.E164))
		}
	}
	for _, region := range regions {
		homes := []Place{site(region)}
		switch region {
		case "BR":
			homes = append(homes, Place{Country: "BR", Area: "31"}, Place{Country: "BR", Area: "31", Trunk: "015", International: "0015"})
		case "BO":
			homes = append(homes, Place{Country: "BO", Area: "4"}, Place{Country: "BO", Area: "4", Trunk: "012"})
		}
		for _, n := range examples(region, random) {
			for _, p := range homes {
				try(p, pn.Format(n, pn.INTERNATIONAL), n)
				if region != "AR" || pn.GetNumberType(n) != pn.MOBILE { // the library formats those without their area code
					try(p, pn.Format(n, pn.NATIONAL), n)
				}
			}
			for _, from := range []string{regions[random.IntN(len(regions))], "AU"} {
				try(site(from), pn.Format(n, pn.E164), n)
				if typed := pn.FormatOutOfCountryCallingNumber(n, from); !strings.Contains(typed, "~") {
					try(site(from), typed, n)
				}
			}
		}
	}
	t.Logf("%d numbers, %d refused", tried, refused)
	if refused > tried/20 {
		t.Errorf("%d of %d valid numbers are refused", refused, tried)
	}
}

func TestTrunkPrefix(t *testing.T) {
	brazil, bolivia := Place{Country: "BR", Area: "31"}, Place{Country: "BO", Area: "2"}
	with := func(p Place, trunk string) Place { p.Trunk = trunk; return p }
	for _, c := range []struct {
		place        Place
		number, want string // want "" is a refusal
	}{
		{brazil, "+553125550102", "25550102"},
		{brazil, "+554125550102", ""},
		{with(brazil, "0"), "+554125550102", ""},
		{with(brazil, "015"), "+554125550102", "0154125550102"},
		{with(brazil, "015"), "+553125550102", "25550102"},
		{with(brazil, "015"), "+558005550102", "08005550102"},
		{bolivia, "+59122550102", "2550102"},
		{bolivia, "+59133550102", ""},
		{with(bolivia, "010"), "+59133550102", "01033550102"},
		{Place{Country: "IN", Trunk: "0"}, "+9118004250102", "18004250102"},
		{Place{Country: "DE", Trunk: "010130"}, "+49305550102", "010130305550102"},
	} {
		got, err := c.place.Dial(c.number, Line{})
		if got != c.want || (c.want == "") != (err != nil && strings.Contains(err.Error(), "TRUNKPREFIX")) {
			t.Errorf("%+v dials %s as %q, %v; want %q", c.place, c.number, got, err, c.want)
		}
	}
	if got, err := with(bolivia, "010").Dial("+14155550102", Line{}); err == nil { // 001 and the next digit select a carrier
		t.Errorf("without INTERNATIONALPREFIX, Bolivia dials abroad as %s", got)
	}
	if got, err := (Place{Country: "RU"}).Dial("+71049305550", Line{}); err == nil {
		t.Errorf("a domestic number is dialled as %s, a call abroad", got)
	}
}

func TestEmergencyAfterAPrefix(t *testing.T) {
	for _, c := range []struct {
		place Place
		typed string
	}{
		{Place{Country: "CA", Area: "416"}, "1-911"}, {Place{Country: "US"}, "9-1-911"}, {Place{Country: "GB", Area: "161"}, "141 112"},
		{Place{Country: "GB", Area: "20"}, "1470 999"}, {Place{Country: "JP", Area: "3"}, "184 110"},
	} {
		n, err := phone.Read(c.typed)
		if err != nil {
			t.Fatal(err)
		}
		if dialled, err := c.place.Dial(c.place.Canonical(n), Line{}); err != nil || c.place.Never(dialled, "", nil) == "" {
			t.Errorf("%s in %s is dialled as %s, %v", c.typed, c.place.Country, dialled, err)
		}
	}
}
