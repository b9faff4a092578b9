package recipients

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// summary describes a list as "name=number/country", with ! for a problem and - for a row left out.
func summary(l *List, err error) string {
	if err != nil {
		return "error"
	}
	if l.Choose != "" {
		return fmt.Sprintf("choose %s %v%v", l.Choose, l.Sheets, l.Columns)
	}
	var rows []string
	for _, r := range l.Rows {
		switch {
		case r.Problem != "":
			rows = append(rows, fmt.Sprint("!", r.Line))
		case r.LeftOut != "":
			rows = append(rows, fmt.Sprint("-", r.Line))
		default:
			rows = append(rows, strings.TrimSuffix(r.Name+"="+r.Number+"/"+r.Country, "/"))
		}
	}
	if l.incomplete {
		rows = append(rows, "incomplete")
	}
	return strings.Join(rows, "; ")
}

func TestReadText(t *testing.T) {
	const google = "Name,Phone 1 - Label,Phone 1 - Value,Phone 2 - Label,Phone 2 - Value\n"
	const vCard = "BEGIN:VCARD\nVERSION:3.0\nFN:A\nTEL;TYPE=FAX:0316 700001\n%s\nEND:VCARD\n"
	for _, c := range []struct{ file, column, want string }{
		// Plain lists.
		{"# north\n0311\nAnna@0312\n\nBerg, Anna\n", "", "=0311; Anna=0312; Berg, Anna="},
		{"069 700001,,12\n069 700002, ext. 3\nBerg, Anna@069 700003", "", "=069700001,,12; 069 700002, ext. 3=; Berg, Anna=069 700003"},
		{"Berg, Anna\n069 700001\n", "", "Berg, Anna=; =069 700001"},
		{"069 700001,069 700002\n", "", "choose column [][A B]"},
		{"069 700001 2\nAnna@069700002 14\n069 700003\t2\n069 700004-2\n+33 1 23 45 67 89", "", "!1; !2; !3; =069 700004-2; =+33 1 23 45 67 89"},
		{"Fax\n069 700001\n", "", "=069 700001"},

		{"Name,Fax,Do Not Fax\nAnna,069 700001,yes\nBert,069 700002,\nCarl,069 700003,ask\n", "", "-2; Bert=069 700002; !4"},

		// Tables without a header.
		{"069 700001,Anna\n069 700002,Fax Center\n", "", "Anna=069 700001; Fax Center=069 700002"},
		{"Berg, Anna;069 700001\nLee, Kim;069 700002\n", "", "Berg, Anna=069 700001; Lee, Kim=069 700002"},
		{"Anna\t1961-03-04\t069 700001\n", "", "Anna=069 700001"},
		{"Anna,069 700001,069 700002\n", "", "choose column [][B C]"},
		{"Anna,069 700001,069 700002\n", "c", "Anna=069 700002"},
		{"Anna,069 700001,\nBert,069 700002,069 700003\nCarl,069 700004,\n", "", "choose column [][B C]"},
		{"0316 700001,Alm,Austria\n", "", "Alm=0316 700001/AT"},

		// Columns.
		{"Name,Fax\n\"Anna,069 700001\nBert,069 700002\n", "", "error"},
		{"Name,Referring doctor fax,Pharmacy fax\nA,069 700001,069 700002", "", "choose column [][Referring doctor fax Pharmacy fax]"},
		{"Name,Referring doctor fax,Pharmacy fax\nA,069 700001,069 700002\nB,069 700003,", "pharmacy fax", "A=069 700002; !3"},
		{"Name,Ward 1 fax,Ward 2 fax\nA,069 700001,069 700002", "", "choose column [][Ward 1 fax Ward 2 fax]"},
		{"Name,Fax,Fax\nA,069 700001,069 700002", "", "choose column [][B C]"},
		{"Name,Fax,Pharmacy fax\nA,069 700001,", "", "A=069 700001"},
		{"Name,Fax 2,Fax\nA,069 700001,069 700002\nB,069 700003,", "", "A=069 700002; B=069 700003"},
		{"Name,Home Fax,Business Fax\nA,069 700001,069 700002", "", "A=069 700002"},
		{"Name,Old Fax,New Fax\nA,069 700001,069 700002\nB,069 700003,", "", "A=069 700002; !3"},
		{"Name,Fax bisherige Praxis,Fax old address,Fax\nA,069 700001,069 700002,069 700003", "", "A=069 700003"},
		{"Name,Fax alt,Fax neu\nA,069 700001,069 700002\nB,069 700003,", "", "A=069 700002; !3"},
		{"Name,Alt Fax,Fax\nA,069 700001,069 700002\nB,069 700003,", "", "A=069 700002; B=069 700003"},
		{google + "A,Fax alt,069 700001,Work Fax,069 700002\nB,Old fax,069 700003,,\nC,Work Fax,,,069 700004", "", "A=069 700002; !3; !4"},
		{"Name,Nr 2\nA,069 700001", "", "choose column [][Nr 2]"},
		{"Name,Nr 2\nA,069 700001", "Nr 2", "A=069 700001"},
		{"Name,Fax\nA,069 700001", "Telefax", "choose column [][Fax]"},
		{"Name,Phone\nA,069 700001", "", "error"},
		{"Kürzel;Telefon\nA;069 700001", "", "error"},
		{"Name,Phone 1 - Type,Phone 1 - Value\nA,Work Fax,069 700001\nB,Mobile,0171 700002", "", "A=069 700001; !3"},

		// Cells.
		{strings.Replace(fmt.Sprintf(vCard, "NOTE:x"), "700001", "700001 (old)", 1), "", "!1; incomplete"},
		{"BEGIN:VCARD\nFN:A\na.TEL:069 700001\na.X-ABLabel:Fax alt\nb.TEL:069 700002\nb.X-ABLabel:Fax neu\nEND:VCARD\n", "", "A=069 700002"},
		{"BEGIN:VCARD\nFN:A\na.TEL:069 700001\na.X-ABLabel:Old fax\nEND:VCARD\n", "", "!1; incomplete"},
		{"BEGIN:VCARD\nFN:A\na.TEL;TYPE=FAX:069 700001\na.X-ABLabel:Alte Praxis\nEND:VCARD\n", "", "!1; incomplete"},
		{"Name,Fax,Mobile,Phone\nA,0171 700001,0171 700001,\nB,069 700002,0171 700002,069 700002", "", "!2; B=069 700002"},
		{"Name,Phone,Fax\nA,040 555302-0,555302-19\nB,(617) 555-0100,555-0101\nC,069 700001,4711\nD,555 30 10,555 30 11\nE,+45 33 12 34 56,33 12 34 57\nF,1-617-555-0100,617-555-0101", "",
			"!2; !3; C=4711; D=555 30 11; E=33 12 34 57; F=617-555-0101"},
		{"Name,Phone,Fax\nA,+49 (0)40 555302-0,555302-19\nB,040 555302-0,555302-190 (office)\nC,01 23 45 67 89,1 23 45 67 80\nD,011 44 20 7946 0000,617-555-0101", "",
			"!2; !3; C=1 23 45 67 80; D=617-555-0101"},
		{"Name,Area code,Phone,Fax\nA,040,040 555302-0,555302-19", "", "A=040 555302-19"},
		{"Name,Typ,Nummer\nA,Fax,069 700001\nA,Telefon,069 700002", "Nummer", "A=069 700001; !3"},
		{"Name,Prefers,Nummer\nA,Phone,069 700001", "Nummer", "A=069 700001"},
		{"BEGIN:VCARD\nFN:A\na.TEL:069 700001\na.X-ABLabel:Fax Old Town\nb.TEL:069 700002\nb.X-ABLabel:Fax New York\nEND:VCARD\n", "", "A=069 700001"},
		{"Name,Phone,Fax\nA,n/a or 12,069 700001 ext. 12\nB,,069 700002 or 03\nC,069 700003,", "", "A=069700001,,12; !3; !4"},
		{"Name,Fax\nA,01.02.1961\nB,069 700002\nC,069 700003", "", "!2; B=069 700002; C=069 700003"},
		{"Name,Phone,Fax\nLee, Kim,069 700001,069 700002\nB,,069 700003", "", "B=069 700003; incomplete"},

		// Countries.
		{"Name,Country,Fax\nA,Austria,0316 700001\nB,Österreich,0662 700002\nC,CHE,044 700 00 03\nD,,069 700004", "", "A=0316 700001/AT; B=0662 700002/AT; C=044 700 00 03/CH; D=069 700004"},
		{"Name,Country,Fax\nA,U.S.A.,617 555 0101\nB,UK,020 7946 0102\nC,日本,03-5555-0103", "", "A=617 555 0101/US; B=020 7946 0102/GB; C=03-5555-0103/JP"},
		{"Name,Country,Fax\nA,Atlantis,0316 700001\nB,Atlantis,+43 316 700002\nC,-,069 700003", "", "!2; B=+43 316 700002; C=069 700003"},
		{"Name,Land,Fax\nA,TH,0361 700001\nB,AT,0316 700002", "", "!2; B=0316 700002/AT"},
		{fmt.Sprintf(vCard, "ADR;TYPE=work:;;Weg 1;Graz;;8010;Austria"), "", "A=0316 700001/AT"},
		{fmt.Sprintf(vCard, "ADR:;;;Graz;;;Austria\nADR:;;;Ulm;;;Germany"), "", "!1"},
	} {
		if got := summary(Read([]byte(c.file), "list", Options{Column: c.column})); got != c.want {
			t.Errorf("%q, column %q:\n got %s\nwant %s", c.file, c.column, got, c.want)
		}
	}
}

func TestRemarkIsShown(t *testing.T) {
	for _, file := range []string{
		"Name,Fax\nA,069 700001 (until May)\nB,069 700002 (Fax)\n",
		"A@069 700001 (until May)\nB@069 700002\n",
		"BEGIN:VCARD\nFN:A\nTEL;TYPE=FAX:069 700001 (until May)\nEND:VCARD\nBEGIN:VCARD\nFN:B\nTEL;TYPE=OTHER,FAX:069 700002\nEND:VCARD\n",
		"dn: cn=A\ncn: A\nfacsimileTelephoneNumber: 069 700001 (until May)\n",
	} {
		l, err := Read([]byte(file), "list", Options{})
		if err != nil || l.Err() != nil || len(l.Warnings) != 1 || !strings.Contains(l.Warnings[0].Text, "until May") {
			t.Errorf("%q gives %+v, %v; want a usable list with one warning", file, l, err)
		}
	}
}

// A CSV file of one column looks like a plain list, but may have lost its zeros.
func TestSingleColumn(t *testing.T) {
	for name, want := range map[string]string{"list.txt": "69700001", "list.CSV": "69700001.0"} {
		if l, err := Read([]byte("69700001\r\n"), name, Options{}); err != nil || l.Rows[0].Input() != want {
			t.Errorf("%s: got %+v, %v; want the input %s", name, l, err, want)
		}
	}
}

func TestReadWorkbook(t *testing.T) {
	book := excelize.NewFile()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	fill := func(sheet string, rows map[int][]string) {
		t.Helper()
		_, err := book.NewSheet(sheet)
		check(err)
		for line, cells := range rows {
			check(book.SetSheetRow(sheet, fmt.Sprint("A", line), &cells))
		}
	}
	expect := func(sheet, want string) {
		t.Helper()
		var file bytes.Buffer
		check(book.Write(&file))
		if got := summary(Read(file.Bytes(), "list.xlsx", Options{Sheet: sheet, MaxWorkbook: 1 << 20})); got != want {
			t.Errorf("sheet %q:\n got %s\nwant %s", sheet, got, want)
		}
	}
	fill("Sheet1", map[int][]string{1: {"Name", "Fax"}, 2: {"A", "069 700001"}, 4: {"B", "069 700002"}, 5: {"C", "none"}, 7: {"D", "069 700004"}})
	check(book.SetRowVisible("Sheet1", 4, false))
	check(book.SetRowVisible("Sheet1", 5, false))
	fill("Notes", map[int][]string{1: {"checked in May"}})
	fill("Hidden", map[int][]string{1: {"Fax"}, 2: {"069 700005"}})
	check(book.SetSheetVisible("Hidden", false))
	expect("", "A=069 700001; -4; -5; D=069 700004")
	expect("Hidden", "choose sheet [Sheet1][]")

	fill("Opted out", map[int][]string{1: {"E", "069 700006"}})
	expect("", "choose sheet [Sheet1 Opted out][]")
	expect("opted out", "E=069 700006")

	struck, err := book.NewStyle(&excelize.Style{Font: &excelize.Font{Strike: true}})
	check(err)
	check(book.SetCellStyle("Sheet1", "A7", "B7", struck))
	expect("Sheet1", "A=069 700001; -4; -5; !7")
}

// frankfurt knows the group "Courts", and refuses numbers that end in 9.
type frankfurt struct{}

func (frankfurt) Lookup(name string) ([]fax.Recipient, error) {
	if name != "Courts" {
		return nil, fax.Errorf(fax.NotFound, "unknown name")
	}
	return []fax.Recipient{{Name: "Land registry", Number: "069 700001"}, {Name: "Probate", Number: "069 700002"}}, nil
}

func (frankfurt) Canonicalize(rows []*Row) error {
	for _, r := range rows {
		r.To = strings.Replace(fax.Digits(r.Number), "0", map[string]string{"": "+49", "AT": "+43"}[r.Country], 1)
		if strings.HasSuffix(r.Number, "9") {
			r.To, r.Problem = "", "blocked"
		}
	}
	return nil
}

func TestResolve(t *testing.T) {
	read := func(text string) *List {
		t.Helper()
		l, err := Read([]byte(text), "list", Options{})
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	plain, table, faulty := read("069/700001\nCourts"), read("Name,Country,Fax\nA,,069-700002\nB,AT,069 700002"), read("Nobody\n069 700009\n069 700003")
	if err := Resolve(frankfurt{}, plain, table, faulty); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(plain.Recipients(), table.Recipients()), "[{069/700001  } {069 700002 Probate }] [{+4369700002 B }]"; got != want || plain.Err() != nil || table.Err() != nil {
		t.Errorf("got %s, %v, %v; want %s", got, plain.Err(), table.Err(), want)
	}
	if got := summary(faulty, nil); got != "!1; !2; =069 700003" || faulty.Err() == nil {
		t.Errorf("the faulty list is %s, %v", got, faulty.Err())
	}
}

func TestTooManyRecipients(t *testing.T) {
	ground.Long(t)
	var long strings.Builder
	for i := range fax.MaxOrder + 1 {
		fmt.Fprintf(&long, "069 70%03d0\n", i)
	}
	list, err := Read([]byte(long.String()), "list", Options{})
	if err != nil {
		t.Fatal(err)
	}
	if err := Resolve(frankfurt{}, list); fax.KindOf(err) != fax.TooLarge {
		t.Errorf("too many recipients: %v", err)
	}
}

func TestHiddenColumnsAndFlatRows(t *testing.T) {
	for _, c := range []struct{ hide, column, want string }{
		{"A", "", "=0316 700001/AT; -3"},
		{"B", "", "A=0316 700002/AT; -3"},
		{"B:C", "", "choose column [Sheet1][Fax Fax 2]"},
		{"B:C", "Fax", "A=0316 700001/AT; -3"},
		{"D", "", "A=0316 700001/AT; -3"},
	} {
		book := excelize.NewFile()
		var file bytes.Buffer
		if err := errors.Join(
			book.SetSheetRow("Sheet1", "A1", &[]string{"Name", "Fax", "Fax 2", "Country"}),
			book.SetSheetRow("Sheet1", "A2", &[]string{"A", "0316 700001", "0316 700002", "Austria"}),
			book.SetSheetRow("Sheet1", "A3", &[]string{"B", "0316 700003", "0316 700004", "Austria"}),
			book.SetRowHeight("Sheet1", 3, 0), book.SetColVisible("Sheet1", c.hide, false), book.Write(&file),
		); err != nil {
			t.Fatal(err)
		}
		if got := summary(Read(file.Bytes(), "list.xlsx", Options{Column: c.column, MaxWorkbook: 1 << 20})); got != c.want {
			t.Errorf("%s hidden, column %q:\n got %s\nwant %s", c.hide, c.column, got, c.want)
		}
	}
}

func TestCellsOfDigitsAreAmounts(t *testing.T) {
	for file, want := range map[string]string{
		"Name,Fax\nA,69700001":   "69700001.0",
		"Name,Fax\nA,69700001.0": "69700001.0",
		"Name,Fax\nA,069700001":  "069700001",
		"Name,Fax\nA,6970 0001":  "6970 0001",
		"Name,Fax\nA,4711":       "4711",
		"69700001\n69700002":     "69700001",
	} {
		if l, err := Read([]byte(file), "list", Options{}); err != nil || l.Rows[0].Input() != want {
			t.Errorf("%q: got %+v, %v; want %s", file, l, err, want)
		}
	}
}
