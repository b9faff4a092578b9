// Package vcard reads and writes address books as vCard 2.1, 3.0 and 4.0 (RFC 2426, RFC
// 6350).
//
// Properties that have no field in an entry are stored in Entry.Kept and written back on
// export. Those that are too large, such as photos, are reported and dropped. A malformed
// card does not affect the others.
package vcard

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// MaxCards is the maximum number of cards in a file.
const MaxCards = 300_000

// Read parses a vCard file into address book entries and groups.
func Read(r io.Reader) (intake.File, error) {
	var f intake.File
	data, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err != nil {
		return f, err
	}
	if len(data) > MaxFile {
		return f, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	var open *card
	end := func() error {
		if len(f.Items)+len(f.Groups) >= MaxCards {
			return fax.Errorf(fax.TooLarge, "the file has more than %d cards", MaxCards)
		}
		open.close(&f)
		open = nil
		return nil
	}
	err = unfold(decodeFile(&f, data), func(number int, line string) error {
		if strings.TrimSpace(line) == "" {
			return nil
		}
		p, err := parse(number, line)
		switch {
		case err != nil && open == nil:
			f.Fault(number, "%v", err)
		case err != nil: // skip only this line
			if number != open.lastMalformed+1 {
				f.Fault(number, "%v", err)
			}
			open.lastMalformed = number
		case p.is("BEGIN", "VCARD"), p.is("AGENT", "BEGIN:VCARD"):
			switch {
			case open != nil && (open.depth > 0 || p.name == "AGENT" || open.hasAgent()):
				open.depth++ // skip nested cards
				f.Fault(number, "a card within a card is left out")
				return nil
			case open != nil:
				f.Fault(open.line, "the card that begins here has no line END:VCARD; it is taken to end where the next card begins")
				if err := end(); err != nil {
					return err
				}
			}
			open = &card{line: number}
		case open == nil:
			f.Omit(number, "the property %s is outside any card", p.name)
		case p.name == "END" && open.depth > 0:
			open.depth--
		case open.depth > 0:
		case p.name == "END":
			return end()
		default:
			open.properties = append(open.properties, p)
		}
		return nil
	})
	if err == nil && open != nil {
		f.Omit(open.line, "the card that begins here has no END:VCARD line")
	}
	return f, err
}

type card struct {
	line          int
	depth         int
	lastMalformed int // the last malformed line
	properties    []property
}

// hasAgent reports whether the card's last property is an empty AGENT. In vCard 2.1, a
// nested card then follows.
func (c *card) hasAgent() bool {
	n := len(c.properties)
	return n > 0 && c.properties[n-1].is("AGENT", "")
}

func (c *card) close(f *intake.File) {
	kind := ""
	for _, p := range c.properties {
		if p.name == "KIND" || p.name == "X-ADDRESSBOOKSERVER-KIND" {
			kind = strings.ToLower(p.text())
		}
	}
	if kind == "group" {
		c.group(f)
		return
	}
	e := fax.Entry{}
	for _, pass := range []int{0, 1, 2} {
		for i := range c.properties {
			if p := &c.properties[i]; pass == passOf(p.name) {
				c.apply(&e, p, f)
			}
		}
	}
	if e.Name == "" {
		e.Name = intake.FullName(e.Given, e.Family)
	}
	f.Items = append(f.Items, intake.Item{Line: c.line, Entry: e, FaxRoom: intake.CardRoom()})
}

// passOf returns the order (0 to 2) in which a vCard property is processed. Names come first,
// because warnings quote them. X-ABLabel comes last, after telephone numbers have used their
// labels.
func passOf(name string) int {
	switch name {
	case "FN", "N":
		return 0
	case "X-ABLABEL":
		return 2
	}
	return 1
}

func (c *card) group(f *intake.File) {
	g := intake.Group{Line: c.line}
	for i := range c.properties {
		switch p := &c.properties[i]; p.name {
		case "FN":
			g.Name = p.text()
		case "NOTE":
			g.Notes = p.text()
		case "UID":
			g.UID = uid(p.text())
		case "MEMBER", "X-ADDRESSBOOKSERVER-MEMBER":
			g.Members = append(g.Members, uid(p.text()))
		case "N", "VERSION", "KIND", "X-ADDRESSBOOKSERVER-KIND", "PRODID", "REV":
		default:
			f.Fault(p.line, "the property %s of a group is left out", p.name)
		}
	}
	f.Groups = append(f.Groups, g)
}

// uid strips the urn:uuid: prefix from a UID.
func uid(s string) string {
	for _, prefix := range []string{"urn:uuid:", "URN:UUID:"} {
		s = strings.TrimPrefix(s, prefix)
	}
	return s
}

func (c *card) apply(e *fax.Entry, p *property, f *intake.File) {
	set := func(field *string, value string) {
		if *field == "" {
			*field = value
		} else if value != "" && value != *field {
			c.keep(e, p, f)
		}
	}
	switch p.name {
	case "VERSION", "PRODID", "REV", "KIND":
	case "FN":
		set(&e.Name, p.text())
	case "N":
		parts := fields(p.value, ';')
		e.Family = parts[0]
		if len(parts) > 1 {
			e.Given = parts[1]
		}
		if len(parts) > 2 && strings.Join(parts[2:], "") != "" {
			c.keep(e, p, f)
		}
	case "ORG":
		parts := fields(p.value, ';')
		set(&e.Company, parts[0])
		if len(parts) > 1 {
			set(&e.Department, strings.Trim(strings.Join(parts[1:], ", "), ", "))
		}
	case "TITLE":
		set(&e.Title, p.text())
	case "NOTE":
		if e.Notes != "" && p.text() != "" {
			e.Notes += "\n"
		}
		e.Notes += p.text()
	case "UID":
		set(&e.UID, uid(p.text()))
	case "X-FAXMESH-FAVOURITE":
		e.Favourite = p.text() == "1"
	case "CATEGORIES":
		for _, word := range fields(p.value, ',') {
			if word != "" && !slices.Contains(e.Categories, word) {
				e.Categories = append(e.Categories, word)
			}
		}
	case "TEL":
		c.tel(e, p, f)
	case "X-ABLABEL":
		if !slices.ContainsFunc(c.properties, func(tel property) bool { return tel.labelled && tel.group == p.group }) {
			c.keep(e, p, f)
		}
	case "EMAIL":
		if a := p.text(); a != "" {
			e.Mails = append(e.Mails, fax.Mail{Address: strings.TrimPrefix(a, "mailto:"), Label: label(p, "internet", "pref")})
		}
	default:
		c.keep(e, p, f)
	}
}

// keep adds a vCard property to e.Kept, the entry's list of extra properties. It records a
// warning instead if the property is too long or the list is full.
func (c *card) keep(e *fax.Entry, p *property, f *intake.File) {
	line := p.format()
	switch {
	case strings.TrimSpace(p.value) == "":
	case len(line) > fax.MaxKeptLine:
		f.Fault(p.line, "the property %s has %d bytes and is left out; the limit is %d bytes", p.name, len(line), fax.MaxKeptLine)
	case len(e.Kept) >= fax.MaxKept:
		f.Fault(p.line, "the property %s is left out; an entry holds at most %d extra fields", p.name, fax.MaxKept)
	case slices.Contains(e.Kept, line):
	default:
		e.Kept = append(e.Kept, line)
	}
}

// folds matches line folds. Programs that count bytes may fold inside a UTF-8 sequence.
var folds = regexp.MustCompile(`\r*\n[ \t]`)

// decodeFile converts a vCard file to UTF-8. It leaves the file undecoded if line folding
// splits UTF-8 sequences or if values have their own CHARSET.
func decodeFile(f *intake.File, data []byte) string {
	if !utf8.Valid(data) && (utf8.Valid(folds.ReplaceAll(data, nil)) || bytes.Contains(data, []byte("CHARSET="))) {
		return string(data) // parse decodes each unfolded value
	}
	return f.Text(data)
}
