package main

import (
	"io"
	"log/slog"
	"math"
	"path/filepath"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestScaleBars(t *testing.T) {
	small := scaleCosts{faxes: 1, ledger: 1, data: 1, start: 1, crashStart: 1, memory: 1, submit: 1, drawer: 1, failover: 1, join: 1, backup: 1, restore: 1}
	large := scaleCosts{faxes: 10, ledger: 10, data: 10, start: 2, crashStart: 2.1, memory: 1, submit: 1, drawer: 10, failover: 1, join: 10, backup: 13, restore: 3}
	var missed []string
	for _, b := range scaleBars(small, large) {
		if !b.OK {
			missed = append(missed, b.Name)
		}
	}
	want := []string{"start-up after a kill, as a factor", "first page of a drawer, as a factor", "backup, per byte of data, as a factor"}
	if !slices.Equal(missed, want) {
		t.Errorf("missed %q, want %q", missed, want)
	}
}

// The clones depend on the ledger's format, so a ledger must accept and list them.
func TestClonedFaxes(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
	path := filepath.Join(dir, "ledger.db")
	l, err := ledger.Open(path, log)
	must(err)
	commands := []ledger.Command{ledger.AddAccount{Account: fax.Account{Name: "admin", Rights: fax.Administrator}, Hash: "$argon2id$x"}}
	for i := 1; i < jobEvery; i++ {
		commands = append(commands, recordWith(recordIndex(i), madeUpDocument("page"))...)
	}
	for i, c := range commands {
		data, err := ledger.Encode(c)
		must(err)
		_, err = l.ApplyBatch([]ledger.Entry{{Index: uint64(i + 1), Data: data}})
		must(err)
	}
	must(l.Close())
	must(cloneFaxes(path))
	l, err = ledger.Open(path, log)
	must(err)
	defer l.Close()
	faxes, err := l.ReceivedFor("admin", 0)
	must(err)
	if len(faxes) != 3*clones || faxes[0].ID != recordID(recordIndex(3)+clones-1) {
		t.Errorf("the ledger lists %d faxes: %.1v", len(faxes), faxes)
	}
	snapshot, err := l.Snapshot()
	must(err)
	defer snapshot.Release()
	_, err = snapshot.WriteTo(io.Discard) // verifies every record
	must(err)
}

func TestPeakHourWait(t *testing.T) {
	// In an M/D/1 queue at half load, Erlang's formula gives P(wait > 3.34 service times) = 1 %.
	if got := peakHourWait(unitCosts{submitTime: 0.01}, 50); math.Abs(got-0.0434) > 0.003 {
		t.Errorf("at half load, the p99 is %.4f s, want 0.0434", got)
	}
	// A failover of 360 s delays a tenth of the commands, evenly by up to 360 s.
	if got := peakHourWait(unitCosts{submitTime: 0.0001, failoverTime: 360}, 50); math.Abs(got-324) > 3 {
		t.Errorf("with a long failover, the p99 is %.0f s, want 324", got)
	}
}

func TestSimulation(t *testing.T) {
	costs := unitCosts{ledgerBytes: 2000, submitTime: 0.001, joinRate: 100e6, failoverTime: 1}
	if p, ok := simulate(costs, 10_000); !ok || p.clusters != 1 || p.ledger != 600e6 || p.join != 6 || p.nodes != 3 || p.nodesWithout != 4 {
		t.Errorf("a small installation: %+v, %v", p, ok)
	}
	// 32 GiB hold 30 days of 572,662 faxes, and the busiest cluster gets 1.43 times its share.
	p, ok := simulate(costs, planFaxes)
	if !ok || p.clusters < 250 || p.clusters > 263 {
		t.Errorf("limited by the ledger: %+v, %v; want 250 clusters, or 5 %% more", p, ok)
	}
	// At 50 ms for a command, a cluster is saturated by 120,000 faxes a day.
	costs.submitTime = 0.05
	if p, ok := simulate(costs, planFaxes); !ok || p.faxes >= 120_000 || p.faxes < 90_000 || p.wait > planWait {
		t.Errorf("limited by commits: %+v, %v", p, ok)
	}
	costs.submitTime = 2 * planWait
	if p, ok := simulate(costs, planFaxes); ok {
		t.Errorf("no plan can meet the latency, but got %+v", p)
	}
}
