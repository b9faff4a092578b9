package addressbook

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// site is a Books with its store.
type site struct {
	*Books
	store *roaming.Store
	ahead time.Duration // clock offset
}

func open(t *testing.T, name string) *site {
	t.Helper()
	store, err := roaming.Open(filepath.Join(t.TempDir(), name), name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	s := &site{store: store}
	s.Books = New(store, func(edits ...roaming.Edit) error {
		_, err := store.Write(time.Now().Add(s.ahead), edits...)
		return err
	})
	return s
}

// syncFrom merges all records of other into s.
func (s *site) syncFrom(t *testing.T, other *site) {
	t.Helper()
	v, err := s.store.Vector()
	if err != nil {
		t.Fatal(err)
	}
	p, err := other.store.Page(time.Now(), roaming.Ask{Vector: v})
	if err != nil || p.More || p.Cut {
		t.Fatalf("%+v, %v", p, err)
	}
	if _, err := s.store.Merge(time.Now(), p); err != nil {
		t.Fatal(err)
	}
}

var (
	own    = record.Own("anna")
	office = record.SharedBook("b1")
	all    = []Named{{"", own}, {"Office", office}}
)

func entry(id, name string, numbers ...string) fax.Entry {
	e := fax.Entry{ID: id, Name: name}
	for _, n := range numbers {
		e.Numbers = append(e.Numbers, fax.Reachable{Number: n, Kind: fax.FaxNumber})
	}
	return e
}

func (s *site) add(t *testing.T, b record.Book, entries ...fax.Entry) {
	t.Helper()
	var changes []fax.EntryChange
	for _, e := range entries {
		changes = append(changes, fax.EntryChange{Now: &e})
	}
	if err := s.Edit(b, changes); err != nil {
		t.Fatal(err)
	}
}

func (s *site) one(t *testing.T, b record.Book, id string) fax.Entry {
	t.Helper()
	entries, err := s.Some(b, []string{id, "nobody"})
	if err != nil || len(entries) != 1 {
		t.Fatalf("%+v, %v", entries, err)
	}
	return entries[0]
}

// Concurrent edits to different fields of an entry at partitioned nodes are both kept.
func TestConcurrentEdits(t *testing.T) {
	a, b := open(t, "north"), open(t, "south")
	a.add(t, office, entry("e1", "Court", "1"), entry("e2", "Registry", "2"))
	b.syncFrom(t, a)
	was := a.one(t, office, "e1")
	left, right := was, was
	left.Company, left.Numbers = "High Court", []fax.Reachable{{Number: "11", Kind: fax.FaxNumber}}
	right.Notes, right.Numbers = "Mondays", append(slices.Clone(was.Numbers), fax.Reachable{Number: "12", Kind: fax.MobileNumber})
	for s, now := range map[*site]*fax.Entry{a: &left, b: &right} {
		if err := s.Edit(office, []fax.EntryChange{{Was: &was, Now: now}}); err != nil {
			t.Fatal(err)
		}
	}
	name := "Courts"
	if err := a.EditGroup(office, fax.BookGroupChange{ID: "g1", Name: &name, Add: []fax.Member{{Entry: "e1"}}}); err != nil {
		t.Fatal(err)
	}
	if err := b.EditGroup(office, fax.BookGroupChange{ID: "g1", Name: &name, Add: []fax.Member{{Entry: "e2"}}}); err != nil {
		t.Fatal(err)
	}
	a.syncFrom(t, b)
	b.syncFrom(t, a)
	for _, s := range []*site{a, b} {
		e := s.one(t, office, "e1")
		if e.Company != "High Court" || e.Notes != "Mondays" || len(e.Numbers) != 2 || e.Numbers[0].Number != "11" || e.Numbers[1].Number != "12" {
			t.Errorf("joined: %+v", e)
		}
		if g, err := s.Group(office, "g1"); err != nil || g.Name != name || len(g.Members) != 2 {
			t.Errorf("joined: %+v, %v", g, err)
		}
	}
}

func TestEdit(t *testing.T) {
	s := open(t, "north")
	s.add(t, own, entry("e1", "Anna", "1"), entry("e2", "Bert", "2"))
	was := s.one(t, own, "e1")
	if err := s.Edit(own, []fax.EntryChange{{Was: &was}, {Was: &was}}); err != nil { // deleting twice is harmless
		t.Fatal(err)
	}
	now := was
	now.Title = "Clerk"
	if err := s.Edit(own, []fax.EntryChange{{Was: &was, Now: &now}}); fax.KindOf(err) != fax.Conflict {
		t.Errorf("what was removed is changed: %v", err)
	}
	if entries, err := s.Entries(own, "", 10); err != nil || len(entries) != 1 || entries[0].ID != "e2" || entries[0].Changed == 0 {
		t.Errorf("%+v, %v", entries, err)
	}
	if entries, err := s.Entries(own, "e2", 10); err != nil || len(entries) != 0 {
		t.Errorf("after the last: %+v, %v", entries, err)
	}
	if entries, err := s.Entries(office, "", 10); err != nil || len(entries) != 0 {
		t.Errorf("another book: %+v, %v", entries, err)
	}
	// Merged additions exceed the limit; the next addition is rejected.
	e := s.one(t, own, "e2")
	for i := range fax.MaxNumbers {
		more := fax.Entry{ID: "e2", Name: "Bert", Numbers: []fax.Reachable{{Number: fmt.Sprint(100 + i), Kind: fax.FaxNumber}}}
		err := s.Edit(own, []fax.EntryChange{{Now: &more}})
		if want := i == fax.MaxNumbers-1; (fax.KindOf(err) == fax.TooLarge && err != nil) != want {
			t.Errorf("number %d: %v", i, err)
		}
	}
	// Cleared fields do not use up the field limit.
	for i := range 3 * roaming.MaxFields {
		was = s.one(t, own, "e2")
		e = was
		e.Numbers = []fax.Reachable{{Number: fmt.Sprint(1000 + i), Kind: fax.FaxNumber}}
		if err := s.Edit(own, []fax.EntryChange{{Was: &was, Now: &e}}); err != nil {
			t.Fatal(err)
		}
	}
	if got := s.one(t, own, "e2"); got.Name != "Bert" || len(got.Numbers) != 1 || got.Numbers[0].Number != e.Numbers[0].Number {
		t.Errorf("after many changes: %+v", got)
	}
}

func TestGroups(t *testing.T) {
	s := open(t, "north")
	s.add(t, own, entry("e1", "Anna", "1"), entry("e2", "Bert", "2"), entry("e3", "Carl", "3"))
	name, notes := "Team", "all of us"
	edit := func(c fax.BookGroupChange) error { c.ID = "g1"; return s.EditGroup(own, c) }
	if err := edit(fax.BookGroupChange{Add: []fax.Member{{Entry: "e1"}}}); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a member of no group: %v", err)
	}
	if err := edit(fax.BookGroupChange{Name: &name, Notes: &notes, Add: []fax.Member{{Entry: "e1", Number: "1"}, {Entry: "e2"}, {Entry: "e3"}}}); err != nil {
		t.Fatal(err)
	}
	if err := edit(fax.BookGroupChange{Add: []fax.Member{{Entry: "e9"}}}); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a member that is no entry: %v", err)
	}
	if err := edit(fax.BookGroupChange{Remove: []string{"e2"}}); err != nil {
		t.Fatal(err)
	}
	e3 := s.one(t, own, "e3")
	if err := s.Edit(own, []fax.EntryChange{{Was: &e3}}); err != nil {
		t.Fatal(err)
	}
	if g, err := s.Group(own, "g1"); err != nil || g.Name != name || g.Notes != notes || !slices.Equal(g.Members, []fax.Member{{Entry: "e1", Number: "1"}}) {
		t.Errorf("%+v, %v", g, err)
	}
	if n, _ := s.Size(own); n != 4 { // e1, e2, g1, one member
		t.Errorf("%d records are left", n)
	}
	if groups, err := s.Groups(own); err != nil || len(groups) != 1 || groups[0].ID != "g1" {
		t.Errorf("%+v, %v", groups, err)
	}
	if err := edit(fax.BookGroupChange{Drop: true}); err != nil {
		t.Fatal(err)
	}
	if n, _ := s.Size(own); n != 2 {
		t.Errorf("%d records are left of a group", n-2)
	}
	if _, err := s.Group(own, "g1"); fax.KindOf(err) != fax.NotFound {
		t.Error(err)
	}
}

func TestFind(t *testing.T) {
	s := open(t, "north")
	mueller := entry("e1", "Anna Müller", "+49 30 1234")
	mueller.Company, mueller.Mails = "High Court", []fax.Mail{{Address: "anna@court.example"}}
	split := fax.Entry{ID: "e2", Given: "Bert", Family: "Court"}
	s.add(t, own, mueller, split)
	s.add(t, office, entry("e3", "Anna Muller", "7"), entry("e4", "Court", "8"))
	name := "Court clerks"
	if err := s.EditGroup(office, fax.BookGroupChange{ID: "g1", Name: &name}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		words string
		least fax.Likeness
		want  string
	}{
		{"anna müller", 0, "1:e1 2:Office/e3"},
		{"Anna Muller", fax.Confused, "1:Office/e3 2:e1"},
		{"court", fax.Confused, "1:Office/e4"},
		{"court", fax.Begins, "1:Office/e4 3:e1 3:e2 3:Office/g1"},
		{"Court, Bert", 0, "1:e2"},
		{"1234", 0, "4:e1"}, {"+49301234", 0, "1:e1"}, {"anna@", 0, "3:e1"}, {"nobody", 0, ""},
	} {
		found, err := s.Find(t.Context(), all, c.words, c.least, 10)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, f := range found {
			id, book := "", f.Book
			if f.Entry != nil {
				id = f.Entry.ID
			} else {
				id = f.Group.ID
			}
			if book != "" {
				book += "/"
			}
			got = append(got, fmt.Sprint(f.Likeness, ":", book, id))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%q: %q, want %q", c.words, got, c.want)
		}
	}
	if found, err := s.Find(t.Context(), all[:1], "court", 0, 1); err != nil || len(found) != 1 {
		t.Errorf("%+v, %v", found, err)
	}
	if _, err := s.Find(t.Context(), all, " \u200b", 0, 10); fax.KindOf(err) != fax.Invalid {
		t.Error(err)
	}
}

func TestProfile(t *testing.T) {
	s := open(t, "north")
	set := func(settings ...fax.Setting) error { return s.SetProfile("anna", settings) }
	if err := set(fax.Setting{Key: "send.cover", Value: "on"}, fax.Setting{Key: "x-plugin.depth", Value: "7"}); err != nil {
		t.Fatal(err)
	}
	if err := set(fax.Setting{Key: "send.retries", Value: "5"}, fax.Setting{Key: "send.cover", Value: "maybe"}); fax.KindOf(err) != fax.Invalid {
		t.Errorf("a wrong value: %v", err)
	}
	if err := set(fax.Setting{Key: "x-plugin.depth"}, fax.Setting{Key: "nothing"}); err != nil {
		t.Fatal(err)
	}
	p, err := s.Profile("anna")
	if err != nil || len(p) != 1 || !fax.Profile(p).On("send.cover") || p[0].Changed == 0 {
		t.Errorf("%+v, %v", p, err)
	}
	for i := range fax.MaxSettings - 1 {
		if err := set(fax.Setting{Key: fmt.Sprint("k", i), Value: "1"}); err != nil {
			t.Fatal(err)
		}
	}
	if err := set(fax.Setting{Key: "more", Value: "1"}); fax.KindOf(err) != fax.TooLarge {
		t.Errorf("one too many: %v", err)
	}
	if err := set(fax.Setting{Key: "k1", Value: "2"}); err != nil {
		t.Errorf("a change in a full profile: %v", err)
	}
}

func TestChanges(t *testing.T) {
	s := open(t, "north")
	ask := func(token []byte) fax.Changes {
		t.Helper()
		c, err := s.Changes("anna", all, token, 5, 1000)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	s.add(t, own, entry("e1", "Anna"))
	first := ask(nil)
	if !first.All || len(first.Token) == 0 {
		t.Errorf("%+v", first)
	}
	name := "Team"
	s.add(t, office, entry("e1", "Court"), entry("e2", "Bert"))
	if err := s.EditGroup(office, fax.BookGroupChange{ID: "e1", Name: &name, Add: []fax.Member{{Entry: "e1"}, {Entry: "e2"}}}); err != nil {
		t.Fatal(err)
	}
	s.add(t, record.SharedBook("secret"), entry("e9", "Nobody's"))
	if err := s.SetProfile("anna", []fax.Setting{{Key: "send.cover", Value: "on"}}); err != nil {
		t.Fatal(err)
	}
	c, err := s.Changes("anna", all, first.Token, 10, 1000)
	if err != nil || c.All || !c.Profile ||
		len(c.Books) != 1 || c.Books[0].Book != "Office" ||
		!slices.Equal(c.Books[0].Entries, []string{"e1", "e2"}) ||
		!slices.Equal(c.Books[0].Groups, []string{"e1"}) {
		t.Errorf("%+v, %v", c, err)
	}
	if c := ask(first.Token); !c.All {
		t.Errorf("more than the limit: %+v", c)
	}
	if c := ask(c.Token); c.All || c.Profile || len(c.Books) != 0 {
		t.Errorf("nothing has changed: %+v", c)
	}
	if c, _ := s.Changes("anna", all, nil, 10, 5); c.Token != nil {
		t.Error("a token over the limit is given")
	}
	if _, err := s.Changes("anna", all, []byte("x"), 10, 1000); fax.KindOf(err) != fax.Invalid {
		t.Error(err)
	}
}
