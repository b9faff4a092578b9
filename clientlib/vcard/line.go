package vcard

import (
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Input limits.
const (
	MaxFile   = 256 << 20 // bytes
	MaxLine   = 16 << 20  // bytes of an unfolded line, which may hold a photo
	maxParams = 64        // per property
)

// property is one content line: [group.]name[;params]:value. The value is still escaped,
// unless it was quoted-printable, which is decoded.
type property struct {
	line   int // line number in the file
	group  string
	name   string // upper case
	params []param
	value  string
	plain  bool // value is not escaped

	labelled bool // a TEL that has consumed its group's label
}

type param struct{ name, value string } // name is upper case; a bare value is a TYPE

func (p *property) is(name, value string) bool {
	return p.name == name && strings.EqualFold(strings.TrimSpace(p.value), value)
}

func (p *property) has(name, word string) bool {
	return slices.ContainsFunc(p.params, func(q param) bool { return q.name == name && strings.EqualFold(q.value, word) })
}

func (p *property) param(name string) string {
	for _, q := range p.params {
		if q.name == name {
			return q.value
		}
	}
	return ""
}

// endCard is the last line of a card.
const endCard = "END:VCARD"

func endsCard(line string) bool {
	return len(line) >= len(endCard) && strings.EqualFold(line[:len(endCard)], endCard)
}

// unfold calls yield for each logical line. It joins lines that start with white space or
// follow a quoted-printable soft line break. Where files were concatenated, it drops the byte
// order mark and supplies a missing line break after END:VCARD.
func unfold(s string, yield func(number int, line string) error) error {
	var b strings.Builder
	at, number, soft := 0, 0, false
	flush := func() error {
		defer b.Reset()
		if b.Len() == 0 {
			return nil
		}
		line := b.String()
		if endsCard(line) {
			if err := yield(at, endCard); err != nil {
				return err
			}
			line = line[len(endCard):]
		}
		return yield(at, strings.TrimPrefix(line, "\ufeff"))
	}
	for raw := range strings.SplitSeq(strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(s), "\n") {
		number++
		switch {
		case soft && !endsCard(raw):
		case b.Len() > 0 && raw != "" && (raw[0] == ' ' || raw[0] == '\t'):
			raw = raw[1:]
		default:
			if err := flush(); err != nil {
				return err
			}
			at = number
		}
		if b.Len()+len(raw) > MaxLine {
			return fax.Errorf(fax.TooLarge, "line %d is longer than %d bytes", at, MaxLine)
		}
		b.WriteString(raw)
		if soft = strings.HasSuffix(raw, "=") && isQuoted(b.String()); soft {
			b.WriteString("\n")
		}
	}
	return flush()
}

func isQuoted(line string) bool {
	head, _, _ := strings.Cut(line, ":")
	return strings.Contains(strings.ToUpper(head), "QUOTED-PRINTABLE")
}

func parse(number int, line string) (p property, err error) {
	p.line = number
	head, value, ok := cutValue(line)
	if !ok {
		return p, fax.Errorf(fax.Invalid, "line %d: %.60q is not NAME:VALUE", number, line)
	}
	words := splitOutside(head, ';')
	name := strings.ToUpper(strings.TrimSpace(words[0]))
	if group, rest, dotted := strings.Cut(name, "."); dotted {
		p.group, name = group, rest
	}
	if name == "" || strings.Trim(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_") != "" {
		return p, fax.Errorf(fax.Invalid, "line %d: %.60q is not a valid property name", number, name)
	}
	if len(words) > maxParams {
		return p, fax.Errorf(fax.TooLarge, "line %d has more than %d parameters", number, maxParams)
	}
	p.name, p.value = name, value
	for _, w := range words[1:] {
		if label, ok := customLabel(w); ok {
			p.params = append(p.params, param{"TYPE", label})
			continue
		}
		key, values, named := strings.Cut(w, "=")
		if !named {
			key, values = "TYPE", w
			if e := strings.ToUpper(w); e == "QUOTED-PRINTABLE" || e == "BASE64" {
				key = "ENCODING"
			}
		}
		for _, v := range splitOutside(strings.ReplaceAll(values, `\,`, ","), ',') { // some programs escape the list as text
			for v := range strings.SplitSeq(strings.Trim(v, `"`), ",") {
				p.params = append(p.params, param{strings.ToUpper(strings.TrimSpace(key)), v})
			}
		}
		if len(p.params) > maxParams {
			return p, fax.Errorf(fax.TooLarge, "line %d has more than %d parameters", number, maxParams)
		}
	}
	if p.has("ENCODING", "QUOTED-PRINTABLE") {
		return p, p.unquote()
	}
	if !utf8.ValidString(p.value) { // vCard 2.1 has a CHARSET per value
		p.value, err = p.decode([]byte(p.value))
	}
	return p, err
}

// customLabel decodes a custom label in the format of Samsung phones, which write it in
// place of a type: X-CUSTOM(CHARSET=UTF-8,ENCODING=QUOTED-PRINTABLE,=46=61=78).
func customLabel(parameter string) (label string, ok bool) {
	inner, ok := strings.CutPrefix(parameter, "X-CUSTOM(")
	if !ok {
		return "", false
	}
	label = strings.TrimSuffix(inner[strings.LastIndexByte(inner, ',')+1:], ")")
	if isQuoted(inner) {
		if decoded, err := io.ReadAll(quotedprintable.NewReader(strings.NewReader(label))); err == nil {
			label = intake.Text(decoded)
		}
	}
	return strings.Join(strings.Fields(strings.ReplaceAll(label, `"`, "")), " "), true
}

func (p *property) decode(value []byte) (string, error) {
	charset := p.param("CHARSET")
	if charset == "" || strings.EqualFold(charset, "UTF-8") {
		return intake.Text(value), nil
	}
	e, err := htmlindex.Get(charset)
	if err != nil {
		return "", fax.Errorf(fax.Unsupported, "line %d: the character set %.40q is not known", p.line, charset)
	}
	text, err := e.NewDecoder().Bytes(value)
	if err != nil {
		return "", fax.Errorf(fax.Invalid, "line %d: the value is not valid in the character set %.40s", p.line, charset)
	}
	return string(text), nil
}

// unquote decodes a quoted-printable value in its character set.
func (p *property) unquote() error {
	decoded, err := io.ReadAll(quotedprintable.NewReader(strings.NewReader(p.value)))
	if err != nil {
		return fax.Errorf(fax.Invalid, "line %d: invalid quoted-printable value", p.line)
	}
	s, err := p.decode(decoded)
	if err != nil {
		return err
	}
	p.value = strings.ReplaceAll(strings.ReplaceAll(s, "\r\n", "\n"), "\r", "\n")
	p.plain = p.name != "N" && p.name != "ORG" && p.name != "ADR" && p.name != "CATEGORIES"
	var kept []param
	for _, q := range p.params {
		if q.name != "ENCODING" && q.name != "CHARSET" {
			kept = append(kept, q)
		}
	}
	p.params = kept
	return nil
}

// cutValue cuts at the first colon outside of quotes.
func cutValue(line string) (head, value string, ok bool) {
	quoted := false
	for i, r := range line {
		switch {
		case r == '"':
			quoted = !quoted
		case r == ':' && !quoted:
			return line[:i], line[i+1:], true
		}
	}
	return strings.Cut(line, ":") // unbalanced quotes
}

func splitOutside(s string, separator rune) (parts []string) {
	quoted, from := false, 0
	for i, r := range s {
		switch {
		case r == '"':
			quoted = !quoted
		case r == separator && !quoted:
			parts = append(parts, s[from:i])
			from = i + 1
		}
	}
	return append(parts, s[from:])
}

// fields splits a value at each unescaped separator and unescapes the parts.
func fields(value string, separator byte) (parts []string) {
	var b strings.Builder
	for i := 0; i < len(value); i++ {
		switch c := value[i]; {
		case c == '\\' && i+1 < len(value):
			i++
			if n := value[i]; n == 'n' || n == 'N' {
				b.WriteByte('\n')
			} else {
				b.WriteByte(n)
			}
		case c == separator:
			parts = append(parts, strings.TrimSpace(b.String()))
			b.Reset()
		default:
			b.WriteByte(c)
		}
	}
	return append(parts, strings.TrimSpace(b.String()))
}

func (p *property) text() string {
	if p.plain {
		return strings.TrimSpace(p.value)
	}
	return fields(p.value, 0)[0]
}

var escaper = strings.NewReplacer(`\`, `\\`, "\n", `\n`, ",", `\,`, ";", `\;`)

// format returns the property as one unfolded vCard 4.0 line.
func (p *property) format() string {
	var b strings.Builder
	if p.group != "" {
		b.WriteString(p.group + ".")
	}
	b.WriteString(p.name)
	for _, q := range p.params {
		v := q.value
		if strings.ContainsAny(v, ":;,") {
			v = `"` + v + `"`
		}
		b.WriteString(";" + q.name + "=" + v)
	}
	value := p.value
	if p.plain {
		value = escaper.Replace(value)
	}
	return b.String() + ":" + strings.ReplaceAll(value, "\n", `\n`)
}
