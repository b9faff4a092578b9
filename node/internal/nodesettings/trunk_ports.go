package nodesettings

import (
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
)

// trunkDefaults returns the type of each stored trunk, and the port that it has unless one is stored: the
// standard port for the first, as in release 0.6, which stored none. See plan.storePorts.
func trunkDefaults(stored, local settings.Layer) (defaults settings.Layer) {
	standardPort := func(section string) bool {
		port, _ := valueIn(local, section, "SIPPORT")
		return slices.Contains([]string{"", "0", "5060", "5061"}, port)
	}
	taken := slices.ContainsFunc(linesIn(local), func(section string) bool { return isSet(local, section, "SERVER") && standardPort(section) })
	for _, section := range linesIn(stored) {
		s := stored[slices.IndexFunc(stored, inSection(section))]
		s.Key, s.Value = "TYPE", sipline.Kind.Type
		defaults = append(defaults, s)
		if taken {
			s.Key, s.Value = "SIPPORT", strconv.Itoa(numberedPort(section))
			defaults = append(defaults, s)
		}
		taken = taken || standardPort(section)
	}
	return defaults
}

// numberedPort returns the port of a stored trunk that does not get the standard port.
func numberedPort(section string) int { return 5060 + 2*lineNumber(section) }

// storePorts adds to the plan a free port for each new trunk, and the present port of each trunk that
// the change would move. It goes from the widest scope to each machine, so that a narrower one gets a
// value only if it differs. A member that has not responded is assumed to set no port in its file.
func (p *plan) storePorts(machines map[string]settings.Layer) {
	if !slices.ContainsFunc(p.revision().Change.Values, func(v ledger.SettingValue) bool { return isLine(v.Name) }) {
		return
	}
	p.dropUnusedPorts()
	scopes := []fax.SettingScope{{}}
	for _, v := range p.before.With(p.after().Values).Values {
		scopes = append(scopes, v.Scope())
	}
	for _, n := range p.members {
		scopes = append(scopes, fax.SettingScope{Node: n.Name})
	}
	for _, scope := range slices.Compact(scopes) {
		for _, section := range linesIn(layerOf(p.after().at(locate(p.members, scope)).narrowest())) {
			p.storePort(section, scope, machines[scope.Node])
		}
	}
}

// storePort is storePorts for one trunk in one scope.
func (p *plan) storePort(section string, scope fax.SettingScope, local settings.Layer) {
	place := locate(p.members, scope)
	before, after := p.before.at(place).ports(local), p.after().at(place).ports(local)
	port, exists := after[section]
	given := p.after().at(place).narrowest()
	i := slices.IndexFunc(given, func(v ledger.SettingValue) bool { return v.Name == section+".SIPPORT" })
	if !exists || isSet(local, section, "SERVER", "SIPPORT") || i >= 0 && p.chosen(given[i]) {
		return
	}
	v := valueOf(fax.SettingEdit{Name: section + ".SIPPORT", Site: scope.Site, Node: scope.Node})
	wanted, existed := before[section]
	// A reset takes back a port that somebody has chosen. An assigned one stays, as with apply --prune.
	if !existed || p.resets(v.Name) && wanted != 0 && wanted != numberedPort(section) {
		wanted = freePort(section, before, after)
	}
	// LINE1 is never behind another stored trunk, so its standard port needs no record.
	record := !existed && i < 0 && (section != "LINE1" || wanted != 0)
	if wanted != port || record {
		v.Value, v.By = strconv.Itoa(wanted), automatic
		p.wanted[v.Key()] = v
	}
}

// chosen reports whether the author of the change has entered v.
func (p *plan) chosen(v ledger.SettingValue) bool {
	_, planned := p.wanted[v.Key()]
	return planned && v.By != automatic
}

// resets reports whether the change removes a setting in any scope.
func (p *plan) resets(name string) bool {
	return slices.ContainsFunc(p.revision().Change.Values, func(v ledger.SettingValue) bool { return v.Name == name && v.Unset })
}

// ports returns the SIPPORT of each trunk, by section.
func (s Snapshot) ports(local settings.Layer) map[string]int {
	stored, _ := fit(layerOf(s.narrowest()), local)
	all := slices.Concat(trunkDefaults(stored, local), stored, local)
	ports := map[string]int{}
	for _, section := range linesIn(all) {
		if isSet(all, section, "SERVER") {
			port, _ := valueIn(all, section, "SIPPORT")
			ports[section], _ = strconv.Atoi(port) // 0 if it is not set
		}
	}
	return ports
}

// freePort returns the port that a section has in after, or a higher one if another trunk has or had that.
func freePort(section string, before, after map[string]int) int {
	taken := map[int]bool{}
	for other, port := range after {
		if other == section {
			continue
		}
		taken[port] = true
		if old, existed := before[other]; existed {
			taken[old] = true
		}
	}
	taken[0] = taken[0] || taken[5060] || taken[5061]
	port := after[section]
	for taken[port] {
		port = max(port+2, numberedPort(section))
	}
	return port
}

// dropUnusedPorts plans the removal of each stored port whose trunk the change removes.
func (p *plan) dropUnusedPorts() {
	after := p.after()
	for _, v := range after.Values {
		section, isPort := strings.CutSuffix(v.Name, ".SIPPORT")
		if !isPort {
			continue
		}
		there := layerOf(after.at(locate(p.members, v.Scope())).narrowest())
		if isSet(there, section, "SIPPORT") && !isSet(there, section, "SERVER") {
			p.reset(v)
		}
	}
}
