package source

import (
	"bytes"
	"cmp"
	"io"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/compound/compoundtest"
)

func TestFreeze(t *testing.T) {
	expand := strings.NewReplacer("{", `<w:fldChar w:fldCharType="begin"/><w:instrText> `, "|", `</w:instrText><w:fldChar w:fldCharType="separate"/>`,
		"}", `<w:fldChar w:fldCharType="end"/>`, "*", `<w:t>a</w:t>`).Replace
	for _, c := range []struct{ in, want string }{
		{`{FILENAME \p|*}{PAGE|*}{ref x|*}`, `{ZILENAME \p|*}{PAGE|*}{Zef x|*}`},
		{`{PAGEREF x|}*`, `{PAGEREF x|}*`}, // no stored result
		{`{IF {MERGEFIELD x|}<w:instrText>REF|*}`, `{ZF {MERGEFIELD x|}<w:instrText>REF|*}`},
		{`{TOC|*{PAGEREF x|*}}`, `{TOC|*{ZAGEREF x|*}}`},
		{`<w:fldSimple w:instr=" TITLE "/>*<w:fldSimple w:instr="AUTHOR">*</w:fldSimple>`, `<w:fldSimple w:instr=" TITLE "/>*<w:fldSimple w:instr="ZUTHOR">*</w:fldSimple>`},
		{`}}*`, `}}*`},
	} {
		part := []byte(expand(c.in))
		if changed := freeze(part); string(part) != expand(c.want) || changed != (c.in != c.want) {
			t.Errorf("%s: got %s, changed: %t", c.in, part, changed)
		}
	}
}

func TestMarkSymbols(t *testing.T) {
	for _, c := range []struct{ font, text, want string }{
		{"Wingdings 2", "S\uF0A3", `<w:sym w:font="Wingdings 2" w:char="F053"/><w:sym w:font="Wingdings 2" w:char="F0A3"/>`},
		{"Symbol", "&lt;", `<w:sym w:font="Symbol" w:char="F03C"/>`},
		{"Symbol", "m≥", `<w:t>m≥</w:t>`},
		{"Arial", "S", `<w:t>S</w:t>`},
	} {
		properties := `<w:rFonts w:ascii="` + c.font + `"/><w:b/></w:rPr>`
		if got := markSymbols([]byte(properties + "<w:t>" + c.text + "</w:t>")); string(got) != properties+c.want {
			t.Errorf("%q in %s: got %s", c.text, c.font, got)
		}
	}
}

func TestPaperFor(t *testing.T) {
	for box, want := range map[string]string{
		"(atend)":     "",
		"0 0 500 700": "",
		"0 0 842 595": "-dDEVICEWIDTHPOINTS=842 -dDEVICEHEIGHTPOINTS=842",
		"9 9 590 999": "-dDEVICEWIDTHPOINTS=595 -dDEVICEHEIGHTPOINTS=999",
	} {
		if got := strings.Join(paperFor(strings.NewReader("%!PS\n%%BoundingBox: "+box+"\n")), " "); got != want {
			t.Errorf("%s: got %q, want %q", box, got, want)
		}
	}
}

func TestTintMarkers(t *testing.T) {
	for properties, tinted := range map[string]bool{
		`<w:b/><w:highlight w:val="red"/>`:                                true,
		`<w:color w:val="000000"/><w:shd w:val="clear" w:fill="00CC33"/>`: true,
		`<w:color w:val="FF0000"/><w:highlight w:val="red"/>`:             false,
		`<w:shd w:val="clear" w:fill="FFFFCC"/>`:                          true,
		`<w:shd w:val="clear" w:fill="FFFFFF"/>`:                          false,
		`<w:highlight w:val="black"/>`:                                    false,
		`<w:shd w:val="clear" w:color="auto" w:fill="404040"/>`:           false,
		`<w:shd w:val="clear" w:color="auto" w:fill="FFFF00"/>`:           false,
	} {
		run := "<w:rPr>" + properties + "</w:rPr>"
		if got := string(tintMarkers([]byte(run))); (got != run) != tinted {
			t.Errorf("%s became %s", run, got)
		}
	}
}

func TestTickBoxBullet(t *testing.T) {
	for font, want := range map[string]bool{"Symbol": true, "Wingdings": false} {
		got, _ := prepareNumbering([]byte("<w:lvlText w:val=\"\uF0A0\"/>" + `<w:lvlJc w:val="left"/><w:rPr><w:rFonts w:ascii="` + font + `"/>`))
		if strings.Contains(string(got), "☐") != want {
			t.Errorf("in %s: got %s", font, got)
		}
	}
}

func TestPivotCache(t *testing.T) {
	for attribute, detached := range map[string]bool{``: true, `refreshOnLoad="0"`: true, `refreshOnLoad="1"`: false} {
		if _, got := preparePivotCache([]byte(`<pivotCacheDefinition ` + attribute + `><cacheSource type="worksheet">`)); got != detached {
			t.Errorf("with %q: detached is %t", attribute, got)
		}
	}
}

func TestFileNameInDoc(t *testing.T) {
	doc := func(kind byte) []byte {
		table := append(make([]byte, 4*4), fieldBegin, kind, fieldSeparator, 0xFF, 0x15, 0x80)
		fib := make([]byte, 512)
		fib[fibHeaderFields+4] = byte(len(table))
		return compoundtest.Write(compoundtest.File{Name: "WordDocument", Data: fib}, compoundtest.File{Name: "0Table", Data: table})
	}
	const pageField = 0x21
	for kind, want := range map[byte][]byte{fileNameField: doc(quoteField), pageField: nil} {
		var got bytes.Buffer
		in := bytes.NewReader(doc(kind))
		if ok := prepare(t.Context(), &got, io.NewSectionReader(in, 0, in.Size())); ok != (want != nil) || !bytes.Equal(got.Bytes(), want) {
			t.Errorf("field type %#x: wrong copy of %d bytes, used: %t", kind, got.Len(), ok)
		}
	}
}

func TestModernizePictures(t *testing.T) {
	picture := func(style, crop string) string {
		return `<w:pict><v:shape id="a" style="width:2in;height:10pt` + style + `"><v:imagedata r:id="rId7"` + crop + `/><o:signatureline/></v:shape></w:pict>`
	}
	const floating = `<wp:anchor />`
	got := modernizePictures([]byte(floating + picture("", ` croptop="16384f"`)))
	if !bytes.Contains(got, []byte(`cx="1828800" cy="127000"`)) ||
		!bytes.Contains(got, []byte(`r:embed="rId7"/><srcRect t="25000"`)) {
		t.Errorf("a signature line became %s", got)
	}
	if got, _ := prepareWord([]byte(`<w:rPr><w:vanish/></w:rPr>` + picture("", ""))); bytes.Contains(got, []byte("rId7")) {
		t.Errorf("a hidden picture became %s", got)
	}
	for _, part := range []string{picture("", ""), floating + picture(";visibility:hidden", "")} {
		if got := string(modernizePictures([]byte(part))); got != part {
			t.Errorf("%s became %s", part, got)
		}
	}
}

func TestPrepareWord(t *testing.T) {
	control := func(properties, content string) string {
		return "<w:sdt><w:sdtPr>" + properties + "</w:sdtPr><w:sdtContent>" + content + "</w:sdtContent></w:sdt>"
	}
	const bound, section = `<w:dataBinding w:xpath="a"/>`, `<w:pgSz w:w="12240"/><w:pgMar w:left="1440"/>`
	const empty = "<w:sdt><w:sdtContent/></w:sdt>"
	for _, c := range [][2]string{
		{control("<w:text/>", "1<w:br/>5"), "1<w:br/>5"},
		{`<w:shd w:val="clear" w:fill="FF0000"/></w:tcPr>a</w:tc><w:shd w:val="clear" w:fill="FF0000"/></w:tcPr><w:color w:val="FF0000"/></w:tc>`,
			`<w:shd w:val="clear" w:fill="FF9696"/></w:tcPr>a</w:tc><w:shd w:val="clear" w:fill="FF0000"/></w:tcPr><w:color w:val="FF0000"/></w:tc>`},
		{control(bound, "1<w:br/>5"), "1<w:br/>5"},
		{control("", "a"+control(bound, "b")+empty+control("", "c")), "a" + control(bound, "b") + empty + "c"},
		{`<w:tab w:val="right" w:pos="12000"/><w:tab w:val="right" w:pos="9900"/>` + section, `<w:tab w:val="right" w:pos="9360"/><w:tab w:val="right" w:pos="9900"/>` + section},
		{`a<w:drawing><wp:docPr id="1" hidden="1"/><w:drawing>b</w:drawing></w:drawing><w:drawing>c</w:drawing>`, `a<w:drawing>c</w:drawing>`},
		{`<w:sym w:font="Webdings" w:char="F061"/>`, `<w:sym w:font="OpenSymbol" w:char="2713"/>`},
	} {
		if got, changed := prepareWord([]byte(c[0])); string(got) != c[1] || !changed {
			t.Errorf("%s: got %s, %t", c[0], got, changed)
		}
	}
}

func TestDropFormulas(t *testing.T) {
	const sum = `<c><f t="shared" si="1">A1</f><v>7</v></c>`
	for sheet, want := range map[string]string{
		sum + `<c><f t="shared" si="1"/><v>0</v></c><c t="str"><f>""</f><v/></c>`: `<c><v>7</v></c><c><v>0</v></c><c t="str"><v/></c>`,
		sum + `<c><f t="shared" si="1"/></c>`:                                     "",
		sum + `<c><f>A1</f><v></v></c>`:                                           "",
		`<c><f>A1</f><v>0</v></c>`:                                                "",
	} {
		if got := string(dropFormulas([]byte(sheet))); got != cmp.Or(want, sheet) {
			t.Errorf("%s: got %s", sheet, got)
		}
	}
}

func TestKeepODFValues(t *testing.T) {
	const today, stored = ` table:formula="of:=TODAY()"`, ` office:value-type="date" office:date-value="2024-12-31"`
	got, _ := keepODFValues([]byte(`<s number:automatic-order="true"/><c` + today + stored + `/><c` + today + `/>`))
	if want := `<s/><c` + stored + `/><c` + today + `/>`; string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestInlineLongTables(t *testing.T) {
	for _, c := range []struct {
		y, width string
		rows     int
		floats   bool
	}{{"1", "9000", 30, false}, {"1", "9000", 3, true}, {"1", "4000", 30, true}, {"700", "9000", 30, true}} {
		rest := `</w:tblPr><w:tblGrid><w:gridCol w:w="` + c.width + `"/></w:tblGrid>` + strings.Repeat("<w:tr></w:tr>", c.rows) + "</w:tbl>"
		got, _ := prepareWord([]byte(`<w:tbl><w:tblPr><w:tblpPr w:tblpY="` + c.y + `"/>` + rest))
		if strings.Contains(string(got), "tblpPr") != c.floats || !strings.HasSuffix(string(got), rest) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestSlicerNotice(t *testing.T) {
	const (
		control = `<mc:Choice><sle:slicer xmlns:sle="http://schemas.microsoft.com/office/drawing/2010/slicer" name="Month"/></a:graphicData></a:graphic></xdr:graphicFrame></mc:Choice>`
		other   = `<mc:Choice><xdr:sp/></mc:Choice><mc:Fallback>An equation</mc:Fallback>`
	)
	got, changed := editorOf(t.Context(), "xl/drawings/drawing1.xml", false)([]byte(control + `<mc:Fallback xmlns="">This shape represents a slicer.</mc:Fallback>` + other))
	if string(got) != control+other || !changed {
		t.Errorf("got %s, %v; want only the slicer's notice removed", got, changed)
	}
}
