//go:build linux

package scenario

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserAsksAndHandsOver has a department hand a fax over to a clerk who files it, and move an ill doctor's faxes.
func TestBrowserAsksAndHandsOver(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w, ctx := startChromium(t), newWard(t), t.Context()
	archive := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(archive.Close)
	if err := cmp.Or(
		w.admin.AddAccount(ctx, "lee", adminPassword, fax.MaySend),
		w.admin.AddAccount(ctx, "ada", adminPassword, fax.MaySend),
		w.admin.SetFullName(ctx, "ada", "Ada Okafor"),
		w.admin.PutRoute(ctx, fax.Route{Number: ownNumber}),
		w.admin.AddDepartment(ctx, "ward", fax.DepartmentEdit{Members: []string{"clerk", "nurse"}, Numbers: []string{ownNumber}}),
	); err != nil {
		t.Fatal(err)
	}
	records := fax.FilingDestination{Name: "Archive", Kind: fax.KindWebhook, Address: archive.URL, Everybody: true}
	records.Fields = []fax.FilingField{{Name: "Patient"}}
	must(w.admin.PutFilingDestination(ctx, fax.FilingDestinationChange{FilingDestination: records}))(t)
	w.arrive(3)
	faxes := w.list(fax.TrayOpen)
	clerk, nurse := tab(w.url, 1366, 768), tab(w.url, 1366, 768)
	for account, b := range map[string]*browser{"clerk": clerk, "nurse": nurse} {
		b.signIn(account, adminPassword)
		w.awaitScript(b, "document.readyState", "complete")
		b.recordMessages()
	}
	click := func(b *browser, selector string) { t.Helper(); b.do("click", chromedp.Click(chromedp.CSS(selector))) }
	shiftEnter := chromedp.KeyEvent("\r", chromedp.KeyModifiers(chromedp.ModifierShift))
	const buttons = `[...document.querySelectorAll("dialog[open] .intent > *")].map(e => e.innerText).join("|")`
	inbox := func(account string) string {
		return fmt.Sprint(len(must(w.north.login(t, account, adminPassword).SearchFaxes(ctx, fax.Query{ToDo: true}))(t)))
	}

	// A note does not bring back a fax that was handed over and is filed.
	nurse.keys("fclerk\rPlease file it")
	w.awaitScript(nurse, buttons, "Ask clerk|Comes back to ward|Hand over to clerk|clerk finishes it")
	nurse.checkAccessibility("the two ways to send a fax")
	nurse.do("hand over", shiftEnter)
	w.awaitMessage(nurse, "Handed over to clerk.")
	clerk.open("/todo/" + faxes[0].ID)
	clerk.awaitText("A note does not return this fax.")
	clerk.keys("cPhoned the ward\r")
	clerk.awaitText("Note: Phoned the ward")
	clerk.press(".actions > [data-file]", "#parts .field input")
	clerk.write("#parts .field input", "2046963")
	clerk.press("#filing .main", "#rows")
	w.await("1", func() string { return fmt.Sprint(len(w.list(fax.TrayDone))) })
	if got := inbox("nurse"); got != "2" {
		t.Fatalf("the department has %s open faxes, want the other 2", got)
	}

	clerk.open("/fax/" + faxes[0].ID)
	clerk.keys("l")
	clerk.write("#labels", "recall\r") // the form has no filed value
	w.await("[recall Patient=2046963]", func() string { return fmt.Sprint(w.list(fax.TrayDone)[0].Labels) })

	// The doctor who was asked about the others falls ill.
	for _, f := range faxes[1:] {
		must(w.clerk.MoveTask(ctx, fax.TaskRequest{Fax: f.ID, Action: fax.ActionAsk, Accounts: []string{"lee"}}))(t)
	}
	nurse.open("/waiting")
	nurse.recordMessages()
	nurse.keys("x")
	nurse.press("[data-select=all]", "#row-"+faxes[2].ID+" > input:checked")
	nurse.keys("fDr. Okafor\r\r")
	nurse.awaitText("The question of clerk ends.")
	click(nurse, "#question .main")
	w.awaitMessage(nurse, "Asked Ada Okafor (taken over from lee): 2 faxes.")
	if lee, ada := inbox("lee"), inbox("ada"); lee != "0" || ada != "2" {
		t.Fatalf("lee has %s faxes and ada %s, want 0 and 2", lee, ada)
	}

	// Done's key returns a selection, without a comment.
	doctor := tab(w.url, 1366, 768)
	doctor.signIn("ada", adminPassword)
	w.awaitScript(doctor, "document.readyState + "+rowCount, "complete2")
	doctor.keys("J")
	w.awaitScript(doctor, `document.querySelector("#selection .main[value=done]").innerText`, "Return")
	doctor.keys("e")
	w.await("2", func() string { return inbox("nurse") })

	// A search leaves no word in the address, and survives a reload.
	clerk.open("/todo")
	clerk.keys("/Phoned")
	w.awaitScript(clerk, `location.search.includes("q=") + " " + `+rowCount, "true 1")
	clerk.open(clerk.script("location.pathname + location.search"))
	clerk.expect(`/phoned/i.test(location.href + document.title) + " " + document.querySelector("#search").value`, "false Phoned")
}

// TestBrowserUndoesTheLastAction hands a draft over while an earlier fax can still be stopped.
func TestBrowserUndoesTheLastAction(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	w := newWard(t, "NCFX_WEB_SENDDELAY=300")
	b := startChromium(t)(w.url, 1300, 850)
	b.signIn("clerk", adminPassword)
	write := func(message string) {
		b.open("/new?number=0202")
		b.press("#cover", "#subject")
		b.write("#message", message)
		b.awaitText("Cover page only")
		b.awaitText("Draft saved")
	}
	write("First")
	b.press("#go", "#rows")
	write("Second")
	b.script(`document.querySelector("[commandfor=forward]").click(); ""`) // the line with Undo may cover it
	b.write("#forward-to", "nurse\r\r")
	b.awaitText("Handed over to nurse")
	w.awaitScript(b, `document.querySelectorAll(".toast .unsend, .toast .unsend + p").length`, "2")
	b.keys("z")
	w.awaitScript(b, `document.querySelector("#message")?.value`, "Second")

	// On a later page, the key does not reach back to the earlier fax.
	b.open("/outgoing")
	w.awaitScript(b, `document.querySelectorAll(".toast .unsend button").length`, "1")
	b.keys("z")
	b.expect(`String(document.querySelectorAll(".toast .unsend button").length)`, "1")
	if j := w.outgoing(1)[0]; j.State != fax.Queued {
		t.Errorf("the earlier fax is %s, want it to wait", j.State)
	}
}

// TestBrowserSendsAFormAfterUndo checks that a prepared form keeps its promise when it is sent for the second time.
func TestBrowserSendsAFormAfterUndo(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t, "NCFX_WEB_SENDDELAY=300")
	w.arrive(3)
	forms := w.list(fax.TrayOpen)
	clients := map[string]*clientlib.Client{"clerk": w.clerk, "nurse": w.north.login(t, "nurse", adminPassword)}
	b := tab(w.url, 1366, 768)
	b.signIn("clerk", adminPassword)
	for i, button := range []string{".main", ".second button", ".second button"} {
		b.open("/fax/" + forms[i].ID + "?fill=1")
		w.awaitScript(b, `"tool" in document.body.dataset && document.readyState`, "complete")
		w.watchPreviews(b)
		b.do("choose the stamp", chromedp.Click(chromedp.CSS("[data-mark=stamp]")))
		w.awaitScript(b, "document.body.dataset.tool", "stamp")
		b.dragOver(mouse, ".mark-layer", [2]float64{.6, .05})
		w.awaitMarks(b, 1)
		b.press(".hand-over", "#forward-to")
		b.script(`document.querySelector("#forward-to").select(); ""`)
		b.keys("nurse")
		b.awaitText("Hand over to nurse")
		b.press("#forward "+button, "#rows")
	}
	b = tab(w.url, 1366, 768)
	b.signIn("nurse", adminPassword)
	holders := func(id string) func() string {
		return func() string {
			var names []string
			for name, c := range clients {
				inbox := must(c.SearchFaxes(t.Context(), fax.Query{ToDo: true}))(t)
				if slices.ContainsFunc(inbox, func(item fax.Item) bool { return item.Received != nil && item.Received.ID == id }) {
					names = append(names, name)
				}
			}
			return fmt.Sprint(names)
		}
	}
	for i, c := range []struct{ promise, holders string }{
		{"Sending returns this fax to clerk.", "[clerk]"},
		{"Sending finishes this fax.", "[]"},
	} {
		b.open("/fax/" + forms[i].ID + "?fill=1")
		for range 2 {
			b.awaitText(c.promise)
			w.await("[nurse]", holders(forms[i].ID))
			b.press("#fax-back", ".toast .unsend")
			w.await(c.holders, holders(forms[i].ID))
			b.keys("z")
			b.awaitText("The fax was not sent.")
		}
	}
	b.open("/fax/" + forms[2].ID + "?fill=1")
	b.press("#reply-task button", ".toast button")
	w.await("[clerk]", holders(forms[2].ID))
}
