//go:build linux

package scenario

import (
	"regexp"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/test/ground"
)

// startDemo starts the demo, and returns the address of its head office. Tests that use it cannot
// run in parallel, because they would choose the same ports.
func startDemo(t *testing.T) string {
	dir := t.TempDir()
	demo := start(t, dir, "faxmeshd", "demo", "--speed", "5", "--data", dir)
	demo.output.await(t, 0, "Press Ctrl-C", 5*time.Minute)
	t.Cleanup(func() { demo.stop(t) })
	found := regexp.MustCompile(`^Open (http://[\d.:]+)/admin/nodes\nSign in as admin `).FindStringSubmatch(demo.output.String())
	if found == nil {
		t.Fatalf("the demo does not begin with its address and sign-in:\n%s", demo.output.String())
	}
	return found[1]
}

// TestBrowserDemoFaults follows the demo's first two suggestions: a fax from the cut-off branch, and
// the loss of the browser's own server.
func TestBrowserDemoFaults(t *testing.T) {
	ground.Long(t)
	tab := startChromium(t)
	b := tab(startDemo(t), 1280, 800)
	await := func(expression, want string) {
		t.Helper()
		waitUntil(t, expression+" is "+want, 3*time.Minute, func() bool { return b.poll("(async () => String("+expression+"))()") == want })
	}
	click := func(selector string) {
		t.Helper()
		await(`document.readyState == "complete" && !!document.querySelector("`+selector+`")`, "true")
		b.script(`document.querySelector("` + selector + `").click(); ""`) // a live part may be replaced during a real click
	}
	const (
		links = `["Head office", "Data centre", "Branch"].map(name =>
			[...document.querySelectorAll(".site")].find(s => s.querySelector("strong").textContent == name)?.classList[1])`
		tally = `[...document.querySelectorAll("#tally dd")].map(e => +e.textContent)`
	)
	rows := func(path string) string {
		return `new DOMParser().parseFromString(await (await fetch("` + path + `")).text(), "text/html").querySelectorAll(".row").length`
	}

	b.signIn("admin", "admin of the demo")
	b.open("/")
	b.expect("location.pathname", "/admin")
	b.open("/admin/nodes")
	await(links, "good,good,good")
	await(`!!document.querySelector(".passing")`, "true")
	click(".network [href*=Branch]")
	b.awaitText("Calls to 0401 are not answered.")

	click("#demo-west [value=cut]")
	await(links, "good,good,bad")
	b.auditPage()
	click("#demo-west a")
	await(links, "unknown,unknown,bad")
	click(".demo-steps [href*='/new']")
	await(`location.pathname + " " + document.readyState`, "/new complete")
	b.script(`document.querySelector("#message").focus(); ""`) // the notice of an alarm may cover it
	b.keys("Sent while the branch is cut off.")
	b.awaitText("Cover page only")
	click("#go")
	await(`!!document.querySelector("#rows")`, "true")
	await(rows("/sent"), "1")

	b.open("/admin/nodes") // at the head office
	b.expect(rows("/sent"), "0")
	await(tally+"[1] > "+rows("/all/sent"), "true") // more have arrived than this server knows
	if *pictures != "" {
		await(tally+`[1] > 3 && document.querySelector(".passing") && !document.querySelector(".toast p")`, "true")
	}
	b.screenshot("sites")
	click("#demo-west [value=reconnect]")
	await(links, "good,good,good")
	await(rows("/sent"), "1")
	await(tally+".slice(2).concat("+tally+"[1] - "+rows("/all/sent")+")", "0,0,0,0")

	click("#demo-north [value=cut]")
	await(links, "bad,unknown,unknown")
	b.open("/admin/nodes") // this page learns of no live server
	b.awaitHeartbeat()
	click("#demo-north [value=off]")
	await(links, "bad,good,good")
	click("#demo-north [value=reconnect]")
	click("#demo-north [value=on]")
	await(links, "good,good,good")
	await(tally+".slice(2, 4)", "0,0") // a call that the switch interrupts may repeat a page

	click(".demo-steps button")
	b.awaitText("records of the demo")
	b.expect("location.search", "") // the next person does not return to the administration
}
