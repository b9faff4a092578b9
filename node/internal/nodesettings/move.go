package nodesettings

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
)

// Movable returns the sections in which a machine sets keys that belong in the cluster, each with
// the effective values of all such keys. read returns the secret or certificates in a named file.
func Movable(v *settings.Values, read func(name string) (string, error)) (sections []settings.Layer, err error) {
	for _, s := range v.All() {
		_, k, _ := Lookup(s.Name())
		_, invalid := canonical(k, s.Value)
		switch {
		case !k.Shared, isLine(s.Section) && v.Text(s.Section, "TYPE") != sipline.Kind.Type:
			continue
		case k.Name == "ADVERTISE", k.Name == "ACME", k.Name == "DIALPREFIX" && invalid != nil: // one machine's address, or a PIN
			continue
		case k.FileKey != "":
			var file string
			if s.Value, file = v.Secret(s.Section, s.Key); v.Text(s.Section, k.FileKey) != "" {
				s.Origin, s.Stored = v.Origin(s.Section, k.FileKey), false
			}
			if file != "" {
				if s.Value, err = read(file); err != nil {
					return nil, fmt.Errorf("[%s] %s: %w", s.Section, k.FileKey, err)
				}
			}
		}
		if last := len(sections) - 1; last >= 0 && sections[last][0].Section == s.Section {
			sections[last] = append(sections[last], s)
		} else {
			sections = append(sections, settings.Layer{s})
		}
	}
	return slices.DeleteFunc(sections, func(section settings.Layer) bool { return !slices.ContainsFunc(section, settings.Setting.IsLocal) }), nil
}

// Place returns the edits after which this node inherits the result of Movable. Each section goes to
// the widest scope in which no node disagrees. The notes list the differences between the nodes.
func (s *Store) Place(ctx context.Context, sections []settings.Layer) (edits []fax.SettingEdit, notes []string, err error) {
	p, err := s.newPlan(s.cfg.Ledger)
	if err != nil {
		return nil, nil, err
	}
	m := mover{stored: p.before, machines: s.cfg.Machines(ctx)}
	m.others = slices.DeleteFunc(p.members, func(n fax.Node) bool { return n.Name == s.cfg.Scope.Node })
	for _, n := range m.others {
		if _, responds := m.machines[n.Name]; !responds {
			notes = append(notes, fmt.Sprintf("node %s does not respond, so it inherits nothing", n.Name))
		}
	}
	inherited, _ := p.before.inherit()
	for _, section := range sections {
		for _, n := range m.others {
			notes = append(notes, m.differences(n, section)...)
		}
		if !slices.ContainsFunc(section, func(given settings.Setting) bool { return !yields(inherited, given) }) {
			continue
		}
		scope := m.widest(section)
		for _, given := range section {
			if given.Key == "TYPE" || !given.IsLocal() && !given.Stored && yields(inherited, given) {
				continue
			}
			e := fax.SettingEdit{Name: given.Name(), Site: scope.Site, Node: scope.Node, Value: given.Value}
			if e.Name == "TELEPHONE.COUNTRY" && m.fits(fax.SettingScope{}, settings.Layer{given}) {
				e.Site, e.Node = "", ""
			}
			edits = append(edits, e)
		}
	}
	return edits, notes, nil
}

// yields reports whether layer, or else the default, has the value of s.
func yields(layer settings.Layer, s settings.Setting) bool {
	_, k, _ := Lookup(s.Name())
	value, set := valueIn(layer, s.Section, s.Key)
	if !set {
		value = k.Default
	}
	stored, err := canonical(k, s.Value)
	return s.Key == "TYPE" || value == s.Value || err == nil && value == stored
}

// mover chooses the scopes for one node's settings.
type mover struct {
	stored   Snapshot
	others   []fax.Node
	machines map[string]settings.Layer
}

func (m mover) widest(section settings.Layer) fax.SettingScope {
	site := fax.SettingScope{Site: m.stored.Scope.Site}
	ofOnePlace := section[0].Section == "TELEPHONE" || isLine(section[0].Section) // a later site must not inherit it
	switch {
	case !ofOnePlace && m.fits(fax.SettingScope{}, section):
		return fax.SettingScope{}
	case m.fits(site, section):
		return site
	}
	return fax.SettingScope{Node: m.stored.Scope.Node}
}

// fits reports whether the cluster or a site can hold a section without overruling anything.
func (m mover) fits(scope fax.SettingScope, section settings.Layer) bool {
	name := section[0].Section
	stored := func(v ledger.SettingValue) bool { return settingOf(v).Section == name }
	if slices.ContainsFunc(m.stored.Values, func(v ledger.SettingValue) bool {
		return stored(v) && (scope.Site == "" || v.Scope().Source() != fax.SourceCluster && m.stored.applies(v))
	}) {
		return false
	}
	for _, n := range m.others {
		if scope.Site != "" && !sameName(n.Site, scope.Site) {
			continue
		}
		theirs, responds := m.settingsOf(n)
		if slices.ContainsFunc(section, hasFileKey) && slices.ContainsFunc(theirs, func(s settings.Setting) bool { return s.Stored && s.Section == name }) {
			return false // the node relies on the stored section, which may differ only in a secret
		}
		hasOwn := slices.ContainsFunc(section, func(s settings.Setting) bool { return isSet(theirs, name, s.Key) })
		// A node without such settings inherits them, unless it would start to call or to back up.
		if inherits := !hasOwn && !isLine(name) && name != "BACKUP"; !responds || !inherits && len(m.differences(n, section)) > 0 {
			return false
		}
	}
	return true
}

func (m mover) settingsOf(n fax.Node) (all settings.Layer, responds bool) {
	local, responds := m.machines[n.Name]
	stored, _ := fit(layerOf(m.stored.at(fax.SettingScope{Site: n.Site, Node: n.Name}).narrowest()), local)
	return Schema.Redact(append(stored, local...)), responds
}

// differences describes the values of section that n does not share. Secrets and the contents of
// files do not leave their machine, and so are not compared.
func (m mover) differences(n fax.Node, section settings.Layer) (notes []string) {
	theirs, responds := m.settingsOf(n)
	for _, s := range section {
		if !responds || hasFileKey(s) || yields(theirs, s) {
			continue
		}
		there := "not set"
		if value, set := valueIn(theirs, s.Section, s.Key); set {
			there = fmt.Sprintf("%q", value)
		}
		notes = append(notes, fmt.Sprintf("%s is %q here, but %s on %s", s.Name(), s.Value, there, n.Name))
	}
	return notes
}

func hasFileKey(s settings.Setting) bool {
	_, k, _ := Lookup(s.Name())
	return k.FileKey != ""
}
