//go:build linux

package scenario

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserFilingClicks counts the clicks of a clerk who splits a batch, names and downloads a
// part, and forwards it.
func TestBrowserFilingClicks(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	batch := strings.Repeat("page\f", 11) + "page\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(batch), int64(len(batch)), nil))(t)
	w.await(".", w.states)
	whole := w.list(fax.TrayOpen)[0].ID
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	clicks := 0
	click := func(selector string) {
		t.Helper()
		clicks++
		w.awaitScript(b, `!document.querySelector(".panes[inert]") && document.readyState`, "complete")
		b.do("click "+selector, chromedp.Click(chromedp.CSS(selector)))
	}
	took := func(job string, limit int) {
		t.Helper()
		if clicks > limit {
			t.Errorf("%s took %d clicks, want at most %d", job, clicks, limit)
		}
		clicks = 0
	}

	click("#row-" + whole + " > a")
	click(".page-tools [data-file]")
	b.awaitText("Pages 1–12")
	click("#sheets [name=page][value='4']")
	click("#sheets [name=page][value='9']")
	b.awaitText("Pages 9–12")
	b.keys("\r\rBerg")
	b.checkAccessibility("splitting a batch")
	click("#filing .main")
	b.awaitText("Pages 1–3 copied from the original")
	took("splitting", 5)
	parts, got := w.list(fax.TrayOpen), ""
	for _, f := range parts {
		got += fmt.Sprintf("%d%s ", f.Fax.Pages, f.Title)
	}
	if got != "3 5Berg 4 " {
		t.Fatalf("the open faxes have the pages and titles %q", got)
	}

	b.script(`navigation.onnavigate = e => {
		if (e.downloadRequest === null) return;
		e.preventDefault();
		fetch(e.destination.url).then(r => { window.saved = r.headers.get("Content-Disposition"); });
	}; ""`)
	click("#row-" + parts[2].ID + " > a")
	click("#fax-h button")
	b.keys("Novak, Eva")
	b.checkAccessibility("naming a fax")
	click("[data-then-download]")
	w.awaitScript(b, "window.saved", `attachment; filename="Novak, Eva.pdf"`)
	took("naming and downloading", 3)
	w.awaitScript(b, `document.querySelector("#fax-h").textContent`, "Novak, Eva")

	click(".actions > [commandfor=forward]")
	b.keys("nu")
	w.awaitScript(b, `document.querySelector("#offers").textContent`, "nurse")
	b.checkAccessibility("the picker")
	click("#offers li")
	click("#forward .main")
	w.await("[clerk nurse]", func() string { return fmt.Sprint(w.list(fax.TrayOpen)[2].Assigned) })
	took("forwarding", 3)
	w.awaitScript(b, shownFax, parts[1].ID) // the last part has left the inbox

	b.open("/fax/" + whole)
	b.expect(`[...document.querySelectorAll(".parts a")].map(a => a.textContent).join("|")`, "Pages 1–3|Pages 4–8|Pages 9–12")
	click(".chosen-pages [value='2']")
	b.script(`document.querySelector(".chosen-pages [value='4']").dispatchEvent(new MouseEvent("click", { bubbles: true, shiftKey: true })); ""`)
	b.expect(`[...document.querySelectorAll(".chosen-pages :checked")].map(box => box.value)`, "2,3,4")
}
