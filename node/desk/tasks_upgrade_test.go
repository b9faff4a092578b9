package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// setPeer records a second node that supports the given level.
func (w *team) setPeer(level int) {
	w.must(ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("2", 64), Knows: level}})
}

// readers names those who can open the fax.
func (w *team) readers() []string {
	return slices.DeleteFunc(slices.Clone(teamStaff), func(account string) bool {
		_, err := w.visits[account].Work(w.t.Context(), "", w.open, "")
		return err != nil
	})
}

// Each story is played beside a node of the previous release, by its commands or by the web client. The
// upgrade must change no list and nobody's sight, and the work must go on afterwards.
func TestTasksAcrossUpgrade(t *testing.T) {
	ground.Long(t)
	const (
		unclaimed = "clerk other"
		asked     = "doctor (clerk) (other)"
		handed    = "cli clerk hand doctor"
		answered  = handed + ", cli doctor comment, cli doctor done"
	)
	for _, c := range []struct{ story, want, then, wantThen string }{
		{handed, asked, "doctor reply+", unclaimed},
		{handed, asked, "doctor done", ""},
		{"cli clerk take, " + handed, asked, "doctor done+", unclaimed},
		{answered, unclaimed, "other reply+", asked},
		{answered, unclaimed, "other done", ""},
		{handed + " expert", "doctor expert (clerk) (other)", "expert done", asked},
		{handed + ", cli doctor hand expert", "expert (clerk) (other) (doctor)", "expert reply+", asked},
		{handed + ", cli clerk done", "doctor", "doctor reply+", unclaimed},
		{handed + ", doctor blocked", unclaimed, "other done", ""},
		{handed + ", doctor away-soon locum", asked, "later, locum note+ !not-found", asked},
		{"doctor away locum, " + handed, "doctor locum (clerk) (other)", "locum reply+", unclaimed},
		{"open mine, " + handed, "doctor (clerk)", "doctor reply+", "clerk"},
		{"open both, " + handed, "doctor tech (clerk) (other)", "tech done", asked},
		{"clerk prepare doctor", asked, "doctor release", unclaimed + " doctor"}, // only doctor sees the older draft
		{"clerk faxes, clerk fails, open form", "clerk", "other note+ !not-found, clerk done", ""},

		{"clerk take", "clerk (other)", "other take anyway", "other (clerk)"},
		{"clerk take, clerk release", unclaimed, "other done", ""},
		{"clerk note+, clerk put-aside !unavailable, clerk undo !unavailable", unclaimed, "clerk put-aside", "(clerk) (other)"},
		{"clerk done+", "", "other reopen", unclaimed},
		{"clerk junk, other reopen", unclaimed, "clerk junk", ""},
		{"clerk send+ doctor", asked, "doctor done", ""},
		{"clerk send doctor, doctor done+", unclaimed, "other done", ""},
		{"clerk send doctor, doctor reply+, doctor done, clerk reply+", asked, "doctor done", unclaimed},
		{"clerk pass-on+ lab", "tech", "tech done", ""},
		{"open batch, clerk split", "", "open part2ofthebatchx", unclaimed},
		{"open batch, clerk send-page+ doctor", unclaimed, "open part1ofthebatchx, doctor reply+", unclaimed},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTeam(t)
				play := func(story, want string) {
					t.Helper()
					w.tell(story)
					if got := w.lists(); got != want {
						t.Errorf("after %q the fax is listed for %q, want %q", story, got, want)
					}
				}
				w.setPeer(ledger.Revision7)
				play(c.story, c.want)
				upgraded, err := w.ledger.UpgradeFinished()
				if upgraded || err != nil {
					t.Fatalf("the story has used a command that the older node lacks (%v)", err)
				}
				readers := w.readers()
				w.setPeer(ledger.Newest)
				play("upgrade", c.want)
				if got := w.readers(); !slices.Equal(got, readers) {
					t.Errorf("after the upgrade %v see the fax, want %v", got, readers)
				}
				play(c.then, c.wantThen)
			})
		})
	}
}
