package alarm

import (
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// turn is how long an island waits for each one ahead of it. It covers the start of an alarm, the
// pause between two alarm mails, and the polls in between.
const turn = 2 * time.Minute

// Island describes the alarm mails of a node without quorum. Nodes exchange it as JSON.
type Island struct {
	CanMail bool           `json:"can_mail"` // it has a mail server, which has not failed
	Mails   []fax.Delivery `json:"mails"`    // pending or ended, about the events of its outage
}

// Islands holds the nodes without quorum that reach each other, by name. The first that can mail raises
// the quorum alarm, and mails the alarms of all. The others keep their mails until those have been sent,
// or their own turn has come, so no alarm depends on another node.
type Islands map[string]Island

// ahead returns the number of islands whose turn comes before that of the named one.
func (all Islands) ahead(name string) (count int) {
	for other, island := range all {
		if island.CanMail && (other < name || !all[name].CanMail) {
			count++
		}
	}
	return count
}

// mails returns the mails that are in the given state at some island, by ID.
func (all Islands) mails(state fax.DeliveryState) map[string]fax.Delivery {
	found := map[string]fax.Delivery{}
	for _, island := range all {
		for _, d := range island.Mails {
			if d.State() == state {
				found[d.ID] = d
			}
		}
	}
	return found
}

// Share returns the commands by which the named island ends its mails that another has sent and, if it is the
// first, queues the unsent ones of the others. A mail has the same ID at each island, so the copies merge into one.
func (all Islands) Share(name string) (commands []ledger.Command) {
	sent, unsent := all.mails(fax.DeliveryDone), all.mails(fax.DeliveryPending)
	for _, own := range all[name].Mails {
		if d, done := sent[own.ID]; done && own.State() == fax.DeliveryPending {
			outcome := ledger.Outcome{Node: d.Node, At: d.Ended, Tries: d.Tries, Text: d.Text}
			commands = append(commands, ledger.SettleDelivery{ID: d.ID, Outcome: outcome})
		}
		delete(unsent, own.ID)
	}
	first := all[name].CanMail && all.ahead(name) == 0
	for id, d := range unsent {
		if _, done := sent[id]; first && !done {
			commands = append(commands, ledger.Enqueue{Target: d.Target, Event: d.Event})
		}
	}
	return commands
}

// Place is the position of one island among the others, as of its last poll.
type Place struct {
	Island
	Since      time.Time // the start of the outage
	Polled     time.Time
	Reported   bool      // the quorum alarm of a reachable island has been mailed
	Unreported time.Time // since when Reported has been false
	ahead      int
}

// Among returns the place of the named island after a poll.
func (p Place) Among(all Islands, name string, now time.Time) Place {
	p.Island, p.Polled, p.ahead, p.Reported = all[name], now, all.ahead(name), false
	for _, d := range all.mails(fax.DeliveryDone) {
		e := d.Event
		_, reachable := all[e.Alarm.Node]
		sameOutage := p.Since.Sub(e.At.Time()) < turn
		if e.Kind == fax.EventAlarm && e.Alarm.Kind == fax.AlarmQuorum && reachable && sameOutage {
			p.Reported, p.Unreported = true, now
		}
	}
	return p
}

// Due returns the end of a wait for the islands ahead that began at start. The polls end with the outage,
// and the wait a turn later. By then the leader's mail about the end has usually taken the pending ones along.
func (p Place) Due(start time.Time) time.Time {
	due, limit := start.Add(time.Duration(p.ahead)*turn), p.Polled.Add(turn)
	if due.After(limit) {
		return limit
	}
	return due
}
