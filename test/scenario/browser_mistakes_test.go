//go:build linux

package scenario

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserMistakes has a clerk try to leave before a fax is submitted, correct a number, and take
// a draft and its original back from the wrong colleague.
func TestBrowserMistakes(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t, "NCFX_WEB_SENDDELAY=300")
	w.arrive(1)
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)

	const asks = `!dispatchEvent(new Event("beforeunload", { cancelable: true }))`
	b.open("/new")
	b.write("#to", "0999\r")
	b.hold("/preview")
	b.dropFiles("#preview", "a.txt")
	w.awaitScript(b, fileNames, "a.txt")
	b.expect(asks, "false")
	b.press("#go", "#waiting:not(:empty)")
	b.expect(asks, "true")

	// The events of a failover: the old page does not ask, and the new one resumes the wait.
	b.script(`window.detail = {}; document.forms.form.dispatchEvent(new CustomEvent("leave", { detail })); ""`)
	b.expect(asks, "false")
	b.script(`document.forms.form.dispatchEvent(new Event("input")); ""`) // ends the old page's wait
	b.script(`document.forms.form.dispatchEvent(new CustomEvent("come", { detail })); ""`)
	b.release()
	w.awaitScript(b, "location.pathname + document.readyState", "/outgoingcomplete")

	b.open("/fax/" + w.outgoing(1)[0].ID)
	b.script(`document.querySelector("[commandfor=correct]").click(); ""`)
	b.keys("0302")
	b.expect(`document.querySelector("#other").value`, "0302")

	b.open("/received")
	original := b.script(shownFax)
	assignees := func() string { return fmt.Sprint(must(w.clerk.Inbox(t.Context(), 1))(t)[0].Assigned) }
	b.open("/fax/" + original + "?fill=1")
	b.script(`document.querySelector("#comment").value = "Allergic to latex"`) // without Add
	b.script(`window.left = true; document.querySelector(".hand-over").click(); ""`)
	b.write("#forward-to", "nurse\r\r")
	w.awaitScript(b, `!window.left && document.readyState`, "complete")
	w.await("[clerk nurse]", assignees)
	b.open("/fax/" + original)
	b.awaitText("Allergic to latex")
	b.press(".reply a", "[action='/drafts/recall']")
	b.press("[action='/drafts/recall'] button", "#held")
	w.awaitScript(b, "document.readyState", "complete")
	b.checkAccessibility("a recalled draft whose original the colleague has")
	b.press("#held button", "main:not(:has(#held))")
	w.await("[clerk]", assignees)
}
