package node

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A reset at one node gives an administrator, and nobody else, a password for all nodes.
func TestResetPassword(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		ctx, north := testContext(t), w.nodes["north"]
		for name, rights := range map[string]fax.Rights{"chief": fax.MayAdminister, "clerk": fax.Individual} {
			must(north.cluster.Propose(ctx, ledger.AddAccount{Account: fax.Account{Name: name, Rights: rights}, Hash: "$argon2id$lost"}))(t)
		}
		reset := func(from, account, password string) error {
			body := must(json.Marshal(desk.PasswordReset{Account: account, Password: password, LocalUser: "root"}))(t)
			_, err := w.nodes[from].cluster.Call(ctx, "north", MethodResetPassword, body)
			return err
		}
		for _, c := range []struct {
			from, account, password string
			want                    fax.Kind
		}{{"south", "chief", password, fax.NotAllowed}, {"north", "clerk", password, fax.NotAllowed}, {"north", "chief", "short", fax.Invalid}} {
			if err := reset(c.from, c.account, c.password); err == nil || fax.KindOf(err) != c.want {
				t.Errorf("%+v: %v", c, err)
			}
		}
		if err := reset("north", "chief", password); err != nil {
			t.Fatal(err)
		}
		w.login("west", "chief")
		entries := must(north.cluster.Ledger().Activity(0, 0))(t)
		if !slices.ContainsFunc(entries, func(a fax.Activity) bool {
			return a.What == "set-password" && a.Who == "local user root" && a.Object == "chief"
		}) {
			t.Errorf("the reset is not on record: %+v", entries)
		}
	})
}

// Nodes that share a backup folder each write their own series.
func TestScheduledBackup(t *testing.T) {
	ground.Long(t)
	folder := t.TempDir()
	alter := func(name string, c *Config) {
		if name != "west" {
			c.Backups = &Backups{Folder: folder, Hours: 24, Keep: 1, Inputs: func() (string, []backup.File, error) { return "a long passphrase", nil, nil }}
		}
	}
	inVirtualTime(t, testCluster{alter: alter}, func(t *testing.T, w *testCluster) {
		time.Sleep(90 * time.Second)
		if found := must(filepath.Glob(filepath.Join(folder, "*", "*.backup")))(t); len(found) != 2 || len(must(os.ReadDir(folder))(t)) != 2 {
			t.Errorf("backups: %q", found)
		}
	})
}
