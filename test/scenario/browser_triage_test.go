//go:build linux

package scenario

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// ward is a node at which faxes arrive for the account clerk.
type ward struct {
	t            *testing.T
	lab          *lab
	url          string
	north        *node
	admin, clerk *clientlib.Client
}

func newWard(t *testing.T, env ...string) *ward {
	l := newLab(t)
	l.env = append(env, "NCFX_WEB_ADDRESS="+l.ip, "NCFX_WEB_PORT=7480")
	l.exchange(t, lineSpeed)
	north := l.initCluster(t, "north", ownNumber, "0202")
	w := &ward{t: t, lab: l, north: north, url: "http://" + l.ip + ":7480", admin: north.login(t, "admin", adminPassword)}
	for _, name := range []string{"clerk", "nurse"} {
		if err := w.admin.AddAccount(t.Context(), name, adminPassword, fax.Individual); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.admin.PutRoute(t.Context(), fax.Route{Number: ownNumber, Accounts: []string{"clerk"}}); err != nil {
		t.Fatal(err)
	}
	w.clerk = north.login(t, "clerk", adminPassword)
	return w
}

// arrive sends n faxes to clerk and waits for them.
func (w *ward) arrive(n int) {
	w.t.Helper()
	before := len(w.list(fax.TrayOpen, fax.TrayDone, fax.TrayTrash))
	for i := range n {
		text := fmt.Appendf(nil, "Letter %d\n", before+i)
		if _, err := w.admin.Submit(w.t.Context(), fax.Order{Number: ownNumber}, bytes.NewReader(text), int64(len(text)), nil); err != nil {
			w.t.Fatal(err)
		}
	}
	w.await(fmt.Sprint(before+n), func() string { return fmt.Sprint(len(w.list(fax.TrayOpen, fax.TrayDone, fax.TrayTrash))) })
}

// list returns the clerk's received faxes in the trays, newest first.
func (w *ward) list(trays ...fax.Tray) (faxes []fax.ReceivedFax) {
	w.t.Helper()
	items, err := w.clerk.SearchFaxes(w.t.Context(), fax.Query{Drawer: fax.Received, Trays: trays})
	if err != nil {
		w.t.Fatal(err)
	}
	for _, item := range items {
		faxes = append(faxes, *item.Received)
	}
	return faxes
}

// states returns a letter for each of the clerk's faxes, newest first: # in the trash, e done,
// f forwarded, or a dot.
func (w *ward) states() (letters string) {
	for _, f := range w.list(fax.TrayOpen, fax.TrayDone, fax.TrayTrash) {
		switch {
		case f.Tray == fax.TrayTrash:
			letters += "#"
		case f.Tray == fax.TrayDone:
			letters += "e"
		case fax.Names(f.Assigned, "nurse"):
			letters += "f"
		default:
			letters += "."
		}
	}
	return letters
}

func (w *ward) await(want string, get func() string) {
	w.t.Helper()
	for end, got := time.Now().Add(3*appearTimeout), get(); got != want; got = get() {
		if time.Now().After(end) {
			w.t.Fatalf("got %q, want %q", got, want)
		}
		time.Sleep(50 * time.Millisecond) // poll interval
	}
}

// awaitScript waits until a JavaScript expression has a value.
func (w *ward) awaitScript(b *browser, expression, want string) {
	w.t.Helper()
	w.await(want, func() string { return b.poll("String(" + expression + ")") })
}

// addLatency delays the page's requests by 150 ms in each direction.
func (b *browser) addLatency() {
	b.script(`{
		const fetch = window.fetch, delay = () => new Promise(resolve => setTimeout(resolve, 150));
		window.fetch = async (...request) => { await delay(); return fetch(...request).finally(delay); };
	} ""`)
}

// failOnce makes the page's next request to an address that contains part fail without a response.
func (b *browser) failOnce(part string) {
	b.script(`{
		const fetch = window.fetch;
		window.fetch = (address, options) => {
			if (!String(address).includes("` + part + `")) return fetch(address, options);
			window.fetch = fetch;
			return Promise.reject(new TypeError("connection refused"));
		};
	} ""`)
}

// recordMessages makes awaitMessage independent of timing. It records the page's status lines,
// which any event may replace, and keeps them and their Undo from expiring after ten seconds.
func (b *browser) recordMessages() {
	b.script(`{
		const setTimeout = window.setTimeout;
		window.setTimeout = (run, delay, ...rest) => delay >= 10000 ? 0 : setTimeout(run, delay, ...rest);
		window.messages = [];
		new MutationObserver(changes => messages.push(...changes.flatMap(c => [...c.addedNodes].map(line => line.textContent))))
			.observe(document.querySelector(".toast"), { childList: true });
	} ""`)
}

// awaitMessage waits until a status line with the text has appeared since recordMessages.
func (w *ward) awaitMessage(b *browser, text string) {
	w.t.Helper()
	w.awaitScript(b, fmt.Sprintf(`messages.some(line => line.includes(%q)) || messages.join("|")`, text), "true")
}

// keys types like a keyboard. Unlike one, chromedp enters a character even if the page cancelled
// its keydown event, so a script discards such characters.
func (b *browser) keys(keys string) {
	b.t.Helper()
	b.script(`if (!("typing" in window)) {
		window.typing = false;
		addEventListener("keydown", e => { typing = e.isTrusted && !e.defaultPrevented; });
		addEventListener("keypress", e => { if (!typing) e.preventDefault(); typing = false; }, true);
	} ""`)
	b.do("type "+keys, chromedp.KeyEvent(keys))
}

const (
	rowCount  = `document.querySelectorAll(".row").length`
	chosenFax = `document.querySelector(".row > [aria-current]")?.parentElement.id.slice(4)`
	shownFax  = `document.querySelector(".panes:not([inert]) #pane")?.dataset.fax`
)

// TestBrowserMorning has a clerk work through faxes with the keyboard, typing ahead of a slow
// network, while more arrive.
func TestBrowserMorning(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk")
	tab := startChromium(t)
	w := newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0") // on a busy machine, 55 pages by telephone take minutes
	w.arrive(55)
	faxes := w.list(fax.TrayOpen)
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	w.awaitScript(b, "document.readyState", "complete") // keys need the scripts
	b.addLatency()
	b.recordMessages()

	// One key passes or archives a fax. Forwarding takes three, and the name.
	const round, outcome = "efnurse\r\rje#", "ef.e#"
	want := ""
	for i := range 10 {
		w.awaitScript(b, `!!document.getElementById("row-`+faxes[5*i+5].ID+`")`, "true") // older rows load on demand
		b.keys(round)
		if want += outcome; i%4 == 0 {
			w.arrive(1)
			want = "." + want
		}
	}
	want += "....."
	w.await(want, w.states)
	w.awaitScript(b, shownFax, faxes[50].ID)
	w.awaitScript(b, `document.activeElement.closest(".row")?.id`, "row-"+faxes[50].ID)
	w.awaitScript(b, rowCount, "18")
	w.awaitMessage(b, "”: Moved to the trash")

	// Undo works before the response has arrived, and after forwarding. It returns to the fax even
	// if the list is so slow that the next fax counts as read meanwhile.
	b.hold("rows=50")
	b.keys("ez")
	w.awaitMessage(b, "”: Undone")
	waitUntil(t, "the next fax is read", appearTimeout, func() bool {
		return slices.ContainsFunc(w.list(fax.TrayOpen), func(f fax.ReceivedFax) bool { return f.ID == faxes[51].ID && !f.Unseen })
	})
	b.release()
	w.awaitScript(b, shownFax, faxes[50].ID)
	b.script(`messages.length = 0; ""`)
	b.keys("fnurse\r\rz")
	w.awaitMessage(b, "”: Undone")
	w.await(want, w.states)
	w.awaitScript(b, shownFax, faxes[50].ID)

	// The second click of a double click does not reach the next fax.
	b.script(`document.querySelector("#pane [value=done]").click(); ""`)
	w.awaitScript(b, shownFax, faxes[51].ID)
	b.script(`document.querySelector("#pane [value=done]").dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true, detail: 2 })); ""`)
	b.expect(chosenFax, faxes[51].ID)
	want = strings.TrimSuffix(want, ".....") + "e...."
	w.await(want, w.states)

	// Ten faxes are deleted with three clicks, and restored with one key.
	b.script(`{
		const boxes = document.querySelectorAll(".row > input");
		boxes[3].click();
		boxes[12].dispatchEvent(new MouseEvent("click", { bubbles: true, shiftKey: true }));
	} ""`)
	b.awaitText("10 selected")
	b.checkAccessibility("a selection")
	b.do("delete", chromedp.Click(chromedp.CSS("#selection [value=trash]")))
	w.awaitMessage(b, "10 faxes moved to the trash.")
	b.keys("z")
	w.awaitMessage(b, "10 faxes restored.")
	w.await(want, w.states)
	w.awaitScript(b, rowCount, "17")

	// A fax that is withdrawn while it is open leaves a note, and the list goes on.
	w.awaitScript(b, shownFax, faxes[2].ID)
	if err := w.admin.Withdraw(t.Context(), faxes[2].ID, []string{"clerk"}, nil); err != nil {
		t.Fatal(err)
	}
	b.awaitText("This fax is no longer here")
	b.keys("j")
	w.awaitScript(b, shownFax, faxes[7].ID)

	// The result of the next action does not hide a failure.
	b.failOnce("/triage")
	b.keys("uu")
	w.awaitMessage(b, "The server is not responding.")
	w.awaitScript(b, `document.querySelectorAll(".toast p").length > 1 && document.querySelector(".toast p").className`, "failure")
	w.awaitScript(b, shownFax+" === "+chosenFax, "true")
	b.keys("\r")
	b.do("see the fax large", chromedp.WaitReady(chromedp.CSS(".large")))
}

// TestBrowserTabs opens more tabs than HTTP/1.1 has connections. Each must load and stay current.
func TestBrowserTabs(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk")
	tab := startChromium(t)
	w := newWard(t)
	w.arrive(2)
	tabs := []*browser{tab(w.url, 1280, 800)}
	tabs[0].signIn("clerk", adminPassword)
	for range 7 {
		tabs = append(tabs, tabs[0].newTab())
		tabs[len(tabs)-1].open("/received")
	}
	w.arrive(1)
	for _, b := range tabs {
		w.awaitScript(b, rowCount, "3")
	}

	// Two tabs archive the same fax. The second request changes nothing.
	stale := tabs[6]
	stale.hold("glance=1")
	stale.recordMessages()
	tabs[7].keys("e")
	w.await(".e.", w.states)
	stale.script(`document.querySelector("#pane [value=done]").click(); ""`)
	w.awaitMessage(stale, "”: This action does not apply")
	stale.release()
	for _, b := range tabs {
		w.awaitScript(b, rowCount, "2")
	}
	w.await(".e.", w.states)
}

func TestBrowserDeleteKeyWithoutRight(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk")
	tab := startChromium(t)
	w := newWard(t)
	if err := w.admin.AddDepartment(t.Context(), "wards", fax.DepartmentEdit{Members: []string{"clerk"}, Numbers: []string{ownNumber}}); err != nil {
		t.Fatal(err)
	}
	w.arrive(1)
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	b.open("/d/wards/received")
	w.awaitScript(b, "Boolean("+chosenFax+")", "true")
	b.recordMessages()
	b.keys("#")
	w.awaitMessage(b, "you do not have the right to delete")
	w.awaitScript(b, rowCount, "1")
}
