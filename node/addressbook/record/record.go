// Package record converts profiles and address books to and from roaming records.
//
// Its functions are pure. Concurrent edits at partitioned nodes are merged field by field,
// so everything that users edit separately has its own field: each number, named by its
// kind and digits, and each mail address and preserved import line, named by a digest. Each
// group membership is a separate record. The record IDs are:
//
//	"e/" id             an entry
//	"g/" id             a group
//	"m/" group "/" id   a group membership
//	key                 a profile setting
package record

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// Book identifies the records of one address book or profile.
type Book struct {
	Kind  roaming.Kind
	Owner string
}

// Own returns the personal book of the account with the storage key owner
// (fax.Account.Roams).
func Own(owner string) Book { return Book{roaming.Personal, owner} }

// Profile returns the record collection that holds an account's settings.
func Profile(owner string) Book { return Book{roaming.Profile, owner} }

// SharedBook returns the shared book with the given ID.
func SharedBook(id string) Book { return Book{roaming.Shared, id} }

// Prefixes of record IDs.
const (
	EntryPrefix  = "e/"
	GroupPrefix  = "g/"
	MemberPrefix = "m/"
)

// Entry returns the record key of an address book entry.
func (b Book) Entry(id string) roaming.Key {
	return roaming.Key{Kind: b.Kind, Owner: b.Owner, ID: EntryPrefix + id}
}

// Group returns the record key of a group.
func (b Book) Group(id string) roaming.Key {
	return roaming.Key{Kind: b.Kind, Owner: b.Owner, ID: GroupPrefix + id}
}

// Member returns the key of a group membership.
func (b Book) Member(group, entry string) roaming.Key {
	return roaming.Key{Kind: b.Kind, Owner: b.Owner, ID: MembersOf(group) + entry}
}

// MembersOf returns the ID prefix of a group's membership records.
func MembersOf(group string) string { return MemberPrefix + group + "/" }

// Setting returns the record key of a profile setting.
func (b Book) Setting(key string) roaming.Key {
	return roaming.Key{Kind: b.Kind, Owner: b.Owner, ID: key}
}

// Split parses a record ID. It returns an entry ID, a group ID, or both for a membership.
func Split(id string) (entry, group string) {
	if rest, is := strings.CutPrefix(id, EntryPrefix); is {
		return rest, ""
	}
	if rest, is := strings.CutPrefix(id, GroupPrefix); is {
		return "", rest
	}
	rest, _ := strings.CutPrefix(id, MemberPrefix)
	group, entry, _ = strings.Cut(rest, "/")
	return entry, group
}

// Field names and name prefixes of an entry.
const (
	fieldName       = "name"
	fieldGiven      = "given"
	fieldFamily     = "family"
	fieldCompany    = "company"
	fieldDepartment = "department"
	fieldTitle      = "title"
	fieldNotes      = "notes"
	fieldUID        = "uid"
	fieldFavourite  = "favourite"
	fieldCategories = "categories" // one per line

	numberPrefix = "n/" // kind, "/", digits: number, label, "1" if preferred
	mailPrefix   = "a/" // digest: address, label
	keptPrefix   = "x/" // digest: line
)

// separator separates the parts of a value. It cannot occur in an entry's text.
const separator = "\x1f"

// yes is the value of a boolean field that is set.
const yes = "1"

// texts maps field names to the plain text fields of e.
func texts(e *fax.Entry) map[string]*string {
	return map[string]*string{fieldName: &e.Name, fieldGiven: &e.Given, fieldFamily: &e.Family, fieldCompany: &e.Company,
		fieldDepartment: &e.Department, fieldTitle: &e.Title, fieldNotes: &e.Notes, fieldUID: &e.UID}
}

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return hex.EncodeToString(sum[:10])
}

// named returns the field name prefix+s, hashing s if s is too long.
func named(prefix, s string) string {
	if len(prefix)+len(s) > roaming.MaxField {
		s = digest(s)
	}
	return prefix + s
}

// Fields returns the non-empty fields of an entry.
func Fields(e *fax.Entry) map[string]string {
	fields := map[string]string{}
	for name, text := range texts(e) {
		if *text != "" {
			fields[name] = *text
		}
	}
	if e.Favourite {
		fields[fieldFavourite] = yes
	}
	if len(e.Categories) > 0 {
		fields[fieldCategories] = strings.Join(e.Categories, "\n")
	}
	for _, r := range e.Numbers {
		preferred := ""
		if r.Preferred {
			preferred = yes
		}
		fields[numberField(r)] = strings.Join([]string{r.Number, r.Label, preferred}, separator)
	}
	if len(e.Numbers) > 1 {
		fields[fieldOrder] = encodeOrder(e.Numbers)
	}
	for _, m := range e.Mails {
		fields[mailPrefix+digest(strings.ToLower(m.Address))] = m.Address + separator + m.Label
	}
	for _, line := range e.Kept {
		fields[keptPrefix+digest(line)] = line
	}
	return fields
}

// Diff returns the fields that differ between old and updated, with "" for removed fields.
func Diff(old, updated map[string]string) map[string]string {
	set := map[string]string{}
	for name, value := range updated {
		if old[name] != value {
			set[name] = value
		}
	}
	for name := range old {
		if _, stays := updated[name]; !stays {
			set[name] = ""
		}
	}
	return set
}

// Entry decodes an address book entry. Merging concurrent edits can exceed the entry's
// limits; the excess items are omitted.
func Entry(r roaming.Record) fax.Entry {
	id, _ := Split(r.Key.ID)
	e := fax.Entry{ID: id, Changed: changed(r)}
	fields := r.Fields()
	for name, text := range texts(&e) {
		*text = fields[name]
	}
	e.Favourite = fields[fieldFavourite] == yes
	if all := fields[fieldCategories]; all != "" {
		e.Categories = strings.Split(all, "\n")
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		parts := strings.Split(fields[name], separator)
		switch kind, is := strings.CutPrefix(name, numberPrefix); {
		case is && len(parts) == 3:
			kind, _, _ = strings.Cut(kind, "/")
			e.Numbers = append(e.Numbers, fax.Reachable{Number: parts[0], Kind: fax.NumberKind(kind), Label: parts[1], Preferred: parts[2] == yes})
		case strings.HasPrefix(name, mailPrefix) && len(parts) == 2:
			e.Mails = append(e.Mails, fax.Mail{Address: parts[0], Label: parts[1]})
		case strings.HasPrefix(name, keptPrefix):
			e.Kept = append(e.Kept, fields[name])
		}
	}
	tidy(&e, fields[fieldOrder])
	return e
}

// tidy orders the numbers and applies the limits. Numbers without a stored order are
// sorted by kind, preferred ones first.
func tidy(e *fax.Entry, order string) {
	kinds := fax.NumberKinds()
	e.Numbers = slices.DeleteFunc(e.Numbers, func(r fax.Reachable) bool { return !slices.Contains(kinds, r.Kind) })
	slices.SortStableFunc(e.Numbers, func(a, b fax.Reachable) int {
		if a.Kind != b.Kind {
			return slices.Index(kinds, a.Kind) - slices.Index(kinds, b.Kind)
		}
		if a.Preferred != b.Preferred {
			if a.Preferred {
				return -1
			}
			return 1
		}
		return 0
	})
	e.Numbers = applyOrder(e.Numbers, order)
	e.Numbers = e.Numbers[:min(len(e.Numbers), fax.MaxNumbers)]
	e.Mails = e.Mails[:min(len(e.Mails), fax.MaxMails)]
	e.Categories = e.Categories[:min(len(e.Categories), fax.MaxCategories)]
	e.Kept = e.Kept[:min(len(e.Kept), fax.MaxKept)]
	for len(e.Kept) > 0 && fax.KindOf(e.Check()) == fax.TooLarge {
		e.Kept = e.Kept[:len(e.Kept)-1]
	}
	if fax.KindOf(e.Check()) == fax.TooLarge {
		e.Notes = ""
	}
}

func changed(r roaming.Record) fax.Millis {
	var last roaming.Stamp
	for _, c := range r.Cells {
		last = max(last, c.Mark.Stamp)
	}
	return last.At()
}

// The fields of groups, members and settings.
const (
	fieldNumber = "number" // of a member
	fieldIn     = "in"
	fieldValue  = "v"
)

// GroupFields returns the fields that c sets in the group's own record.
func GroupFields(c fax.BookGroupChange) map[string]string {
	set := map[string]string{}
	if c.Name != nil {
		set[fieldName] = *c.Name
	}
	if c.Notes != nil {
		set[fieldNotes] = *c.Notes
	}
	return set
}

// Group decodes a group, without its members.
func Group(r roaming.Record) fax.BookGroup {
	_, id := Split(r.Key.ID)
	fields := r.Fields()
	return fax.BookGroup{ID: id, Name: fields[fieldName], Notes: fields[fieldNotes]}
}

// MemberFields returns the fields of a membership record.
func MemberFields(m fax.Member) map[string]string {
	return map[string]string{fieldIn: yes, fieldNumber: m.Number}
}

// Member decodes a membership record.
func Member(r roaming.Record) fax.Member {
	entry, _ := Split(r.Key.ID)
	return fax.Member{Entry: entry, Number: r.Fields()[fieldNumber]}
}

// SettingFields returns the fields of a setting record.
func SettingFields(value string) map[string]string { return map[string]string{fieldValue: value} }

// Setting decodes a profile setting.
func Setting(r roaming.Record) fax.Setting {
	return fax.Setting{Key: r.Key.ID, Value: r.Fields()[fieldValue], Changed: changed(r)}
}

// Join returns fields with changes applied.
func Join(fields, changes map[string]string) map[string]string {
	joined := make(map[string]string, len(fields)+len(changes))
	for _, from := range []map[string]string{fields, changes} {
		for name, value := range from {
			if joined[name] = value; value == "" {
				delete(joined, name)
			}
		}
	}
	return joined
}

// CheckFields checks an entry's merged fields, including other users' additions, against
// the limits.
func CheckFields(fields map[string]string) error {
	counts := map[string]int{}
	for name := range fields {
		for _, prefix := range []string{numberPrefix, mailPrefix, keptPrefix} {
			if strings.HasPrefix(name, prefix) {
				counts[prefix]++
			}
		}
	}
	for _, l := range []struct {
		prefix, what string
		limit        int
	}{{numberPrefix, "numbers", fax.MaxNumbers}, {mailPrefix, "mail addresses", fax.MaxMails}, {keptPrefix, "kept lines", fax.MaxKept}} {
		if counts[l.prefix] > l.limit {
			return fax.Errorf(fax.TooLarge, "the entry would have %d %s, counting those that other users added; at most %d are allowed, so remove some", counts[l.prefix], l.what, l.limit)
		}
	}
	return nil
}
