package main

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Targets (in ms and KiB) and limits of the notification benchmark.
const (
	maxLatencyP50   = 10.0
	maxLatencyP99   = 100.0
	maxIdleKiB      = 40.0
	maxEventCPU     = 1.0 // in all three nodes together, relative to JetStream
	maxFailoverP99  = 1.5 // relative to JetStream
	growthFactor    = 10  // ratio of the sessions in the two runs
	maxEventGrowth  = 2   // events cost the same, but idle sessions add their keepalives
	maxSessions     = 30_000
	maxInFlight     = 256 // requests in flight
	adminsPerNode   = 4   // administrator connections per node
	requestTimeout  = time.Minute
	lossTimeout     = 5 * time.Minute  // an event later than this is lost; allows for logging in again after a kill
	peerLossTimeout = 10 * time.Second // after the last request, so that a lost event does not prolong the run
)

// notifyOptions configures the notification benchmark.
type notifyOptions struct {
	sessions      int
	rate          int // events per second
	duration      time.Duration
	rest          time.Duration // before memory is measured
	program       string
	parts         []string
	passwordEvery int
	peer          string // NATS server program; "" for none
	growth        bool   // also run with a tenth of the sessions

	first, count int    // if count > 0, this process runs these clients
	seeds        string // node addresses for the clients
	natsDir      string // if set, the clients subscribe to the JetStream cluster in this directory
	secret       string // secret from which the clients' tokens are derived
}

// events returns the number of events per part.
func (o notifyOptions) events() int { return int(o.duration.Seconds() * float64(o.rate)) }

func parseNotify(args []string) (o notifyOptions, err error) {
	flags := flag.NewFlagSet("notify", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.IntVar(&o.sessions, "sessions", 10_000, "number of sessions across three nodes, each with its own account")
	flags.IntVar(&o.rate, "rate", 200, "fax events per second")
	flags.DurationVar(&o.duration, "duration", 10*time.Second, "duration of each part")
	flags.DurationVar(&o.rest, "rest", 31*time.Second, "idle time before measuring memory, or 0 to skip that; nodes release unused memory every 30s")
	flags.StringVar(&o.program, "program", "", "faxmeshd binary to measure (default: build it)")
	parts := flags.String("parts", "undisturbed,follower,leader", "comma-separated parts: kill no node, a follower or the leader")
	flags.IntVar(&o.passwordEvery, "password-every", passwordEvery, "one session in this many logs in with a password and is called back")
	flags.StringVar(&o.peer, "peer", natsProgram, "NATS server to compare with; empty for none")
	flags.BoolVar(&o.growth, "growth", true, "compare with a tenth of the sessions")
	flags.StringVar(&o.natsDir, "nats-dir", "", "")
	flags.IntVar(&o.first, "first", 0, "")
	flags.IntVar(&o.count, "count", 0, "")
	flags.StringVar(&o.seeds, "seeds", "", "")
	if err := flags.Parse(args); err != nil {
		return o, fmt.Errorf("%w; the options are -sessions N -rate N -duration 10s -rest 31s -parts undisturbed,follower,leader -program FILE -password-every N -peer FILE -growth=false", err)
	}
	o.parts = strings.Split(*parts, ",")
	for _, p := range o.parts {
		if p != "undisturbed" && p != "follower" && p != "leader" {
			return o, fmt.Errorf("unknown part %q; choose from undisturbed, follower and leader", p)
		}
	}
	if o.passwordEvery < 1 {
		return o, fmt.Errorf("-password-every is %d; want at least 1", o.passwordEvery)
	}
	if o.secret = os.Getenv(crowdSecret); o.secret == "" {
		o.secret = rand.Text()
	}
	if o.sessions < 3 || o.sessions > maxSessions || o.rate < 1 || o.rate > 10_000 || o.duration < time.Second {
		return o, fmt.Errorf("want 3 to %d sessions, 1 to 10000 events per second and a duration of at least 1s", maxSessions)
	}
	return o, nil
}

// measureNotify measures event delivery with three real nodes and several client processes
// on this machine, and then the same with NATS JetStream. Each event is a comment on one
// account's received fax. Like a sent page, that takes one ledger command and one event, but
// needs no telephone line.
func measureNotify(args []string, out io.Writer) (bars []bar, err error) {
	o, err := parseNotify(args)
	if err != nil {
		return nil, err
	}
	if o.count > 0 {
		return nil, runCrowd(o, os.Stdin, out)
	}
	if err := enoughFiles(o.sessions); err != nil {
		return nil, err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "bench-notify-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if o.program == "" {
		if o.program, err = buildNode(dir); err != nil {
			return nil, err
		}
	}
	t := newTally()
	own, err := measureFaxmesh(ctx, dir, o, t, out)
	if err != nil {
		return nil, err
	}
	bars = ownBars(o, own, t, out)
	if o.peer != "" {
		peer, err := measureJetStream(ctx, dir, o, out)
		if err != nil {
			bars = append(bars, unmeasured("latency relative to JetStream", 1, err))
		} else {
			bars = append(bars, peerBars(own, peer)...)
		}
	}
	if o.growth {
		tenth := o
		tenth.sessions, tenth.duration, tenth.rest = max(3, o.sessions/growthFactor), max(time.Second, o.duration/2), 0
		tenth.parts = slices.DeleteFunc(slices.Clone(o.parts), func(p string) bool { return p == "leader" }) // an election does not grow
		small, err := measureFaxmesh(ctx, dir, tenth, newTally(), out)
		if err != nil {
			return bars, err
		}
		bars = append(bars, growthBars(own, small)...)
	}
	return bars, nil
}

func measureFaxmesh(ctx context.Context, dir string, o notifyOptions, t *tally, out io.Writer) (eventResult, error) {
	r := eventRun{notifyOptions: o, name: "faxmesh", tally: t, lossAfter: lossTimeout, out: out}
	r.printf("creating the accounts")
	c, relays, err := startOffice(ctx, dir, o, t.parseLog)
	if err != nil {
		return eventResult{}, err
	}
	defer c.close()
	if !relays {
		r.printf("this machine has only a loopback address: every node reaches every client, so nothing is relayed")
	}
	r.system, r.nodes = c, c
	return r.measure(ctx)
}

func measureJetStream(ctx context.Context, dir string, o notifyOptions, out io.Writer) (eventResult, error) {
	program, err := exec.LookPath(o.peer)
	if err != nil {
		return eventResult{}, err
	}
	j, err := startJetStream(ctx, dir, program, o.secret)
	if err != nil {
		return eventResult{}, err
	}
	defer j.close()
	o.rest, o.natsDir = 0, j.dir
	r := eventRun{notifyOptions: o, name: "JetStream", system: j, nodes: j.nodes, tally: newTally(), lossAfter: peerLossTimeout, out: out}
	return r.measure(ctx)
}

// ownBars returns the bars that need no second run.
func ownBars(o notifyOptions, own eventResult, t *tally, out io.Writer) (bars []bar) {
	if o.rest > 0 {
		bars = append(bars, atMost("KiB of a node's memory for an idle session", own.idleKiB, maxIdleKiB))
	}
	for _, part := range notifyParts {
		p, ran := own.parts[part.flag]
		if !ran {
			continue
		}
		bars = append(bars, t.latencies(part.name, part.victim == nil, out)...)
		bars = append(bars, atMost("events lost, "+part.name, float64(p.lost), 0), atMost("events doubled, "+part.name, float64(p.doubled), 0),
			info("ms from the request, "+part.name+", p50", p.p50), info("ms from the request, "+part.name+", p99", p.p99))
		maxFailed := 0
		if part.victim != nil {
			maxFailed = o.events() / 100 // requests in flight at the victim; more would hide an outage from p99
		}
		bars = append(bars, atMost("commands without an answer, "+part.name, float64(p.failed), float64(maxFailed)))
		if part.victim == nil {
			bars = append(bars, p.cpu.bars()...)
		}
	}
	return bars
}

// peerBars compares the processor time, and the latencies from the request to the client's handler.
// Events that the peer loses do not count against it.
func peerBars(own, peer eventResult) (bars []bar) {
	for _, part := range notifyParts {
		p, ran := peer.parts[part.flag]
		if !ran {
			continue
		}
		maxP99 := maxFailoverP99
		if part.victim == nil {
			maxP99 = 1
			if p.cpu[0].worked > 0 { // only Linux reports it
				bars = append(bars, atMost("processor time for an event, relative to JetStream",
					float64(own.parts[part.flag].cpu[0].worked)/float64(p.cpu[0].worked), maxEventCPU))
			}
			bars = append(bars, info("ms of a processor for an event, JetStream's servers", milliseconds(p.cpu[0].worked)),
				atMost("p50 relative to JetStream, "+part.name, own.parts[part.flag].p50/p.p50, 1))
		}
		bars = append(bars, atMost("p99 relative to JetStream, "+part.name, own.parts[part.flag].p99/p.p99, maxP99),
			info("JetStream's lost events, "+part.name, float64(p.lost)))
	}
	return bars
}

// growthBars compares a run with one that has a tenth of the sessions and the same event rate.
func growthBars(full, tenth eventResult) []bar {
	bars := []bar{atMost("memory, relative to a tenth of the sessions", full.memory/tenth.memory, growthFactor)}
	if p, ran := tenth.parts["undisturbed"]; ran && p.cpu[0].worked > 0 {
		bars = append(bars, atMost("processor time for an event, relative to a tenth of the sessions",
			float64(full.parts["undisturbed"].cpu[0].worked)/float64(p.cpu[0].worked), maxEventGrowth))
	}
	if p, ran := tenth.parts["follower"]; ran {
		bars = append(bars, atMost("p99 with a follower killed, relative to a tenth of the sessions", full.parts["follower"].p99/p.p99, growthFactor))
	}
	return bars
}

// File descriptor needs. A client has its connection, its listener and a callback from a
// node. A node has one per client and per callback. Every process needs some more.
const (
	filesOfSession = 3
	filesCalls     = 1024 // notify.MaxConnections of a node
	filesBeside    = 512
)

// enoughFiles checks the limit on open files. One node may have to serve all clients.
func enoughFiles(sessions int) error {
	most, err := maxOpenFiles()
	if err != nil {
		return err
	}
	need := uint64(max(filesOfSession*min(sessions, crowdSize), sessions+filesCalls) + filesBeside)
	if most < need {
		return fmt.Errorf("%d sessions need %d open files in a process, and the limit is %d: raise it with ulimit -Hn %d", sessions, need, most, need)
	}
	return nil
}
