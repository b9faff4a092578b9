// Package dialling decides what a telephone number means at this node: its canonical form, the digits
// that each line dials, whether it is blocked or the cluster's own, and the sender that a call shows.
//
// It applies the node's location and lines and the cluster's records to the rules of the packages
// numbering, dialplan and inside.
package dialling

import (
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// Config configures New. All fields are required.
type Config struct {
	Cluster  *cluster.Cluster
	Rules    *filing.RuleCache
	Settings func() Settings // returns those in force
}

// Settings describes the node's telephone connection.
type Settings struct {
	Place   numbering.Place // dialling location of the lines
	Site    string          // ID; "" if the cluster has one site
	Station string          // default station ID of the lines
	Header  *Header         // nil disables page headers
	Inside  bool            // deliver faxes to the cluster's own numbers without a call
}

// Service applies the dialling rules of one node. It implements access.Numbers and dispatch.Inside,
// and is safe for concurrent use.
type Service struct {
	Config
	table             atomic.Pointer[Table]
	own               directoryCache
	cachedDialConfig  atomic.Pointer[dialConfig]
	cachedLineNumbers atomic.Pointer[lineNumberSet]
}

// New returns a Service without lines; see SetLines.
func New(cfg Config) *Service {
	s := &Service{Config: cfg}
	s.SetLines(nil, nil)
	return s
}

// Read returns the canonical form of a number that was typed at this node's site.
func (s *Service) Read(typed string) (string, error) { return s.telephone().Read(typed) }

// SiteOf returns this node's site if a number can be dialled only from there, and otherwise "".
func (s *Service) SiteOf(canonical string) string { return s.telephone().SiteOf(canonical) }

// Blocked returns the form in which a number is stored in the block list.
func (s *Service) Blocked(typed string) (string, error) { return s.telephone().Blocked(typed) }

// Home returns the prefixes that local users omit.
func (s *Service) Home() []string { return s.telephone().Home() }

// Canonical returns the canonical form of a local line's number, or number itself if it is invalid.
func (s *Service) Canonical(number string) string { return s.telephone().canonicalLine(number) }

// DialString returns the digits that a channel dials for a job. Braces mark secret digits.
func (s *Service) DialString(channel string, j *fax.Job) (string, error) {
	return s.telephone().dialString(channel, j)
}

// NumbersOf returns a parser for the numbers that are typed at the location of origin.
func (s *Service) NumbersOf(origin fax.Node) access.Numbers { return s.telephone().of(origin) }

// At is like NumbersOf for a node's name, or "" for this node. If that node's location is not known,
// place is this node's, and only international numbers have a meaning.
func (s *Service) At(name string) (numbers access.Numbers, place numbering.Place, known bool) {
	numbers = s.telephone()
	if name != "" && name != s.Cluster.Name() {
		numbers = s.NumbersOf(s.Cluster.Ledger().Origin(name))
	}
	if there, known := numbers.(*telephone); known {
		return numbers, there.place, true
	}
	return numbers, s.Settings().Place, false
}

// telephone returns the dialling rules in force.
func (s *Service) telephone() *telephone {
	cfg, table := s.Settings(), s.Table()
	return &telephone{
		place:         cfg.Place,
		site:          cfg.Site,
		prefixes:      table.prefixes,
		international: table.international,
		blocked:       s.blockedNumbers,
		reachable:     s.canReach,
		sharesTrunk:   s.sharesTrunk,
		members:       s.Cluster.Members,
		marked:        s.Cluster.Ledger().MarkedNumber,
	}
}

// sharesTrunk reports whether the cluster has a trunk for all sites.
func (s *Service) sharesTrunk() bool {
	rules, _ := s.Rules.Get(s.Cluster.Ledger()) // a submission fails anyway if the ledger is unreadable
	return len(rules.SharedTrunks) > 0
}

// dialConfig caches the compiled dial plan and block list. It is rebuilt only when their
// source in the ledger changes.
type dialConfig struct {
	from    *ledger.Calling
	plan    *dialplan.Plan
	blocked []string
}

func (s *Service) dialConfig() (*dialConfig, error) {
	from, err := s.Cluster.Ledger().Calling()
	if err != nil {
		return nil, err
	}
	if last := s.cachedDialConfig.Load(); last != nil && last.from == from {
		return last, nil
	}
	sites, err := s.Cluster.Ledger().Sites()
	if err != nil {
		return nil, err
	}
	plan := dialplan.New(dialplan.Source{Rules: from.Plan, Older: from.Rules, Nodes: from.Nodes, Sites: sites})
	c := &dialConfig{from: from, plan: plan, blocked: make([]string, len(from.Blocked))}
	for i, b := range from.Blocked {
		c.blocked[i] = b.Number
	}
	s.cachedDialConfig.Store(c)
	return c, nil
}

// DialPlan returns the rules that choose the telephone line for an outgoing fax.
func (s *Service) DialPlan() (*dialplan.Plan, error) {
	c, err := s.dialConfig()
	if err != nil {
		return nil, err
	}
	return c.plan, nil
}

// canReach reports whether a fax can reach a number that the sender's site cannot dial:
// through another site, a dial plan rewrite or internal delivery. When in doubt it returns
// true, and the dialling node decides.
func (s *Service) canReach(number string) bool {
	c, err := s.dialConfig()
	if err != nil {
		return true
	}
	if path := c.plan.Path(number, ""); len(path.Numbers()) > 1 || path.Rest.Number != number {
		return true
	}
	nodes, err := s.Cluster.Ledger().Nodes()
	if err != nil {
		return true
	}
	for _, n := range nodes {
		place := numbering.Place(n.Location)
		if n.Name == s.Cluster.Name() {
			place = s.Settings().Place
		}
		if _, err := place.Dial(number, numbering.Line{}); err == nil {
			return true
		}
	}
	who, err := s.Recipients(fax.Job{To: number, Home: s.Cluster.Name()})
	return err != nil || who != ""
}

// blockedNumbers returns this node's copy of the block list, which also applies without
// quorum.
func (s *Service) blockedNumbers() ([]string, error) {
	c, err := s.dialConfig()
	if err != nil {
		return nil, err
	}
	return c.blocked, nil
}
