package trunks

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/lines"
)

// member is one of this node's lines on a trunk.
type member struct {
	*Config
	line  string
	trunk linekind.Trunk
	info  linekind.TrunkInfo
	stop  func() // ends run, and waits for it

	split   atomic.Bool // another side of a partition may be registered
	splitAt time.Time   // when a node of the trunk was last unreachable

	active  bool // the line is not on standby
	standIn bool // it has registered without a quorum, and no holder has served since
	refused bool // the server has refused a call that this island made without registration
	watch   standby
	senior  string  // the node that this island relies on to register
	theirs  service // of the holder or of senior, as last polled
}

func (m *member) run(ctx context.Context) {
	for {
		m.round(ctx)
		wait := interval
		if m.service() == connecting {
			wait /= 10
		}
		if pause.For(ctx, wait) != nil {
			break
		}
	}
	m.SetDisplaced(m.line, false)
	if t, _ := m.record(); t.Holder == m.Node && m.shared(t) {
		m.trunk.SetStandby(true)
		_ = m.propose(context.WithoutCancel(ctx), ledger.HoldTrunk{Trunk: t.Name, From: m.Node}) // otherwise takeoverAfter applies
	}
}

// record returns the ledger's record of the trunk, which is zero if there is none.
func (m *member) record() (ledger.Trunk, error) {
	all, err := m.Cluster.Trunks()
	if i := slices.IndexFunc(all, func(t ledger.Trunk) bool { return t.Name == m.info.Name }); i >= 0 {
		return all[i], nil
	}
	return ledger.Trunk{}, err
}

func (m *member) shared(t ledger.Trunk) bool {
	return slices.ContainsFunc(t.Lines, func(l ledger.TrunkLine) bool { return l.Node != m.Node })
}

// displaced reports whether the trunk's error may only mean that another side of a partition has
// the registration. The line then keeps dialling, and no other node of this side tries to register.
func (m *member) displaced(err error) bool {
	return m.split.Load() && errors.Is(err, linekind.ErrUnregistered)
}

func (m *member) service() service {
	switch err := m.trunk.Err(); {
	case !m.InService(m.line):
		return resting
	case errors.Is(err, linekind.ErrConnecting):
		return connecting
	case err != nil && !m.displaced(err):
		return faulty
	}
	return serving
}

func (m *member) round(ctx context.Context) {
	t, err := m.record()
	if err != nil {
		m.Log.Warn("cannot read the SIP trunks from the ledger; will retry", "line", m.line, "err", err)
		return
	}
	_, alone := m.Cluster.Alone()
	alive := m.Cluster.Alive()
	if slices.ContainsFunc(t.Lines, func(l ledger.TrunkLine) bool { return l.Node != m.Node && (alone || !slices.Contains(alive, l.Node)) }) {
		m.splitAt = time.Now()
	}
	m.split.Store(time.Since(m.splitAt) < mergeTime)
	holds := m.holds
	if alone {
		holds = m.holdsAlone
	}
	if active := !m.info.Registers || holds(ctx, t); active != m.active && ctx.Err() == nil {
		m.active = active
		m.trunk.SetStandby(!active)
		if m.info.Registers && m.shared(t) {
			m.Log.Info("the registration of a shared SIP trunk has moved to or from this node", "line", m.line, "here", active)
		}
	}
	overflow := modem.RefuseBusy
	if !m.InService(m.line) || m.shared(t) && !m.info.Registers {
		overflow = modem.RefuseUnavailable
	}
	m.trunk.SetOverflow(overflow)
	m.publish(alone)
}

func (m *member) publish(alone bool) {
	// No other node can send an island's faxes, so it dials even while another one registers.
	dials := m.active || alone && m.theirs == serving
	state, err := lines.TrunkState{Standby: !dials}, m.trunk.Err()
	switch {
	case err == nil, m.displaced(err):
	case errors.Is(err, linekind.ErrConnecting):
		state.Fault = lines.FaultConnecting
	case m.active, m.theirs == serving: // a fault that the holder has too is reported by the holder alone
		state.Fault = err.Error()
	}
	m.SetState(m.line, state)
	m.SetDisplaced(m.line, m.active && m.displaced(err))
}

// holds reports whether this node, which has a quorum, registers trunk t. It takes the trunk over
// as needed.
func (m *member) holds(ctx context.Context, t ledger.Trunk) bool {
	own := m.service()
	m.refused = false
	if t.Holder == m.Node {
		m.standIn, m.watch = false, standby{failed: own == faulty || own == connecting && m.watch.failed}
		return m.active || !m.shared(t) || m.confirm(ctx)
	}
	m.senior, m.theirs = "", silent
	if slices.Contains(m.Cluster.Alive(), t.Holder) { // a half-connected holder may respond, but dials only its own faxes
		m.senior, m.theirs = m.poll(ctx, t.Holder)
	}
	if now := time.Now(); m.watch.takesOver(now, t.Holder, m.theirs, own) &&
		m.propose(ctx, ledger.HoldTrunk{Trunk: m.info.Name, From: t.Holder, To: m.Node, At: fax.At(now)}) == nil {
		return true
	}
	m.standIn = m.standIn && own == serving && m.theirs != serving
	return m.standIn
}

// holdsAlone reports whether this node, which has no quorum, registers trunk t.
func (m *member) holdsAlone(ctx context.Context, t ledger.Trunk) bool {
	if !m.shared(t) {
		return true
	}
	ahead := seniors(t, m.Node)
	if m.theirs = silent; slices.Contains(ahead, m.senior) {
		_, m.theirs = m.poll(ctx, m.senior)
	}
	if m.theirs != serving {
		m.senior, m.theirs = m.poll(ctx, ahead...)
	}
	m.refused = m.refused || !m.active && m.Refused(m.line)
	needed := m.watch.standsIn(time.Now(), m.theirs) || m.refused
	m.standIn = needed && m.InService(m.line) && !m.Cluster.Rejected()
	return m.standIn
}

// confirm reports whether a quorum names this node as the holder. The ledger of a node that has
// just started may be out of date.
func (m *member) confirm(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, rpc.Limit(m.Cluster, "", askTimeout))
	defer cancel()
	if m.Cluster.Fresh(ctx) != nil {
		return false
	}
	t, _ := m.record()
	return t.Holder == m.Node
}

// poll returns the one of nodes that is best able to take calls. It ignores the name "".
func (m *member) poll(ctx context.Context, nodes ...string) (string, service) {
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return node == "" })
	responses, _ := Method.All(ctx, m.Cluster, nodes, []byte(m.info.Name), askTimeout)
	for _, s := range []service{serving, connecting, faulty, resting} {
		if i := slices.IndexFunc(nodes, func(node string) bool { return service(responses[node]) == s }); i >= 0 {
			return nodes[i], s
		}
	}
	return "", silent
}
