// Package report describes the cluster's status as one node sees it, with warnings for the
// administrator.
package report

import (
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Method is the RPC that returns a Report to a process with access to the node's directory.
const Method = "report"

// Report is one node's view of its cluster, for users and scripts. Its JSON names are
// stable.
type Report struct {
	Node        string              `json:"node"`
	Cluster     string              `json:"cluster"`
	At          fax.Millis          `json:"at"`
	Leader      string              `json:"leader"` // "" if unknown
	Island      bool                `json:"island"` // this node has no quorum
	Warnings    []string            `json:"warnings"`
	Members     []Member            `json:"members"`
	Lines       []fax.LineState     `json:"lines"`
	Jobs        ledger.Tally        `json:"jobs"`
	DiskFree    uint64              `json:"disk_free"` // bytes, on the disk of the data directory
	DiskSize    uint64              `json:"disk_size"` // 0 if unknown on this system
	Log         int64               `json:"log"`       // size of the Raft log file in bytes
	Certificate fax.Millis          `json:"certificate_until"`
	Keys        keys.RotateProgress `json:"keys"`
	// AtOneSite counts the documents whose reachable copies are all at one site. It is 0 in a
	// cluster with one site.
	AtOneSite int `json:"documents_at_one_site"`
	// Sources holds, by warning, the alarm that reports the same fault once it has lasted.
	Sources map[string]fax.AlarmSource `json:"-"`
}

// warn adds a warning, unless text is "", with the source of its alarm. kind is "" if it has none.
func (r *Report) warn(kind fax.AlarmKind, node, subject, text string) {
	if r.Sources == nil {
		r.Sources = map[string]fax.AlarmSource{}
	}
	if text != "" {
		r.Warnings, r.Sources[text] = append(r.Warnings, text), fax.AlarmSource{Kind: kind, Node: node, Subject: subject}
	}
}

// Member is a member as the reporting node sees it.
type Member struct {
	Name       string       `json:"name"`
	Site       string       `json:"site,omitempty"`
	Branch     bool         `json:"branch,omitempty"` // its site is a branch
	Role       members.Role `json:"role"`
	State      string       `json:"state"` // "up", "away" or "leaving"
	Since      fax.Millis   `json:"since"` // when the reporting node last saw it come up or go down
	PeerAddr   string       `json:"peer_addr"`
	ClientAddr string       `json:"client_addr"`
	Answer
	Lines       int    `json:"lines"`       // lines it owns
	Calls       int    `json:"calls"`       // calls in progress
	Sessions    int    `json:"sessions"`    // current logins
	NoVote      bool   `json:"no_vote"`     // configured never to vote
	Fingerprint string `json:"fingerprint"` // of its key
	Blocked     bool   `json:"-"`           // it runs behind a closed TCP port, of which NoTCP warns
}

// Answer is a member's response to a status query: its ledger position and clock offset.
type Answer struct {
	Answered  bool               `json:"answered"`              // the member responded, so the other fields are valid
	RoundTrip float64            `json:"roundtrip"`             // milliseconds
	Index     uint64             `json:"index"`                 // last entry applied to its ledger
	Lag       uint64             `json:"lag"`                   // entries behind the most advanced member that responded
	Ledger    position.Agreement `json:"ledger"`                // compared with the reporting node's: "same", "differs", "" if not comparable now
	Chain     string             `json:"chain"`                 // hex SHA-256 hash chain of its entries
	Clock     *float64           `json:"clock"`                 // milliseconds ahead of the reporting node's clock; null if unknown
	Version   string             `json:"version"`               // the member's release; "" if that release does not report it
	Owed      int                `json:"owed_copies,omitempty"` // documents that it has yet to copy to another node or site
}

const oneVoterWarning = "only one node is a voter: if it fails, the cluster loses its quorum; with three nodes any one may fail"

func awayWarning(node string) string {
	return fmt.Sprintf("node %s is away; if it will not return, remove it with faxmeshd remove %s. "+
		"Faxes that it accepted without a quorum are passed to the cluster if its machine joins again. "+
		"If it is running at a new address: faxmeshd locate NEW-ADDRESS",
		node, node)
}

// Advice returns warnings about problems that need an administrator's attention.
func (r Report) Advice() (warnings []string) {
	warn := func(format string, args ...any) { warnings = append(warnings, fmt.Sprintf(format, args...)) }
	if r.Log >= consensus.LongLog {
		warn("the Raft log of node %s has grown to %d MiB: restart the node to compact it, and check which node is lagging", r.Node, r.Log>>20)
	}
	var away, differ []string
	voters, up := 0, 0
	for _, m := range r.Members {
		if m.State == "away" && !m.Blocked {
			away = append(away, m.Name)
		}
		if m.Ledger == position.Differs {
			differ = append(differ, m.Name)
		}
		if m.votes() {
			voters++
			if m.State != "away" {
				up++
			}
		}
	}
	for _, name := range away {
		if !r.Island { // removal needs a quorum
			warnings = append(warnings, awayWarning(name))
		}
	}
	for _, name := range differ {
		warn("the ledger of %s differs from that of %s: one of the two machines is failing, or they apply a change differently; see faxmesh admin alarm list", name, r.Node)
	}
	switch {
	case voters == 1 && r.hasBranches() && r.mainServers() < 3: // BranchWarnings gives the reason
	case voters == 1 && r.mainServers() >= 3 && len(away) > 0:
		warn("only one node is a voter: if it fails, the cluster loses its quorum; start the nodes that are away")
	case len(r.Members) > 1 && voters == 1:
		warn(oneVoterWarning)
	case !r.Island && voters > 1 && up <= voters/2+1 && up < voters:
		warn("%d of %d voters are up: losing one more loses the quorum", up, voters)
	}
	return slices.Concat(warnings, r.BranchWarnings(), r.siteWarnings())
}

// NoUDP returns a warning for each node that the node self cannot reach over UDP. addrs maps
// those nodes to their addresses.
func NoUDP(self string, addrs map[string]string) (warnings []string) {
	for _, node := range slices.Sorted(maps.Keys(addrs)) {
		warnings = append(warnings, fmt.Sprintf("UDP is blocked between node %s and %s at %s: open UDP port %s in both directions in the firewalls between them; until then gossip uses TCP, which is slower",
			self, node, addrs[node], portOf(addrs[node])))
	}
	return warnings
}

func portOf(addr string) string {
	_, port, _ := net.SplitHostPort(addr) // the address is always valid
	return port
}

// Contacts records when each node last came up or went down. It is safe for concurrent use.
type Contacts struct {
	Opened time.Time // when this node started

	mu sync.Mutex
	at map[string]time.Time
}

// Changed records that a node has come up or gone down.
func (c *Contacts) Changed(node string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.at == nil {
		c.at = map[string]time.Time{}
	}
	c.at[node] = time.Now()
}

// Since returns when node last came up or went down, or else when this node started.
func (c *Contacts) Since(node string) fax.Millis {
	c.mu.Lock()
	defer c.mu.Unlock()
	if at, ok := c.at[node]; ok {
		return fax.At(at)
	}
	return fax.At(c.Opened)
}

// NoLine returns a warning for each node that the node self reaches only through a relay.
// detours maps those nodes to their relays.
func NoLine(self string, detours map[string]string) (warnings []string) {
	over := map[string][]string{}
	for _, node := range slices.Sorted(maps.Keys(detours)) {
		over[detours[node]] = append(over[detours[node]], node)
	}
	for _, third := range slices.Sorted(maps.Keys(over)) {
		warnings = append(warnings, fmt.Sprintf("node %s cannot reach %s directly and relays through %s, which is slower; check the network between them",
			self, strings.Join(over[third], ", "), third))
	}
	return warnings
}

// Of returns a member's entry in the cluster status report. changedAt is when the member last
// came up or went down.
func Of(m members.Status, counts presence.Count, changedAt fax.Millis) Member {
	r := Member{Name: m.Name, Site: m.Site, Branch: m.Branch, Role: m.Role(), State: "away", Since: changedAt, NoVote: m.NoVote,
		PeerAddr: m.PeerAddr, ClientAddr: m.ClientAddr, Fingerprint: m.Fingerprint,
		Lines: counts.Lines, Calls: counts.Calls, Sessions: counts.Sessions}
	switch {
	case m.Leaving:
		r.State = "leaving"
	case m.Alive:
		r.State = "up"
	}
	return r
}

// Told converts a member's log position to its status report fields. The member's lag is
// measured from highestIndex, the highest log index of any member.
func Told(p position.Position, highestIndex uint64) Answer {
	a := Answer{Answered: true, Version: p.Version, Owed: p.Health.Owed, Index: p.Index, Chain: p.Chain, Lag: highestIndex - p.Index, RoundTrip: float64(p.Took.Microseconds()) / 1000}
	if p.Clock > 0 {
		ahead := float64(p.Ahead.Milliseconds())
		a.Clock = &ahead
	}
	return a
}
