//go:build linux

package main

import (
	"context"
	"fmt"
	"regexp"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// rowLasting is the row of networks that half work for long enough to raise an alarm.
const rowLasting = 21

// Timing of the lasting faults.
const (
	lastingTime  = time.Minute      // at least
	alarmWithin  = 2 * time.Minute  // for a link to fail repeatedly, the alarm delay of 20 s, and a busy machine
	alarmEndWait = 3 * time.Minute  // for the alarms of earlier faults
	slowFlapTime = 15 * time.Second // down, then up; less than the alarm delay
	faxPause     = 3 * time.Second  // the lines must keep up
	longTrip     = 600 * time.Millisecond
)

// halfWorking describes the links of one node.
type halfWorking struct {
	what    string
	in, out netlab.Condition
	flaps   bool
	healthy bool // no alarm is allowed; otherwise one is required
}

func lastingFaults() []fault {
	down, closed, far := netlab.Condition{Cut: true}, netlab.Condition{NoSYN: true}, netlab.Condition{Delay: longTrip / 2}
	return []fault{
		{rowLasting, "long-trip", 1, lasting(halfWorking{what: "is far away", in: far, out: far, healthy: true})},
		{rowLasting, "lasting-one-way", 1, lasting(
			halfWorking{what: "cannot send", out: down},
			halfWorking{what: "cannot receive", in: down},
		)},
		{rowLasting, "no-new-connections", 1, lasting(
			halfWorking{what: "accepts no connections", in: closed},
			halfWorking{what: "neither opens nor accepts connections", in: closed, out: closed},
		)},
		{rowLasting, "lasting-flap", 1, lasting(halfWorking{what: "keeps losing its link", in: down, out: down, flaps: true})},
	}
}

// lasting returns a fault that applies one of the variants to a random node.
func lasting(variants ...halfWorking) func(context.Context, *injector) (string, error) {
	return func(ctx context.Context, s *injector) (string, error) {
		n, h := s.any(), variants[s.rng.IntN(len(variants))]
		what := n.name + " " + h.what
		admin := &user{addrs: []string{without(s.nodes, n)[0].at(clientPort)}, account: adminName, password: adminPassword}
		defer admin.logout()
		if err := admin.awaitNoAlarm(ctx, n); err != nil {
			return what, err
		}
		impaired, heal := context.WithCancel(ctx)
		var work sync.WaitGroup
		defer work.Wait()
		defer heal()
		work.Go(func() { s.impair(impaired, n, h) })
		alarm, err := s.faxUntilAlarm(ctx, admin, n, h.healthy)
		return fmt.Sprintf("%s, alarm: %q", what, alarm), err
	}
}

// impair applies h to the links of n until ctx is done.
func (s *injector) impair(ctx context.Context, n *node, h halfWorking) {
	defer s.wire.Heal()
	for ctx.Err() == nil {
		s.links(s.nodes, []*node{n}, func(c *netlab.Condition) { *c = h.in })
		s.links([]*node{n}, s.nodes, func(c *netlab.Condition) { *c = h.out })
		if pause(ctx, slowFlapTime) && h.flaps {
			s.wire.Heal()
			pause(ctx, slowFlapTime)
		}
	}
}

// faxUntilAlarm submits faxes at every node for lastingTime and, unless n is healthy, until an alarm
// names n. A node may take as long to accept a fax as one that is cut off.
func (s *injector) faxUntilAlarm(ctx context.Context, admin *user, n *node, healthy bool) (alarm string, err error) {
	begun := time.Now()
	for turn := 0; pause(ctx, faxPause); turn++ {
		s.acceptsFax(ctx, s.nodes[turn%len(s.nodes)], aloneWait)
		alarm, err = admin.alarmAbout(ctx, n)
		lasted := time.Since(begun)
		right := err == nil && healthy == (alarm == "")
		switch {
		case healthy && alarm != "":
			return alarm, fmt.Errorf("false alarm after %v", lasted)
		case right && lasted >= lastingTime:
			return alarm, nil
		case lasted > alarmWithin && err != nil:
			return alarm, fmt.Errorf("list alarms: %w", err)
		case lasted > alarmWithin:
			return alarm, fmt.Errorf("no alarm names %s after %v", n.name, lasted)
		}
	}
	return alarm, ctx.Err()
}

// awaitNoAlarm waits until no alarm of an earlier fault can be mistaken for a new one.
func (p *user) awaitNoAlarm(ctx context.Context, n *node) error {
	for end := time.Now().Add(alarmEndWait); ; {
		alarm, err := p.alarmAbout(ctx, n)
		if alarm == "" && err == nil {
			return nil
		}
		if time.Now().After(end) || !pause(ctx, time.Second) {
			return fmt.Errorf("%w: an earlier alarm has not ended: %q (%v)", errCannot, alarm, err)
		}
	}
}

// alarmAbout returns the text of an active node or link alarm that names n, or "".
func (p *user) alarmAbout(ctx context.Context, n *node) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := p.session(ctx)
	if err != nil {
		return "", err
	}
	alarms, err := c.Alarms(ctx)
	name := regexp.MustCompile(`\b` + n.name + `\b`)
	for _, a := range alarms {
		if a.Active() && a.Kind == fax.AlarmNode && name.MatchString(a.Text) {
			return a.Text, nil
		}
	}
	return "", err
}
