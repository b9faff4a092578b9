//go:build linux

package scenario

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserLongList checks that an event reloads only the top of a long list, that the rows
// below keep their order and check marks, and that they are brought up to date afterwards. It then
// checks that keys and links find their place in such a list.
func TestBrowserLongList(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk")
	tab := startChromium(t)
	w := newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0")
	w.arrive(60)
	faxes := w.list(fax.TrayOpen)
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	w.awaitScript(b, "document.readyState", "complete")

	// The timer that reloads the whole list does not run until the test says so.
	b.script(`{
		const setTimeout = window.setTimeout;
		window.setTimeout = (run, delay) => run.name === "refresh" ? void (window.catchUp = run) : setTimeout(run, delay);
	} ""`)
	b.script(`document.querySelector(".end a").click(); ""`)
	const shown = `[...document.querySelectorAll(".row")].map(row => row.id.slice(4)).join()`
	stored := func() string {
		var ids []string
		for _, f := range w.list(fax.TrayOpen) {
			ids = append(ids, f.ID)
		}
		return strings.Join(ids, ",")
	}
	w.awaitScript(b, shown, stored())
	ticked, withdrawn := faxes[55].ID, faxes[57].ID
	b.script(`document.querySelector("#row-` + ticked + ` > input").click(); ""`)

	w.arrive(1)
	before := stored()
	w.awaitScript(b, shown, before)

	if err := w.admin.Withdraw(t.Context(), withdrawn, []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	w.arrive(1)
	w.awaitScript(b, shown, w.list(fax.TrayOpen)[0].ID+","+before)
	b.script(`catchUp(); ""`)
	w.awaitScript(b, shown, stored())
	b.expect(`[...document.querySelectorAll(".row > input:checked")].map(box => box.value)`, ticked)

	// A key that was meant for the selection does not reach the open fax.
	b.recordMessages()
	b.press("#selection [command=show-modal][commandfor=assign]", "#assign-to")
	if err := w.admin.Withdraw(t.Context(), ticked, []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	w.awaitScript(b, `(catchUp(), document.querySelector("#row-`+ticked+`"))`, "null")
	b.do("forward the selection", chromedp.Click(chromedp.CSS("#assign .main")))
	w.awaitMessage(b, "Nothing was changed")
	b.script(`messages.length = 0; document.activeElement.blur(); ""`)
	b.keys("#")
	w.awaitMessage(b, "Nothing was changed")
	w.await(strings.Repeat(".", 60), w.states)

	// A link to an old fax loads the list down to it, so that Done leads to the next one.
	other := b.newTab()
	other.open("/received/" + faxes[52].ID)
	w.awaitScript(other, chosenFax, faxes[52].ID)
	other.keys("e")
	w.awaitScript(other, shownFax, faxes[53].ID)

	// On a phone, the link back to the list returns to the row, although a fax has arrived.
	other.do("use a phone", chromedp.EmulateViewport(390, 800))
	other.open("/received")
	w.awaitScript(other, "document.readyState", "complete")
	row := `document.querySelector("#row-` + faxes[30].ID + `")`
	other.script(row + `.scrollIntoView({block: "center"}); ""`)
	other.press("#row-"+faxes[30].ID+" > a", ".split.open .back")
	w.awaitScript(other, "document.readyState", "complete")
	w.arrive(1)
	other.press(".pane-head .back", ".split:not(.open)")
	w.awaitScript(other, `Math.abs(`+row+`.getBoundingClientRect().top - 365) < 5`, "true")
}

// TestBrowserBehindProxy checks that a list recovers after a proxy has refused its event stream,
// and that it notices a session that ended meanwhile.
func TestBrowserBehindProxy(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	for name, prelude := range map[string]string{"shared worker": "", "dedicated worker": "delete window.SharedWorker"} {
		t.Run(name, func(t *testing.T) {
			w := newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0")
			proxy := newFaultyProxy(t, w.url)
			b := startChromium(t)(proxy.url, 1280, 800)
			must(chromedp.Call(b.ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: prelude}))(t)

			proxy.refuse.Store(new("/news"))
			b.signIn("clerk", adminPassword)
			waitUntil(t, "the page retries the stream", appearTimeout, func() bool { return proxy.errors.Load() > 1 })
			b.recordMessages()
			proxy.refuse.Store(nil)
			w.awaitMessage(b, "Reconnected to the server.")
			w.arrive(1)
			w.awaitScript(b, rowCount, "1")

			// The list retries a reload that fails.
			b.script(`{
				const fetch = window.fetch;
				window.fetch = (...request) => window.recovered ? fetch(...request) : Promise.reject(window.failure = new TypeError("refused"));
			} ""`)
			w.arrive(1)
			w.awaitScript(b, "Boolean(window.failure)", "true")
			b.script(`window.recovered = true; ""`)
			w.awaitScript(b, rowCount, "2")

			proxy.refuse.Store(new("/news"))
			b.open("/sent")
			b.script(`fetch("/sign-out", {method: "POST", keepalive: true}); ""`)
			b.do("wait for the sign-in page", chromedp.WaitVisible(chromedp.ID("pass")))
		})
	}
}

// TestBrowserSilentStream checks that a list stays current while its event stream is silent and its
// server responds, and that the stream is reopened with the events that it missed.
func TestBrowserSilentStream(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	w := newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0")
	forward := httputil.NewSingleHostReverseProxy(must(url.Parse(w.url))(t))
	var repaired atomic.Bool
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/news" || repaired.Load() {
			forward.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "text/event-stream")
		w.(http.Flusher).Flush()
		<-r.Context().Done()
	}))
	t.Cleanup(proxy.Close)
	b := startChromium(t)(proxy.URL, 1280, 800)
	b.signIn("clerk", adminPassword)
	before := b.script("document.body.dataset.last")
	w.arrive(1)
	w.awaitScript(b, rowCount, "1")
	b.expect("document.body.dataset.last", before)

	repaired.Store(true)
	w.awaitScript(b, "document.body.dataset.last > "+before, "true")
}
