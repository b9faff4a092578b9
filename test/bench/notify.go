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
	maxLatencyP99  = 100.0    // without a fault
	maxCallableP99 = 3000.0   // with a frozen node, for clients that other nodes can call
	maxOtherP99    = 10_000.0 // with a frozen node, for other clients
	maxClickToPage = 10_000.0
	maxIdleKiB     = 40.0
	loginSettling  = 3 * time.Second // for the nodes to exchange and record the logins
	growthFactor   = 10              // ratio of the sessions in the two runs
	maxEventGrowth = 2               // events cost the same, but idle sessions add their keepalives
	maxSessions    = 30_000
	maxInFlight    = 256 // requests in flight
	adminsPerNode  = 4   // administrator connections per node
	requestTimeout = time.Minute
	lossTimeout    = time.Minute // after the last request; a later event is lost
)

const allNotifyParts = "undisturbed,follower,leader,browser,lossy"

// notifyOptions configures the notification benchmark.
type notifyOptions struct {
	sessions int
	rate     int // events per second
	duration time.Duration
	rest     time.Duration // before memory is measured
	program  string
	parts    []string
	peer     string // NATS server program; "" for none
	growth   bool   // also run with a tenth of the sessions

	first, count int    // if count > 0, this process runs these clients
	seeds        string // node addresses for the clients
	natsDir      string // if set, the clients subscribe to the JetStream cluster in this directory
	secret       string // secret from which the administrator's token is derived
}

// events returns the number of events per part.
func (o notifyOptions) events() int { return int(o.duration.Seconds() * float64(o.rate)) }

func parseNotify(args []string) (o notifyOptions, err error) {
	flags := flag.NewFlagSet("notify", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.IntVar(&o.sessions, "sessions", 1000, "number of sessions across three nodes, each with its own account")
	flags.IntVar(&o.rate, "rate", 100, "fax events per second")
	flags.DurationVar(&o.duration, "duration", 15*time.Second, "duration of each part")
	flags.DurationVar(&o.rest, "rest", 0, "idle time before measuring memory, or 0 to skip that; nodes release unused memory every 30s")
	flags.StringVar(&o.program, "program", "", "faxmeshd binary to measure (default: build it)")
	parts := flags.String("parts", allNotifyParts, "comma-separated parts")
	flags.StringVar(&o.peer, "peer", natsProgram, "NATS server to compare with; empty for none")
	flags.BoolVar(&o.growth, "growth", false, "compare with a tenth of the sessions")
	flags.StringVar(&o.natsDir, "nats-dir", "", "")
	flags.IntVar(&o.first, "first", 0, "")
	flags.IntVar(&o.count, "count", 0, "")
	flags.StringVar(&o.seeds, "seeds", "", "")
	if err := flags.Parse(args); err != nil {
		return o, fmt.Errorf("%w; the options are -sessions N -rate N -duration 15s -rest 31s -parts %s -program FILE -peer FILE -growth",
			err, allNotifyParts)
	}
	o.parts = strings.Split(*parts, ",")
	for _, p := range o.parts {
		if !slices.Contains(strings.Split(allNotifyParts, ","), p) {
			return o, fmt.Errorf("unknown part %q; choose from %s", p, allNotifyParts)
		}
	}
	if o.secret = os.Getenv(crowdSecret); o.secret == "" {
		o.secret = rand.Text()
	}
	if o.sessions < 5 || o.sessions > maxSessions || o.rate < 1 || o.rate > 10_000 || o.duration < time.Second {
		return o, fmt.Errorf("want 5 to %d sessions, 1 to 10000 events per second and a duration of at least 1s", maxSessions)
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
	own, err := measureFaxmesh(ctx, dir, o, out)
	if err != nil {
		return nil, err
	}
	bars = append(ownBars(o, own), own.browser...)
	if slices.Contains(o.parts, "lossy") {
		bars = append(bars, lossyBar(ctx, o.sessions))
	}
	if o.peer != "" && len(own.parts) > 0 {
		peer, err := measureJetStream(ctx, dir, o, out)
		if err != nil {
			bars = append(bars, unmeasured("latency relative to JetStream", 1, err))
		} else {
			bars = append(bars, peerBars(own, peer)...)
		}
	}
	if o.growth {
		tenth := o
		tenth.sessions, tenth.duration, tenth.rest = max(5, o.sessions/growthFactor), max(time.Second, o.duration/2), 0
		tenth.parts = slices.DeleteFunc(slices.Clone(o.parts), func(p string) bool { return p != "undisturbed" && p != "follower" })
		small, err := measureFaxmesh(ctx, dir, tenth, out)
		if err != nil {
			return bars, err
		}
		bars = append(bars, growthBars(own, small)...)
	}
	return bars, nil
}

func measureFaxmesh(ctx context.Context, dir string, o notifyOptions, out io.Writer) (eventResult, error) {
	r := eventRun{notifyOptions: o, name: "faxmesh", tally: newTally(), out: out}
	r.printf("creating the accounts")
	c, err := startOffice(ctx, dir, o)
	if err != nil {
		return eventResult{}, err
	}
	defer c.close()
	r.system, r.nodes = c, c
	result, err := r.measure(ctx)
	if err == nil && slices.Contains(o.parts, "browser") {
		result.browser = c.browserBars(ctx)
	}
	return result, err
}

// lossyBar counts the clients that leave a working node on a slow, lossy link. Virtual time is
// available only to tests, so it runs one.
func lossyBar(ctx context.Context, clients int) bar {
	const name = "needless moves in 10 min at 600 ms and 2 % loss (simulated)"
	output, err := exec.CommandContext(ctx, "go", "test", "github.com/faxmesh/faxmesh/clientlib",
		"-v", "-run", "^TestLossyLink$", fmt.Sprint("-lossy-clients=", clients)).CombinedOutput()
	_, rest, _ := strings.Cut(string(output), "moves: ")
	var moves float64
	_, errScan := fmt.Sscan(rest, &moves)
	if errScan != nil || err != nil && moves <= 0 {
		return unmeasured(name, 0, fmt.Errorf("go test: %v: %.500s", err, output))
	}
	return atMost(name, moves, 0)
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
	r := eventRun{notifyOptions: o, name: "JetStream", system: j, nodes: j.nodes, tally: newTally(), out: out}
	return r.measure(ctx)
}

// ownBars returns the bars that need no second run.
func ownBars(o notifyOptions, own eventResult) (bars []bar) {
	if o.rest > 0 {
		bars = append(bars, atMost("KiB of a node's memory for an idle session", own.idleKiB, maxIdleKiB))
	}
	for _, part := range notifyParts {
		p, ran := own.parts[part.flag]
		if !ran {
			continue
		}
		bars = append(bars,
			atMost("events lost, "+part.name, float64(p.lost), 0),
			atMost("events doubled, "+part.name, float64(p.doubled), 0),
			atMost("commands without an answer, "+part.name, float64(p.failed), 0),
			info("ms to any client, "+part.name+", p50", p.p50))
		if part.victim == nil {
			bars = append(bars, atMost("ms to any client, "+part.name+", p99", p.p99, maxLatencyP99))
			bars = append(bars, p.cpu.bars()...)
			continue
		}
		bars = append(bars,
			atMost("ms to a callable client, "+part.name+", p99", p.callableP99, maxCallableP99),
			atMost("ms to any other client, "+part.name+", p99", p.otherP99, maxOtherP99))
	}
	return bars
}

// peerBars compares the processor time, and the latencies from the request to the client's handler.
// Events that the peer loses do not count against it. The ratios without a fault have no target,
// because the peer neither syncs nor checks rights.
func peerBars(own, peer eventResult) (bars []bar) {
	for _, part := range notifyParts {
		p, ran := peer.parts[part.flag]
		if !ran {
			continue
		}
		ours := own.parts[part.flag]
		bars = append(bars, info("JetStream's lost events, "+part.name, float64(p.lost)))
		if part.victim != nil {
			bars = append(bars, atMost("callable p99 relative to JetStream, "+part.name, ours.callableP99/p.p99, 1))
			continue
		}
		bars = append(bars,
			info("p50 relative to JetStream, "+part.name, ours.p50/p.p50),
			info("p99 relative to JetStream, "+part.name, ours.p99/p.p99))
		if p.cpu[0].worked > 0 { // only Linux reports it
			bars = append(bars,
				info("ms of a processor for an event, JetStream's servers", milliseconds(p.cpu[0].worked)),
				info("processor time for an event, relative to JetStream", float64(ours.cpu[0].worked)/float64(p.cpu[0].worked)))
		}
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
		bars = append(bars, atMost("p99 with a follower frozen, relative to a tenth of the sessions",
			full.parts["follower"].p99/p.p99, growthFactor))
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
