//go:build linux

package scenario

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// faultyProxy is a reverse proxy that responds to selected requests with its own error.
type faultyProxy struct {
	url    string
	lose   atomic.Pointer[string] // the response to the next POST to a path with this suffix is replaced
	refuse atomic.Pointer[string] // requests with this path prefix do not reach the node
	errors atomic.Int32
}

// newFaultyProxy must be called before startChromium, so that the browser's streams close first.
func newFaultyProxy(t *testing.T, target string) *faultyProxy {
	p, forward := &faultyProxy{}, httputil.NewSingleHostReverseProxy(must(url.Parse(target))(t))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		lose, refuse := p.lose.Load(), p.refuse.Load()
		switch {
		case lose != nil && r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, *lose):
			p.lose.Store(nil)
			forward.ServeHTTP(httptest.NewRecorder(), r)
		case refuse == nil || !strings.HasPrefix(r.URL.Path, *refuse):
			forward.ServeHTTP(w, r)
			return
		}
		p.errors.Add(1)
		http.Error(w, "<h1>502 Bad Gateway</h1>", http.StatusBadGateway)
	}))
	t.Cleanup(server.Close)
	p.url = server.URL
	return p
}

// TestBrowserRetries checks that a retry after a lost response acts once, and that typed text
// survives the end of the session unless the user signs out.
func TestBrowserRetries(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	w := newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0")
	w.arrive(1)
	id := w.list(fax.TrayOpen)[0].ID
	proxy := newFaultyProxy(t, w.url)
	b := startChromium(t)(proxy.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	click := func(selector string) { t.Helper(); b.do("click "+selector, chromedp.Click(chromedp.CSS(selector))) }
	const noResponse = "The server is not responding. Please try again in a moment; your input is kept."
	const comment = `document.querySelector(".comments input")?.value`

	b.open("/fax/" + id)
	b.recordMessages()
	proxy.lose.Store(new("/comment"))
	b.writeComment("only once\r")
	w.awaitMessage(b, noResponse)
	b.script(`new Promise(resolve => { document.addEventListener("written", () => resolve("")); document.querySelector("#comment-form button").click(); })`)
	b.open("/fax/" + id)
	b.expect(`document.querySelectorAll(".comments li").length`, "1")

	b.recordMessages()
	proxy.lose.Store(new("/forward"))
	click(".actions > [commandfor=forward]")
	b.write("#forward-to", "0771")
	b.confirmForward()
	w.awaitMessage(b, "Being faxed: 1 page.")
	jobs := func() string { return fmt.Sprint(len(must(w.clerk.Jobs(t.Context(), fax.JobFilter{}))(t))) }
	w.await("1", jobs)

	// If the outage lasts, the dialog warns. A retry there acts once, but one after closing it asks, and sends a new fax.
	forwardInOutage := func(number string) {
		t.Helper()
		b.open("/fax/" + id)
		b.recordMessages()
		proxy.lose.Store(new("/forward"))
		proxy.refuse.Store(new("/fax/" + id + "/forward"))
		click(".actions > [commandfor=forward]")
		b.write("#forward-to", number)
		b.confirmForward()
		b.awaitText("It may have worked nevertheless.")
		proxy.refuse.Store(nil)
	}
	forwardInOutage("0993")
	b.confirmForward()
	w.awaitMessage(b, "Being faxed: 1 page.")
	w.await("2", jobs)
	forwardInOutage("0202")
	b.script(`new Promise(resolve => { const d = document.querySelector("#forward"); d.onclose = () => resolve(""); d.close(); })`)
	click(".actions > [commandfor=forward]")
	b.confirmForward()
	b.awaitText("Already sent, or on its way.")
	click("#question .main")
	w.awaitMessage(b, "Being faxed: 1 page.")
	w.await("4", jobs)

	b.open("/new")
	b.write("#to", "0881\r")
	b.press("#cover", "#subject")
	b.write("#subject", "Lost response")
	proxy.lose.Store(new("/new"))
	b.press("#go", "#rows")
	w.await("5", jobs)

	endSession := func() {
		t.Helper()
		if _, err := w.admin.EndSessions(t.Context(), "clerk", ""); err != nil {
			t.Fatal(err)
		}
	}
	signInAgain := func(account string) {
		t.Helper()
		w.awaitScript(b, "location.pathname + document.readyState", "/sign-incomplete")
		b.write("#who", account)
		b.write("#pass", adminPassword+"\r")
		w.awaitScript(b, "document.body.dataset.me + document.readyState", account+"complete")
	}
	const kept = `sessionStorage.getItem("typed")`

	// The stream reports the end of the session. The comment stays with its fax, although a newer one arrives.
	b.open("/received")
	b.writeComment("unsent")
	w.arrive(1)
	w.awaitScript(b, rowCount, "2")
	endSession()
	signInAgain("clerk")
	b.expect(shownFax+" + "+comment, id+"unsent")

	// Without the stream, a 401 reports it.
	proxy.refuse.Store(new("/news"))
	b.open("/new")
	b.press("#cover", "#subject")
	b.write("#message", "Saved.")
	w.awaitScript(b, `location.search.includes("draft=")`, "true")
	b.hold("/draft")
	b.write("#message", " Not saved.")
	endSession()
	signInAgain("clerk")
	b.expect(`document.querySelector("#message").value`, "Saved. Not saved.")
	proxy.refuse.Store(nil)

	// Another account does not get the text.
	b.open("/fax/" + id)
	b.writeComment("private")
	endSession()
	signInAgain("admin")
	b.expect(kept, "null")

	// Signing out leaves no text in any tab.
	b.open("/fax/" + id)
	b.writeComment("private")
	other := b.newTab()
	other.open("/me")
	other.press("[action='/sign-out'] button", "#pass")
	for _, tab := range []*browser{b, other} {
		w.awaitScript(tab, "location.pathname + document.readyState", "/sign-incomplete")
		w.awaitScript(tab, kept, "null")
	}
}

// TestBrowserUploadLimit checks that a proxy's size limit is not presented as an outage.
func TestBrowserUploadLimit(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	o := newLockedOffice(t)
	forward := httputil.NewSingleHostReverseProxy(must(url.Parse("http://" + o.ip + ":7480"))(t))
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength > 10000 {
			http.Error(w, "<h1>413</h1>", http.StatusRequestEntityTooLarge)
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	b := startChromium(t)(proxy.URL, 1280, 800)
	b.signIn("clerk", clerkPassword)
	b.open("/new")
	b.do("choose a file", chromedp.SetUploadFiles(chromedp.ID("file"), []string{o.file(t, "long.txt", []byte(strings.Repeat("line\n", 3000)))}))
	b.awaitText("long.txt: The upload is too large for the proxy")
}
