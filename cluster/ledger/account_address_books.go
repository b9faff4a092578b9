package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for shared address books. The ledger stores only their names and permissions;
// their entries are replicated by gossip.
type (
	// PutBook creates a shared address book or changes its readers and editors. ID is used
	// only on creation, so a later book with the same name has a different id. If Readers
	// is empty, every account may read the book.
	PutBook struct {
		ID      string     `msgpack:"id"`
		Name    string     `msgpack:"n"`
		Readers []string   `msgpack:"r,omitempty"`
		Editors []string   `msgpack:"w,omitempty"`
		By      string     `msgpack:"b"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	DropBook struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
	}
)

func (c PutBook) apply(d *delta) (*fax.Job, error) {
	if err := fax.CheckName("address book", c.Name); err != nil {
		return nil, err
	}
	if err := fax.CheckBookID("address book", c.ID); err != nil {
		return nil, err
	}
	b := fax.AddressBook{Name: c.Name, ID: c.ID, Made: c.At, Limited: len(c.Readers) > 0}
	for _, list := range []struct {
		what  string
		names []string
		into  *[]string
	}{{"readers", c.Readers, &b.Readers}, {"editors", c.Editors, &b.Editors}} {
		if len(list.names) > fax.MaxSharers {
			return nil, fax.Errorf(fax.TooLarge, "the shared address book would have %d %s; at most %d are allowed", len(list.names), list.what, fax.MaxSharers)
		}
		found, missing := d.lookupAccounts(list.names)
		if missing != "" {
			return nil, fax.Errorf(fax.NotFound, "there is no account %q to add to the address book's %s", missing, list.what)
		}
		*list.into = namesOf(found)
	}
	what := "set-book"
	switch old := load[fax.AddressBook](d, inBooks, fax.Fold(c.Name)); {
	case old != nil:
		b.Name, b.ID, b.Made = old.Name, old.ID, old.Made
		if old.Limited == b.Limited && slices.Equal(old.Readers, b.Readers) && slices.Equal(old.Editors, b.Editors) {
			return nil, nil
		}
	case len(all[fax.AddressBook](d, inBooks)) >= fax.MaxBooks:
		return nil, fax.Errorf(fax.Busy, "the limit of %d shared address books is reached; remove some", fax.MaxBooks)
	default:
		what = "add-book"
	}
	d.store(inBooks, fax.Fold(c.Name), b)
	readers := "all"
	if b.Limited {
		readers = list(b.Readers)
	}
	detail := "read by " + readers + "; edited by " + list(b.Editors)
	d.record(stamp{c.By, c.Node, c.At}.entry(what, b.Name, detail), d.accountsNamed(slices.Concat(b.Readers, b.Editors)...)...)
	return nil, nil
}

func (c DropBook) apply(d *delta) (*fax.Job, error) {
	b := load[fax.AddressBook](d, inBooks, fax.Fold(c.Name))
	if b == nil {
		return nil, noBook(c.Name)
	}
	d.delete(inBooks, fax.Fold(c.Name))
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "drop-book", Object: b.Name})
	return nil, nil
}

func noBook(name string) error {
	return fax.Errorf(fax.NotFound, "there is no shared address book %.80q", name)
}

// removeFromBooks removes a deleted account from all shared books, so that a later account
// with the same name gets no access. A book that loses its last reader does not become
// public.
func (d *delta) removeFromBooks(name string) {
	other := func(a string) bool { return fax.Fold(a) != fax.Fold(name) }
	for _, b := range all[fax.AddressBook](d, inBooks) {
		readers, editors := filter(b.Readers, other), filter(b.Editors, other)
		if len(readers) != len(b.Readers) || len(editors) != len(b.Editors) {
			b.Readers, b.Editors = readers, editors
			d.store(inBooks, fax.Fold(b.Name), b)
		}
	}
}

// filter returns the elements of s for which keep returns true, in a new slice.
func filter[T any](s []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(s), func(v T) bool { return !keep(v) })
}

// Book returns a shared address book, or a NotFound error.
func (l *Ledger) Book(name string) (fax.AddressBook, error) {
	b, err := read[fax.AddressBook](l, inBooks, fax.Fold(name), "shared address book", name)
	return b, err
}

// Books returns the shared address books, sorted by name, ignoring case.
func (l *Ledger) Books() ([]fax.AddressBook, error) { return readAll[fax.AddressBook](l, inBooks) }
