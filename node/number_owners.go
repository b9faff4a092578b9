package node

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/routing"
)

// shareNumbers lets the trunk of l look up called numbers in this node's copy of the ledger.
func (p *parts) shareNumbers(l Line) {
	if t, ok := l.Trunk.(linekind.NumberFinder); ok {
		t.SetListed(func(number string) bool {
			rules, err := p.ruleCache.Get(p.cluster.Ledger())
			return err == nil && rules.Lists(routing.Call{Called: number, Line: l.Number, Site: p.config().Place})
		})
	}
}

// hasOwner reports whether a canonical number is a person's or a department's.
func (p *parts) hasOwner(number string) bool {
	d, _ := p.internal.directory() // a submission fails anyway if the ledger is unreadable
	return d != nil && d.HasOwner(number)
}

// callerID returns the number that a call for j shows on a channel, or "" for the line's own.
// Carriers refuse foreign numbers, so a trunk shows only an owner's number from its own block.
func (p *parts) callerID(channel string, j *fax.Job) string {
	name, _ := fax.SplitChannel(channel)
	l, _ := p.table.Load().line(name)
	if j.CallerID != "" || l.Trunk == nil || l.Trunk.Info().FixedCallerID {
		return j.CallerID
	}
	d, _ := p.internal.directory() // after an error, the line's number will do
	if d == nil {
		return ""
	}
	line := match.Announced(p.config().Place, l.Number)
	return line.Spell(d.CallerID(j, func(number string) bool { return match.Blocks(l.Trunk.Info().Blocks).Covers(number, line) }))
}
