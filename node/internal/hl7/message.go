// Package hl7 sends a filed paper as an HL7 v2.5.1 message MDM^T02 over MLLP.
package hl7

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// controlID returns MSH-10 for a paper: the end of its ID, because the field has at most 20 characters.
func controlID(p fax.FiledPaper) string { return p.ID[max(len(p.ID)-20, 0):] }

// Message returns the message that brings p, with its PDF, to t. It is the same for all attempts.
func Message(t fax.FilingDestination, p fax.FiledPaper) ([]byte, error) {
	m, err := mappingOf(t, p.Fields)
	if err != nil {
		return nil, err
	}
	if refused := CheckValues(t, p.Fields); len(refused) > 0 {
		return nil, refused
	}
	if _, lacking := m.encode(p.Title); lacking != 0 {
		p.Title = ""
	}
	stamp := func(at time.Time) string { return at.UTC().Format("20060102150405-0700") }
	segments := []segment{
		{0: "MSH", 2: `^~\&`, 3: "FAXMESH", 7: stamp(p.Filed), 9: m.messageType, 10: controlID(p), 11: "P", 12: "2.5.1", 18: m.charset},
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
		for at, value := range m.values {
			if at.segment == s[0] && value != "" {
				s = s.with(at, escape(value))
			}
		}
		if s[0] == "MSH" { // its first field is the separator itself
			s = slices.Delete(s, 1, 2)
		}
		message = append(append(message, strings.Join(s, "|")...), '\r')
	}
	encoded, _ := m.encode(string(message))
	return encoded, nil
}

// segment holds the name of a segment, and then its encoded fields.
type segment []string

func (s segment) with(at position, encoded string) segment {
	extend := func(parts []string, n int) []string { return append(parts, make([]string, max(n-len(parts), 0))...) }
	s = extend(s, at.field+1)
	components := extend(strings.Split(s[at.field], "^"), at.component)
	subcomponents := extend(strings.Split(components[at.component-1], "&"), at.subcomponent)
	subcomponents[at.subcomponent-1] = encoded
	components[at.component-1] = strings.Join(subcomponents, "&")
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
