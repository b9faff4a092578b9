package nodesettings

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Owns reports whether a name has the form of a node setting, or is that of a section.
func (*Store) Owns(name string) bool {
	return strings.Contains(name, ".") || slices.ContainsFunc(Schema.Keys, func(k settings.Key) bool { return k.Shared && Schema.Has(name, k.Name) })
}

// plan is a change in the making.
type plan struct {
	before  Snapshot
	members []fax.Node
	current map[string]ledger.SettingValue // by Key; includes the settings of ledger.PutSetting and the policy
	wanted  map[string]ledger.SettingValue // by Key
	area    *ledger.SettingValue           // for shareArea, which depends on all other edits
}

func (s *Store) newPlan(l *ledger.Ledger) (p *plan, err error) {
	p = &plan{current: map[string]ledger.SettingValue{}, wanted: map[string]ledger.SettingValue{}}
	if p.before, err = s.read(l); err != nil {
		return nil, err
	}
	if p.members, err = l.Nodes(); err != nil {
		return nil, err
	}
	if self := p.before.Scope; self.Node != "" { // the ledger learns a new node's site only after its start
		i := slices.IndexFunc(p.members, func(n fax.Node) bool { return n.Name == self.Node })
		if i < 0 {
			i, p.members = len(p.members), append(p.members, fax.Node{Name: self.Node})
		}
		p.members[i].Site = self.Site
	}
	for _, v := range p.before.Values {
		p.current[v.Key()] = v
	}
	rules, err := l.Policy()
	if err != nil {
		return nil, err
	}
	for _, rule := range rules {
		v := ledger.PolicyValue(rule)
		p.current[v.Key()] = v
	}
	others, err := l.Settings()
	for _, other := range others {
		v := ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: other.Name, Value: other.Value}}
		p.current[v.Key()] = v
	}
	return p, err
}

// Plan validates edits against l and returns the change that makes them, which has no values if all
// are in place. The caller must have validated the edits that the store does not own.
func (s *Store) Plan(ctx context.Context, l *ledger.Ledger, edits []fax.SettingEdit) (none ledger.SettingsRevision, err error) {
	var machines map[string]settings.Layer
	if slices.ContainsFunc(edits, func(e fax.SettingEdit) bool { return s.Owns(e.Name) }) {
		machines = s.cfg.Machines(ctx)
	}
	p, err := s.newPlan(l)
	if err != nil {
		return none, err
	}
	for _, e := range edits {
		if !s.Owns(e.Name) {
			p.wanted[valueOf(e).Key()] = valueOf(e)
		} else if err := p.edit(e); err != nil {
			return none, fax.InField(strings.ToUpper(e.Name), err)
		}
	}
	for _, e := range edits {
		if name := strings.ToUpper(e.Name); e.Reset && isLine(name) && !strings.Contains(name, ".") {
			if err := p.followRemoval(name); err != nil {
				return none, err
			}
		}
	}
	if p.area != nil {
		if err := p.shareArea(*p.area, machines); err != nil {
			return none, fax.InField(areaCode, err)
		}
	}
	p.clearExpiries()
	p.sealSecrets()
	p.storePorts(machines)
	if err := p.checkSignOn(machines[p.before.Scope.Node]); err != nil {
		return none, fax.InField(oidcRequire, err)
	}
	return p.finish(machines)
}

// clearExpiries removes the expiry date of each secret that is replaced or removed, unless the change sets one.
func (p *plan) clearExpiries() {
	for _, old := range p.before.Values {
		v, edited := p.wanted[old.Key()]
		if was, _ := p.before.open(old); edited && old.Secret && was != v.Value { // an unreadable secret counts as replaced
			v.Name += settings.ExpirySuffix
			p.reset(v)
		}
	}
}

// sealSecrets encrypts the new secrets for the servers that their scopes have after the change.
func (p *plan) sealSecrets() {
	after := p.after()
	for key, v := range p.wanted {
		if section, k, _ := Lookup(v.Name); k.Secret && v.Value != "" {
			v.SentTo = servers(layerOf(after.at(locate(p.members, v.Scope())).narrowest()), section, k)
			p.wanted[key] = after.seal(v)
		}
	}
}

func valueOf(e fax.SettingEdit) ledger.SettingValue {
	v := ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: e.Name, Site: e.Site, Node: e.Node}, Unset: e.Reset}
	if !e.Reset {
		v.Value = e.Value
	}
	return v
}

// reset plans the removal of v, unless the same change sets it.
func (p *plan) reset(v ledger.SettingValue) {
	if _, set := p.wanted[v.Key()]; !set {
		p.wanted[v.Key()] = valueOf(fax.SettingEdit{Name: v.Name, Site: v.Site, Node: v.Node, Reset: true})
	}
}

// edit validates one edit on its own, and adds it to the plan.
func (p *plan) edit(e fax.SettingEdit) (err error) {
	e.Name, e.Site, e.Node = strings.ToUpper(e.Name), p.before.Sites.ID(strings.TrimSpace(e.Site)), strings.TrimSpace(e.Node)
	if err := checkScope(fax.SettingScope{Site: e.Site, Node: e.Node}); err != nil {
		return err
	}
	_, k, known := Lookup(e.Name)
	if e.Reset {
		for _, v := range p.before.Values {
			if (v.Name == e.Name || settingOf(v).Section == e.Name) && p.meant(v.Name, fax.SettingScope{Site: e.Site, Node: e.Node}).Key() == v.Key() {
				p.reset(v)
				known = true
			}
		}
		if known || !strings.Contains(e.Name, ".") {
			return nil
		}
	}
	if !known {
		return fax.Errorf(fax.NotFound, "there is no setting %.80q; see: faxmesh admin setting list --all", e.Name)
	}
	if k.SiteOnly {
		if err := p.checkSite(e); err != nil {
			return err
		}
	}
	if e.Value, err = canonical(k, e.Value); err != nil {
		return fax.Errorf(fax.Invalid, "%s %v", e.Name, err)
	}
	err = p.store(valueOf(e))
	if err != nil && e.Name == areaCode { // the cluster has several sites
		p.area = new(valueOf(e))
		return nil
	}
	return err
}

func checkScope(scope fax.SettingScope) error {
	switch {
	case scope.Site != "" && scope.Node != "":
		return fax.Errorf(fax.Invalid, "give a site or a node, not both")
	case scope.Node != "":
		return fax.CheckName("node", scope.Node)
	}
	k, _ := Schema.Key("NODE", "SITE")
	k.Shared = true
	if _, err := canonical(k, scope.Site); err != nil {
		return fax.Errorf(fax.Invalid, "SITE %v", err)
	}
	return nil
}

// locate adds the site to the scope of a member. A node that has yet to join has no site.
func locate(members []fax.Node, scope fax.SettingScope) fax.SettingScope {
	for _, m := range members {
		if sameName(m.Name, scope.Node) {
			return fax.SettingScope{Site: m.Site, Node: m.Name}
		}
	}
	return scope
}

// stored returns the current value for the name and scope of v.
func (p *plan) stored(v ledger.SettingValue) ledger.SettingValue {
	if old, found := p.current[v.Key()]; found {
		return old
	}
	return ledger.SettingValue{Unset: true}
}

// holds reports whether storing v would change nothing.
func (p *plan) holds(v ledger.SettingValue) bool {
	old := p.stored(v)
	was, errOld := p.before.open(old)
	is, errNew := p.before.open(v)
	return errOld == nil && errNew == nil && was == is && old.Unset == v.Unset && old.Locked == v.Locked && slices.Equal(old.SentTo, v.SentTo)
}

// after returns the settings as they would be after the change.
func (p *plan) after() Snapshot {
	return p.before.With(slices.Collect(maps.Values(p.wanted)))
}

// With returns the node settings as they would be after a change with the given values.
func (s Snapshot) With(changed []ledger.SettingValue) Snapshot {
	all := map[string]ledger.SettingValue{}
	for _, v := range slices.Concat(s.Values, changed) {
		all[v.Key()] = v
	}
	s.Values = nil
	for _, key := range slices.Sorted(maps.Keys(all)) {
		if v := all[key]; v.OfNodes() && !v.Unset {
			s.Values = append(s.Values, v)
		}
	}
	return s
}

// envelope is the part of ledger.MaxCommand that is reserved for the author and the proposer.
const envelope = 1 << 10

func (p *plan) revision() (r ledger.SettingsRevision) {
	r.Change.Basis = p.before.Version
	for _, key := range slices.Sorted(maps.Keys(p.wanted)) {
		if v := p.wanted[key]; !p.holds(v) {
			v.By, v.At = "", 0
			r.Change.Values, r.Before = append(r.Change.Values, v), append(r.Before, p.stored(v))
		}
	}
	return r
}

func (p *plan) finish(machines map[string]settings.Layer) (ledger.SettingsRevision, error) {
	r := p.revision()
	if encoded, err := ledger.Encode(r.Change); err != nil || len(encoded) > ledger.MaxCommand-envelope {
		return r, fax.Errorf(fax.TooLarge, "one change of settings holds at most %d KiB; make it in several parts", (ledger.MaxCommand-envelope)>>10)
	}
	if !slices.ContainsFunc(r.Change.Values, ledger.SettingValue.OfNodes) {
		return r, nil
	}
	if err := p.checkBranches(r.Change.Values); err != nil {
		return r, fax.InField(fax.BranchSetting, err)
	}
	return r, p.check(machines)
}

// check refuses a change that would add a fault in any scope, or with any machine's own settings.
// Each scope must be valid alone, because a node that joins has nothing else.
func (p *plan) check(machines map[string]settings.Layer) error {
	after, scopes := p.after(), []fax.SettingScope{{}}
	for _, v := range after.Values {
		scopes = append(scopes, v.Scope())
	}
	for _, scope := range slices.Compact(scopes) {
		if err := p.checkAt(after, scope, nil); err != nil {
			return err
		}
	}
	for _, node := range slices.Sorted(maps.Keys(machines)) {
		if err := p.checkAt(after, fax.SettingScope{Node: node}, machines[node]); err != nil {
			return err
		}
	}
	return nil
}

func (p *plan) checkAt(after Snapshot, scope fax.SettingScope, local settings.Layer) error {
	faults := func(s Snapshot) []*settings.Fault {
		s = s.at(locate(p.members, scope))
		r, err := s.Resolve(local)
		if f, ok := errors.AsType[*settings.Fault](err); ok {
			return append(r.misfits, f)
		} else if err != nil {
			return r.misfits
		}
		return append(r.misfits, s.ambiguousNumbers(r.Values)...)
	}
	for _, f := range faults(after) {
		if !slices.ContainsFunc(faults(p.before), func(old *settings.Fault) bool { return old.Text == f.Text }) {
			return refusal(f, after.named(scope))
		}
	}
	return nil
}
