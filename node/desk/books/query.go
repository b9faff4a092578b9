package books

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// Query reads a search for faxes. Its words are also looked for in the names of the
// address books that the account may read.
func (s *All) Query(ctx context.Context, a fax.Account, typed fax.Search) (search.Query, error) {
	script := a.Key != ""
	if script && typed.Words != "" && !a.Scopes.Has(fax.ScopeView) { // what is found tells what the comments say
		return search.Query{}, access.ErrScope(a, fax.ScopeView)
	}
	books, err := s.Known(a)
	if err != nil {
		return search.Query{}, err
	}
	if script && a.Scopes&reading == 0 {
		books = nil
	}
	return search.Parse(typed, search.Asker{Now: time.Now(), Home: s.office.Numbers.Home(), Named: func(word string) (numbers []string, err error) {
		for _, b := range books {
			more, err := s.records.NumbersNamed(ctx, b.Book, word)
			if err != nil {
				return nil, err
			}
			numbers = append(numbers, more...)
		}
		return numbers, nil
	}})
}
