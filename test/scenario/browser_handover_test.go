//go:build linux

package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserHandsOver has a clerk at one node prepare three forms for a doctor, who signs them on a
// phone at another node. The doctor sends two, and hands the third back for an enclosure.
func TestBrowserHandsOver(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/desk and node/web")
	tab, w := startChromium(t), newWard(t)
	l, other := w.lab, ground.Address(t, "the other server")
	l.env = []string{"NCFX_WEB_ADDRESS=" + other, "NCFX_WEB_PORT=7480"}
	south := l.join(t, w.north, "south", 1)
	if err := w.admin.AddAccount(t.Context(), "berg", adminPassword, fax.MaySend); err != nil {
		t.Fatal(err)
	}
	if err := w.admin.SetFullName(t.Context(), "berg", "Dr Berg"); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(consentForm), int64(len(consentForm)), nil))(t)
	}
	w.await("...", w.states)
	forms := w.list(fax.TrayOpen)
	clerk, doctor := tab(w.url, 1280, 800), tab("http://"+other+":7480", 1280, 800)
	clerk.signIn("clerk", adminPassword)
	doctor.signIn("berg", adminPassword)
	doctor.do("use a phone", chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch))
	// A handover assigns the original first, so the doctor's page may list it before the draft arrives.
	if err := w.admin.Assign(t.Context(), forms[0].ID, []string{"clerk", "berg"}); err != nil {
		t.Fatal(err)
	}
	doctor.open("/todo")
	w.awaitScript(doctor, chosenFax, forms[0].ID)
	// The draft's row then replaces that of the original. A later update would hide a blank row.
	doctor.script(`window.hadBlankRow = false;
		new MutationObserver(() => { hadBlankRow ||= !!document.querySelector(".row > a:empty"); })
			.observe(document.querySelector("#rows"), { childList: true, subtree: true }); ""`)

	click := func(b *browser, selector string) {
		t.Helper()
		b.do("click "+selector, chromedp.Click(chromedp.CSS(selector)))
	}
	place := func(kind string, x, y float64) {
		t.Helper()
		click(clerk, "[data-mark="+kind+"]")
		w.awaitScript(clerk, "document.body.dataset.tool", kind)
		clerk.dragOver(mouse, ".mark-layer", [2]float64{x, y})
	}
	shows := func(b *browser, form fax.ReceivedFax, marks int) {
		t.Helper()
		w.awaitScript(b, `location.pathname + " " + document.querySelectorAll(".mark").length`, fmt.Sprint("/fax/", form.ID, " ", marks))
	}
	awaitSaved := func(condition string) { // on the HTML of the reloaded page
		t.Helper()
		w.await("true", func() string {
			return clerk.poll(`fetch(location.href).then(r => r.text()).then(page => String(` + condition + `))`)
		})
	}
	look := func(b *browser, name string) { t.Helper(); b.checkAccessibility(name); b.illustrate(name) }
	const rowNotes = `[...document.querySelectorAll(".row")].map(row => row.querySelector(".state")?.textContent).join("|")`

	clerk.open("/todo")
	for i, form := range forms {
		w.awaitScript(clerk, `document.readyState + " " + `+shownFax, "complete "+form.ID) // each form leads to the next
		clerk.keys("s")
		w.awaitScript(clerk, `"tool" in document.body.dataset && document.readyState`, "complete")
		w.watchPreviews(clerk)
		place("sign-here", .44, .177)
		place("text", .1, .3)
		clerk.keys("Refill\r")
		w.awaitMarks(clerk, 2)
		if i == 0 {
			place("stamp", .6, .05)
			w.awaitMarks(clerk, 3)
			awaitSaved(`/stamp&#34;/.test(page)`) // or the draft from before the stamp would pass for the undone one
			clerk.do("undo", chromedp.KeyEvent("z", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
			w.awaitMarks(clerk, 2)
			awaitSaved(`/Refill/.test(page) && !/stamp&#34;/.test(page)`)
			clerk.open("/fax/" + form.ID + "?fill=1&in=/todo")
			shows(clerk, form, 2)
			w.awaitScript(clerk, `getComputedStyle(document.querySelector(".sheet.drawn img")).opacity`, "1")
			look(clerk, "prepared")
		}
		clerk.script(`document.querySelector(".mark").focus(); ""`)
		clerk.keys("f")
		if i == 0 { // later, the dialog suggests the same colleague
			clerk.write("#forward-to", "dr berg")
			w.awaitScript(clerk, `document.querySelector("#forward-offers").innerHTML`, `<option value="berg">Dr Berg (berg)</option>`)
			look(clerk, "hand-over")
		}
		clerk.write("#forward-say", fmt.Sprint("Please sign, ", i+1, " of 3"))
		click(clerk, "#forward .main")
	}
	clerk.awaitText("Asked Dr Berg.")
	w.awaitScript(clerk, `location.pathname + " " + `+rowCount, "/todo 0")
	clerk.open("/all/faxes")
	w.awaitScript(clerk, rowNotes, strings.Repeat("|With Dr Berg", 3)[1:])

	doctor.awaitText("Please sign, 3 of 3") // without a reload
	const toDo = `location.pathname + " " + document.querySelectorAll(".handed a").length + " " + document.querySelectorAll(".row:not(.handed)").length`
	w.awaitScript(doctor, toDo, "/todo 3 0") // the originals are not listed again
	doctor.expect("hadBlankRow", "false")
	look(doctor, "to-do-phone")
	const signature = "Dr Berg\n"
	berg := south.login(t, "berg", adminPassword)
	if err := berg.SetSignature(t.Context(), strings.NewReader(signature), int64(len(signature))); err != nil {
		t.Fatal(err)
	}
	click(doctor, "#row-"+forms[1].ID+" a") // the others follow, oldest first
	for i, form := range []fax.ReceivedFax{forms[1], forms[0]} {
		shows(doctor, form, 2)
		doctor.awaitText(fmt.Sprint("Form ", i+1, " of 3"))
		doctor.expect(`document.querySelector("#work").innerText.includes("Please sign") && !document.querySelector(".mark:enabled")`, "true")
		if i == 0 {
			look(doctor, "unsigned-phone")
		}
		doctor.press("[data-edit=sign]", "#fax-back") // action 1
		if i == 0 {
			look(doctor, "signed-phone")
		}
		click(doctor, "#fax-back") // action 2
	}
	shows(doctor, forms[2], 2)
	doctor.do("use a laptop", chromedp.EmulateViewport(1366, 768))
	doctor.script(`window.sign = document.querySelector("[data-edit=sign]").getBoundingClientRect(); ""`)
	doctor.press("[data-edit=sign]", "#fax-back")
	doctor.expect(`document.elementFromPoint(sign.x + sign.width / 2, sign.y + sign.height / 2).closest("button")?.id`, "fax-back")
	doctor.press(".hand-over", "#forward-to")
	doctor.write("#forward-say", "Please add the report")
	click(doctor, "#forward .main")
	w.awaitScript(doctor, toDo, "/todo 0 0")

	// Opening the form as a new fax leaves the doctor's signature on it, but another recipient does not.
	report := filepath.Join(t.TempDir(), "report.txt")
	if err := os.WriteFile(report, []byte("Liver tests are fine.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	clerk.open("/todo")
	clerk.awaitText("Please add the report")
	click(clerk, ".handed a")
	shows(clerk, forms[2], 2)
	clerk.press("#marked summary", ".list-of [data-draft=compose]")
	clerk.press(".list-of [data-draft=compose]", "#preview .mark")
	clerk.awaitText("Signed by a colleague")
	clerk.write("#to", "; 0202")
	clerk.awaitText("signature no longer applies")
	clerk.do("add the report", chromedp.SetUploadFiles(chromedp.ID("file"), []string{report}))
	clerk.awaitText("2 pages")
	awaitSaved(`page.includes("report.txt")`)
	look(clerk, "enclosure")
	clerk.open("/fax/" + forms[2].ID + "?fill=1")
	clerk.awaitText("Added page 1")
	w.awaitScript(clerk, `document.body.matches(".unsigned") && !document.querySelector("#fax-back").checkVisibility()`, "true")

	berg = w.north.login(t, "berg", adminPassword) // the clerk's node must have the results before the page loads
	w.await("2", func() string {
		signed := 0
		for _, j := range must(berg.Jobs(t.Context(), fax.JobFilter{}))(t) {
			if j.Signed && j.State == fax.Done {
				signed++
			}
		}
		return fmt.Sprint(signed)
	})
	clerk.open("/all/faxes/" + forms[0].ID)
	const notes = "With you and admin · Faxed back by Dr Berg: sent|Faxed back by Dr Berg: sent|Returned by Dr Berg: Please add the report"
	w.awaitScript(clerk, rowNotes, notes)
	w.awaitScript(clerk, `document.querySelector(".notes .reply a").textContent`, "Faxed back by Dr Berg: sent")
	look(clerk, "faxed-back")

	// A refusal leaves the form, and can be undone from the next page.
	clerk.open("/fax/" + forms[2].ID + "?fill=1")
	clerk.press(".hand-over", "#forward-to")
	clerk.write("#forward-say", "With the report\r")
	doctor.awaitText("With the report")
	w.awaitScript(doctor, toDo, "/todo 1 0") // the form arrives just after the question
	click(doctor, "#row-"+forms[2].ID+" a")
	doctor.awaitText("Sending returns this fax")
	w.awaitScript(doctor, "document.readyState", "complete")
	click(doctor, "#reply-task a")
	doctor.keys("Wrong dose\r")
	w.awaitScript(doctor, toDo, "/todo 0 0")
	click(doctor, ".toast button")
	w.awaitScript(doctor, `document.querySelector("#comment")?.value`, "Wrong dose")
	doctor.awaitText("Sending returns this fax")
}
