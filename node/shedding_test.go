package node

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A client leaves an idle node whose disk hangs, and returns afterwards. A pause of four seconds moves nobody.
func TestClientLeavesHungDisk(t *testing.T) {
	ground.Long(t)
	var hangs atomic.Bool
	inVirtualTime(t, testCluster{alter: hangWest(&hangs)}, func(t *testing.T, w *testCluster) {
		defer hangs.Store(false)
		client := w.login("west", "admin")
		for i, step := range []struct {
			hangs  bool
			lasts  time.Duration
			atHome bool
		}{
			{false, time.Minute, true},
			{true, 4 * time.Second, true},
			{false, 10 * time.Second, true},
			{true, 15 * time.Second, false},
			{true, time.Minute, false},
			{false, time.Minute, true},
		} {
			hangs.Store(step.hangs)
			time.Sleep(step.lasts)
			if at := client.Node(); at == "" || (at == "west") != step.atHome {
				t.Fatalf("step %d: the client is at %q", i, at)
			}
			if err := (health{w.nodes["west"]}).Ready(); (err == nil) != step.atHome {
				t.Errorf("step %d: readiness: %v", i, err)
			}
		}
	})
}

func TestHungDiskRefusesAtOnce(t *testing.T) {
	ground.Long(t)
	var hangs atomic.Bool
	inVirtualTime(t, testCluster{alter: hangWest(&hangs)}, func(t *testing.T, w *testCluster) {
		defer time.Sleep(time.Second) // the disk responds before the node stops
		defer hangs.Store(false)
		visit := w.adminVisit("west")
		hangs.Store(true)
		time.Sleep(12 * time.Second)
		w.separate("west")
		time.Sleep(time.Minute)
		_, upload := visit.BeginUpload(t.Context(), fax.Upload{Size: -1})
		_, submit := visit.SubmitTold(t.Context(), fax.Order{ID: "one", Number: "0399", Upload: "earlier"}, nil)
		_, login := w.nodes["west"].desk.Login(t.Context(), fax.Login{Account: "admin", Password: password})
		for i, err := range []error{upload, submit, login} {
			if err == nil || !strings.Contains(err.Error(), "disk of node west is not responding") {
				t.Errorf("request %d: %v", i, err)
			}
		}
	})
}

func hangWest(hangs *atomic.Bool) func(string, *Config) {
	return func(name string, c *Config) {
		c.Cluster.BeforeWrite = func() error {
			for name == "west" && hangs.Load() {
				time.Sleep(100 * time.Millisecond)
			}
			return nil
		}
	}
}
