package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/members"
)

// CutOff returns advice for a node without quorum, based on why each other member is
// unreachable. It suggests only steps that work without a quorum.
func (r Report) CutOff(dataDir string, whyUnreachable func(node string) link.Hindrance) (warnings []string) {
	warn := func(format string, args ...any) { warnings = append(warnings, fmt.Sprintf(format, args...)) }
	warn("node %s is cut off from the majority of the voters (no quorum): "+
		"it goes on alone and accepts, sends and receives faxes, "+
		"but refuses changes that need a quorum, such as account changes. "+
		"Its work is merged automatically when the network is back",
		r.Node)
	var silent, refusing, mismatched []string
	for _, m := range r.Members {
		if m.Name == r.Node || m.Answered {
			continue
		}
		h := whyUnreachable(m.Name)
		at := fmt.Sprintf("%s at %s", m.Name, m.PeerAddr)
		switch h.What {
		case link.BadAddress, link.NoTCP: // each has its own warning
		case link.Refusal:
			refusing = append(refusing, at)
		case link.Stranger:
			mismatched = append(mismatched, fmt.Sprintf("%s (%s)", at, h.Why))
		case link.Silence:
			silent = append(silent, fmt.Sprintf("%s (%s)", at, h.Why))
		default:
			silent = append(silent, at)
		}
	}
	rejoin := fmt.Sprintf("stop this node and join it again, which hands over the faxes that only it has: "+
		"faxmeshd join --fresh --data %s --name %s --token TOKEN HOST:PORT. "+
		"Create the token on a node that has a quorum: faxmesh admin token",
		dataDir, r.Node)
	if len(refusing) > 0 {
		warn("these nodes respond but no longer accept %s as a member: %s. This node was removed while it was unreachable; %s", r.Node, strings.Join(refusing, ", "), rejoin)
	}
	if len(mismatched) > 0 {
		warn("node %s found unexpected nodes at the addresses of its peers: %s. If these machines have rejoined since %s last reached them, %s", r.Node, strings.Join(mismatched, ", "), r.Node, rejoin)
	}
	if len(silent) > 0 {
		warn("no answer from %s: check that they are running, that the network or VPN to them is up, "+
			"and that firewalls allow TCP and UDP on these ports in both directions. "+
			"If their addresses have changed: faxmeshd locate --data %s NEW-ADDRESS...",
			strings.Join(silent, ", "), dataDir)
	}
	if len(silent) > 0 && len(refusing)+len(mismatched) == 0 {
		warn("if several nodes were stopped, start them all: the last one may have the only vote")
		warn("only if the other nodes are permanently lost, for example in a fire: "+
			"stop this node and run faxmeshd recover --data %s, "+
			"which shows its state and how to continue with this node alone",
			dataDir)
	}
	return warnings
}

// NoTCP returns a warning for each member that responds over UDP only.
func (r Report) NoTCP(whyUnreachable func(node string) link.Hindrance) (warnings []string) {
	for _, m := range r.Members {
		if !m.Answered && whyUnreachable(m.Name).What == link.NoTCP {
			warnings = append(warnings, fmt.Sprintf("TCP is blocked between node %s and %s at %s, which is running and responds over UDP: "+
				"open TCP port %s in both directions in the firewalls between them",
				r.Node, m.Name, m.PeerAddr, portOf(m.PeerAddr)))
		}
	}
	return warnings
}

// CheckPort adds a warning if members that respond report that they cannot reach this node.
func (r *Report) CheckPort(isBarred func(node string) bool) {
	var addr string
	var barred []string
	for _, m := range r.Members {
		if m.Name == r.Node {
			addr = m.PeerAddr
		} else if m.Answered && isBarred(m.Name) {
			barred = append(barred, m.Name)
		}
	}
	if len(barred) > 0 {
		r.warn(fax.AlarmNode, r.Node, "", fmt.Sprintf("node %s reaches %s, but cannot be reached from there at %s: "+
			"check that the firewalls allow new connections to TCP port %s", r.Node, strings.Join(barred, ", "), addr, portOf(addr)))
	}
}

// CheckLinks adds a warning for each fault that has lasted long enough for one of the active alarms.
func (r *Report) CheckLinks(faults []members.LinkFault, active []fax.Alarm) {
	for _, f := range faults {
		for _, a := range active {
			if a.AlarmSource == (fax.AlarmSource{Kind: fax.AlarmNode, Node: f.Node, Subject: members.LinkSubject}) {
				r.warn(a.Kind, a.Node, a.Subject, a.Text)
			}
		}
	}
}

// DeadLines returns the warnings of Report.CheckLines.
func DeadLines(lines []fax.LineState, now time.Time) []string {
	r := Report{Lines: lines}
	r.CheckLines(now)
	return r.Warnings
}

// CheckLines adds a warning with advice for each line that is down, unless it is drained.
func (r *Report) CheckLines(now time.Time) {
	for _, l := range fax.MergeChannels(r.Lines) {
		if advice := l.Advice(fax.WallClock(now)); advice != "" && !l.Drained() {
			r.warn(fax.AlarmLine, l.Node, l.Name, fmt.Sprintf("line %s of node %s is down: %s", l.Name, l.Node, advice))
		}
	}
}
