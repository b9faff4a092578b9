package cover

import (
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

var full = fax.Cover{
	ToName: "Łukasz Ångström", ToCompany: "Νοσοκομείο Αθηνών", FromName: "Анна Петровна", FromCompany: "Städtisches Krankenhaus",
	FromDepartment: "Aufnahme", FromPhone: "+49 30 1234-5", FromFax: "+49 30 1234-6", Subject: "Überweisung {not a field}",
	Comments: "Dear colleague,\n\nplease call back today.\n" + strings.Repeat("All of this has to be broken into lines that fit between the margins. ", 6),
	Zone:     -210,
}

var facts = Facts{ID: "01hq2v", Number: "+30 21 0000 0000", At: time.Date(2026, 3, 1, 1, 30, 0, 0, time.UTC), Pages: 3}

func fonts(t testing.TB) *lettering.Fonts {
	t.Helper()
	f, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func standardTemplate(t testing.TB) *Template {
	t.Helper()
	template, err := Standard()
	if err != nil {
		t.Fatal(err)
	}
	return template
}

// TestGolden checks that the built-in cover is unchanged at each resolution.
func TestGolden(t *testing.T) {
	for res, want := range map[t4.Resolution]string{
		t4.Standard: "1143 4ee8019a729a4274", t4.Fine: "2286 49f73dde5df5a871", t4.Superfine: "4560 26bc8db681151999",
	} {
		pages, err := standardTemplate(t).Draw(fonts(t), &full, facts, res, 1728)
		if err != nil || len(pages) != 1 {
			t.Fatal(len(pages), err)
		}
		sum := fnv.New64a()
		sum.Write(pages[0].Pix)
		if got := fmt.Sprintf("%d %x", pages[0].Height, sum.Sum64()); got != want {
			t.Errorf("%v: the page is %s, was %s; look at it and change the test if it is right", res, got, want)
		}
		if dir := os.Getenv("FAXMESH_COVERS"); dir != "" { // for visual inspection
			head := fmt.Sprintf("P4\n%d %d\n", pages[0].Width, pages[0].Height)
			if err := os.WriteFile(filepath.Join(dir, fmt.Sprint("cover-", res.Y, ".pbm")), append([]byte(head), pages[0].Pix...), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestFill checks that fields are substituted, lines with only empty fields are omitted,
// and values are not expanded again.
func TestFill(t *testing.T) {
	for line, want := range map[string]string{
		"{to.name}": "Łukasz Ångström", "To {to.name}, {to.company}": "To Łukasz Ångström, Νοσοκομείο Αθηνών",
		"{subject}": "Überweisung {not a field}", "{{{pages}}": "{3}", "plain": "plain",
		"{date} {time}": "2026-02-28 22:00 (UTC-03:30)", "{id}, {to.number}": "01hq2v, +30 21 0000 0000",
	} {
		parts, err := split(line)
		if err != nil {
			t.Errorf("%s: %v", line, err)
		}
		if got := fill(parts, &full, facts); got != want {
			t.Errorf("%s becomes %q, want %q", line, got, want)
		}
	}
	for line, want := range map[string]string{"To {to.name}": "", "{to.name}{from.name}": "", "Pages {pages}": "Pages 3", "To {to.name} {to.number}": "To  +30 21 0000 0000"} {
		parts, err := split(line)
		if err != nil {
			t.Fatal(err)
		}
		if got := fill(parts, &fax.Cover{}, facts); got != want {
			t.Errorf("%s without values becomes %q, want %q", line, got, want)
		}
	}
	if parts, err := split(strings.Join(Fields(), "")); err != nil || len(parts) != len(fieldTable) {
		t.Errorf("%d fields are found, %v", len(parts), err)
	}
}

func TestParseErrors(t *testing.T) {
	for file, want := range map[string]string{
		"text {to.nam}":                    "x:1: unknown field {to.nam}; the fields are {to.name} ",
		"\n; c\ntext {to.name":             "x:3: unclosed {",
		"font 4":                           "x:1: the font directive takes a size from 5 to 144 points",
		"font NaN":                         "x:1: the font directive takes",
		"font 12 italic":                   `not "italic"`,
		"space -1":                         `x:1: "-1" is not a length from 0 to 200 mm`,
		"margin NaN":                       "is not a length",
		"margin 61":                        "is not a length",
		"row a b":                          "x:1: the row directive takes a label",
		"image logo.png":                   `x:1: unknown directive "image"`,
		"text a\nfont x\nbad":              "x:2: the font directive takes",
		"":                                 "x is empty",
		"; only a comment":                 "x is empty",
		"text \xff":                        "x is not UTF-8",
		strings.Repeat("text a\n", 501):    "x has 502 lines",
		strings.Repeat("a", MaxTemplate+1): "x has 65537 bytes",
	} {
		if _, err := Parse("x", file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q gives %v, want %q", file, err, want)
		}
	}
	if _, err := Parse("x", "text a\nfont x\nbad"); err == nil || strings.Count(err.Error(), "\n") != 1 {
		t.Errorf("two faults give %v", err)
	}
}

// TestLong checks that long comments continue on further pages, which are counted, up to
// MaxPages.
func TestLong(t *testing.T) {
	template, err := Parse("x", "font 11\ntext {pages} pages\ntext {comments}")
	if err != nil {
		t.Fatal(err)
	}
	for lines, want := range map[int]int{1: 1, 51: 1, 52: 2, 103: 2, 104: 3, 155: 3, 156: 0, 400: 0} {
		c := fax.Cover{Comments: strings.TrimSuffix(strings.Repeat("a line\n", lines), "\n")}
		pages, err := template.Draw(fonts(t), &c, facts, t4.Standard, 1728)
		if len(pages) != want || errors.Is(err, ErrTooLong) != (want == 0) {
			t.Errorf("%d lines take %d pages, %v; want %d", lines, len(pages), err, want)
		}
		if want < 2 {
			continue
		}
		// The printed count is the total: a template with that number as a literal gives
		// the same page.
		said, err := Parse("x", fmt.Sprintf("font 11\ntext %d pages\ntext {comments}", facts.Pages+want))
		if err != nil {
			t.Fatal(err)
		}
		again, err := said.Draw(fonts(t), &c, facts, t4.Standard, 1728)
		if err != nil || !again[0].Equal(pages[0]) {
			t.Errorf("%d lines: the first page says another number, %v", lines, err)
		}
	}
}

// TestWrap checks that no line is too wide and no character is lost.
func TestWrap(t *testing.T) {
	pen, err := lettering.NewPen(fonts(t), t4.Fine)
	if err != nil {
		t.Fatal(err)
	}
	s := &sheet{fonts: fonts(t), pen: pen, style: lettering.Style{Size: 11}}
	for _, words := range []string{
		"",
		"a",
		"one two three",
		strings.Repeat("word ", 100),
		strings.Repeat("x", 500),
		"  two blanks  between",
		strings.Repeat("i", 300) + " " + strings.Repeat("W", 90) + " end",
	} {
		for _, maxWidth := range []float64{0.5, 5, 60, 175} {
			lines, err := s.pen.Wrap(words, s.style, maxWidth)
			if err != nil {
				t.Fatal(err)
			}
			for _, line := range lines {
				w, err := pen.Width(line, s.style)
				if err != nil || w > maxWidth && len(line) > 1 {
					t.Errorf("%.20q on %v mm: a line of %v mm, %v", words, maxWidth, w, err)
				}
			}
			if got, want := strings.ReplaceAll(strings.Join(lines, ""), " ", ""), strings.ReplaceAll(words, " ", ""); got != want {
				t.Errorf("%.20q on %v mm becomes %.60q", words, maxWidth, lines)
			}
		}
	}
}

// TestLetters checks that characters that cannot be drawn are rejected and named.
func TestLetters(t *testing.T) {
	for subject, want := range map[string]string{"契約": "no font has the character '契'", "שלום": "script of the character 'ש'", "नमस्ते": "is not supported", "a\x00": "U+0000"} {
		_, err := standardTemplate(t).Draw(fonts(t), &fax.Cover{Subject: subject}, facts, t4.Fine, 1728)
		if !errors.Is(err, lettering.ErrLetter) || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "template") {
			t.Errorf("%q gives %v, want %q", subject, err, want)
		}
	}
	if _, err := standardTemplate(t).Draw(fonts(t), &fax.Cover{Subject: "e\u0301\u200b\ttab"}, facts, t4.Fine, 1728); err != nil {
		t.Error(err)
	}
}

// TestWider checks that the cover is centred on B4 and A3 pages.
func TestWider(t *testing.T) {
	narrow, err := standardTemplate(t).Draw(fonts(t), &full, facts, t4.Fine, 1728)
	if err != nil {
		t.Fatal(err)
	}
	wide, err := standardTemplate(t).Draw(fonts(t), &full, facts, t4.Fine, 2048)
	if err != nil {
		t.Fatal(err)
	}
	ink := func(b *t4.Bitmap, from int) (n int) {
		for y := range b.Height {
			for x := range 1728 {
				n += int(b.Row(y)[(x+from)>>3]>>(7-(x+from)&7)) & 1
			}
		}
		return n
	}
	if a, b := ink(narrow[0], 0), ink(wide[0], 160); wide[0].Width != 2048 || a < b*99/100 || b < a*99/100 {
		t.Errorf("%d pixels are black, in the middle of the wider page %d", a, b)
	}
	if _, err := standardTemplate(t).Draw(fonts(t), &full, facts, t4.Fine, 0); err == nil {
		t.Error("a page of no width is drawn")
	}
}

// FuzzParse checks that no template panics, and that a valid one renders or fails with
// ErrTooLong or ErrLetter.
func FuzzParse(f *testing.F) {
	f.Add(standard, "Anna", "comments\n\n")
	f.Add("font 144 bold\nspace 200\nrule 5\ntext {{{pages}\nrow | {comments}\ncolumn 200\nrow a|b", "\u202e", "x")
	loaded := fonts(f)
	f.Fuzz(func(t *testing.T, file, name, comments string) {
		template, err := Parse("x", file)
		if err != nil {
			return
		}
		c := fax.Cover{ToName: name, Comments: comments}
		if c.Check() != nil {
			return
		}
		pages, err := template.Draw(loaded, &c, facts, t4.Standard, 1728)
		if err != nil && !errors.Is(err, ErrTooLong) && !errors.Is(err, lettering.ErrLetter) {
			t.Fatal(err)
		}
		if len(pages) > MaxPages {
			t.Fatalf("%d pages", len(pages))
		}
	})
}

// TestDocumented checks that the manual shows the built-in template and lists all fields.
func TestDocumented(t *testing.T) {
	doc, err := os.ReadFile(filepath.Join("..", "..", "docs", "setup", "cover-pages.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, shown, _ := strings.Cut(standard, "margin")
	if !strings.Contains(string(doc), "```\nmargin"+shown+"```") {
		t.Error("the built-in page is another one")
	}
	for _, f := range Fields() {
		if !strings.Contains(string(doc), "`"+f+"`") {
			t.Errorf("%s is not documented", f)
		}
	}
}
