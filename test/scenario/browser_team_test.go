//go:build linux

package scenario

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserTeam has two clerks and a doctor on a phone work on one fax at the same time.
func TestBrowserTeam(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w, ctx := startChromium(t), newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0"), t.Context()
	if err := cmp.Or(
		w.admin.AddAccount(ctx, "berg", adminPassword, fax.MaySend),
		w.admin.SetFullName(ctx, "berg", "Dr Berg"),
		w.admin.PutRoute(ctx, fax.Route{Number: ownNumber}),
		w.admin.AddDepartment(ctx, "reception", fax.DepartmentEdit{Members: []string{"clerk", "nurse"}, Numbers: []string{ownNumber}}),
	); err != nil {
		t.Fatal(err)
	}
	batch := "Cover" + strings.Repeat("\fLaboratory report\nINR 6.8\n", 9)
	must(w.admin.Submit(ctx, fax.Order{Number: ownNumber}, strings.NewReader(batch), int64(len(batch)), nil))(t)
	w.await(".", w.states)
	id := w.list(fax.TrayOpen)[0].ID
	clerk, nurse, doctor := tab(w.url, 1366, 768), tab(w.url, 1366, 768), tab(w.url, 390, 844)
	for account, b := range map[string]*browser{"clerk": clerk, "nurse": nurse, "berg": doctor} {
		b.signIn(account, adminPassword)
		w.awaitScript(b, "document.readyState", "complete")
		b.recordMessages()
	}
	shows := func(b *browser, selector, text string) {
		t.Helper()
		w.awaitScript(b, fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q) || document.body.innerText`, selector, text), "true")
	}
	reads := func(b *browser, text string) {
		t.Helper()
		shows(b, "#work", text)
		w.awaitScript(b, "pane.dataset.seen === (pane.dataset.shown ?? pane.dataset.seen)", "true")
	}
	click := func(b *browser, selector string) { t.Helper(); b.do("click", chromedp.Click(chromedp.CSS(selector))) }
	look := func(b *browser, name string) { t.Helper(); b.checkAccessibility(name); b.illustrate("team-" + name) }

	// Both clerks ask the doctor. The second one's dialog stays outdated for as long as the first takes to read a note.
	nurse.keys("fberg")
	clerk.keys("cWhat sh")
	clerk.press(".actions > [commandfor=forward]", "#forward-to")
	clerk.keys("berg\r")
	clerk.expect("document.activeElement.id", "forward-say")
	clerk.keys("\tould she do?\r") // typed on the button
	w.awaitMessage(clerk, "Asked Dr Berg.")
	shows(nurse, ".holder", "With Dr Berg")
	clerk.open("/waiting/" + id)
	doctor.open("/todo/" + id)
	doctor.keys("cLooking")
	doctor.do("add a note", chromedp.KeyEvent("\r", chromedp.KeyModifiers(chromedp.ModifierShift)))
	reads(clerk, "Note: Looking")
	nurse.keys("\r\r")
	shows(nurse, "#question", "Asked Dr Berg: What should she do?")
	look(nurse, "outdated")
	click(nurse, "#question .quiet")
	shows(nurse, "#forward", "Nothing was changed.")
	nurse.expect(`document.querySelector("#forward-to").value`, "berg")
	click(nurse, "#forward .quiet")

	// The answer returns to the department, where the other clerk asks again.
	shows(doctor, ".comments", "asked by clerk")
	doctor.write("#comment", "Which dose?")
	look(doctor, "phone")
	doctor.keys("\r")
	reads(nurse, "Which dose?")
	shows(nurse, ".holder", "Unclaimed · reception · for clerk")
	look(nurse, "answered")
	nurse.keys("c5 mg")
	click(nurse, "#pane [value=ask]")
	reads(doctor, "5 mg")

	// A correction arrives while the doctor types.
	doctor.write("#comment", "Stop the tablets")
	shows(nurse, "#work", "5 mg")
	nurse.keys("h\r")
	shows(doctor, "#work", "comment withdrawn")
	click(doctor, "#pane [value=done]")
	shows(doctor, "#question", "Comment withdrawn")
	look(doctor, "outdated-phone")
	click(doctor, "#question .main")
	shows(doctor, ".toast", "Returned to reception")

	reads(nurse, "Stop the tablets")
	nurse.keys("t!")
	clerk.open("/fax/" + id)
	reads(clerk, "Marked as urgent")
	look(clerk, "large")
	clerk.open("/todo/" + id)
	clerk.recordMessages()
	clerk.keys("t")
	clerk.awaitText("Take over from a colleague?")
	click(clerk, "#question .main")
	shows(clerk, ".holder", "With you")
	clerk.keys("w\r")
	shows(nurse, ".holder", "Put aside until")
	w.awaitMessage(clerk, "Put aside until")
	clerk.keys("z")
	shows(clerk, "#work", "(undone)")
	clerk.keys("cCall her")
	click(clerk, "#pane [value=done]")
	w.awaitMessage(clerk, "”: Done")
	clerk.keys("z")
	w.awaitScript(clerk, `document.querySelector(".panes:not([inert]) #comment")?.value`, "Call her")
	clerk.keys("g")
	shows(clerk, ".holder", "Unclaimed")

	// A split without the cover page is undone.
	clerk.keys("b")
	w.awaitScript(clerk, `!!document.querySelector("#parts :focus")`, "true")
	click(clerk, "#filing [name=omit][value='1']")
	click(clerk, "#filing [name=page][value='5']")
	look(clerk, "split")
	click(clerk, "#filing .main")
	clerk.awaitText("Pages 2–4 copied from the original")
	click(clerk, ".toast button")
	w.awaitScript(clerk, "document.readyState + "+shownFax+" + "+rowCount, "complete"+id+"1")

	// One clerk's reply fails, and the other corrects its number from the original.
	clerk.open("/new?number=0999&reply=" + id)
	clerk.write("#message", "Thank you")
	nurse.keys("cI have phoned")
	click(nurse, "#pane button[value=note]")
	shows(nurse, "#work", "I have phoned")
	clerk.press("#go", "#work .unseen")
	w.awaitScript(clerk, `document.readyState + document.activeElement.innerText.includes("Nothing was sent yet")`, "completetrue")
	look(clerk, "outdated-reply")
	clerk.press("#go", "#rows")
	reads(nurse, "The reply failed")
	nurse.expect(rowCount, "1")
	look(nurse, "failed")
	nurse.keys("o0202\r")
	w.awaitScript(nurse, `!document.querySelector("#correct, .reply.bad") || document.body.innerText`, "true")
	w.awaitScript(nurse, `/nurse\s+Replied by fax/.test(document.querySelector("#work").textContent)`, "true")
	nurse.keys("?")
	look(nurse, "keys")
}
