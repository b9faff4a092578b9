package gateways

import (
	"context"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodIsland returns the alarm mails of an island, or nil from a node with a quorum.
const methodIsland rpc.Method[rpc.None, *alarm.Island] = "island-mails"

// TurnsChore lets the islands that reach each other share their alarm mails; see alarm.Islands.
func (s *Mailer) TurnsChore() chore.Chore {
	return chore.Chore{Name: "share-alarm-mails", Every: gatherTime, Step: s.takeTurns}
}

// LeavesQuorumAlarm reports whether another island has mailed this node's outage, or is due to mail it first.
func (s *Mailer) LeavesQuorumAlarm() bool {
	p := s.currentPlace()
	return p.Reported || time.Now().Before(p.Due(p.Unreported))
}

// currentPlace is like s.place, but ignores an earlier outage.
func (s *Mailer) currentPlace() alarm.Place {
	since, _ := s.Cluster.Alone()
	if p := s.place.Load(); p.Since.Equal(since) {
		return *p
	}
	return alarm.Place{Since: since, Unreported: since}
}

func (s *Mailer) canMail() bool {
	return s.Settings().Mail.SMTP.Addr != "" && s.Conditions.TestFailure(fax.TestMail) == ""
}

func (s *Mailer) describeIsland() *alarm.Island {
	if !s.Cluster.IsIsland() {
		return nil
	}
	return &alarm.Island{CanMail: s.canMail(), Mails: s.currentPlace().Mails}
}

func (s *Mailer) takeTurns(ctx context.Context) error {
	c, place := s.Cluster, s.currentPlace()
	if mailed, err := c.Ledger().MailsAlarms(); !mailed || place.Since.IsZero() {
		return err // without mails, each island raises its own alarm
	}
	islands := s.pollIslands(ctx)
	mails, err := c.Ledger().FindDeliveries(fax.DeliveryFilter{Kind: fax.KindMail, From: fax.At(place.Since)}, fax.MaxDeliveriesListed)
	if err != nil {
		return err
	}
	mails = slices.DeleteFunc(mails, func(d fax.Delivery) bool { return !isAlarmMail(d) })
	islands[c.Name()] = alarm.Island{CanMail: s.canMail(), Mails: mails}
	s.place.Store(new(place.Among(islands, c.Name(), time.Now())))
	for _, command := range islands.Share(c.Name()) {
		if _, err := c.Propose(ctx, command); err != nil {
			return err
		}
	}
	return nil
}

// pollIslands returns the other islands. A node of an older release mails by itself, and is left out.
func (s *Mailer) pollIslands(ctx context.Context) alarm.Islands {
	responses, missing := methodIsland.All(ctx, s.Cluster, s.Cluster.OtherLiveNodes(), rpc.None{}, rpc.SurveyTimeout)
	islands := alarm.Islands{}
	for name, island := range responses {
		if island != nil {
			islands[name] = *island
		}
	}
	for name, err := range missing {
		if !rpc.Older(err) { // a slow node keeps its turn
			islands[name] = alarm.Island{CanMail: true}
		}
	}
	return islands
}
