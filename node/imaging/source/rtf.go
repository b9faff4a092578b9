package source

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

var (
	// rtfSymbolFont matches an entry of the font table, and captures its number and name.
	rtfSymbolFont = regexp.MustCompile(`\\f(\d+)(?:\s*\\\w+|\s*\{[^{}]*\})*\s*((?i:Symbol|Wingdings(?: [23])?|Webdings|Marlett))\s*[;{]`)
	// rtfControl matches a control word or symbol. It captures a word and its parameter, or a byte's code.
	rtfControl = regexp.MustCompile(`^\\(?:([a-zA-Z]+)(-?\d*) ?|'([[:xdigit:]]{2})|[\x00-\x7F]?)`)
	// rtfField matches the beginning of a field's instruction, and captures its type.
	rtfField = regexp.MustCompile(`\\fldinst(?:[\s{}]|\\[a-z]+-?\d*)*[\s{]([A-Za-z]+)`)
	// oldListItem matches the label of an old-style list's item. It captures the label's text, and the indents that
	// follow the first label. WordPad mixes such lists with new-style ones, whose numbers LibreOffice would continue in them.
	oldListItem = regexp.MustCompile(`\{\\pntext ?([^{}]*)\}(?:\{\\\*\\pn(?:[^{}]|\{[^{}]*\})*\}(\s*(?:\\[a-z]+-?\d*)*\\li\d+ ?)?)?`)
	// rtfShape matches the beginning of a drawing or text box, and rtfHidden the property that hides it.
	rtfShape, rtfHidden = regexp.MustCompile(`\{\\shp\b`), regexp.MustCompile(`\\sn fHidden\}\s*\{\\sv 1\}`)
	// rtfData lists the destinations without running text, apart from those that begin with \*.
	rtfData = strings.Fields(`fonttbl colortbl stylesheet info pict listtext pntext pntxtb pntxta fldinst`)
)

// prepareRTF is like prepare for an RTF file.
func prepareRTF(dst io.Writer, document *io.SectionReader) bool {
	if document.Size() > maxPrepared {
		return false
	}
	file := make([]byte, document.Size())
	if n, _ := document.ReadAt(file, 0); n < len(file) {
		return false
	}
	frozen, edited := freezeRTF(file), dropHiddenShapes(file)
	switch {
	case bytes.Contains(file, []byte(`\generator Riched`)) && bytes.Contains(file, []byte(`\listtable`)):
		edited = oldListItem.ReplaceAll(edited, []byte("$2{$1}"))
	case bytes.Contains(file, []byte(`\cocoartf`)): // LibreOffice ignores the line separator of macOS
		edited = bytes.ReplaceAll(edited, []byte(`\u8232 `), []byte(`\line `))
	}
	if translated := translateRTFSymbols(edited); translated != nil {
		edited = translated
	}
	if !frozen && bytes.Equal(edited, file) {
		return false
	}
	_, err := dst.Write(edited)
	return err == nil
}

// freezeRTF is like freeze for an RTF file.
func freezeRTF(file []byte) (changed bool) {
	for _, m := range rtfField.FindAllSubmatch(file, -1) {
		if slices.Contains(storedFields, strings.ToUpper(string(m[1]))) {
			m[1][0], changed = 'Z', true
		}
	}
	return changed
}

// rtfFontTable returns the entries of a file's font table.
func rtfFontTable(file []byte) []byte {
	_, table, _ := bytes.Cut(file, []byte(`\fonttbl`))
	return restOfGroup(table)
}

// restOfGroup returns b up to the brace that closes an open group, or nil if there is none.
func restOfGroup(b []byte) []byte {
	for i, depth := 0, 0; i < len(b); i++ {
		switch c := b[i]; {
		case c == '\\':
			i++
		case c == '{':
			depth++
		case c == '}' && depth == 0:
			return b[:i]
		case c == '}':
			depth--
		}
	}
	return nil
}

// dropHiddenShapes is like dropHiddenDrawings for an RTF file. It keeps shapes with binary data, whose braces mean nothing.
func dropHiddenShapes(file []byte) (kept []byte) {
	for at := rtfShape.FindIndex(file); at != nil; at = rtfShape.FindIndex(file) {
		start := at[0] + 1
		shape := restOfGroup(file[start:])
		if shape == nil {
			break
		}
		kept, file = append(kept, file[:start]...), file[start+len(shape):]
		if properties, _, _ := bytes.Cut(shape, []byte(`\shptxt`)); !rtfHidden.Match(properties) || bytes.Contains(shape, []byte(`\bin`)) {
			kept = append(kept, shape...)
		}
	}
	return append(kept, file...)
}

// rtfGroup is the state within a pair of braces.
type rtfGroup struct {
	font     string // its number
	fallback int    // characters after each \u
	data     bool
}

// translateRTFSymbols replaces the characters of symbol fonts with Unicode, or returns nil if there are
// none. LibreOffice would leave out the µ of µg, and draw ticked and empty boxes alike.
func translateRTFSymbols(file []byte) (edited []byte) {
	const maxDepth = 1000
	fonts := map[string]map[rune]rune{}
	for _, m := range rtfSymbolFont.FindAllSubmatch(rtfFontTable(file), -1) {
		fonts[string(m[1])] = htmltext.SymbolFonts[strings.ToLower(string(m[2]))]
	}
	groups := []rtfGroup{{fallback: 1}}
	textFont, copied, skip, replaced := "0", 0, 0, false
	for at, end := 0, 1; at < len(file) && len(fonts) > 0 && len(groups) < maxDepth && len(edited) < maxPrepared; at, end = end, end+1 {
		g := &groups[len(groups)-1]
		char, word, parameter := rune(file[at]), "", ""
		switch char {
		case '{':
			groups, skip = append(groups, *g), 0
			continue
		case '}':
			groups, skip = groups[:max(1, len(groups)-1)], 0
			continue
		case '\r', '\n':
			continue
		case '\\':
			m := rtfControl.FindSubmatch(file[at:min(len(file), at+64)])
			code, _ := strconv.ParseUint(string(m[3]), 16, 8) // 0 if absent
			end, char, word, parameter = at+len(m[0]), rune(code), string(m[1]), string(m[2])
			g.data = g.data || bytes.Equal(m[0], []byte(`\*`)) || slices.Contains(rtfData, word)
		}
		value := 0
		if parameter != "" {
			value, _ = strconv.Atoi(parameter) // 0 if malformed
		}
		switch word {
		case "":
		case "u":
			char, skip = rune(uint16(value)), 0
		case "uc":
			g.fallback = value
		case "f", "plain":
			g.font = parameter
		case "deff":
			textFont = parameter
		case "shptxt", "footnote":
			g.data = false
		case "bin":
			end += min(max(value, 0), len(file))
		}
		if char == 0 || g.data {
			continue
		}
		if skip > 0 {
			if skip--; replaced {
				edited, copied = append(edited, file[copied:at]...), end
			}
			continue
		}
		var sign rune
		if sign, replaced = fonts[g.font][char]; replaced {
			edited, copied = append(edited, file[copied:at]...), end
			edited = fmt.Appendf(edited, `{\f%s\uc0 %s}`, textFont, rtfUnicode(sign))
		}
		if word == "u" {
			skip = g.fallback
		}
	}
	if edited == nil {
		return nil
	}
	return append(edited, file[copied:]...)
}

// rtfUnicode returns the control words for r.
func rtfUnicode(r rune) (words string) {
	for _, unit := range utf16.AppendRune(nil, r) {
		words += fmt.Sprintf(`\u%d `, int16(unit))
	}
	return words
}
