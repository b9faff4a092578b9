package numbering

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

type row struct {
	place                            Place
	typed, canonical, home, out, far string
	prefix                           string
}

func table(t *testing.T) (rows []row) {
	t.Helper()
	f, err := os.Open("testdata/numbers.txt")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for in := bufio.NewScanner(f); in.Scan(); {
		if strings.HasPrefix(in.Text(), "#") {
			continue
		}
		w := strings.Split(in.Text(), " | ")
		if len(w) != 7 {
			t.Fatalf("%q has %d columns", in.Text(), len(w))
		}
		typed, err := strconv.Unquote(`"` + w[2] + `"`)
		if err != nil {
			t.Fatalf("%q: %v", w[2], err)
		}
		rows = append(rows, row{Place{Country: w[0], Area: strings.Trim(w[1], "-")}, typed, w[3], w[4], w[5], w[6], w[5][:1]})
	}
	if len(rows) < 300 {
		t.Fatalf("the table has %d rows", len(rows))
	}
	return rows
}

// TestNumbers follows each number from the typed text to the dialled digits.
func TestNumbers(t *testing.T) {
	for _, r := range table(t) {
		n, err := phone.Read(r.typed)
		if err != nil {
			t.Errorf("%s: %v", r.place.Country, err)
			continue
		}
		far := Place{Country: "US", Area: "617"}
		if r.place.Country == "US" || r.place.Country == "CA" {
			far = Place{Country: "DE", Area: "30"}
		}
		canonical := r.place.Canonical(n)
		if canonical != r.canonical {
			t.Errorf("%s %s: %q is kept as %s, want %s", r.place.Country, r.place.Area, r.typed, canonical, r.canonical)
			continue
		}
		for _, c := range []struct {
			at   Place
			line Line
			want string
		}{{r.place, Line{}, r.home}, {r.place, Line{Prefix: r.prefix}, r.out}, {r.place, Line{Plus: true}, r.canonical}, {far, Line{}, r.far}} {
			dialled, err := c.at.Dial(canonical, c.line)
			if err != nil || dialled != c.want {
				t.Errorf("%s at %s %+v is dialled %s, %v; want %s", canonical, c.at.Country, c.line, dialled, err, c.want)
			}
			if why := c.at.Never(dialled, c.line.Prefix, nil); why != "" {
				t.Errorf("%s at %s is refused: %s", dialled, c.at.Country, why)
			}
		}
	}
}

// Numbers outside the public network stay as typed.
func TestShort(t *testing.T) {
	for _, c := range []struct {
		place        Place
		typed, canon string
		dialled      string // with 0 for an outside line
	}{
		{Place{}, "0301", "0301", "00301"},
		{Place{}, "0045 33 12 34 56", "+4533123456", "0004533123456"},
		{Place{}, "+45 33 12 34 56", "+4533123456", "0004533123456"},
		{Place{}, "0030 123", "0030123", "00030123"},
		{Place{}, "030 5550102", "0305550102", "00305550102"},
		{Place{Country: "DE"}, "5550102", "5550102", "05550102"},
		{Place{Country: "DE", Area: "30", Extensions: 4}, "0301", "0301", "0301"},
		{Place{Country: "DE", Area: "30", Extensions: 4}, "412", "412", "412"},
		{Place{Country: "DE", Area: "30"}, "*21#", "*21#", "0*21#"},
		{Place{Country: "DE", Area: "30"}, "112", "112", "0112"},
		{Place{Country: "DE", Area: "30"}, "110 123", "110123", "0110123"},
		{Place{Country: "US", Area: "212"}, "911", "911", "0911"},
		{Place{Country: "GB", Area: "20"}, "999", "999", "0999"},
		{Place{Country: "AU", Area: "2"}, "000", "000", "0000"},
		{Place{Country: "TR", Area: "212"}, "212 123 45 67", "+902121234567", "002121234567"},
		{Place{Country: "RU", Area: "495"}, "7 495 123-45-67", "+74951234567", "084951234567"},
		{Place{Country: "CN", Area: "10"}, "10 1234 5678", "+861012345678", "001012345678"},
		{Place{Country: "AU", Area: "2"}, "61 2 9123 4567", "+61291234567", "00291234567"},
		{Place{Country: "AE", Area: "2"}, "971 2 234 5678", "+97122345678", "0022345678"},
		{Place{Country: "AU", Area: "2"}, "13 12 34", "+61131234", "0131234"},
		{Place{Country: "FR"}, "142685300", "+33142685300", "00142685300"},
		{Place{Country: "BR", Area: "21", Trunk: "021"}, "(11) 2345-6789", "+551123456789", "00211123456789"},
	} {
		n, err := phone.Read(c.typed)
		if err != nil {
			t.Fatal(err)
		}
		canonical := c.place.Canonical(n)
		dialled, err := c.place.Dial(canonical, Line{Prefix: "0"})
		if canonical != c.canon || dialled != c.dialled || err != nil {
			t.Errorf("%+v %q: %s, dialled %s, %v; want %s, %s", c.place, c.typed, canonical, dialled, err, c.canon, c.dialled)
		}
	}
	if _, err := (Place{Country: "BR"}).Dial("+4533123456", Line{}); err == nil || !strings.Contains(err.Error(), "INTERNATIONALPREFIX") {
		t.Errorf("a call abroad from Brazil, where each carrier has its own prefix: %v", err)
	}
}

func TestNever(t *testing.T) {
	for _, c := range []struct {
		place           Place
		dialled, prefix string
		list            []string
		never           bool
	}{
		{Place{}, "112", "", nil, true},
		{Place{}, "911", "", nil, true},
		{Place{}, "9112", "9", nil, true},
		{Place{}, "911234", "9", nil, true},
		{Place{}, "T9W112", "T9W", nil, true},
		{Place{}, "99112345", "", nil, false},
		{Place{Country: "DE"}, "1101234", "", nil, true},
		{Place{Country: "DE"}, "0110", "0", nil, true},
		{Place{Country: "DE"}, "0305550102", "", nil, false},
		{Place{Country: "US"}, "911234", "9", nil, true},
		{Place{Country: "US"}, "912125550123", "9", nil, false},
		{Place{Country: "GB"}, "999", "", nil, true},
		{Place{Country: "GB"}, "99", "9", nil, false},
		{Place{Country: "GB"}, "9999", "9", nil, true},
		{Place{Country: "AU"}, "00011494030", "0", nil, false},
		{Place{Country: "AU"}, "0000", "0", nil, true},
		{Place{Country: "DE", Area: "30"}, "0305550102", "", []string{"+49305550102"}, true},
		{Place{Country: "DE", Area: "30"}, "00305550102", "0", []string{"+49305550102"}, true},
		{Place{Country: "DE", Area: "30"}, "5550102", "", []string{"+49305550102"}, true},
		{Place{Country: "DE", Area: "30"}, "0900123456", "", []string{"+49900*"}, true},
		{Place{Country: "US"}, "011493055501", "", []string{"+49*"}, true},
		{Place{Country: "US"}, "12125550123", "", []string{"+49*"}, false},
		{Place{}, "0301", "", []string{"0301"}, true},
		{Place{}, "03011", "", []string{"0301"}, false},
	} {
		if why := c.place.Never(c.dialled, c.prefix, c.list); (why != "") != c.never {
			t.Errorf("%s: %q after %q, with %q on the list: %q", c.place.Country, c.dialled, c.prefix, c.list, why)
		}
	}
}

// BenchmarkNever uses the longest allowed blocklist, which is checked on every submission
// and call.
func BenchmarkNever(b *testing.B) {
	p, list := Place{Country: "DE", Area: "30"}, make([]string, 10_000)
	for i := range list {
		list[i] = fmt.Sprintf("+4930%07d", 7*i)
		if i%2 == 0 {
			list[i] += "*"
		}
	}
	for b.Loop() {
		if why := p.Never("00305550102", "0", list); why != "" {
			b.Fatal(why)
		}
	}
}

func places(t *rapid.T) Place {
	return rapid.SampledFrom([]Place{{}, {Country: "DE", Area: "30"}, {Country: "US", Area: "212"}, {Country: "IT"}, {Country: "GB", Area: "20", Extensions: 4},
		{Country: "RU", Area: "495"}, {Country: "AU", Area: "2"}, {Country: "DK"}, {Country: "BR", Area: "11", International: "0021"}, {Country: "HU", Area: "1"}}).Draw(t, "place")
}

// Canonical is idempotent at every Place.
func TestCanonicalIsIdempotent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n, err := phone.Read(rapid.StringMatching(`(\+|00|0|1|8|06)?[1-9][0-9]{1,13}`).Draw(t, "typed"))
		if err != nil {
			return
		}
		canonical := places(t).Canonical(n)
		again, err := phone.Read(canonical)
		if err != nil {
			t.Fatalf("%+v is kept as %q, which cannot be read: %v", n, canonical, err)
		}
		if there := places(t).Canonical(again); strings.HasPrefix(canonical, "+") && there != canonical {
			t.Fatalf("%s is %s elsewhere", canonical, there)
		}
	})
}

// Dial strings have no characters that a modem skips, and no prefix or notation reaches a
// blocked number.
func TestDialStringProperties(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		n, err := phone.Read(rapid.StringMatching(`(\+|00|0|9|1)?(11|49|911|1|[2-9])[0-9]{0,9}`).Draw(t, "typed"))
		if err != nil {
			return
		}
		p := places(t)
		line := Line{Prefix: rapid.SampledFrom([]string{"", "0", "9", "T9W", "0,", "9,"}).Draw(t, "prefix")}
		dialled, err := p.Dial(p.Canonical(n), line)
		if err != nil {
			return // refused
		}
		if strings.Trim(dialled, "0123456789*#W,T") != "" {
			t.Fatalf("%+v is dialled %q: a modem skips a part", n, dialled)
		}
		blocked := p.Canonical(n)
		if p.Never(dialled, line.Prefix, []string{blocked}) == "" {
			t.Fatalf("%s is blocked and yet %s is dialled at %+v", blocked, dialled, p)
		}
		for _, e := range []string{"112", "911"} {
			if strings.HasPrefix(tones(dialled), e) && p.Country == "US" && p.Never(dialled, line.Prefix, nil) == "" {
				t.Fatalf("%s is dialled", dialled)
			}
		}
	})
}
