package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// Targets for a cluster.
const (
	maxLeaderless  = 2.0   // seconds, p99
	maxHandOver    = 50.0  // ms, after a graceful stop of the leader
	maxTakeOver    = 5.0   // seconds until a dead node's queued jobs are dialled elsewhere
	maxStart       = 3.0   // seconds to start a node with a million records
	maxStartMemory = 200.0 // MiB after that start
)

// maxSubmitters limits -clients to the uploads that one node accepts at a time.
const maxSubmitters = 128

// clusterParts lists the values of -parts.
var clusterParts = []string{"submit", "cost", "growth", "leader", "takeover", "start"}

// clusterBench holds the options of the cluster benchmark.
type clusterBench struct {
	parts   []string
	slice   time.Duration // of each submission rate
	nodes   []int         // cluster sizes for submissions
	clients []int         // numbers of submitting clients
	peers   []string      // viaSendfax, viaHfaxd
	rate    int           // submissions a second, for the cost part
	jobs    int           // for the growth part
	kills   int
	records int
	dir     string
	program string
	out     io.Writer
}

// measureCluster benchmarks nodes on the loopback interface.
func measureCluster(args []string, out io.Writer) (bars []bar, err error) {
	b := clusterBench{out: out, nodes: []int{3, 1}, clients: []int{1, 16, 64}}
	flags := flag.NewFlagSet("cluster", flag.ContinueOnError)
	flags.DurationVar(&b.slice, "slice", 4*time.Second, "how long to measure each submission rate")
	flags.Func("nodes", "cluster sizes for submissions (default 3,1)", numbersUpTo(&b.nodes, len(nodeNames)))
	flags.Func("clients", "numbers of submitting clients (default 1,16,64)", numbersUpTo(&b.clients, maxSubmitters))
	peers := flags.String("peers", viaSendfax+","+viaHfaxd, "comma-separated ways of submitting to HylaFAX; empty for none")
	flags.IntVar(&b.rate, "rate", 100, "submissions a second at which processor time is compared with HylaFAX")
	flags.IntVar(&b.jobs, "jobs", 20_000, "number of submissions for the growth benchmark")
	flags.IntVar(&b.kills, "kills", 20, "how many times to kill the leader")
	flags.IntVar(&b.records, "records", 1_000_000, "number of fax records for the start benchmark")
	parts := flags.String("parts", strings.Join(clusterParts, ","), "comma-separated parts to measure")
	flags.StringVar(&b.program, "program", "", "faxmeshd binary to measure (default: build it)")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	b.parts = strings.Split(*parts, ",")
	for _, p := range b.parts {
		if !slices.Contains(clusterParts, p) {
			return nil, fmt.Errorf("unknown part %q; choose from %s", p, strings.Join(clusterParts, ", "))
		}
	}
	b.peers = strings.FieldsFunc(*peers, func(r rune) bool { return r == ',' })
	for _, p := range b.peers {
		if p != viaSendfax && p != viaHfaxd {
			return nil, fmt.Errorf("unknown peer %q; choose from %s, %s", p, viaSendfax, viaHfaxd)
		}
	}
	if flags.NArg() > 0 || b.slice <= 0 || b.rate < 1 || b.kills < 1 || b.records < 1 || b.jobs < 10 {
		return nil, errors.New("want no arguments, at least 10 jobs, and a slice, rate, kills and records above 0")
	}
	if b.dir, err = os.MkdirTemp("", "bench-cluster-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(b.dir)
	if b.program == "" {
		if b.program, err = buildNode(b.dir); err != nil {
			return nil, err
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for _, p := range b.parts {
		more, err := b.measure(ctx, p)
		bars = append(bars, more...)
		if ctx.Err() != nil {
			return bars, fmt.Errorf("%s: %w", p, err)
		}
		if err != nil {
			fmt.Fprintf(out, "%s: %v\n", p, err)
			bars = append(bars, b.missing(p, more, err)...)
		}
	}
	return bars, nil
}

// missing returns failed bars for the measurements that a part did not reach.
func (b *clusterBench) missing(part string, measured []bar, why error) (bars []bar) {
	for _, m := range b.barsOf(part) {
		if !slices.ContainsFunc(measured, func(have bar) bool { return have.Name == m.Name }) {
			bars = append(bars, unmeasured(m.Name, m.Bar, why))
		}
	}
	return bars
}

// barsOf returns the bars of a part, without values.
func (b *clusterBench) barsOf(part string) (bars []bar) {
	switch part {
	case "submit":
		bars = b.submitBars()
	case "cost":
		bars = []bar{{Name: costName, Bar: maxCost}}
	case "growth":
		bars = []bar{{Name: timeGrowthName, Bar: maxTimeGrowth}, {Name: memoryGrowthName, Bar: maxMemoryGrowth}}
	case "leader":
		bars = []bar{{Name: leaderlessName, Bar: maxLeaderless}, {Name: handOverName, Bar: maxHandOver}}
	case "takeover":
		bars = []bar{{Name: takeOverName, Bar: maxTakeOver}}
	case "start":
		bars = []bar{{Name: b.startName(), Bar: maxStart}, {Name: b.startMemoryName(), Bar: maxStartMemory}}
	}
	return bars
}

// Names of the bars.
const (
	leaderlessName = "s without a leader, p99"
	handOverName   = "ms without a leader after a graceful stop, median"
	takeOverName   = "s until waiting jobs are taken over"
)

func (b *clusterBench) startName() string {
	return fmt.Sprintf("s to start with %d records", b.records)
}
func (b *clusterBench) startMemoryName() string {
	return fmt.Sprintf("MiB of memory with %d records", b.records)
}

func (b *clusterBench) measure(ctx context.Context, part string) ([]bar, error) {
	switch part {
	case "submit":
		return b.submit(ctx)
	case "cost":
		return b.cost(ctx)
	case "growth":
		return b.growth(ctx)
	case "start":
		return b.start(ctx)
	}
	c, err := startCluster(ctx, b.dir, part, b.program, len(nodeNames))
	if err != nil {
		return nil, err
	}
	defer c.close()
	if part == "leader" {
		return b.leader(ctx, c)
	}
	return b.takeOver(ctx, c)
}

// numbersUpTo returns a flag parser that stores comma-separated numbers from 1 to limit in list.
func numbersUpTo(list *[]int, limit int) func(string) error {
	return func(value string) error {
		*list = nil
		for field := range strings.SplitSeq(value, ",") {
			n, err := strconv.Atoi(field)
			if err != nil || n < 1 || n > limit || slices.Contains(*list, n) {
				return fmt.Errorf("want different numbers from 1 to %d, separated by commas", limit)
			}
			*list = append(*list, n)
		}
		return nil
	}
}
