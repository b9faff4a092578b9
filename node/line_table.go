package node

import (
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/desk/access"
)

// lineTable describes this node's open lines. It is immutable.
type lineTable struct {
	lines, channels []Line

	// By channel name. A removed trunk stays listed, because its faxes may still be in the spool.
	numbers       map[string]string
	blocks        map[string][]string
	prefixes      map[string]string
	international map[string]string
}

// setLines replaces the line table. Calls must not be concurrent.
func (p *parts) setLines(lines, channels []Line) {
	t := &lineTable{lines: lines, channels: channels,
		numbers: map[string]string{}, blocks: map[string][]string{}, prefixes: map[string]string{}, international: map[string]string{}}
	if old := p.table.Load(); old != nil {
		t.numbers, t.blocks, t.prefixes, t.international = maps.Clone(old.numbers), maps.Clone(old.blocks), maps.Clone(old.prefixes), maps.Clone(old.international)
	}
	for _, l := range channels {
		t.numbers[l.Name], t.prefixes[l.Name] = l.Number, l.Prefix
		if l.Trunk != nil {
			t.blocks[l.Name], t.international[l.Name] = l.Trunk.Info().Blocks, l.Trunk.Info().International
		}
	}
	for _, l := range lines {
		p.shareNumbers(l)
	}
	p.table.Store(t)
}

// line returns the open line with the given name.
func (t *lineTable) line(name string) (Line, bool) {
	if i := slices.IndexFunc(t.lines, func(l Line) bool { return l.Name == name }); i >= 0 {
		return t.lines[i], true
	}
	return Line{}, false
}

// telephone returns the dialling rules in force.
func (p *parts) telephone() *telephone {
	cfg, table := p.config(), p.table.Load()
	return &telephone{place: cfg.Place, site: cfg.Cluster.Site, prefixes: table.prefixes, international: table.international,
		blocked: p.blockedNumbers, reachable: p.canReach, sharesTrunk: p.sharesTrunk, members: p.cluster.Members, marked: p.cluster.Ledger().MarkedNumber}
}

// sharesTrunk reports whether the cluster has a trunk for all sites.
func (p *parts) sharesTrunk() bool {
	rules, _ := p.ruleCache.Get(p.cluster.Ledger()) // a submission fails anyway if the ledger is unreadable
	return len(rules.SharedTrunks) > 0
}

func (p *parts) dialString(line string, j *fax.Job) (string, error) {
	return p.telephone().dialString(line, j)
}

func (p *parts) numbersOf(origin fax.Node) access.Numbers { return p.telephone().of(origin) }

// localNumbers implements access.Numbers with the location in force.
type localNumbers struct{ *parts }

func (n localNumbers) Read(typed string) (string, error)    { return n.telephone().Read(typed) }
func (n localNumbers) SiteOf(canonical string) string       { return n.telephone().SiteOf(canonical) }
func (n localNumbers) Blocked(typed string) (string, error) { return n.telephone().Blocked(typed) }
func (n localNumbers) Home() []string                       { return n.telephone().Home() }
