// Package hl7 sends a filed paper as an HL7 v2.5.1 message MDM^T02 over MLLP.
package hl7

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// position is a component of a field. Both are counted from 1.
type position struct {
	segment          string
	field, component int
}

var positionForm = regexp.MustCompile(`^(MSH|PID|PV1|TXA|OBX)[-.]([1-9]|[1-4][0-9])(?:\.([1-9]|1[0-9]))?$`)

// parsePosition parses text such as PID-5.2. It refuses the fields that identify the message or hold the document.
func parsePosition(text string) (p position, err error) {
	m := positionForm.FindStringSubmatch(strings.ToUpper(strings.TrimSpace(text)))
	if m == nil {
		return p, fax.Errorf(fax.Invalid, "%.40q is no position in MSH, PID, PV1, TXA or OBX; expected one like PID-3 or PID-5.2", text)
	}
	p.segment = m[1]
	p.field, _ = strconv.Atoi(m[2])
	p.component, _ = strconv.Atoi(cmp.Or(m[3], "1"))
	reserved := map[string][]int{"MSH": {1, 2, 7, 9, 10, 15, 16, 18}, "OBX": {2, 5}}
	if slices.Contains(reserved[p.segment], p.field) || p == (position{"TXA", 12, 1}) {
		return p, fax.Errorf(fax.Invalid, "the position %s is reserved, or is used twice", text)
	}
	return p, nil
}

// mapping returns the constants of t and the values of its fields, by position.
func mapping(t fax.FilingDestination, values map[string]string) (map[position]string, error) {
	pairs := slices.Clone(t.Constants)
	for _, f := range t.Fields {
		if f.HL7 == "" || strings.Contains(f.HL7, "=") {
			return nil, fax.Errorf(fax.Invalid, "%s: give the position in the HL7 message, such as PID-3", f.Name)
		}
		pairs = append(pairs, f.HL7+"="+values[f.Name])
	}
	mapped := map[position]string{}
	for _, pair := range pairs {
		text, value, ok := strings.Cut(pair, "=")
		p, err := parsePosition(text)
		_, twice := mapped[p]
		switch {
		case !ok:
			return nil, fax.Errorf(fax.Invalid, "write the constant %.40q as POSITION=VALUE, such as MSH-5=ARCHIVE", pair)
		case err != nil:
			return nil, err
		case twice:
			return nil, fax.Errorf(fax.Invalid, "the position %s is reserved, or is used twice", text)
		}
		mapped[p] = strings.TrimSpace(value)
	}
	return mapped, nil
}

// Check validates the address and the positions of an HL7 destination.
func Check(t fax.FilingDestination) error {
	host, port, _ := net.SplitHostPort(t.Address)
	number, err := strconv.ParseUint(port, 10, 16)
	if host == "" || number == 0 || err != nil {
		return fax.Errorf(fax.Invalid, "give the HL7 receiver as host and port, such as archive.example.org:2575")
	}
	if t.CA != "" && !t.TLS {
		return fax.Errorf(fax.Invalid, "a certificate authority needs TLS; turn that on")
	}
	_, err = mapping(t, nil)
	return err
}

// controlID returns MSH-10 for a paper: the end of its ID, because the field has at most 20 characters.
func controlID(p fax.FiledPaper) string { return p.ID[max(len(p.ID)-20, 0):] }

// Message returns the message that brings p, with its PDF, to t. It is the same for all attempts.
func Message(t fax.FilingDestination, p fax.FiledPaper) ([]byte, error) {
	mapped, err := mapping(t, p.Fields)
	if err != nil {
		return nil, err
	}
	stamp := func(at time.Time) string { return at.UTC().Format("20060102150405-0700") }
	segments := []segment{
		{0: "MSH", 2: `^~\&`, 3: "FAXMESH", 7: stamp(p.Filed), 9: "MDM^T02^MDM_T02", 10: controlID(p), 11: "P", 12: "2.5.1", 18: "UNICODE UTF-8"},
		{0: "EVN", 1: "T02", 2: stamp(p.Filed)},
		{0: "PID", 1: "1"},
		{0: "PV1", 1: "1", 2: "U"}, // the patient class is unknown
		{
			0:  "TXA",
			1:  "1",
			2:  "FAX",
			3:  "AP", // other application data
			6:  stamp(p.Received),
			12: p.Document,
			17: "DO", // documented: nobody has authenticated the paper
			19: "AV", // available for patient care
		},
		{
			0:  "OBX",
			1:  "1",
			2:  "ED",
			3:  "FAX^" + escape(cmp.Or(p.Title, "Fax")),
			5:  "^application^pdf^Base64^" + base64.StdEncoding.EncodeToString(p.PDF),
			11: "F",
		},
	}
	if p.Warning != "" {
		segments = append(segments, segment{0: "NTE", 1: "1", 3: escape(p.Warning)})
	}
	var message []byte
	for _, s := range segments {
		for at, value := range mapped {
			if at.segment == s[0] && value != "" {
				s = s.with(at, escape(value))
			}
		}
		if s[0] == "MSH" { // its first field is the separator itself
			s = slices.Delete(s, 1, 2)
		}
		message = append(append(message, strings.Join(s, "|")...), '\r')
	}
	return message, nil
}

// segment holds the name of a segment, and then its encoded fields.
type segment []string

func (s segment) with(at position, encoded string) segment {
	s = append(s, make([]string, max(at.field+1-len(s), 0))...)
	components := strings.Split(s[at.field], "^")
	components = append(components, make([]string, max(at.component-len(components), 0))...)
	components[at.component-1] = encoded
	s[at.field] = strings.Join(components, "^")
	return s
}

// The delimiters in the order of MSH-1 and MSH-2, and the letters of their escape sequences (HL7 v2.5.1, 2.7.1).
const delimiters, escapeLetters = `|^~\&`, "FSRET"

func escape(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch i := strings.IndexRune(delimiters, r); {
		case i >= 0:
			fmt.Fprintf(&b, `\%c\`, escapeLetters[i])
		case r < ' ' || text == `""`: // two quotation marks would delete the receiver's value
			fmt.Fprintf(&b, `\X%02X\`, r)
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}
