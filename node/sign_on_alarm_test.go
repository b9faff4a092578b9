package node

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

func TestOneAlarmAsksForRequire(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		for _, want := range []int{1, 0} {
			for _, n := range w.nodes {
				n.desk.SetOIDC(&desk.OIDC{OIDC: settings.OIDC{Issuer: "https://127.0.0.1:9", Everybody: want == 0}})
			}
			time.Sleep(2 * time.Minute)
			got := 0
			for _, a := range must(w.nodes["north"].cluster.Ledger().ActiveAlarms())(t) {
				if a.Kind == fax.AlarmSettings && a.Subject == alarm.RequireSubject {
					got++
				}
			}
			if got != want {
				t.Errorf("got %d alarms, want %d", got, want)
			}
		}
	})
}
