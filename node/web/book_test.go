package web

import (
	"context"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// fakeBooks holds address books, and records changes without applying them.
type fakeBooks struct {
	books   []fax.AddressBook
	entries map[string][]fax.Entry

	changes []fax.EntryChange
	groups  []fax.BookGroupChange
}

func (l *fakeBooks) desk() *fakeDesk {
	return &fakeDesk{on: overrides{
		Books:         l.Books,
		Entries:       l.Entries,
		Find:          l.Find,
		BookGroups:    l.BookGroups,
		BookGroup:     l.BookGroup,
		EditBook:      l.EditBook,
		EditBookGroup: l.EditBookGroup,
	}}
}

func (l *fakeBooks) Books(context.Context) ([]fax.AddressBook, error) { return l.books, nil }

// Entries has only a first page.
func (l *fakeBooks) Entries(_ context.Context, book, after string, limit int, only []string) (all []fax.Entry, err error) {
	if after != "" {
		return nil, nil
	}
	for _, e := range l.entries[book] {
		if len(only) == 0 || slices.Contains(only, e.ID) {
			all = append(all, e)
		}
	}
	return all[:min(limit, len(all))], nil
}

func (l *fakeBooks) Find(_ context.Context, words, book string, all bool, _ fax.Likeness, _ int) (found []fax.Found, err error) {
	for _, b := range l.books {
		for _, e := range l.entries[b.Name] {
			if (all || b.Name == book) && strings.Contains(e.Name, words) {
				found = append(found, fax.Found{Book: b.Name, Entry: &e})
			}
		}
	}
	return found, nil
}

func (l *fakeBooks) BookGroups(_ context.Context, book string) ([]fax.BookGroup, error) {
	if book != "Courts" {
		return nil, nil
	}
	return []fax.BookGroup{{ID: "g1", Name: "All & sundry"}}, nil
}

func (l *fakeBooks) BookGroup(_ context.Context, book, id string) (fax.BookGroup, error) {
	if book != "Courts" || id != "g1" {
		return fax.BookGroup{}, fax.Errorf(fax.NotFound, "there is no such group")
	}
	return fax.BookGroup{ID: id, Name: "All & sundry", Members: []fax.Member{{Entry: "e2", Number: "0499"}}}, nil
}

func (l *fakeBooks) EditBook(_ context.Context, book string, changes []fax.EntryChange) error {
	i := slices.IndexFunc(l.books, func(b fax.AddressBook) bool { return b.Name == book })
	if !l.books[i].MayEdit {
		return fax.Errorf(fax.NotAllowed, "you may read the address book %q, not change it", book)
	}
	for _, c := range changes {
		if err := c.Check(); err != nil {
			return err
		}
	}
	l.changes = append(l.changes, changes...)
	return nil
}

func (l *fakeBooks) EditBookGroup(_ context.Context, _ string, c fax.BookGroupChange) error {
	l.groups = append(l.groups, c)
	return c.Check()
}

// openBookDesk signs in at a desk with a personal address book and two shared ones.
func openBookDesk(t *testing.T) (*browser, *fakeBooks) {
	books := []fax.AddressBook{{MayEdit: true}, {Name: "Courts", ID: "c1", MayEdit: true}, {Name: "Bank <1>", ID: "b1"}}
	l := &fakeBooks{books: books, entries: map[string][]fax.Entry{
		"": {{ID: "e1", Name: "Saltmere Pharmacy", Numbers: []fax.Reachable{{Number: "0302", Kind: fax.FaxNumber}, {Number: "0303", Kind: fax.WorkNumber}}}},
		"Courts": {{
			ID:      "e2",
			Name:    hostile,
			Notes:   hostile,
			Company: "County",
			Mails:   []fax.Mail{{Address: "a@b.example"}},
			Numbers: []fax.Reachable{{Number: "0400", Kind: fax.FaxNumber, Label: "registry"}},
		}},
		"Bank <1>": {{ID: "e3", Name: "Accounts"}},
	}}
	s := New(Config{Desk: fakeLogin{l.desk()}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	return b, l
}

func TestBook(t *testing.T) {
	b, _ := openBookDesk(t)
	for _, c := range []struct {
		path string
		has  []string
		not  []string
	}{
		{"/book", []string{"Saltmere Pharmacy", "Accounts", "0400, County", `href="/book/c1/e2"`, "Bank <1>"}, nil},
		{"/book?in=b1", []string{"Accounts", `href="/book/b1/e3?in=b1"`}, []string{"Saltmere"}},
		{"/book?search=Salt", []string{"Saltmere", `href="/book/own/e1?search=Salt"`}, []string{"Accounts"}},
		{"/book?search=Salt&in=c1", []string{"No matching entries"}, []string{"Saltmere Ph"}},
		{"/book/own/e1", []string{`/new?name=Saltmere+Pharmacy&number=0302"`, "0303", `action="/book/own/e1/delete"`}, []string{"number=0303"}},
		{"/book?in=c1", []string{`href="/book/c1/group/g1?in=c1"`}, nil},
		{"/book/c1/group/g1", []string{`/new?name=All+%26+sundry&number=group%3Ag1%3ACourts"`, "The number has changed.", "Send a fax to all"}, []string{"0499"}},
		{"/book/b1/e3", []string{"none"}, []string{"/delete", `action="/book/b1/e3"`, "Send a fax"}},
		{"/book/new-entry?in=c1", []string{`value="c1" selected`, "visible only to you"}, []string{`value="b1"`}},
		{"/new?number=0302&name=" + url.QueryEscape(hostile), []string{`data-number="0302"`}, nil},
	} {
		w := b.get(c.path)
		page := html.UnescapeString(w.Body.String())
		for _, want := range c.has {
			if !strings.Contains(page, want) {
				t.Errorf("%s: %d, without %q", c.path, w.Code, want)
			}
		}
		for _, not := range c.not {
			if strings.Contains(page, not) {
				t.Errorf("%s has %q", c.path, not)
			}
		}
		if strings.Contains(w.Body.String(), hostile) {
			t.Errorf("%s: text of people is part of the page", c.path)
		}
	}
	for _, path := range []string{"/book/own/none", "/book/none/e1", "/book?in=none", "/book/own/group/g1"} {
		if w := b.get(path); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
}

func TestEditBook(t *testing.T) {
	b, l := openBookDesk(t)
	was := html.UnescapeString(regexp.MustCompile(`name="was" value="([^"]*)"`).FindStringSubmatch(b.get("/book/c1/e2").Body.String())[1])
	form := url.Values{"was": {was}, "name": {"Court"}, "company": {"County"}, "notes": {hostile}, "kind": {"fax", "work"}, "number": {"0401", " 0402 ", ""}}
	if w := b.post("/book/c1/e2?search=C", form); w.Code != http.StatusSeeOther || w.Header().Get("Location") != "/book/c1/e2?search=C" {
		t.Fatalf("%d\n%s", w.Code, w.Body)
	}
	c := l.changes[0]
	if c.Was.Name != hostile || c.Now.Name != "Court" || c.Now.ID != "e2" || c.Was.Notes != c.Now.Notes ||
		!slices.Equal(c.Now.Numbers, []fax.Reachable{{Number: "0401", Kind: fax.FaxNumber, Label: "registry"}, {Number: "0402", Kind: fax.WorkNumber}}) {
		t.Errorf("changed from %+v to %+v", c.Was, c.Now)
	}
	if w := b.post("/book/new-entry", url.Values{
		"book":   {"own"},
		"name":   {"Ward 4"},
		"kind":   {"fax"},
		"number": {"0304"},
	}); w.Header().Get("Location") != "/book/own/id1" || l.changes[1].Was != nil || l.changes[1].Now.Name != "Ward 4" {
		t.Errorf("%d, %+v\n%s", w.Code, l.changes, w.Body)
	}
	if w := b.post("/book/own/e1/delete", nil); w.Header().Get("Location") != "/book" || l.changes[2].Now != nil || l.changes[2].Was.ID != "e1" {
		t.Errorf("%d, %+v", w.Code, l.changes)
	}
	for _, c := range []struct {
		path string
		form url.Values
		code int
		says string
	}{
		{"/book/new-entry", url.Values{"book": {"own"}, "notes": {"typed"}}, http.StatusUnprocessableEntity, "An entry needs a name, a company or a number."},
		{"/book/new-entry", url.Values{"book": {"own"}, "notes": {"typed"}, "number": {"nobody"}}, http.StatusUnprocessableEntity, "typed"},
		{"/book/new-entry", url.Values{"book": {"b1"}, "name": {"x"}}, http.StatusForbidden, "not change it"},
		{"/book/c1/e2", url.Values{"was": {was}, "name": {"typed"}, "number": {"nobody"}}, http.StatusUnprocessableEntity, `value="typed"`},
		{"/book/c1/e2", url.Values{"was": {"{"}}, http.StatusUnprocessableEntity, "try again"},
		{"/book/b1/e3", url.Values{"name": {"x"}}, http.StatusForbidden, "not change it"},
		{"/book/b1/e3/delete", nil, http.StatusForbidden, "not change it"},
	} {
		if w := b.post(c.path, c.form); w.Code != c.code || !strings.Contains(html.UnescapeString(w.Body.String()), c.says) {
			t.Errorf("%s with %v: %d, without %q\n%s", c.path, c.form, w.Code, c.says, w.Body)
		}
	}
	if len(l.changes) != 3 {
		t.Errorf("%d changes", len(l.changes))
	}
}
