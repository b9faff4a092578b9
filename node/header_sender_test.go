package node

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A receiver replies to the header or the station ID, so both name the accepting site, although north dials.
func TestSenderOfAnotherSite(t *testing.T) {
	ground.Long(t)
	sites := map[string]string{"north": "Aldwick", "south": "Ilford", "west": "Ilford"}
	as := testCluster{alter: func(name string, c *Config) {
		c.Cluster.Site = sites[name]
		for i := range c.Lines {
			c.Lines[i].Station = c.Station
			c.Lines[i].Duty.Sends = func(time.Time) bool { return name == "north" }
		}
		if err := FollowSettingsOn(c, nil, "NCFX_NODE_SITE="+sites[name]); err != nil {
			t.Error(err)
		}
	}}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		ctx, north, admin := t.Context(), w.nodes["north"], w.login("north", "admin")
		want := func(when string, j fax.Job, header, station string) {
			t.Helper()
			time.Sleep(5 * time.Second)
			if got, id := north.dialling.Sender("north-1", &j), north.dialling.StationID("north-1", &j); got != header || id != station {
				t.Errorf("%s: the header has %q and the station ID is %q, want %q and %q", when, got, id, header, station)
			}
		}
		storeSettings(t, admin, "TELEPHONE.CALLOWNNUMBERS=1")
		fromSouth := fax.Job{Home: "south", Owner: "admin"}
		want("the own site", fax.Job{Home: "north"}, "Aldwick, 0101", "")
		want("another site", fromSouth, "Ilford, 0201", "+020")

		job := send(t, w.login("south", "admin"), "0302", 1)
		awaitState(t, admin, job.ID, fax.Done)
		waitFor(t, "the fax has arrived", func() bool { return len(must(admin.Inbox(ctx, 0))(t)) == 1 })
		if f := must(admin.Inbox(ctx, 0))(t)[0]; f.Remote != "+020" || f.Caller == "0201" {
			t.Errorf("the fax has the station ID %q and the caller ID %q", f.Remote, f.Caller)
		}
		if p := must(north.cluster.Ledger().Proofs(job.ID))(t); len(p) != 1 || p[0].Node != "north" || p[0].From != "Ilford, 0201" {
			t.Errorf("the receipt has %+v", p)
		}

		w.succeeds(north.cluster.Commit(ctx, ledger.PutDepartment{Name: "oncology", New: true, Own: true, Edit: fax.DepartmentEdit{Numbers: []string{"+49305550120"}}}))
		want("a department", fax.Job{Home: "south", Departments: []string{"oncology"}}, "Ilford, +49305550120", "+020")
		want("a department's settings", fax.Job{Home: "south", CallerID: "0305550", SenderID: "+4930"}, "Ilford, 0305550", "+4930")

		remove := func(name string) {
			w.stop(name)
			time.Sleep(time.Minute)
			must(north.cluster.Remover().Remove(testContext(t), leave.RemoveOrder{Node: name, Force: true}))(t)
		}
		remove("south")
		want("a removed server", fromSouth, "Ilford, 0301", "+030")
		time.Sleep(2 * time.Minute) // north becomes the only voter
		w.stop("west")
		w.succeeds(w.adminVisit("north").RenameSite(ctx, "Ilford", "Redbridge"))
		want("a site that is renamed while it is down", fromSouth, "Redbridge, 0301", "+030")
		remove("west")
		want("a site without servers", fromSouth, "Redbridge, 0101", "")
		storeSettings(t, admin, "HEADER.NAME=City Hospital")
		want("a sender's name", fromSouth, "City Hospital, 0101", "")
	})
}
