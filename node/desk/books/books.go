// Package books controls access to personal and shared address books and to roaming
// profiles.
package books

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/news"
	"github.com/faxmesh/faxmesh/node/ids"
)

// Limits on one response. The client protocol has the same limits.
const (
	MaxEntries     = 10_000
	MaxFound       = 200
	maxChanges     = 500
	maxChangeToken = 24 << 10
)

// readScopes are the scopes that each let a script read address books and the profile.
const readScopes = fax.ScopeSend | fax.ScopeBooks

// Roaming is this node's store of profiles and address books.
type Roaming interface {
	addressbook.Store
	Owners(kind roaming.Kind, after string, limit int) ([]string, error)
	// Edit changes records atomically. The change is durable here and replicated
	// asynchronously.
	Edit(edits ...roaming.Edit) error
	// Erase deletes the profile and personal address book of an owner (fax.Account.Roams)
	// cluster-wide. EraseBook deletes the content of a shared book.
	Erase(owner string) error
	EraseBook(id string) error
}

// All holds a node's profiles and address books.
type All struct {
	office *access.Office
	news   *news.News
	Texts  *search.TextIndex // searched by Query; may be nil
	// Mirrored reports whether a shared book is a copy of the directory; it may be nil.
	Mirrored func(book string) bool
	Roaming
	records *addressbook.Books // nil until Fill is called
}

// New returns a node's set of profiles and address books. Call Fill to give it a store.
func New(o *access.Office, n *news.News) *All { return &All{office: o, news: n} }

// Fill sets the store of profiles and address books. Call it before using them.
func (s *All) Fill(r Roaming) { s.Roaming, s.records = r, addressbook.New(r, r.Edit) }

// Library provides the address book and profile operations for one caller.
type Library struct {
	access.Person
	all *All
}

// For returns the address book and profile operations, authorized as user p.
func (s *All) For(p access.Person) Library { return Library{p, s} }

// mayRead reports whether an account may read a shared address book. Visitors (temporary
// accounts) must be listed as readers even if the book is open to all.
func mayRead(a fax.Account, b *fax.AddressBook) bool {
	return a.Rights&(fax.MayEditShared|fax.MayAdminister) != 0 || !b.Limited && !a.Visitor || named(b.Readers, a) || named(b.Editors, a)
}

func mayEdit(a fax.Account, b *fax.AddressBook) bool {
	return a.Rights.Has(fax.MayEditShared) || named(b.Editors, a)
}

func named(names []string, a fax.Account) bool {
	return slices.ContainsFunc(names, func(n string) bool { return fax.Fold(n) == fax.Fold(a.Name) })
}

// book returns the named address book if the account may read it. If edit is true, the
// account must also be allowed to change it. An empty name means the personal book.
func (s *All) book(a fax.Account, name string, edit bool) (record.Book, error) {
	if name == "" {
		return record.Own(a.Roams()), nil
	}
	b, err := s.office.Ledger.Book(naming.Composed(name))
	if err != nil && fax.KindOf(err) != fax.NotFound {
		return record.Book{}, err
	}
	switch {
	case err != nil || !mayRead(a, &b):
		return record.Book{}, fax.Errorf(fax.NotFound, "there is no shared address book %.80q that you may read; see: faxmesh book books", name)
	case edit && !mayEdit(a, &b):
		return record.Book{}, fax.Errorf(fax.NotAllowed, "the address book %q is read-only for you; to change it you must have the right %s or be one of its editors", b.Name, fax.MayEditShared)
	}
	return record.SharedBook(b.ID), nil
}

// Readable lists the address books that an account may read, its own first. shared has the
// definitions of the shared books among them.
func (s *All) Readable(a fax.Account) (books []addressbook.Named, shared []fax.AddressBook, err error) {
	books = []addressbook.Named{{Name: "", Book: record.Own(a.Roams())}}
	all, err := s.office.Ledger.Books()
	for _, b := range all {
		if mayRead(a, &b) {
			books = append(books, addressbook.Named{Name: b.Name, Book: record.SharedBook(b.ID)})
			shared = append(shared, b)
		}
	}
	return books, shared, err
}

// Known lists the address books that an account may read, or none if this node has no address
// book store.
func (s *All) Known(a fax.Account) (books []addressbook.Named, err error) {
	if s.records != nil {
		books, _, err = s.Readable(a)
	}
	return books, err
}

// Books lists the address books that the account may read, its own first.
func (l Library) Books(_ context.Context) ([]fax.AddressBook, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	named, shared, err := l.all.Readable(a)
	if err != nil {
		return nil, err
	}
	list := []fax.AddressBook{{MayEdit: true}}
	for _, b := range shared {
		if b.MayEdit = mayEdit(a, &b); !b.MayEdit && !a.Rights.Has(fax.MayAdminister) {
			b.Readers, b.Editors = nil, nil
		}
		list = append(list, b)
	}
	for i := range list {
		if list[i].Size, err = l.all.records.Size(named[i].Book); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// Entries returns up to limit entries of an address book, starting after afterID. If
// onlyIDs is not empty, it returns the entries with those ids instead.
func (l Library) Entries(_ context.Context, book, afterID string, limit int, onlyIDs []string) ([]fax.Entry, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	b, err := l.all.book(a, book, false)
	if err != nil {
		return nil, err
	}
	if len(onlyIDs) > 0 {
		return l.all.records.Some(b, onlyIDs)
	}
	if limit <= 0 || limit > MaxEntries {
		limit = MaxEntries
	}
	return l.all.records.Entries(b, afterID, limit)
}

// Find searches the named address book or, if allBooks is true, every book that the caller may
// read. It omits matches weaker than minMatch.
func (l Library) Find(ctx context.Context, query, book string, allBooks bool, minMatch fax.Likeness, limit int) ([]fax.Found, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	var books []addressbook.Named
	if allBooks {
		books, _, err = l.all.Readable(a)
	} else {
		var one record.Book
		one, err = l.all.book(a, book, false)
		books = []addressbook.Named{{Name: book, Book: one}}
	}
	if err != nil {
		return nil, err
	}
	if limit <= 0 || limit > MaxFound {
		limit = MaxFound
	}
	return l.all.records.Find(ctx, books, query, minMatch, limit)
}

// EditBook changes entries of a book. A new fax number that is local gets the caller's area code.
func (l Library) EditBook(_ context.Context, book string, changes []fax.EntryChange) error {
	changes = l.withAreas(changes)
	return l.editBook(book, fmt.Sprintf("%d entries", len(changes)), func(b record.Book) ([]roaming.Key, error) {
		if b.Kind == roaming.Shared && l.all.Mirrored != nil && l.all.Mirrored(book) {
			return nil, fax.Errorf(fax.Conflict, "the address book %q is a copy of the directory, which would undo this change; make it there", book)
		}
		var keys []roaming.Key
		for i := range changes {
			if err := changes[i].Check(); err != nil {
				return nil, err
			}
			if changes[i].Now != nil {
				keys = append(keys, b.Entry(changes[i].Now.ID))
			} else {
				keys = append(keys, b.Entry(changes[i].Was.ID))
			}
		}
		return keys, l.all.records.Edit(b, changes)
	})
}

// editBook authorizes and applies a change to an address book, and notifies other clients.
// Changes to shared books go into the activity record.
func (l Library) editBook(book, detail string, change func(record.Book) ([]roaming.Key, error)) error {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return err
	}
	b, err := l.all.book(a, book, true)
	if err != nil {
		return err
	}
	keys, err := change(b)
	if err != nil {
		return err
	}
	if b.Kind == roaming.Shared {
		l.Note(fax.Activity{At: access.Now(), Who: a.By(), Node: l.Node, What: "edit-book", Object: book, Detail: detail})
	}
	l.all.news.Changed(keys, l.Client())
	return nil
}

// FlushRoaming waits, for a bounded time, until the live nodes have stored the earlier changes to
// address books and profiles. It is separate from the changes so that an import waits only once.
func (l Library) FlushRoaming(ctx context.Context) {
	if replicated, ok := l.all.Roaming.(interface{ Flush(context.Context) }); ok {
		replicated.Flush(ctx)
	}
}

// BookGroups lists the groups of a book, without their members.
func (l Library) BookGroups(_ context.Context, book string) ([]fax.BookGroup, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return nil, err
	}
	b, err := l.all.book(a, book, false)
	if err != nil {
		return nil, err
	}
	return l.all.records.Groups(b)
}

// BookGroup returns a group with its members.
func (l Library) BookGroup(_ context.Context, book, id string) (fax.BookGroup, error) {
	a, err := l.WhoFor(readScopes, 0)
	if err != nil {
		return fax.BookGroup{}, err
	}
	b, err := l.all.book(a, book, false)
	if err != nil {
		return fax.BookGroup{}, err
	}
	return l.all.records.Group(b, id)
}

// EditBookGroup creates, changes or removes a group.
func (l Library) EditBookGroup(_ context.Context, book string, c fax.BookGroupChange) error {
	return l.editBook(book, "a group", func(b record.Book) ([]roaming.Key, error) {
		if err := c.Check(); err != nil {
			return nil, err
		}
		return []roaming.Key{b.Group(c.ID)}, l.all.records.EditGroup(b, c)
	})
}

// PutBook creates a shared address book, or changes its readers and editors. An empty readers
// list opens the book to everybody. If a restricted book has lost all its readers, an empty list
// is refused as ambiguous; pass fax.AllReaders to open it.
func (l Library) PutBook(ctx context.Context, name string, readers, editors []string) error {
	a, err := l.bookAdmin(ctx)
	if err != nil {
		return err
	}
	switch old, err := l.Ledger.Book(naming.Composed(name)); {
	case err != nil && fax.KindOf(err) != fax.NotFound:
		return err
	case len(readers) == 1 && readers[0] == fax.AllReaders:
		readers = nil
	case len(readers) == 0 && old.Limited && len(old.Readers) == 0:
		return fax.Errorf(fax.Conflict, "the address book %q has no readers left; name new ones, or give the reader %q to open it to everybody", old.Name, fax.AllReaders)
	}
	_, err = l.Propose(ctx, ledger.PutBook{ID: ids.New(time.Now()), Name: naming.Composed(name), Readers: naming.All(readers), Editors: naming.All(editors),
		By: a.By(), Node: l.Node, At: access.Now()})
	return err
}

// DropBook removes a shared book and its content.
func (l Library) DropBook(ctx context.Context, name string) error {
	a, err := l.bookAdmin(ctx)
	if err != nil {
		return err
	}
	b, err := l.Ledger.Book(naming.Composed(name))
	if err != nil {
		return err
	}
	if _, err := l.Propose(ctx, ledger.DropBook{Name: b.Name, By: a.By(), Node: l.Node, At: access.Now()}); err != nil {
		return err
	}
	if err := l.all.EraseBook(b.ID); err != nil { // Sweep will retry; the book itself is gone
		l.Log.Error("cannot erase the entries of a removed address book; will retry", "book", b.Name, "err", err)
	}
	return nil
}

func (l Library) bookAdmin(ctx context.Context) (fax.Account, error) {
	if _, err := l.Freshen(ctx, "administration"); err != nil {
		return fax.Account{}, err
	}
	a, err := l.WhoFor(fax.ScopeAdmin, 0)
	if err == nil && a.Rights&(fax.MayAdminister|fax.MayEditShared) == 0 {
		err = fax.Errorf(fax.NotAllowed, "the account %s may not manage shared address books; it needs the right %s", a.Name, fax.MayEditShared)
	}
	return a, err
}
