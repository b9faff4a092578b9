package nodesettings

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// PlanSuccession returns the change that gives a site the location and the stored trunks of its
// removed server, so that a replacement inherits them. It omits whatever would alter the location
// or a trunk of another of the site's servers.
func (s *Store) PlanSuccession(ctx context.Context, site ledger.SiteRecord, gone ledger.SiteServer) (c ledger.ChangeSettings, err error) {
	machines := s.cfg.Machines(ctx)
	p, err := s.newPlan(s.cfg.Ledger)
	if err != nil {
		return c, err
	}
	others := slices.DeleteFunc(slices.Clone(site.Servers), func(o ledger.SiteServer) bool { return o == gone })
	groups := append(p.trunksLeft(site.Site.ID, gone.Name, others), p.locationLeft(site.Site.ID, gone.Location, others))
	for _, edits := range groups {
		earlier := maps.Clone(p.wanted)
		invalid := slices.ContainsFunc(edits, func(e fax.SettingEdit) bool { return p.edit(e) != nil })
		p.sealSecrets()
		if _, err := p.finish(machines); invalid || err != nil { // a trunk that stays behind raises an alarm
			p.wanted = earlier
		}
	}
	c = p.revision().Change
	c.By, c.Node, c.At = automatic, s.cfg.Scope.Node, fax.At(time.Now())
	return c, nil
}

// trunksLeft returns, for each trunk whose account is stored for node, the edits that move it to the site.
func (p *plan) trunksLeft(site, node string, others []ledger.SiteServer) (groups [][]fax.SettingEdit) {
	own := slices.DeleteFunc(slices.Clone(p.before.Values), func(v ledger.SettingValue) bool { return !sameName(v.Node, node) })
	inherited, _ := p.before.at(fax.SettingScope{Site: site, Node: node}).inherit()
	for _, section := range linesIn(layerOf(own)) {
		uses := func(n ledger.SiteServer) bool {
			return isSet(layerOf(p.before.at(fax.SettingScope{Site: site, Node: n.Name}).narrowest()), section, "SERVER")
		}
		siteHasOne := p.meant(section+".USER", fax.SettingScope{Site: site}).Value != ""
		if !isSet(layerOf(own), section, "SERVER", "USER") || siteHasOne || slices.ContainsFunc(others, uses) {
			continue
		}
		var edits []fax.SettingEdit
		for _, s := range layerOf(own) {
			k, _ := Schema.Key(section, s.Key)
			if value, usable := valueIn(inherited, section, s.Key); s.Section == section && usable && k.Widens {
				edits = append(edits, fax.SettingEdit{Name: s.Name(), Site: site, Value: value}, fax.SettingEdit{Name: s.Name(), Node: node, Reset: true})
			}
		}
		groups = append(groups, edits)
	}
	return groups
}

// locationLeft returns the edits that give l to a site that has no other location. The site keeps its own values.
func (p *plan) locationLeft(site string, l fax.Location, others []ledger.SiteServer) (edits []fax.SettingEdit) {
	scope := fax.SettingScope{Site: site}
	elsewhere := func(n ledger.SiteServer) bool { return n.Location.Area != "" && n.Location != l }
	contradicts := func(name, value string) bool { v := p.meant(name, scope); return !v.Unset && !sameName(v.Value, value) }
	if contradicts("TELEPHONE.AREA", l.Area) || contradicts("TELEPHONE.COUNTRY", l.Country) || slices.ContainsFunc(others, elsewhere) {
		return nil
	}
	inherited := layerOf(p.before.at(scope).narrowest())
	country, _ := valueIn(inherited, "TELEPHONE", "COUNTRY")
	values := map[string]string{"COUNTRY": l.Country, "AREA": l.Area, "INTERNATIONALPREFIX": l.International, "TRUNKPREFIX": l.Trunk}
	if l.Extensions > 0 {
		values["EXTENSIONDIGITS"] = strconv.Itoa(l.Extensions)
	}
	unanimous := !slices.ContainsFunc(others, func(n ledger.SiteServer) bool { return n.Location != l })
	for key, value := range values {
		wider, _ := valueIn(inherited, "TELEPHONE", key)
		overrides := unanimous && !sameName(wider, value)
		if value != "" && p.meant("TELEPHONE."+key, scope).Unset && (overrides || !sameName(country, l.Country) || !isSet(inherited, "TELEPHONE", key)) {
			edits = append(edits, fax.SettingEdit{Name: "TELEPHONE." + key, Site: site, Value: value})
		}
	}
	return edits
}
