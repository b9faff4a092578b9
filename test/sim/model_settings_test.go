package sim

import (
	"fmt"
	"maps"
	"strings"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// settingsEvery is the number of steps between two changes of settings.
const settingsEvery = 16

// areaCodes has no entry for west, which must never get another site's.
var areaCodes = map[string]string{"north": "30", "south": "89"}

// firstSettings returns the settings of a new cluster. Each site has its own mail domain. The first
// site's area code is stored for the whole cluster, as by release 0.5.
func firstSettings(l layout) []fax.SettingEdit {
	edits := []fax.SettingEdit{{Name: "TELEPHONE.COUNTRY", Value: "DE"}, {Name: "TELEPHONE.AREA", Value: areaCodes["north"]},
		{Name: "TELEPHONE.AREA", Site: "south", Value: areaCodes["south"]}, {Name: "HEADER.ON", Value: "0"},
		{Name: "MAIL.SECURITY", Value: "none"}, {Name: "MAIL.MAXSIZE", Value: "1"}, {Name: "MAIL.PERHOUR", Value: "100"}}
	for _, site := range l.sites() {
		edits = append(edits, fax.SettingEdit{Name: "MAIL.DOMAIN", Site: site, Value: faxDomain(&host{site: site})})
	}
	return edits
}

// load returns the configuration of a node that follows the stored settings, as that of faxmeshd does.
func (w *world) load(h *host) node.Config {
	local := settings.EnvLayer(strings.Fields(fmt.Sprintf(`NCFX_NETWORK_SERVERTCPADDRESS=%s NCFX_WEB_ADDRESS=%[1]s NCFX_WEB_SENDDELAY=0 NCFX_SESSION_LIFELIMIT=0
		NCFX_NODE_DRAINLIMIT=0 NCFX_MAIL_SERVER=%[1]s:25 NCFX_MAIL_FROM=fax@example.org NCFX_MAIL_ADDRESS=%[1]s NCFX_MAIL_PORT=2525 NCFX_MAIL_TRUSTED=%[1]s`, h.addr)))
	store := w.store
	machine := config.Machine{Dir: h.dir, Adjust: func(cfg *node.Config) {
		cfg.Reading, cfg.ObjectStore = simulatedReading, store
		for i := range cfg.Trunks {
			cfg.Trunks[i].Open = func() (linekind.Trunk, error) { return &trunk{pbx: w.pbx, host: h}, nil }
		}
		h.applied.Store(cfg.Values)
	}}
	stored, err := machine.Stored()
	if err != nil {
		w.tell("%s starts without its copy of the settings: %v", h.name, err)
	}
	r, err := stored.Resolve(local)
	w.must("resolve the settings of "+h.name, err)
	cfg, err := machine.Load(r.Values, w.options(h))
	w.must("load the settings of "+h.name, err)
	machine.Follow(&cfg, local)
	return cfg
}

// settingsOracle follows one secret.
type settingsOracle struct {
	versions map[uint64]map[fax.SettingScope]string // the stored values after each change
	safe     uint64                                 // a version that all nodes have had
}

// at returns the values of a version, which may be that of a change of another setting.
func (o settingsOracle) at(version uint64) map[fax.SettingScope]string {
	for version > 0 && o.versions[version] == nil {
		version--
	}
	return o.versions[version]
}

// editSettings renames a site, changes the secret for the cluster, a site or a node, and sometimes takes that back.
func (w *world) editSettings(s step) {
	w.checkSettings()
	u, h := w.office(s), pick(w.hosts, s.who)
	if u == nil {
		return
	}
	scope := pick([]fax.SettingScope{{}, {Site: h.site}, {Node: h.name}}, s.how)
	typed := scope
	if name := w.renameSite(u, h, s); scope.Site != "" && s.where%2 == 0 {
		typed.Site = name
	}
	value := fmt.Sprint("secret of step ", w.step)
	change, err := u.ChangeSettings(w.within(), []fax.SettingEdit{{Name: "OIDC.SECRET", Site: typed.Site, Node: scope.Node, Value: value}})
	w.must("change a setting", err)
	w.tell("admin at %s: store a secret for %s", u.host.name, scope)
	if w.settings.versions == nil {
		w.settings.versions = map[uint64]map[fax.SettingScope]string{0: {}}
	}
	maps.DeleteFunc(w.settings.versions, func(v uint64, _ map[fax.SettingScope]string) bool { return v > change.ID }) // lost with a site
	before := w.settings.at(change.ID - 1)
	after := maps.Clone(before)
	after[scope], w.settings.versions[change.ID] = value, after
	if s.which%3 == 0 {
		change, err = u.UndoSettings(w.within(), 0)
		w.must("undo the change", err)
		w.settings.versions[change.ID] = before
	}
}

// checkSettings requires that each node has applied the value of its narrowest scope, even if it is
// cut off, has just joined or was restored, and that no node loses a change that all have had.
func (w *world) checkSettings() {
	synctest.Wait()
	up, oldest := w.up(), ^uint64(0)
	for _, h := range up {
		stored, err := h.node.StoredSettings()
		w.must("read the settings of "+h.name, err)
		member, err := h.node.Cluster().Ledger().Node(h.name)
		applied := h.applied.Load()
		if area := applied.Text("TELEPHONE", "AREA"); err == nil && (area != areaCodes[h.site] || member.Location.Country != "" && member.Location.Area != area) {
			w.fault(takesEffect, "%s has the area code %q, and has published %+v", h.name, area, member.Location)
		}
		var want string
		for _, scope := range []fax.SettingScope{{}, {Site: h.site}, {Node: h.name}} {
			if value, set := w.settings.at(stored.Version)[scope]; set {
				want = value
			}
		}
		if got := applied.Text("OIDC", "SECRET"); got != want || stored.Version < w.settings.safe {
			w.fault(takesEffect, "%s has the secret %q of version %d, want %q and at least version %d", h.name, got, stored.Version, want, w.settings.safe)
		}
		oldest = min(oldest, stored.Version)
	}
	if len(up) == len(w.hosts) {
		w.settings.safe = oldest
	}
}
