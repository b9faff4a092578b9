//go:build linux

package scenario

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// newOncology returns a ward whose clerk is the only member of a department with one open fax, and an administrator's browser.
func newOncology(t *testing.T) (*ward, *browser) {
	ground.Long(t, "TestRemovalFollowsEveryReference")
	tab := startChromium(t)
	w := newWard(t)
	must(0, w.admin.AddDepartment(t.Context(), "oncology", fax.DepartmentEdit{Members: []string{"clerk"}}))(t)
	rule := fax.RoutingRule{Name: "referrals", Called: []string{ownNumber}, Departments: []string{"oncology"}}
	must(0, w.admin.PutRoutingRule(t.Context(), rule))(t)
	w.arrive(1)
	b := tab(w.url, 1280, 800)
	b.signIn("admin", adminPassword)
	return w, b
}

// wantNurseHasFax requires that the nurse has the department's fax.
func (w *ward) wantNurseHasFax() {
	w.t.Helper()
	nurse := w.north.login(w.t, "nurse", adminPassword)
	query := fax.Query{Drawer: fax.Received, Trays: []fax.Tray{fax.TrayOpen}}
	if got := must(nurse.SearchFaxes(w.t.Context(), query))(w.t); len(got) != 1 {
		w.t.Errorf("the nurse has %d open faxes, want 1", len(got))
	}
}

func TestBrowserRemovalAsksFirst(t *testing.T) {
	t.Parallel()
	w, b := newOncology(t)
	must(0, w.admin.AddDepartment(t.Context(), "surgery", fax.DepartmentEdit{Members: []string{"nurse"}}))(t)
	must(0, w.admin.PutRoutingRule(t.Context(), fax.RoutingRule{Name: "spam", Callers: []string{"0999"}, Junk: true}))(t)
	must(w.admin.PutFilingDestination(t.Context(), fax.FilingDestinationChange{FilingDestination: fax.FilingDestination{
		Name:        "Charts",
		Kind:        fax.KindWebhook,
		Address:     "https://127.0.0.1/charts",
		Departments: []string{"oncology"},
		Fields:      []fax.FilingField{{Name: "Patient"}},
	}}))(t)
	must(w.clerk.Triage(t.Context(), fax.ActionTake, []string{w.list(fax.TrayOpen)[0].ID}))(t)

	b.open("/admin/routes?department=oncology")
	b.submit("Remove the department", "Who gets the open faxes?")
	for _, text := range []string{"Open received faxes (1)", "clerk", "referrals", "Charts"} {
		b.awaitText(text)
	}
	b.auditPage()
	b.expect(`document.querySelector("main form").checkValidity()`, "false") // no answer is preselected
	b.script(`document.querySelector("[name=successor][value=surgery]").click(); ""`)
	b.submit("Remove", "Department removed")
	w.wantNurseHasFax()

	for path, ask := range map[string]struct{ name, question, done string }{
		"/admin/routes":             {"spam", "will follow the later rules", "Rule removed"},
		"/admin/destination/Charts": {"Patient", "no longer have this field", "Removed"},
	} {
		b.open(path)
		row := fmt.Sprintf(`[...document.querySelectorAll("main tr")].find(r => r.innerText.includes(%q))`, ask.name)
		b.expect(row+`.querySelector("button.delete").checkVisibility()`, "false")
		b.script(row + `.querySelector("summary").click(); ""`)
		b.awaitText(ask.question)
		b.script(row + `.querySelector("button.delete").click(); ""`)
		b.awaitText(ask.done)
	}

	b.open("/admin/destinations")
	b.submit("Remove", "Remove Charts?")
	b.submit("Remove", "Removed")
	b.open("/admin/person?name=nurse")
	b.submit("Delete nurse", "Departments in which nobody else works")
	b.submit("Remove", "People")
	if _, err := w.admin.Dependents(t.Context(), fax.ObjectAccount, "nurse"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("the account was not removed: %v", err)
	}
}

func TestBrowserOffboardsLastMember(t *testing.T) {
	t.Parallel()
	w, b := newOncology(t)
	order := fax.Order{Number: "0202", NotBefore: fax.At(time.Now().Add(time.Hour))}
	scheduled := must(w.clerk.Submit(t.Context(), order, strings.NewReader("Letter"), 6, nil))(t)
	must(0, w.admin.BlockAccount(t.Context(), "clerk"))(t)

	b.open("/admin/person/offboard?name=clerk")
	b.awaitText("Add the successor to these departments")
	b.auditPage()
	b.script(`document.querySelector("[name=join]").click(); ""`)
	b.submit("Offboard clerk", "The account is offboarded", "successor", "nurse")
	w.wantNurseHasFax()
	if j := must(w.admin.Job(t.Context(), scheduled.ID))(t); j.Owner != "nurse" || j.State != fax.Queued {
		t.Errorf("the scheduled fax is %s, of %s: %s", j.State, j.Owner, j.Reason)
	}
}

func TestRemovalAsksAtATerminal(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	n := l.initCluster(t, "north")
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", l.file(t, "admin.pw", []byte(adminPassword)))
	l.mustRun(t, "faxmesh", "admin", "department", "add", "ward", "--member", "admin")
	l.mustRun(t, "faxmesh", "admin", "department", "add", "unused")
	empty := l.file(t, "empty.yaml", []byte("departments: []\n"))
	for _, c := range []struct{ answer, command, want string }{
		{"no", "admin department remove unused", "removed department unused"},
		{"no", "admin department remove ward", "nothing was removed"},
		{"no", "admin apply --prune " + empty, "nothing was removed"},
		{"yes", "admin department remove ward", "(yes or no): removed department ward"},
	} {
		if got := l.runAtTerminal(t, c.answer, strings.Fields(c.command)...); !strings.Contains(got, c.want) {
			t.Errorf("%s, answered %s: got %q, want %q", c.command, c.answer, got, c.want)
		}
	}
}
