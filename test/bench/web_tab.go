package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// tabTime is the timeout of one browser action.
const tabTime = time.Minute

// findChromium returns the path of a Chromium browser.
func findChromium() (string, error) {
	for _, name := range []string{"chromium", "google-chrome", "chromium-headless-shell"} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("chromium is not installed")
}

// tab measures, in a real browser, the first page load and how soon an assigned fax appears
// in the list while other browsers are active.
func (b *webBench) tab(ctx context.Context) ([]bar, error) {
	started, stop := chromedp.NewExecAllocator(ctx, append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, chromedp.ExecPath(b.chromium))...)
	defer stop()
	page, closeTab := chromedp.NewContext(started)
	defer closeTab()
	if err := chromedp.Do(page, chromedp.EmulateViewport(1280, 800)); err != nil {
		return nil, fmt.Errorf("start Chromium: %w", err)
	}
	within, cancel := context.WithTimeout(page, tabTime)
	defer cancel()
	if err := chromedp.Do(
		within,
		chromedp.Navigate(b.address("/")),
		chromedp.SendKeys(chromedp.ID("who"), clerk(0)),
		chromedp.SendKeys(chromedp.ID("pass"), benchPassword+"\r"),
		chromedp.WaitVisible(chromedp.ID("rows")),
	); err != nil {
		return nil, fmt.Errorf("sign in: %w", err)
	}
	load, err := b.firstLoad(within)
	if err != nil {
		return nil, err
	}
	listening, end := context.WithCancel(ctx)
	defer end()
	var listeners sync.WaitGroup
	defer listeners.Wait()
	defer end()
	for i := 1; i < b.browsers; i++ {
		c, err := b.signIn(clerk(i))
		if err != nil {
			return nil, err
		}
		listeners.Go(func() { b.listen(listening, c) })
	}
	news, err := b.liveUpdates(ctx, page)
	return append(load, news...), err
}

// firstLoad measures the size and number of requests of the first page.
func (b *webBench) firstLoad(ctx context.Context) ([]bar, error) {
	const sum = `(async () => {
		await new Promise(done => setTimeout(done, 500)); // what scripts fetch themselves
		const all = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")].filter(e => !e.name.includes("/news"));
		return JSON.stringify({requests: all.length, octets: all.reduce((n, e) => n + (e.transferSize || e.encodedBodySize), 0)});
	})()`
	if err := chromedp.Do(ctx, chromedp.Navigate(b.address("/todo")), chromedp.WaitVisible(chromedp.ID("rows"))); err != nil {
		return nil, err
	}
	output, err := chromedp.Run(ctx, chromedp.Evaluate[string](sum, chromedp.EvalAwaitPromise))
	if err != nil {
		return nil, err
	}
	var got struct{ Requests, Octets float64 }
	if err := json.Unmarshal([]byte(output), &got); err != nil {
		return nil, err
	}
	return []bar{atMost("KiB for the first page and its resources", got.Octets/1024, maxLoad), atMost("requests for the first page", got.Requests, maxRequests)}, nil
}

// listen imitates an open page: it reloads the list on each fax event.
func (b *webBench) listen(ctx context.Context, c *http.Client) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, b.address("/news"), nil)
	if err != nil {
		return
	}
	answer, err := c.Do(request)
	if err != nil {
		return
	}
	defer answer.Body.Close()
	for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "event: fax") {
			if _, _, err := b.get(c, "/todo"); err != nil && ctx.Err() == nil {
				fmt.Fprintln(b.out, "a browser failed to reload its list:", err)
			}
		}
	}
}

// liveUpdates alternately assigns faxes to random clerks and to the tab's user, and
// measures when the latter appear on the page. That user has the full inbox.
func (b *webBench) liveUpdates(ctx context.Context, page context.Context) ([]bar, error) {
	const watch = `window.came = {}; new MutationObserver(() => {
		for (const r of document.querySelectorAll("#rows .row")) came[r.id] ??= Date.now();
	}).observe(document.body, {childList: true, subtree: true}); ""`
	admin, err := b.login(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer admin.Close()
	if err := admin.EditDepartment(ctx, inboxDepartment, fax.DepartmentEdit{Members: []string{clerk(0)}}); err != nil {
		return nil, err
	}
	if err := chromedp.Do(page, chromedp.Navigate(b.address("/todo"))); err != nil {
		return nil, err
	}
	if _, err := chromedp.Run(page, chromedp.Evaluate[string](watch)); err != nil {
		return nil, err
	}
	var all []time.Duration
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range b.requests {
		if err := admin.Assign(ctx, recordID(received(2*i)), []string{clerk(rng.IntN(b.browsers))}); err != nil {
			return nil, fmt.Errorf("assign fax: %w", err)
		}
		id := recordID(received(2*i + 1))
		begun := time.Now().UnixMilli()
		if err := admin.Assign(ctx, id, []string{clerk(0)}); err != nil {
			return nil, fmt.Errorf("assign fax to the tab's user: %w", err)
		}
		waiting, cancel := context.WithTimeout(page, tabTime)
		at, err := chromedp.Run(waiting, chromedp.Evaluate[int64](
			fmt.Sprintf(`new Promise(done => { `+
				`const look = () => came["row-%[1]s"] ? done(came["row-%[1]s"]) : setTimeout(look, 5); look(); })`, id),
			chromedp.EvalAwaitPromise,
		))
		cancel()
		if err != nil {
			return nil, fmt.Errorf("fax %s did not appear in the tab: %w", id, err)
		}
		all = append(all, time.Duration(at-begun)*time.Millisecond)
	}
	took := timesOf(all)
	return []bar{
		info(fmt.Sprintf("ms from assigning a fax until it is shown, %d browsers, median", b.browsers), took.median),
		atMost(fmt.Sprintf("ms from assigning a fax until it is shown, %d browsers, p99", b.browsers), took.p99, maxLiveUpdate),
	}, nil
}

// received returns the record number of the nth received fax.
func received(n int) int { return n/(jobEvery-1)*jobEvery + 1 + n%(jobEvery-1) }
