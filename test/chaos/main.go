//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Exit statuses.
const (
	exitGood = iota
	exitBad
	exitNotRun
)

// options holds the command-line flags.
type options struct {
	nodes    int // including branches
	branches int
	layout   string
	sites    []string // of each node, from layout or branches
	duration time.Duration
	seed     uint64
	faults   string
	cycles   int
	each     bool
	speed    float64
	hangs    time.Duration
	program  string
	next     string
	dir      string
	keep     bool
	json     bool
}

func main() {
	if launched() {
		fmt.Fprintln(os.Stderr, "chaos:", becomeNode(os.Args[1:]))
		os.Exit(exitNotRun)
	}
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func parse(args []string, errs io.Writer) (o options, list bool, err error) {
	f := flag.NewFlagSet("chaos", flag.ContinueOnError)
	f.SetOutput(errs)
	f.IntVar(&o.nodes, "nodes", 3, "number of nodes: 2, 3 or 5; with -branches also 1")
	f.IntVar(&o.branches, "branches", 0, "number of further nodes, up to 4, each at a branch")
	f.StringVar(&o.layout, "sites", "", "nodes per site, such as 2+1+1; the only fault is then the loss of the first site, after -duration")
	f.DurationVar(&o.duration, "duration", time.Minute, "inject as many faults as typically take this long")
	f.Uint64Var(&o.seed, "seed", 1, "random seed for faults and workload")
	f.StringVar(&o.faults, "faults", "", "comma-separated fault names, with * as a wildcard, or row numbers (default all)")
	f.BoolVar(&o.each, "each", false, "inject every fault, or one for each item of -faults, in order, ignoring -duration and -cycles")
	f.IntVar(&o.cycles, "cycles", 0, "inject this many faults back to back, ignoring -duration")
	f.Float64Var(&o.speed, "speed", 12, "line seconds per wall-clock second; lower it on a slow machine")
	f.DurationVar(&o.hangs, "hangs", 30*time.Second, "longest disk hang; one hang in four lasts about this long")
	f.StringVar(&o.program, "program", "", "faxmeshd binary to test (default: build it)")
	f.StringVar(&o.next, "next", "", "faxmeshd binary of a later release, for rolling upgrades (default: build it, unless -program is set)")
	f.StringVar(&o.dir, "dir", "", "working directory (default: a temporary one, removed on success)")
	f.BoolVar(&o.keep, "keep", false, "keep the working directory even on success")
	f.BoolVar(&o.json, "json", false, "print the summary as one line of JSON")
	f.BoolVar(&list, "list", false, "list the faults and exit")
	if err := f.Parse(args); err != nil {
		return o, list, err
	}
	validSize := slices.Contains([]int{1, 2, 3, 5}, o.nodes) && o.branches >= 0 && o.branches <= maxBranches && o.nodes+o.branches > 1
	if f.NArg() > 0 || !validSize || o.duration <= 0 || o.cycles < 0 || o.speed < 1 || o.speed > 100 || o.hangs < time.Second {
		return o, list, errors.New("usage: chaos [-nodes 2|3|5] [-branches N] [-duration D] [-seed S] [-faults LIST] [-json]; see -h")
	}
	if o.layout != "" {
		if o.faults != "" || o.each || o.cycles > 0 || o.branches > 0 {
			return o, list, errors.New("-sites excludes -branches, -faults, -each and -cycles")
		}
		o.sites, err = parseSites(o.layout)
		o.nodes = len(o.sites)
	}
	if o.branches > 0 {
		o.sites = sitesWithBranches(o.nodes, o.branches)
		o.nodes = len(o.sites)
	}
	return o, list, err
}

func run(args []string, out, errs io.Writer) int {
	o, list, err := parse(args, errs)
	if err != nil {
		if !errors.Is(err, flag.ErrHelp) {
			fmt.Fprintln(errs, "chaos:", err)
		}
		return exitNotRun
	}
	if list {
		for _, f := range allFaults() {
			fmt.Fprintf(out, "row %2d  %s\n", f.row, f.name)
		}
		for row, why := range uncoveredRows {
			fmt.Fprintf(out, "row %2d  not covered: %s\n", row, why)
		}
		return exitGood
	}
	if os.Getenv(netlab.SandboxVariable) == "" {
		status, err := prepareAndSandbox(o, args)
		if err != nil {
			fmt.Fprintln(errs, "chaos:", err)
			return exitNotRun
		}
		return status
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	s, err := play(ctx, o, errs)
	if err != nil {
		s.Error = err.Error()
		fmt.Fprintln(errs, "chaos:", err)
	}
	s.print(out, o)
	switch {
	case s.OK:
		return exitGood
	case s.Begun:
		return exitBad
	}
	return exitNotRun
}

// prepareAndSandbox builds the binaries and then re-executes chaos in a sandbox.
func prepareAndSandbox(o options, args []string) (status int, err error) {
	if o.dir == "" {
		if o.dir, err = os.MkdirTemp("", "faxmesh-chaos-"); err != nil {
			return 0, err
		}
		args = append(args, "-dir", o.dir)
	} else if err := os.MkdirAll(o.dir, 0o755); err != nil {
		return 0, err
	}
	program, env := "/proc/self/exe", []string(nil)
	if o.program == "" {
		built, err := build(o.dir)
		if err != nil {
			return 0, err
		}
		own, err := newClock(filepath.Join(o.dir, "chaos.clock"))
		if err != nil {
			return 0, err
		}
		args = append(args, "-program", built.now, "-next", built.next)
		program, env = built.chaos, append(env, own.environment())
	}
	status, err = netlab.EnterSandbox(program, args, env...)
	if err == nil && status == exitGood && !o.keep {
		err = os.RemoveAll(o.dir)
	}
	return status, err
}
