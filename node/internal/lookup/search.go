package lookup

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// Limits that keep users from browsing the register.
const (
	minLetters      = 3 // one fewer with a date, for names such as Li
	maxMatches      = 10
	searchesPerHour = 60
	maxSearchWords  = 8
)

var (
	errMerged  = fax.Errorf(fax.Invalid, "this record has been merged into another one; search by name")
	errTooMany = fax.Errorf(fax.Invalid, "more than %d records match; type more of the name, or add the date of birth", maxMatches)
)

// Search returns the people who fit a number, or a name with an optional date of birth. It counts towards the
// limit of the account, unless the records system does not respond.
func (s *Source) Search(ctx context.Context, account, text string) (found fax.FoundPeople, err error) {
	plan, err := s.planSearch(plainText(text))
	if err != nil {
		return found, err
	}
	if wait := s.service.countSearch(account); wait > 0 {
		minutes := int(wait/time.Minute) + 1
		return found, fax.Errorf(fax.Busy, "an account can make %d searches an hour; the next is possible in %d min", searchesPerHour, minutes)
	}
	responses, err := s.askAll(ctx, plan.queries)
	if err != nil {
		s.service.refundSearch(account)
		return found, err
	}
	merged := false
	for _, q := range plan.queries {
		found.Incomplete = found.Incomplete || responses[q].incomplete
		for _, x := range responses[q].matching(q) {
			switch {
			case plan.name != "" && !x.fits(plan.name), plan.born != nil && !slices.Contains(plan.born, x.Born):
			case x.merged:
				merged = true
			case !slices.ContainsFunc(found.People, func(p fax.FoundPerson) bool { return samePerson(p, x.FoundPerson) }):
				found.People = append(found.People, x.FoundPerson)
			}
		}
	}
	switch {
	case len(found.People) > maxMatches:
		return fax.FoundPeople{}, errTooMany
	case len(found.People) == 0 && merged && plan.name == "":
		return found, errMerged
	}
	slices.SortFunc(found.People, func(a, b fax.FoundPerson) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Given, b.Given), cmp.Compare(a.Born, b.Born))
	})
	return found, nil
}

// searchPlan is a parsed search.
type searchPlan struct {
	queries []query
	name    string   // as typed; "" for a number
	born    []string // the days that the typed date may mean
}

func (s *Source) planSearch(text string) (plan searchPlan, err error) {
	words, hasDigit := strings.Fields(text), strings.ContainsFunc(text, unicode.IsDigit)
	dates := search.Dates(words, time.Now().Year())
	errForm := fax.Errorf(fax.Invalid, "enter a whole number, or three letters of a surname and perhaps the date of birth")
	if len(text) > fax.MaxFieldValue {
		return plan, errForm
	}
	if hasDigit && (s.number.Pattern != "" || len(dates) == 0) {
		match := s.number.Matcher()
		number := cmp.Or(match(text), match(strings.ToUpper(text)), match(strings.Join(words, "")))
		if number != "" {
			return searchPlan{queries: []query{{fax.ColumnNumber, number}}}, nil
		}
	}
	needed := minLetters
	if len(dates) == 1 {
		plan.born, needed = dates[0].ISODays(), minLetters-1
		words = slices.Delete(words, dates[0].First, dates[0].Last+1)
	}
	plan.name = strings.Join(slices.DeleteFunc(words, func(word string) bool { return len(search.NameWords(word)) == 0 }), " ")
	if countLetters(plan.name) < needed || len(strings.Fields(plan.name)) > maxSearchWords {
		return plan, errForm
	}
	column, values := fax.ColumnName, surnames(plan.name)
	if plan.born != nil && s.url.has(fax.ColumnBorn) { // names are then compared here, because servers miss Müller for "mul"
		column, values = fax.ColumnBorn, plan.born
	}
	for _, value := range values {
		plan.queries = append(plan.queries, query{column, value})
	}
	switch {
	case !s.url.has(column) && s.url.has(fax.ColumnBorn):
		return plan, fax.Errorf(fax.Invalid, "this records system needs the date of birth with a name")
	case !s.url.has(column):
		return plan, fax.Errorf(fax.Invalid, "this records system finds only numbers")
	case len(values) == 0:
		return plan, errForm
	}
	return plan, nil
}

// surnames returns the texts with which the surname in a typed name may start: the first word, or any later words.
// Each ends before a character that a gateway could take for a wildcard or an operator.
func surnames(typed string) (all []string) {
	words := strings.Fields(typed)
	texts := []string{words[0]}
	for i := 1; i < len(words) && !strings.Contains(typed, ","); i++ {
		texts = append(texts, strings.Join(words[i:], " "))
	}
	for _, text := range texts {
		if i := strings.IndexAny(text, `,%_*\()"`); i >= 0 {
			text = text[:i]
		}
		if countLetters(text) >= min(minLetters-1, countLetters(typed)) {
			all = append(all, text)
		}
	}
	return all
}

func countLetters(text string) (n int) {
	for _, r := range text {
		if unicode.IsLetter(r) {
			n++
		}
	}
	return n
}

// countSearch counts a search of an account. If that is beyond the limit, it returns the time until the next.
func (s *Service) countSearch(account string) (wait time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	recent := slices.DeleteFunc(s.searches[account], func(at time.Time) bool { return time.Since(at) >= time.Hour })
	if len(recent) >= searchesPerHour {
		return time.Hour - time.Since(recent[0])
	}
	s.searches[account] = append(recent, time.Now())
	return 0
}

func (s *Service) refundSearch(account string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.searches[account] = s.searches[account][:max(len(s.searches[account])-1, 0)]
}

// Test searches as a clerk would. For the first person found, it then makes the requests that candidates and filing need.
func (s *Source) Test(ctx context.Context, account, text string) (fax.LookupTest, error) {
	var mu sync.Mutex
	test, traced := fax.LookupTest{Node: s.service.cfg.Node}, *s
	unnumbered := false
	traced.trace = func(r fax.LookupRequest, got response) {
		mu.Lock()
		defer mu.Unlock()
		unnumbered = unnumbered || got.unnumbered
		if !slices.Contains(test.Requests, r) {
			test.Requests = append(test.Requests, r)
		}
	}
	found, err := traced.Search(ctx, account, text)
	switch {
	case test.Requests == nil:
		return test, err
	case err == nil && len(found.People) == 0 && unnumbered:
		err = fax.Errorf(fax.NotFound, "records were ignored because they have no number in the identifier system %s; put the system of your numbers in the URL", s.url.system)
	case err == nil && len(found.People) == 0:
		err = fax.Errorf(fax.NotFound, "nobody was found; search for a record that exists, and check the parameters of the URL")
	case err == nil:
		test.People, err = found.People, traced.checkFindable(ctx, found.People[0])
	}
	if err != nil {
		test.Failure = err.Error()
	}
	return test, nil
}

// checkFindable returns an error unless p is found by the date of birth, and a paper can be filed for p.
func (s *Source) checkFindable(ctx context.Context, p fax.FoundPerson) error {
	if q := (query{fax.ColumnBorn, p.Born}); s.url.supports(q) && len(p.Born) == len(time.DateOnly) {
		r, err := s.ask(ctx, q)
		if err != nil {
			return err
		}
		if !r.incomplete && !slices.ContainsFunc(r.matching(q), func(x record) bool { return slices.Contains(x.Numbers, p.Number) }) {
			return fax.Errorf(fax.NotFound, "the date of birth does not find this person; check its parameter in the URL")
		}
	}
	refused, err := s.Confirm(ctx, []fax.Paper{{Fields: map[string]string{s.number.Name: p.Number}, Shown: &p}})
	if len(refused) > 0 {
		return fax.Errorf(fax.Invalid, "the field %q is invalid: %v", refused[0].Field, refused[0].Err)
	}
	return err
}
