package ledger

import (
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func stateDigestOf(t *testing.T, l *Ledger) [32]byte {
	t.Helper()
	index, _ := l.Applied()
	digest, ok := l.StateAt(index)
	if !ok {
		t.Fatalf("no digest at entry %d", index)
	}
	return digest
}

// The digest depends on the state alone: not on restarts, nor on entries that an older release
// applied. A release that applies an entry differently changes it.
func TestStateDigest(t *testing.T) {
	history := []Command{account("admin", fax.MayAdminister), account("ida", fax.MaySend), job("a", "ida", 1), job("b", "ida", 1), assign("a", 1),
		Direct{Job: "b", State: fax.Held, At: 5}, Direct{Job: "none", State: fax.Held}, Direct{Job: "b", State: fax.Cancelled, At: 6}, DropAccount{Name: "ida"}}
	for name, c := range map[string]struct {
		edit func(*delta) // the deviation of the older release
		same bool
	}{
		"same effect":      {func(*delta) {}, true},
		"another encoding": {func(d *delta) { j, _ := d.job("b"); j.Copies = 2; d.storeJob(j, j) }, true},
		"another state":    {func(d *delta) { old, _ := d.job("a"); j := *old; j.State = fax.Sending; d.storeJob(old, &j) }, false},
		"another activity": {func(d *delta) { d.record(fax.Activity{What: "look"}) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "ledger")
			steady, upgraded := fresh(t), openAt(t, path)
			for i, command := range history {
				do(t, steady, command)
				if i == 5 {
					upgraded.keys = nil // an older release leaves the stored digest behind
				}
				do(t, upgraded, command)
				if i == 5 {
					if err := upgraded.update(func(st state) error {
						d := newDelta(st, 0)
						c.edit(d)
						return d.commit()
					}); err != nil {
						t.Fatal(err)
					}
				}
				upgraded.Close()
				upgraded = openAt(t, path)
				if same := stateDigestOf(t, steady) == stateDigestOf(t, upgraded); same != (c.same || i < 5) {
					t.Fatalf("after command %d, the digests are equal: %v", i, same)
				}
			}
		})
	}
}
