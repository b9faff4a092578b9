package web

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// refusedRow shows an unknown address that has called a trunk.
type refusedRow struct{ Address, Text string }

func (r *request) refusedRows(t trunkstate.Trunk) (rows []refusedRow) {
	for _, call := range t.Refused {
		rows = append(rows, refusedRow{call.Address, r.when(call.At) + " · " + r.Phone(call.Number) + " · " + call.Node})
	}
	return slices.CompactFunc(rows, func(a, b refusedRow) bool { return a.Address == b.Address })
}

// allowAddress adds the posted address to the ALLOW setting of the trunk that p shows.
func (r *request) allowAddress(p *topicPage) (fax.SettingsChange, error) {
	addr, err := netip.ParseAddr(r.field("address"))
	if err != nil {
		return fax.SettingsChange{}, fax.Errorf(fax.NotFound, "Unknown action.")
	}
	edit := fax.SettingEdit{Name: p.Section + ".ALLOW", Site: p.scope.Site, Node: p.scope.Node}
	allowed := strings.Fields(strings.ReplaceAll(p.stored().Get(edit.Name), ",", " "))
	if !slices.Contains(allowed, addr.String()) {
		allowed = append(allowed, addr.String())
	}
	edit.Value = strings.Join(allowed, ",")
	return r.visit.ChangeSettings(r.Context(), []fax.SettingEdit{edit})
}
