package monitor

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

func TestAlarmForDiskLatency(t *testing.T) {
	var conditions alarm.Conditions
	var health position.Health
	watchDisk(&conditions, "west", func() position.Health { return health })
	for strain, want := range map[consensus.Strain]string{
		{}:                                       "",
		{Write: time.Second}:                     "west is slow",
		{Stalled: true}:                          "west is not responding",
		{Write: time.Second, Pause: time.Second}: "", // the processor explains the delay
	} {
		health.Strain = strain
		switch got := conditions.Current(); {
		case want == "" && len(got) == 0:
		case want != "" && len(got) == 1 && got[0].Kind == fax.AlarmDisk && got[0].Subject == "latency" && strings.Contains(got[0].Text, want):
		default:
			t.Errorf("%+v causes %+v, want %q", strain, got, want)
		}
	}
}
