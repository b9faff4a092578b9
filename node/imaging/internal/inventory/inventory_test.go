package inventory

import (
	"archive/zip"
	"bytes"
	"fmt"
	"image"
	"io"
	"slices"
	"strings"
	"testing"
)

var converter = Converter{Text: &Text{}, HasFont: func(r rune) bool { return r != '漢' && r < 0xE000 }}

func zipped(t *testing.T, files map[string]string) *bytes.Reader {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, content := range files {
		w, err := z.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, content)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return bytes.NewReader(b.Bytes())
}

// TestEmbeddedArchive checks that the theme within a .doc file does not pass for the document, whose
// comments and tracked deletions would then go unreported.
func TestEmbeddedArchive(t *testing.T) {
	for prefix, want := range map[string]bool{"": true, "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1": false} {
		file := bytes.NewBufferString(prefix)
		file.ReadFrom(zipped(t, map[string]string{"_rels/.rels": "<Relationships/>"}))
		if _, ok := Package(bytes.NewReader(file.Bytes()), int64(file.Len()), converter); ok != want {
			t.Errorf("after %q: got %v, want %v", prefix, ok, want)
		}
	}
}

func TestOOXML(t *testing.T) {
	const styles = `<s><fonts><font/><font><color rgb="FFFFFFFF"/></font></fonts>
		<fills><fill/><fill><patternFill patternType="solid"><fgColor rgb="FF000000"/></patternFill></fill></fills>
		<cellXfs><xf/><xf fillId="1"/><xf fillId="1" fontId="1"/></cellXfs></s>`
	for _, c := range []struct {
		name, main, reference, other string
		want                         []Item
	}{
		{name: "plain", main: `<p><r><t>Größe μ</t></r></p>`, reference: `Type="x/styles" Target="other.xml"`},
		{name: "insertion and deleted paragraph mark", main: `<p><rPr><del/></rPr><ins><r><t>a</t></r></ins></p>`},
		{name: "deletion", main: `<w:del xmlns:w="w"><w:r><w:delText>a</w:delText></w:r></w:del>`, want: []Item{{Kind: Deletion}}},
		{name: "move in a footnote", reference: `Type="x/footnotes" Target="/xl/other.xml"`, other: `<moveFrom><r/></moveFrom>`, want: []Item{{Kind: Deletion}}},
		{
			name:      "threaded comment",
			reference: `Type="x/comments" Target="other.xml"`,
			other: `<comment><t>[Threaded comment] See https://go.microsoft.com/fwlink/?linkid=870924 ` +
				`Comment: too high</t></comment>`,
			want: []Item{{Kind: Comment, Name: "too high"}},
		},
		{name: "comment", reference: `Type="x/comments" Target="other.xml"`, other: `<comment><t>too </t><t>high</t></comment>`, want: []Item{{Kind: Comment, Name: "too high"}}},
		{name: "equation", main: `<oMath/>`, want: []Item{{Kind: Equation}}},
		{name: "object with a preview", main: `<OLEObject DrawAspect="Content"/>`, reference: `Type="x/oleObject" Target="a.bin"`},
		{name: "object as an icon", main: `<OLEObject DrawAspect="Icon" ProgID="Acro"/>`, want: []Item{{Kind: Attachment, Name: "Acro"}}},
		{name: "linked image", reference: `Type="x/image" Target="a.png" TargetMode="External"`, want: []Item{{Kind: Linked, Name: "a.png"}}},
		{name: "linked image with a hyperlink", reference: `Type="x/hyperlink" Target="a.png" TargetMode="External"/><Relationship Type="x/image" Target="a.png" TargetMode="External"`,
			want: []Item{{Kind: Linked, Name: "a.png"}}},
		{name: "linked image with a copy", main: `<blip embed="a" link="b"/>`, reference: `Id="b" Type="x/image" Target="cid:a" TargetMode="External"`},
		{name: "image in a header", main: `<headerFooter><oddHeader>&amp;L&amp;G</oddHeader><oddFooter>P&amp;&amp;G</oddFooter></headerFooter>`, want: []Item{{Kind: HeaderImage}}},
		{name: "content of a hidden sheet", main: `<sheets><sheet name="B" state="hidden" id="b"/></sheets>`, reference: `Id="b" Type="x/worksheet" Target="other.xml"`, other: `<oMath/>`,
			want: []Item{{Kind: HiddenSheet}}},
		{name: "absent image", reference: `Type="x/image" Target="a.png"`, want: []Item{{Kind: Linked, Name: "xl/a.png"}}},
		{name: "chart with an image", main: `<AlternateContent><chart xmlns="x/chartex" id="b"/><Fallback><blip embed="a"/></Fallback></AlternateContent>`, reference: `Id="b" Type="x/chartEx" Target="c"`},
		{name: "chart without one", main: `<AlternateContent><chart xmlns="x/chartex" id="b"/><Fallback/></AlternateContent>`, reference: `Id="b" Type="x/chartEx" Target="c"`,
			want: []Item{{Kind: Unknown, Name: "chartEx: c"}}},
		{name: "video", reference: `Type="x/video" Target="m/a.mp4"`, want: []Item{{Kind: Media, Name: "a.mp4"}}},
		{name: "unknown part", reference: `Type="x/hologram" Target="a.bin"`, want: []Item{{Kind: Unknown, Name: "hologram: a.bin"}}},
		{name: "user-defined character", main: "<t>山</t><t>\ue001 田\uf0a8 \ue002</t>", want: []Item{{Kind: NoFont, Name: "山□"}}},
		{name: "no font", main: `<t>漢漢</t>`, want: []Item{{Kind: NoFont, Name: "漢"}}},
		{name: "damaged part", main: `<p>`, want: []Item{{Kind: Unchecked, Name: "xl/main.xml"}}},
		{name: "deep nesting", main: strings.Repeat("<p>", 2000) + strings.Repeat("</p>", 2000), want: []Item{{Kind: Unchecked, Name: "xl/main.xml"}}},
		{name: "one sheet with content", main: `<sheets><sheet name="A"/><sheet name="B"/></sheets><worksheet><c><v>1</v></c></worksheet><worksheet><c/></worksheet>`},
		{name: "sheets", main: `<sheets><sheet name="A"/><sheet name="B" state="veryHidden"/><sheet name="C"/></sheets><worksheet><c><v>1</v></c></worksheet><chartsheet/>`,
			want: []Item{{Kind: HiddenSheet}}},
		{name: "text in text", main: `<r><t><r><t>a</t></r></t></r>`, want: []Item{{Kind: Damaged, Name: "a"}}},
		{name: "black cells", main: `<c r="A1" s="1"><v>1</v></c><c r="A2" s="2"><v>1</v></c><c r="A3" s="1"/>`, want: []Item{{Kind: BlackedOut, Name: "A1"}}},
	} {
		files := map[string]string{
			"_rels/.rels": `<Relationship Type="x/officeDocument" Target="xl/main.xml"/>`,
			"xl/main.xml": "<d>" + c.main + "</d>", "xl/other.xml": c.other, "xl/styles.xml": styles,
		}
		if c.reference != "" {
			files["xl/_rels/main.xml.rels"] = "<Relationship " + c.reference + "/>"
		}
		doc := zipped(t, files)
		if got, ok := Package(doc, doc.Size(), converter); !ok || !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, %t, want %v", c.name, got, ok, c.want)
		}
	}
}

func TestLinkedImages(t *testing.T) {
	for _, c := range []struct {
		text         string
		inches       int
		placeholders bool
		want         Kind
	}{{"Dose", 4, true, LinkedImage}, {"Dose", 5, true, Linked}, {" ", 1, true, Linked}, {"Dose", 1, false, Linked}} {
		for _, files := range []map[string]string{
			{"content.xml": fmt.Sprintf(`<p>%s<frame height="%din"><image href="../a"/></frame></p>`, c.text, c.inches)},
			{
				"_rels/.rels":  `<Relationship Type="x/officeDocument" Target="m"/>`,
				"_rels/m.rels": `<Relationship Id="a" Type="x/image" Target="../a" TargetMode="External"/>`,
				"m":            fmt.Sprintf(`<p><t>%s</t><pic><blipFill><blip link="a"/></blipFill><spPr><xfrm><ext cy="%d"/></xfrm></spPr></pic></p>`, c.text, c.inches*914400),
			},
		} {
			doc := zipped(t, files)
			if got, _ := Package(doc, doc.Size(), Converter{Text: &Text{}, Placeholders: c.placeholders}); !slices.Equal(got, []Item{{Kind: c.want, Name: "../a"}}) {
				t.Errorf("%v: got %v, want kind %d", files, got, c.want)
			}
		}
	}
}

func TestODF(t *testing.T) {
	for content, want := range map[string][]Item{
		`<p>a<frame><image href="Pictures/a.png"/><title/></frame></p>`:  nil,
		`<changed-region><deletion><p>a</p></deletion></changed-region>`: {{Kind: Deletion}},
		`<p><annotation><creator>A</creator><p>why</p></annotation></p>`: {{Kind: Comment, Name: "why"}},
		`<frame><image href="../a.png"/></frame>`:                        {{Kind: Linked, Name: "../a.png"}},
		`<table-properties display="false"/>`:                            nil,
		`<frame><applet/></frame>`:                                       {{Kind: Unknown, Name: "applet"}},
		`<object><math><annotation>a</annotation></math></object>`:       {{Kind: Equation}},
		`<style name="h"><table-properties display="false"/></style><spreadsheet><table name="A" style-name="h"/>` +
			`<table name="B"><p>1</p></table><table name="C"/></spreadsheet>`: {{Kind: HiddenSheet}},
	} {
		doc := zipped(t, map[string]string{"content.xml": content})
		packaged, _ := Package(doc, doc.Size(), converter)
		if flat := FlatODF(strings.NewReader(content), converter); !slices.Equal(flat, want) || !slices.Equal(packaged, want) {
			t.Errorf("%s: got %v and %v, want %v", content, flat, packaged, want)
		}
	}
}

func TestLimitsKeepEveryKind(t *testing.T) {
	var l List
	for range 2 * maxPerKind {
		l.Add(Comment, strings.Repeat("é\n", 100))
	}
	l.Add(Redaction, "")
	got, ok := Decode(Encode(l.Items))
	if !ok || !slices.Equal(got, l.Items) || len(got) != maxPerKind+1 || got[maxPerKind].Kind != Redaction || len([]rune(got[0].Name)) != maxName {
		t.Errorf("got %d items, %t; the first is %v", len(got), ok, got[0])
	}
}

func TestWordBody(t *testing.T) {
	c := converter
	c.Text = &Text{}
	doc := zipped(t, map[string]string{
		"_rels/.rels":     `<Relationship Type="x/officeDocument" Target="main.xml"/>`,
		"word/styles.xml": `<style styleId="note"><rPr><vanish/></rPr></style>`,
		"main.xml": `<body><p><r><t>give 4</t></r><r><t>7</t><tab/><t>mg</t></r><r><rPr><vanish/></rPr><t>hidden</t></r></p>
			<p><pPr><pStyle val="note"/></pPr><r><t>hidden</t></r></p>
			<p><r><t>page</t><fldChar fldCharType="begin"/><t>9</t><fldChar fldCharType="end"/></r><Choice><t>box</t></Choice><Fallback><t>box</t></Fallback></p>
			<p><anchor><extent cx="91440" cy="99060"/><txbxContent><p><t>hidden</t></p></txbxContent></anchor></p>
			<p><t>with</t><txbxContent><p><t>inner</t></p></txbxContent><t>end</t></p></body>`,
	})
	Package(doc, doc.Size(), c)
	if want := []string{"give 47 mg", "page", "box", "with", "inner", "end"}; !slices.Equal(c.Text.Passages, want) {
		t.Errorf("got %q, want %q", c.Text.Passages, want)
	}
}

// wordsOf parses pages that are separated by "/". A word may begin with a mark for its Ink.
func wordsOf(pages string) (words []Word) {
	for i, page := range strings.Split(pages, "/") {
		for k, w := range strings.Fields(page) {
			words = append(words, Word{
				Text: strings.TrimLeft(w, "-_*."),
				Page: i + 1,
				Ink:  Ink(strings.IndexByte("-_*.", w[0]) + 1),
				Box:  image.Rect(0, 0, 40, 10).Add(image.Pt(50*k, 50*i)),
			})
		}
	}
	return words
}

func TestCheck(t *testing.T) {
	const dose = "Every day except Fridays"
	cut := func(page int) []Item { return []Item{{CutText, page, ""}} }
	for _, c := range []struct {
		name  string
		text  Text
		pages string
		want  []Item
	}{
		{"whole", Text{Passages: []string{dose, "Größe fit"}}, "GRÖSSE ﬁt Every day ex- cept Fridays", nil},
		{"years in Arabic", Text{Passages: []string{"عام 2012-2015"}}, "2015-2012", nil},
		{"across pages", Text{Passages: []string{dose}}, "Every day except 1 / Heading Fridays", nil},
		{"left out", Text{Passages: []string{dose, "Closed on Fridays"}}, "Closed on Fridays / Every day except", cut(2)},
		{"one of two left out", Text{Passages: []string{dose, dose}}, dose, cut(0)},
		{"number left out", Text{Passages: []string{"1,240.00"}}, "Total", cut(0)},
		{"clipped", Text{Passages: []string{dose}}, "Every day -except -Fridays", cut(1)},
		{"cell on two pages", Text{Passages: []string{dose}, AllCells: true, Split: true}, "Every day -except -Fridays / -Every -day except Fridays", nil},
		{"word on two pages", Text{Passages: []string{"Fridays", "Fridays"}, AllCells: true, Split: true}, "Fridays -Fridays / -Fridays", append(cut(1), cut(2)...)},
		{"chart on two pages", Text{AllCells: true}, "May -June / -May June", nil},
		{"cell like a row number", Text{Passages: []string{"12"}, AllCells: true, Split: true}, "12 -12 / 12", cut(1)},
		{"not all cells known", Text{}, "-June / June", cut(1)},
		{"overlapping row numbers", Text{Passages: []string{"12"}, AllCells: true, Split: true}, "6 -7 A -12", cut(1)},
		{"background lost", Text{}, "Total _12", cut(1)},
		{"hidden by the author", Text{OwnColours: true}, "Total _12 *13 .a", nil},
		{"mostly white", Text{OwnColours: true}, "Total _12 _13", []Item{{FadedText, 1, ""}}},
		{"shrunk", Text{}, ".Total .12", []Item{{CutText, 1, "Total 12"}}},
		{"errors", Text{Calculated: true, Errors: map[string]bool{"#REF!": true}}, "# of #REF! ### Err:502", []Item{{Formula, 1, "###"}, {Formula, 1, "Err:502"}}},
	} {
		if got := c.text.Check(wordsOf(c.pages)); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestWordDividedByPageBreak(t *testing.T) {
	for word, want := range map[string]int{"Fridays": 0, "1250": 2} {
		text := Text{Passages: []string{word}, AllCells: true, Split: true}
		if got := text.Check([]Word{{word, 1, Cut, image.Rect(800, 90, 840, 99), false}, {word, 2, Cut, image.Rect(10, 90, 50, 99), false}}); len(got) != want {
			t.Errorf("%s: got %v, want %d items", word, got, want)
		}
	}
}

func TestUncovered(t *testing.T) {
	got := Uncovered(wordsOf("_Preview Dear Ida / internal price"), "Dear Ida,")
	if want := []Item{{HiddenText, 2, ""}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCodedFontsOfWord(t *testing.T) {
	doc := zipped(t, map[string]string{
		"_rels/.rels":        `<Relationship Type="x/officeDocument" Target="main.xml"/>`,
		"word/styles.xml":    `<style styleId="code"><rPr><rFonts ascii="Code 128"/></rPr></style>`,
		"word/fontTable.xml": `<font name="Preeti"><embedRegular/></font>`,
		"main.xml":           `<body><p><pStyle val="code"/><r><t>47</t></r><r><rPr><rFonts ascii="Preeti"/></rPr><t>gfd</t></r></p></body>`,
	})
	got, _ := Package(doc, doc.Size(), Converter{Text: &Text{}})
	if want := []Item{{Kind: CodedFont, Name: "Code 128"}}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
