package ledger

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestBooks(t *testing.T) {
	l := fresh(t)
	must(t, l, account("boss", fax.Administrator))
	must(t, l, account("clerk", fax.Individual))
	must(t, l, PutBook{ID: "b1", Name: "Office", By: "boss", At: 5})
	must(t, l, PutBook{ID: "b2", Name: "OFFICE", Readers: []string{"Clerk"}, Editors: []string{"boss", "clerk"}, By: "boss", At: 6})
	b, err := l.Book("office")
	if err != nil || b.ID != "b1" || b.Name != "Office" || b.Made != 5 || !b.Limited || !slices.Equal(b.Readers, []string{"clerk"}) || !slices.Equal(b.Editors, []string{"boss", "clerk"}) {
		t.Errorf("%+v, %v", b, err)
	}
	must(t, l, PutBook{ID: "b3", Name: "Courts", At: 7})
	if books, err := l.Books(); err != nil || len(books) != 2 || books[0].Name != "Courts" {
		t.Errorf("%+v, %v", books, err)
	}
	refused(t, l, fax.NotFound, PutBook{ID: "b4", Name: "x", Readers: []string{"nobody"}})
	refused(t, l, fax.Invalid, PutBook{ID: "b4", Name: "a/b"})
	refused(t, l, fax.Invalid, PutBook{ID: "", Name: "x"})
	refused(t, l, fax.TooLarge, PutBook{ID: "b4", Name: "x", Editors: make([]string, fax.MaxSharers+1)})

	// A deleted account is removed from the lists, and a book that only it could read stays
	// restricted.
	must(t, l, DropAccount{Name: "clerk"})
	if b, _ := l.Book("office"); !b.Limited || len(b.Readers) != 0 || !slices.Equal(b.Editors, []string{"boss"}) {
		t.Errorf("after the account is gone: %+v", b)
	}
	must(t, l, DropBook{Name: "oFFice"})
	refused(t, l, fax.NotFound, DropBook{Name: "Office"})
	if _, err := l.Book("Office"); fax.KindOf(err) != fax.NotFound {
		t.Error(err)
	}
	must(t, l, PutBook{ID: "b9", Name: "Office"})
	if b, _ := l.Book("Office"); b.ID != "b9" || b.Limited {
		t.Errorf("the next book of the name is %+v", b)
	}
}

func TestTooManyBooks(t *testing.T) {
	l := fresh(t)
	for i := range fax.MaxBooks {
		must(t, l, PutBook{ID: fmt.Sprint(i), Name: fmt.Sprint("book ", i)})
	}
	refused(t, l, fax.Busy, PutBook{ID: "more", Name: "more"})
	must(t, l, PutBook{ID: "again", Name: "book 1"})
}
