package source

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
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

func TestListMarkup(t *testing.T) {
	letter := strings.Repeat("<p>Please adjust the dose.</p>", 20)
	item := func(kind inventory.Kind, name string) []inventory.Item {
		return []inventory.Item{{Kind: kind, Name: name}}
	}
	for _, c := range []struct {
		by      *program
		text    string
		want    []inventory.Item
		outside int
	}{
		{libreOffice, `<p>Größe μ<input type="hidden" value="a"><input type=submit><!-- &#x1E4D0; <img src=a.png> -->`, nil, 0},
		{libreOffice, `<input type=checkbox checked>`, item(inventory.BrowserOnly, "input"), 0},
		{libreOffice, `<style>b::before{content:"-"} i{justify-content:"";content:""}</style>`, item(inventory.BrowserOnly, "content"), 0},
		{librsvg, `<svg><foreignObject x="1">a</foreignObject></svg>`, item(inventory.BrowserOnly, "foreignObject"), 0},
		{chromium, `<input type=checkbox checked><script>window.print()</script><p>a.innerHTML = 1`, nil, 0},
		{chromium, `<script>if (a < b) total.textContent = 5</script>`, item(inventory.BrowserOnly, "script"), 0},
		{chromium, `<a onclick="add()"><script>function add() { if (a) {} b.innerHTML = 1 }</script>`, nil, 0},
		{chromium, `<a onclick="add()"><script>function add() { b.innerHTML = 1 } add()</script>`, item(inventory.BrowserOnly, "script"), 0},
		{chromium, `<script>f.addEventListener('submit', e => { b.innerHTML = 1 })</script>`, nil, 0},
		{chromium, `<script>a.addEventListener('click', e => { b.innerHTML = 1 }); a.click()</script>`, item(inventory.BrowserOnly, "script"), 0},
		{chromium, `<script>a.addEventListener('click', e => { f("{") }); b.innerHTML = 1</script>}`, item(inventory.BrowserOnly, "script"), 0},
		{chromium, `<img src=welcome-hero.jpg><img src=atheroma.jpg>`, item(inventory.Decoration, "welcome-hero.jpg"), 1},
		{chromium, `<a onclick="add()"><script>var add = function() { b.html("1") }; a.on("click", function(e) { b.text(2) })</script>`, nil, 0},
		{chromium, letter + `<ul class=menu><li><a href=x><img src=a.png></a><li><img src=soup.png>`, item(inventory.Decoration, "a.png"), 1},
		{chromium, `<iframe src=a.html>`, item(inventory.BrowserOnly, "iframe"), 0},
		{chromium, `<img src="data:image/png;base64,AA"><image href="#b"/><IMG src=a.png alt="Our logo">`, item(inventory.Decoration, "a.png"), 0},
		{chromium, `<img src=a.png width=24><img src=x-ray.png width=240><image xlink:href='b'/>`, item(inventory.Decoration, "a.png"), 2},
		{chromium, `<style>img{width:280px}</style><img src=a.png>` + letter, item(inventory.Decoration, "a.png"), 0},
		{chromium, `Annual report<img src=a.png alt="" width=133 height=123>` + letter, item(inventory.Decoration, "a.png"), 0},
		{chromium, letter + `<div class=site-logo><a href=x><img src=a.png>`, item(inventory.Decoration, "a.png"), 0},
		{chromium, letter + `<a href="https://example.org/"><img src=a.png></a><a href=scan.png><img src=b.png>`, item(inventory.Decoration, "a.png"), 1},
		{chromium, `<img src=a.png width=520 height=110><img src=b.png>Values:<img src=c.png alt="" width=280>` + letter, nil, 3},
		{chromium, letter + `Signed: <img src=a.png alt="" width=120 height=60>`, nil, 1},
		{chromium, `<img src=a.png width=200>` + letter + `<img src=a.png>`, nil, 2},
		{chromium, `<img src=a.png width=200>Left hand`, nil, 1},
	} {
		if got, outside := (markup{text: c.text}).list(c.by); !slices.Equal(got, c.want) || outside != c.outside {
			t.Errorf("%s: got %v and %d images, want %v and %d", c.text, got, outside, c.want, c.outside)
		}
	}
}

func FuzzWithoutHandlers(f *testing.F) {
	f.Add(`<a onclick="f()"><script>function f() { a.addEventListener('click', e => {}) }</script>`)
	f.Fuzz(func(t *testing.T, page string) {
		if got := withoutHandlers(page); strings.Count(got, "</script") != strings.Count(page, "</script") {
			t.Errorf("a script has lost its end: %q", got)
		}
	})
}
