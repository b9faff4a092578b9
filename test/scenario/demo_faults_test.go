//go:build linux

package scenario

import (
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// startDemo starts the demo, and returns the address of its head office. Tests that use it cannot
// run in parallel, because they would choose the same ports.
func startDemo(t *testing.T) string {
	dir := t.TempDir()
	demo := start(t, dir, "faxmeshd", "demo", "--speed", "5", "--data", dir)
	demo.output.await(t, 0, "Press Ctrl-C", 5*time.Minute)
	t.Cleanup(func() { demo.stopWithin(t, 3*stopTimeout) }) // its three servers stop in turn
	found := regexp.MustCompile(`^Open (http://[\d.:]+)/admin/nodes\nSign in as admin `).FindStringSubmatch(demo.output.String())
	if found == nil {
		t.Fatalf("the demo does not begin with its address and sign-in:\n%s", demo.output.String())
	}
	return found[1]
}

// demoUser signs in to the demo at base, without a browser.
func demoUser(t *testing.T, base, name string) webUser {
	u := webUser{t, &http.Client{Jar: must(cookiejar.New(nil))(t), Transport: &http.Transport{}, Timeout: commandTimeout}, base}
	u.post("/sign-in", "name="+name+"&password="+name+"+of+the+demo")
	return u
}

// TestDemoStartsWithThreeVoters checks that the demo can lose any site as soon as it has printed its address.
func TestDemoStartsWithThreeVoters(t *testing.T) {
	ground.Long(t)
	admin := demoUser(t, startDemo(t), "admin")
	page, _ := admin.get("/admin/nodes")
	if strings.Count(page, "voter") != 2 || strings.Contains(page, "stand-by") {
		t.Errorf("Sites does not list two voters beside the leader:\n%s", page)
	}
}

// TestBrowserDemoFaults follows the demo's suggested faults: a fax from the cut-off branch, and
// the loss of the browser's own server.
func TestBrowserDemoFaults(t *testing.T) {
	ground.Long(t)
	tab := startChromium(t)
	b := tab(startDemo(t), 1280, 800)
	await := func(expression, want string) {
		t.Helper()
		b.awaitValue(expression, want, 3*time.Minute)
	}
	click := func(selector string) {
		t.Helper()
		await(`document.readyState == "complete" && !!document.querySelector("`+selector+`")`, "true")
		b.script(`document.querySelector("` + selector + `").click(); ""`) // a live part may be replaced during a real click
	}
	const (
		links = `["Head office", "Data centre", "Branch"].map(name =>
			[...document.querySelectorAll(".site")].find(s => s.querySelector("strong").textContent == name)?.classList[1])`
		branchSends = `/but has sent [1-9].*Sending a fax/s.test(document.querySelector(".site.warn").textContent)`
		tally       = `[...document.querySelectorAll("#tally dd")].map(e => +e.textContent)`
	)
	rows := func(path string) string {
		return `new DOMParser().parseFromString(await (await fetch("` + path + `")).text(), "text/html").querySelectorAll(".row").length`
	}

	b.signIn("admin", "admin of the demo")
	b.open("/")
	b.expect("location.pathname", "/admin")
	b.expect(`/steps done|Setup|No backup/.test(document.body.innerText)`, "false")
	b.expect(`document.querySelector(".tiles [href*=backup]").className`, "card good")
	b.open("/admin/setup")
	b.expect("location.pathname", "/admin/nodes")
	await(links, "good,good,good")
	await(`!!document.querySelector(".passing")`, "true")
	click(".network [href*=Branch]")
	b.awaitText("Calls to 0401 are not answered.")

	click("#demo-branch [value=cut]")
	await(links, "good,good,warn")
	await(branchSends, "true")
	b.awaitText("may still be faxing") // the tables claim only what this server observes
	await(`(await (await fetch("/admin")).text()).includes("Cut off but has sent")`, "true")
	b.auditPage()
	click("#demo-branch a")
	await(`!!document.querySelector("#cut")`, "true")
	await(links, "good,good,warn")
	b.do("use a phone", chromedp.EmulateViewport(390, 800))
	await(branchSends, "true")
	b.do("use a laptop", chromedp.EmulateViewport(1280, 800))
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
	b.do("use a phone", chromedp.EmulateViewport(390, 800))
	b.expect(`document.querySelector(".network").getBoundingClientRect().bottom < document.querySelector(".tabs").offsetTop`, "true")
	b.do("use a laptop", chromedp.EmulateViewport(1280, 800))
	if *pictures != "" {
		await(branchSends, "false") // the picture needs a call that has just begun
		await(branchSends+` && !document.querySelector(".toast p")`, "true")
	}
	b.screenshot("sites")
	click("#demo-branch [value=reconnect]")
	await(links, "good,good,good")
	await(rows("/sent"), "1")
	await(tally+".slice(2).concat("+tally+"[1] - "+rows("/all/sent")+")", "0,0,0,0")

	click("#demo-head-office [value=cut]")
	await(links, "warn,good,good")
	await(`document.body.innerText.split("may still be faxing").length - 1`, "2")
	b.open("/admin/nodes") // this page learns of no live server
	b.awaitHeartbeat()
	click("#demo-head-office [value=off]")
	await(links, "bad,good,good")
	click("#demo-head-office [value=reconnect]")
	click("#demo-head-office [value=on]")
	await(links, "good,good,good")
	await(tally+".slice(2, 4)", "0,0") // a call that the switch interrupts may repeat a page

	click(".demo-steps button")
	await("document.body.dataset.me", "records")
}
