//go:build linux

package scenario

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserSecondSignIn has two tabs of one browser show the sign-in page. The clerk signs in at one,
// and then the nurse at the other.
func TestBrowserSecondSignIn(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestPageActsOnlyForItsAccount in node/web")
	tab, w := startChromium(t), newWard(t)
	w.arrive(1)
	id := w.list()[0].ID
	clerk := tab(w.url, 1366, 768)
	clerk.open("/sign-in")
	nurse := clerk.newTab()
	nurse.open("/sign-in")
	clerk.signIn("clerk", adminPassword)

	stale := clerk.newTab() // a page that does not learn of the end of its session
	stale.open("/me")
	stale.script(`SharedWorker = undefined; dispatchEvent(new Event("pagehide")); setTimeout = () => {}; ""`)
	clerk.open("/fax/" + id)
	clerk.writeComment("private")

	nurse.do("sign in", chromedp.SendKeys(chromedp.ID("who"), "nurse"), chromedp.SendKeys(chromedp.ID("pass"), adminPassword+"\r"))
	w.awaitScript(nurse, "document.body.dataset.me", "nurse")
	w.awaitScript(clerk, "document.body.dataset.me + document.readyState", "nursecomplete")
	clerk.expect(`(location.href + document.body.innerHTML).includes("`+id+`")`, "false")
	clerk.expect(`JSON.stringify(sessionStorage).includes("private")`, "false")

	stale.expect("document.body.dataset.me", "clerk")
	stale.awaitValue(`(await (await import("/static/page.js")).request("/received")).status`, "401", appearTimeout)
	stale.script(`document.querySelector("main [action='/sign-out']").submit(); ""`)
	stale.awaitText("Somebody else has signed in")
	nurse.open("/me")
	nurse.expect("document.body.dataset.me", "nurse")
}
