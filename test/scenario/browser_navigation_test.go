//go:build linux

package scenario

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	cdpnetwork "github.com/chromedp/cdproto/network"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

// pendingRequests tracks a tab's unanswered requests that may replace its page: navigations, and
// the writes after which a script navigates.
type pendingRequests struct {
	mu     sync.Mutex
	loader cdp.LoaderID // of the current page
	urls   map[cdpnetwork.RequestID]string
}

func newPendingRequests() *pendingRequests {
	return &pendingRequests{urls: map[cdpnetwork.RequestID]string{}}
}

// observe is the tab's event listener.
func (p *pendingRequests) observe(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *cdpnetwork.EventRequestWillBeSent:
		isWrite := e.LoaderID == p.loader && e.Request.Method != http.MethodGet
		if isWrite || e.Type == cdpnetwork.ResourceTypeDocument {
			p.urls[e.RequestID] = e.Request.URL
		}
	case *cdpnetwork.EventResponseReceived:
		delete(p.urls, e.RequestID)
	case *cdpnetwork.EventLoadingFailed:
		delete(p.urls, e.RequestID)
	case *page.EventFrameNavigated:
		if e.Frame.ParentID == "" { // the requests of the former page end without an event
			p.loader = e.Frame.LoaderID
			clear(p.urls)
		}
	}
}

func (p *pendingRequests) list() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Sorted(maps.Values(p.urls))
}

// open loads a path once the previous action has finished navigating.
func (b *browser) open(path string) {
	b.t.Helper()
	b.awaitSettled()
	b.do("open "+path, navigate(b.url+path))
	b.awaitSettled()
}

// navigate returns once the browser has committed to url. chromedp.Navigate instead waits for the
// first navigation that it sees, which may be one that the page started and that never loads.
func navigate(url string) chromedp.Action[chromedp.Void] {
	return chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		result, err := cdp.Call(ctx, tab, page.Navigate, page.NavigateParams{URL: url})
		if err == nil && result.ErrorText != "" {
			return &chromedp.LoadError{ErrorText: result.ErrorText}
		}
		return err
	})
}

// awaitSettled waits until the page has loaded and has no pending request.
func (b *browser) awaitSettled() {
	b.t.Helper()
	// The timer runs after the tasks that an action has queued, such as a form's submission.
	const readyState = `new Promise(resolve => setTimeout(resolve)).then(() => document.readyState)`
	end := time.Now().Add(readyTimeout)
	for {
		pending := b.pending.list()
		state := b.poll(readyState)
		pending = append(pending, b.pending.list()...)
		if state == "complete" && len(pending) == 0 {
			return
		}
		if time.Now().After(end) {
			b.t.Fatalf("after %v the page's state is %q, and it waits for %q", readyTimeout, state, slices.Compact(pending))
		}
		time.Sleep(10 * time.Millisecond) // poll interval
	}
}

// TestBrowserOpensAfterAction checks that open neither interrupts a slow action nor loses to it.
func TestBrowserOpensAfterAction(t *testing.T) {
	t.Parallel()
	tab := startChromium(t)
	var saved atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			time.Sleep(300 * time.Millisecond) // a slow server
			saved.Add(1)
		}
		fmt.Fprintf(w, `<!doctype html><title>%s %d</title><form method="post" action="/next"></form>`, r.URL.Path, saved.Load())
	}))
	t.Cleanup(server.Close)
	b := tab(server.URL, 800, 600)
	b.open("/")
	for i, action := range []string{
		`document.forms[0].requestSubmit()`,
		`fetch("/", {method: "POST"}).then(() => location.assign("/next"))`,
	} {
		b.script(action + `; ""`)
		b.open("/wanted")
		if got, want := b.script("document.title"), fmt.Sprint("/wanted ", i+1); got != want {
			t.Errorf("after %s the page is %q, want %q", action, got, want)
		}
	}
}
