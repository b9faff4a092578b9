// Package faxdb reads HylaFAX phone books (~/.faxdb). Records are enclosed in brackets and
// inherit the values of the enclosing record:
//
//	[ Company: "Court" [ Name: "Anna Sample" FAX-Number: "030 5550102" ] ]
package faxdb

import (
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Limits of a file.
const (
	MaxFile  = 16 << 20 // bytes
	maxDepth = 32       // nesting of records
)

// keptPrefix starts the property name under which an unrecognized key is stored in
// Entry.Kept.
const keptPrefix = "X-FAXDB-"

type record struct {
	line   int
	keys   []string
	values map[string]string
}

// inner returns a new faxdb record nested in r. The new record inherits all of r's values
// except the name.
func (r record) inner(line int) record {
	in := record{line: line, values: map[string]string{}}
	for _, key := range r.keys {
		if key != "name" {
			in.set(key, r.values[key])
		}
	}
	return in
}

func (r *record) set(key, value string) {
	if _, is := r.values[key]; !is {
		r.keys = append(r.keys, key)
	}
	r.values[key] = value
}

// Read parses a HylaFAX faxdb file and returns its named records as address book entries.
func Read(r io.Reader) (f intake.File, err error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err != nil {
		return f, err
	}
	if len(data) > MaxFile {
		return f, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	tokens := &scanner{text: f.Text(data), line: 1}
	open := []record{{values: map[string]string{}}}
	for {
		key, line, ok := tokens.next()
		current := &open[len(open)-1]
		switch {
		case !ok && len(open) > 1:
			f.Fault(current.line, "this record has no closing ]")
			addEntry(&f, *current)
			open = open[:len(open)-1]
		case !ok:
			addEntry(&f, *current)
			return f, nil
		case key == "[" && len(open) == maxDepth:
			return f, fax.Errorf(fax.Invalid, "line %d: records are nested more than %d levels deep", line, maxDepth)
		case key == "[":
			open = append(open, current.inner(line))
		case key == "]" && len(open) == 1:
			f.Fault(line, "unmatched ]")
		case key == "]":
			addEntry(&f, *current)
			open = open[:len(open)-1]
		default:
			if colon, _, _ := tokens.peek(); colon != ":" {
				f.Fault(line, "the key %.60q is left out: no colon follows it", key)
				continue
			}
			tokens.next()
			if value, _, _ := tokens.peek(); value == "[" || value == "]" {
				continue // a key without a value
			}
			value, _, _ := tokens.next()
			current.set(strings.ToLower(key), value)
		}
	}
}

func addEntry(f *intake.File, r record) {
	e := fax.Entry{Name: r.values["name"], Company: r.values["company"]}
	if e.Name == "" {
		return
	}
	for _, key := range r.keys {
		switch value := strings.TrimSpace(r.values[key]); {
		case value == "" || key == "name" || key == "company":
		case key == "fax-number" && f.Number(&e, r.line, value, fax.Reachable{Kind: fax.FaxNumber}):
		case key == "voice-number" && f.Number(&e, r.line, value, fax.Reachable{Kind: fax.WorkNumber}):
		default:
			f.Keep(&e, r.line, keptPrefix, key, value)
		}
	}
	f.Items = append(f.Items, intake.Item{Line: r.line, Entry: e, FaxRoom: intake.FaxRoom{Fax: 1}})
}

// scanner splits a file into tokens: brackets, colons, bare words and quoted strings. #
// starts a comment.
type scanner struct {
	text string
	line int
}

func (r *scanner) peek() (word string, line int, ok bool) {
	ahead := *r
	return ahead.next()
}

func (r *scanner) next() (word string, line int, ok bool) {
	for r.text != "" && strings.ContainsRune(" \t\r\n\f\v#", rune(r.text[0])) {
		n := 1
		if r.text[0] == '#' {
			if n = strings.IndexByte(r.text, '\n'); n < 0 {
				n = len(r.text)
			}
		}
		r.skip(n)
	}
	line = r.line
	switch {
	case r.text == "":
		return "", line, false
	case strings.ContainsRune("[]:", rune(r.text[0])):
		word = r.text[:1]
		r.skip(1)
	case r.text[0] == '"':
		word = r.quoted()
	default:
		n := strings.IndexAny(r.text, " \t\r\n\f\v:[]#")
		if n < 0 {
			n = len(r.text)
		}
		word = r.text[:n]
		r.skip(n)
	}
	return word, line, true
}

func (r *scanner) quoted() string {
	var b strings.Builder
	i := 1
	for ; i < len(r.text) && r.text[i] != '"'; i++ {
		if r.text[i] == '\\' && i+1 < len(r.text) {
			i++
		}
		b.WriteByte(r.text[i])
	}
	r.skip(min(i+1, len(r.text)))
	return b.String()
}

func (r *scanner) skip(n int) {
	r.line += strings.Count(r.text[:n], "\n")
	r.text = r.text[n:]
}
