package demo

import (
	"context"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// checkCutOff cuts off the branch, sends a fax there, and checks that the head office learns of it
// only after the link has returned.
func (s *env) checkCutOff(ctx context.Context) error {
	branch, headOffice := s.site("west"), s.site("north").node.Cluster().Ledger()
	branch.uplink.set(false)
	s.timeline.print("west", "cut-off", "the branch loses its link to the other sites", nil)
	if err := await(ctx, "west works alone", branch.node.Cluster().IsIsland); err != nil {
		return err
	}
	job, err := s.remind(ctx, branch, hospice, 1)
	if err != nil {
		return fmt.Errorf("submit at the cut-off branch: %w", err)
	}
	if err := await(ctx, "the branch's fax arrives", func() bool { return s.currentTally().Arrived > 0 }); err != nil {
		return err
	}
	s.timeline.print("west", "sent-alone", fmt.Sprintf("west accepts job %s alone, and %s receives its page", short(job.ID), hospice.name),
		fields{"job": job.ID})
	_, err = headOffice.Job(job.ID)
	s.timeline.Check(fax.KindOf(err) == fax.NotFound, "the fax's record has crossed the cut link")

	branch.uplink.set(true)
	err = await(ctx, "the branch has merged", func() bool {
		merged, _ := headOffice.Job(job.ID)
		return merged.State == fax.Done && !branch.node.Cluster().IsIsland()
	})
	if err != nil {
		return err
	}
	t := s.currentTally()
	s.timeline.print("north", "merged", "the link is back, and north lists the branch's fax as sent",
		fields{"job": job.ID, "accepted": t.Accepted, "arrived": t.Arrived, "lost": t.Lost, "doubled": t.Doubled})
	s.timeline.Check(t == tally{Accepted: 1, Arrived: 1}, "the tally of the branch's fax is %+v", t)
	return nil
}
