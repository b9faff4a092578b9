package nodesettings

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// TestSuccession removes north2, and checks the settings of north at the same site.
func TestSuccession(t *testing.T) {
	berlin := fax.Location{Country: "DE", Area: "30", Extensions: 3}
	for _, c := range []struct {
		name, stored string
		gone, stays  fax.Location
		want         string
	}{
		{name: "a location in the file", gone: berlin, want: "TELEPHONE.AREA=30 TELEPHONE.EXTENSIONDIGITS=3"},
		{name: "abroad", gone: fax.Location{Country: "AT", Area: "1"}, want: "TELEPHONE.COUNTRY=AT TELEPHONE.AREA=1"},
		{name: "the site has a location", stored: "Berlin: TELEPHONE.AREA=331", gone: berlin, want: "TELEPHONE.AREA=331"},
		{name: "the servers disagree", gone: berlin, stays: fax.Location{Country: "DE", Area: "331"}, want: "TELEPHONE.AREA="},
		{name: "an own value overrides the cluster's", stored: "TELEPHONE.EXTENSIONDIGITS=4 Berlin: TELEPHONE.AREA=30", gone: berlin, stays: berlin, want: "TELEPHONE.EXTENSIONDIGITS=3"},
		{name: "the other server uses the cluster's value", stored: "TELEPHONE.EXTENSIONDIGITS=4", gone: berlin, want: "TELEPHONE.EXTENSIONDIGITS=4"},
		{name: "a trunk with its password", stored: "north2: " + trunk, want: trunk},
		{name: "the other server has a trunk", stored: "north: " + trunk + "north2: LINE1.SERVER=b.example LINE1.NUMBER=+4930123", want: trunk + "LINE1.NUMBER="},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change("TELEPHONE.COUNTRY=DE " + c.stored))
			f.must(f.commit(ledger.DropNode{Name: "north2"}))
			delete(f.machines, "north2")
			site := ledger.SiteRecord{Site: fax.Site{ID: "Berlin"}, Servers: []ledger.SiteServer{{Name: "north", Location: c.stays}, {Name: "north2", Location: c.gone}}}
			for attempt := range 2 {
				change, err := f.PlanSuccession(t.Context(), site, site.Servers[1])
				if attempt > 0 && len(change.Values) > 0 {
					t.Errorf("a repetition changes %+v", change.Values)
				}
				f.must(f.apply(ledger.SettingsRevision{Change: change}, err))
			}
			f.expect("north", c.want)
			f.expect("south", "TELEPHONE.COUNTRY=DE TELEPHONE.AREA=")
		})
	}
}

func TestUndoSkipsNoChange(t *testing.T) {
	f := newFixture(t)
	for i, later := range []ledger.Command{ledger.RenameSite{Site: "Munich", Name: "Pasing"}, ledger.DropNode{Name: "south"}} {
		f.must(f.change("HEADER.NAME=a"))
		f.must(f.commit(later))
		if err := f.undo(0); fax.KindOf(err) != fax.Conflict {
			t.Fatalf("undo after %T: %v", later, err)
		}
		f.must(f.undo(uint64(2*i + 1)))
	}
	f.must(f.change("north2: " + trunk))
	f.must(f.commit(ledger.DropNode{Name: "north2"}))
	change, err := f.PlanSuccession(t.Context(), ledger.SiteRecord{Site: fax.Site{ID: "Berlin"}}, ledger.SiteServer{Name: "north2"})
	f.must(f.apply(ledger.SettingsRevision{Change: change}, err))
	if err := f.undo(6); fax.KindOf(err) != fax.Conflict {
		t.Errorf("undo of the succession: %v", err)
	}
}
