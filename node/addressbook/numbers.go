package addressbook

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// Digits normalizes a number for comparison by removing the plus sign and leading zeros.
func Digits(number string) string {
	n, err := phone.Read(number)
	if err != nil {
		return ""
	}
	return strings.TrimLeft(strings.TrimPrefix(n.Digits, "+"), "0")
}

// Holders returns the matches of the given fax numbers in a book: for each number, the IDs of at
// most limit entries. The numbers must be normalized with Digits.
func (s *Books) Holders(ctx context.Context, b record.Book, digits []string, limit int) (map[string][]string, error) {
	found := map[string][]string{}
	err := s.withIndex(ctx, b, func(x *index) {
		for _, d := range digits {
			for _, row := range x.byNumber[d][:min(limit, len(x.byNumber[d]))] {
				found[d] = append(found[d], x.rows[row].id)
			}
		}
	})
	return found, err
}

// Listed is like Holders, but returns one entry for each number.
func (s *Books) Listed(ctx context.Context, b record.Book, digits []string) (map[string]string, error) {
	holders, err := s.Holders(ctx, b, digits, 1)
	found := map[string]string{}
	for d, ids := range holders {
		found[d] = ids[0]
	}
	return found, err
}

// NumbersNamed returns the normalized fax numbers of the entries whose name or company
// contains word. word must be normalized with likeness.Shape.
func (s *Books) NumbersNamed(ctx context.Context, b record.Book, word string) (numbers []string, err error) {
	err = s.withIndex(ctx, b, func(x *index) {
		for r := range x.containing([]string{word}) {
			named := false
			for kind, text := range r.fields() { // names come before numbers
				named = named || (kind == kindName || kind == kindCompany) && strings.Contains(text, word)
				if named && kind == kindDialled {
					numbers = append(numbers, text)
				}
			}
		}
	})
	return numbers, err
}
