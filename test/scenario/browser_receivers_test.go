//go:build linux

package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserTakesHighlightedColleague types part of a name, and then uses only the mouse.
func TestBrowserTakesHighlightedColleague(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	w := newWard(t)
	w.arrive(1)
	entry := &fax.Entry{ID: "pharmacy", Name: "Pharmacy", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0202"}}}
	must(w.clerk.EditBook(t.Context(), "", fax.EntryChange{Now: entry}))(t)
	id := w.list(fax.TrayOpen)[0].ID
	b := startChromium(t)(w.url, 1300, 850)
	b.signIn("clerk", adminPassword)
	const highlighted = `document.querySelectorAll("#offers [aria-selected=true]").length`
	send := func(text, button string) {
		t.Helper()
		b.open("/fax/" + id)
		b.press(".actions > [commandfor=forward]", "#forward-to")
		b.write("#forward-to", text)
		w.awaitScript(b, highlighted, "1")
		b.expect(`document.querySelector("#forward .main").textContent`, button)
		b.do("press the button", chromedp.Click(chromedp.CSS("#forward .main")))
	}

	send("phar", "Send") // a number is dialled only after a choice
	b.awaitText("There is no account")
	w.awaitScript(b, highlighted, "1")
	b.do("take the completion", chromedp.Click(chromedp.CSS("#offer0")))
	b.expect(`document.querySelector("#forward .error").textContent`, "")

	b.open("/fax/" + id)
	b.press(".actions > [commandfor=forward]", "#forward-to")
	b.write("#forward-to", "nurze") // no lookup has offers
	b.do("press the button", chromedp.Click(chromedp.CSS("#forward .main")))
	b.awaitText("There is no account")
	b.expect(`document.activeElement.id`, "forward-to")

	send("nur", "Ask nurse")
	nurse := w.north.login(t, "nurse", adminPassword)
	waitUntil(t, "the nurse has the fax", appearTimeout, func() bool { return len(must(nurse.Inbox(t.Context(), 0))(t)) == 1 })
}

// TestBrowserNamesReceivers checks that a clerk sees who will get a fax: on the button that forwards
// it, and in the review of a list.
func TestBrowserNamesReceivers(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	const letter = "one\ftwo\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	w.await(".", w.states)
	entry := &fax.Entry{ID: "nurse", Name: "nurse", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0202"}}}
	must(w.clerk.EditBook(t.Context(), "", fax.EntryChange{Now: entry}))(t)
	b := tab(w.url, 1300, 850)
	b.signIn("clerk", adminPassword)
	b.open("/fax/" + w.list(fax.TrayOpen)[0].ID)
	b.recordMessages()
	click := func(selector string) { t.Helper(); b.do("click "+selector, chromedp.Click(chromedp.CSS(selector))) }
	const button, message = `document.querySelector("#forward .main").textContent`, `document.querySelector("#forward-message").checkVisibility()`

	// The download in the header obeys the ticks.
	b.script(`navigation.onnavigate = e => { window.requested = new URL(e.destination.url).searchParams.getAll("page"); e.preventDefault(); }; ""`)
	click(".chosen-pages [value='2']")
	click("[data-download]")
	w.awaitScript(b, "window.requested", "2")

	click(".actions > [commandfor=forward]")
	b.write("#forward-to", "nurse")
	w.awaitScript(b, `document.querySelectorAll("#forward-choices input").length`, "2")
	b.expect(button, "Ask nurse")
	b.expect(message, "false")
	click("#forward-choices :last-child input")
	b.expect(button, "Fax to nurse, 0202")
	click(".some-pages summary")
	click(".some-pages [value='1']")
	w.awaitScript(b, `document.querySelector("#forward-pages").innerText`, "Page 1 of 2")
	b.checkAccessibility("the choice of a receiver")
	b.write("#forward-message", "See page 2")
	click("#forward .main")
	w.awaitMessage(b, "Being faxed: Page 1 of 2.")
	if j := w.outgoing(1)[0]; j.Number != "0202" || j.Fax.Pages != 2 {
		t.Errorf("the fax has %d pages and goes to %s, want a cover page and 0202", j.Fax.Pages, j.Number)
	}

	list := filepath.Join(t.TempDir(), "list.csv")
	if err := os.WriteFile(list, []byte("Name,Country,Doctor fax,Pharmacy fax\nAlm,Austria,0316 700001,0316 700002\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.open("/new")
	b.press("#cover", "#subject")
	b.write("#subject", "Recall")
	b.awaitText("Draft saved")
	b.press("[href^='/new/list']", "#list-file")
	b.do("choose the list", chromedp.SetUploadFiles(chromedp.CSS("#list-file"), []string{list}))
	b.press("[action='/new/list'] button", "#choices")
	click("[name=column][value='Pharmacy fax']")
	b.press("#choices button", "#recipients")
	b.awaitText("+43 316 700002")
	b.checkAccessibility("the review of a list")
	b.press("[action='/new/to-list'] button", ".pill button")
	b.expect(`document.querySelector("[name=receiver]").value + " " + document.querySelector("#subject").value`, "+43316700002\nAlm Recall")

	// A long list is one recipient of the form, and becomes one order.
	long := "Name,Fax\n"
	for i := range 201 {
		long += fmt.Sprintf("Pharmacy %d,+49 69 70%03d0\n", i, i)
	}
	if err := os.WriteFile(list, []byte(long), 0o600); err != nil {
		t.Fatal(err)
	}
	b.open("/new")
	b.press("[href^='/new/list']", "#list-file")
	b.do("choose the long list", chromedp.SetUploadFiles(chromedp.CSS("#list-file"), []string{list}))
	b.press("[action='/new/list'] button", "#recipients")
	b.press("[action='/new/to-list'] button", ".pill button")
	b.expect(`String(document.querySelectorAll(".pill").length)`, "1")
	page := filepath.Join(t.TempDir(), "recall.txt")
	if err := os.WriteFile(page, []byte("Recall\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const sendPosition = `String(Math.round(document.querySelector("#go").getBoundingClientRect().y))`
	before := b.script(sendPosition)
	b.do("choose the document", chromedp.SetUploadFiles(chromedp.CSS("#file"), []string{page}))
	b.awaitText("for each of 201 recipients")
	b.expect(sendPosition, before) // otherwise a click at that moment would miss
	click("#go")
	b.awaitText("of 201 sent")
}
