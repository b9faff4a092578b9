package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Targets for searching the text of faxes.
const (
	maxTextSearch = 200.0  // milliseconds, p99
	maxTextMemory = 1024.0 // MiB of the node
)

// measureSearch searches the text of many pages at a real node, as an administrator and as a clerk
// who may see a tenth of the faxes. It checks every result against the generated text.
func measureSearch(args []string, out io.Writer) (bars []bar, err error) {
	flags := flag.NewFlagSet("search", flag.ContinueOnError)
	pages := flags.Int("pages", 1_000_000, "pages with text")
	searches := flags.Int("searches", 60, "different searches")
	rounds := flags.Int("rounds", 3, "how often each user repeats them")
	program := flags.String("program", "", "faxmeshd binary to measure (default: build it)")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if flags.NArg() > 0 || *pages < 100 || *searches < 1 || *rounds < 1 {
		return nil, errors.New("want no arguments, at least 100 pages, a search and a round")
	}
	dir, err := os.MkdirTemp("", "faxmesh-bench-search-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	ctx := context.Background()
	c, err := createSingle(ctx, dir, *program)
	if err != nil {
		return nil, err
	}
	defer c.close()
	n, corpus, begun := c.all[0], newCorpus(*pages/pagesPerFax, *searches), time.Now()
	if err := c.up(ctx, n); err != nil {
		return nil, err
	}
	if err := errors.Join(c.addClerks(ctx, 1), n.proc.stop(ctx)); err != nil {
		return nil, err
	}
	indexMiB, err := corpus.store(ctx, filepath.Join(dir, n.name), c.ip, out)
	if err != nil {
		return nil, fmt.Errorf("create %d pages: %w", *pages, err)
	}
	fmt.Fprintf(out, "created %d pages in %.0f s\n", *pages, time.Since(begun).Seconds())
	if err := c.up(ctx, n); err != nil {
		return nil, err
	}
	for user, account := range []string{"admin", clerk(0)} {
		t, worked, err := timeSearches(ctx, c, account, user, corpus.searches, *rounds)
		if err != nil {
			return bars, err
		}
		share := [...]string{"all", "a tenth"}[user]
		bars = append(bars, info("ms for a search by a user who sees "+share+", median", t.median),
			atMost(fmt.Sprintf("ms for that search among %d pages, p99", *pages), t.p99, maxTextSearch),
			info("ms of the node's processor time for it, median", worked.median), info("ms of the node's processor time for it, p99", worked.p99))
	}
	memory, err := residentMiB(n.proc.cmd.Process.Pid, "RssAnon")
	peak, peakErr := residentMiB(n.proc.cmd.Process.Pid, "VmHWM")
	return append(bars, atMost("MiB of the node after searching, without mapped files", memory, maxTextMemory),
		info("MiB of the node at its peak, with mapped files", peak), info("MiB of the index on disk", indexMiB)), errors.Join(err, peakErr)
}

// timeSearches returns the latencies of the searches, and the node's processor times for them.
func timeSearches(ctx context.Context, c *nodes, account string, user int, searches []*textSearch, rounds int) (latency, worked times, err error) {
	s, err := c.loginAs(ctx, 0, account)
	if err != nil {
		return latency, worked, err
	}
	defer s.Close()
	var all, work []time.Duration
	for _, q := range slices.Repeat(searches, rounds) {
		var before, after processorUse
		before.add(c.all[0].proc.cmd.Process.Pid)
		begun := time.Now()
		items, err := s.SearchFaxes(ctx, fax.Query{Words: q.words, Limit: searchResults})
		var near []fax.Item
		if err == nil && len(items) < searchResults { // as the web client does
			near, err = s.SearchFaxes(ctx, fax.Query{Words: q.words, Near: true})
		}
		if err != nil {
			return latency, worked, err
		}
		all = append(all, time.Since(begun))
		after.add(c.all[0].proc.cmd.Process.Pid)
		work = append(work, after.worked-before.worked)
		if !slices.EqualFunc(items, q.want[user], func(i fax.Item, id string) bool { return i.Place().ID == id && i.Snippet() != nil }) {
			return latency, worked, fmt.Errorf("%s finds %d faxes with %q, want %v with snippets", account, len(items), q.words, q.want[user])
		}
		for _, id := range q.wantNear[user] {
			if len(near) < fax.MaxNear && !slices.ContainsFunc(near, func(i fax.Item) bool { return i.Near && i.Place().ID == id }) {
				return latency, worked, fmt.Errorf("%s does not find %s as a near match of %q", account, id, q.words)
			}
		}
	}
	return timesOf(all), timesOf(work), nil
}
