package lineproof

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// maxQuiet is how long a trunk with DAILYPROOF may lack evidence about outside calls. It spans a long weekend.
const maxQuiet = 5 * 24 * time.Hour

// Chore returns the chore that repeats the proof of each trunk with DAILYPROOF, and reports its failure.
// All servers of a trunk run it, and the ledger lets one of them start the proof.
func (s *Service) Chore() chore.Chore {
	return chore.Chore{Name: "prove-trunks", First: chore.AtOnce, Every: 20 * time.Second, Step: s.repeatDaily}
}

func (s *Service) repeatDaily(ctx context.Context) error {
	stored, err := s.Cluster.Ledger().LineProofs()
	if err != nil {
		return err
	}
	var alarmed []string
	for _, l := range s.Dialling.Table().Lines {
		if l.Setting("DAILYPROOF") != "1" {
			continue
		}
		name := l.Trunk.Info().Name
		all, _ := s.targets() // the ledger has just been read
		last, claims := stored[name], s.survey().claims(all[name])
		fault := s.dailyFault(name, last, claims)
		if fault != "" {
			s.Conditions.Raise(fax.AlarmLine, calls.ProofPrefix+l.Name, fault)
			alarmed = append(alarmed, l.Name)
		}
		last.DailyAt = max(last.DailyAt, provenAt(claims...)) // a busy trunk needs no test call
		if isDue(last, time.Now()) && s.Cluster.HasQuorum() {
			_, failure := s.start(ctx, name, stored, request{Daily: true})
			if fax.KindOf(failure) != fax.Conflict { // otherwise another node was first
				err = errors.Join(err, failure)
			}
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

// dailyFault returns the text of the alarm for a trunk with DAILYPROOF, or "".
func (s *Service) dailyFault(name string, last ledger.LineProof, claims []calls.Claim) string {
	out, in := claims[calls.ToWorld], claims[calls.FromWorld]
	if last.DailyAt != 0 && max(out.At, in.At, claims[calls.ServerAndBack].At, s.blankSince[name]) == 0 {
		s.blankSince[name] = fax.At(time.Now())
	}
	quiet := last.DailyAt != 0 && time.Since(max(out.At, in.At, s.blankSince[name]).Time()) > maxQuiet
	switch {
	case last.Fault != "" && provenAt(claims...) < last.DailyAt+failureLead:
		return dailyFailed.With(name).String() + ": " + last.Fault
	case quiet, out.State == calls.Disproven, in.State == calls.Disproven:
		return worldUnproven.With(name).String()
	}
	return ""
}
