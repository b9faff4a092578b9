package gateways

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const (
	gatherTime = 10 * time.Second // for which an alarm mail waits for the other alarms of its outage
	alarmPause = time.Minute      // between two alarm mails to one address
)

// isAlarmMail reports whether d may share a mail with others. One that an administrator repeats goes alone.
func isAlarmMail(d fax.Delivery) bool { return d.Event.Alarm.ID != "" && d.Repeats == 0 }

// notBefore implements delivery.Kind.NotBefore.
func (s *Mailer) notBefore(d ledger.Delivery) time.Time {
	if !isAlarmMail(d.Event) {
		return time.Time{}
	}
	limits := []time.Time{{}}
	if since := d.Since(); !since.After(time.Now()) { // another node's clock may be far ahead
		limits = append(limits, since.Add(gatherTime))
	}
	if place := s.place.Load(); s.Cluster.IsIsland() || d.Since().Before(place.Polled) {
		limits = append(limits, place.Due(d.Since()))
	}
	if last, ok := s.alarmMailed.Load(strings.ToLower(d.To())); ok {
		limits = append(limits, last.(time.Time).Add(alarmPause))
	}
	return slices.MaxFunc(limits, time.Time.Compare)
}

// companions returns the other alarm mails that are pending for the address of d, at any node.
func (s *Mailer) companions(d fax.Delivery) ([]fax.Delivery, error) {
	if !isAlarmMail(d) {
		return nil, nil
	}
	filter := fax.DeliveryFilter{State: fax.DeliveryPending, Kind: fax.KindMail, To: d.Target.Address}
	pending, err := s.Cluster.Ledger().FindDeliveries(filter, fax.MaxDeliveriesListed)
	return slices.DeleteFunc(pending, func(other fax.Delivery) bool {
		return other.ID == d.ID || !isAlarmMail(other) || s.isOutdated(other.Event) || s.checkEnabled(other.Event, other.Target.Address) != nil
	}), err
}

// noteAlarmMail starts the pause after a sent mail, and ends the deliveries that it has taken along. Those that
// stay pending, as after a crash, are mailed again.
func (s *Mailer) noteAlarmMail(ctx context.Context, to string, companions []fax.Delivery, reply string) {
	s.alarmMailed.Store(strings.ToLower(to), time.Now())
	for _, d := range companions {
		sent := ledger.Outcome{Node: s.Cluster.Name(), At: fax.At(time.Now()), Tries: d.Tries + 1, Text: reply}
		if _, err := s.Cluster.Propose(ctx, ledger.SettleDelivery{ID: d.ID, Outcome: sent}); err != nil {
			s.Log.Warn("cannot record that alarms were mailed; they will be mailed again", "to", to, "err", err)
			return
		}
	}
}
