package trunks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// account identifies a stored trunk. Each scope that sets a line's SERVER or USER has its own.
type account struct {
	section string
	scope   fax.SettingScope
}

// accountOf returns the stored trunk that a node uses in a section, or the zero account.
func (inv Inventory) accountOf(node, section string) account {
	if v := inv.narrowest(fax.SettingScope{Node: node}, section+".SERVER", section+".USER"); v.Name != "" {
		return account{section, v.Scope()}
	}
	return account{}
}

// unused returns the stored trunks that are not in seen, and adds them to it.
func (inv Inventory) unused(seen map[account]bool) (all []trunkstate.Trunk) {
	for _, v := range inv.Settings {
		section, key, _ := strings.Cut(v.Name, ".")
		a := account{section, v.Scope()}
		if !strings.HasPrefix(section, "LINE") || key != "SERVER" && key != "USER" || seen[a] {
			continue
		}
		seen[a] = true
		server, user := inv.narrowest(a.scope, section+".SERVER").Value, inv.narrowest(a.scope, section+".USER").Value
		// A server without a user may only be the common part of narrower accounts.
		inherited := user == "" && slices.ContainsFunc(inv.Nodes, func(n fax.Node) bool {
			return inv.narrowest(fax.SettingScope{Node: n.Name}, v.Name).Scope() == a.scope && inv.accountOf(n.Name, section) != a
		})
		if server != "" && !inherited {
			all = append(all, trunkstate.Trunk{Name: linekind.TrunkName(user, server), Section: section, Scope: a.scope, State: trunkstate.Unused})
		}
	}
	return all
}

// narrowest returns the value of the narrowest scope that applies at scope and has one of names.
func (inv Inventory) narrowest(scope fax.SettingScope, names ...string) ledger.SettingValue {
	site := cmp.Or(scope.Site, inv.siteOf(scope.Node))
	within := func(limit, name string) bool { return limit == "" || fax.Fold(limit) == fax.Fold(name) }
	for _, v := range slices.Backward(inv.Settings) {
		if slices.Contains(names, v.Name) && within(v.Site, site) && within(v.Node, scope.Node) {
			return v
		}
	}
	return ledger.SettingValue{}
}

func (inv Inventory) siteOf(node string) string {
	if i := slices.IndexFunc(inv.Nodes, func(n fax.Node) bool { return strings.EqualFold(n.Name, node) }); i >= 0 {
		return inv.Nodes[i].Site
	}
	return ""
}
