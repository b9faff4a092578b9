package table

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
)

// Column names vary by program and language: Fax, Fax No., Télécopie (bureau), Tel.
// dienstlich. Number columns are therefore recognized by a keyword anywhere in the name.
// Text columns must match in full, because "nom" is part of "prénom".

func words(s string) []string { return strings.Fields(s) }

// textFields maps normalized column names to text fields.
var textFields = func() map[string]string {
	all := map[string]string{}
	for field, names := range texts {
		for _, name := range names {
			all[normalize(name)] = field
		}
	}
	return all
}()

// normalize case-folds a column name and removes spaces and punctuation.
func normalize(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" -_./:()'’\u00a0", r) {
			return -1
		}
		return r
	}, fax.Fold(strings.TrimSpace(name)))
}

// heading is a column name prepared for matching.
type heading struct {
	whole string   // normalized
	words []string // case-folded
}

var camelCase = regexp.MustCompile(`([a-z])([A-Z])`)

func headingOf(name string) heading {
	return heading{normalize(name), strings.FieldsFunc(fax.Fold(camelCase.ReplaceAllString(name, "$1 $2")), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsMark(r) })}
}

// has reports whether the column name contains one of the keywords. A three-letter keyword
// must start a word, so that "tel" does not match "hotel". A shorter keyword must be a whole
// word. Keywords in scripts such as Hebrew, Arabic or Chinese match anywhere.
func (h heading) has(keywords []string) bool {
	return slices.ContainsFunc(keywords, func(p string) bool {
		letters := utf8.RuneCountInString(p)
		if first, _ := utf8.DecodeRuneInString(p); letters > 3 || first >= '\u0590' {
			return strings.Contains(h.whole, p)
		}
		return slices.ContainsFunc(h.words, func(w string) bool { return w == p || letters > 2 && strings.HasPrefix(w, p) })
	})
}

func (h heading) hasWord(words []string) bool {
	return slices.ContainsFunc(h.words, func(w string) bool { return slices.Contains(words, w) })
}

// google matches Google's numbered columns, such as "Phone 1 - Value" and its "Phone 1 -
// Type" or "- Label".
var google = regexp.MustCompile(`(?i)^(phone|e-?mail)( [0-9]+)? - (value|type|label)$`)

// notDialled ends the name under which Write exports refused numbers, so that an import keeps them as text again.
const notDialled = " (not dialled)"

func columnOf(name string) column {
	c := column{name: strings.TrimSpace(name)}
	if kept, ok := strings.CutSuffix(c.name, notDialled); ok {
		return column{name: kept, reported: true}
	}
	h := headingOf(name)
	if m := google.FindStringSubmatch(c.name); m != nil {
		mail := !strings.EqualFold(m[1], "phone")
		switch value := strings.EqualFold(m[3], "value"); {
		case mail && value:
			c.field = "mails"
		case mail:
			c.field = "ignored"
		case value:
			c.field = "values"
		default:
			c.field = "type"
		}
		return c
	}
	if field, ok := textFields[h.whole]; ok {
		c.field = field
		return c
	}
	c.field = h.consentField()
	if c.field != "" {
		return c
	}
	c.kind, c.label = h.number()
	switch {
	case c.kind != "" && h.has(countryWords), slices.Contains(countryWords, h.whole):
		c.field = "country"
	case c.kind != "" && h.has(areaWords), slices.Contains(areaWords, h.whole):
		c.field = "area"
	case c.kind != "" && intake.SaysFax(name) && (h.hasWord(aboutFax) || h.hasWord(senderWords)):
		c.kind, c.label = "", ""
	case c.kind != "":
		c.field = "number"
	case h.has(mailWords) && !h.has(aboutMail):
		c.field = "mail"
	}
	return c
}

// number returns the kind and label of a telephone number column, or "" for other columns.
func (h heading) number() (kind fax.NumberKind, label string) {
	name, home := h.whole, h.has(homeWords)
	switch {
	case intake.SaysFax(name):
		switch {
		case home:
			return fax.FaxHome, ""
		case strings.HasPrefix(name, "other"):
			return fax.FaxNumber, "other"
		}
		return fax.FaxNumber, ""
	case name == "number":
		return fax.FaxNumber, "" // assume a list of fax numbers
	case h.has(pagerWords):
		return fax.OtherNumber, "pager"
	case h.has(mobileWords) && !strings.Contains(name, "mail"):
		return fax.MobileNumber, ""
	case name == "work" || strings.TrimRight(name, "2") == "ufficio":
		return fax.WorkNumber, ""
	case name == "home" || strings.TrimRight(name, "2") == "abitazione":
		return fax.HomeNumber, ""
	case name == "other":
		return fax.OtherNumber, ""
	case !h.has(telWords):
		return "", ""
	case home:
		return fax.HomeNumber, ""
	case h.has(workWords):
		if strings.Contains(name, "main") {
			return fax.WorkNumber, "main"
		}
		return fax.WorkNumber, ""
	case strings.Contains(name, "car"):
		return fax.OtherNumber, "car"
	case strings.Contains(name, "primary"):
		return fax.OtherNumber, "primary"
	}
	return fax.OtherNumber, ""
}

func (c column) isNumber() bool { return c.field == "number" || c.field == "values" }

func (c column) isCode() bool { return c.field == "country" || c.field == "area" }

func (c column) isFax() bool { return c.field == "number" && intake.IsFax(fax.Reachable{Kind: c.kind}) }

// isBareNumber reports whether the column is called Number, which may be a fax number
// or a customer number.
func (c column) isBareNumber() bool { return !c.forced && normalize(c.name) == "number" }

// onlySaysFax reports whether a column name consists only of generic words such as "fax",
// "number" and "office".
func onlySaysFax(name string) bool {
	return !slices.ContainsFunc(headingOf(name).words, func(w string) bool { return !slices.Contains(faxNumberWords, w) })
}

// isSecondary reports whether the column's name marks it as not the main fax number.
func (c column) isSecondary() bool {
	return c.isFax() && !c.forced && (strings.ContainsAny(c.name, "23456789") || headingOf(c.name).hasWord(secondaryWords))
}

// isFormer reports whether the column's name marks its fax numbers as out of date.
func (c column) isFormer() bool {
	return c.isFax() && !c.forced && intake.SaysFormer(headingOf(c.name).words, c.replaced)
}

// markReplaced sets replaced in all columns if one of them has new fax numbers.
func markReplaced(columns []column) []column {
	replaced := slices.ContainsFunc(columns, func(c column) bool { return c.isFax() && intake.SaysCurrent(headingOf(c.name).words) })
	for i := range columns {
		columns[i].replaced = replaced
	}
	return columns
}

// rank orders the fax columns of a table, from 0 (current) to 3 (out of date). The number
// in the column with the lowest value is dialled.
func (c column) rank() int {
	switch {
	case c.isFormer():
		return 3
	case c.isSecondary():
		return 2
	case c.forced || intake.SaysCurrent(headingOf(c.name).words):
		return 0
	}
	return 1
}

// readingOrder returns the column indexes in the order of import: left to right, but with
// fax columns sorted by rank, because an entry's first fax number is the one dialled.
func readingOrder(columns []column) (order []int) {
	var deferred []int
	for i, c := range columns {
		precedes := func(other column) bool { return other.isFax() && other.kind == c.kind && other.rank() < c.rank() }
		if c.isFax() && slices.ContainsFunc(columns, precedes) && (len(deferred) > 0 || slices.ContainsFunc(columns[i:], precedes)) {
			deferred = append(deferred, i)
		} else {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(deferred, func(a, b int) int { return columns[a].rank() - columns[b].rank() })
	return append(order, deferred...)
}

// Names of fields and kinds in the import preview, where they differ from ours.
var (
	fieldNames = map[string]string{"given": "first name", "family": "last name", "title": "job title", "mail": "e-mail", "mails": "e-mail",
		"country": "country code", "area": "area code", "values": "number", "type": "kind of number", "ignored": "not imported"}
	kindNames = map[fax.NumberKind]string{fax.FaxNumber: "fax", fax.FaxHome: "home fax", fax.WorkNumber: "work phone", fax.HomeNumber: "home phone",
		fax.MobileNumber: "mobile", fax.OtherNumber: "phone"}
)

// describe returns the name of the address book field that the column fills, for the import
// preview.
func (c column) describe() string {
	if c.field == "number" {
		return kindNames[c.kind]
	}
	return cmp.Or(fieldNames[c.field], c.field)
}

// faxRoom counts the columns for current fax numbers.
func faxRoom(columns []column) (room intake.FaxRoom) {
	for _, c := range columns {
		switch {
		case c.field == "values": // Google's export gives the kind of each number in another column
			return intake.CardRoom()
		case !c.isFax() || c.isFormer():
		case c.kind == fax.FaxHome:
			room.Home++
		default:
			room.Fax++
		}
	}
	return room
}
