package mail

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
)

// charsets maps RTF \fcharset values to character encodings.
var charsets = map[int]string{
	128: "shift_jis", 129: "euc-kr", 134: "gbk", 136: "big5", 161: "windows-1253", 162: "windows-1254", 163: "windows-1258",
	177: "windows-1255", 178: "windows-1256", 186: "windows-1257", 204: "windows-1251", 222: "windows-874", 238: "windows-1250",
}

// hiddenGroups are the RTF destinations that contain no body text.
var hiddenGroups = []string{"fonttbl", "colortbl", "stylesheet", "info", "pict", "object", "header", "footer", "listtable", "xmlnstbl", "themedata"}

// controlChars maps RTF control words to the characters that they stand for.
var controlChars = map[string]string{
	"par": "\n", "line": "\n", "page": "\n", "sect": "\n", "tab": "\t", "nestcell": " | ", "nestrow": "\n", "emdash": "—", "endash": "–",
	"lquote": "‘", "rquote": "’", "ldblquote": "“", "rdblquote": "”", "bullet": "•", "emspace": " ", "enspace": " ",
}

// maxGroupDepth limits the nesting of groups. Real documents use a few levels.
const maxGroupDepth = 1000

// group is the state that is scoped to a pair of braces.
type group struct {
	ignored       bool
	inFontTable   bool
	inColourTable bool
	font          int
	fallbackLen   int // \uc: fallback bytes after each \u character
	format
}

// format is the formatting that affects the meaning of text.
type format struct {
	script  string // "sup", "sub" or ""
	struck  bool
	hidden  bool
	inTable bool

	ink, fill int // indexes into the colour table; 0 is the default
}

// rtf is an RTF parser.
type rtf struct {
	group
	outer   []group
	fonts   map[int]int    // \fcharset by font number
	charset string         // default character encoding
	skip    int            // fallback bytes left to skip
	pending []byte         // pending bytes in the font's encoding
	units   []uint16       // pending UTF-16 code units
	isHTML  bool           // the RTF encapsulates HTML
	rtfOnly bool           // within \htmlrtf, which only non-HTML readers use
	names   map[int]string // of the symbol fonts
	table   bool           // a table element is open in text
	open    string         // the end tags of the formatting elements that are open in text
	active  string         // their start tags
	text    strings.Builder

	defaultFont int
	colours     map[int][3]uint8 // the colour table; an entry without values is the default colour
	nextColour  int
}

// htmlOfRTF converts RTF to HTML, or extracts the HTML that it encapsulates (MS-OXRTFEX).
func htmlOfRTF(b []byte) (string, error) {
	r := rtf{group: group{fallbackLen: 1}, fonts: map[int]int{}, names: map[int]string{}, colours: map[int][3]uint8{}, charset: "windows-1252"}
	for len(b) > 0 {
		switch c := b[0]; c {
		case '{':
			r.flush()
			r.outer = append(r.outer, r.group)
			if b = b[1:]; len(r.outer) > maxGroupDepth {
				return "", ErrLimit
			}
		case '}':
			r.flush()
			if n := len(r.outer); n > 0 {
				r.group, r.outer = r.outer[n-1], r.outer[:n-1]
			}
			r.skip, b = 0, b[1:]
		case '\\':
			b = r.controlWord(b[1:])
		case '\r', '\n':
			b = b[1:]
		default:
			r.addByte(c)
			b = b[1:]
		}
	}
	r.flush()
	if r.isHTML || r.text.Len() == 0 {
		return r.text.String(), nil
	}
	return `<body style="white-space:pre-wrap">` + r.text.String(), nil
}

// addByte buffers one byte of text. It drops the substitute bytes that RTF puts after a \u
// (Unicode) escape.
func (r *rtf) addByte(c byte) {
	if r.skip > 0 {
		r.skip--
		return
	}
	r.flushUnicode()
	r.pending = append(r.pending, c)
}

func (r *rtf) flush() {
	r.flushUnicode()
	if len(r.pending) > 0 {
		code := r.charset
		if known := charsets[r.fonts[r.font]]; known != "" {
			code = known
		}
		r.add(decodeCharset(r.pending, code))
		r.pending = r.pending[:0]
	}
}

func (r *rtf) flushUnicode() {
	if len(r.units) > 0 {
		r.add(string(utf16.Decode(r.units)))
		r.units = r.units[:0]
	}
}

func (r *rtf) add(s string) {
	switch {
	case r.ignored, r.rtfOnly, s == "":
	case r.isHTML:
		r.text.WriteString(s)
	case !r.hidden:
		r.enterTable(r.inTable)
		start, end := "", ""
		if r.fonts[r.font] == symbolCharset {
			start, end = `<font face="`+r.symbolFont()+`">`, "</font>"
		}
		// Without a highlighter the background is not known: cells and paragraphs have shading too.
		if fill := r.css("background", r.fill); fill != "" {
			start, end = start+`<span style="`+fill+r.css("color", r.ink)+`">`, "</span>"+end
		}
		if r.struck {
			start, end = start+"<s>", "</s>"+end
		}
		if r.script != "" && s != "\n" {
			start, end = start+"<"+r.script+">", "</"+r.script+">"+end
		}
		if start != r.active {
			r.markup(start)
			r.active, r.open = start, end
		}
		r.text.WriteString(html.EscapeString(s))
	}
	if r.inColourTable {
		r.nextColour += strings.Count(s, ";")
	}
	if r.inFontTable && r.fonts[r.font] == symbolCharset && len(r.names[r.font]) < 40 {
		r.names[r.font] += s
	}
}

// maxColours is the number of entries of the colour table that are read.
const maxColours = 1000

// css returns a CSS declaration that sets property to the colour at index in the RTF colour
// table.
func (r *rtf) css(property string, index int) string {
	c, ok := r.colours[index]
	if !ok || index == 0 {
		return ""
	}
	return fmt.Sprintf("%s:#%x;", property, c)
}

// symbolCharset is the \fcharset of symbol fonts.
const symbolCharset = 2

// symbolFont returns the name of the current font, escaped for an attribute.
func (r *rtf) symbolFont() string {
	name, _, _ := strings.Cut(r.names[r.font], ";")
	return html.EscapeString(name[:min(len(name), 40)])
}

// markup closes the open HTML formatting elements, then writes the given HTML tags.
func (r *rtf) markup(tags string) {
	if !r.ignored && !r.isHTML {
		r.text.WriteString(r.open + tags)
		r.active, r.open = "", ""
	}
}

// enterTable opens an HTML table if inTable is set, and otherwise closes any open one.
func (r *rtf) enterTable(inTable bool) {
	if inTable == r.table || r.ignored {
		return
	}
	if r.table = inTable; inTable {
		r.markup("<table><tr><td>")
	} else {
		r.markup("</table>")
	}
}

// controlWord parses the control word or symbol after a backslash and returns the remaining
// input.
func (r *rtf) controlWord(b []byte) []byte {
	if len(b) == 0 {
		return nil
	}
	n := 0
	for n < len(b) && (b[n]|0x20 >= 'a' && b[n]|0x20 <= 'z') {
		n++
	}
	if n == 0 {
		return r.controlSymbol(b)
	}
	name := string(b[:n])
	b = b[n:]
	n = 0
	for n < len(b) && (b[n] >= '0' && b[n] <= '9' || n == 0 && b[n] == '-') {
		n++
	}
	value, err := strconv.Atoi(string(b[:n]))
	if b = b[n:]; len(b) > 0 && b[0] == ' ' {
		b = b[1:]
	}
	if name == "bin" && value > 0 {
		return b[min(value, len(b)):]
	}
	if name == "u" {
		if len(r.pending) > 0 {
			r.flush()
		}
		r.units, r.skip = append(r.units, uint16(value)), r.fallbackLen
		return b
	}
	r.flush()
	r.apply(name, value, err == nil)
	return b
}

func (r *rtf) controlSymbol(b []byte) []byte {
	switch b[0] {
	case '\'':
		if len(b) < 3 {
			return nil
		}
		if v, err := strconv.ParseUint(string(b[1:3]), 16, 8); err == nil {
			r.addByte(byte(v))
		}
		return b[3:]
	case '*':
		r.flush()
		r.inFontTable = false
		r.ignored = r.ignored || !r.isHTML || !bytes.HasPrefix(b[1:], []byte(`\htmltag`))
	case '~':
		r.addByte(' ')
	case '_':
		r.addByte('-')
	case '\\', '{', '}':
		r.addByte(b[0])
	case '\r', '\n':
		r.flush()
		r.add("\n")
	}
	return b[1:]
}

func (r *rtf) apply(name string, value int, hasValue bool) {
	switch name {
	case "f":
		r.font = value
	case "deff":
		r.font, r.defaultFont = value, value
	case "fcharset":
		r.fonts[r.font] = value
	case "ansicpg":
		r.charset = cmp.Or(charsetOf(value), r.charset)
	case "uc":
		r.fallbackLen = value
	case "fromhtml":
		r.isHTML = true
	case "htmlrtf":
		r.rtfOnly = !hasValue || value != 0
	case "super", "sub":
		r.script = name[:3]
	case "nosupersub":
		r.script = ""
	case "up", "dn":
		if r.script = ""; !hasValue || value > 0 {
			r.script = map[string]string{"up": "sup", "dn": "sub"}[name]
		}
	case "strike", "striked", "deleted":
		r.struck = !hasValue || value != 0
	case "v":
		r.hidden = !hasValue || value != 0
	case "red", "green", "blue":
		if c := r.colours[r.nextColour]; r.inColourTable && r.nextColour < maxColours {
			c[strings.IndexByte("rgb", name[0])] = uint8(value)
			r.colours[r.nextColour] = c
		}
	case "cf":
		r.ink = value
	case "highlight", "chcbpat", "cb":
		r.fill = value
	case "plain":
		r.format, r.font = format{inTable: r.inTable}, r.defaultFont
	case "pard", "intbl":
		r.inTable = name == "intbl"
	case "cell":
		r.enterTable(true)
		r.markup("<td>")
	case "row":
		r.markup("<tr><td>")
	default:
		if name == "pict" || name == "object" {
			r.markup("<img>") // reported as missing
		}
		r.inFontTable = r.inFontTable || name == "fonttbl"
		r.inColourTable = r.inColourTable || name == "colortbl"
		r.ignored = r.ignored || slices.Contains(hiddenGroups, name) || name == "pntext" && r.isHTML // the HTML has its own bullets
		r.add(controlChars[name])
	}
}
