package settings

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits on a settings file.
const (
	MaxFile  = 1 << 20 // bytes
	MaxLine  = 4096    // bytes, excluding the line ending
	MaxName  = 64      // bytes in a section or key name
	MaxFault = 20      // errors reported before parsing stops
)

// Fault is an error or warning about one setting or line.
type Fault struct {
	Where string // such as "NCFXSERVER.DAT:12" or "NCFX_NETWORK_COPIES"
	Text  string
	// Section and Key name the setting with an invalid value, if there is one.
	Section, Key string
}

func (f *Fault) Error() string { return f.Where + ": " + f.Text }

// Entry is one KEY=value.
type Entry struct {
	Section string // upper case
	Key     string // upper case
	Value   string // as written
	Line    int    // 1-based; 0 if not from a file
}

// line is one line of a file, with its original text and line ending.
type line struct {
	text    string
	end     string // "\n", "\r\n", or "" at the end of a file
	section string // set on [SECTION] lines
	entry   *Entry // set on KEY=value lines
}

// File is a parsed settings file that preserves comments and layout.
type File struct {
	Name  string // for messages
	bom   bool
	lines []line
}

const byteOrderMark = "\ufeff"

// Parse parses a settings file, using name in messages. The error joins up to MaxFault
// values of type *Fault.
func Parse(name string, data []byte) (*File, error) {
	f := &File{Name: name}
	if len(data) > MaxFile {
		return nil, &Fault{Where: name, Text: fmt.Sprintf("the file is %d bytes long; at most %d are allowed", len(data), MaxFile)}
	}
	if bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")) {
		return nil, &Fault{Where: f.at(1), Text: "the file is UTF-16, which Notepad calls Unicode; save it as UTF-8"}
	}
	data, f.bom = bytes.CutPrefix(data, []byte(byteOrderMark))
	p := parser{file: f, sections: map[string]int{}, keys: map[[2]string]int{}}
	for len(data) > 0 {
		text, rest, found := bytes.Cut(data, []byte("\n"))
		l := line{text: string(text)}
		if found {
			l.end = "\n"
			if cut, ok := strings.CutSuffix(l.text, "\r"); ok {
				l.text, l.end = cut, "\r\n"
			}
		}
		if err := p.add(l); err != nil {
			p.faults = append(p.faults, &Fault{Where: f.at(len(f.lines) + 1), Text: err.Error()})
			f.lines = append(f.lines, l)
			if len(p.faults) == MaxFault {
				break
			}
		}
		data = rest
	}
	if len(p.faults) > 0 {
		return nil, errors.Join(p.faults...)
	}
	return f, nil
}

func (f *File) at(number int) string { return fmt.Sprintf("%s:%d", f.Name, number) }

type parser struct {
	file     *File
	section  string
	sections map[string]int    // line number of each section header
	keys     map[[2]string]int // line number of each key
	faults   []error
}

func (p *parser) add(l line) error {
	number := len(p.file.lines) + 1
	text := strings.TrimRightFunc(l.text, unicode.IsSpace)
	bare := strings.TrimSpace(text)
	checked := l.text
	if strings.HasPrefix(bare, ";") { // a comment may be in any 8-bit encoding
		checked = strings.ToValidUTF8(checked, "?")
	}
	if err := checkText(checked); err != nil {
		return err
	}
	switch {
	case bare == "", bare[0] == ';':
	case bare[0] == '[':
		name, err := sectionName(text)
		if err != nil {
			return err
		}
		// Enter even a duplicate section, so that its entries do not cause further errors.
		p.section = name
		if first, duplicate := p.sections[name]; duplicate {
			return fmt.Errorf("duplicate section [%s]; the first is on line %d", name, first)
		}
		p.sections[name] = number
		l.section = name
	default:
		e, err := p.entry(text, number)
		if err != nil {
			return err
		}
		l.entry = e
	}
	p.file.lines = append(p.file.lines, l)
	return nil
}

func (p *parser) entry(text string, number int) (*Entry, error) {
	key, value, found := strings.Cut(text, "=")
	switch {
	case !found:
		return nil, fmt.Errorf("%q is neither [SECTION] nor KEY=value nor a comment; comments start with ;", clip(text))
	case strings.TrimSpace(key) != key, strings.TrimSpace(value) != value:
		return nil, fmt.Errorf("%q has spaces around the = or before the key; write KEY=value without them", clip(text))
	case p.section == "":
		return nil, fmt.Errorf("%q comes before the first [SECTION]", clip(text))
	}
	key, err := checkName("key", key)
	if err != nil {
		return nil, err
	}
	id := [2]string{p.section, key}
	if first, duplicate := p.keys[id]; duplicate {
		return nil, fmt.Errorf("duplicate key %s in [%s]; the first is on line %d", key, p.section, first)
	}
	p.keys[id] = number
	return &Entry{Section: p.section, Key: key, Value: value, Line: number}, nil
}

func sectionName(text string) (string, error) {
	inner, opened := strings.CutPrefix(text, "[")
	inner, closed := strings.CutSuffix(inner, "]")
	if !opened || !closed {
		return "", fmt.Errorf("%q is not a valid section header; write [SECTION] alone on the line", clip(text))
	}
	return checkName("section", inner)
}

// checkName validates a section or key name and returns it in upper case.
func checkName(what, s string) (string, error) {
	if s == "" || len(s) > MaxName {
		return "", fmt.Errorf("a %s name must have 1 to %d characters, not %d", what, MaxName, len(s))
	}
	for _, r := range s {
		if r != '_' && (r < '0' || r > '9') && (r < 'A' || r > 'Z') && (r < 'a' || r > 'z') {
			return "", fmt.Errorf("the %s name %q contains %q; use only letters, digits and _", what, s, r)
		}
	}
	return strings.ToUpper(s), nil
}

// checkText rejects overlong lines, invalid UTF-8 and control characters.
func checkText(s string) error {
	if len(s) > MaxLine {
		return fmt.Errorf("the line is %d bytes long; at most %d are allowed", len(s), MaxLine)
	}
	if !utf8.ValidString(s) {
		return errors.New("the line is not UTF-8; save the file in that encoding (older files are often Windows-1252)")
	}
	for _, r := range s {
		if r != '\t' && unicode.IsControl(r) {
			return fmt.Errorf("the line has the control character %q", r)
		}
	}
	return nil
}

func clip(s string) string {
	const most = 60
	if len(s) <= most {
		return s
	}
	cut := most
	for !utf8.RuneStart(s[cut]) {
		cut--
	}
	return s[:cut] + "…"
}
