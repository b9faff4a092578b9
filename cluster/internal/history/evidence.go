package history

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const (
	// longGap is the time without running after which a snapshot is as likely as an outage,
	// unless the node was shut down.
	longGap = 24 * time.Hour
	// backupsTimeout limits the wait for the backup folder, which may be on a network share.
	backupsTimeout = 2 * time.Second
)

// NoteMissing marks the journals that a node has had before but lacks now as damaged. Call it
// before opening them, which creates them anew.
func NoteMissing(own string) error {
	s, err := readState(own)
	for _, name := range []string{datadir.Journal, datadir.Island} {
		if _, missing := os.Stat(filepath.Join(own, name)); err == nil && s.Ran != 0 && os.IsNotExist(missing) {
			err = durable.KeepDamaged(filepath.Join(own, name), nil)
		}
	}
	return err
}

// doubt returns a Doubt for the time from the last recorded activity before the start until now.
func (g *Guard) doubt(scope Scope, format string, args ...any) Doubt {
	now := fax.At(time.Now())
	return Doubt{Cause: fmt.Sprintf(format, args...), Since: min(g.lastActive, now), Until: max(g.begun, now), Scope: scope}
}

// evidence returns the Doubt that the node's own machine justifies at a start. ran is when the node
// last ran, or 0, and due is whether it was not shut down and could have sent a fax since.
func (g *Guard) evidence(ran fax.Millis, due bool) (d Doubt) {
	if g.HoldQueue {
		return g.doubt(All, "node %s was started with --hold-queue", g.ID.Name)
	}
	if ran == 0 {
		return d
	}
	if gap := time.Since(ran.Time()); due && gap > longGap {
		d = g.doubt(Idle, "node %s has not run for %.0f hours, or was reverted to a snapshot of that age", g.ID.Name, gap.Hours())
	}
	listed := make(chan []time.Time, 1)
	go func() { listed <- g.Backups() }()
	select {
	case times := <-listed:
		for _, made := range times {
			if made.After(ran.Time()) && made.Before(time.Now()) {
				d = g.doubt(Reverted, "node %s was rolled back: its data is older than its last backup", g.ID.Name)
			}
		}
	case <-time.After(backupsTimeout):
	}
	return d
}

// collectDamaged moves the copies of damaged logs to datadir.Damaged, after recording the Doubt.
func (g *Guard) collectDamaged() error {
	for name, sole := range map[string]bool{ // whether the log was the only record of calls
		datadir.Journal: true, datadir.Island: true, datadir.Kept: false,
		datadir.Ledger + ledger.WALSuffix: false, // the Raft log has its entries, or is rebuilt with a Doubt of its own
	} {
		from, dir := filepath.Join(g.Node.Own(), name+durable.DamagedSuffix), filepath.Join(g.Node.Own(), datadir.Damaged)
		if _, err := os.Stat(from); err != nil {
			continue
		}
		d := g.doubt(Own, "the file %s of node %s was damaged or missing", name, g.ID.Name)
		if sole {
			if err := g.add(d); err != nil {
				return err
			}
		}
		g.Node.Logger.Error("a log was damaged or missing; check the disk", "file", name, "kept", dir)
		g.Island.Note("log-damaged", g.ID.Name, d.Cause)
		if err := durable.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if err := durable.Rename(from, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}
