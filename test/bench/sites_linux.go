package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Rows of the sites benchmark.
const (
	rowScanTime = 1 + iota
	rowScanBytes
	rowOffice
	rowDelay
	rowRate
	rowIdle

	// The chain's rows.
	rowTraffic
	rowHoldings
	rowMails
	rowReboots
	rowHeight
)

var (
	thinRows  = []int{rowScanTime, rowScanBytes, rowOffice, rowDelay, rowRate, rowIdle}
	chainRows = []int{rowTraffic, rowHoldings, rowMails, rowReboots, rowHeight}
)

const (
	sitesTimeout = 20 * time.Minute // for one sandbox
	sitesDir     = "FAXMESH_BENCH_SITES"
	sitesPart    = "FAXMESH_BENCH_SITES_PART"
	chainPart    = "chain"
)

type sitesOptions struct {
	rows               []int
	tcp, program, logs string
	branches           int // on thin links
	chainSize          int // servers
}

func (o sitesOptions) wants(rows ...int) bool {
	return slices.ContainsFunc(rows, func(row int) bool { return slices.Contains(o.rows, row) })
}

// measureSites measures a cluster of three fast sites and nine branches on thin links, and then a
// chain of many sites. It runs itself in a sandbox once for each congestion control, and once for the chain.
func measureSites(args []string, out io.Writer) (bars []bar, err error) {
	o := sitesOptions{rows: slices.Concat(thinRows, chainRows)}
	flags := flag.NewFlagSet("sites", flag.ContinueOnError)
	flags.Func("rows", "1: time of a scan at a branch, 2: its bytes, 3: head office, 4: delay during background work, 5: its rate, 6: idle traffic; "+
		"in the chain, 7: idle traffic, 8: what branches hold, 9: mails, 10: reboots, 11: height of Sites (default all)", numbersUpTo(&o.rows, rowHeight))
	flags.BoolFunc("chain", "measure only the chain: rows 7 to 11", func(string) error { o.rows = chainRows; return nil })
	flags.IntVar(&o.chainSize, "servers", 40, "number of servers in the chain")
	flags.StringVar(&o.tcp, "tcp", "bbr,reno", "congestion controls, from net.ipv4.tcp_allowed_congestion_control")
	flags.StringVar(&o.program, "program", "", "faxmeshd to measure; by default it is built")
	flags.StringVar(&o.logs, "logs", "", "existing directory for the nodes' logs")
	flags.IntVar(&o.branches, "branches", 9, "number of branches on thin links")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if o.branches < 2 || o.branches > 99 {
		return nil, errors.New("-branches must be from 2 to 99")
	}
	if o.chainSize < fastSites+2 || o.chainSize > 99 {
		return nil, errors.New("-servers must be from 5 to 99")
	}
	if dir := os.Getenv(sitesDir); dir != "" {
		if os.Getenv(sitesPart) == chainPart {
			return nil, o.runInside(dir, out, measureChain)
		}
		return nil, o.runInside(dir, out, (*wan).measure)
	}
	dir, err := os.MkdirTemp("", "bench-sites-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if o.program == "" {
		o.program, err = buildNode(dir)
	} else {
		o.program, err = filepath.Abs(o.program)
	}
	if err != nil {
		return nil, err
	}
	measure := func(part, tcp string) {
		some, failure := sitesInSandbox(dir, slices.Concat([]string{"sites"}, args, []string{"-tcp", tcp, "-program", o.program}), sitesPart+"="+part)
		for _, b := range some {
			b.Name = part + ": " + b.Name
			bars = append(bars, b)
		}
		if failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", part, failure))
		}
	}
	if o.wants(thinRows...) {
		for tcp := range strings.SplitSeq(o.tcp, ",") {
			measure(tcp, tcp)
		}
	}
	if o.wants(chainRows...) {
		measure(chainPart, "reno") // every kernel has it
	}
	return bars, err
}

func sitesInSandbox(parent string, args []string, env ...string) ([]bar, error) {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return nil, err
	}
	if status, err := netlab.EnterSandbox("/proc/self/exe", args, append(env, sitesDir+"="+dir)...); err != nil || status != 0 {
		return nil, cmp.Or(err, fmt.Errorf("the sandbox exited with status %d", status))
	}
	var r result
	file, err := os.ReadFile(filepath.Join(dir, "result"))
	if err = cmp.Or(err, json.Unmarshal(file, &r)); err == nil && r.Error != "" {
		err = errors.New(r.Error)
	}
	return r.Bars, err
}

// runInside writes the result to dir. The nodes end with the sandbox.
func (o sitesOptions) runInside(dir string, out io.Writer, measure func(*wan, context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), sitesTimeout)
	defer cancel()
	w := &wan{sitesOptions: o, cluster: nodes{dir: dir, program: o.program}, wire: netlab.NewWire(1), out: out, begun: time.Now()}
	w.part = cmp.Or(os.Getenv(sitesPart), o.tcp)
	var r result
	if err := errors.Join(measure(w, ctx), w.saveLogs()); err != nil {
		r.Error = err.Error()
	}
	r.Bars = w.bars
	file, err := json.Marshal(r)
	return cmp.Or(err, os.WriteFile(filepath.Join(dir, "result"), file, 0o600))
}

func (w *wan) measure(ctx context.Context) error {
	if err := netlab.SetUpSandbox(w.wire); err != nil {
		return err
	}
	return w.perform(ctx, []sitesStep{
		{"starting head office", true, w.startOffice},
		{"converting scans", w.wants(rowScanTime), w.timeConversion},
		{"starting the data centres", true, w.startCentres},
		{"starting the branches", true, w.startBranches},
		{"submitting a scan at a branch", w.wants(rowScanTime, rowScanBytes), w.scanAtBranch},
		{"submitting at head office", w.wants(rowOffice), w.scansAtOffice},
		{"idling", w.wants(rowIdle), w.idle},
		{"importing faxes", w.wants(rowDelay, rowRate), w.importFaxes},
		{"background work", w.wants(rowDelay, rowRate), w.backgroundWork},
	})
}

type sitesStep struct {
	name   string
	wanted bool
	run    func(context.Context) error
}

func (w *wan) perform(ctx context.Context, steps []sitesStep) error {
	for _, step := range steps {
		if !step.wanted {
			continue
		}
		w.logf("%s", step.name)
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return nil
}

func (w *wan) logf(format string, args ...any) {
	fmt.Fprintf(w.out, "%s, %3.0f s: %s\n", w.part, time.Since(w.begun).Seconds(), fmt.Sprintf(format, args...))
}

func (w *wan) report(row int, bars ...bar) {
	if w.wants(row) {
		w.bars = append(w.bars, bars...)
	}
}
