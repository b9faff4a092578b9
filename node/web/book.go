package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	ownBook        = "own"  // URL key of the personal book; IDs of shared books are longer
	bookPageSize   = 100    // entries per page
	maxBookEntries = 10_000 // entries read and sorted for the list; larger books must be searched
)

// addressBook is an address book that the user may read.
type addressBook struct {
	fax.AddressBook
	Key   string // identifies the book in URLs
	Title string
}

// addressBooks returns the address books that the user may read, the personal one first.
func (r *request) addressBooks() (all []addressBook, err error) {
	books, err := r.visit.Books(r.Context())
	for _, b := range books {
		all = append(all, addressBook{b, cmp.Or(b.ID, ownBook), cmp.Or(b.Name, r.T("Personal"))})
	}
	return all, err
}

func findBook(all []addressBook, key string) (addressBook, error) {
	i := slices.IndexFunc(all, func(v addressBook) bool { return v.Key == key })
	if i < 0 {
		return addressBook{}, fax.Errorf(fax.NotFound, "This address book does not exist, or you may not read it.")
	}
	return all[i], nil
}

// bookQuery selects which address book entries are listed. Every link on the page preserves
// it.
type bookQuery struct {
	In     string // key of a book; "" for all books
	Search string
	From   int // offset of the first listed entry
}

func (r *request) bookQuery() bookQuery {
	q := r.URL.Query()
	from, _ := strconv.Atoi(q.Get("from")) // an invalid offset counts as 0
	return bookQuery{q.Get("in"), strings.TrimSpace(q.Get("search")), max(0, from)}
}

// address returns the URL of path with the query appended.
func (l bookQuery) address(path string) string {
	q := url.Values{}
	if l.In != "" {
		q.Set("in", l.In)
	}
	if l.Search != "" {
		q.Set("search", l.Search)
	}
	if l.From > 0 {
		q.Set("from", strconv.Itoa(l.From))
	}
	if len(q) == 0 {
		return path
	}
	return path + "?" + q.Encode()
}

// bookPage is the data of the address book page: a list and the selected entry.
type bookPage struct {
	bookQuery
	Volumes []bookChoice
	Rows    []bookRow
	Address string // URL of the list
	Add     string // URL of the form for a new entry
	More    string // URL of the next page
	Partly  bool   // the list was truncated at maxBookEntries
	Open    bool
	Card    *card
	Group   *groupCard
	Form    *entryForm
}

// bookChoice is a link that filters the list by book.
type bookChoice struct {
	Title, Address string
	Chosen         bool
}

type bookRow struct {
	addressBook
	ID, Name, More, Address string
	Chosen                  bool
	group                   bool
}

// card is an address book entry prepared for display.
type card struct {
	fax.Entry
	In      addressBook
	Numbers []cardNumber
	Change  *entryForm      // nil unless the user may edit the book
	Groups  []fax.BookGroup // of the book, to which the user may add the entry
}

type cardNumber struct {
	Kind, Number, Send string // Send is the URL of a new fax to Number
}

var numberLabels = map[fax.NumberKind]string{
	fax.FaxNumber:    msg("Fax"),
	fax.FaxHome:      msg("Home fax"),
	fax.WorkNumber:   msg("Telephone"),
	fax.HomeNumber:   msg("Home telephone"),
	fax.MobileNumber: msg("Mobile"),
	fax.OtherNumber:  msg("Other"),
}

// book serves the address book page: the list of entries and the selected entry.
func (r *request) book() error {
	all, err := r.addressBooks()
	if err != nil {
		return err
	}
	var c *card
	if id := r.PathValue("entry"); id != "" {
		v, err := findBook(all, r.PathValue("book"))
		if err != nil {
			return err
		}
		e, err := r.entryOf(v, id)
		if err != nil {
			return err
		}
		c = r.card(v, e)
	}
	return r.renderBook(http.StatusOK, all, bookPage{Card: c, Open: c != nil})
}

func (r *request) renderBook(code int, all []addressBook, p bookPage) (err error) {
	p.bookQuery = r.bookQuery()
	p.Address, p.Add = p.address("/book"), p.address("/book/new-entry")
	if r.FormValue("glance") == "" { // with glance, the script already has the list
		if err := r.listBook(all, &p); err != nil {
			return err
		}
	}
	title := r.T("Address book")
	switch {
	case p.Open && p.Card != nil:
		title = p.Card.Called()
	case p.Group != nil:
		title = p.Group.Name
	}
	return r.render(code, "book", title, "/book", p)
}

func (r *request) listBook(all []addressBook, p *bookPage) error {
	choice := func(title, key string) bookChoice {
		return bookChoice{title, bookQuery{In: key, Search: p.Search}.address("/book"), p.In == key}
	}
	p.Volumes = []bookChoice{choice(r.T("All"), "")}
	for _, v := range all {
		p.Volumes = append(p.Volumes, choice(v.Title, v.Key))
	}
	if p.In != "" {
		v, err := findBook(all, p.In)
		if err != nil {
			return err
		}
		all = []addressBook{v}
	}
	var rows []bookRow
	var err error
	if p.Search == "" {
		rows, p.Partly, err = r.allEntries(all)
	} else {
		rows, err = r.searchEntries(all, p.In == "", p.Search)
	}
	if err != nil {
		return err
	}
	rows = rows[min(p.From, len(rows)):]
	if len(rows) > bookPageSize {
		next := p.bookQuery
		next.From += bookPageSize
		rows, p.More = rows[:bookPageSize], next.address("/book")
	}
	if !p.Open && len(rows) > 0 && !rows[0].group { // show the first entry by default
		e, err := r.entryOf(rows[0].addressBook, rows[0].ID)
		if err != nil {
			return err
		}
		p.Card = r.card(rows[0].addressBook, e)
	}
	for i, x := range rows {
		rows[i].Chosen = p.Card != nil && !x.group && p.Card.ID == x.ID && p.Card.In.Key == x.Key || p.Group != nil && x.group && p.Group.ID == x.ID
		rows[i].Address = p.address(x.Address)
	}
	p.Rows = rows
	return nil
}

// allEntries returns the entries and groups of books, sorted by name. truncated is true if
// there are more than maxBookEntries.
func (r *request) allEntries(books []addressBook) (rows []bookRow, truncated bool, err error) {
	for _, v := range books {
		entries, err := r.visit.Entries(r.Context(), v.Name, "", maxBookEntries-len(rows), nil)
		if err != nil {
			return nil, false, err
		}
		groups, err := r.visit.BookGroups(r.Context(), v.Name)
		if err != nil {
			return nil, false, err
		}
		for _, g := range groups {
			rows = append(rows, r.groupRow(v, &g))
		}
		for _, e := range entries {
			rows = append(rows, r.rowOf(v, &e))
		}
		if len(rows) >= maxBookEntries {
			truncated = true
			break
		}
	}
	slices.SortStableFunc(rows, func(a, b bookRow) int {
		return cmp.Or(strings.Compare(fax.Fold(a.Name), fax.Fold(b.Name)), strings.Compare(a.ID, b.ID))
	})
	return rows, truncated, nil
}

// searchEntries returns the entries and groups that match terms, best first. It searches only
// books[0] unless allBooks is set.
func (r *request) searchEntries(books []addressBook, allBooks bool, terms string) (rows []bookRow, err error) {
	found, err := r.visit.Find(r.Context(), terms, books[0].Name, allBooks, fax.Contains, 2*bookPageSize)
	for _, f := range found {
		i := slices.IndexFunc(books, func(v addressBook) bool { return v.Name == f.Book })
		switch {
		case i < 0: // the book was created after books was read
		case f.Group != nil:
			rows = append(rows, r.groupRow(books[i], f.Group))
		default:
			rows = append(rows, r.rowOf(books[i], f.Entry))
		}
	}
	return rows, err
}

func (r *request) rowOf(v addressBook, e *fax.Entry) bookRow {
	more := r.T("No number")
	if number, err := e.FaxTo(); err == nil {
		more = number
	} else if len(e.Numbers) > 0 {
		more = r.T("%d number|%d numbers", len(e.Numbers))
	}
	if e.Company != "" && e.Company != e.Called() {
		more += ", " + e.Company
	}
	return bookRow{addressBook: v, ID: e.ID, Name: e.Called(), More: more, Address: entryAddress(v, e.ID)}
}

func (r *request) entryOf(v addressBook, id string) (fax.Entry, error) {
	list, err := r.visit.Entries(r.Context(), v.Name, "", 1, []string{id})
	if err == nil && len(list) == 0 {
		err = fax.Errorf(fax.NotFound, "This entry is no longer in the address book.")
	}
	if err != nil {
		return fax.Entry{}, err
	}
	return list[0], nil
}

func (r *request) card(v addressBook, e fax.Entry) *card {
	c := &card{Entry: e, In: v}
	best, _ := e.FaxTo() // without a fax number there is no Send button
	for _, n := range e.Numbers {
		shown := cardNumber{Kind: r.T(numberLabels[n.Kind]), Number: n.Number}
		if n.Label != "" {
			shown.Kind += ", " + n.Label
		}
		if n.Preferred { // dialled even if it is not the first number
			shown.Kind = r.T("%s, preferred", shown.Kind)
		}
		if n.Kind == fax.FaxNumber || n.Kind == fax.FaxHome || n.Number == best {
			shown.Send = "/new?" + url.Values{"number": {n.Number}, "name": {e.Called()}}.Encode()
		}
		c.Numbers = append(c.Numbers, shown)
	}
	if v.MayEdit {
		path := entryAddress(v, e.ID)
		c.Change = formOf(r.bookQuery().address(path), e)
		c.Groups, _ = r.visit.BookGroups(r.Context(), v.Name) // without them, a name can still be typed
		c.Change.Drop = r.bookQuery().address(path + "/delete")
	}
	return c
}

// Best returns the URL for sending a fax to this address book entry, or "" if it has no fax
// number.
func (c *card) Best() string {
	number, err := c.FaxTo()
	if err != nil {
		return ""
	}
	return "/new?" + url.Values{"number": {number}, "name": {c.Called()}}.Encode()
}

// groupCard is an address book group prepared for display.
type groupCard struct {
	fax.BookGroup
	In   addressBook
	Send string // URL of a new fax to the group
	All  []groupMember
}

type groupMember struct {
	ID, Name, Number, Address string
	Outdated                  bool // the group has a number that the entry has lost; Number is the current one
}

// bookGroup shows a group with the fax numbers of its members.
func (r *request) bookGroup() error {
	all, err := r.addressBooks()
	if err != nil {
		return err
	}
	v, err := findBook(all, r.PathValue("book"))
	if err != nil {
		return err
	}
	g, err := r.visit.BookGroup(r.Context(), v.Name, r.PathValue("group"))
	if err != nil {
		return err
	}
	b := &groupCard{BookGroup: g, In: v}
	chosen, ids := map[string]string{}, []string{}
	for _, m := range g.Members {
		chosen[m.Entry], ids = m.Number, append(ids, m.Entry)
	}
	if len(ids) > 0 {
		b.Send = "/new?" + url.Values{"number": {groupToken(v.Name, g.ID)}, "name": {g.Name}}.Encode()
		entries, err := r.visit.Entries(r.Context(), v.Name, "", len(ids), ids)
		if err != nil {
			return err
		}
		for _, e := range entries {
			number, err := fax.Member{Number: chosen[e.ID]}.FaxTo(&e)
			if err != nil {
				number, _ = e.FaxTo() // members without a fax number are listed too
			}
			b.All = append(b.All, groupMember{e.ID, e.Called(), number, r.bookQuery().address(entryAddress(v, e.ID)), err != nil && chosen[e.ID] != ""})
		}
	}
	return r.renderBook(http.StatusOK, all, bookPage{Group: b, Open: true})
}

func entryAddress(v addressBook, id string) string {
	return "/book/" + v.Key + "/" + url.PathEscape(id)
}

func (r *request) groupRow(v addressBook, g *fax.BookGroup) bookRow {
	return bookRow{addressBook: v, ID: g.ID, Name: g.Name, More: r.T("Group"), Address: groupAddress(v, g.ID), group: true}
}
