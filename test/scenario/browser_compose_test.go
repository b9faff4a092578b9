//go:build linux

package scenario

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// dropFiles drops text files, each of which contains its name, on an element.
func (b *browser) dropFiles(selector string, names ...string) {
	b.t.Helper()
	b.script(`{
		const dataTransfer = new DataTransfer();
		for (const name of "` + strings.Join(names, " ") + `".split(" ")) dataTransfer.items.add(new File([name], name));
		for (const type of ["dragover", "drop"]) document.querySelector("` + selector + `").dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
	} ""`)
}

// doubleClick clicks an element twice, faster than any response.
func (b *browser) doubleClick(selector string) {
	b.t.Helper()
	b.script(`{ const e = document.querySelector("` + selector + `"); e.click(); e.click(); } ""`)
}

// newTab opens another tab in the same session.
func (b *browser) newTab() *browser {
	b.t.Helper()
	return openTab(b.ctx, b.t, b.url, 1280, 800)
}

// arriveAt waits for an element of the next page and for that page's scripts, slows its network
// down, and records its messages.
func (w *ward) arriveAt(b *browser, selector string) {
	w.t.Helper()
	b.do("see "+selector, chromedp.WaitVisible(chromedp.CSS(selector)))
	w.awaitScript(b, "document.readyState", "complete")
	b.addLatency()
	b.recordMessages()
}

// outgoing returns the clerk's outgoing faxes, newest first, and fails unless there are want of them.
func (w *ward) outgoing(want int) []fax.Job {
	w.t.Helper()
	jobs := must(w.clerk.Jobs(w.t.Context(), fax.JobFilter{}))(w.t)
	if len(jobs) != want {
		w.t.Fatalf("the clerk has %d outgoing faxes, want %d: %+v", len(jobs), want, jobs)
	}
	return jobs
}

const (
	fileNames  = `[...document.querySelectorAll(".files [name=title]")].map(e => e.value)`
	undoButton = ".toast p:not(form *) button"
)

// TestBrowserCompose has a hasty clerk on a slow network compose, undo, reschedule and answer faxes.
func TestBrowserCompose(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk and node/web")
	tab := startChromium(t)
	w := newWard(t, "NCFX_WEB_SENDDELAY=300") // no fax of the browser is dialled before "Send now"
	w.arrive(1)                               // other front ends do not wait
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	w.arriveAt(b, "#rows")

	// Files that are dropped on a list start a fax, and the form takes more anywhere.
	b.dropFiles("#rows", "a.txt", "b.txt")
	w.arriveAt(b, ".files .move")
	b.write("#to", "0202\r")
	b.dropFiles("#preview", "c.txt")
	w.awaitScript(b, fileNames, "a.txt,b.txt,c.txt")
	b.enterIn("[aria-label='Move c.txt up']")
	b.keys("\r\r") // the focus has stayed, and the first file cannot move up
	b.expect(fileNames, "c.txt,a.txt,b.txt")
	b.script(`{
		const [, a, b] = document.querySelectorAll(".files li"), dataTransfer = new DataTransfer();
		for (const [row, type] of [[a, "dragstart"], [b, "dragover"], [b, "drop"], [a, "dragend"]]) row.dispatchEvent(new DragEvent(type, { dataTransfer, bubbles: true, cancelable: true }));
	} ""`)
	b.expect(fileNames, "c.txt,b.txt,a.txt")
	b.press("#cover", "#person")
	b.write("#person", "Dr Okafor\tHarbour Clinic\tFindings\r")
	b.checkAccessibility("a new fax with three files")

	// Undo brings the whole form back, and leaves no fax.
	b.doubleClick("#go")
	w.arriveAt(b, undoButton)
	b.checkAccessibility("a fax that can be undone")
	first := w.outgoing(1)[0]
	if first.Fax.Pages != 4 || first.NotBefore-first.Submitted < 300_000 || first.Source.Hash != fmt.Sprintf("%x", sha256.Sum256([]byte("c.txt"))) {
		t.Errorf("the fax is %+v", first)
	}
	b.failOnce("/unsend")
	b.keys("z")
	w.awaitMessage(b, "the fax may still be sent") // and Undo is offered again
	b.keys("zz")
	w.arriveAt(b, "#preview img")
	b.expect(fileNames+` + ["#to", "#person", "#company", "#subject"].map(f => "|" + document.querySelector(f).value).join("")`, "c.txt,b.txt,a.txt|0202|Dr Okafor|Harbour Clinic|Findings")
	b.awaitText("The fax was not sent.")
	w.outgoing(0)

	// A draft that is open in two tabs is sent once, and a stale change to it is refused.
	address := b.script("location.search")
	second, third := b.newTab(), b.newTab()
	for _, other := range []*browser{second, third} {
		other.open("/new" + address)
		w.arriveAt(other, "#preview img")
	}
	b.doubleClick("#go")
	second.doubleClick("#go")
	w.arriveAt(b, "#rows")
	w.arriveAt(second, "#rows")
	third.write("#message", "Stale")
	third.press("#go", "#wrong")
	third.awaitText("already submitted")
	job := w.outgoing(1)[0]
	if !slices.Equal(job.Sources(), first.Sources()) {
		t.Errorf("after Undo the documents are %v, want %v", job.Sources(), first.Sources())
	}

	// A waiting fax gets another time. An error stays in the dialog.
	b.press("[commandfor=reschedule]", "#new-day")
	b.script(`document.querySelector("#new-day").value = "2020-01-02"; ""`)
	b.press("#reschedule .main", "#reschedule .error:not(:empty)")
	b.checkAccessibility("the dialog for the time")
	day := time.Now().AddDate(0, 0, 3).Format(time.DateOnly)
	b.script(`document.querySelector("#new-day").value = "` + day + `"; document.querySelector("#new-hour").value = "12:34"; ""`)
	b.doubleClick("#reschedule .main")
	b.awaitText("at 12:34")
	b.expect(fmt.Sprint(w.outgoing(1)[0].NotBefore.Time().UnixMilli(), ` - new Date("`, day, `T12:34")`), "0")
	b.press("[commandfor=reschedule]", "#new-day")
	b.doubleClick("[name=now]")
	w.await(string(fax.Done), func() string { return string(w.outgoing(1)[0].State) })

	// The other tab still offers Undo, which says that it is too late.
	second.doubleClick(undoButton)
	w.awaitMessage(second, "too late to undo")

	// The sender goes into the address book, and gets a cover page as a reply.
	caller := w.list(fax.TrayOpen)[0].Caller
	b.open("/received")
	b.press("#pane .drop summary", "[href^='/book/new-entry']")
	b.press("[href^='/book/new-entry']", "#name")
	b.script(`document.querySelector("#name").value = "Front desk"; ""`)
	b.press(".entry .main", ".pane-head .main")
	b.open("/received")
	b.expect(`document.querySelector("[href^='/book/new-entry']")`, "null")
	b.press(".actions [href^='/new?']", ".pill")
	w.arriveAt(b, "#cover")
	b.expect(`document.querySelector("[name=receiver]").value`, caller+"\nFront desk")
	b.press("#go", "#wrong")
	b.write("#message", "Page 2 is missing.")
	b.awaitText("Cover page only")
	b.doubleClick("#go")
	w.arriveAt(b, "#rows")
	if reply := w.outgoing(2)[0]; reply.Number != caller || reply.Fax.Pages != 1 {
		t.Errorf("the reply is %+v", reply)
	}

	// Forwarding to a number can be undone, too.
	b.open("/received")
	w.arriveAt(b, "#rows")
	b.keys("f0202")
	b.doubleClick("#forward .main")
	b.keys("z") // before the response
	w.awaitMessage(b, "The fax was not sent.")
	if forwarded := w.outgoing(3)[0]; forwarded.State != fax.Cancelled {
		t.Errorf("the forwarded fax is %s", forwarded.State)
	}
}

// TestBrowserDelayOutlivesNode closes the page and kills its node while a fax waits for Undo.
func TestBrowserDelayOutlivesNode(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t, "NCFX_WEB_SENDDELAY=2")
	b.press("#go", "#rows")
	b.do("leave the page", chromedp.Navigate("about:blank"))
	north.proc.kill()
	b.url = south
	b.signIn("admin", adminPassword)
	b.open("/sent")
	b.awaitText("Thursday")
	b.expect(`document.querySelectorAll("#rows .row").length`, "1")
}
