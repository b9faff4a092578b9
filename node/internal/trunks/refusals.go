package trunks

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// MethodAccepted is the RPC that returns the time since a trunk last accepted an outgoing call of
// a node, in the format of time.Duration, or nothing. The request is the trunk's name.
const MethodAccepted = "trunk-accepted"

// refusalInterval is the time between checks for a trunk that refuses all calls.
const refusalInterval = 5 * time.Second

// HandleAccepted serves MethodAccepted.
func (s *Supervisor) HandleAccepted(_ context.Context, _ string, name []byte) ([]byte, error) {
	for _, m := range s.all() {
		if at := m.trunk.Accepted(); m.info.Name == string(name) && !at.IsZero() {
			return []byte(time.Since(at).String()), nil
		}
	}
	return nil, nil
}

// watchRefusals reports whether the trunk is up but refuses every outgoing call, until ctx
// ends. The line stays in service, so that the retries of the waiting faxes test the trunk.
func (m *member) watchRefusals(ctx context.Context) {
	for pause.For(ctx, refusalInterval) == nil {
		if m.trunk.Refusal() != "" {
			m.pollAccepted(ctx)
		}
		response := m.trunk.Refusal()
		if m.trunk.Err() != nil { // a line that is down has its own alarm
			response = ""
		}
		m.SetRefusal(m.line, response)
	}
}

// pollAccepted passes the trunk the times at which it last accepted calls of other nodes.
func (m *member) pollAccepted(ctx context.Context) {
	t, _ := m.record() // round logs the error
	for _, l := range t.Lines {
		if l.Node == m.Node {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, askTimeout)
		response, _ := m.Cluster.Call(asking, l.Node, MethodAccepted, []byte(t.Name))
		cancel()
		if age, err := time.ParseDuration(string(response)); err == nil {
			m.trunk.SetAccepted(time.Now().Add(-age))
		}
	}
}
