package trunks

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// Refused addresses are stored beside the trunk's lessons, so that every node can show them, but they
// change no call. The subject is "ADDRESS NODE", and the value is the called number.
const (
	topicRefused  = "refused"
	refusedMemory = 6 * 24 * time.Hour // half of it outlasts a weekend
	maxRefused    = 16                 // for each node; limits the ledger entries that strangers can cause
)

var (
	refusedCalls = fax.DeclareMessage("trunk-refused-address",
		"server %s has ignored calls to %s from the unknown address %s; if it is your carrier's, allow it under Lines, or add it to %s")
	clearText = fax.DeclareMessage("trunk-clear-text",
		"line %s of node %s has fallen back from TLS to unencrypted SIP; test the trunk under Lines for the cause, or set TRANSPORT")
)

// Guarded is a trunk that takes calls only from known addresses, and may use TLS. See sip.Trunk.
type Guarded interface {
	Strangers() []sip.Stranger
	Trusts(netip.Addr) bool
	Downgrade() error
	AllowDowngrade(bool)
}

// allowDowngrade lets a trunk fall back from TLS to clear text if it dates from release 0.9, and so may depend on that.
func (s *Set) allowDowngrade(trunk string, t Guarded) {
	if older, err := s.Cluster.Ledger().IsOlderTrunk(trunk); err == nil { // the supervisor logs that the ledger is unreadable
		t.AllowDowngrade(older)
	}
}

// noteRefused adds the addresses that a node's trunk has just refused to cache, and removes those that
// it accepts by now.
func noteRefused(t Guarded, node string, cache *lessons.Cache) {
	listed := map[netip.Addr]string{}
	for subject, number := range cache.Recall(topicRefused) {
		text, here := strings.CutSuffix(subject, " "+node)
		addr, _ := netip.ParseAddr(text)
		if here && t.Trusts(addr) {
			cache.Learn(topicRefused, subject, "", 0)
		} else if here {
			listed[addr] = number
		}
	}
	for _, s := range t.Strangers() {
		if time.Since(s.Last) < time.Minute && (listed[s.Addr] != "" || len(listed) < maxRefused) {
			listed[s.Addr] = cmp.Or(listed[s.Addr], s.Called)
			cache.Learn(topicRefused, fmt.Sprint(s.Addr, " ", node), listed[s.Addr], refusedMemory)
		}
	}
}

// Refused lists the unknown addresses that have called a trunk's numbers at the present members.
func (s *Set) Refused(trunk string) (all []trunkstate.Refused) {
	stored, _ := s.Cluster.Ledger().LessonsOf(trunk) // the supervisor logs that the ledger is unreadable
	for _, l := range stored {
		if l.Topic != topicRefused || !l.InForce(fax.At(time.Now())) {
			continue
		}
		address, node, _ := strings.Cut(l.Subject, " ")
		if node == s.Cluster.Name() || slices.Contains(s.Cluster.OtherNodes(), node) {
			all = append(all, trunkstate.Refused{Node: node, Address: address, Number: l.Value, At: l.At})
		}
	}
	slices.SortFunc(all, func(a, b trunkstate.Refused) int { return strings.Compare(a.Address+" "+a.Node, b.Address+" "+b.Node) })
	return all
}

func describeRefused(r trunkstate.Refused, line string) string {
	return refusedCalls.With(r.Node, r.Number, r.Address, strings.ToUpper(line)+".ALLOW").String()
}

// checkRefused returns a warning for each address that the trunk of a line has refused.
func (s *Set) checkRefused(line string) (checks []linekind.Check) {
	trunk := s.state(line).trunk
	if trunk == nil {
		return nil
	}
	for _, r := range s.Refused(trunk.Info().Name) {
		checks = append(checks, linekind.Check{
			Topic:    "incoming calls",
			OK:       true,
			Warning:  true,
			Text:     describeRefused(r, line),
			Settings: []string{"ALLOW"},
		})
	}
	return checks
}

func refusedSubject(line string) string   { return calls.IncomingPrefix + line + "/address" }
func clearTextSubject(line string) string { return line + "/encryption" }

// watchGuard raises the alarms for refused addresses and for the loss of TLS.
func (s *Set) watchGuard(line, trunk string, t Guarded) {
	self := s.Cluster.Name()
	s.Conditions.Watch(fax.AlarmLine, refusedSubject(line), func() string {
		for _, r := range s.Refused(trunk) {
			if r.Node == self {
				return describeRefused(r, line)
			}
		}
		return ""
	})
	s.Conditions.Watch(fax.AlarmGateway, clearTextSubject(line), func() string {
		if t.Downgrade() == nil {
			return ""
		}
		return clearText.With(line, self).String()
	})
}

func (s *Set) unwatchGuard(line string) {
	s.Conditions.Clear(fax.AlarmLine, refusedSubject(line))
	s.Conditions.Clear(fax.AlarmGateway, clearTextSubject(line))
}
