package nodesettings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
)

// Movable returns the sections in which a machine sets keys that belong in the cluster, each with
// the effective values of all such keys. read returns the secret or certificates in a named file.
func Movable(v *settings.Values, read func(name string) (string, error)) (sections []settings.Layer, err error) {
	for _, s := range v.All() {
		_, k, _ := Lookup(s.Name())
		switch {
		case !k.Shared, isLine(s.Section) && v.Text(s.Section, "TYPE") != sipline.Kind.Type:
			continue
		case k.Name == "SIPPORT" && s.Origin != settings.DefaultOrigin: // chosen for this machine; the default must outrank a stored port
			continue
		case k.Name == "DIALPREFIX" && phone.HasSecret(phone.MarkPrefix(s.Value)): // a PIN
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

// PlanMove returns the change after which this node inherits the result of Movable, and every node
// has the same effective settings as before. Each section goes to the widest scope that allows this,
// and each key no further than its Scope. The notes list the differences between the nodes.
func (s *Store) PlanMove(ctx context.Context, sections []settings.Layer) (r ledger.SettingsRevision, notes []string, err error) {
	m := mover{machines: maps.Clone(s.cfg.Machines(ctx)), effective: map[string]*settings.Values{}}
	if m.plan, err = s.newPlan(s.cfg.Ledger); err != nil {
		return r, nil, err
	}
	m.self = fax.Node{Name: m.before.Scope.Node, Site: m.before.Scope.Site}
	moved := slices.Concat(sections...)
	local := slices.DeleteFunc(slices.Clone(moved), func(s settings.Setting) bool { return !s.IsLocal() })
	m.machines[m.self.Name] = append(without(m.machines[m.self.Name], moved), local...) // with the secrets themselves
	for _, n := range m.members {
		local, responds := m.machines[n.Name]
		resolved, err := m.before.of(n).Resolve(local)
		if !responds || err != nil {
			notes = append(notes, fmt.Sprintf("node %s does not respond, so it inherits nothing", n.Name))
			continue
		}
		m.effective[n.Name] = resolved.Values
		for _, given := range moved {
			if _, k, _ := Lookup(given.Name()); k.FileKey == "" && differs(resolved.Values, given) {
				theirs := Schema.Redact(settings.Layer{{Section: given.Section, Key: given.Key, Value: resolved.Values.Text(given.Section, given.Key)}})
				notes = append(notes, fmt.Sprintf("%s is %q here, but %q on %s", given.Name(), given.Value, theirs[0].Value, n.Name))
			}
		}
	}
	for _, section := range sections {
		if err := m.place(section); err != nil {
			return r, nil, err
		}
	}
	r, err = m.finish(m.machines)
	r.Change.Moved = true
	return r, notes, err
}

// mover chooses the scopes for one node's settings.
type mover struct {
	*plan
	self      fax.Node
	machines  map[string]settings.Layer   // the local settings, without the sections that have been placed
	effective map[string]*settings.Values // before the move, of the nodes that respond
}

// place adds a section to the plan, in the widest scope in which it changes nothing.
func (m mover) place(section settings.Layer) (err error) {
	m.machines[m.self.Name] = without(m.machines[m.self.Name], section)
	earlier := m.wanted
	for extent := settings.OfCluster; extent >= settings.OfNode; extent-- {
		m.wanted = maps.Clone(earlier)
		// A new server or country hides inherited values, which the second pass stores too.
		if err = cmp.Or(m.complete(section, extent), m.complete(section, extent), m.checkUnchanged()); err == nil && m.check(m.machines) == nil {
			break
		}
	}
	return err
}

// complete plans the values of section that this node would not inherit.
func (m mover) complete(section settings.Layer, extent settings.Scope) error {
	defer m.sealSecrets()
	inherited, _ := m.after().inherit()
	for _, given := range section {
		_, k, _ := Lookup(given.Name())
		value, set := valueIn(inherited, given.Section, given.Key)
		if k.Name == "TYPE" || set && equivalent(given, value) || !set && given.Origin == settings.DefaultOrigin {
			continue
		}
		scope := m.scopeOf(m.self, min(extent, k.Scope))
		e := fax.SettingEdit{Name: given.Name(), Site: scope.Site, Node: scope.Node, Value: given.Value}
		if scope.Node == "" && !m.mayShare(valueOf(e)) {
			return errors.New("the nodes disagree")
		}
		if err := m.edit(e); err != nil {
			return err
		}
	}
	return nil
}

// mayShare reports whether v replaces no stored value, and all nodes in its scope are known to use it.
// Secrets and the contents of files do not leave their machine. They may only fill a gap, because
// a node may be about to remove its own in favour of the one that it inherits.
func (m mover) mayShare(v ledger.SettingValue) bool {
	section, k, _ := Lookup(v.Name)
	return m.stored(v).Unset && !slices.ContainsFunc(m.members, func(n fax.Node) bool {
		there, values := m.before.of(n), m.effective[n.Name]
		if n.Name == m.self.Name || !there.applies(v) {
			return false
		}
		_, inherits := valueIn(layerOf(there.narrowest()), section, k.Name)
		return values == nil || k.FileKey == "" && differs(values, settingOf(v)) || k.FileKey != "" && inherits
	})
}

// checkUnchanged returns an error if the plan changes an effective setting of a node that responds.
// For another node, even a default must stay one, because some defaults depend on the country.
func (m mover) checkUnchanged() error {
	after := m.after()
	for name, was := range m.effective {
		now, err := after.at(locate(m.members, fax.SettingScope{Node: name})).Resolve(m.machines[name])
		if err != nil {
			return fax.Errorf(fax.Invalid, "the settings of %s are invalid: %v", name, err)
		}
		for _, s := range slices.Concat(was.All(), now.Values.All()) {
			s.Value = was.Text(s.Section, s.Key) // All withholds secrets
			if differs(now.Values, s) || name != m.self.Name && s.Origin != was.Origin(s.Section, s.Key) {
				return fax.Errorf(fax.Conflict, "%s would change on %s; set it in that node's file, reload, and repeat the command", s.Name(), name)
			}
		}
	}
	return nil
}

// without returns local without the keys of moved, and without those that name files for them.
func without(local, moved settings.Layer) settings.Layer {
	local = slices.Clone(local)
	for _, given := range moved {
		_, k, _ := Lookup(given.Name())
		local = slices.DeleteFunc(local, func(s settings.Setting) bool {
			return s.Section == given.Section && (s.Key == k.Name || s.Key == k.FileKey)
		})
	}
	return local
}

func differs(values *settings.Values, s settings.Setting) bool {
	return !equivalent(s, values.Text(s.Section, s.Key))
}

// equivalent reports whether value is that of s, as given or as it would be stored.
func equivalent(s settings.Setting, value string) bool {
	if value == s.Value {
		return true
	}
	_, k, _ := Lookup(s.Name())
	stored, err := canonical(k, s.Value)
	return err == nil && value == stored
}
