// Package books is the address books of people and offices, and the settings that follow
// an account from machine to machine: who may read and change which.
package books

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/news"
	"github.com/faxmesh/faxmesh/node/ids"
)

// Limits of one answer about address books; the door's are the same.
const (
	MaxEntries     = 10_000
	MaxFound       = 200
	maxChanges     = 500
	maxChangeToken = 24 << 10
)

// reading are the scopes with which a script reads address books and the profile.
const reading = fax.ScopeSend | fax.ScopeBooks

// Roaming is the profiles and address books that this node has.
type Roaming interface {
	addressbook.Store
	Owners(kind roaming.Kind, after string, limit int) ([]string, error)
	// Edit changes records, all or none, durably here, soon elsewhere.
	Edit(edits ...roaming.Edit) error
	// Erase deletes an account's profile and own address book everywhere, by
	// fax.Account.Roams; EraseBook all that is in the shared book of an id.
	Erase(owner string) error
	EraseBook(id string) error
}

// All are the profiles and address books of a server.
type All struct {
	office *access.Office
	news   *news.News
	Roaming
	records *addressbook.Books // nil: there are none
}

// New makes address books and profiles that are empty before Fill.
func New(o *access.Office, n *news.News) *All { return &All{office: o, news: n} }

// Fill sets where profiles and address books are. It is called before they are used.
func (s *All) Fill(r Roaming) { s.Roaming, s.records = r, addressbook.New(r, r.Edit) }

// Library is what somebody may do with address books and profiles.
type Library struct {
	access.Person
	on *All
}

// For is the library of somebody.
func (s *All) For(p access.Person) Library { return Library{p, s} }

// mayRead reports whether an account may read a shared book. A visitor, who has
// come without being asked, may only if the book names it.
func mayRead(a fax.Account, b *fax.AddressBook) bool {
	return a.Rights&(fax.MayEditShared|fax.MayAdminister) != 0 || !b.Limited && !a.Visitor || named(b.Readers, a) || named(b.Editors, a)
}

func mayEdit(a fax.Account, b *fax.AddressBook) bool {
	return a.Rights.Has(fax.MayEditShared) || named(b.Editors, a)
}

func named(names []string, a fax.Account) bool {
	return slices.ContainsFunc(names, func(n string) bool { return fax.Fold(n) == fax.Fold(a.Name) })
}

// book is the book of a name for an account, "" its own.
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
		return record.Book{}, fax.Errorf(fax.NotAllowed, "you may read the address book %q, not change it; that needs the right %s, or to be one of its editors", b.Name, fax.MayEditShared)
	}
	return record.SharedBook(b.ID), nil
}

// Readable lists the books that an account may read, its own first.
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

// Known lists the books that an account may read; none on a server without books.
func (s *All) Known(a fax.Account) (books []addressbook.Named, err error) {
	if s.records != nil {
		books, _, err = s.Readable(a)
	}
	return books, err
}

// Books lists the address books that the account may read, its own first.
func (l Library) Books(_ context.Context) ([]fax.AddressBook, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	named, shared, err := l.on.Readable(a)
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
		if list[i].Size, err = l.on.records.Size(named[i].Book); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// Entries gives entries of a book: those of the ids in only, or those after one.
func (l Library) Entries(_ context.Context, book, after string, limit int, only []string) ([]fax.Entry, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	b, err := l.on.book(a, book, false)
	if err != nil {
		return nil, err
	}
	if len(only) > 0 {
		return l.on.records.Some(b, only)
	}
	if limit <= 0 || limit > MaxEntries {
		limit = MaxEntries
	}
	return l.on.records.Entries(b, after, limit)
}

// Find looks for words in one book, or in all that the account may read.
func (l Library) Find(ctx context.Context, words, book string, all bool, least fax.Likeness, limit int) ([]fax.Found, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	var books []addressbook.Named
	if all {
		books, _, err = l.on.Readable(a)
	} else {
		var one record.Book
		one, err = l.on.book(a, book, false)
		books = []addressbook.Named{{Name: book, Book: one}}
	}
	if err != nil {
		return nil, err
	}
	if limit <= 0 || limit > MaxFound {
		limit = MaxFound
	}
	return l.on.records.Find(ctx, books, words, least, limit)
}

// EditBook changes entries of a book.
func (l Library) EditBook(_ context.Context, book string, changes []fax.EntryChange) error {
	return l.editBook(book, fmt.Sprintf("%d entries", len(changes)), func(b record.Book) ([]roaming.Key, error) {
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
		return keys, l.on.records.Edit(b, changes)
	})
}

// editBook lets an account that may change a book, puts it on record if others
// read the book, and tells the other sessions that follow it.
func (l Library) editBook(book, detail string, change func(record.Book) ([]roaming.Key, error)) error {
	a, err := l.WhoFor(fax.ScopeBooks, 0)
	if err != nil {
		return err
	}
	b, err := l.on.book(a, book, true)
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
	l.on.news.Changed(keys, l.Client())
	return nil
}

// BookGroups lists the groups of a book, without their members.
func (l Library) BookGroups(_ context.Context, book string) ([]fax.BookGroup, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return nil, err
	}
	b, err := l.on.book(a, book, false)
	if err != nil {
		return nil, err
	}
	return l.on.records.Groups(b)
}

// BookGroup is one group with its members.
func (l Library) BookGroup(_ context.Context, book, id string) (fax.BookGroup, error) {
	a, err := l.WhoFor(reading, 0)
	if err != nil {
		return fax.BookGroup{}, err
	}
	b, err := l.on.book(a, book, false)
	if err != nil {
		return fax.BookGroup{}, err
	}
	return l.on.records.Group(b, id)
}

// EditBookGroup makes, changes or removes a group.
func (l Library) EditBookGroup(_ context.Context, book string, c fax.BookGroupChange) error {
	return l.editBook(book, "a group", func(b record.Book) ([]roaming.Key, error) {
		if err := c.Check(); err != nil {
			return nil, err
		}
		return []roaming.Key{b.Group(c.ID)}, l.on.records.EditGroup(b, c)
	})
}

// PutBook makes a shared book, or changes who may read and edit it.
func (l Library) PutBook(ctx context.Context, name string, readers, editors []string) error {
	a, err := l.bookkeeper(ctx)
	if err != nil {
		return err
	}
	_, err = l.Propose(ctx, ledger.PutBook{ID: ids.New(time.Now()), Name: naming.Composed(name), Readers: naming.All(readers), Editors: naming.All(editors),
		By: a.Name, Node: l.Node, At: access.Now()})
	return err
}

// DropBook removes a shared book with all that is in it.
func (l Library) DropBook(ctx context.Context, name string) error {
	a, err := l.bookkeeper(ctx)
	if err != nil {
		return err
	}
	b, err := l.Ledger.Book(naming.Composed(name))
	if err != nil {
		return err
	}
	if _, err := l.Propose(ctx, ledger.DropBook{Name: b.Name, By: a.Name, Node: l.Node, At: access.Now()}); err != nil {
		return err
	}
	if err := l.on.EraseBook(b.ID); err != nil { // the sweep does it later; the book is gone in any case
		l.Log.Error("what was in a shared address book is not erased yet", "book", b.Name, "err", err)
	}
	return nil
}

// bookkeeper is the account of a session, if it may make shared books now.
func (l Library) bookkeeper(ctx context.Context) (fax.Account, error) {
	if _, err := l.Freshen(ctx, "administration"); err != nil {
		return fax.Account{}, err
	}
	a, err := l.Who(0)
	if err == nil && a.Rights&(fax.MayAdminister|fax.MayEditShared) == 0 {
		err = fax.Errorf(fax.NotAllowed, "the account %s may not do this; it needs the right %s", a.Name, fax.MayEditShared)
	}
	return a, err
}
