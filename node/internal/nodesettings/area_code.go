package nodesettings

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const areaCode = "TELEPHONE.AREA"

// shareArea plans v, an area code without a site, for each present site, unless a member has another
// one. It omits the sites that would not inherit a value of the cluster: those abroad, and those with
// a value of their own, which may be empty or part of the same change.
func (p *plan) shareArea(v ledger.SettingValue, machines map[string]settings.Layer) error {
	after := p.after()
	edited := Snapshot{}.With(slices.Collect(maps.Values(p.wanted)))
	home := locationIn(layerOf(after.at(fax.SettingScope{}).narrowest())).Country
	countries := map[string]bool{} // of the sites that are meant
	var conflict error
	var held, added bool
	for _, n := range p.members {
		stored, own := after.location(n), p.ownLocation(n, machines)
		for _, area := range []string{stored.Area, own.Area} {
			differs := area != "" && strings.TrimPrefix(area, "0") != strings.TrimPrefix(v.Value, "0")
			if differs && edited.location(n).Area == "" {
				conflict = fax.Errorf(fax.Invalid, "%s is %s at %s; choose a site or a server (--site, --node)",
					v.Name, area, cmp.Or(after.Sites.Name(n.Site), n.Name))
			}
		}
		part, country := p.partOf(v, n, settings.OfSite), cmp.Or(own.Country, stored.Country)
		i := slices.IndexFunc(after.Values, sameKey(part))
		_, responds := machines[n.Name]
		switch {
		case home != "" && country != home, i >= 0 && after.Values[i].Value == "":
			continue
		case !responds && n.Site == "" && n.Location == fax.Location{}: // it may name a new site at its first start
			continue
		case i < 0 && v.Value != "":
			p.wanted[part.Key()] = part
			added = added || !p.holds(part)
		}
		held = held || p.holds(part)
		countries[country] = true
	}
	switch {
	case held && !added: // a repetition
	case conflict != nil:
		return conflict
	case len(countries) != 1:
		return severalPlaces(v.Name)
	}
	return nil
}

// ownLocation returns the country and area code in the file of n. If n does not respond, they are
// those that it has published, unless the stored settings explain them.
func (p *plan) ownLocation(n fax.Node, machines map[string]settings.Layer) (own fax.Location) {
	if local, responds := machines[n.Name]; responds {
		return locationIn(local)
	}
	stored := p.before.location(n)
	if n.Location.Country != stored.Country {
		own.Country = n.Location.Country
	}
	if n.Location.Area != stored.Area {
		own.Area = n.Location.Area
	}
	return own
}

// location returns the country and area code that are stored for n.
func (s Snapshot) location(n fax.Node) fax.Location { return locationIn(layerOf(s.of(n).narrowest())) }

func locationIn(layer settings.Layer) fax.Location {
	country, _ := valueIn(layer, "TELEPHONE", "COUNTRY")
	area, _ := valueIn(layer, "TELEPHONE", "AREA")
	return fax.Location{Country: strings.ToUpper(country), Area: area}
}
