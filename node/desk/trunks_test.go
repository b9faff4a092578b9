package desk

import (
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

func TestWhoSeesTrunks(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	d := c.visit.desk
	d.drawers.Trunks = func() ([]trunkstate.Trunk, error) {
		return []trunkstate.Trunk{{Name: "fax@pbx", Scope: fax.SettingScope{Site: "Berlin"}}}, nil
	}
	for number, left := range map[string]time.Duration{"": time.Hour, "0405550100": time.Hour, "0405550199": -time.Minute} {
		c.must(ledger.LearnTrunk{Lesson: fax.TrunkLesson{Trunk: "fax@pbx", Site: fax.Fold("Berlin"), Topic: fax.LessonMedia, Subject: number, Value: "g711",
			At: fax.At(time.Now().Add(-time.Hour)), Until: fax.At(time.Now().Add(left))}})
	}
	c.must(ledger.RenameSite{Site: "Berlin", Name: "Spandau"})
	c.must(ledger.SetRights{Name: "other", Rights: fax.MayAdminister})

	clerk := d.VisitOf(login(t, d, "clerk"))
	wantKind(t, "a user lists the backups", errorOf(clerk.Backups(ctx)), fax.NotAllowed)
	wantKind(t, "a user lists the trunks", errorOf(clerk.Trunks(ctx)), fax.NotAllowed)
	wantKind(t, "a user lists the lessons", errorOf(clerk.TrunkLessons(ctx)), fax.NotAllowed)
	for account, want := range map[string][]string{"admin": {"Spandau:", "Spandau:0405550100"}, "other": {"Spandau:"}} {
		v := d.VisitOf(login(t, d, account))
		if trunks, err := v.Trunks(ctx); err != nil || len(trunks) != 1 || trunks[0].Scope.Site != "Spandau" {
			t.Errorf("%s sees the trunks %+v (%v)", account, trunks, err)
		}
		lessons, err := v.TrunkLessons(ctx)
		var got []string
		for _, l := range lessons {
			got = append(got, l.Site+":"+l.Subject)
		}
		if slices.Sort(got); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s sees the lessons %q (%v), want %q", account, got, err, want)
		}
	}
}
