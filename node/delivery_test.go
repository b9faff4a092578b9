package node

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/test/ground"
)

// awaitDelivery waits until match returns true for a delivery of the given kind.
func awaitDelivery(t *testing.T, c *clientlib.Client, kind, what string, match func(fax.Delivery) bool) (found fax.Delivery) {
	t.Helper()
	waitFor(t, what, func() bool {
		all := must(c.FindDeliveries(testContext(t), fax.DeliveryFilter{Kind: kind}))(t)
		i := slices.IndexFunc(all, match)
		if i >= 0 {
			found = all[i]
		}
		return i >= 0
	})
	return found
}

// awaitMerge waits until all nodes have applied ledger.MergeQueues, which follows the first
// destination.
func (w *testCluster) awaitMerge(t *testing.T) {
	t.Helper()
	for _, n := range w.nodes {
		l := n.Cluster().Ledger()
		waitFor(t, "the queues are merged", func() bool { return len(must(l.Destinations())(t)) > 0 && !must(l.NeedsMerge())(t) })
	}
}

func isDelivered(d fax.Delivery) bool { return d.State() == fax.DeliveryDone }

// A print waits for its dead node and raises an alarm. It is redirected to a folder, which the
// receiving node lacks. The node that takes it cannot reach the share and dies too.
func TestDeliveryOutlivesNodes(t *testing.T) {
	ground.Long(t)
	share := t.TempDir()
	as := testCluster{alter: func(name string, c *Config) {
		if name != "north" {
			c.OutFolders = []delivery.Folder{{Name: "records", Dir: map[string]string{"south": share, "west": filepath.Join(share, "unmounted")}[name]}}
		}
	}}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		if err := admin.AddDepartment(testContext(t), "ward", fax.DepartmentEdit{Numbers: []string{"0101"}, Printer: new("south/hall")}); err != nil {
			t.Fatal(err)
		}
		if _, err := w.nodes["north"].Cluster().Propose(testContext(t), ledger.PutSetting{Setting: fax.ClusterSetting{Name: "alarm-delivery-age", Value: "10s"}, Node: "north"}); err != nil {
			t.Fatal(err)
		}
		w.stop("south")
		send(t, admin, "0101", 2)
		waiting := awaitDelivery(t, admin, fax.KindPrinter, "the print is listed", func(fax.Delivery) bool { return true })
		source := fax.AlarmSource{Kind: fax.AlarmDelivery, Subject: "printer south/hall"}
		if alarm := awaitAlarm(t, admin, source, true); !strings.Contains(alarm.Text, "fax "+waiting.Event.Fax) {
			t.Errorf("the alarm does not name the fax: %s", alarm.Text)
		}
		if err := admin.RepeatDelivery(testContext(t), waiting.ID, fax.Target{Kind: fax.KindFolder, Address: "records"}); err != nil {
			t.Fatal(err)
		}
		awaitDelivery(t, admin, fax.KindFolder, "west has tried", func(d fax.Delivery) bool { return d.Node == "west" && d.Tries > 0 })
		w.open("south")
		w.settle()
		w.stop("west")
		done := awaitDelivery(t, admin, fax.KindFolder, "south has taken over", isDelivered)
		if pdf, err := os.ReadFile(done.Text); err != nil || done.Node != "south" || filepath.Dir(done.Text) != share || !bytes.Contains(pdf, []byte("/Count 2")) {
			t.Errorf("delivered is %+v, %v", done, err)
		}
		awaitAlarm(t, admin, source, false)
	})
}

// An island calls webhooks and writes to its folder, and the cluster repeats neither. It records who got the fax.
func TestIslandDelivers(t *testing.T) {
	ground.Long(t)
	share, hook, c := t.TempDir(), newReceiver(t), &cable{}
	as := strandable(c)
	connect := as.alter
	as.alter = func(name string, cfg *Config) {
		connect(name, cfg)
		cfg.OutFolders = []delivery.Folder{{Name: "records", Dir: share, TIFF: true}}
	}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admin, south := w.login("south", "admin"), w.nodes["south"].Cluster()
		must(admin.AddDestination(testContext(t), fax.Destination{Name: "archive", Kind: fax.KindWebhook, Address: hook.URL, Events: []fax.EventKind{fax.EventReceived}}))(t)
		w.awaitMerge(t)
		c.pull()
		waitFor(t, "south is an island", func() bool { _, alone := south.Alone(); return alone })
		send(t, admin, "0202", 2)
		id := awaitDelivery(t, admin, fax.KindWebhook, "the webhook is called", isDelivered).Event.Fax
		must(south.Propose(testContext(t), ledger.Enqueue{Target: fax.Target{Kind: fax.KindFolder, Address: "records"}, Event: fax.Event{Kind: fax.EventReceived, Fax: id, Node: "south", At: 1}}))(t)
		hook.await(t, "received")
		file := awaitDelivery(t, admin, fax.KindFolder, "the fax is in the folder", isDelivered).Text
		if tiff, err := os.ReadFile(file); err != nil || !bytes.HasPrefix(tiff, []byte("II*")) {
			t.Errorf("%s is no TIFF: %v", file, err)
		}
		fetch(t, admin, id)
		c.plug()
		north := w.login("north", "admin")
		waitFor(t, "the cluster knows the disclosures", func() bool {
			history, _ := north.History(testContext(t), id) // not found until the merge
			var details string
			for _, a := range history {
				details += a.Detail + ";"
			}
			return details == "downloaded;folder records;webhook archive;;"
		})
		for _, kind := range []string{fax.KindWebhook, fax.KindFolder} {
			awaitDelivery(t, north, kind, "the cluster knows the outcome", isDelivered)
		}
		if all := must(north.FindDeliveries(testContext(t), fax.DeliveryFilter{}))(t); len(all) != 2 {
			t.Errorf("the cluster has %+v", all)
		}
		hook.await(t, "received")
	})
}
