//go:build linux

package scenario

import (
	"testing"

	"github.com/chromedp/chromedp"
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
