package mail

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"
)

// TestDecompressRTF checks decompression, including overlapping back-references.
func TestDecompressRTF(t *testing.T) {
	plain := binary.LittleEndian.AppendUint32(nil, 20)
	plain = append(binary.LittleEndian.AppendUint32(plain, 5), "MELA\x00\x00\x00\x00{abc}more"...)
	for name, c := range map[string]struct{ in, want string }{
		"example":    {packed, "{\\rtf1\\ansi\\ansicpg1252\\pard hello world}\r\n"},
		"not packed": {string(plain), "{abc}"},
		"no end":     {packed[:len(packed)-2], "{\\rtf1\\ansi\\ansicpg1252\\pard hello world}\r\n"},
		"nothing":    {"", ""},
		"cut off":    {packed[:30], ""},
		"no packet":  {"short", ""},
		"other kind": {strings.Repeat("?", 30), ""},
	} {
		got, err := decompressRTF([]byte(c.in))
		if string(got) != c.want || (err != nil) != (c.want == "" && c.in != "") {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}

func textOfRTF(b []byte) string {
	page, _ := htmlOfRTF(b)
	return newReader(time.UTC).renderHTML(page)
}

func TestTextOfRTF(t *testing.T) {
	for name, c := range map[string]struct{ in, want string }{
		"letters":            {`{\rtf1\ansi\ansicpg1252{\fonttbl{\f0\fnil Arial;}}\pard M\'fcller\par 5\'80 \{a\}\~b}`, "Müller\n5€ {a} b"},
		"another code":       {`{\rtf1\ansi{\fonttbl{\f0 A;}{\f1\fcharset204 B;}}\f0 a {\f1\'c0\'c1} b}`, "a АБ b"},
		"Unicode":            {`{\rtf1\uc1 \u8364?x\u-10179?\u-8704?{\uc0\u1488 y}}`, "€x😀אy"},
		"nothing unseen":     {`{\rtf1{\*\generator X;}{\info{\author Y}}{\pict\bin3 {}}}z}ok`, "[image not included] zok"},
		"list of a web page": {`{\rtf1\fromhtml1 {\*\htmltag64 <li>}{\pntext *\tab}One}`, "- One"},
		"of a web page":      {`{\rtf1\fromhtml1 {\*\htmltag64 <p>}\htmlrtf \par \b \htmlrtf0 One{\*\htmltag84 &nbsp;}two{\*\htmltag72 </p>}{\*\mhtmltag72 x}}`, "One\u00a0two"},
		"damaged":            {`{\rtf1 a}}}\'4`, "a"},
		"ends in a slash":    {`a\`, "a"},
		"meaning":            {`{\rtf1 10{\super 6} {\strike no}{\v secret} a<b}`, "10^6 [struck out: no] a<b"},
		"redaction":          {`{\rtf1{\colortbl ;\red0\green0\blue0;\red255\green255\blue0;}a \highlight1 b\cf2 c\cf0\highlight2  d}`, "a [blacked\u00a0out] c d"},
		"symbol font":        {`{\rtf1{\fonttbl{\f0 A;}{\f1\fcharset2{\*\panose 05}Symbol;}}\f0 5 {\f1 m}g}`, "5 μg"},
		"table":              {`{\rtf1\trowd\pard\intbl a\cell b\cell\row\pard\intbl\cell 1\cell\row\pard end}`, "a | b\n  | 1\n\nend"},
	} {
		if got := textOfRTF([]byte(c.in)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestRedactedVersions checks that a plain version does not reveal text that the rich one
// blacks out.
func TestRedactedVersions(t *testing.T) {
	plain := body{text: "Seen: Jan Berg of 4 Mill Lane, born 3 May 1961"}
	rich := body{html: "Seen: <span style='background:black'>Jan Berg of 4 Mill Lane, born 3 May 1961</span>", repeats: true}
	for _, alternatives := range []bool{true, false} {
		got := newReader(time.UTC).render(body{parts: []body{plain, rich}, alternatives: alternatives})
		if got != "Seen: [blacked\u00a0out]" {
			t.Errorf("alternatives %v: %q", alternatives, got)
		}
	}
}

func FuzzRTF(f *testing.F) {
	f.Add([]byte(packed))
	f.Add([]byte(`{\rtf1\fromhtml1 {\*\htmltag64 <p>}\u8364?\'fc}`))
	f.Fuzz(func(_ *testing.T, b []byte) {
		textOfRTF(b)
		if text, err := decompressRTF(b); err == nil {
			textOfRTF(text)
		}
	})
}
