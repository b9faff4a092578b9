package nodesettings

import (
	"cmp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// maxExtension is the length of the longest trunk number that is taken for a PBX extension.
const maxExtension = 5

// ambiguousNumbers returns a fault for each cluster-wide trunk whose number means something else with
// the effective settings v than at a site without a location of its own. Each site would take its
// reading for one of the cluster's numbers, and keep the faxes to a stranger.
func (s Snapshot) ambiguousNumbers(v *settings.Values) (faults []*settings.Fault) {
	t, cluster := v.Server().Telephone, layerOf(s.at(fax.SettingScope{}).narrowest())
	country, _ := valueIn(cluster, "TELEPHONE", "COUNTRY")
	area, _ := valueIn(cluster, "TELEPHONE", "AREA")
	here, elsewhere := numbering.Place{Country: t.Country, Area: t.Area}, numbering.Place{Country: cmp.Or(country, t.Country), Area: area}
	for _, stored := range cluster {
		if !isLine(stored.Section) || stored.Key != "NUMBER" || v.Text(stored.Section, stored.Key) != stored.Value {
			continue
		}
		n, err := phone.Read(stored.Value)
		if err == nil && len(n.Digits) > maxExtension && here.Canonical(n) != elsewhere.Canonical(n) {
			faults = append(faults, fault(stored, "must be written with + and the country code, because all sites share this trunk"))
		}
	}
	return faults
}
