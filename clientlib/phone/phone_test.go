package phone

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

func TestRead(t *testing.T) {
	for typed, want := range map[string]string{
		"0301":                            "0301",
		"+49 30 5550102":                  "+49305550102",
		"+49 (0)30 5550102":               "+49305550102",
		"+49(0)30-5550102":                "+49305550102",
		"+49 (030) 5550102":               "+49305550102",
		"(+49) (0)30 5550102":             "+49305550102",
		"49 (0)30 5550102":                "+49305550102",
		"0049 (0)30 5550102":              "0049305550102",
		"00 49 30 5550102":                "0049305550102",
		"+44 (0) 20 7946 0123":            "+442079460123",
		"+39 (0)6 1234567":                "+39061234567",
		"+229 (0)1 20211234":              "+2290120211234",
		"+39 06 1234567":                  "+39061234567",
		"+7 (812) 123-45-67":              "+78121234567",
		"+1 (212) 555-0123":               "+12125550123",
		"1 (210) 555-0560":                "12105550560",
		"0*31#5550102":                    "0*31#5550102",
		"0*31*5550102":                    "0*31*5550102",
		"+1 (0)617 555 0102":              "+16175550102",
		"+7 (0)495 123-45-67":             "+74951234567",
		"8 (017) 222-33-44":               "80172223344",
		"(212) 555-0123":                  "2125550123",
		"212.555.0123":                    "2125550123",
		"1-212-555-0123":                  "12125550123",
		"030/5550102":                     "0305550102",
		"030 / 5550102":                   "0305550102",
		"0172/1234567":                    "01721234567",
		"+49 39452/12345":                 "+493945212345",
		"01/23/45/67/89":                  "0123456789",
		"01 23 45 67 89":                  "0123456789",
		"01.23.45.06.07":                  "0123450607",
		"02/555.12.34":                    "025551234",
		"030 5550102-104":                 "0305550102104",
		"030\u00a05550102":                "0305550102",
		"0302\u00a0":                      "0302",
		"030\u20115550102":                "0305550102",
		"030\u20135550102":                "0305550102",
		"\u200e+49 30 5550102":            "+49305550102",
		"\u202a+4930\u202c":               "+4930",
		"\ufeff0301":                      "0301",
		"\uff0b\uff14\uff19 30 5550102":   "+49305550102",
		"\u0660\u0663\u0660\u0661":        "0301",
		"305550102.0":                     "305550102",
		"305550102,00":                    "305550102",
		"'0305550102":                     "0305550102",
		"Fax: 030 5550102":                "0305550102",
		"Telefax 030 5550102":             "0305550102",
		"Office 030 5550102":              "0305550102",
		"No. fax 0301":                    "0301",
		"Fax-Nr.: 030 5550102":            "0305550102",
		"fax no. (030) 5550102":           "0305550102",
		"F +45 33 12 34 56":               "+4533123456",
		"044/255'11'11":                   "0442551111",
		"044 255’11’11":                   "0442551111",
		"ＦＡＸ：03-5555-0102":                "0355550102",
		"℻03-5555-0102":                   "0355550102",
		"0180 5550102 (14 ct/Min.)":       "01805550102",
		"0180 5550102 (0,14 €/Min.)":      "01805550102",
		"030 5550102 (8-16 Uhr)":          "0305550102",
		"030 5550102 (ext. 12)":           "0305550102,,12",
		"030 5550102 (Fax)":               "0305550102",
		"tel:+49-30-5550102":              "+49305550102",
		"tel:5550102;phone-context=+4930": "+49305550102",
		"tel:+4930555;ext=12":             "+4930555,,12",
		"fax:+4930555":                    "+4930555",
		"5551234,,,12":                    "5551234,,,12",
		"5551234,12":                      "5551234,12",
		"(212) 555-0123 ext. 12":          "2125550123,,12",
		"(212) 555-0123 x12":              "2125550123,,12",
		"(212) 555-0123x12":               "2125550123,,12",
		"212 555 0123 extension 7":        "2125550123,,7",
		"0305550102,":                     "0305550102",
		"*21#":                            "*21#",
		"*31#030 5550102":                 "*31#0305550102",
		"112":                             "112",
		"8 10 49 30 5550102":              "81049305550102",
		"2":                               "2",
	} {
		n, err := Read(typed)
		if err != nil || n.String() != want {
			t.Errorf("Read(%q) = %q, %v; want %q", typed, n, err, want)
		}
	}
}

func TestReadRefuses(t *testing.T) {
	const two = "two numbers"
	for typed, want := range map[string]string{
		"":                                  "empty",
		"\u200e":                            "empty",
		"+":                                 "no digits",
		"Anna":                              "letter",
		"1-800-FLOWERS":                     "letter",
		"O30 5550102":                       "letter",
		"Office 12":                         "letter",
		"Zentrale 3":                        "letter",
		"030 5550102 / 030 5550103":         two,
		"030 5550102 / 5550103":             two,
		"030 5550102/03":                    two,
		"030/5550102/03":                    two,
		"0301/0302":                         two,
		"0301,0302":                         two,
		"030 5550102, 030 5550103":          two,
		"030 5550102; 030 5550103":          two,
		"030 5550102 030 5550103":           two,
		"5550102 5550103":                   two,
		"617 555 0102 617 555 0103":         two,
		"(030) 5550102 (030) 5550103":       two,
		"030 5550102\n030 5550103":          two,
		"+49 30 5550102 +49 30 5550103":     two,
		"+49 30 5550102 oder 5550103":       two,
		"Tel: 030 5550102 Fax: 030 5550103": two,
		"4.93056E+11":                       "spreadsheet",
		"4,93056E+11":                       "spreadsheet",
		"4.93056e11":                        "spreadsheet",
		"+049 30 5550102":                   "country code",
		"030+5550102":                       "country code",
		"++4930555":                         two,
		"9,0305550102":                      "outside line",
		"0 0331 12345678":                   "outside line",
		"9-0045 33 12 34 56":                "outside line",
		"12345678901234567890123":           "more than any",
		"+1234567890123456":                 "more than any",
		"sip:0301@example.org":              "letter",
		"030 555\x00":                       "character",
		"030 555 $":                         "character",
		"-5":                                "",
		strings.Repeat("0", 200):            "at most",
	} {
		n, err := Read(typed)
		if want == "" {
			if err != nil {
				t.Errorf("Read(%q): %v", typed, err)
			}
			continue
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Read(%q) = %q, %v; want an error with %q", typed, n, err, want)
		}
	}
}

func TestSame(t *testing.T) {
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"+45 33 12 34 56", "0045 33123456", true},
		{"030 555", "030555", true},
		{"030555", "+4930555", false}, // unknown without a location
		{"000", "+0", false},
		{"555,,1", "555", false},
	} {
		a, err := Read(c.a)
		b, err2 := Read(c.b)
		if same := a.Same(b); err != nil || err2 == nil && same != c.same {
			t.Errorf("%s and %s: %v, want %v", c.a, c.b, same, c.same)
		}
	}
}

// Read is idempotent, and its result contains only dialable characters.
func TestReadIsIdempotent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		typed := rapid.OneOf(
			rapid.StringMatching(`(\+|00)?[1-9][0-9]{0,2}[ -]?(\(0\))?[1-9][0-9]{1,4}[ /-][0-9]{3,7}(,{1,3}[0-9]{1,4})?`),
			rapid.StringMatching(`[-0-9 ()+/.,*#x]{1,24}`),
			rapid.String(),
		).Draw(t, "typed")
		n, err := Read(typed)
		if err != nil {
			return
		}
		if strings.Trim(strings.TrimPrefix(n.Digits, "+"), "0123456789*#") != "" || strings.Trim(n.After, "0123456789*#,") != "" {
			t.Fatalf("Read(%q) = %+v: a modem would skip a part of it", typed, n)
		}
		again, err := Read(n.String())
		if err != nil || again != n {
			t.Fatalf("Read(%q) = %+v, read again it is %+v, %v", typed, n, again, err)
		}
	})
}

func TestMeant(t *testing.T) {
	for text, want := range map[string]bool{
		"5550102 or 03": true, "555 01 02 ou 555 01 03": true, "Ward 3": false, "Anna Sample": false, "Room 4711": false, "0800 FLOWERS": false,
	} {
		if Meant(text) != want {
			t.Errorf("%q is meant to be a number: %v", text, !want)
		}
	}
}

// Digits in a remark that are no price or time may change the number.
func TestRemarkWithOtherDigits(t *testing.T) {
	for _, typed := range []string{"030 5550102 (or 03)", "030 5550102 (new: 5550103)", "030 5550102 (14 ct, or 03)", "030 5550102 (5550103 am)"} {
		if n, err := Read(typed); err == nil {
			t.Errorf("%q is read as %s", typed, n)
		}
	}
}
