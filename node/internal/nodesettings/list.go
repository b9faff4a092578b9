package nodesettings

import (
	"context"
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// List describes the settings that the cluster can store, with their values in a scope. For a node
// that responds, it includes the settings of its machine.
func (s *Store) List(ctx context.Context, scope fax.SettingScope) (list []fax.NodeSetting, err error) {
	if err := checkScope(scope); err != nil {
		return nil, err
	}
	p, err := s.newPlan(s.cfg.Ledger)
	if err != nil {
		return nil, err
	}
	scope.Site = p.before.Sites.ID(scope.Site)
	snap, machines := p.before.at(locate(p.members, scope)), s.cfg.Machines(ctx)
	local, responds := machines[snap.Scope.Node]
	resolved, err := snap.Resolve(local)
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "the settings of %s are invalid: %v", snap.named(scope), err)
	}
	stored, overrides := snap.narrowest(), overridesIn(snap, p.members, machines)
	for _, given := range Schema.Redact(resolved.Values.All()) {
		_, k, _ := Lookup(given.Name())
		if !k.Shared && !responds {
			continue
		}
		if i := slices.IndexFunc(local, func(l settings.Setting) bool { return l.Section == given.Section && l.Key == k.FileKey }); i >= 0 && k.Secret {
			given.Value, given.Origin, given.Stored = local[i].Value, local[i].Origin, false
		}
		row := describe(k, given)
		if i := slices.IndexFunc(stored, func(v ledger.SettingValue) bool { return v.Name == row.Name }); i >= 0 && given.Stored {
			row.Source, row.By, row.At = stored[i].Scope().Source(), stored[i].By, stored[i].At
			if k.Name == "DIALPREFIX" { // a stored one is no PIN
				row.Value = stored[i].Value
			}
		}
		row.Overrides = overrides[row.Name]
		if v := p.meant(row.Name, scope); !v.Unset && !snap.applies(v) {
			row.Value, row.IsSet, row.Source, row.Origin, row.By, row.At = v.Value, v.Value != "", v.Scope().Source(), snap.named(v.Scope()).String(), v.By, v.At
			row.Overrides = slices.DeleteFunc(row.Overrides, func(o fax.SettingOverride) bool { return o.Source == row.Source })
		}
		if k.FileKey != "" {
			row.Overrides = slices.Concat(row.Overrides, overrides[given.Section+"."+k.FileKey])
		}
		list = append(list, row)
	}
	for _, k := range Schema.Keys {
		if k.Shared && isLine(k.Section) && k.Name != "TYPE" {
			list = append(list, describe(k, settings.Setting{Section: k.Section, Key: k.Name, Value: k.Default, Origin: settings.DefaultOrigin}))
		}
	}
	return list, nil
}

var kindNames = map[settings.Kind]string{settings.Text: "text", settings.Address: "text", settings.HostPort: "text",
	settings.Flag: "flag", settings.Number: "number", settings.Port: "number", settings.Word: "word", settings.PEM: "pem",
	settings.Date: "text"}

func describe(k settings.Key, given settings.Setting) fax.NodeSetting {
	row := fax.NodeSetting{Name: given.Name(), Default: k.Default, Meaning: k.Help, Kind: kindNames[k.Kind], Words: k.Words,
		Secret: k.Secret, MachineOnly: !k.Shared, Source: fax.SourceDefault, Origin: given.Origin}
	row.Low, row.High = k.Span()
	row.IsSet = given.Value != "" && given.Origin != settings.DefaultOrigin
	if !k.Secret {
		row.Value = given.Value
	}
	if given.IsLocal() {
		row.Source = fax.SourceMachine
	}
	return row
}

// overridesIn returns, by name, the values of the sites, nodes and machines within the scope of snap.
func overridesIn(snap Snapshot, members []fax.Node, machines map[string]settings.Layer) map[string][]fax.SettingOverride {
	found := map[string][]fax.SettingOverride{}
	add := func(s settings.Setting, scope fax.SettingScope, source string) {
		if _, k, _ := Lookup(s.Name()); k.Secret {
			s.Value = ""
		} else if k.SiteOnly && !s.Stored {
			return
		}
		if snap.Scope.Node == "" && (snap.Scope.Site == "" || sameName(snap.Scope.Site, locate(members, scope).Site)) {
			found[s.Name()] = append(found[s.Name()], fax.SettingOverride{Site: snap.named(scope).Site, Node: scope.Node, Value: fmt.Sprintf("%.100s", s.Value), Source: source, Origin: s.Origin})
		}
	}
	for _, v := range snap.Values {
		if !snap.applies(v) {
			s := settingOf(v)
			s.Origin = snap.named(v.Scope()).String()
			add(s, v.Scope(), v.Scope().Source())
		}
	}
	for _, m := range members {
		for _, s := range Schema.Redact(machines[m.Name]) {
			add(s, fax.SettingScope{Node: m.Name}, fax.SourceMachine)
		}
	}
	return found
}
