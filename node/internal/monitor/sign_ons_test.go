package monitor

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/ledger/ledgertest"
	"github.com/faxmesh/faxmesh/node/agreed"
)

func TestAlarmNamesAccountsTwoWeeksAhead(t *testing.T) {
	l, agree := ledgertest.Open(t)
	upgrade := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC)
	onDay := func(n int) time.Time { return upgrade.AddDate(0, 0, n) }
	commit := func(c ledger.Command) {
		t.Helper()
		if r, err := agree(t.Context(), c); err != nil || r.Err != nil {
			t.Fatal(err, r.Err)
		}
	}
	expect := func(settings agreed.Stored, n int, want string) {
		t.Helper()
		faults, err := signOnFaults(l, settings, onDay(n))
		var got []string
		for _, f := range faults {
			_, names, _ := strings.Cut(f.Text, "before: ")
			got = append(got, f.Subject+" "+names)
		}
		if err != nil || strings.Join(got, "; ") != want {
			t.Errorf("day %d with %v: got %q, %v; want %q", n, settings, got, err, want)
		}
	}
	for name, n := range map[string]int{"jo": -200, "kim": -10, "lee": 5, "blocked": -10} {
		commit(ledger.PutExternalAccount{Person: fax.External{Source: fax.SourceOIDC, ID: name, Login: name}, At: fax.At(onDay(-300))})
		commit(ledger.NoteSignOn{ID: name, At: fax.At(onDay(n))})
	}
	commit(ledger.BlockAccount{Name: "blocked", Blocked: true})
	expect(nil, 100, "") // a member still runs 0.9
	commit(ledger.FinishUpgrade{At: fax.At(upgrade), Level: ledger.Revision10})
	expect(nil, 75, "")
	expect(nil, 76, "sign-on/2030-04-01 jo, kim")
	commit(ledger.NoteSignOn{ID: "jo", At: fax.At(onDay(80))})
	expect(nil, 81, "sign-on/2030-04-01 kim; sign-on/2030-04-06 lee")

	stored := func(value string) agreed.Stored {
		return agreed.Stored{{Name: "sign-on-max-age", Value: value, At: fax.At(onDay(-300))}}
	}
	expect(stored("30d"), 6, "sign-on/2030-01-21 kim")
	expect(stored("7d"), 6, "")
	expect(stored("0s"), 100, "")
}
