package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace/diskspacetest"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

// A file system without inodes raises its own alarm, and none about free space.
func TestAlarmForInodes(t *testing.T) {
	const inodes = 1000
	small := diskspacetest.Small(t, 2<<30)
	if err := syscall.Mount("tmpfs", small, "tmpfs", syscall.MS_REMOUNT, fmt.Sprint("nr_inodes=", inodes)); err != nil {
		t.Fatal(err)
	}
	as := testCluster{place: func(name string) string {
		if name == "west" {
			return small
		}
		return t.TempDir()
	}}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admin, clutter := w.login("north", "admin"), must(os.MkdirTemp(small, ""))(t)
		for i := range inodes {
			_ = os.WriteFile(filepath.Join(clutter, fmt.Sprint(i)), nil, 0o600) // the last ones fail
		}
		source := fax.AlarmSource{Kind: fax.AlarmDisk, Node: "west", Subject: "inodes"}
		if a := awaitAlarm(t, admin, source, true); !strings.Contains(a.Text, "west has no free inodes") {
			t.Errorf("the alarm is %+v", a)
		}
		for _, a := range must(admin.Alarms(t.Context()))(t) {
			if a.Kind == fax.AlarmDisk && a.Node == "west" && a.AlarmSource != source {
				t.Errorf("a second alarm for the disk: %+v", a)
			}
		}
		if err := os.RemoveAll(clutter); err != nil {
			t.Fatal(err)
		}
		awaitAlarm(t, admin, source, false)
	})
}

// A full disk is reported even if no node can store the alarm. Only some of the nodes are suspended:
// once the quorum is lost, nothing makes the others write.
func TestAlarmWithoutSpaceToStoreIt(t *testing.T) {
	small := diskspacetest.Small(t, 512<<20)
	as := testCluster{
		place: func(string) string { return must(os.MkdirTemp(small, ""))(t) },
		alter: func(_ string, c *Config) { c.Cluster.Room.MinFree = 1 },
	}
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		admins := map[fax.AlarmSource]*clientlib.Client{}
		for _, name := range names {
			admins[fax.AlarmSource{Kind: fax.AlarmDisk, Node: name, Subject: "full"}] = w.login(name, "admin")
		}
		release := diskspacetest.Fill(t, small)
		for source, admin := range admins {
			first := awaitAlarm(t, admin, source, true)
			time.Sleep(time.Minute)
			if later := awaitAlarm(t, admin, source, true); later != first {
				t.Errorf("the alarm %+v became %+v", first, later)
			}
			status := strings.Join(must(w.nodes[source.Node].cluster.Report(t.Context()))(t).Warnings, "\n")
			if !strings.Contains(status, "the disk of node "+source.Node+" is full") || strings.Contains(status, "goes on alone") {
				t.Errorf("the status of %s says:\n%s", source.Node, status)
			}
		}
		release()
		for source, admin := range admins {
			waitFor(t, "the alarm is gone", func() bool { return alarm.IndexActive(must(admin.Alarms(t.Context()))(t), source) < 0 })
		}
	})
}
