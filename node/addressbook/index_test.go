package addressbook

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/likeness"
	"github.com/faxmesh/faxmesh/test/ground"
)

// scan is the oracle for Find: it rates every field of every entry, without an index.
func scan(entries []fax.Entry, query string, least fax.Likeness, limit int) (results []string) {
	w := likeness.Look(query)
	var found []fax.Found
	for _, e := range entries {
		ratings := []fax.Likeness{w.Name(e.Called()), w.Name(e.Given + " " + e.Family), w.Name(e.Family + " " + e.Given),
			w.Name(e.Family + ", " + e.Given), w.Number(e.Numbers[0].Number)}
		if l := w.Name(e.Company); l != 0 {
			ratings = append(ratings, max(l, fax.Begins))
		}
		if ratings = slices.DeleteFunc(ratings, func(l fax.Likeness) bool { return l == 0 || l > least }); len(ratings) > 0 {
			found = append(found, fax.Found{Likeness: slices.Min(ratings), Entry: &e})
		}
	}
	slices.SortFunc(found, func(a, b fax.Found) int {
		return cmp.Or(cmp.Compare(a.Likeness, b.Likeness), favouriteRank(a)-favouriteRank(b),
			cmp.Compare(a.Entry.Called(), b.Entry.Called()), cmp.Compare(a.Entry.ID, b.Entry.ID))
	})
	return describe(found[:min(len(found), limit)])
}

func describe(found []fax.Found) (results []string) {
	for _, f := range found {
		results = append(results, fmt.Sprint(f.Entry.ID, " ", f.Entry.Called(), " ", f.Likeness))
	}
	return results
}

// Find agrees with a full scan while entries are added, changed and removed.
func TestFindAgreesWithScan(t *testing.T) {
	ground.Long(t)
	r := rand.New(rand.NewPCG(1, 2))
	words := strings.Fields("Anna Ann Аnna Müller Muller MÜLLER Meier Straße Strasse O’Neill O'Neill 山田 Li 030 Court")
	word := func() string { return words[r.IntN(len(words))] }
	number := func() string {
		return fmt.Sprintf("%s %03d", []string{"+49 30", "030", "(040)"}[r.IntN(3)], r.IntN(120))
	}
	s, book, matched := open(t, "north"), map[string]fax.Entry{}, 0
	for range 8 {
		var changes []fax.EntryChange
		for _, i := range r.Perm(200)[:80] {
			e := entry(fmt.Sprint("e", i), "", number())
			e.Given, e.Family, e.Company, e.Favourite = word(), word(), word(), r.IntN(8) == 0
			was, exists := book[e.ID]
			switch book[e.ID] = e; {
			case !exists:
				changes = append(changes, fax.EntryChange{Now: &e})
			case r.IntN(2) == 0:
				changes = append(changes, fax.EntryChange{Was: &was, Now: &e})
			default:
				changes = append(changes, fax.EntryChange{Was: &was})
				delete(book, e.ID)
			}
		}
		if err := s.Edit(office, changes); err != nil {
			t.Fatal(err)
		}
		for range 60 {
			part := []rune(word())
			query := []string{word(), word() + " " + word(), word() + ", " + word(), string(part[1:]), string(part[:2]), number(), number()[2:]}[r.IntN(7)]
			least, limit := []fax.Likeness{fax.Exact, fax.Confused, fax.Begins, fax.Contains}[r.IntN(4)], 1+r.IntN(30)
			found, err := s.Find(t.Context(), all, query, least, limit)
			if got, want := describe(found), scan(slices.Collect(maps.Values(book)), query, least, limit); err != nil || !slices.Equal(got, want) {
				t.Fatalf("Find(%q, %d, %d) = %q, %v\nwant %q", query, least, limit, got, err, want)
			}
			matched += len(found)
		}
	}
	if matched < 1000 {
		t.Errorf("the queries matched only %d entries", matched)
	}
}
