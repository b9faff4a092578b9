//go:build linux

package scenario

import (
	"cmp"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserInbox has a clerk with the default rights work through a department's 150 faxes from the
// oldest, and ask a doctor of no department about one of them.
func TestBrowserInbox(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w, ctx := startChromium(t), newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0"), t.Context()
	if err := cmp.Or(
		w.admin.AddAccount(ctx, "desk", adminPassword, fax.MaySend),
		w.admin.AddAccount(ctx, "doctor", adminPassword, fax.MaySend),
		w.admin.PutRoute(ctx, fax.Route{Number: ownNumber}),
		w.admin.AddDepartment(ctx, "reception", fax.DepartmentEdit{Members: []string{"clerk", "desk"}, Numbers: []string{ownNumber}}),
	); err != nil {
		t.Fatal(err)
	}
	w.arrive(150)
	faxes := w.list(fax.TrayOpen)
	slices.Reverse(faxes)
	const count = `document.querySelector("#menu [href='/todo'] .count")?.textContent`
	b := tab(w.url, 1366, 768)
	b.signIn("desk", adminPassword)
	b.press("#filter summary", "#filter [href*=oldest]")
	b.checkAccessibility("the filters")
	b.press("#filter [href*=oldest]", "#filter summary[aria-current]")
	b.recordMessages()
	b.expect(count, "150")
	b.expect(`document.querySelector(".sheet").getBoundingClientRect().top < 140`, "true")

	// Taking and naming a fax leave it open. Handing it over does not.
	b.press("#take", "#pane .main[value=done]")
	b.expect(shownFax, faxes[0].ID)
	b.keys("lHartley\r")
	w.awaitScript(b, `document.querySelector("#fax-h").textContent`, "Hartley")
	b.keys("fdoctor\r\r")
	w.awaitScript(b, shownFax, faxes[1].ID)
	w.awaitScript(b, count, "149")

	b.press("#pane .drop summary", "#pane [value=junk]")
	b.press("#pane [value=junk]", "#pane[data-fax='"+faxes[2].ID+"']")
	w.awaitScript(b, count, "148")

	// A refused action, or one on other faxes, leaves the pane alone.
	b.keys("#")
	w.awaitMessage(b, "Ask a supervisor of reception")
	b.press("#row-"+faxes[4].ID+" > input", "#selection")
	b.keys("e")
	w.awaitMessage(b, "is selected, but another fax is open")
	b.keys("\r")
	w.awaitScript(b, count, "147")
	b.expect(shownFax, faxes[2].ID)

	b.keys("x")
	b.press("[data-select=all]", "#row-"+faxes[149].ID+" > input:checked")
	b.awaitText("147 selected")
	b.keys("e")
	w.awaitMessage(b, "147 faxes marked as done.")
	b.awaitText("No faxes here")

	doctor := tab(w.url, 1366, 768)
	doctor.signIn("doctor", adminPassword)
	w.awaitScript(doctor, "document.readyState + "+shownFax, "complete"+faxes[0].ID)
	doctor.keys("cStop the tablets")
	doctor.press("#pane [value=done]", ".nothing")
	doctor.awaitText("No faxes here")
	w.awaitScript(b, `document.querySelector(".row.new .state")?.textContent`, "Returned by doctor: Stop the tablets")
	w.awaitScript(b, count, "1")
}
