//go:build linux

package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserForwardsPages has a clerk pass single pages to a colleague and to a number, and
// create an API token. An administrator dismisses the clerk's failed faxes and protects a fax.
func TestBrowserForwardsPages(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	const letter = "one\ftwo\fthree\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	w.await(".", w.states)
	whole := w.list(fax.TrayOpen)[0]
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	w.awaitScript(b, "document.readyState", "complete") // keys need the scripts
	click := func(selector string) { t.Helper(); b.do("click "+selector, chromedp.Click(chromedp.CSS(selector))) }
	const ticked = `[...document.querySelectorAll("#forward [name=page]:checked")].map(box => box.value)`

	b.keys("xfnu")
	w.awaitScript(b, `document.querySelector("#assign-offers option")?.value`, "nurse")
	click("#offers li")
	b.expect(`document.querySelector("#assign-to").value`, "nurse")
	click("#assign [command=close]")
	click("[data-select=none]")

	click(".actions > [commandfor=forward]")
	click(".some-pages summary")
	b.write("#forward-to", "nurse\r\r")
	b.awaitText("Tick the pages to send") // instead of forwarding them all
	b.awaitText("Hand over to nurse")     // the second button moves the others
	click(".some-pages [value='1']")
	click("#forward [formmethod=dialog]")
	w.awaitScript(b, ticked, "") // or the next Forward would leave out pages

	b.open("/fax/" + whole.ID)
	b.recordMessages()
	click(".chosen-pages [value='2']")

	// Links within the page keep the ticks, and a thumbnail adds no step to Back.
	steps := b.script("String(history.length)")
	click(".thumbs [href='#page-3']")
	w.awaitScript(b, `document.querySelector(".thumbs [aria-current]").hash`, "#page-3")
	b.expect("history.length", steps)
	b.script(`new Promise(resolve => { onhashchange = () => resolve(""); location.hash = "main"; })`)
	click(".chosen-pages [commandfor=forward]")
	w.awaitScript(b, ticked, "2")
	b.keys("nurse\r\r")
	w.awaitMessage(b, "Page 2 of 3. Asked nurse.")
	// The excerpt is under Waiting for the clerk who forwarded it, until Undo takes it from the colleague.
	b.expect(`(await fetch("/waiting").then(r => r.text())).match(/id="row-/g).length`, "1")
	for _, f := range w.list(fax.TrayOpen) {
		if isPart := f.PartOf == whole.ID && f.Fax.Pages == 1; fax.Names(f.Assigned, "nurse") != isPart {
			t.Errorf("fax %s of %d pages is assigned to %v", f.ID, f.Fax.Pages, f.Assigned)
		}
	}
	b.keys("z")
	w.await("..", w.states)

	b.open("/fax/" + whole.ID)
	click(".chosen-pages [value='2']")
	click(".chosen-pages [value='3']")
	click(".chosen-pages [commandfor=forward]")
	b.keys(ownNumber)
	b.confirmForward()
	w.await("[1 2 3]", func() string {
		var pages []int
		for _, f := range w.list(fax.TrayOpen) {
			pages = append(pages, f.Fax.Pages)
		}
		slices.Sort(pages)
		return fmt.Sprint(pages)
	})
	b.expect(`(await fetch(location.pathname + "/history").then(r => r.text())).includes("Sent again or forwarded")`, "true")
	if b.script(`String(document.getElementById("protect"))`) != "null" {
		t.Error("a clerk is offered a retention hold")
	}

	b.open("/me/tokens")
	b.do("name a token", chromedp.SendKeys(chromedp.CSS("[action$=create] [name=name]"), "archive"), chromedp.Click(chromedp.CSS("[name=scope][value=inbox]")))
	b.press("[action$=create] button", "pre code")
	for range 2 {
		j := must(w.clerk.Submit(t.Context(), fax.Order{Number: "+493055501999"}, strings.NewReader("a"), 1, nil))(t)
		waitUntil(t, "the fax has failed", sendTimeout, func() bool { return must(w.clerk.Job(t.Context(), j.ID))(t).State.Ended() })
	}

	b = tab(w.url, 1440, 900)
	b.signIn("admin", adminPassword)
	b.open("/admin")
	b.awaitText("Fax not sent (2 times)")
	b.press("[action='/triage'] button", "main:not(:has([action='/triage']))")
	b.open("/fax/" + whole.ID)
	for _, want := range []string{"case 7", "undefined"} {
		click("#pane .drop summary")
		click("[commandfor=protect]")
		if want != "undefined" {
			b.keys(want)
		}
		b.script(`document.body.dataset.old = "1"`)
		b.press("#protect .tools :first-child", "body:not([data-old]) #pane .drop summary")
		w.awaitScript(b, `document.querySelector("#protect dd:last-child")?.textContent`, want)
	}
}

// TestBrowserTickedPages checks that each action on ticked pages uses exactly the pages that the user
// sees named, and leaves no ticks for the next action.
func TestBrowserTickedPages(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	const letter = "one\ftwo\fthree\ffour\ffive\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	w.await(".", w.states)
	path := "/fax/" + w.list(fax.TrayOpen)[0].ID
	b := tab(w.url, 1300, 850)
	b.signIn("clerk", adminPassword)
	b.open(path)
	b.recordMessages()
	click := func(selector string) { t.Helper(); b.do("click "+selector, chromedp.Click(chromedp.CSS(selector))) }
	tick := func(pages ...int) {
		t.Helper()
		for _, page := range pages {
			click(fmt.Sprintf(".chosen-pages [value='%d']", page))
		}
	}
	const (
		ticks        = `document.querySelectorAll("[name=page]:checked").length`
		named        = `document.querySelector("#forward-pages").innerText`
		forwardThese = ".chosen-pages [commandfor=forward]"
	)
	forward := func(pages string) {
		t.Helper()
		w.awaitScript(b, named, pages)
		b.write("#forward-to", "nurse\r\r")
		w.awaitMessage(b, pages+". Asked nurse.")
		b.expect(ticks, "0")
	}
	back := func() {
		t.Helper()
		b.script(`setTimeout(() => history.back()); ""`)
		b.do("go back", chromedp.WaitVisible(chromedp.CSS(".chosen-pages[action^='"+path+"/']")))
		w.awaitScript(b, "document.readyState", "complete")
		b.expect(ticks, "0")
	}

	for _, page := range []int{5, 2} {
		tick(page)
		click(forwardThese)
		forward(fmt.Sprintf("Page %d of 5", page))
	}

	// Folding the list keeps its ticks.
	tick(4)
	click(forwardThese)
	b.script(`new Promise(resolve => {
		const fold = document.querySelector(".some-pages");
		fold.ontoggle = () => fold.open || resolve("");
		fold.firstElementChild.click();
	})`)
	forward("Page 4 of 5")

	// The dialog follows its own ticks, and shows every page without sideways scrolling.
	tick(2)
	click(forwardThese)
	click(".some-pages [value='2']")
	w.awaitScript(b, named, "No pages ticked")
	click(".some-pages [value='2']")
	click(".some-pages [value='5']")
	for _, size := range [][2]int64{{390, 600}, {1300, 850}} {
		b.do("resize", chromedp.EmulateViewport(size[0], size[1]))
		b.expect(`[...document.querySelectorAll("#forward, #forward .strip")].some(e => e.scrollWidth > e.clientWidth)`, "false")
		b.expect(`document.querySelector("#forward-pages").getBoundingClientRect().bottom < document.querySelector("#forward").getBoundingClientRect().bottom`, "true")
		b.checkAccessibility("the dialog Forward")
	}
	forward("Pages 2 and 5 of 5")

	var sizes []int
	for _, f := range w.list(fax.TrayOpen) {
		if fax.Names(f.Assigned, "nurse") {
			sizes = append(sizes, f.Fax.Pages)
		}
	}
	if slices.Sort(sizes); !slices.Equal(sizes, []int{1, 1, 1, 2}) {
		t.Errorf("the colleague has faxes of %v pages, want 1, 1, 1 and 2", sizes)
	}

	// A download waits until a rotation is saved, and does not leave the page.
	b.script(`navigation.onnavigate = e => { window.requested = new URL(e.destination.url).searchParams.getAll("page"); e.preventDefault(); }; ""`)
	b.hold("/rotate")
	tick(1, 3) // first, because a turned thumbnail moves the boxes below it when it loads
	b.keys("rr")
	click(".chosen-pages .tools button")
	b.expect(`document.querySelectorAll(".chosen-pages :checked").length`, "2") // submitting would clear them
	b.release()
	w.awaitScript(b, "window.requested", "1,3")
	b.expect(ticks, "0")
	b.open(path)

	tick(3)
	b.script(`addEventListener("submit", e => { e.preventDefault(); window.printed = e.submitter.formAction + "?" + new URLSearchParams(new FormData(e.target)); }, { once: true }); ""`)
	click("[data-print]")
	w.await("1", func() string {
		return b.poll(`fetch(window.printed).then(r => r.text()).then(pdf => pdf.match(/Count (\d+)/)[1])`)
	})
	b.open(path)

	tick(4, 5)
	b.press("[formaction$='/split']", ".part-note a[href='"+path+"']")
	b.awaitText("This is a separate fax. Pages 4 and 5 copied from the original.")
	back()

	b.recordMessages()
	click(".actions > [commandfor=forward]")
	w.awaitScript(b, named, "All 5 pages")
	b.write("#forward-to", "nurse\r\r")
	w.awaitMessage(b, "Asked nurse.")
	b.open(path + "/history")
	for _, pages := range []string{"Page 5", "Page 2", "Page 4", "Pages 2 and 5", "Pages 4 and 5"} {
		b.awaitText(pages + " copied to fax ")
	}
}

// confirmForward presses the main button of the Forward dialog. The button moves when the receiver
// has been looked up, so a click at its coordinates can miss it.
func (b *browser) confirmForward() {
	b.t.Helper()
	b.do("find the dialog", chromedp.WaitVisible(chromedp.CSS("#forward .main")))
	b.script(`document.querySelector("#forward .main").click(), ""`)
}
