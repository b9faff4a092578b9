package nodesettings

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// followRemoval plans the consequences of removing a trunk's section for the sites and nodes that override
// it. One with its own SERVER or USER has another trunk, which must stay as it is. An empty SERVER, which
// turns a trunk off, goes with that trunk. All edits of the change must be planned already.
func (p *plan) followRemoval(section string) error {
	after := p.after()
	for _, own := range after.Values {
		switch server := section + ".SERVER"; {
		case own.Value != "" && (own.Name == server || own.Name == section+".USER"):
			if err := p.keepInherited(section, own); err != nil {
				return err
			}
		case own.Name == server:
			without := after.With([]ledger.SettingValue{valueOf(fax.SettingEdit{Name: server, Site: own.Site, Node: own.Node, Reset: true})})
			if !isSet(layerOf(without.at(locate(p.members, own.Scope())).narrowest()), section, "SERVER") {
				p.reset(own)
			}
		}
	}
	return nil
}

// keepInherited stores, for the scope of own, the values of a section that it inherits and the change removes.
func (p *plan) keepInherited(section string, own ledger.SettingValue) error {
	before := p.before.at(locate(p.members, own.Scope()))
	usable, _ := before.inherit() // a secret that was entered for another server is not among them
	for _, v := range before.narrowest() {
		value, inherited := valueIn(usable, section, settingOf(v).Key)
		kept := fax.SettingEdit{Name: v.Name, Site: own.Site, Node: own.Node, Value: value}
		if _, edited := p.wanted[valueOf(kept).Key()]; edited || !inherited || settingOf(v).Section != section || !p.wanted[v.Key()].Unset {
			continue
		}
		if err := p.edit(kept); err != nil {
			return err
		}
	}
	return nil
}
