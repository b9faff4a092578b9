package locale

import (
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// german returns a German Locale for pairs of English and German texts.
func german(t testing.TB, pairs ...string) *Locale {
	var file strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		file.WriteString(pairs[i] + "\n" + strings.Repeat(pairs[i+1]+"\n", len(Languages)-1) + "\n")
	}
	c, err := Load(fstest.MapFS{"a.txt": {Data: []byte(file.String())}}, "*.txt")
	if err != nil {
		t.Fatal(err)
	}
	return c.Locale(Match("de"), time.Time{})
}

func TestLoadReportsMissingLanguage(t *testing.T) {
	if _, err := Load(fstest.MapFS{"a.txt": {Data: []byte("Send\nSenden\n")}}, "*.txt"); err == nil {
		t.Error("a block of two lines was accepted")
	}
}

func TestT(t *testing.T) {
	de := german(t, "%d page|%d pages", "%d Seite|%d Seiten")
	fr := de.catalog.Locale(Match("fr"), time.Time{})
	const pages = "%d page|%d pages"
	got := strings.Join([]string{de.T(pages, 0), de.T(pages, 1), de.T(pages, 1200), fr.T(pages, 0), de.T("%d fax|%d faxes", 2), de.T("From#date"), de.T("100 %")}, "; ")
	if want := "0 Seiten; 1 Seite; 1.200 Seiten; 0 Seite; 2 faxes; From; 100 %"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

var serverTexts = []string{"it is empty", "sie ist leer", "Nobody answered", "Niemand hat abgenommen", "Edit %s", "%s bearbeiten",
	"cannot read file %q: %w", "Datei %q ist nicht lesbar: %w", "%s has more than %d pages", "mehr als %[2]d Seiten hat %[1]s"}

func TestSentence(t *testing.T) {
	l := german(t, serverTexts...)
	for english, want := range map[string]string{
		"":                "",
		"It is empty.":    "Sie ist leer.",
		"ida@example.com": "ida@example.com.",
		`cannot read file "it is empty": it is empty`: `Datei "it is empty" ist nicht lesbar: sie ist leer.`,
		"100%d.pdf has more than 7 pages":             "Mehr als 7 Seiten hat 100%d.pdf.",
		"Nobody answered. Who knows. It is empty.":    "Niemand hat abgenommen. Who knows. Sie ist leer.",
		"north: a.pdf has more than 7 pages":          "North: mehr als 7 Seiten hat a.pdf.",
		"alarm-delay: it is empty":                    "alarm-delay: sie ist leer.",
		"send.priority is locked":                     "send.priority is locked.",
		"one-time codes expire":                       "One-time codes expire.",
		"edit the file":                               "Edit the file.",
	} {
		if got := l.Sentence(english); got != want {
			t.Errorf("%q: got %q, want %q", english, got, want)
		}
	}
}

func FuzzSentence(f *testing.F) {
	f.Add(`cannot read file "a": b. ; : it is empty`)
	l := german(f, serverTexts...)
	f.Fuzz(func(t *testing.T, english string) {
		if got := l.Sentence(english); english != "" && got == "" {
			t.Errorf("%q is lost", english)
		}
	})
}

func TestTranslateTemplate(t *testing.T) {
	l := german(t, "Page %s of %s", "Von %[2]s die %[1]s", "Close", `"Zu" & <fertig>`, "new", "neu")
	for source, want := range map[string]string{
		`<p>Page {{.N}} of {{len .All}}</p>`:                    `<p>Von {{len .All}} die {{.N}}</p>`,
		`<a class="new" title="Close"{{if gt .N 1}} x{{end}}>`:  `<a class="new" title="&#34;Zu&#34; &amp; &lt;fertig&gt;"{{if gt .N 1}} x{{end}}>`,
		`{{/* new */}}{{if .New}}, new {{end}}<code>new</code>`: `{{/* new */}}{{if .New}}, neu {{end}}<code>new</code>`,
		`<b>5 % &gt; unknown {{.N}}</b>`:                        `<b>5 % &gt; unknown {{.N}}</b>`,
	} {
		if got := TranslateTemplate(source, l.Lookup); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestPhone(t *testing.T) {
	for _, c := range [][3]string{
		{"DE", "0305550102", "030 5550102"},
		{"US", "2125550102", "(212) 555-0102"},
		{"JP", "0355550102", "03-5555-0102"},
		{"", "+33155550102", "+33 1 55 55 01 02"},
		{"", "0305550102", "0305550102"},
		{"DE", "305550102", "305550102"},
		{"DE", "0033155550102", "0033155550102"},
		{"DE", "0305550102,,****", "0305550102,,****"},
		{"DE", "101", "101"},
		{"DE", "account anna", "anna"},
	} {
		if got := (&Locale{Region: c[0]}).Phone(c[1]); got != c[2] {
			t.Errorf("%s in %q: got %q, want %q", c[1], c[0], got, c[2])
		}
	}
}

func TestInlinePhone(t *testing.T) {
	if got, want := (&Locale{Region: "US"}).InlinePhone("2125550102"), "(212)\u00a0555\u20110102"; got != want {
		t.Errorf("got %+q, want %+q", got, want)
	}
}

func TestKeepNumbers(t *testing.T) {
	if got, want := KeepNumbers("2 faxes to +49 30 5550102 - or 3"), "2 faxes to +49\u00a030\u00a05550102 - or 3"; got != want {
		t.Errorf("got %+q, want %+q", got, want)
	}
}
