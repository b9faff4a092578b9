package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A fax whose rule waits for a reading that never comes is listed at the node that received it, and
// delivered once.
func TestWaitingRuleFallsThroughAfterFault(t *testing.T) {
	ground.Long(t)
	for _, fault := range []string{"cut before the call", "cut during the wait", "restart during the wait"} {
		t.Run(fault, func(t *testing.T) {
			c, reader, folder := &cable{}, &fakeReader{delay: time.Hour}, t.TempDir()
			setup := strandable(c)
			connect := setup.alter
			setup.alter = func(name string, cfg *Config) {
				connect(name, cfg)
				reader.on(names...)(name, cfg)
				cfg.Reading.FolderWait, cfg.OutFolders = 0, []delivery.Folder{{Name: "records", Dir: folder}}
			}
			inVirtualTime(t, setup, func(t *testing.T, w *testCluster) {
				admin, ctx := w.login("south", "admin"), testContext(t)
				awaitReaders(t, admin, len(names))
				if err := errors.Join(admin.AddAccount(ctx, "clerk", password, fax.Individual),
					admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "lab", Codes: []string{"LAB-*"}, Wait: 20, Junk: true}),
					admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "rest", Accounts: []string{"clerk"}, Folders: []string{"south/records"}})); err != nil {
					t.Fatal(err)
				}
				heal := func() {}
				if fault == "cut before the call" {
					heal = w.cutSouth(c)
				}
				awaitState(t, admin, send(t, admin, "0201", 1).ID, fax.Done)
				if fault != "cut before the call" {
					waitFor(t, "the fax waits", func() bool { return len(must(w.nodes["south"].Cluster().Ledger().AwaitingRouting())(t)) == 1 })
				}
				switch fault {
				case "cut during the wait":
					heal = w.cutSouth(c)
				case "restart during the wait":
					for _, name := range names {
						w.stop(name)
					}
					for _, name := range names {
						w.open(name)
					}
					w.settle()
				}
				f := awaitOneFax(t, w.login("south", "clerk"))
				if heal(); !slices.Equal(f.Rules, []string{"rest"}) || awaitOneFax(t, w.login("north", "clerk")).ID != f.ID {
					t.Errorf("the rules %v were applied", f.Rules)
				}
				time.Sleep(time.Minute) // virtual; a second delivery would be done
				if deliveries := must(w.login("north", "admin").FindDeliveries(t.Context(), fax.DeliveryFilter{Fax: f.ID}))(t); len(deliveries) != 1 || !isDelivered(deliveries[0]) {
					t.Errorf("the deliveries are %+v", deliveries)
				}
				if files := must(filepath.Glob(filepath.Join(folder, "*.json")))(t); len(files) != 1 {
					t.Errorf("the folder has %v", must(os.ReadDir(folder))(t))
				}
			})
		})
	}
}
