package web

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// recipient is a fax number with its address book name.
type recipient struct {
	Name   string `json:"name"`
	Number string `json:"number"`
	Where  string `json:"where,omitempty"` // name of the address book
	Group  string `json:"group,omitempty"` // see groupToken; a group has no number
	Size   int    `json:"size,omitempty"`
	To     string `json:"to,omitempty"` // the international number, if Number does not show it

	replyTo string // ID of an internal fax, whose sender is the recipient and has no number
}

// groupPrefix starts the token of a group.
const groupPrefix = "group:"

// groupToken returns what stands for a chosen group in a form or a draft. The group's name would
// not do: it may be a number, or the name of another entry.
func groupToken(book, id string) string { return groupPrefix + id + ":" + book }

// IsGroup reports whether Number is the token of a group, of a long list or of a reply.
func (to recipient) IsGroup() bool {
	return strings.HasPrefix(to.Number, groupPrefix) || isListToken(to.Number) || strings.HasPrefix(to.Number, replyPrefix)
}

// recipients resolves the numbers and address book names in a draft, and removes
// duplicates.
func (r *request) recipients(d draft) (all []recipient, err error) {
	seen := map[string]bool{}
	for i, typed := range d.To {
		found := []recipient{{Name: d.Names[i], Number: typed}}
		if id, ok := strings.CutPrefix(typed, replyPrefix); ok {
			if found, err = r.replyRecipient(id); err != nil {
				return nil, err
			}
		} else if isListToken(typed) {
			if found, err = readListToken(typed, d.Names[i]); err != nil {
				return nil, err
			}
		} else if found[0].IsGroup() {
			id, book, _ := strings.Cut(strings.TrimPrefix(typed, groupPrefix), ":")
			if found, err = r.group(book, id); err != nil {
				return nil, err
			}
		} else if _, err := phone.Read(typed); err != nil || strings.ContainsFunc(typed, unicode.IsLetter) {
			switch named, err := r.resolveName(typed); {
			case err == nil:
				found = named
			case fax.KindOf(err) != fax.NotFound:
				return nil, err
			default: // a number can contain letters: 5550102 ext. 12
				number, unread := fax.ReadNumber(typed)
				if unread != nil && phone.Meant(typed) {
					return nil, unread
				} else if unread != nil {
					return nil, err
				}
				found[0].Number = number
			}
		}
		for _, one := range found {
			if key := fax.Digits(one.Number) + one.replyTo; !seen[key] {
				all, seen[key] = append(all, one), true
			}
		}
		if len(all) > fax.MaxOrder {
			return nil, fax.Errorf(fax.TooLarge, "the list has %d rows, and a fax can have at most %d recipients; filter or split the list", len(all), fax.MaxOrder)
		}
	}
	if len(all) == 0 {
		return nil, fax.Errorf(fax.Invalid, "enter a recipient")
	}
	return all, nil
}

// lookUp searches all address books for terms. The first preferredCount results are from the
// user's preferred book (profile setting send.book).
func (r *request) lookUp(terms string, minLikeness fax.Likeness, limit int) (found []fax.Found, preferredCount int, err error) {
	profile, err := r.visit.Profile(r.Context())
	if err != nil {
		return nil, 0, err
	}
	all, err := r.visit.Find(r.Context(), terms, "", true, minLikeness, limit)
	book := fax.Profile(profile).Get("send.book")
	if err != nil || book == "" {
		return all, 0, err
	}
	found, err = r.visit.Find(r.Context(), terms, book, false, minLikeness, limit)
	if kind := fax.KindOf(err); kind == fax.NotFound || kind == fax.NotAllowed { // the book was removed or closed
		return all, 0, nil
	} else if err != nil {
		return nil, 0, err
	}
	preferredCount = len(found)
	found = append(found, slices.DeleteFunc(all, func(f fax.Found) bool { return fax.Fold(f.Book) == fax.Fold(book) })...)
	return found[:min(len(found), limit)], preferredCount, nil
}

// resolveName returns the recipients for the entry or group with exactly this name.
func (r *request) resolveName(name string) ([]recipient, error) {
	found, preferred, err := r.lookUp(name, fax.Exact, 2)
	if preferred > 0 {
		found = found[:preferred]
	}
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, fax.Errorf(fax.NotFound, "%q is neither a number nor a name in the address books", name)
	case len(found) > 1:
		return nil, fax.Errorf(fax.Invalid, "several address book entries are named %q: enter the number instead", name)
	case found[0].Entry != nil:
		return r.member(found[0].Book, fax.Member{Entry: found[0].Entry.ID})
	}
	return r.group(found[0].Book, found[0].Group.ID)
}

func (r *request) group(book, id string) ([]recipient, error) {
	g, err := r.visit.BookGroup(r.Context(), book, id)
	if err != nil {
		return nil, err
	}
	var all []recipient
	for _, m := range g.Members {
		one, err := r.member(book, m)
		if err != nil {
			return nil, err
		}
		all = append(all, one...)
	}
	return all, nil
}

// member returns the fax recipient for m, a member of a group in the address book named book. The
// result is empty if m's entry was deleted.
func (r *request) member(book string, m fax.Member) (all []recipient, err error) {
	list, err := r.visit.Entries(r.Context(), book, "", 1, []string{m.Entry})
	if err != nil {
		return nil, err
	}
	for _, e := range list {
		number, err := m.FaxTo(&e)
		if err != nil {
			return nil, err
		}
		all = append(all, recipient{Name: e.Called(), Number: number, Where: book})
	}
	return all, nil
}

// maxSuggestions is the number of recipients suggested while the user types.
const maxSuggestions = 8

// suggest responds with the address book entries, groups, colleagues and departments that match the
// text typed so far.
func (r *request) suggest() error {
	words := strings.TrimSpace(r.FormValue("words"))
	all := []recipient{}
	if len([]rune(words)) < 2 || len(words) > fax.MaxEntryText || strings.Contains(words, ";") {
		return r.json(all)
	}
	found, _, err := r.lookUp(words, fax.Contains, maxSuggestions)
	if err != nil {
		return err
	}
	for _, f := range found {
		where := cmp.Or(f.Book, r.T("Personal"))
		if f.Group != nil {
			all = append(all, recipient{Name: f.Group.Name, Where: where + ", " + r.T("group"), Group: groupToken(f.Book, f.Group.ID)})
			continue
		}
		if number, err := matchedNumber(f.Entry, words); err == nil { // skip entries without a fax number
			all = append(all, recipient{Name: f.Entry.Called(), Number: number, Where: where})
		}
	}
	colleagues, _ := r.visit.FindOwnNumbers(r.Context(), words, maxSuggestions) // the entries are of use without them
	for _, to := range colleagues {
		if !slices.ContainsFunc(all, func(entry recipient) bool { return fax.Digits(entry.Number) == fax.Digits(to.Number) }) {
			all = append(all, recipient{Name: to.Name, Number: to.Number, Where: r.T("Your organisation")})
		}
	}
	return r.json(all)
}

// matchedNumber returns the usual fax number of e, unless the user has typed a part of another one.
func matchedNumber(e *fax.Entry, typed string) (string, error) {
	matching := fax.Entry{Numbers: slices.DeleteFunc(slices.Clone(e.Numbers), func(n fax.Reachable) bool {
		return !strings.Contains(fax.Digits(n.Number), fax.Digits(typed))
	})}
	if number, err := matching.FaxTo(); err == nil && !strings.ContainsFunc(typed, unicode.IsLetter) {
		return number, nil
	}
	return e.FaxTo()
}

// resolve responds with the recipients for an address book name, such as a group's members,
// and their international numbers.
func (r *request) resolve() error {
	all, err := r.recipients(draft{To: []string{r.FormValue("name")}, Names: []string{r.FormValue("label")}})
	if err != nil {
		return err
	}
	for i, one := range all {
		if one.replyTo != "" {
			continue
		}
		if all[i].To, err = r.visit.InternationalNumber(r.Context(), one.Number); err != nil {
			return err
		}
	}
	return r.json(all)
}

// lookUpNames maps numbers, as typed, to their names in the user's address books. If the
// lookup fails, the page shows the numbers.
func (r *request) lookUpNames(numbers []string) map[string]string {
	found, err := r.visit.WhoHas(r.Context(), numbers)
	if err != nil {
		r.cfg.Log.Debug("address book lookup failed; showing numbers without names", "err", err)
	}
	names := map[string]string{}
	for _, f := range found {
		if f.Entry != nil && len(f.Entry.Numbers) > 0 {
			names[f.Entry.Numbers[0].Number] = f.Entry.Called()
		}
	}
	return names
}

// withNames gives each row the address book name of its number, if any.
func (r *request) withNames(rows []row) []row {
	var numbers []string
	for _, x := range rows {
		if x.Number != "" {
			numbers = append(numbers, x.Number)
		}
	}
	if len(numbers) == 0 {
		return rows
	}
	names := r.lookUpNames(numbers)
	for i := range rows {
		rows[i].Name = cmp.Or(names[rows[i].Number], rows[i].Name)
	}
	return rows
}

func appendNumber(text, number string) string {
	switch {
	case text == "":
		return number
	case strings.Contains(text, number):
		return text
	}
	return text + ", " + number
}
