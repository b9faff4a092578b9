package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// This file simulates the plans in docs/develop/design.md, "Beyond one cluster". Nothing that it models
// is built. Only unitCosts are measured; the constants are assumptions.
const (
	planFaxes       = 100e6 // a day, in all regions
	planKeptDays    = 30    // for which a fax's record stays in the ledger
	planLocalDays   = 7     // for which its document stays on nodes
	planArchiveDays = 3650  // for which its document stays in object storage
	planDocument    = 165e3 // bytes of five pages
	planCopies      = 2
	planNodeDisk    = 4e12 // bytes of documents on a node
	planPeakHour    = 0.15 // share of a day's faxes
	planCommits     = 4    // cost of a fax from submission to result, in submissions
	planForwarded   = 0.1  // share of faxes that a second cluster also handles
	planSkew        = 1.3  // load of the busiest cluster, relative to the mean
	planWait        = 1.0  // seconds for a command in the peak hour, p99
	planLedger      = ledger.MaxSnapshot / 2
)

// unitCosts holds the measured inputs of the simulation.
type unitCosts struct {
	ledgerBytes  float64 // per fax
	submitTime   float64 // seconds for one submission, without batching
	joinRate     float64 // bytes of ledger per second
	failoverTime float64 // seconds
}

// plan is a simulated installation of equal clusters.
type plan struct {
	clusters      int
	faxes         float64 // a day, in the busiest cluster
	ledger, join  float64 // its bytes of ledger; seconds to add a node
	wait          float64 // p99 seconds for a command in its peak hour, which includes a failover
	nodes         int     // that it needs for documents, with object storage
	nodesWithout  int     // without object storage
	archivedBytes float64 // in object storage, for all clusters
}

// simulate returns the installation with the fewest clusters, in steps of 5 %, that handles the
// given faxes a day within planLedger and planWait. ok is false if no number of clusters does.
func simulate(c unitCosts, faxes float64) (p plan, ok bool) {
	for p.clusters = 1; float64(p.clusters) <= faxes; p.clusters += max(1, p.clusters/20) {
		if p.faxes = faxes; p.clusters > 1 {
			p.faxes *= (1 + planForwarded) * planSkew / float64(p.clusters)
		}
		p.ledger = p.faxes * planKeptDays * c.ledgerBytes
		rate := p.faxes * planPeakHour * planCommits / 3600
		if p.ledger > planLedger || rate*c.submitTime >= 1 {
			continue
		}
		if p.wait = peakHourWait(c, rate); p.wait > planWait {
			continue
		}
		nodes := func(days float64) int {
			return max(3, int(math.Ceil(p.faxes*days*planDocument*planCopies/planNodeDisk)))
		}
		p.join, p.nodes, p.nodesWithout = p.ledger/c.joinRate, nodes(planLocalDays), nodes(planArchiveDays)
		p.archivedBytes = faxes * (planArchiveDays - planLocalDays) * planDocument
		return p, true
	}
	return p, false
}

// peakHourWait simulates an hour of commands that arrive at random, rate per second, at a leader
// that commits one at a time and fails once. It returns the p99 of their latencies in seconds.
func peakHourWait(c unitCosts, rate float64) float64 {
	const hour, failure = 3600, 1800
	random := rand.New(rand.NewPCG(1, 1))
	waits, free := []float64{c.submitTime}, 0.0
	for now := random.ExpFloat64() / rate; now < hour; now += random.ExpFloat64() / rate {
		begin := max(now, free)
		if begin >= failure {
			begin = max(begin, failure+c.failoverTime)
		}
		free = begin + c.submitTime
		waits = append(waits, free-now)
	}
	slices.Sort(waits)
	return waits[len(waits)*99/100]
}

// simulationBars reports the limits and the plan that follow from a cluster's measurements.
func simulationBars(s scaleCosts) []bar {
	c := unitCosts{s.ledger * (1 << 20) / float64(s.faxes), s.submit / 1000, s.ledger * (1 << 20) / s.join, s.failover}
	bars := []bar{
		info("bytes of ledger per fax", c.ledgerBytes),
		info("extrapolated: million faxes in the largest ledger", ledger.MaxSnapshot/c.ledgerBytes/1e6),
	}
	p, ok := simulate(c, planFaxes)
	if !ok {
		return append(bars, unmeasured("simulated: clusters", 0, fmt.Errorf("a submission takes more than %v s", planWait)))
	}
	return append(bars,
		info("simulated: clusters for 100 million faxes a day", float64(p.clusters)),
		info("simulated: thousand faxes a day in the busiest", p.faxes/1000),
		info("simulated: its GiB of ledger", p.ledger/(1<<30)),
		info("simulated: minutes to add a node to it", p.join/60),
		info("simulated: ms for a command in its peak hour, p99", p.wait*1000),
		info("simulated: its nodes, with object storage", float64(p.nodes)),
		info("simulated: its nodes, without", float64(p.nodesWithout)),
		info("simulated: PB of object storage after ten years", p.archivedBytes/1e15))
}
