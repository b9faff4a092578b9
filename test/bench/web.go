package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Targets for the web client.
const (
	maxPage         = 50.0  // milliseconds for the first page of a drawer, p99
	maxSearch       = 100.0 // for a search
	maxColdSearch   = 10.0  // the first search after a start, relative to later ones
	maxWebGrowth    = 1.5   // search time per fax, relative to a tenth of the faxes
	maxSearchMemory = 400.0 // MiB of the node after searching
	maxImage        = 20.0  // for the image of a fax page
	maxLiveUpdate   = 150.0 // from a change until a browser shows it
	maxLoad         = 100.0 // KiB for the first page, including its resources
	maxRequests     = 15.0  // for the first page
)

// webBench is a node with many faxes, and the options of the benchmark.
type webBench struct {
	*nodes
	faxes, inbox, browsers, requests int
	chromium                         string
	tenth                            drawerCost // with a tenth of the faxes
	inboxMedian                      float64    // milliseconds
	out                              io.Writer
}

// measureWeb benchmarks the web client of a node with a large cabinet.
func measureWeb(args []string, out io.Writer) (bars []bar, err error) {
	flags := flag.NewFlagSet("web", flag.ContinueOnError)
	b := &webBench{out: out}
	flags.IntVar(&b.faxes, "faxes", 1_000_000, "faxes in the cabinet")
	flags.IntVar(&b.inbox, "inbox", 10_000, "open faxes among them, each with its own document")
	flags.IntVar(&b.browsers, "browsers", 200, "browsers listening for events")
	flags.IntVar(&b.requests, "requests", 300, "requests of each kind")
	program := flags.String("program", "", "faxmeshd binary to measure (default: build it)")
	previous := flags.String("previous", "", "faxmeshd binary of the previous release, to compare with")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if flags.NArg() > 0 || b.inbox < 10 || receivedBefore(b.faxes) < b.inbox+2*b.requests || b.browsers < 1 || b.requests < 100 {
		return nil, errors.New("want no arguments, an inbox of at least 10, a browser, 100 requests, and two more received faxes a request")
	}
	if b.chromium, err = findChromium(); err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "faxmesh-bench-web-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if *program == "" {
		fmt.Fprintln(out, "building faxmeshd")
		if *program, err = buildNode(dir); err != nil {
			return nil, err
		}
	}
	var before []bar
	if *previous != "" {
		fmt.Fprintln(out, "measuring the previous release first")
		if before, err = b.measure(dir, *previous); err != nil {
			return nil, fmt.Errorf("previous release: %w", err)
		}
	}
	bars, err = b.measure(dir, *program, b.waitingPages)
	return append(bars, relativeTo(before, bars)...), err
}

type webPart func(context.Context) ([]bar, error)

// measure runs the parts that every release supports, and then the extra ones, on a new node of program.
func (b *webBench) measure(dir, program string, extra ...webPart) (bars []bar, err error) {
	ctx := context.Background()
	small := &webBench{faxes: b.faxes / 10, inbox: b.inbox / 10, requests: b.requests, out: b.out}
	if err := small.open(ctx, dir, program); err != nil {
		return nil, err
	}
	b.tenth, err = small.measureDrawer(ctx)
	small.close()
	if err != nil {
		return nil, err
	}
	if err := b.open(ctx, dir, program); err != nil {
		return nil, err
	}
	defer b.close()
	for _, part := range append([]webPart{b.drawers, b.inboxPages, b.pictures, b.clerks, b.tab}, extra...) {
		more, err := part(ctx)
		if err != nil {
			return bars, err
		}
		bars = append(bars, more...)
	}
	return bars, nil
}

// open creates the node in a new directory under parent, fills its cabinet and starts it.
func (b *webBench) open(ctx context.Context, parent, program string) error {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return err
	}
	if b.nodes, err = createSingle(ctx, dir, program); err != nil {
		return err
	}
	b.env = []string{"NCFX_WEB_ADDRESS=" + b.ip, "NCFX_WEB_PORT=7480"}
	n := b.all[0]
	fmt.Fprintf(b.out, "creating %d faxes\n", b.faxes)
	begun := time.Now()
	if err := b.fill(ctx, filepath.Join(dir, n.name)); err != nil {
		return fmt.Errorf("create %d faxes: %w", b.faxes, err)
	}
	fmt.Fprintf(b.out, "created %d faxes in %.0f s\n", b.faxes, time.Since(begun).Seconds())
	return b.up(ctx, n)
}

// clerks creates the browsers' accounts. It runs late, so that the first search follows the
// start closely.
func (b *webBench) clerks(ctx context.Context) ([]bar, error) {
	return nil, b.addClerks(ctx, b.browsers)
}

// address returns the URL of path.
func (b *webBench) address(path string) string { return "http://" + b.ip + ":7480" + path }

// signIn returns an HTTP client that is signed in as account.
func (b *webBench) signIn(account string) (*http.Client, error) {
	jar, err := cookiejar.New(nil)
	if err != nil {
		return nil, err
	}
	c := &http.Client{Jar: jar}
	answer, err := c.PostForm(b.address("/sign-in"), url.Values{"name": {account}, "password": {benchPassword}, "to": {"/me"}})
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if page, err := io.ReadAll(answer.Body); err != nil || answer.Request.URL.Path != "/me" {
		return nil, fmt.Errorf("sign in as %s: %s at %s, %w\n%.500s", account, answer.Status, answer.Request.URL, errors.Join(err), page)
	}
	return c, nil
}

// get fetches a page and returns the time to its last byte.
func (b *webBench) get(c *http.Client, path string) (page []byte, took time.Duration, err error) {
	begun := time.Now()
	answer, err := c.Get(b.address(path))
	if err != nil {
		return nil, 0, err
	}
	defer answer.Body.Close()
	page, err = io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", path, answer.Status)
	}
	return page, time.Since(begun), err
}

// timed fetches pages in sequence and returns their latencies. Each page must contain
// words.
func (b *webBench) timed(c *http.Client, words string, paths func(i int) string) (times, error) {
	var all []time.Duration
	for i := range b.requests {
		page, took, err := b.get(c, paths(i))
		if err == nil && !bytes.Contains(page, []byte(words)) {
			err = fmt.Errorf("%s has no %q", paths(i), words)
		}
		if err != nil {
			return times{}, err
		}
		all = append(all, took)
	}
	return timesOf(all), nil
}

// drawerCost holds the measurements of one drawer. Times are in milliseconds.
type drawerCost struct {
	page, search times
	first        float64 // the first search, which follows the page requests
	early        float64 // a search as soon as the node is ready, which waits for the index
	memory       float64 // MiB
}

// drawers compares the large drawer with the targets and with the small one.
func (b *webBench) drawers(ctx context.Context) ([]bar, error) {
	c, err := b.measureDrawer(ctx)
	if err != nil {
		return nil, err
	}
	return []bar{
		info("ms for the first page of a drawer, median", c.page.median),
		atMost(fmt.Sprintf("ms for the first page of a drawer, %d faxes in the cabinet, p99", b.faxes), c.page.p99, maxPage),
		info("ms for the first full search after a start", c.first),
		info("ms for a later full search, median", c.search.median),
		atMost("the first relative to a later one", c.first/c.search.median, maxColdSearch),
		atMost("ms for a later full search, p99", c.search.p99, maxSearch),
		atMost("the median per fax, relative to a tenth of the faxes", c.search.median/b.tenth.search.median/10, maxWebGrowth),
		info("ms for a search while the index is loading", c.early),
		atMost("that per fax, relative to a tenth of the faxes", c.early/b.tenth.early/10, maxWebGrowth),
		atMost("MiB of the node after searching, without mapped files", c.memory, maxSearchMemory),
		atMost("that relative to a tenth of the faxes", c.memory/b.tenth.memory, 10),
	}, nil
}

// measureDrawer lists and searches all faxes of a node that has just started. Then it
// restarts the node and searches at once.
func (b *webBench) measureDrawer(ctx context.Context) (cost drawerCost, err error) {
	c, err := b.signIn("admin")
	if err != nil {
		return cost, err
	}
	if cost.page, err = b.timed(c, "record0", func(int) string { return "/all/faxes" }); err != nil {
		return cost, err
	}
	// Each search matches the oldest fax and few others, so it scans the whole drawer.
	oldest := received(0)
	number, id := numberOf(oldest), recordID(oldest)
	if err := b.comment(ctx, id, "Answer is due on Friday"); err != nil {
		return cost, err
	}
	searches := []string{"+49 30 " + number, number[2:], nameOf(oldest) + " " + number, "friday answer", "November 2023 due"}
	search := func(i int) string { return "/todo?everywhere=1&search=" + url.QueryEscape(searches[i%len(searches)]) }
	_, first, err := b.get(c, search(0))
	if err != nil {
		return cost, err
	}
	if cost.search, err = b.timed(c, id, search); err != nil {
		return cost, err
	}
	n := b.all[0]
	if cost.memory, err = residentMiB(n.proc.cmd.Process.Pid, "RssAnon"); err != nil {
		return cost, err
	}
	if err := errors.Join(n.proc.stop(ctx), b.up(ctx, n)); err != nil {
		return cost, err
	}
	page, early, err := b.get(c, search(0))
	if err == nil && !bytes.Contains(page, []byte(id)) {
		err = fmt.Errorf("after a restart, %s has no %q", search(0), id)
	}
	cost.first, cost.early = first.Seconds()*1000, early.Seconds()*1000
	return cost, err
}

func (b *webBench) comment(ctx context.Context, id, text string) error {
	s, err := b.login(ctx, 0)
	if err != nil {
		return err
	}
	defer s.Close()
	return s.Comment(ctx, id, text)
}

// pictures measures the latency of uncached page images.
func (b *webBench) pictures(ctx context.Context) ([]bar, error) {
	s, err := b.login(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	var ids []string
	for i := range b.requests {
		text := bytes.Repeat(fmt.Appendf(nil, "Letter %d, with as much on each line as people write in an office.\n", i), 50)
		j, err := s.Submit(ctx, fax.Order{Number: "0999", Title: "letter", NotBefore: fax.At(time.Now().AddDate(1, 0, 0))}, bytes.NewReader(text), int64(len(text)), nil)
		if err != nil {
			return nil, fmt.Errorf("submit letter: %w", err)
		}
		ids = append(ids, j.ID)
	}
	c, err := b.signIn("admin")
	if err != nil {
		return nil, err
	}
	shown, err := b.timed(c, "\x89PNG", func(i int) string { return "/fax/" + ids[i] + "/1.png" })
	if err != nil {
		return nil, err
	}
	return []bar{info("ms for an uncached page image, median", shown.median), atMost("ms for an uncached page image, p99", shown.p99, maxImage)}, nil
}
