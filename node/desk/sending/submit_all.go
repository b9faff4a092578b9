package sending

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// SubmitAll submits several independent faxes atomically. It calls collect, which must call add
// once per fax. add checks and converts the submission as SubmitTold does, and consumes its
// uploads. If collect returns an error, no fax is created. A node without quorum creates the
// faxes one by one, so after an error the caller must repeat them under the same keys. So
// does any node if they exceed one ledger command.
func (s Sending) SubmitAll(ctx context.Context, collect func(add func(fax.Order) error) error) error {
	var all ledger.SubmitAll
	keep := func(_ context.Context, c ledger.Submit) (fax.Job, error) {
		all.Each = append(all.Each, c)
		return c.Job, nil
	}
	err := collect(func(o fax.Order) error {
		_, err := s.submit(ctx, o, nil, func(r *request) (fax.Job, error) { return s.createJob(ctx, r, nil, keep) })
		return err
	})
	if err != nil || len(all.Each) == 0 {
		return err
	}
	if len(all.Each) > 1 && !s.Alone() && fitsOneCommand(all) {
		if err := s.proposeAll(ctx, all); fax.KindOf(err) != fax.Unavailable || !s.Alone() {
			return err
		}
	}
	for _, c := range all.Each {
		if _, err := s.proposeSubmit(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

func fitsOneCommand(all ledger.SubmitAll) bool {
	_, err := ledger.Encode(all)
	return err == nil
}

func (s Sending) proposeAll(ctx context.Context, all ledger.SubmitAll) error {
	if _, err := s.Propose(ctx, all); err != nil {
		return err
	}
	for _, c := range all.Each {
		s.logSubmitted(c.Job)
	}
	return nil
}
