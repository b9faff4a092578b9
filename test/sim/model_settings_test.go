package sim

import (
	"fmt"
	"maps"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// settingsEvery is the number of steps between two changes of settings.
const settingsEvery = 16

// settingsOracle follows one secret, which the model's nodes store but do not use.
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

// editSettings changes the secret for the cluster, a site or a node, and sometimes takes that back.
func (w *world) editSettings(s step) {
	w.checkSettings()
	u, h := w.office(s), pick(w.hosts, s.who)
	if u == nil {
		return
	}
	scope := pick([]fax.SettingScope{{}, {Site: h.site}, {Node: h.name}}, s.how)
	value := fmt.Sprint("secret of step ", w.step)
	change, err := u.ChangeSettings(w.within(), []fax.SettingEdit{{Name: "OIDC.SECRET", Site: scope.Site, Node: scope.Node, Value: value}})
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

// checkSettings requires that each node can decrypt the value of its narrowest scope, even if it is
// cut off, has just joined or was restored, and that no node loses a change that all have had.
func (w *world) checkSettings() {
	up, oldest := w.up(), ^uint64(0)
	for _, h := range up {
		stored, err := h.node.StoredSettings()
		w.must("read the settings of "+h.name, err)
		r, err := stored.Resolve(nil)
		w.must("resolve the settings of "+h.name, err)
		var want string
		for _, scope := range []fax.SettingScope{{}, {Site: h.site}, {Node: h.name}} {
			if value, set := w.settings.at(stored.Version)[scope]; set {
				want = value
			}
		}
		if got := r.Values.Text("OIDC", "SECRET"); got != want || stored.Version < w.settings.safe {
			w.fault(takesEffect, "%s has the secret %q of version %d, want %q and at least version %d; ignored: %v", h.name, got, stored.Version, want, w.settings.safe, r.Ignored)
		}
		oldest = min(oldest, stored.Version)
	}
	if len(up) == len(w.hosts) {
		w.settings.safe = oldest
	}
}
