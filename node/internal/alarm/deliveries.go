package alarm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// maxDeliveryFaults limits the alarms about deliveries, so that an outage of the mail server
// leaves room for other alarms.
const maxDeliveryFaults = 20

// RefusalFaults returns a fault for each destination that refuses one paper after the other.
func RefusalFaults(refusing []ledger.RefusingDestination) (faults []Condition) {
	for _, d := range refusing {
		text := fmt.Sprintf("the destination %s has refused several papers in a row", d.Name)
		if d.Reason != "" {
			text += fmt.Sprintf(": %.300s", d.Reason)
		}
		target := fax.Target{Kind: fax.KindFiling, Address: d.Name}
		faults = append(faults, Condition{fax.AlarmDelivery, target.String(), text + "; see faxmesh admin delivery list"})
	}
	return faults
}

// DeliveryFaults returns a fault for each delivery target that has a failed delivery, or one that
// has been pending for at least limit (0 disables this second check). The fault's text names the
// oldest such delivery. If many targets are affected, only those with the oldest are reported.
func DeliveryFaults(undelivered []fax.Delivery, now time.Time, limit time.Duration) (faults []Condition) {
	oldest := map[string]fax.Delivery{}
	for _, d := range undelivered {
		if !d.Failed && (limit == 0 || now.Sub(d.Since().Time()) < limit) {
			continue
		}
		if first, ok := oldest[d.Target.String()]; !ok || d.Since() < first.Since() {
			oldest[d.Target.String()] = d
		}
	}
	sorted := slices.SortedFunc(maps.Values(oldest), func(a, b fax.Delivery) int {
		return cmp.Or(cmp.Compare(a.Since(), b.Since()), cmp.Compare(a.ID, b.ID))
	})
	for _, d := range sorted[:min(len(sorted), maxDeliveryFaults)] {
		what := "fax " + d.Event.Fax
		if d.Event.Kind != fax.EventReceived {
			what = "the event " + string(d.Event.Kind) + " of " + d.Event.Fax + d.Event.Alarm.ID
		}
		text := fmt.Sprintf("%s has waited for %s for more than %v", what, d.Target, limit)
		if d.Failed {
			text = fmt.Sprintf("%s could not be delivered to %s", what, d.Target)
		}
		if result := d.Result(); result != "" {
			text += fmt.Sprintf(": %.300s", result)
		}
		faults = append(faults, Condition{fax.AlarmDelivery, d.Target.String(), text + "; see faxmesh admin delivery list"})
	}
	return faults
}
