package desk

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// localRoaming is a roaming store without gossip.
type localRoaming struct{ *roaming.Store }

func (r localRoaming) Edit(edits ...roaming.Edit) error {
	_, err := r.Write(time.Now(), edits...)
	return err
}

func (r localRoaming) Erase(owner string) error {
	_, _, err := r.Store.Erase(time.Now(), roaming.Profile, owner)
	_, _, more := r.Store.Erase(time.Now(), roaming.Personal, owner)
	return errors.Join(err, more)
}

func (r localRoaming) EraseBook(id string) error {
	_, _, err := r.Store.Erase(time.Now(), roaming.Shared, id)
	return err
}

// withBooks opens a desk with address books.
func withBooks(t *testing.T) (*Desk, *testCluster, localRoaming) {
	t.Helper()
	d, w := setUp(t)
	return d, w, fillBooks(t, d)
}

func fillBooks(t *testing.T, d *Desk) localRoaming {
	t.Helper()
	store, err := roaming.Open(filepath.Join(t.TempDir(), "roaming.db"), "north")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	d.books.Fill(localRoaming{store})
	return localRoaming{store}
}

func added(id, name string) []fax.EntryChange {
	return []fax.EntryChange{{Now: &fax.Entry{ID: id, Name: name}}}
}

func TestBookRights(t *testing.T) {
	d, w, _ := withBooks(t)
	ctx := t.Context()
	admin, clerk, other := login(t, d, "admin"), login(t, d, "clerk"), login(t, d, "other")
	wantKind(t, "a book made by a clerk", d.VisitOf(clerk).PutBook(ctx, "Office", nil, nil), fax.NotAllowed)
	for name, sharers := range map[string][2][]string{"Office": {}, "Courts": {nil, {"Clerk"}}, "Secret": {{"other"}, nil}} {
		if err := d.VisitOf(admin).PutBook(ctx, name, sharers[0], sharers[1]); err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range []fax.Session{clerk, other} {
		if err := d.VisitOf(s).EditBook(ctx, "", added("e1", s.Account)); err != nil {
			t.Fatal(err)
		}
	}
	may := func(err error) string {
		switch fax.KindOf(err) {
		case fax.NotFound:
			return "no"
		case fax.NotAllowed:
			return "read"
		}
		if err != nil {
			t.Error(err)
		}
		return "edit"
	}
	for _, c := range []struct {
		s    fax.Session
		book string
		want string
	}{
		{clerk, "Office", "read"}, {clerk, "courts", "edit"}, {clerk, "Secret", "no"}, {clerk, "Nowhere", "no"},
		{other, "Office", "read"}, {other, "Courts", "read"}, {other, "SECRET", "read"}, {admin, "Secret", "edit"},
	} {
		if got := may(d.VisitOf(c.s).EditBook(ctx, c.book, added("e2", "Court"))); got != c.want {
			t.Errorf("%s may %s in %s, want %s", c.s.Account, got, c.book, c.want)
		}
		_, entriesErr := d.VisitOf(c.s).Entries(ctx, c.book, "", 0, nil)
		_, groupsErr := d.VisitOf(c.s).BookGroups(ctx, c.book)
		_, findErr := d.VisitOf(c.s).Find(ctx, "court", c.book, false, 0, 0)
		for _, err := range []error{entriesErr, groupsErr, findErr} {
			if (c.want == "no") != (fax.KindOf(err) == fax.NotFound && err != nil) {
				t.Errorf("%s reads %s: %v", c.s.Account, c.book, err)
			}
		}
	}
	books, err := d.VisitOf(clerk).Books(ctx)
	if err != nil || len(books) != 3 || books[0].Name != "" || books[0].Size != 1 || !books[0].MayEdit || books[1].Name != "Courts" || !books[1].MayEdit || books[2].MayEdit {
		t.Errorf("%+v, %v", books, err)
	}
	if found, err := d.VisitOf(clerk).Find(ctx, "court", "", true, 0, 0); err != nil || len(found) != 1 || found[0].Book != "Courts" {
		t.Errorf("%+v, %v", found, err)
	}
	if entries, err := d.VisitOf(clerk).Entries(ctx, "", "", 0, nil); err != nil || len(entries) != 1 || entries[0].Name != "Clerk" {
		t.Errorf("the own book: %+v, %v", entries, err)
	}
	w.must(ledger.SetRights{Name: "clerk", Rights: fax.Individual | fax.MayEditShared})
	if got := may(d.VisitOf(clerk).EditBook(ctx, "Office", added("e3", "x"))); got != "edit" {
		t.Errorf("with the right to edit shared books the clerk may %s", got)
	}
	if err := d.VisitOf(clerk).Logout(ctx); err != nil {
		t.Fatal(err)
	}
	for what, err := range map[string]error{
		"edit": d.VisitOf(clerk).EditBook(ctx, "", added("e4", "x")), "profile": d.VisitOf(clerk).SetProfile(ctx, []fax.Setting{{Key: "a", Value: "b"}}),
		"group": d.VisitOf(clerk).EditBookGroup(ctx, "", fax.BookGroupChange{ID: "g"}),
	} {
		wantKind(t, what+" after logout", err, fax.BadLogin)
	}
}

// Removing an account or a book erases its roaming data, including data that arrives later.
func TestRoamingDataIsErased(t *testing.T) {
	d, w, r := withBooks(t)
	ctx := t.Context()
	admin, clerk := login(t, d, "admin"), login(t, d, "clerk")
	fill := func() {
		t.Helper()
		b, err := w.ledger.Book("Office")
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range []error{d.VisitOf(clerk).EditBook(ctx, "", added("e1", "Anna")), d.VisitOf(clerk).SetProfile(ctx, []fax.Setting{{Key: "send.cover", Value: "on"}}),
			d.VisitOf(admin).EditBook(ctx, "", added("e1", "Bert")), d.VisitOf(admin).EditBook(ctx, "Office", added("e1", "Court"))} {
			if e != nil {
				t.Fatal(e)
			}
		}
		if n, _ := r.Count(roaming.Shared, b.ID); n != 1 {
			t.Fatalf("%d entries", n)
		}
	}
	count := func() (n [4]int) {
		t.Helper()
		for i, k := range []roaming.Kind{roaming.Profile, roaming.Personal, roaming.Shared} {
			owners, err := r.Owners(k, "", 10)
			if err != nil {
				t.Fatal(err)
			}
			n[i] = len(owners)
		}
		return n
	}
	if err := d.VisitOf(admin).PutBook(ctx, "Office", nil, nil); err != nil {
		t.Fatal(err)
	}
	fill()
	if err := d.SweepOrphans(ctx); err != nil || count() != [4]int{1, 2, 1} {
		t.Errorf("a sweep has left %v, %v", count(), err)
	}
	if err := errors.Join(d.VisitOf(admin).DropAccount(ctx, "Clerk"), d.VisitOf(admin).DropBook(ctx, "office")); err != nil || count() != [4]int{0, 1, 0} {
		t.Errorf("left: %v, %v", count(), err)
	}
	if books, err := d.VisitOf(admin).Books(ctx); err != nil || len(books) != 1 {
		t.Errorf("%+v, %v", books, err)
	}
	for _, k := range []roaming.Key{record.Own("clerk").Entry("e2"), record.Profile("clerk").Setting("send.cover"), record.SharedBook("gone").Entry("e1"), record.Own("visitor/7").Entry("e1")} {
		if err := r.Edit(roaming.Edit{Key: k, Set: map[string]string{"name": "late"}}); err != nil { // from a partitioned node
			t.Fatal(err)
		}
	}
	w.cut(true)
	if err := d.SweepOrphans(ctx); err == nil || count() != [4]int{1, 3, 1} {
		t.Errorf("a node that is not up to date sweeps: %v, %v", count(), err)
	}
	w.cut(false)
	if err := d.SweepOrphans(ctx); err != nil || count() != [4]int{0, 1, 0} {
		t.Errorf("a sweep has left %v, %v", count(), err)
	}
}

// What a partitioned node wrote for a removed account does not reach a new account of that name.
func TestNamesakeGetsNoRoamingData(t *testing.T) {
	d, w, r := withBooks(t)
	ctx := t.Context()
	admin := d.VisitOf(login(t, d, "admin"))
	for range 2 { // the first clerk was created as by an earlier release
		old, _, err := w.ledger.Account("clerk")
		if err := errors.Join(err, admin.DropAccount(ctx, "clerk"), admin.AddAccount(ctx, "clerk", password, fax.Individual),
			r.Edit(roaming.Edit{Key: record.Own(old.Roams()).Entry("e1"), Set: map[string]string{"name": "late"}}), d.SweepOrphans(ctx)); err != nil {
			t.Fatal(err)
		}
		if entries, err := d.VisitOf(login(t, d, "clerk")).Entries(ctx, "", "", 0, nil); err != nil || len(entries) != 0 {
			t.Errorf("the new account has the entries %+v, %v", entries, err)
		}
		if owners, err := r.Owners(roaming.Personal, "", 10); err != nil || len(owners) != 0 {
			t.Errorf("a sweep has left the books of %q, %v", owners, err)
		}
	}
}

// An account's sessions and a book's readers get coalesced notifications of changes by
// others.
func TestFollow(t *testing.T) {
	d, _, _ := withBooks(t)
	ctx := t.Context()
	admin, first, second, other := login(t, d, "admin"), login(t, d, "clerk"), login(t, d, "clerk"), login(t, d, "other")
	if err := errors.Join(d.VisitOf(admin).PutBook(ctx, "Office", nil, nil), d.VisitOf(admin).PutBook(ctx, "Secret", []string{"other"}, nil)); err != nil {
		t.Fatal(err)
	}
	told := map[string]chan fax.Changed{}
	for _, s := range []fax.Session{first, second, other} {
		ch := make(chan fax.Changed, 100)
		told[s.ID] = ch
		leave := stay(d, s, listener{changed: func(c fax.Changed) error { ch <- c; return nil }})
		t.Cleanup(func() { leave(true) })
	}
	for _, err := range []error{d.VisitOf(first).EditBook(ctx, "", added("e1", "Anna")), d.VisitOf(first).SetProfile(ctx, []fax.Setting{{Key: "send.cover", Value: "on"}}),
		d.VisitOf(admin).EditBook(ctx, "Secret", added("e1", "x")), d.VisitOf(admin).EditBook(ctx, "Office", added("e1", "y"))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		s    fax.Session
		want fax.Changed
	}{{first, fax.Changed{Books: []string{"Office"}}}, {second, fax.Changed{Profile: true, Books: []string{"", "Office"}}}, {other, fax.Changed{Books: []string{"Office", "Secret"}}}} {
		var got fax.Changed
		for late := time.After(20 * time.Second); !slices.Equal(got.Books, c.want.Books) || got.Profile != c.want.Profile; {
			select {
			case news := <-told[c.s.ID]: // a slow machine may get two notifications
				got.Profile = got.Profile || news.Profile
				got.Books = append(got.Books, news.Books...)
				slices.Sort(got.Books)
				got.Books = slices.Compact(got.Books)
			case <-late:
				t.Fatalf("%s is told %+v, want %+v", c.s.Account, got, c.want)
			}
		}
	}
}

// WhoHas uses only readable books and returns each number as it was given.
func TestWhoHas(t *testing.T) {
	d, _, _ := withBooks(t)
	ctx := t.Context()
	admin, clerk, other := login(t, d, "admin"), login(t, d, "clerk"), login(t, d, "other")
	if err := d.VisitOf(admin).PutBook(ctx, "Office", nil, nil); err != nil {
		t.Fatal(err)
	}
	add := func(s fax.Session, book, name, number string) {
		t.Helper()
		e := fax.Entry{ID: "e" + fax.Digits(number)[1:] + strings.ToLower(name), Name: name, Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}
		if err := d.VisitOf(s).EditBook(ctx, book, []fax.EntryChange{{Now: &e}}); err != nil {
			t.Fatal(err)
		}
	}
	add(clerk, "", "Anna", "+49 30 5550102")
	add(admin, "Office", "Court", "0302")
	add(other, "", "Lee", "+49 30 5550102") // a shared number names all its entries
	add(other, "", "Kim", "+49305550102")
	for _, c := range []struct {
		s    fax.Session
		want map[string]string
	}{
		{clerk, map[string]string{"+49305550102": "Anna", "+49 30/5550102": "Anna", "0302": "Court"}},
		{other, map[string]string{"+49305550102": "Kim / Lee", "+49 30/5550102": "Kim / Lee", "0302": "Court"}},
	} {
		found, err := d.VisitOf(c.s).WhoHas(ctx, []string{"+49305550102", "+49 30/5550102", "0302", "0399", "COURT OF APPEAL", ""})
		if err != nil || len(found) != len(c.want) {
			t.Errorf("%s: %+v, %v", c.s.Account, found, err)
		}
		for _, f := range found {
			if n := f.Entry.Numbers[0].Number; f.Entry.Name != c.want[n] {
				t.Errorf("%s: %s is %s, want %s", c.s.Account, n, f.Entry.Name, c.want[n])
			}
		}
	}
}

// A group must not keep faxing to a number that was corrected in its member's entry.
func TestResolveRefusesOutdatedNumber(t *testing.T) {
	d, _, _ := withBooks(t)
	ctx, v, group := t.Context(), d.VisitOf(login(t, d, "clerk")), "Labs"
	entry := func(number string) *fax.Entry {
		return &fax.Entry{ID: "e1", Name: "Lab", Numbers: []fax.Reachable{{Number: number, Kind: fax.FaxNumber}}}
	}
	if err := errors.Join(v.EditBook(ctx, "", []fax.EntryChange{{Now: entry("0301")}}),
		v.EditBookGroup(ctx, "", fax.BookGroupChange{ID: "g", Name: &group, Add: []fax.Member{{Entry: "e1", Number: "0301"}}})); err != nil {
		t.Fatal(err)
	}
	if to, err := v.Resolve(ctx, group); err != nil || len(to) != 1 || to[0].Number != "0301" {
		t.Fatalf("Resolve = %v, %v; want the chosen number", to, err)
	}
	if err := v.EditBook(ctx, "", []fax.EntryChange{{Was: entry("0301"), Now: entry("0302")}}); err != nil {
		t.Fatal(err)
	}
	wantKind(t, "the group after the correction", errorOf(v.Resolve(ctx, group)), fax.Invalid)
}
