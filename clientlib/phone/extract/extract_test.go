package extract

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/test/ground"
)

// testPlan dials national numbers that start with 0 in Germany, where lengths vary, and others in
// Denmark, where all have eight digits.
func testPlan(typed string) string {
	n, err := phone.Read(typed)
	if err != nil {
		return ""
	}
	digits := phone.Plus(n.Digits)
	if rest, ok := strings.CutPrefix(digits, "0"); ok {
		digits = "+49" + rest
	} else if !strings.HasPrefix(digits, "+") {
		digits = "+45" + digits
	}
	if strings.HasPrefix(digits, "+45") && len(digits) != len("+4533123456") {
		return ""
	}
	return digits + n.After
}

func TestNumber(t *testing.T) {
	one := func(s ...Source) []Source { return s }
	for _, c := range []struct {
		sources []Source
		want    string // number|rest, or the readings joined by " or ", or "" for none
	}{
		{one(Subject("+45 33 12 34 56 Results for case 20260117")), "+45 33 12 34 56|Results for case 20260117"},
		{one(Subject("040 555 0102: 12 pages")), "040 555 0102|12 pages"},
		{one(Subject("040 555 0102 Results")), "040 555 0102|Results"},
		{one(Subject("040 555 0102:12 pages")), "040 555 0102|12 pages"},
		{one(Subject("030 1234 5678")), "030 1234 5678|"},
		{one(Subject("030 1234 5678 - Results")), "030 1234 5678|Results"},
		{one(Subject("030 1234 5678 Results")), "030 1234 5678|Results"},
		{one(Subject("+49 221 1234 5678 Results")), "+49 221 1234 5678|Results"},
		{one(Subject("030 1234 2026 report")), "030 1234 or 030 1234 2026"},
		{one(Subject("030 1234 56 pages")), "030 1234 or 030 1234 56"},
		{one(Subject("+45 3312 3456 4711 order")), "+45 3312 3456 or +45 3312 3456 4711"},
		{one(Subject("040 5550102-12 Results")), "040 5550102-12|Results"},
		{one(Subject("(030) 555-0102")), "(030) 555-0102|"},
		{one(Subject("040 555 0102 12 pages")), "040 555 0102 or 040 555 0102 12"},
		{one(Subject("040 555 0102 4711")), "040 555 0102 or 040 555 0102 4711"},
		{one(Subject("040 555 0102 12:30 visit")), "040 555 0102 or 040 555 0102 12"},
		{one(Subject("040 555 0102 2nd try")), "040 555 0102 or 040 555 0102 2"},
		{one(Subject("040 555 0102 26.12.26: Results")), "040 555 0102 or 040 555 0102 26.12.26"},
		{one(Subject("0201 12 pages")), "0201 or 0201 12"},
		{one(Subject("33123456 2 pages")), "33123456 or 33123456 2"},
		{one(Subject("33123456, 33990011")), "33123456 or 33990011"},
		{one(Subject("33123456 or 33990011")), "33123456 or 33990011"},
		{one(Subject("40417733 please fax to 33123456")), "40417733 or 33123456"},
		{one(Subject("33123456 ext 12 Results")), "33123456 or 33123456 ext 12"},
		{one(Subject("2026-12-26 Results")), ""},
		{one(Subject("2026 budget")), ""},
		{one(Subject("2026/0417: Results")), ""},
		{one(Subject("Re: 33123456")), ""},
		{one(Subject("33123456abc")), ""},

		{one(FileName("0305550102-1_Referral 2")), "0305550102-1|Referral 2"},
		{one(FileName("040_5550102")), "040 or 040 5550102"},
		{one(FileName("+49_40_5550102_Referral")), "+49 or +49 40 5550102"},
		{one(FileName("33_12_34_56")), "33 or 33 12 34 56"},
		{one(FileName("0405550102_0001")), "0405550102|0001"},
		{one(FileName("0301_1")), "0301|1"},
		{one(FileName("030.555.0102")), "030.555.0102|"},
		{one(FileName("030-1234-5678")), "030-1234-5678|"},
		{one(FileName("33 12 34 56")), "33 12 34 56|"},
		{one(FileName("0305550102,,12")), "0305550102,,12|"},
		{one(FileName("0305550102 - Copy")), "0305550102|Copy"},
		{one(FileName("0305550102-001")), "0305550102 or 0305550102-001"},
		{one(FileName("0305550102.002")), "0305550102 or 0305550102.002"},
		{one(FileName("0302 (12)")), "0302 or 0302 (12)"},

		{one(Cell("Fax: 030 555010-0")), "Fax: 030 555010-0|"},
		{one(Cell("030 5550102 Laboratory")), "030 5550102|Laboratory"},
		{one(Cell("030 5550102 12")), "030 5550102 or 030 5550102 12"},
		{one(Cell("unknown")), ""},

		{one(DisplayName("33000019"), Subject("Hello")), "33000019|"},
		{one(DisplayName("+4533000019"), Subject("33000019 2 pages")), "+4533000019|"},
		{one(DisplayName("33000019"), Subject("33000020 2 pages")), "33000019 or 33000020 or 33000020 2"},
		{one(DisplayName("Pharmacy 33000019"), Subject("40417733 prescription")), "40417733 or 33000019"},
		{one(DisplayName("Pharmacy 33000019"), Subject("Hello")), ""},
		{one(DisplayName("Ward 4"), Subject("33000019: Hello")), "33000019|Hello"},
		{one(Field("the sidecar", "+49305550102"), FileName("0305550102-1")), "+49305550102|"},
	} {
		found, err := Number(testPlan, c.sources...)
		got := found.Number + "|" + found.Rest
		if ambiguous, ok := errors.AsType[*AmbiguousError](err); ok {
			got = strings.Join(ambiguous.Readings, " or ")
			for _, reading := range ambiguous.Readings[:2] {
				if !strings.Contains(err.Error(), `"`+reading+`"`) {
					t.Errorf("%q lacks the reading %q", err, reading)
				}
			}
		} else if errors.Is(err, ErrNone) {
			got = ""
		}
		if got != c.want {
			t.Errorf("%q: got %q, want %q", c.sources[len(c.sources)-1].text, got, c.want)
		}
	}
}

func TestRemedyPrefersNoReading(t *testing.T) {
	for text, want := range map[string]string{
		"040 555 0102 12 pages":           `like "0405550102: Results" or "040555010212: Results"`,
		"40417733 please fax to 33123456": `like "40417733: Results" or "33123456: Results"`,
		"33123456 2 pages":                `like "33123456: Results"`,
	} {
		if _, err := Number(testPlan, Subject(text)); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%q: %v, want it to end with %s", text, err, want)
		}
	}
}

// A known number with ordinary additions yields that number or a refusal, and nearly always the
// number if no digits are next to it.
func TestAdditions(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	fill := func(layout string) string { // # is any digit, N any but 0
		return strings.Map(func(r rune) rune {
			if low := strings.IndexRune("#N", r); low >= 0 {
				return rune('0' + low + random.IntN(10-low))
			}
			return r
		}, layout)
	}
	total, accepted := 0, 0
	for range ground.Size(200, 1000) {
		number := fill(pick("0N0N######", "0N0 N######", "0N0 N## ####", "0N0 N### ####", "0N## N#####", "(0N0) N##-####", "+49 N0 N## ####", "+49N0N######",
			"0049 N0 N######", "N#######", "N# ## ## ##", "N### ####", "+45 N# ## ## ##", "+45N#######"))
		words := pick("Results", "Referral for Dr Holm", "case "+fill("N#######"), "letter of "+fill("2026-0N-1#"))
		digits := fill(pick("N pages", "N# pages", "N#", "N###", "N####### prescription", "2026-0N-1#", "1#.0N.2026 letter", "1#/0N", "1#:3# visit", "(N)", "Nx", "N/N", "26-N###"))
		counter := fill(pick("-N", "-N#", "-00N", " 0N", ".00N", " (N)", "(N#)", "-000N", "-20260N1#", " 2026-0N-1#", " N pages"))
		plain := []Source{Subject(number), Subject(number + ": " + digits), Subject(number + pick(" ", ", ", " - ", ": ") + words),
			FileName(number), FileName(number + "_" + words + counter), Cell(number), Cell("Fax: " + number), DisplayName(number)}
		risky := []Source{Subject(number + pick(" ", " - ", ", ") + digits), FileName(number + counter), Cell(number + " " + digits), DisplayName(number + " " + digits)}
		for i, s := range slices.Concat(plain, risky) {
			found, err := Number(testPlan, s)
			canonical := testPlan(found.Number) // "" if the caller refuses it
			if err == nil && canonical != "" && canonical != testPlan(number) {
				t.Fatalf("%s %q yields %q", s.kind.name, s.text, found.Number)
			}
			if i < len(plain) {
				if total++; canonical != "" {
					accepted++
				}
			}
		}
	}
	if share := fmt.Sprintf("%d of %d unambiguous texts are accepted", accepted, total); accepted*100 < total*95 {
		t.Error(share)
	} else {
		t.Log(share)
	}
}

func FuzzNumber(f *testing.F) {
	f.Add("+49 (0)30 555 0102 12:30, ext 4 or 33123456_a")
	f.Fuzz(func(t *testing.T, text string) {
		for _, s := range []Source{Subject(text), FileName(text), DisplayName(text), Cell(text)} {
			if found, err := Number(nil, s); err == nil && (found.Number == "" || !strings.HasPrefix(strings.Join(strings.Fields(text), " "), found.Number)) {
				t.Errorf("%s %q yields %q", s.kind.name, text, found.Number)
			}
		}
	})
}
