package desk

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/test/ground"
)

// readers names those who can open the fax.
func (w *team) readers() []string {
	return slices.DeleteFunc(slices.Clone(teamStaff), func(account string) bool {
		_, err := w.visits[account].Work(w.t.Context(), "", w.open, "")
		return err != nil
	})
}

// Each story is played under the rules of release 0.7, which had no tasks. The upgrade must change no list and
// nobody's sight, and the work must go on afterwards.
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
				play(c.story, c.want)
				readers := w.readers()
				play("upgrade", c.want)
				if got := w.readers(); !slices.Equal(got, readers) {
					t.Errorf("after the upgrade %v see the fax, want %v", got, readers)
				}
				play(c.then, c.wantThen)
			})
		})
	}
}
