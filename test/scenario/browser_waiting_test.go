//go:build linux

package scenario

import (
	"cmp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserWaiting watches a member's inbox and Waiting list while a colleague works.
func TestBrowserWaiting(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w, ctx := startChromium(t), newWard(t, "NCFX_TELEPHONE_CALLOWNNUMBERS=0"), t.Context()
	succeed := func(results ...error) {
		t.Helper()
		if err := cmp.Or(results...); err != nil {
			t.Fatal(err)
		}
	}
	succeed(
		w.admin.AddAccount(ctx, "desk", adminPassword, fax.MaySend),
		w.admin.PutRoute(ctx, fax.Route{Number: ownNumber}),
		w.admin.AddDepartment(ctx, "reception", fax.DepartmentEdit{Members: []string{"clerk", "desk"}, Numbers: []string{ownNumber}}),
	)
	w.arrive(14)
	faxes := w.list(fax.TrayOpen)
	for _, f := range faxes { // gives each row its third line
		succeed(w.clerk.Comment(ctx, f.ID, "Please file"))
	}
	b := tab(w.url, 1366, 768)
	b.signIn("desk", adminPassword)
	w.awaitScript(b, "document.readyState", "complete")

	// An old fax becomes urgent, and moves to the top with its check mark.
	urgent := faxes[13].ID
	b.script(`document.querySelector("#row-` + urgent + ` > input").click(); ""`)
	succeed(w.admin.SetLabels(ctx, urgent, []string{fax.UrgentLabel}))
	w.awaitScript(b, `document.querySelector(".row").querySelector(":has(.urgent) + :checked")?.value`, urgent)
	b.script(`document.querySelector("[data-select=none]").click(); ""`)
	b.expect(rowCount, "14")
	b.expect(`document.querySelectorAll(".row")[9].getBoundingClientRect().bottom <= innerHeight`, "true")
	b.checkAccessibility("an inbox with an urgent fax")

	// A new fax enters below it, and is announced to a user who has scrolled.
	b.script(`document.querySelector("#rows").scrollTop = 200; ""`)
	w.arrive(1)
	b.awaitText("1 new fax")
	b.expect(`document.querySelectorAll(".row")[1].id`, "row-"+w.list(fax.TrayOpen)[0].ID)

	const letter = "To a number that does not exist"
	job := must(w.clerk.Submit(ctx, fax.Order{Number: "0999", Department: "reception"}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	w.awaitScript(b, `document.querySelector("#row-`+job.ID+` b")?.textContent`, "Outgoing, from clerk")

	b.press("#menu [href='/waiting']", ".nothing")
	succeed(w.clerk.Assign(ctx, urgent, []string{"nurse", "admin"}))
	w.awaitScript(b, `document.querySelector(".row .state")?.textContent`, "With admin, nurse")
	must(w.clerk.Triage(ctx, fax.ActionTake, []string{faxes[0].ID}))(t)
	w.awaitScript(b, rowCount, "2")
	b.press("#filter summary", "#filter [href*='holder=clerk']")
	b.checkAccessibility("the filters of Waiting")
	b.press("#filter [href*='holder=clerk']", "#filter summary[aria-current]")
	w.awaitScript(b, rowCount+" + "+shownFax, "1"+faxes[0].ID)
}
