package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/test/ground"
)

// threeSites puts each node at a site with its own name.
var threeSites = testCluster{alter: func(name string, c *Config) { c.Cluster.Site = name }}

func declareBranch(t *testing.T, admin *clientlib.Client, site string, branch bool) {
	t.Helper()
	edit := fax.SettingEdit{Name: fax.BranchSetting, Site: site, Reset: !branch}
	if branch {
		edit.Value = "1"
	}
	must(admin.ChangeSettings(testContext(t), []fax.SettingEdit{edit}))(t)
}

func TestBranchKeepsOnlyItsOwnFaxes(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, threeSites, func(t *testing.T, w *testCluster) {
		wantHolders := func(j fax.Job, want ...string) {
			t.Helper()
			hash := must(w.nodes["north"].cluster.Ledger().Job(j.ID))(t).Fax.Hash
			for _, name := range want {
				holder, held := strings.CutPrefix(name, "+")
				if holder = strings.TrimPrefix(holder, "-"); w.nodes[holder].cluster.Blobs().Local().Has(hash) != held {
					t.Errorf("the fax from %s: want %s", j.Home, name)
				}
			}
		}
		admin := w.login("north", "admin")
		declareBranch(t, admin, "south", true)
		declareBranch(t, admin, "west", true)
		time.Sleep(time.Minute)
		for name, n := range w.nodes {
			if got := n.cluster.CollectingBranch(); got != "south" {
				t.Errorf("at %s, the collecting branch is %q", name, got)
			}
		}
		fromMain, fromBranch := send(t, admin, "0399", 1), send(t, w.login("south", "admin"), "0399", 2)
		time.Sleep(5 * time.Minute)
		wantHolders(fromMain, "+north", "+south")

		declareBranch(t, w.login("north", "admin"), "west", false)
		time.Sleep(5 * time.Minute)
		wantHolders(fromMain, "+north", "-south", "+west")
		wantHolders(fromBranch, "+north", "+south")
		if got := w.nodes["north"].cluster.CollectingBranch(); got != "" {
			t.Errorf("%s collects copies beside two main sites", got)
		}
	})
}

func TestBranchMakesNoBackups(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, threeSites, func(t *testing.T, w *testCluster) {
		west, folder := w.nodes["west"], t.TempDir()
		configure := func(n *Node, isDefault bool, fault error) {
			reconfigure(t, n, "BACKUP", func(c *Config) {
				c.Backups = &Backups{Folder: folder, Hours: 24, Keep: 3, DefaultFolder: isDefault}
				c.Backups.Inputs = func() (string, []backup.File, error) { return password, nil, fault }
			})
		}
		want := func(backups int, warnings ...string) {
			t.Helper()
			time.Sleep(3 * time.Minute)
			if got := must(filepath.Glob(filepath.Join(folder, "west-*", "*.backup")))(t); len(got) != backups {
				t.Fatalf("west has the backups %q, want %d", got, backups)
			}
			got := must(w.nodes["north"].overview.StatusWarnings(testContext(t)))(t)
			got = slices.DeleteFunc(got, func(s string) bool { return !strings.Contains(s, "backup") })
			if !slices.EqualFunc(got, warnings, strings.Contains) {
				t.Fatalf("the warnings are %q, want %q", got, warnings)
			}
		}
		configure(west, true, errors.New("no disk"))
		want(0, "there is no scheduled backup")
		declareBranch(t, w.login("north", "admin"), "west", true)
		want(0, "no server makes backups")
		configure(west, true, nil)
		want(0, "no server makes backups")

		configure(west, false, nil)
		want(1)
		configure(west, true, nil)
		configure(w.nodes["north"], true, nil)
		want(1, "node west is at a branch, but still has backups")
		admin := w.login("west", "admin")
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestBackup}, true, "wrote a backup")
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestBackup, Node: "west"}, true, "makes no backups")
		want(1, "node west is at a branch, but still has backups")

		for _, file := range must(filepath.Glob(filepath.Join(folder, "west-*", "*")))(t) {
			if err := os.RemoveAll(file); err != nil {
				t.Fatal(err)
			}
		}
		want(0)
		declareBranch(t, w.login("north", "admin"), "west", false)
		want(1)
	})
}
