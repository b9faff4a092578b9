package dispatch

import (
	"context"
	"maps"
	"slices"
	"time"
)

// Timing of the search for the documents of parked jobs.
const (
	searchPause        = 3 * time.Second
	searchPausePerHash = 20 * time.Millisecond // limits the queries to about 25 kbit/s for each node
	searchPoll         = time.Second
)

// pageSearch is the state of the leader's search for the documents of parked jobs. The search runs
// beside the leader loop, because a node may be slow to respond.
type pageSearch struct {
	result chan map[string]bool // of worthAnAttempt; nil unless a search is running
	next   time.Time
}

// searchPages returns parked jobs to the queue once their documents are found or lost. It returns
// when to call it again.
func (d *Dispatch) searchPages(ctx context.Context) time.Duration {
	search, jobs := &d.led.search, &d.led.jobs
	select {
	case worth := <-search.result:
		*search = pageSearch{next: time.Now().Add(searchPause + time.Duration(len(worth))*searchPausePerHash)}
		for _, j := range jobs.parked {
			if worth[j.Fax.Hash] {
				jobs.admit(&j)
			}
		}
		return 0
	default:
	}
	if len(jobs.parked) == 0 {
		return idle
	}
	if search.result == nil && !time.Now().Before(search.next) {
		var hashes []string
		for _, j := range jobs.parked {
			hashes = append(hashes, j.Fax.Hash)
		}
		result := make(chan map[string]bool, 1)
		search.result = result
		d.done.Go(func() { result <- d.worthAnAttempt(ctx, hashes) })
	}
	return searchPoll
}

// worthAnAttempt reports for each document whether waiting is over: a node has it, or every member
// has responded that it does not. The jobs of a lost document use up their attempts, and fail.
func (d *Dispatch) worthAnAttempt(ctx context.Context, hashes []string) map[string]bool {
	worth := map[string]bool{}
	for _, hash := range hashes {
		worth[hash] = true
	}
	absent, silent := d.cfg.Unheld(ctx, slices.Collect(maps.Keys(worth)))
	for _, hash := range absent {
		worth[hash] = len(silent) == 0
	}
	return worth
}
