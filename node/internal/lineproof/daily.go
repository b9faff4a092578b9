package lineproof

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/task"
)

// Task returns the task that repeats the proof of each trunk with DAILYPROOF, and reports its failure.
// All servers of a trunk run it, and the ledger lets one of them start the proof.
func (s *Service) Task() task.Task {
	return task.Task{Name: "prove-trunks", First: task.AtOnce, Every: 20 * time.Second, Step: s.repeatDaily}
}

func (s *Service) repeatDaily(ctx context.Context) error {
	stored, err := s.Cluster.Ledger().LineProofs()
	if err != nil {
		return err
	}
	var alarmed []string
	for _, l := range s.Dialling.Table().Lines {
		if settingOf(l, "DAILYPROOF") != "1" {
			continue
		}
		last := stored[l.Trunk.Info().Name]
		if last.Fault != "" {
			s.Conditions.Raise(fax.AlarmLine, calls.ProofPrefix+l.Name, dailyFailed.With(last.Proof.Name).String()+": "+last.Fault)
			alarmed = append(alarmed, l.Name)
		}
		if isDue(last, time.Now()) && s.Cluster.HasQuorum() {
			err = errors.Join(err, s.startDaily(ctx, l, stored))
		}
	}
	for _, line := range s.alarmed {
		if !slices.Contains(alarmed, line) {
			s.Conditions.Clear(fax.AlarmLine, calls.ProofPrefix+line)
		}
	}
	s.alarmed = alarmed
	return err
}

// isDue reports whether the daily proof should start. One that was interrupted is repeated after an hour,
// so that a node that keeps restarting does not keep dialling.
func isDue(last ledger.LineProof, now time.Time) bool {
	recent := last.Proof.Daily && now.Sub(last.Proof.Started.Time()).Abs() < time.Hour
	return !isRunning(last, now) && !recent && now.Sub(last.DailyAt.Time()).Abs() >= 24*time.Hour
}

func (s *Service) startDaily(ctx context.Context, l dialling.Line, stored map[string]ledger.LineProof) error {
	_, err := s.start(ctx, l.Trunk.Info().Name, stored, request{Daily: true})
	if fax.KindOf(err) == fax.Conflict { // another node was first
		return nil
	}
	return err
}
