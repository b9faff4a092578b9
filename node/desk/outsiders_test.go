package desk

import (
	"cmp"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOutsiders(t *testing.T) {
	const (
		ward     = "clerk other reader"
		doctor   = "clerk other doctor reader"
		answered = "clerk ask doctor, doctor answer"
		part     = "open part1ofthebatchx"
	)
	for _, c := range []struct{ story, readers, lists string }{
		// Parts
		{answered + ", clerk split, " + part, ward, "clerk other"},
		{answered + ", clerk split-by-command, " + part, ward, "clerk other"},
		{answered + ", clerk ask-page expert, " + part, "clerk other expert reader", "expert (clerk) (other)"},
		{"clerk ask doctor, doctor away locum, locum answer, clerk split, " + part, ward, "clerk other"},
		{"clerk ask doctor, clerk split, " + part, doctor, "clerk other"},
		{answered + ", doctor split-by-command, " + part, doctor, "clerk other doctor"},
		{"clerk ask expert, expert answer, clerk ask doctor, doctor split, " + part, doctor, "doctor (clerk) (other)"},

		// Taking back
		{"clerk ask doctor, later, other withdraw doctor", ward, "clerk other"},
		{"clerk ask doctor, doctor ask expert, expert answer, doctor answer, later, other withdraw doctor expert", ward, "clerk other"},
		{"clerk ask doctor, doctor ask expert, later, other withdraw doctor, expert answer", "clerk other expert reader", "clerk other"},
		{"clerk ask doctor, doctor ask expert, later, doctor withdraw expert !not-allowed", "clerk other doctor expert reader", ""},
		{"clerk ask other, later, clerk withdraw other !not-allowed", ward, "other (clerk)"},
		{"open shared, tech ask doctor, later, clerk withdraw doctor !not-allowed", "clerk other doctor tech reader", ""},
		{"clerk ask doctor, clerk split, other withdraw doctor, " + part, ward, "clerk other"},
		{"clerk ask doctor, doctor split, other withdraw doctor, " + part, ward, "clerk other"},
		{"clerk ask doctor, clerk ask-page doctor, other withdraw doctor, " + part, doctor, "doctor (clerk) (other)"},
		{"old-peer, clerk send doctor, doctor done+, clerk split, new-peer, " + part + ", other withdraw doctor", ward, "clerk other"},
		{"clerk ask doctor, doctor split, " + part + ", clerk pass-on lab, open batch, other withdraw doctor, " + part, "doctor tech reader", ""},
		{"clerk ask doctor, clerk split, clerk pass-on lab, tech withdraw doctor, " + part, doctor, "clerk other"},
		{"open private, clerk ask doctor, clerk split, admin withdraw doctor, " + part, "clerk reader", "clerk"},

		// Taking back the last task
		{"clerk take, other take anyway, admin withdraw other, admin withdraw @ward", "clerk reader", "clerk"},
		{answered + ", admin withdraw @ward", "doctor reader", "doctor"},
		{"open private, " + answered + ", admin withdraw clerk", "doctor reader", "doctor"},
		{"clerk ask doctor, doctor away locum, locum answer, admin withdraw @ward", "doctor locum reader", "doctor locum"},
		{"open private, admin share lab, tech ask clerk, clerk answer, tech ask clerk, clerk answer, admin withdraw @lab", "clerk reader", "clerk"},
		{"clerk ask doctor, admin withdraw @ward, doctor hand-over expert, doctor undo", "doctor reader", "doctor"},
		{"clerk ask doctor, admin withdraw @ward, doctor hand-over expert, admin withdraw expert", "doctor reader", "doctor"},
		{answered + ", other take, admin withdraw @ward, admin withdraw other", "doctor reader", "doctor"},
		{answered + ", admin share lab, admin withdraw @ward, admin withdraw @lab", "doctor reader", "doctor"},
		{"open private, clerk ask doctor expert, doctor answer, admin withdraw clerk, admin withdraw expert", "doctor reader", "doctor"},
		{"open private, " + answered + ", clerk done, admin share lab, admin withdraw @lab", "clerk doctor reader", "nobody"},
		{"clerk take, admin withdraw @ward", "clerk reader", "clerk"},
		{"clerk ask doctor, doctor split, " + part + ", doctor answer, admin withdraw @ward", "doctor reader", "doctor"},
		{"old-peer, clerk send doctor, doctor done+, new-peer, admin withdraw @ward", "doctor reader", "doctor"},
		{answered + ", clerk done, admin withdraw @ward", "doctor reader", "nobody"},
		{"open both, tech done, admin withdraw @ward", "tech reader", "nobody"},
		{"open private, admin share lab, clerk done, admin withdraw @lab", "clerk reader", "nobody"},

		// Passing on
		{answered + ", clerk pass-on lab", "tech reader", "tech"},
		{"clerk ask doctor, clerk pass-on lab", "doctor tech reader", "doctor tech (tech)"},
		{"clerk ask tech, tech answer, clerk pass-on lab", "tech reader", "tech"},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTeamFor(t, c.story)
				w.tell(c.story)
				if got := strings.Join(w.readers(), " "); got != c.readers {
					t.Errorf("the readers are %q, want %q", got, c.readers)
				}
				if got := cmp.Or(w.lists(), "nobody"); got != c.lists && c.lists != "" {
					t.Errorf("listed for %q, want %q", got, c.lists)
				}
			})
		})
	}
}

func TestPartInheritsNoTitle(t *testing.T) {
	for _, step := range []string{"clerk split", "clerk split-by-command", "clerk ask-page doctor", "clerk send-page doctor"} {
		synctest.Test(t, func(t *testing.T) {
			w := newFilingTeam(t)
			w.succeed(w.visits["clerk"].SetTitle(t.Context(), w.open, "Okonkwo"))
			w.tell(step)
			if part, err := w.ledger.Received("part1ofthebatchx"); err != nil || part.Title != "" {
				t.Errorf("after %q the part has the title %q, %v", step, part.Title, err)
			}
		})
	}
}

func TestDepartmentSeesAnOutsidersFiling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFilingTeam(t)
		d := fax.FilingDestination{Name: "results", Kind: fax.KindMail, Address: "lab@example.org", Departments: []string{"lab"}}
		d.Fields = []fax.FilingField{patientField}
		_, err := w.visits["admin"].PutFilingDestination(t.Context(), fax.FilingDestinationChange{FilingDestination: d})
		w.succeed(err)
		w.tell("clerk ask tech, tech file results")
		timeline := w.work("other").Timeline
		if e := timeline[len(timeline)-1]; e.Action != fax.ActionFile || e.By != "tech" || e.Filings[0].Destination != "results" {
			t.Errorf("the ward's timeline ends with %+v, want the filing", e)
		}
	})
}
