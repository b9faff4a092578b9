package lines

import (
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// TrunkState is the state that all channels of a SIP trunk share. In every state the channels
// answer the calls that reach them.
type TrunkState struct {
	Fault   string // cause and remedy while the trunk is down
	Standby bool   // another node dials on the trunk
}

// FaultConnecting is the TrunkState.Fault of a trunk whose server has neither responded nor
// timed out yet. It is not recorded as an Alarm.
const FaultConnecting = "connecting to the SIP server"

// trunk is the line to which several channels belong.
type trunk struct {
	channels  []*line
	downSince time.Time // zero unless an Alarm has reported the trunk as down
}

// add adds l to the set, and to its trunk if it has one.
func (s *lineSet) add(l *line) {
	if s.lines[l.Name] = l; !l.OnTrunk {
		return
	}
	name, _ := fax.SplitChannel(l.Name)
	if s.trunks[name] == nil {
		s.trunks[name] = new(trunk)
	}
	s.trunks[name].channels = append(s.trunks[name].channels, l)
	l.trunk.Fault = FaultConnecting
}

// statsKey returns the name under which the calls of l are counted. A trunk is counted as a
// whole.
func (l *line) statsKey() string {
	if name, _ := fax.SplitChannel(l.Name); l.OnTrunk {
		return name
	}
	return l.Name
}

// SetTrunk sets the state of all channels of the named line. A change between working and down
// is recorded as one Alarm. Calls for one line must not be concurrent.
func (s *Lines) SetTrunk(name string, state TrunkState) {
	t := s.set.Load().trunks[name]
	for _, l := range t.channels {
		l.mu.Lock()
		changed := l.trunk != state
		l.trunk = state
		l.mu.Unlock()
		if changed {
			signal(l.wake)
		}
	}
	switch now := time.Now(); {
	case state.Fault == FaultConnecting:
	case state.Fault != "" && t.downSince.IsZero():
		t.downSince = now
		s.cfg.Log.Error("the SIP trunk is out of service and is retried automatically", "line", name, "cause", state.Fault)
		s.raise(Alarm{At: fax.At(now), Line: name, Down: true, Cause: state.Fault})
	case state.Fault == "" && !t.downSince.IsZero():
		lasted := now.Sub(t.downSince).Round(time.Second)
		t.downSince = time.Time{}
		s.cfg.Log.Info("the SIP trunk is in service again", "line", name, "after", lasted)
		s.raise(Alarm{At: fax.At(now), Line: name, Cause: fmt.Sprintf("down for %v", lasted)})
	}
}

// InService reports whether the named multi-channel line (SIP trunk) accepts calls: it is not
// drained, and received pages can be stored. Its channels may all be busy.
func (s *Lines) InService(name string) bool {
	for _, l := range s.channels(name) {
		l.mu.Lock()
		ok := !l.drained && !l.stopping && !l.retired && !l.noSpace
		l.mu.Unlock()
		if ok {
			return true
		}
	}
	return false
}

func (l *line) trunkState() TrunkState {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.trunk
}

// trunkRefuses rejects the dial request d and returns true if the line's trunk is down or on
// standby. Such a request can arrive just after the state changes.
func (l *line) trunkRefuses(d dialRequest) bool {
	t := l.trunkState()
	t.Standby = t.Standby && d.out.Trial == nil
	switch {
	case t.Fault != "":
		d.report <- modem.Report{Status: status.TrunkUnavailable, Err: errors.New(t.Fault)}
	case t.Standby:
		d.report <- modem.Report{Status: status.TrunkUnavailable, Err: errors.New(fax.FaultStandby)}
	}
	return t != TrunkState{}
}

// refuseRing rejects the ringing call, if the modem can.
func (l *line) refuseRing(why modem.Refusal) {
	if r, ok := l.Modem.(modem.Refuser); ok {
		r.Refuse(why)
	}
}

// Republish passes the state of every line to Config.Publish again.
func (s *Lines) Republish() {
	for _, l := range s.lines() {
		l.publish()
	}
}
