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
)

const (
	sitesTimeout = 15 * time.Minute // for one congestion control
	sitesDir     = "FAXMESH_BENCH_SITES"
)

type sitesOptions struct {
	rows               []int
	tcp, program, logs string
	branches           int
}

func (o sitesOptions) wants(rows ...int) bool {
	return slices.ContainsFunc(rows, func(row int) bool { return slices.Contains(o.rows, row) })
}

// measureSites measures a cluster of three fast sites and nine branches on thin links. It runs itself
// in a sandbox once for each congestion control.
func measureSites(args []string, out io.Writer) (bars []bar, err error) {
	o := sitesOptions{rows: []int{1, 2, 3, 4, 5, 6}}
	flags := flag.NewFlagSet("sites", flag.ContinueOnError)
	flags.Func("rows", "1: time of a scan at a branch, 2: its bytes, 3: head office, 4: delay during background work, 5: its rate, 6: idle traffic (default all)", numbersUpTo(&o.rows, rowIdle))
	flags.StringVar(&o.tcp, "tcp", "bbr,reno", "congestion controls, from net.ipv4.tcp_allowed_congestion_control")
	flags.StringVar(&o.program, "program", "", "faxmeshd to measure; by default it is built")
	flags.StringVar(&o.logs, "logs", "", "existing directory for the nodes' logs")
	flags.IntVar(&o.branches, "branches", 9, "number of branches")
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	if o.branches < 2 || o.branches > 99 {
		return nil, errors.New("-branches must be from 2 to 99")
	}
	if dir := os.Getenv(sitesDir); dir != "" {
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
	for tcp := range strings.SplitSeq(o.tcp, ",") {
		some, failure := sitesInSandbox(dir, slices.Concat([]string{"sites"}, args, []string{"-tcp", tcp, "-program", o.program}))
		for _, b := range some {
			b.Name = tcp + ": " + b.Name
			bars = append(bars, b)
		}
		if failure != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", tcp, failure))
		}
	}
	return bars, err
}

func sitesInSandbox(parent string, args []string) ([]bar, error) {
	dir, err := os.MkdirTemp(parent, "")
	if err != nil {
		return nil, err
	}
	if status, err := netlab.EnterSandbox("/proc/self/exe", args, sitesDir+"="+dir); err != nil || status != 0 {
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
	for _, step := range []struct {
		name   string
		wanted bool
		run    func(context.Context) error
	}{
		{"starting head office", true, w.startOffice},
		{"converting scans", w.wants(rowScanTime), w.timeConversion},
		{"starting the data centres", true, w.startCentres},
		{"starting the branches", true, w.startBranches},
		{"submitting a scan at a branch", w.wants(rowScanTime, rowScanBytes), w.scanAtBranch},
		{"submitting at head office", w.wants(rowOffice), w.scansAtOffice},
		{"idling", w.wants(rowIdle), w.idle},
		{"importing faxes", w.wants(rowDelay, rowRate), w.importFaxes},
		{"background work", w.wants(rowDelay, rowRate), w.backgroundWork},
	} {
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
	fmt.Fprintf(w.out, "%s, %3.0f s: %s\n", w.tcp, time.Since(w.begun).Seconds(), fmt.Sprintf(format, args...))
}

func (w *wan) report(row int, bars ...bar) {
	if w.wants(row) {
		w.bars = append(w.bars, bars...)
	}
}
