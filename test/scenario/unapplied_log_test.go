//go:build linux

package scenario

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// ledgerEnd is the position of a stopped node's ledger.
type ledgerEnd struct {
	applied  uint64 // index in the Raft log
	activity uint64 // number of the last activity entry
	chain    string // hash of the activity record
}

// openCopy opens a copy of a ledger, so that this release does not touch the original.
func openCopy(t *testing.T, path string) *ledger.Ledger {
	copied := filepath.Join(t.TempDir(), datadir.Ledger)
	for _, suffix := range []string{"", ledger.WALSuffix} {
		if content, err := os.ReadFile(path + suffix); !os.IsNotExist(err) {
			must(0, os.WriteFile(copied+suffix, must(content, err)(t), 0o600))(t)
		}
	}
	l := must(ledger.Open(copied, slog.New(slog.DiscardHandler)))(t)
	t.Cleanup(func() { l.Close() })
	return l
}

func endOf(t *testing.T, l *ledger.Ledger) (end ledgerEnd) {
	var err error
	end.applied, _ = l.Applied()
	end.activity, end.chain, err = l.ActivityEnd()
	return must(end, err)(t)
}

// TestStartOnUnappliedLog starts this release on a Raft log of the previous one, whose last entries are committed but
// not applied. To get such a log, it kills the node and puts back an earlier ledger. The entries must have the effects
// that they had in the previous release, and the fax that they record must not be sent again.
func TestStartOnUnappliedLog(t *testing.T) {
	t.Parallel()
	previous, l, ctx := previousRelease(t), newLab(t), t.Context()
	l.env = []string{"NCFX_TELEPHONE_CALLOWNNUMBERS=1", "NCFX_READING_TESSERACT=off"}
	l.exchange(t, lineSpeed)
	r := &rollingFixture{lab: l}
	north := r.add(t, previous, "north", []string{"0301", "0302"})
	r.redialSoon(t)
	north.proc.stop(t)
	path := l.path(filepath.Join("north", datadir.Own, datadir.Ledger))
	earlier := must(os.ReadFile(path))(t)

	north.launch(t, previous)
	north.awaitReady(t)
	admin, text := north.login(t, "admin", adminPassword), letter()
	must(0, admin.AddAccount(ctx, "clerk", clerkPassword, fax.Individual))(t)
	clerk := north.login(t, "clerk", clerkPassword)
	must(clerk.NewAPIToken(ctx, "records", fax.ScopeSend, 0))(t)
	job := must(clerk.Submit(ctx, fax.Order{Number: "0302", Title: "letter.txt"}, bytes.NewReader(text), int64(len(text)), nil))(t)
	r.jobs = []string{job.ID}
	repeated, calls := r.expectAllDelivered(t), must(admin.Job(ctx, job.ID))(t).Tries
	north.proc.kill()
	committed := endOf(t, openCopy(t, path))

	must(0, os.RemoveAll(path+ledger.WALSuffix))(t)
	must(0, os.WriteFile(path, earlier, 0o600))(t)
	behind := openCopy(t, path)
	_, _, errAccount := behind.Account("clerk")
	_, errJob := behind.Job(job.ID)
	lacksBoth := fax.KindOf(errAccount) == fax.NotFound && fax.KindOf(errJob) == fax.NotFound
	if end := endOf(t, behind); end.applied >= committed.applied || !lacksBoth {
		t.Fatalf("the ledger is at entry %d of %d, and returns %v for the account and %v for the fax", end.applied, committed.applied, errAccount, errJob)
	}

	north.run(t)
	clerk = north.login(t, "clerk", clerkPassword)
	if tokens := must(clerk.APITokens(ctx, "clerk"))(t); len(tokens) != 1 {
		t.Errorf("the clerk has the tokens %+v", tokens)
	}
	if again, j := r.expectAllDelivered(t), must(clerk.Job(ctx, job.ID))(t); again != repeated || j.Tries != calls {
		t.Errorf("the fax has %d calls and %d repeated pages, want %d and %d", j.Tries, again, calls, repeated)
	}
	north.proc.stop(t)
	if chain := must(openCopy(t, path).ActivityUpTo(committed.activity))(t); chain != committed.chain {
		t.Errorf("the activity record up to entry %d has the hash %s, and had %s in the previous release", committed.activity, chain, committed.chain)
	}
}
