package nodesettings

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// automatic is the author of the changes of PlanConfine.
const automatic = "(automatic)"

// scopeOf returns the cluster, the site of n, or n itself. Only the cluster or the node can stand for
// a site without a name.
func (p *plan) scopeOf(n fax.Node, extent settings.Scope) fax.SettingScope {
	switch {
	case extent == settings.OfCluster:
		return fax.SettingScope{}
	case extent == settings.OfSite && (n.Site != "" || p.oneSite()):
		return fax.SettingScope{Site: n.Site}
	}
	return fax.SettingScope{Node: n.Name}
}

// partOf returns a copy of v in the scope that scopeOf returns.
func (p *plan) partOf(v ledger.SettingValue, n fax.Node, extent settings.Scope) ledger.SettingValue {
	scope := p.scopeOf(n, extent)
	v.Site, v.Node = scope.Site, scope.Node
	return v
}

func (p *plan) oneSite() bool {
	return !slices.ContainsFunc(p.members, func(n fax.Node) bool { return !sameName(n.Site, p.members[0].Site) })
}

// split returns v if its key allows its scope. Otherwise it returns a copy for each site or node in that scope.
func (p *plan) split(v ledger.SettingValue) (parts []ledger.SettingValue) {
	_, k, _ := Lookup(v.Name)
	for _, n := range p.members {
		if !k.Shared || k.Widens || v.Node != "" || v.Site != "" && k.Scope >= settings.OfSite || !p.before.of(n).applies(v) {
			continue
		}
		if part := p.partOf(v, n, k.Scope); !slices.ContainsFunc(parts, sameKey(part)) {
			parts = append(parts, part)
		}
	}
	if parts == nil {
		return []ledger.SettingValue{v}
	}
	return parts
}

func sameKey(v ledger.SettingValue) func(ledger.SettingValue) bool {
	return func(other ledger.SettingValue) bool { return other.Key() == v.Key() }
}

// meant returns the stored value to which a name refers in a scope: its own, or that of its only place.
func (p *plan) meant(name string, scope fax.SettingScope) ledger.SettingValue {
	v := valueOf(fax.SettingEdit{Name: name, Site: scope.Site, Node: scope.Node})
	if parts := p.split(v); len(parts) == 1 && p.stored(v).Unset {
		v = parts[0]
	}
	return p.stored(v)
}

// store plans v for no more than its key allows. If several places are in the scope of v, it only
// accepts a repetition: each place has a value already, and some have that of v.
func (p *plan) store(v ledger.SettingValue) error {
	parts := p.split(v)
	if len(parts) > 1 {
		incomplete := slices.ContainsFunc(parts, func(part ledger.SettingValue) bool { return p.stored(part).Unset })
		if parts = slices.DeleteFunc(parts, func(part ledger.SettingValue) bool { return !p.holds(part) }); incomplete || len(parts) == 0 {
			return severalPlaces(v.Name)
		}
	}
	for _, part := range parts {
		p.wanted[part.Key()] = part
	}
	for _, old := range p.before.Values { // confine gives a node its own value only while its site has no name
		if v.Site != "" && old.Name == v.Name && old.By == automatic && old.Node != "" && sameName(locate(p.members, old.Scope()).Site, v.Site) {
			p.reset(old)
		}
	}
	return nil
}

func severalPlaces(name string) error {
	return fax.Errorf(fax.Invalid, "%s describes one place, but the cluster has several; choose a site or a server (--site, --node)", name)
}

// confine replaces each value that is stored for more than its key allows, by release 0.5 or before
// the cluster had a named site. The only site keeps it. Among several, an area code stays with those
// that have published it as theirs, so that a site that joins later never gets it.
func (p *plan) confine() {
	for _, v := range p.before.Values {
		parts := p.split(v)
		if slices.ContainsFunc(parts, sameKey(v)) {
			continue
		}
		p.reset(v)
		for _, part := range parts {
			uses := func(n fax.Node) bool { return p.before.of(n).applies(part) && n.Location.Area == v.Value }
			if p.stored(part).Unset && (len(parts) == 1 || slices.ContainsFunc(p.members, uses)) {
				p.wanted[part.Key()] = part
			}
		}
	}
}

// PlanConfine returns the change after which the ledger holds what Snapshot returns.
// It usually has no values.
func (s *Store) PlanConfine() (c ledger.ChangeSettings, err error) {
	p, err := s.newPlan(s.cfg.Ledger)
	if err == nil {
		p.confine()
		c = p.revision().Change
		c.By, c.Node, c.At = automatic, s.cfg.Scope.Node, fax.At(time.Now())
	}
	return c, err
}
