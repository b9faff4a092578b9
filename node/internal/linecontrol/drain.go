package linecontrol

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodDrainFor is the RPC with which a node passes on an administrator's request.
const methodDrainFor rpc.Method[drainRequest, rpc.None] = "drain-for"

type drainRequest struct {
	Account string    `json:"account"`
	Drain   fax.Drain `json:"drain"`
}

// Drain implements rules.Drainer.
func (s *Service) Drain(ctx context.Context, account string, d fax.Drain) error {
	_, err := methodDrainFor.Call(ctx, s.Cluster.Call, d.Node, drainRequest{account, d})
	return rpc.Explain(d.Node, err)
}

func (s *Service) handleDrainFor(_ context.Context, _ string, r drainRequest) (rpc.None, error) {
	var limit *time.Duration
	if r.Drain.Seconds > 0 {
		limit = new(time.Duration(r.Drain.Seconds) * time.Second)
	}
	return rpc.None{}, s.SetDrained(r.Account, !r.Drain.Resume, limit, r.Drain.Lines)
}

// SetDrained takes telephone lines out of service or, if drain is false, returns them to it. It
// adds the action to the activity record, with the given user name. No names mean all lines, and
// a nil limit means Config.DrainLimit.
func (s *Service) SetDrained(who string, drain bool, limit *time.Duration, names []string) (err error) {
	what := "line-resume"
	if drain {
		limit = cmp.Or(limit, new(s.DrainLimit()))
		what, err = "line-drain", s.Lines.Drain(*limit, names...)
	} else {
		err = s.Lines.Resume(names...)
	}
	if err != nil {
		return err
	}
	detail := cmp.Or(strings.Join(names, ", "), "all lines")
	s.Log.Info(what, "lines", detail, "by", who)
	entry := fax.Activity{At: fax.At(time.Now()), Who: who, Node: s.Cluster.Name(), What: what, Detail: detail}
	if err := s.Cluster.Keep(ledger.Note{Activity: entry}); err != nil {
		s.Log.Warn("cannot add "+what+" to the activity record", "err", err)
	}
	return nil
}

// Drained returns the states of the drained lines, sorted by name.
func (s *Service) Drained() []fax.LineState {
	drained := slices.DeleteFunc(s.Lines.States(), func(l fax.LineState) bool { return !s.Lines.Drained(l.Name) })
	slices.SortFunc(drained, func(a, b fax.LineState) int { return cmp.Compare(a.Name, b.Name) })
	return drained
}
