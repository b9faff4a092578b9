package web

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// spareNumbers is the number of empty number fields in the form.
const spareNumbers = 2

// entryForm is the form for adding or editing an address book entry.
type entryForm struct {
	Action  string
	Drop    string // URL that deletes the entry
	Entry   fax.Entry
	Was     string // the entry before editing; see encodeOriginal
	Wrong   string
	Books   []addressBook // for a new entry, the books that the user may edit
	Book    string        // key of the selected book
	Numbers []numberLine
}

// numberLine is the row of one number in the form.
type numberLine struct {
	Line   int
	Number string
	Kinds  []kindChoice
}

type kindChoice struct {
	Kind   fax.NumberKind
	Word   string
	Chosen bool
}

func formOf(action string, e fax.Entry) *entryForm {
	f := &entryForm{Action: action, Entry: e, Was: encodeOriginal(e)}
	f.lines()
	return f
}

func (f *entryForm) lines() {
	numbers := f.Entry.Numbers
	for range min(spareNumbers, max(0, fax.MaxNumbers-len(numbers))) {
		numbers = append(slices.Clip(numbers), fax.Reachable{Kind: fax.FaxNumber})
	}
	f.Numbers = nil
	for i, n := range numbers {
		line := numberLine{Line: i + 1, Number: n.Number}
		for _, k := range fax.NumberKinds() {
			line.Kinds = append(line.Kinds, kindChoice{k, numberLabels[k], k == n.Kind})
		}
		f.Numbers = append(f.Numbers, line)
	}
}

// encodeOriginal encodes the editable fields of an entry. The browser posts them back with
// the form, so that only the user's changes are saved and concurrent changes by others are
// preserved.
func encodeOriginal(e fax.Entry) string {
	text, err := json.Marshal(fax.Entry{ID: e.ID, Name: e.Name, Company: e.Company, Department: e.Department, Numbers: e.Numbers, Notes: e.Notes})
	if err != nil { // strings and numbers always marshal
		panic(err)
	}
	return string(text)
}

// readEntry parses the form and returns the entry before and after editing.
func (r *request) readEntry(id string) (original, edited fax.Entry, err error) {
	if err := r.ParseForm(); err != nil {
		return original, edited, formError(err)
	}
	if text := r.PostFormValue("was"); text != "" {
		if err := json.Unmarshal([]byte(text), &original); err != nil {
			return original, edited, formError(err)
		}
	}
	original.ID = id
	edited = original
	field := func(name string) string {
		return strings.TrimSpace(strings.ReplaceAll(r.PostFormValue(name), "\r\n", "\n"))
	}
	edited.Name, edited.Company, edited.Department, edited.Notes = field("name"), field("company"), field("department"), field("notes")
	edited.Numbers = nil
	kinds := r.PostForm["kind"]
	for i, number := range r.PostForm["number"] {
		if number = strings.TrimSpace(number); number == "" {
			continue
		}
		n := fax.Reachable{Kind: fax.FaxNumber}
		if i < len(original.Numbers) { // preserve the fields that the form does not show
			n = original.Numbers[i]
		}
		if n.Number = number; i < len(kinds) {
			n.Kind = fax.NumberKind(kinds[i])
		}
		edited.Numbers = append(edited.Numbers, n)
	}
	return original, edited, nil
}

// newEntry shows the form for a new entry, with the name and number from the URL, if any.
func (r *request) newEntry() error {
	all, err := r.addressBooks()
	if err != nil {
		return err
	}
	e := fax.Entry{Name: r.FormValue("name")}
	if number := r.FormValue("number"); number != "" {
		e.Numbers = []fax.Reachable{{Kind: fax.FaxNumber, Number: number}}
	}
	return r.renderBook(http.StatusOK, all, bookPage{Open: true, Form: r.emptyForm(all, e, r.bookQuery().In)})
}

func (r *request) emptyForm(all []addressBook, e fax.Entry, book string) *entryForm {
	f := &entryForm{Action: r.bookQuery().address("/book/new-entry"), Entry: e, Book: book}
	for _, v := range all {
		if v.MayEdit {
			f.Books = append(f.Books, v)
		}
	}
	f.lines()
	return f
}

func (r *request) addEntry() error {
	_, now, err := r.readEntry(r.newID())
	if err != nil {
		return err
	}
	all, err := r.addressBooks()
	if err != nil {
		return err
	}
	v, err := findBook(all, r.PostFormValue("book"))
	if err != nil {
		return err
	}
	err = r.visit.EditBook(r.Context(), v.Name, []fax.EntryChange{{Now: &now}})
	if faxErr := (*fax.Error)(nil); errors.As(err, &faxErr) && fax.KindOf(err) != fax.BadLogin {
		f := r.emptyForm(all, now, v.Key)
		f.Wrong = r.ErrorText(err)
		return r.renderBook(httpStatus(err), all, bookPage{Open: true, Form: f})
	}
	return r.afterEdit(err, "/book/"+v.Key+"/"+now.ID)
}

// changeEntry saves only the fields that the user changed.
func (r *request) changeEntry() error {
	was, now, err := r.readEntry(r.PathValue("entry"))
	if err != nil {
		return err
	}
	all, err := r.addressBooks()
	if err != nil {
		return err
	}
	v, err := findBook(all, r.PathValue("book"))
	if err != nil {
		return err
	}
	err = r.visit.EditBook(r.Context(), v.Name, []fax.EntryChange{{Was: &was, Now: &now}})
	if faxErr := (*fax.Error)(nil); errors.As(err, &faxErr) && v.MayEdit && fax.KindOf(err) == fax.Invalid {
		c := r.card(v, was)
		c.Change.Entry, c.Change.Wrong = now, r.ErrorText(err)
		c.Change.lines()
		return r.renderBook(httpStatus(err), all, bookPage{Open: true, Card: c})
	}
	return r.afterEdit(err, "/book/"+v.Key+"/"+url.PathEscape(now.ID))
}

func (r *request) deleteEntry() error {
	v, err := r.bookInPath()
	if err != nil {
		return err
	}
	return r.afterEdit(r.visit.EditBook(r.Context(), v.Name, []fax.EntryChange{{Was: &fax.Entry{ID: r.PathValue("entry")}}}), "/book")
}

// afterEdit returns err if it is not nil. Otherwise it redirects to path, keeping the address
// book list's query parameters.
func (r *request) afterEdit(err error, path string) error {
	if err != nil {
		return err
	}
	http.Redirect(r.w, r.Request, r.bookQuery().address(path), http.StatusSeeOther)
	return nil
}
