package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// The commands about address books. A book is named as people name it; the
// empty name is the account's own.
var (
	AskBooks         = list[Done](CmdBooks, func(a *BookList) *[]fax.AddressBook { return &a.Books }, bookReaders)   // those that the account may read
	AskEntries       = list[Entries](CmdEntries, func(a *EntryList) *[]fax.Entry { return &a.Entries }, bookReaders) // a page of a book
	AskFind          = list[Find](CmdFind, func(a *FoundList) *[]fax.Found { return &a.Found }, bookReaders)
	AskEdit          = safe[Edit, Done](CmdEdit, bookWriters)                                                                 // when the changes are on the node's disk
	AskBookGroups    = list[OfBook](CmdBookGroups, func(a *BookGroupList) *[]fax.BookGroup { return &a.Groups }, bookReaders) // of a book, without their members
	AskBookGroup     = safe[OfBook, BookGroup](CmdBookGroup, bookReaders)                                                     // one, with its members
	AskEditBookGroup = safe[EditBookGroup, Done](CmdEditBookGroup, bookWriters)
	AskPutBook       = safe[PutBook, Done](CmdPutBook, Who{Rights: fax.MayEditShared}) // makes or changes a shared book
	AskDropBook      = once[ByName, Done](CmdDropBook, Who{Rights: fax.MayEditShared}) // removes one with all that is in it
)

// MaxEdits is how many entries one request changes.
const MaxEdits = 64

// MaxFound is how many entries and groups one search gives.
const MaxFound = 200

// BookList is a page of address books.
type BookList struct {
	Books []fax.AddressBook `msgpack:"i"`
}

// Check implements Message.
func (l *BookList) Check() error {
	var f fields
	for i := range l.Books {
		f.book(&l.Books[i])
	}
	return f.err
}

func (f *fields) book(b *fax.AddressBook) {
	f.text("the address book's name", b.Name, fax.MaxName)
	f.text("the address book's id", b.ID, fax.MaxBookID)
	f.names("the readers", b.Readers, fax.MaxSharers)
	f.names("the editors", b.Editors, fax.MaxSharers)
}

// Entries asks for the entries of a book after the one with the id After, in
// the order of ids; Limit 0 is MaxList.
type Entries struct {
	Book  string `msgpack:"b,omitempty"`
	After string `msgpack:"a,omitempty"`
	Limit int    `msgpack:"l,omitempty"`
	// Only asks for these alone; ids of no entry are passed over.
	Only []string `msgpack:"o,omitempty"`
}

// Check implements Message.
func (e *Entries) Check() error {
	var f fields
	f.text("the address book's name", e.Book, fax.MaxName)
	f.text("the id", e.After, fax.MaxBookID)
	f.count("the limit", e.Limit, MaxList)
	f.count("the entries", len(e.Only), fax.MaxListed)
	for _, id := range e.Only {
		f.must(fax.CheckBookID("entry", id))
	}
	return f.err
}

// must keeps an error of another check.
func (f *fields) must(err error) {
	if f.err == nil && err != nil {
		f.err = fax.Errorf(fax.Invalid, "%v", err)
	}
}

// EntryList is a page of entries.
type EntryList struct {
	Entries []fax.Entry `msgpack:"i"`
}

// Check implements Message.
func (l *EntryList) Check() error {
	var f fields
	for i := range l.Entries {
		f.must(l.Entries[i].Check())
	}
	return f.err
}

// Find looks for words: in one book, or in all that the account may read.
type Find struct {
	Words string `msgpack:"w"`
	Book  string `msgpack:"b,omitempty"`
	All   bool   `msgpack:"a,omitempty"` // in all books
	// Least is the least likeness that will do.
	Least fax.Likeness `msgpack:"k,omitempty"`
	Limit int          `msgpack:"l,omitempty"` // 0: MaxFound
	// Numbers are looked for instead of words: entries come with their name and the
	// number as it stands here. Nodes of older releases refuse it.
	Numbers []string `msgpack:"n,omitempty"`
}

// Check implements Message.
func (q *Find) Check() error {
	var f fields
	f.text("the words", q.Words, fax.MaxEntryText)
	f.text("the address book's name", q.Book, fax.MaxName)
	f.count("the limit", q.Limit, MaxFound)
	f.numbers(q.Numbers)
	if q.Least > fax.Contains {
		f.fail("there is no likeness %d", q.Least)
	}
	return f.err
}

// FoundList is a page of what was found, the nearest first.
type FoundList struct {
	Found []fax.Found `msgpack:"i"`
}

// Check implements Message.
func (l *FoundList) Check() error {
	var f fields
	for i := range l.Found {
		x := &l.Found[i]
		f.text("the address book's name", x.Book, fax.MaxName)
		if x.Entry != nil {
			f.must(x.Entry.Check())
		}
		if x.Group != nil {
			f.group(x.Group)
		}
		if (x.Entry == nil) == (x.Group == nil) {
			f.fail("what was found is neither an entry nor a group")
		}
	}
	return f.err
}

// Edit changes entries of a book: all of the changes or none. To repeat it does
// no harm.
type Edit struct {
	Book    string            `msgpack:"b,omitempty"`
	Changes []fax.EntryChange `msgpack:"c"`
}

// Check implements Message.
func (e *Edit) Check() error {
	var f fields
	f.text("the address book's name", e.Book, fax.MaxName)
	f.count("the changes", len(e.Changes), MaxEdits)
	if len(e.Changes) == 0 {
		f.fail("no change is given")
	}
	for i := range e.Changes {
		f.must(e.Changes[i].Check())
	}
	return f.err
}

// OfBook asks for something of a book.
type OfBook struct {
	Book string `msgpack:"b,omitempty"`
	ID   string `msgpack:"id,omitempty"`
}

// Check implements Message.
func (o *OfBook) Check() error {
	var f fields
	f.text("the address book's name", o.Book, fax.MaxName)
	f.text("the id", o.ID, fax.MaxBookID)
	return f.err
}

func (f *fields) group(g *fax.BookGroup) {
	f.must(fax.CheckBookID("group", g.ID))
	f.text("the group's name", g.Name, fax.MaxEntryText)
	f.text("the group's notes", g.Notes, fax.MaxNotes)
	f.count("the members", len(g.Members), fax.MaxListed)
	for _, m := range g.Members {
		f.must(fax.CheckBookID("member", m.Entry))
		f.text("the member's number", m.Number, fax.MaxNumber)
	}
}

// BookGroupList is a page of groups.
type BookGroupList struct {
	Groups []fax.BookGroup `msgpack:"i"`
}

// Check implements Message.
func (l *BookGroupList) Check() error {
	var f fields
	for i := range l.Groups {
		f.group(&l.Groups[i])
	}
	return f.err
}

// BookGroup is one group with its members.
type BookGroup struct {
	Group fax.BookGroup `msgpack:"g"`
}

// Check implements Message.
func (g *BookGroup) Check() error {
	var f fields
	f.group(&g.Group)
	return f.err
}

// EditBookGroup changes a group. To repeat it does no harm.
type EditBookGroup struct {
	Book   string              `msgpack:"b,omitempty"`
	Change fax.BookGroupChange `msgpack:"c"`
}

// Check implements Message.
func (e *EditBookGroup) Check() error {
	var f fields
	f.text("the address book's name", e.Book, fax.MaxName)
	f.must(e.Change.Check())
	return f.err
}

// PutBook makes a shared book, or changes who may read and edit it.
type PutBook struct {
	Name    string   `msgpack:"n"`
	Readers []string `msgpack:"r,omitempty"`
	Editors []string `msgpack:"w,omitempty"`
}

// Check implements Message.
func (p *PutBook) Check() error {
	var f fields
	f.names("the readers", p.Readers, fax.MaxSharers)
	f.names("the editors", p.Editors, fax.MaxSharers)
	f.must(fax.CheckName("address book", p.Name))
	return f.err
}
