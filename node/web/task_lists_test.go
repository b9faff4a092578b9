package web

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestUrgentFaxesComeFirstOnEveryPage(t *testing.T) {
	c, b, _ := withInbox(t, fax.MaySend, 0)
	var urgent, others []string // newest first
	now := time.Now()
	for i := range 142 {
		f := fax.ReceivedFax{ID: fmt.Sprintf("f%03d", i), At: fax.At(now.AddDate(0, 0, -i)), Departments: []string{"ward"}}
		f.Fax.Pages = 1
		c.PutReceived(f, []byte("pages"))
		if i%2 == 0 {
			others = append(others, f.ID)
			continue
		}
		c.setUp(c.admin.SetLabels(t.Context(), f.ID, []string{"Urgent"}))
		urgent = append(urgent, f.ID)
	}
	equal(t, b.listed("/todo"), slices.Concat(urgent, others))
	equal(t, b.listed("/todo?label=Urgent"), urgent)
	equal(t, b.listed("/all/faxes?label=Urgent"), urgent)
	until := "/todo?until=" + now.AddDate(0, 0, -40).Format(time.DateOnly)
	equal(t, b.listed(until), slices.Concat(urgent[20:], others[20:]))
	equal(t, len(b.listed(until+"&searched=1")), 142)
	oldest := slices.Concat(others, urgent)
	slices.Reverse(oldest)
	equal(t, b.listed("/todo?oldest=1"), oldest)

	// The second page starts at the same place, although the fax before it is no longer urgent.
	second := matches(b.get("/todo").Body.String(), `class="end"><a class="button" href="(.*?)"`)[0]
	c.setUp(c.admin.SetLabels(t.Context(), urgent[pageSize-1], nil))
	equal(t, b.listed(second)[0], urgent[pageSize])
}

func TestWaitingFilters(t *testing.T) {
	c, b, ids := withInbox(t, fax.MaySend, 3)
	c.AddPerson("berg", testPassword, fax.MaySend)
	c.AddPerson("weiss", testPassword, fax.MaySend)
	b.submit("/triage", "do=assign&fax=f000&who=berg,weiss")
	b.submit("/triage", "do=assign&fax=f001&who=berg")
	c.setUp(c.admin.SetLabels(t.Context(), "f001", []string{markupName}))
	equal(t, b.listed("/todo"), ids[2:])
	equal(t, b.listed("/waiting?oldest=1"), ids[:2])
	page := b.get("/waiting").Body.String()
	equal(t, unescaped(page), false)
	equal(t, matches(page, `title="With (.*?)"`), []string{"berg", "berg, weiss"})
	equal(t, len(matches(page, `id="row-(\w+)"[^>]* data-version="[^"]`)), 2)
	equal(t, b.listed(matches(page, `class="chip" href="([^"]*)">weiss \(1\)<`)[0]), ids[:1])
	equal(t, b.listed(matches(page, `class="chip" href="([^"]*)">R&amp;D<`)[0]), ids[1:2])
}

func TestInboxListsOwnFaxes(t *testing.T) {
	c, b := newTeam(t)
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionAsk, Accounts: []string{"clerk"}})
	own := matches(b.get("/todo").Body.String(), `class="chip" href="([^"]*)">With you<`)[0]
	equal(t, b.listed(own), []string{"one"})
	b.submit("/triage", "do=release&fax=one")
	equal(t, len(b.listed(own)), 0)
}
