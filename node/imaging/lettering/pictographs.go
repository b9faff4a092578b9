package lettering

import (
	"cmp"
	"strings"
	"unicode"

	"golang.org/x/image/font/sfnt"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/unicode/runenames"
)

// ReplacePictographs replaces the emoji and other symbols in text that no font has. A smiling face
// becomes ☺, which is built in, and any other symbol its Unicode name, as in "[cross mark]".
func (f *Fonts) ReplacePictographs(text string) string {
	var b strings.Builder
	var buf sfnt.Buffer
	for _, r := range text {
		switch {
		case r >= 0x1F3FB && r <= 0x1F3FF, r == 0x20E3, r == 0xFFFC: // skin tones, the frame of a key, the place of an attachment
		case r >= 0x1F1E6 && r <= 0x1F1FF: // a flag is a country code in these letters
			b.WriteRune('A' + r - 0x1F1E6)
		case r == 0xF04A: // Outlook's smiley, from Wingdings. Other private-use characters may be letters, such as µ
			b.WriteRune('☺')
		case r == 0xF0B7: // Word's bullet, from Symbol
			b.WriteRune('•')
		case !isPictograph(r) && !isStyledLetter(r) || f.has(&buf, r):
			b.WriteRune(r)
		case isStyledLetter(r):
			b.WriteString(norm.NFKC.String(string(r)))
		default:
			name := strings.ToLower(cmp.Or(runenames.Name(r), "emoji"))
			if strings.Contains(name, "smiling face") || strings.HasPrefix(name, "grinning face") {
				b.WriteRune('☺')
			} else {
				b.WriteString("[" + name + "]")
			}
		}
	}
	return b.String()
}

func (f *Fonts) has(buf *sfnt.Buffer, r rune) bool {
	_, _, err := f.face(buf, r, false)
	return err == nil
}

// isPictograph includes the emoji of other categories, and the code points reserved for future ones.
func isPictograph(r rune) bool {
	return unicode.Is(unicode.So, r) && r != unicode.ReplacementChar || r >= 0x1F000 && r <= 0x1FAFF || strings.ContainsRune("‼⁉ℹ↔⤴⤵◻◼◽◾〰〽", r)
}

// isStyledLetter reports whether r is one of the mathematical letters that serve as bold or italic
// type in plain text.
func isStyledLetter(r rune) bool { return r >= 0x1D400 && r <= 0x1D7FF }
