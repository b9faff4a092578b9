//go:build linux

package scenario

import (
	"maps"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A setting has one default, so no way of removing stored values turns a safeguard off.
func TestRemovedSettingsAreThoseOfANewCluster(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	n := l.initCluster(t, "north")
	admin, c := l.administer(t, n), n.login(t, "admin", adminPassword)
	values := func() map[string]string {
		all := map[string]string{}
		for _, s := range must(c.ClusterSettings(t.Context()))(t) {
			all[s.Name] = s.Value
		}
		return all
	}
	initial := values()
	unsafe := map[string]string{"whole-documents": "off", "shared-calls": "*", "browser-idle-limit": "0s"}
	for way, remove := range map[string]func(){
		"reset": func() {
			for name := range initial {
				admin(0, "", "setting reset "+name)
			}
		},
		"pruning": func() { admin(0, "", "apply --prune "+l.file(t, "empty.yaml", []byte("settings: []\n"))) },
	} {
		for name, value := range unsafe {
			if initial[name] == value {
				t.Fatalf("a new cluster has %s=%s", name, value)
			}
			admin(0, "", "setting set "+name+" "+value)
		}
		remove()
		if got := values(); !maps.Equal(got, initial) {
			t.Errorf("after %s, the settings are %v, want %v", way, got, initial)
		}
	}
}
