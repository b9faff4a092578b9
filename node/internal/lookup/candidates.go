package lookup

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

const (
	maxQueries    = 300              // for one fax
	candidateTime = 10 * time.Minute // for which candidates stay in memory
)

// candidateSearch is the search for the candidates of one fax. Its result is set when done is closed.
type candidateSearch struct {
	done       chan struct{}
	people     [][]evidence.Person // by page
	incomplete bool
	err        error
}

// Compare finds the people whose name appears on each page of a reading together with their date of birth or number.
// numbers holds the values on each page that fit the field for the number, the likeliest first. After wait, unless that
// is 0, the result is pending: the search continues for a later call.
func (s *Source) Compare(ctx context.Context, reading *fax.Reading, numbers [][]fax.FieldSuggestion, received time.Time,
	wait time.Duration) (evidence.Fax, error) {
	found := evidence.Fax{HasCases: !s.url.has(fax.ColumnBorn)}
	for i, page := range reading.Pages {
		found.Pages = append(found.Pages, evidence.NewPage(page, numbers[i], received))
	}
	service, key := s.service, idempotency.Digest(s.lookup, reading, numbers, received)
	service.mu.Lock()
	c := service.candidates[key]
	if c == nil {
		c = &candidateSearch{done: make(chan struct{})}
		service.candidates[key] = c
		go func() {
			c.people, c.incomplete, c.err = s.findCandidates(context.WithoutCancel(ctx), found.Pages)
			time.AfterFunc(candidateTime, func() { service.forget(key, c) })
			close(c.done)
		}()
	}
	service.mu.Unlock()
	select {
	case <-c.done:
	case <-time.After(cmp.Or(wait, 2*seriesTime)):
		return evidence.Fax{Pending: true}, nil
	case <-ctx.Done():
		return evidence.Fax{}, ctx.Err()
	}
	if c.err != nil { // the next call asks again
		service.forget(key, c)
		return evidence.Fax{}, c.err
	}
	for i, page := range found.Pages {
		page.People = c.people[i]
	}
	found.Incomplete = c.incomplete
	return found, nil
}

func (s *Service) forget(key string, c *candidateSearch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.candidates[key] == c {
		delete(s.candidates, key)
	}
}

func (s *Source) findCandidates(ctx context.Context, pages []*evidence.Page) (people [][]evidence.Person, incomplete bool, err error) {
	var all []query
	queries, ranks := make([][]query, len(pages)), map[query]int{}
	for i, page := range pages {
		queries[i] = s.queriesFor(page)
		for rank, q := range queries[i] {
			if _, ok := ranks[q]; !ok {
				all, ranks[q] = append(all, q), rank
			}
			ranks[q] = min(ranks[q], rank)
		}
	}
	slices.SortStableFunc(all, func(a, b query) int { return ranks[a] - ranks[b] }) // the limit then spares each page's likeliest
	responses, err := s.askAll(ctx, all[:min(len(all), maxQueries)])
	if err != nil {
		return nil, false, err
	}
	people, incomplete = make([][]evidence.Person, len(pages)), len(all) > maxQueries
	for i, page := range pages {
		for _, q := range queries[i] {
			incomplete = incomplete || responses[q].incomplete
			for _, x := range responses[q].matching(q) {
				if !x.merged && !slices.ContainsFunc(people[i], x.Is) && page.Names(x.Person) {
					people[i] = append(people[i], x.Person)
				}
			}
		}
	}
	return people, incomplete, nil
}

func (s *Source) queriesFor(page *evidence.Page) (queries []query) {
	for _, clue := range page.Clues() {
		for _, value := range clue.Values {
			queries = append(queries, query{clue.Column, value})
		}
	}
	return slices.DeleteFunc(queries, func(q query) bool { return !s.url.supports(q) })
}
