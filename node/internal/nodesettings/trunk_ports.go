package nodesettings

import (
	"slices"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/linekind/sipline"
)

// trunkDefaults returns the type of each stored trunk, and its port unless the standard port is free.
// Each trunk needs its own port, and the cluster cannot store one.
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

// checkPorts refuses a change that would move the port of a trunk that does not register, as
// adding or removing an earlier trunk does. Its carrier would keep calling the old port unnoticed.
// A member that has not responded is assumed to set no port in its file.
func (p *plan) checkPorts(machines map[string]settings.Layer) error {
	changed := p.after()
	for _, n := range p.members {
		before, errBefore := p.before.of(n).Resolve(machines[n.Name])
		after, errAfter := changed.of(n).Resolve(machines[n.Name])
		if errBefore != nil || errAfter != nil {
			continue // the node cannot run with its own settings
		}
		stored, _ := changed.of(n).inherit()
		for _, section := range linesIn(stored) {
			if calledByAddress(before.Values, section) && calledByAddress(after.Values, section) &&
				before.Values.Text(section, "SIPPORT") != after.Values.Text(section, "SIPPORT") {
				return fax.Errorf(fax.Invalid, "this would move the SIP port of %s, which does not register and would stop receiving; first set SIPPORT=%d for it in the settings file of %s, restart that server, and make sure that the carrier calls this port",
					section, numberedPort(section), n.Name)
			}
		}
	}
	return nil
}

// calledByAddress reports whether section is a trunk that does not register.
func calledByAddress(v *settings.Values, section string) bool {
	return v.Text(section, "SERVER") != "" && (v.Text(section, "USER") == "" || !v.Flag(section, "REGISTER"))
}
