// Package ldif reads address books in LDIF (RFC 2849), as written by Thunderbird and
// directory servers. Change records other than additions are skipped.
package ldif

import (
	"cmp"
	"encoding/base64"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Limits of a file.
const (
	MaxFile    = 256 << 20 // bytes
	MaxEntries = 300_000
)

type attribute struct {
	line  int
	name  string // lower case, without options
	value string
}

// Read parses an LDIF file into address book entries.
func Read(r io.Reader) (f intake.File, err error) {
	data, err := io.ReadAll(io.LimitReader(r, MaxFile+1))
	if err != nil {
		return f, err
	}
	if len(data) > MaxFile {
		return f, fax.Errorf(fax.TooLarge, "the file has more than %d bytes", MaxFile)
	}
	var dns []string // parallel to f.Items
	var record []attribute
	flush := func() error {
		if len(f.Items)+len(f.Groups) >= MaxEntries {
			return fax.Errorf(fax.TooLarge, "the file has more than %d entries", MaxEntries)
		}
		if dn, is := addRecord(&f, record); is {
			dns = append(dns, dn)
		}
		record = nil
		return nil
	}
	text := strings.Split(f.Text(data), "\n")
	for i := 0; i < len(text); i++ {
		line, at := text[i], i+1
		for i+1 < len(text) && strings.HasPrefix(text[i+1], " ") {
			i++
			line += text[i][1:]
		}
		switch {
		case strings.TrimSpace(line) == "":
			if err := flush(); err != nil {
				return f, err
			}
		case line[0] == '#' || line == "-":
		default:
			a, err := parse(line)
			if err != nil {
				f.Fault(at, "the line is left out: %v", err)
				continue
			}
			a.line = at
			record = append(record, a)
		}
	}
	if err := flush(); err != nil {
		return f, err
	}
	if len(f.Items)+len(f.Groups) == 0 {
		return f, fax.Errorf(fax.Invalid, "the file has no LDIF entries; each must start with a dn: line")
	}
	link(&f, dns)
	return f, nil
}

// parse parses one line: "name: text", "name:: base64" or "name:< URL".
func parse(line string) (a attribute, err error) {
	name, value, ok := strings.Cut(line, ":")
	if !ok {
		return a, fax.Errorf(fax.Invalid, "%.60q does not have the form NAME: VALUE", line)
	}
	name, _, _ = strings.Cut(name, ";")
	a.name = strings.ToLower(strings.TrimSpace(name))
	switch {
	case strings.HasPrefix(value, ":"):
		data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(value[1:]))
		if err != nil {
			return a, fax.Errorf(fax.Invalid, "the value of %.60q is not valid base64", name)
		}
		if !isBinary(a.name) {
			a.value = strings.TrimSpace(intake.Text(data))
		}
	case strings.HasPrefix(value, "<"): // URLs are not fetched
	default:
		a.value = strings.TrimSpace(value)
	}
	return a, nil
}

func isBinary(name string) bool {
	return slices.Contains([]string{"jpegphoto", "thumbnailphoto", "photo", "objectguid", "objectsid", "usercertificate", "usersmimecertificate"}, name)
}

// link sets the UID of each group member to its distinguished name (DN), because LDIF groups
// list their members by DN. entryDNs[i] is the DN of f.Items[i].
func link(f *intake.File, entryDNs []string) {
	members := map[string]bool{}
	for _, g := range f.Groups {
		for _, m := range g.Members {
			members[m] = true
		}
	}
	for i, dn := range entryDNs {
		if members[dn] {
			f.Items[i].Entry.UID = dn
		}
	}
}

// addRecord adds a record to f as an entry or a group, and reports whether it was an entry.
func addRecord(f *intake.File, record []attribute) (dn string, isEntry bool) {
	if len(record) > 0 && record[0].name == "version" {
		record = record[1:]
	}
	if len(record) == 0 {
		return "", false
	}
	if record[0].name != "dn" {
		f.Fault(record[0].line, "the lines from here to the next empty one are left out: they do not begin with dn:")
		return "", false
	}
	dn, line := record[0].value, record[0].line
	group, container := false, true
	for _, a := range record[1:] {
		switch a.name {
		case "changetype":
			if !strings.EqualFold(a.value, "add") {
				f.Fault(a.line, "the change record %.40q is left out; only entries are imported", a.value)
				return "", false
			}
		case "objectclass":
			group = group || slices.Contains([]string{"groupofnames", "groupofuniquenames", "group"}, strings.ToLower(a.value))
		}
		container = container && !contactAttributes[a.name]
	}
	switch {
	case group:
		f.Groups = append(f.Groups, groupOf(line, record[1:]))
		return "", false
	case container: // a container, such as an organizational unit
		return "", false
	}
	f.Items = append(f.Items, intake.Item{Line: line, Entry: entry(f, record[1:]), FaxRoom: intake.CardRoom()})
	return dn, true
}

func groupOf(line int, record []attribute) intake.Group {
	g := intake.Group{Line: line}
	for _, a := range record {
		switch a.name {
		case "cn":
			g.Name = a.value
		case "description":
			g.Notes = a.value
		case "member", "uniquemember":
			g.Members = append(g.Members, a.value)
		}
	}
	return g
}

// Record is an entry returned by an LDAP server.
type Record struct {
	DN         string
	Attributes []Attribute
}

// Attribute is one value of a Record's attribute.
type Attribute struct{ Name, Value string }

// Attributes returns the LDAP attributes to request for address book entries.
func Attributes() []string {
	all := slices.Concat(slices.Collect(maps.Keys(numbers)), slices.Collect(maps.Keys(texts(&fax.Entry{}, new(string)))), []string{"objectclass", "mail", "c", "co"})
	slices.Sort(all)
	return all
}

// Entries converts the LDAP records of people and offices to address book entries. Each UID
// is the record's distinguished name.
func Entries(records []Record) (f intake.File) {
	for i, r := range records {
		attributes := slices.SortedFunc(slices.Values(r.Attributes), func(a, b Attribute) int { // servers return attributes in any order
			return cmp.Or(strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), strings.Compare(a.Value, b.Value))
		})
		all := []attribute{{line: i + 1, name: "dn", value: r.DN}}
		for _, a := range attributes {
			if name := strings.ToLower(a.Name); !isBinary(name) {
				all = append(all, attribute{line: i + 1, name: name, value: strings.TrimSpace(a.Value)})
			}
		}
		if dn, is := addRecord(&f, all); is {
			f.Items[len(f.Items)-1].Entry.UID = dn
		}
	}
	f.Groups = nil
	return f
}
