package vcard

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

func read(t *testing.T, s string) intake.File {
	t.Helper()
	f, err := Read(strings.NewReader(s))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func aCard(lines ...string) string {
	return "BEGIN:VCARD\r\n" + strings.Join(lines, "\r\n") + "\r\nEND:VCARD\r\n"
}

func TestRead(t *testing.T) {
	for _, c := range []struct {
		what   string
		file   string
		want   fax.Entry
		faults int
	}{
		{"4.0", aCard("VERSION:4.0", "FN:Anna M\u00fcller", "N:M\u00fcller;Anna;;;", "ORG:Court;Registry;North", "TITLE:Clerk", "UID:urn:uuid:1-2",
			"TEL;VALUE=uri;TYPE=\"fax,work\";PREF=1:tel:+49-30-1234", "TEL;VALUE=uri;TYPE=work,voice:tel:+49-30-1;ext=5",
			"EMAIL;TYPE=work:anna@example.org", "NOTE:one\\, two\\nthree", "CATEGORIES:courts,north\\, far", "ADR;TYPE=work:;;Street 1;Town;;1;", "X-FAXMESH-FAVOURITE:1"),
			fax.Entry{Name: "Anna M\u00fcller", Given: "Anna", Family: "M\u00fcller", Company: "Court", Department: "Registry, North", Title: "Clerk", UID: "1-2",
				Numbers: []fax.Reachable{{Number: "+49-30-1234", Kind: fax.FaxNumber, Preferred: true}, {Number: "+49-30-1", Kind: fax.WorkNumber, Label: "ext 5"}},
				Mails:   []fax.Mail{{Address: "anna@example.org", Label: "work"}}, Notes: "one, two\nthree", Categories: []string{"courts", "north, far"},
				Kept: []string{"ADR;TYPE=work:;;Street 1;Town;;1;"}, Favourite: true}, 0},
		{
			"3.0 folded",
			aCard(
				"VERSION:3.0",
				"FN:Very long",
				"  name",
				"item1.TEL;type=HOME;type=FAX;type=pref:030 1",
				"item1.X-ABLabel:Barn",
				"TEL;TYPE=CELL:0177 1",
				"TEL;TYPE=PAGER:5",
			),
			fax.Entry{
				Name: "Very long name",
				Numbers: []fax.Reachable{
					{Number: "030 1", Kind: fax.FaxHome, Label: "Barn", Preferred: true},
					{Number: "0177 1", Kind: fax.MobileNumber},
					{Number: "5", Kind: fax.OtherNumber, Label: "pager"},
				},
			},
			0,
		},
		{"2.1 quoted-printable", aCard("VERSION:2.1", "N;CHARSET=ISO-8859-1;ENCODING=QUOTED-PRINTABLE:M=FCller;Anna", "FN;QUOTED-PRINTABLE;CHARSET=UTF-8:Anna M=C3=", "=BCller",
			"TEL;WORK;FAX:1", "NOTE;ENCODING=QUOTED-PRINTABLE:a; b=0D=0Ac\\d", "AGENT:", "PHOTO;ENCODING=BASE64;TYPE=JPEG:"+strings.Repeat("A", 2000), " "+strings.Repeat("A", 70), ""),
			fax.Entry{Name: "Anna M\u00fcller", Given: "Anna", Family: "M\u00fcller", Numbers: []fax.Reachable{{Number: "1", Kind: fax.FaxNumber}}, Notes: "a; b\nc\\d"}, 1},
		{"not to be dialled", aCard("FN:A", "TEL:0800-FLOWERS", "FN:B"), fax.Entry{Name: "A", Kept: []string{"FN:B", "TEL:0800-FLOWERS"}}, 1},
		{"twice the same", aCard("FN:A", "TEL;TYPE=FAX:030 1", "TEL;TYPE=FAX,PREF:0301", "TEL;TYPE=WORK:0301"),
			fax.Entry{Name: "A", Numbers: []fax.Reachable{{Number: "030 1", Kind: fax.FaxNumber, Preferred: true}, {Number: "0301", Kind: fax.WorkNumber}}}, 0},
		{"an agent", aCard("VERSION:2.1", "FN:A", "AGENT:", "BEGIN:VCARD", "FN:B", "TEL;FAX:2", "END:VCARD", "TEL;FAX:1"),
			fax.Entry{Name: "A", Numbers: []fax.Reachable{{Number: "1", Kind: fax.FaxNumber}}}, 1},
		{"without a full name", aCard("N:Meier;Bert"), fax.Entry{Name: "Bert Meier", Given: "Bert", Family: "Meier"}, 0},
	} {
		f := read(t, c.file)
		if len(f.Items) != 1 || !reflect.DeepEqual(f.Items[0].Entry, c.want) || len(f.Faults) != c.faults || f.Items[0].Line != 1 {
			t.Errorf("%s: %+v, want\n%+v; %+v", c.what, f.Items, c.want, f.Faults)
		}
	}
}

func TestCharacterSets(t *testing.T) {
	file := aCard("FN:M\u00fcller")
	units := utf16.Encode([]rune("\ufeff" + file))
	var little, big bytes.Buffer
	for _, u := range units {
		little.Write([]byte{byte(u), byte(u >> 8)})
		big.Write([]byte{byte(u >> 8), byte(u)})
	}
	for what, data := range map[string]string{"UTF-8": "\ufeff" + file, "Windows-1252": strings.ReplaceAll(file, "\u00fc", "\xfc"), "UTF-16 little": little.String(), "UTF-16 big": big.String()} {
		if f := read(t, data); len(f.Items) != 1 || f.Items[0].Entry.Name != "M\u00fcller" || len(f.Faults) != 0 {
			t.Errorf("%s: %+v", what, f)
		}
	}
}

// Malformed input is reported with its line number and does not affect other cards.
func TestFaults(t *testing.T) {
	f := read(t, "stray\n"+aCard("FN:A", "no colon here")+aCard("FN:B")+aCard("FN:C", "NOTE;ENCODING=QUOTED-PRINTABLE;CHARSET=KLINGON:x")+"FN:outside\nBEGIN:VCARD\nFN:D\n")
	if len(f.Items) != 3 || f.Items[1].Entry.Name != "B" || f.Items[1].Line != 6 {
		t.Errorf("%+v", f.Items)
	}
	var got []string
	for _, x := range f.Faults {
		got = append(got, fmt.Sprint(x.Line, " ", x.Text))
	}
	all := strings.Join(got, "\n")
	for _, want := range []string{
		"1 \"stray\" is not NAME:VALUE",
		"4 \"no colon here\" is not NAME:VALUE",
		"11 the character set \"KLINGON\"",
		"13 the property FN is outside",
		"14 the card that begins here has no END:VCARD line",
	} {
		if !strings.Contains(all, want) {
			t.Errorf("%q is not told:\n%s", want, all)
		}
	}
}

// A malformed line does not lose numbers. Consecutive malformed lines, such as an unfolded
// photo, are reported once.
func TestMalformedLines(t *testing.T) {
	f := read(t, aCard("FN:Anna", "X-ODD LINE", "PHOTO;ENCODING=b:AAAA", "BBBB", "CCCC", "", "TEL;TYPE=FAX:0302"))
	if len(f.Items) != 1 || len(f.Items[0].Entry.Numbers) != 1 || len(f.Faults) != 2 {
		t.Errorf("%+v", f)
	}
}

// A card without END does not swallow the following cards.
func TestNoEnd(t *testing.T) {
	f := read(t, "BEGIN:VCARD\nFN:A\nTEL;TYPE=FAX:0301\n"+aCard("FN:B", "TEL;TYPE=FAX:0302"))
	if len(f.Items) != 2 || len(f.Items[0].Entry.Numbers) != 1 || f.Items[1].Entry.Name != "B" || len(f.Faults) != 1 || f.Faults[0].Line != 1 {
		t.Errorf("%+v", f)
	}
}

// An X-ABLabel can mark a number as a fax number.
func TestApple(t *testing.T) {
	for label, want := range map[string]fax.NumberKind{"Fax": fax.FaxNumber, "_$!<HomeFAX>!$_": fax.FaxHome, "Télécopie": fax.FaxNumber, "Barn": fax.OtherNumber} {
		f := read(t, aCard("FN:Anna", "item1.TEL:0302", "item1.X-ABLabel:"+label, "item2.TEL:0303"))
		if n := f.Items[0].Entry.Numbers; len(n) != 2 || n[0].Kind != want || n[1].Kind != fax.OtherNumber {
			t.Errorf("%s: %+v", label, n)
		}
	}
}

// Entries round-trip in every version.
func TestRoundTrip(t *testing.T) {
	entries := []fax.Entry{
		{
			ID:         "e1",
			Name:       "Anna M\u00fcller",
			Given:      "Anna",
			Family:     "M\u00fcller; von",
			Company:    "Court, High",
			Department: "Registry",
			Title:      `back\slash`,
			Numbers: []fax.Reachable{
				{Number: "+49 30 1", Kind: fax.FaxNumber, Preferred: true},
				{Number: "2", Kind: fax.FaxHome},
				{Number: "3", Kind: fax.WorkNumber, Label: "Büro 3, no fax"},
				{Number: "4", Kind: fax.HomeNumber},
				{Number: "5", Kind: fax.MobileNumber},
				{Number: "6", Kind: fax.OtherNumber, Label: "pager"},
			},
			Mails:      []fax.Mail{{Address: "a@example.org", Label: "work"}},
			Categories: []string{"a,b", "c"},
			Notes:      "one\ntwo, " + strings.Repeat("\u00fc", 100),
			Favourite:  true,
			UID:        "u-1",
			Kept:       []string{"ADR;TYPE=work:;;Street 1;;;;"},
		},
		{ID: "e2", Name: "Bert"},
	}
	group := fax.BookGroup{ID: "g1", Name: "Team", Notes: "all", Members: []fax.Member{{Entry: "e1"}, {Entry: "e2"}, {Entry: "gone"}}}
	for _, version := range Versions() {
		var b bytes.Buffer
		if err := Write(&b, version, entries, []fax.BookGroup{group}); err != nil {
			t.Fatal(err)
		}
		f := read(t, b.String())
		if len(f.Items) != 2 || len(f.Groups) != 1 || len(f.Faults) != 0 {
			t.Fatalf("%s: %+v\n%s", version, f, b.String())
		}
		for i, in := range f.Items {
			want := entries[i]
			want.UID, want.ID = UID(&want), ""
			if !reflect.DeepEqual(in.Entry, want) {
				t.Errorf("%s: %+v\nwant %+v\n%s", version, in.Entry, want, b.String())
			}
		}
		if g := f.Groups[0]; g.Name != "Team" || g.Notes != "all" || g.UID != "faxmesh-g1" || strings.Join(g.Members, " ") != "u-1 faxmesh-e2" {
			t.Errorf("%s: %+v", version, g)
		}
		for line := range strings.Lines(b.String()) {
			if len(line) > foldWidth+2 && version != "2.1" || !strings.HasSuffix(line, "\r\n") && !strings.HasSuffix(line, "=\n") {
				t.Errorf("%s: the line %q", version, line)
			}
		}
	}
}

// No input causes a panic, and any entry that fits a book round-trips in every version.
func FuzzRead(f *testing.F) {
	f.Add(aCard("VERSION:2.1", "N;CHARSET=ISO-8859-1;ENCODING=QUOTED-PRINTABLE:M=FCller;Anna", "TEL;WORK;FAX:1"))
	f.Add(aCard("VERSION:4.0", "FN:A\\nB", "TEL;VALUE=uri;TYPE=\"fax,work\":tel:+49-30", "item1.X-A;X=\"a:b\":c", "KIND:group", "MEMBER:urn:uuid:1"))
	f.Fuzz(func(t *testing.T, s string) {
		file, err := Read(strings.NewReader(s))
		if err != nil {
			return
		}
		plan := intake.Make(nil, nil, &file, ids())
		var entries []fax.Entry
		for _, c := range plan.Entries {
			entries = append(entries, *c.Now)
		}
		for _, version := range Versions() {
			var b bytes.Buffer
			if err := Write(&b, version, entries, nil); err != nil {
				t.Fatal(err)
			}
			again, err := Read(&b)
			if err != nil || len(again.Items) != len(entries) {
				t.Fatalf("%s: %d of %d entries come back: %v, %+v", version, len(again.Items), len(entries), err, again.Faults)
			}
		}
	})
}

func ids() func() string {
	n := 0
	return func() string { n++; return fmt.Sprint("n", n) }
}
