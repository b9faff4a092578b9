//go:build linux

package scenario

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserDrafts leaves a fax unfinished, kills its node, and sends the draft from a new session at
// another node.
func TestBrowserDrafts(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	b.url = south
	b.signIn("admin", adminPassword)
	north.proc.kill()
	b.open("/me/printer")
	b.awaitText("no fax printer")
	b.open("/drafts")
	b.checkAccessibility("the drafts")
	b.do("open the draft", chromedp.Click(chromedp.CSS(".items .item > a")), chromedp.WaitVisible(chromedp.CSS("#preview img")))
	const written = `["#to", "#subject", "#message", "[name=title]"].map(f => document.querySelector(f).value).join("|")`
	if got, want := b.script(written), "201|Thursday|We meet in room|letter.txt"; got != want {
		t.Errorf("the draft has %q, want %q", got, want)
	}
	b.do("send it", chromedp.Click(chromedp.ID("go")), chromedp.WaitVisible(chromedp.ID("rows")))
	b.open("/drafts")
	b.awaitText("No drafts")
}

// TestBrowserDraftFollowsContact corrects a contact's number while a draft to it is closed, and while one is open.
func TestBrowserDraftFollowsContact(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk")
	tab, w := startChromium(t), newWard(t)
	var entry *fax.Entry
	setNumber := func(number string) {
		now := &fax.Entry{ID: "pharmacy", Name: "Pharmacy", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: number}}}
		must(w.clerk.EditBook(t.Context(), "", fax.EntryChange{Was: entry, Now: now}))(t)
		entry = now
	}
	b := tab(w.url, 1300, 850)
	b.signIn("clerk", adminPassword)
	writeDraft := func() {
		b.open("/new")
		b.write("#to", "phar")
		b.do("write a fax", chromedp.Click(chromedp.CSS("#offer0")), chromedp.Click(chromedp.ID("cover")),
			chromedp.SendKeys(chromedp.ID("message"), "Please call back"))
		waitUntil(t, "the draft is saved", appearTimeout, func() bool {
			return b.script(`fetch(location.href).then(a => a.text()).then(page => String(page.includes("Please call back")))`) == "true"
		})
	}
	send := func(want string) {
		t.Helper()
		b.do("send it", chromedp.Click(chromedp.ID("go")))
		waitUntil(t, "a fax goes to "+want, appearTimeout, func() bool {
			return slices.ContainsFunc(must(w.clerk.Jobs(t.Context(), fax.JobFilter{}))(t), func(j fax.Job) bool { return j.Number == want })
		})
		b.awaitValue(`String(location.pathname != "/new")`, "true", appearTimeout)
	}

	setNumber("0201")
	writeDraft()
	b.open("/drafts")
	setNumber("0202")
	b.do("open the draft", chromedp.Click(chromedp.CSS(".items .item > a")))
	b.awaitText("has a new fax number for Pharmacy")
	send("0202")

	writeDraft()
	setNumber("0203")
	b.do("try to send it", chromedp.Click(chromedp.ID("go")))
	b.awaitText("do not have 0202 as the fax number of Pharmacy")
	b.checkAccessibility("the choice of a number")
	b.expect(`document.activeElement.id`, "confirm-0")
	b.script(`document.activeElement.value = "0203"`)
	send("0203")
}
