package table

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

func TestRead(t *testing.T) {
	for _, c := range []struct {
		what   string
		file   string
		want   fax.Entry
		faults int
	}{
		{"plain", "Name,Fax\nAnna,030 1\n", fax.Entry{Name: "Anna", Numbers: []fax.Reachable{{Number: "030 1", Kind: fax.FaxNumber}}}, 0},
		{"Outlook", "\ufeff\"First Name\",\"Last Name\",\"Company\",\"Business Fax\",\"Home Fax\",\"Mobile Phone\",\"E-mail Address\",\"E-mail 2 Address\",\"Web Page\",\"Notes\",\"Categories\"\r\n" +
			"Anna,\"M\u00fcller, von\",Court,1,2,3,a@x,b@x,http://x,\"two\r\nlines\",Red;Blue\r\n",
			fax.Entry{
				Name:    "Anna M\u00fcller, von",
				Given:   "Anna",
				Family:  "M\u00fcller, von",
				Company: "Court",
				Numbers: []fax.Reachable{
					{Number: "1", Kind: fax.FaxNumber},
					{Number: "2", Kind: fax.FaxHome},
					{Number: "3", Kind: fax.MobileNumber},
				},
				Mails:      []fax.Mail{{Address: "a@x"}, {Address: "b@x"}},
				Notes:      "two\nlines",
				Categories: []string{"Red", "Blue"},
				Kept:       []string{"X-COLUMN-Web-Page:http://x"},
			}, 0},
		{"Google", "First Name,Last Name,Organization Name,Phone 1 - Label,Phone 1 - Value,Phone 2 - Label,Phone 2 - Value,E-mail 1 - Label,E-mail 1 - Value,Labels\n" +
			"Anna,Meier,Bank,Work Fax,+49 30 1 ::: +49 30 2,Mobile,5,* Work,a@x,* myContacts ::: Friends\n",
			fax.Entry{
				Name:    "Anna Meier",
				Given:   "Anna",
				Family:  "Meier",
				Company: "Bank",
				Numbers: []fax.Reachable{
					{Number: "+49 30 1", Kind: fax.FaxNumber},
					{Number: "+49 30 2", Kind: fax.FaxNumber},
					{Number: "5", Kind: fax.MobileNumber},
				},
				Mails:      []fax.Mail{{Address: "a@x"}},
				Categories: []string{"myContacts", "Friends"},
			}, 0},
		{"German, semicolons, Windows-1252", "Vorname;Nachname;Firma;Fax gesch\xe4ftlich\nAnna;M\xfcller;Gericht;030/1\n",
			fax.Entry{Name: "Anna M\u00fcller", Given: "Anna", Family: "M\u00fcller", Company: "Gericht", Numbers: []fax.Reachable{{Number: "030/1", Kind: fax.FaxNumber}}}, 0},
		{"tabs", "name\tfax\tphone\nAnna\tx5\t7\n", fax.Entry{Name: "Anna", Numbers: []fax.Reachable{{Number: "7", Kind: fax.OtherNumber}}, Kept: []string{"X-COLUMN-fax:x5"}}, 1},
	} {
		f, err := Read(strings.NewReader(c.file))
		if err != nil || len(f.Items) != 1 || f.Items[0].Line != 2 || !reflect.DeepEqual(f.Items[0].Entry, c.want) || len(f.Faults) != c.faults {
			t.Errorf("%s: %+v, %v, want\n%+v", c.what, f, err, c.want)
		}
	}
}

// Excel's "Unicode Text" format and its sep= line are understood.
func TestExcel(t *testing.T) {
	little := "\xff\xfe"
	for _, r := range "Name\tFax\r\nDora \u0141\t0303\r\n" {
		little += string([]byte{byte(r), byte(r >> 8)})
	}
	for what, c := range map[string]struct {
		file string
		line int
	}{"UTF-16": {little, 2}, "sep=": {"sep=;\r\nName;Fax\r\nDora \u0141;0303\r\n", 3}} {
		f, err := Read(strings.NewReader(c.file))
		if err != nil || len(f.Faults) != 0 || len(f.Items) != 1 || f.Items[0].Line != c.line || f.Items[0].Entry.Name != "Dora \u0141" || len(f.Items[0].Entry.Numbers) != 1 {
			t.Errorf("%s: %+v, %v", what, f, err)
		}
	}
}

// Mixed line endings and divider rows are tolerated.
func TestLineEndingsAndDividers(t *testing.T) {
	for _, file := range []string{
		"Name,Fax,Notes\rAnna,1,\"two\nlines\"\rBert,2,\r",
		"Name,Fax\r\nAnna,1\rBert,2\n",
		"Name,Fax\n----,---\nAnna,1\n***\nBert,2\n```\n",
	} {
		f, err := Read(strings.NewReader(file))
		if err != nil || len(f.Faults) != 0 || len(f.Items) != 2 || f.Items[0].Entry.Name != "Anna" || f.Items[1].Entry.Name != "Bert" {
			t.Errorf("%q: %+v, %v", file, f, err)
		}
	}
}

func TestRefused(t *testing.T) {
	for _, file := range []string{"", "Anna,030 1\n", strings.Repeat("name,", MaxColumns) + "\n"} {
		if _, err := Read(strings.NewReader(file)); err == nil || fax.KindOf(err) == fax.Internal {
			t.Errorf("%.20q: %v", file, err)
		}
	}
	f, err := Read(strings.NewReader("name,fax\nAnna,1,2,3\n\n,\nBert,5\n"))
	if err != nil || len(f.Items) != 2 || f.Items[1].Line != 5 || len(f.Faults) != 1 || f.Faults[0].Line != 2 {
		t.Errorf("%+v, %v", f, err)
	}
}

// A missing quotation mark does not merge several entries.
func TestUnclosed(t *testing.T) {
	for file, line := range map[string]string{
		"name,fax\nAnna,1\nBert,\"2\nCarl,3\nDora,4\n":                "line 3 ",
		"name,fax\r\n\"Anna,1\r\n\"Bert\",2\r\n":                      "line 2 ",
		"name,fax\nAnna,\"1\"\"\nBert,2":                              "line 2 ",
		"\"name,fax\nAnna,1\n":                                        "line 1 ",
		"name,notes\n\"Anna\",\"two\nlines, \"\"of\"\" them\"\nBert,": "",
		"name,notes\n\"Anna \"A\" M\",5\" high\nBert,\"\"\r\n":        "",
	} {
		f, err := Read(strings.NewReader(file))
		if line != "" && (fax.KindOf(err) != fax.Invalid || !strings.Contains(err.Error(), line)) || line == "" && (err != nil || len(f.Items) != 2) {
			t.Errorf("%q: %+v, %v; want an error on %q", file, f, err, line)
		}
	}
}

func TestRoundTrip(t *testing.T) {
	entries := []fax.Entry{
		{Name: "Anna \"A\" M\u00fcller", Given: "Anna", Family: "M\u00fcller", Company: "=Court", Department: "-x", Title: "@t",
			Numbers: []fax.Reachable{{Number: "+49 30 1", Kind: fax.FaxNumber}, {Number: "-2", Kind: fax.FaxNumber}, {Number: "3", Kind: fax.MobileNumber}},
			Mails:   []fax.Mail{{Address: "a@x"}, {Address: "b@x"}}, Categories: []string{"a", "b"}, Notes: "two\nlines; and, more", Favourite: true, UID: "u-1", Kept: []string{`X-COLUMN-Web:a\nb\\c`}},
		{Name: "Bert", Company: "+A1", Numbers: []fax.Reachable{{Number: "5", Kind: fax.HomeNumber}}},
	}
	var b bytes.Buffer
	if err := Write(&b, entries); err != nil {
		t.Fatal(err)
	}
	f, err := Read(bytes.NewReader(b.Bytes()))
	if err != nil || len(f.Items) != 2 || len(f.Faults) != 0 {
		t.Fatalf("%+v, %v\n%s", f, err, b.String())
	}
	for i, in := range f.Items {
		if !reflect.DeepEqual(in.Entry, entries[i]) {
			t.Errorf("%+v\nwant %+v\n%s", in.Entry, entries[i], b.String())
		}
	}
	if !strings.HasPrefix(b.String(), "\ufeff") {
		t.Error("Excel would take it for Windows-1252")
	}
	if strings.Contains(b.String(), ",=Court") || strings.Contains(b.String(), ",+A1") || !strings.Contains(b.String(), ",+49 30 1,") {
		t.Errorf("a spreadsheet would take a company for a formula, or a number for a text: %s", b.String())
	}
}

// Any imported entry that fits a book survives an export and import.
func FuzzRead(f *testing.F) {
	f.Add("Name;Fax\r\n\"Anna\";030\r\n")
	f.Add("First Name,Phone 1 - Label,Phone 1 - Value,x\nA,Work Fax,1 ::: 2,\"a\nb\"\n")
	f.Fuzz(func(t *testing.T, s string) {
		file, err := Read(strings.NewReader(s))
		if err != nil {
			return
		}
		n := 0
		plan := intake.Make(nil, nil, &file, func() string { n++; return fmt.Sprint("n", n) })
		var entries []fax.Entry
		for _, c := range plan.Entries {
			entries = append(entries, *c.Now)
		}
		var b bytes.Buffer
		if err := Write(&b, entries); err != nil {
			t.Fatal(err)
		}
		// An entry without a letter or digit, such as ":::", is exported as a row that
		// looks like a ruled line, which Read skips.
		required := 0
		for _, e := range entries {
			text := fmt.Sprint(e.Called(), e.Company, e.Notes, e.Numbers, e.Mails)
			if strings.ContainsFunc(text, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
				required++
			}
		}
		if required == 0 {
			return
		}
		if again, err := Read(&b); err != nil || len(again.Items) < required || len(again.Items) > len(entries) {
			t.Fatalf("%d of %d entries come back: %v", len(again.Items), len(entries), err)
		}
	})
}

func TestExportKeepsRefusedNumbersAsText(t *testing.T) {
	first, err := Read(strings.NewReader("Name;Fax alt;Fax neu\nHolm;040 5550101;\nBerg;;040 5550102\n"))
	if err != nil {
		t.Fatal(err)
	}
	var exported strings.Builder
	if err := Write(&exported, []fax.Entry{first.Items[0].Entry, first.Items[1].Entry}); err != nil {
		t.Fatal(err)
	}
	again, err := Read(strings.NewReader(exported.String()))
	if err != nil {
		t.Fatal(err)
	}
	if holm := again.Items[0].Entry; holm.Numbers != nil || !reflect.DeepEqual(holm.Kept, first.Items[0].Entry.Kept) || again.Faults != nil {
		t.Errorf("%s gives %+v with the warnings %v", exported.String(), holm, again.Faults)
	}
}
