package hl7

import (
	"cmp"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/encoding/charmap"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// position is a subcomponent of a field. All three are counted from 1.
type position struct {
	segment                        string
	field, component, subcomponent int
}

var (
	atMessageType = position{"MSH", 9, 1, 1}
	atVersion     = position{"MSH", 12, 1, 1}
	atCharset     = position{"MSH", 18, 1, 1}
)

const utf8Charset = "UNICODE UTF-8"

// The values of MSH-9, MSH-12 and MSH-18 (table 0211) for which the message is valid. Before 2.5, an MDM^T02 can have no
// NTE segment, and there is no UTF-8.
var (
	messageTypes = []string{"MDM^T02^MDM_T02", "MDM^T02"}
	versions     = []string{"2.5", "2.5.1", "2.6"}
	charsets     = map[string]*charmap.Charmap{
		utf8Charset: nil,
		"ASCII":     nil,
		"8859/1":    charmap.ISO8859_1,
		"8859/2":    charmap.ISO8859_2,
		"8859/15":   charmap.ISO8859_15,
	}
)

var positionForm = regexp.MustCompile(`^(MSH|PID|PV1|TXA|OBX)[-.]([1-9]|[1-4][0-9])(?:\.([1-9]|1[0-9])(?:\.([1-9]))?)?$`)

// parsePosition parses text such as PID-5.2 or PID-3.4.2.
func parsePosition(text string) (p position, err error) {
	m := positionForm.FindStringSubmatch(strings.ToUpper(strings.TrimSpace(text)))
	if m == nil {
		return p, fax.Errorf(fax.Invalid, "%.40q is no position in MSH, PID, PV1, TXA or OBX; expected one like PID-3 or PID-5.2", text)
	}
	p.segment = m[1]
	p.field, _ = strconv.Atoi(m[2])
	p.component, _ = strconv.Atoi(cmp.Or(m[3], "1"))
	p.subcomponent, _ = strconv.Atoi(cmp.Or(m[4], "1"))
	return p, nil
}

// reserved reports whether p identifies the message or holds the document.
func (p position) reserved() bool {
	fields := map[string][]int{"MSH": {1, 2, 7, 9, 10, 15, 16, 18}, "OBX": {2, 5}}
	return slices.Contains(fields[p.segment], p.field) || p.segment == "TXA" && p.field == 12 && p.component == 1
}

// mapping holds the values and options that a destination sets in a message.
type mapping struct {
	values      map[position]string
	messageType string // MSH-9
	charset     string // MSH-18
}

// mappingOf returns the constants of t and the values of its fields.
func mappingOf(t fax.FilingDestination, values map[string]string) (m mapping, err error) {
	pairs := slices.Clone(t.Constants)
	for _, f := range t.Fields {
		if f.HL7 == "" || strings.Contains(f.HL7, "=") {
			return m, fax.Errorf(fax.Invalid, "%s: give the position in the HL7 message, such as PID-3", f.Name)
		}
		pairs = append(pairs, f.HL7+"="+values[f.Name])
	}
	m.values = map[position]string{}
	for i, pair := range pairs {
		text, value, ok := strings.Cut(pair, "=")
		p, err := parsePosition(text)
		_, twice := m.values[p]
		isOption := i < len(t.Constants) && (p == atMessageType || p == atCharset)
		switch {
		case !ok:
			return m, fax.Errorf(fax.Invalid, "write the constant %.40q as POSITION=VALUE, such as MSH-5=ARCHIVE", pair)
		case err != nil:
			return m, err
		case twice || p.reserved() && !isOption:
			return m, fax.Errorf(fax.Invalid, "the position %s is reserved, or is used twice", text)
		}
		m.values[p] = strings.TrimSpace(value)
	}
	m.messageType = cmp.Or(strings.ToUpper(m.values[atMessageType]), messageTypes[0])
	m.charset = cmp.Or(strings.ToUpper(m.values[atCharset]), utf8Charset)
	delete(m.values, atMessageType)
	delete(m.values, atCharset)
	return m, cmp.Or(checkOption("MSH-9", m.messageType, messageTypes), checkOption("MSH-18", m.charset, slices.Sorted(maps.Keys(charsets))))
}

func checkOption(name, value string, options []string) error {
	if !slices.Contains(options, value) {
		return fax.Errorf(fax.Invalid, "%s must be one of %s", name, strings.Join(options, ", "))
	}
	return nil
}

// encode returns text in the character set of m. lacking is a character that it has replaced with a question mark, or 0.
func (m mapping) encode(text string) (encoded []byte, lacking rune) {
	if m.charset == utf8Charset {
		return []byte(text), 0
	}
	table := charsets[m.charset]
	for _, r := range text {
		b, ok := byte(r), r <= unicode.MaxASCII
		if !ok && table != nil {
			b, ok = table.EncodeRune(r)
		}
		if !ok {
			b, lacking = '?', r
		}
		encoded = append(encoded, b)
	}
	return encoded, lacking
}

func (m mapping) checkText(text string) error {
	if _, lacking := m.encode(text); lacking != 0 {
		return fax.Errorf(fax.Invalid, "the character set %s of the destination lacks %q", m.charset, string(lacking))
	}
	return nil
}

// CheckValues refuses the values with a character that the character set of t lacks.
func CheckValues(t fax.FilingDestination, values map[string]string) (refused fax.FieldErrors) {
	m, err := mappingOf(t, nil)
	if err != nil { // Check has accepted t, and Message reports the error
		return nil
	}
	for _, f := range t.Fields {
		if err := m.checkText(values[f.Name]); err != nil {
			refused = append(refused, fax.FieldError{Field: f.Name, Err: err})
		}
	}
	return refused
}

// Check validates the address and the positions of an HL7 destination. It accepts any version that old, the
// destination's earlier state, already has.
func Check(t, old fax.FilingDestination) error {
	host, port, _ := net.SplitHostPort(t.Address)
	number, err := strconv.ParseUint(port, 10, 16)
	if host == "" || number == 0 || err != nil {
		return fax.Errorf(fax.Invalid, "give the HL7 receiver as host and port, such as archive.example.org:2575")
	}
	if t.CA != "" && !t.UsesTLS() {
		return fax.Errorf(fax.Invalid, "a certificate authority needs TLS; turn that on")
	}
	m, err := mappingOf(t, nil)
	if err != nil {
		return err
	}
	texts := slices.Clone(t.Constants)
	for _, f := range t.Fields {
		texts = append(texts, f.Choices...)
	}
	before, _ := mappingOf(old, nil)
	if version := m.values[atVersion]; version != "" && version != before.values[atVersion] {
		err = checkOption("MSH-12", version, versions)
	}
	if m.values[atVersion] == "2.6" { // it requires the message structure
		err = cmp.Or(err, checkOption("MSH-9 (2.6)", m.messageType, messageTypes[:1]))
	}
	return cmp.Or(err, m.checkText(strings.Join(texts, "")))
}
