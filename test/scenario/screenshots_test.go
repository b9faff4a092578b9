//go:build linux

package scenario

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

var pictures = flag.String("pictures", "", "directory for the pictures of the manual, as ../../docs/pictures")

// TestBrowserDemo finds a patient, follows the referral, copies a bar code, fills in a form and answers the sender.
// With -pictures it takes the manual's screenshots on the way.
func TestBrowserDemo(t *testing.T) {
	if *pictures == "" {
		ground.Release(t) // the demo uses fixed ports and real time
	}
	withMouse := chromedp.Flag("blink-settings", "primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4")
	tab := startChromium(t, withMouse)
	b := tab(startDemo(t), 1280, 800)
	b.open("/")
	b.auditPage()
	b.press("#as-records", "#rows")
	await := func(path, selector, count string) {
		t.Helper()
		waitUntil(t, path+" has "+count+" of "+selector, 5*time.Minute, func() bool {
			return b.poll(`fetch("`+path+`").then(r => r.text()).then(html => "" + new DOMParser().parseFromString(html, "text/html").querySelectorAll("`+selector+`").length)`) == count
		})
	}
	await("/waiting", ".row", "1") // the other clerk has taken it
	await("/todo", ".row .urgent", "1")
	await("/all/faxes?search=Greta+24.03.1961", ".row", "2")
	await("/todo", ".row .captioned", "5")
	b.open("/todo")
	b.awaitValue(`document.querySelector("#rows").textContent.includes("Greta Mueller · Laboratory report")`, "true", readyTimeout)
	followReferral(b)

	b.open("/todo")
	b.expect(`document.querySelector("#fax-h").textContent`, "Greta Mueller · Repeat prescription request")
	const fileName = `(await fetch(document.querySelector("[data-download]").href)).headers.get("Content-Disposition")`
	b.expect(fileName, `attachment; filename="Greta Mueller Repeat prescription request.pdf"`)

	b.press("#pane .drop summary", "[data-text]")
	b.press("[data-text]", "#fax-text .code")
	b.press("#fax-text button", ".toast p")
	if got := b.script("getSelection().toString()"); got != "77310542" {
		t.Errorf("the pharmacy's bar code is copied as %q", got)
	}
	b.awaitText("Repeat prescription request")
	b.checkAccessibility("the text of a fax")

	b.press("#fill", "#mark-tools")
	w := &ward{t: t}
	w.watchPreviews(b)
	for kind, at := range map[string][2]float64{"tick": {.107, .351}, "date": {.35, .498}, "sign-here": {.35, .545}} {
		b.press("[data-mark="+kind+"]", ".mark-layer")
		b.script(`document.querySelector(".desk").scrollTop = 220; ""`)
		b.dragOver(mouse, ".mark-layer", at)
	}
	w.awaitMarks(b, 3)
	b.awaitText("Draft saved")
	b.screenshot("sign")

	b.open("/todo")
	b.press(".actions a[href^='/new']", "#message:focus")
	b.keys("The prescription for Greta Mueller follows today.")
	b.awaitText("Cover page only")
	b.awaitText("Draft saved")
	b.screenshot("new")
	b.press("#go", "#rows")
	await("/sent", ".row", "1")
	b.open("/book")
	b.screenshot("book")
}

// followReferral takes the steps of the demo's guide: the clerk asks, the doctor answers on a phone, and the next shift files.
func followReferral(b *browser) {
	become := func(account string) { b.press("#as-"+account, "[data-me="+account+"] #rows") }
	awaitHandover := func() { b.do("see the referral leave", chromedp.WaitNotPresent(chromedp.CSS(".row .urgent"))) }
	b.awaitText("1 of 3")
	b.auditPage()
	b.press(".actions > [commandfor=forward]", "#forward-to")
	b.keys("doctor\r")
	b.write("#forward-say", "How soon should we book him?\r")
	b.awaitText("Asked Dr Helen Okafor")
	awaitHandover()

	b.do("use a phone", chromedp.EmulateViewport(390, 800))
	become("doctor")
	b.press(".row a", "#comment")
	b.awaitText("How soon should we book him?")
	b.write("#comment", "Tomorrow at 9. I have called him.")
	b.press("#pane [value=done]", ".toast p")
	awaitHandover()
	become("evening")

	b.do("use a laptop", chromedp.EmulateViewport(1280, 800))
	b.open("/todo")
	b.awaitText("Tomorrow at 9.")
	b.screenshot("received")
	records := b.script(`document.querySelector(".guide a").origin`)
	b.press(".actions > [data-file]", ".people input")
	b.press(".people input", ".people :checked")
	b.write("#parts .field select", "r") // the kind of paper
	b.awaitText("File for Tomasz Kowalczyk, 9 August 1949")
	b.awaitText("Name and date of birth found")
	b.screenshot("filing")
	b.press("#filing .main", "#rows")
	b.do("open the records system", chromedp.Navigate(records))
	b.awaitText("Referral (PDF)")
	b.expect(`document.querySelector("td + td").innerText`, "2047713 Tomasz Kowalczyk, born 1949-08-09")
	b.open("/todo")
	become("records")
}

// screenshot saves a screenshot of the tab once all its images have loaded, if -pictures is set.
func (b *browser) screenshot(name string) {
	b.t.Helper()
	if *pictures == "" {
		return
	}
	const guide = `document.querySelector(".guide")?.style.setProperty("display", %q); ""` // only the demo has it
	b.script(fmt.Sprintf(guide, "none"))
	defer b.script(fmt.Sprintf(guide, ""))
	b.script("Promise.all([...document.images].map(i => (i.loading = 'eager', i.decode()))).then(() => '')")
	ctx, cancel := context.WithTimeout(b.ctx, readyTimeout)
	defer cancel()
	png, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.WriteFile(filepath.Join(*pictures, name+".png"), png, 0o644)
	}
	if err != nil {
		b.t.Fatal(err)
	}
}
