package nodesettings

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// areas checks the area codes that nodes use, given as NODE@SITE=AREA.
func (f *fixture) areas(want string) {
	f.t.Helper()
	defer func(own fax.SettingScope) { f.cfg.Scope = own }(f.cfg.Scope)
	for _, e := range edits(want) {
		f.cfg.Scope.Node, f.cfg.Scope.Site, _ = strings.Cut(e.Name, "@")
		snap, err := f.Snapshot()
		f.must(err)
		r, err := snap.Resolve(nil)
		f.must(err)
		if got := r.Values.Text("TELEPHONE", "AREA"); got != e.Value {
			f.t.Errorf("%s has the area code %q, want %q", e.Name, got, e.Value)
		}
	}
}

// storeAsOlderRelease makes a change without regard to the keys' scopes.
func (f *fixture) storeAsOlderRelease(text string) {
	var c ledger.ChangeSettings
	c.Basis, _ = f.cfg.Ledger.SettingsVersion()
	for _, e := range edits(text) {
		c.Values = append(c.Values, valueOf(e))
	}
	f.must(f.commit(c))
}

func (f *fixture) confine() {
	c, err := f.PlanConfine()
	f.must(f.apply(ledger.SettingsRevision{Change: c}, err))
}

func TestAreaCodeWithoutASite(t *testing.T) {
	for _, site := range []string{"Berlin", ""} {
		f := newCluster(t, map[string]string{"north": site})
		for _, step := range [][2]string{
			{"TELEPHONE.COUNTRY=DE TELEPHONE.AREA=40", "40"}, {"TELEPHONE.AREA", ""}, {"TELEPHONE.AREA=40", "40"}, {"TELEPHONE", ""},
			{"TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30", "30"},
			{"TELEPHONE.AREA=30 Berlin: TELEPHONE.AREA", "30"}, // as from apply --prune
		} {
			f.must(f.change(step[0]))
			f.areas(fmt.Sprintf("north@%s=%s later@%[1]s=%s south@Munich=", site, step[1]))
			list, err := f.List(t.Context(), fax.SettingScope{})
			f.must(err)
			if row := list[slices.IndexFunc(list, func(s fax.NodeSetting) bool { return s.Name == "TELEPHONE.AREA" })]; row.Value != step[1] || len(row.Overrides) > 0 {
				t.Errorf("after %s: %+v", step[0], row)
			}
		}
		f.join("north", site, "30")
		f.join("south", "Munich", "")
		f.confine()
		f.areas("north@" + site + "=30 south@Munich=")
		if err := f.change("TELEPHONE.AREA=89"); fax.FieldOf(err) != "TELEPHONE.AREA" {
			t.Errorf("another area code with two sites: got %v, want a refusal", err)
		}
		f.must(f.change("TELEPHONE.AREA=30"))
		f.areas("north@" + site + "=30 south@Munich=30 west@Bonn=")
		f.must(f.change("Munich: TELEPHONE.AREA=89"))
		f.must(f.change("TELEPHONE.AREA=30")) // a script runs again
		f.areas("north@" + site + "=30 south@Munich=89")
		f.cfg.Scope.Site = "Bonn"
		f.join("north", "Bonn", "30")
		f.must(f.change("Bonn: TELEPHONE.AREA=228"))
		f.areas("north@Bonn=228 south@Munich=89")
	}
}

func TestAreaCodeOfAnOlderRelease(t *testing.T) {
	f := newFixture(t)
	f.storeAsOlderRelease("TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30 Munich: TELEPHONE.AREA=89")
	f.must(f.change("HEADER.NAME=a"))
	f.join("north", "Berlin", "30")
	f.join("annex", "Spandau", "30")
	f.join("west", "", "") // has joined, but not yet started
	const want = "north@Berlin=30 north2@Berlin=30 annex@Spandau=30 south@Munich=89 west@Cologne= unknown@Bonn="
	f.areas(want)
	f.confine()
	f.join("annex", "Spandau", "") // a replacement
	f.areas(want)
	f.expect("older", "TELEPHONE.AREA=")
	if err := f.undo(3); fax.FieldOf(err) != "TELEPHONE.AREA" {
		t.Errorf("undo has widened the area code: %v", err)
	}
	f.must(f.undo(0))
	f.expect("north", "HEADER.NAME= TELEPHONE.AREA=30")

	restored := newCluster(t, map[string]string{"north": "Berlin"})
	restored.storeAsOlderRelease("TELEPHONE.COUNTRY=DE TELEPHONE.AREA=30")
	restored.areas("north@Berlin=30 south@Munich=")
}
