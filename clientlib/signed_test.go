package clientlib_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
)

const said = "FAX RECEIPT\n\n" +
	"  Number as dialled     0,33123456\n" +
	"  Title                 Müller ./. Ødegård\n" +
	"  Result                All pages were confirmed, and that took a while.\n" +
	"     1  2026-03-01 14:01:00.000 +01:00\n"

func statement() signed.Statement {
	return signed.Statement{Cluster: "5e1f", Node: "north", Made: fax.At(time.Now()), Fax: "f1", Text: said}
}

func text(t *testing.T) string {
	t.Helper()
	file, err := signed.Text(statement(), clienttest.NewAuthority(t, "5e1f").Node(t, "north"))
	if err != nil {
		t.Fatal(err)
	}
	return string(file)
}

// A signed text survives the changes that mail programs and editors make.
func TestSignedMail(t *testing.T) {
	file := text(t)
	lines := func(change func(string) string) string {
		all := strings.Split(file, "\n")
		for i := range all {
			all[i] = change(all[i])
		}
		return strings.Join(all, "\n")
	}
	wide := "\xff\xfe"
	for _, u := range utf16.Encode([]rune(file)) {
		wide += string([]byte{byte(u), byte(u >> 8)})
	}
	for name, changed := range map[string]string{
		"CRLF":         strings.ReplaceAll(file, "\n", "\r\n"),
		"CR":           strings.ReplaceAll(file, "\n", "\r"),
		"mark":         "\ufeff" + file,
		"UTF-16":       wide,
		"no end":       strings.TrimSpace(file),
		"blanks":       lines(func(l string) string { return l + "  " }),
		"hard blanks":  strings.ReplaceAll(file, "  ", "\u00a0 "),
		"blank lines":  strings.ReplaceAll(file, "\n", "\n\n"),
		"quoted":       lines(func(l string) string { return "> " + l }),
		"left":         lines(strings.TrimSpace),
		"broken lines": strings.Replace(file, "and that", "\nand that", 1),
	} {
		r, err := signed.Check([]byte(changed))
		if err != nil || len(r.Changes) > 0 || r.Outside > 0 || r.Text != said {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
	r, err := signed.Check([]byte("From: anna\nSubject: the receipt\n\n" + file + "\nRegards\n"))
	if err != nil || len(r.Changes) > 0 || r.Outside != 3 {
		t.Errorf("in a letter: %+v, %v", r, err)
	}
}

// Each modification is reported together with the signed original.
func TestSignedTextIsChanged(t *testing.T) {
	file := text(t)
	for _, c := range []struct{ old, new, signed, found string }{
		{"0,33123456", "0,33123457", "Number as dialled 0,33123456", "Number as dialled 0,33123457"},
		{"14:01", "14:02", "1 2026-03-01 14:01:00.000 +01:00", "1 2026-03-01 14:02:00.000 +01:00"},
		{"     1  2026-03-01 14:01:00.000 +01:00\n", "", "1 2026-03-01 14:01:00.000 +01:00", ""},
		{"\n     1", "\n     0  2026-03-01\n     1", "", "0 2026-03-01"},
	} {
		r, err := signed.Check([]byte(strings.Replace(file, c.old, c.new, 1)))
		if err != nil || len(r.Changes) != 1 || strings.Join(r.Changes[0].Signed, "|") != c.signed || strings.Join(r.Changes[0].Found, "|") != c.found {
			t.Errorf("%q became %q: %+v, %v", c.old, c.new, r.Changes, err)
		}
	}
}

func TestSignatureRefused(t *testing.T) {
	file := text(t)
	a := clienttest.NewAuthority(t, "5e1f")
	other, err := signed.Text(statement(), a.Node(t, "south"))
	if err != nil {
		t.Fatal(err)
	}
	old := statement()
	old.Made = fax.At(time.Now().AddDate(-3, 0, 0))
	if _, err := signed.Text(old, a.Node(t, "north")); fax.KindOf(err) != fax.Unavailable {
		t.Errorf("a clock that is years behind signs: %v", err)
	}
	block := strings.Index(file, "SIGNATURE-----\n") + 80
	letter := "A"
	if file[block] == 'A' {
		letter = "B"
	}
	for name, c := range map[string]struct {
		file string
		want error
	}{
		"empty":         {"", signed.ErrNoReceipt},
		"other text":    {"hello", signed.ErrNoReceipt},
		"other PDF":     {"%PDF-1.4\n", signed.ErrNoReceipt},
		"two":           {file + file, signed.ErrNoReceipt},
		"cut":           {file[:len(file)-200], signed.ErrDamaged},
		"signature":     {file[:block] + letter + file[block+1:], signed.ErrDamaged},
		"another node":  {string(other), signed.ErrForged},
		"text in a PDF": {"%PDF-1.4\n%" + strings.ReplaceAll(file[strings.Index(file, "-----BEGIN FAXMESH S"):], "\n", "\n%"), signed.ErrForged},
	} {
		if _, err := signed.Check([]byte(c.file)); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A change to any byte is detected and attributed to its part of the file.
func TestSignedPDF(t *testing.T) {
	var objects []signed.Part
	for i := range 5 {
		objects = append(objects, signed.Part{Says: fmt.Sprintf("piece %d", i), Octets: fmt.Appendf(nil, "(%d) Tj\n", i)})
	}
	objects[0].Octets = []byte("%PDF-1.4\n")
	file, err := signed.PDF(statement(), objects, []byte("xref\nstartxref\n"), clienttest.NewAuthority(t, "5e1f").Node(t, "north"))
	if err != nil {
		t.Fatal(err)
	}
	names := func(file []byte) (all []string) {
		r, err := signed.Check(file)
		if err != nil {
			return []string{"error"}
		}
		for _, c := range r.Changes {
			all = append(append(all, c.Signed...), c.Found...)
		}
		return all
	}
	if got := names(file); got != nil {
		t.Fatalf("the file as it was written: %q", got)
	}
	begin, end := strings.Index(string(file), "SIGNATURE-----")+16, strings.Index(string(file), "%-----END")
	for i := range file {
		if i > begin && i < end {
			continue // the payload there is itself signed; see TestSignatureRefused
		}
		changed := slices.Clone(file)
		if changed[i] ^= 1; names(changed) == nil && i < len(file)-1 { // the final newline may be lost
			t.Errorf("byte %d (%q) was changed, and nothing said", i, file[i])
		}
	}
	at := strings.Index(string(file), "(2)")
	if got := names(slices.Concat(file[:at+1], []byte("9"), file[at+2:])); !slices.Equal(got, []string{"piece 2"}) {
		t.Errorf("a changed piece: %q", got)
	}
	if got := names(slices.Concat(file[:at+1], []byte("99"), file[at+1:])); len(got) != 2 || got[0] != "piece 2" {
		t.Errorf("a longer piece: %q", got)
	}
	if got := names(slices.Concat(file, []byte("more"))); len(got) != 1 {
		t.Errorf("a longer file: %q", got)
	}
}

// FuzzSigned checks that no input causes a panic and that nothing unsigned verifies.
func FuzzSigned(f *testing.F) {
	by := clienttest.NewAuthority(f, "5e1f").Node(f, "north")
	text, err := signed.Text(statement(), by)
	if err != nil {
		f.Fatal(err)
	}
	pdf, err := signed.PDF(statement(), []signed.Part{{Says: "head", Octets: []byte("%PDF-1.4\n")}}, []byte("xref\nstartxref\n"), by)
	if err != nil {
		f.Fatal(err)
	}
	for _, file := range [][]byte{text, pdf, {}, []byte("%PDF-"), {0xff, 0xfe, 0}} {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		if r, err := signed.Check(file); err == nil && r.Text != said {
			t.Errorf("%q passes", r.Text)
		}
	})
}
