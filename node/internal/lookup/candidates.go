package lookup

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

const (
	cluesPerPage = 3   // dates, and as many numbers
	maxClues     = 300 // of one fax

	candidateTime = 10 * time.Minute // for which candidates stay in memory
)

// Page is the text of a page.
type Page struct {
	Words   []string
	Numbers []string // those that fit the field for the number, the likeliest first
}

// candidateSearch is the search for the candidates of one fax. Its result is set when done is closed.
type candidateSearch struct {
	done  chan struct{}
	found fax.FoundPeople
	err   error
}

// Candidates returns the people whose name stands on a page together with their date of birth or number, in the
// order of the text. After wait, unless that is 0, the result is pending: the search continues for a later call.
// The caller must not modify the result.
func (s *Source) Candidates(ctx context.Context, pages []Page, received time.Time, wait time.Duration) (fax.FoundPeople, error) {
	service, key := s.service, idempotency.Digest(s.lookup, pages, received)
	service.mu.Lock()
	c := service.candidates[key]
	if c == nil {
		c = &candidateSearch{done: make(chan struct{})}
		service.candidates[key] = c
		go func() {
			c.found, c.err = s.findCandidates(context.WithoutCancel(ctx), pages, received)
			time.AfterFunc(candidateTime, func() { service.forget(key, c) })
			close(c.done)
		}()
	}
	service.mu.Unlock()
	select {
	case <-c.done:
		if c.err != nil { // the next call asks again
			service.forget(key, c)
		}
		return c.found, c.err
	case <-time.After(cmp.Or(wait, 2*seriesTime)):
		return fax.FoundPeople{Pending: true}, nil
	case <-ctx.Done():
		return fax.FoundPeople{}, ctx.Err()
	}
}

func (s *Service) forget(key string, c *candidateSearch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.candidates[key] == c {
		delete(s.candidates, key)
	}
}

func (s *Source) findCandidates(ctx context.Context, pages []Page, received time.Time) (found fax.FoundPeople, err error) {
	var all []query
	clues := make([][]query, len(pages))
	for i, page := range pages {
		clues[i] = slices.DeleteFunc(page.clues(received), func(q query) bool { return !s.url.supports(q) })
		for _, q := range clues[i] {
			if !slices.Contains(all, q) {
				all = append(all, q)
			}
		}
	}
	found.Incomplete = len(all) > maxClues
	responses, err := s.askAll(ctx, all[:min(len(all), maxClues)])
	if err != nil {
		return fax.FoundPeople{}, err
	}
	for i, page := range pages {
		text := spellings(strings.Join(page.Words, " "))
		var named []record
		for _, q := range clues[i] {
			found.Incomplete = found.Incomplete || responses[q].incomplete
			named = append(named, slices.DeleteFunc(responses[q].matching(q), func(x record) bool { return x.merged || x.placeOn(text) < 0 })...)
		}
		slices.SortStableFunc(named, func(a, b record) int { return a.placeOn(text) - b.placeOn(text) })
		for _, x := range named {
			found.People = addCandidate(found.People, x.FoundPerson, i+1)
		}
	}
	return found, nil
}

// clues returns the queries for the first numbers of p, and for its oldest dates before the day of reception.
func (p Page) clues(received time.Time) (queries []query) {
	var dates [][]string // the days that each may mean, in order
	for _, written := range search.Dates(p.Words, received.Year()) {
		days := slices.DeleteFunc(isoDays(written), func(day string) bool { return day >= received.Format(time.DateOnly) })
		if len(days) > 0 {
			dates = append(dates, days)
		}
	}
	slices.SortFunc(dates, slices.Compare)
	dates = slices.CompactFunc(dates, slices.Equal)
	for _, day := range slices.Concat(dates[:min(len(dates), cluesPerPage)]...) {
		queries = append(queries, query{fax.ColumnBorn, day})
	}
	for _, number := range p.Numbers[:min(len(p.Numbers), cluesPerPage)] {
		queries = append(queries, query{fax.ColumnNumber, number})
	}
	return queries
}

// addCandidate notes that a page names p. Pages must be added in order.
func addCandidate(people []fax.FoundPerson, p fax.FoundPerson, page int) []fax.FoundPerson {
	i := slices.IndexFunc(people, func(old fax.FoundPerson) bool { return samePerson(old, p) })
	if i < 0 {
		i, people = len(people), append(people, p)
	}
	people[i].Pages = slices.Compact(append(people[i].Pages, page))
	return people
}
