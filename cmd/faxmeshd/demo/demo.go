// Package demo runs three sites in one process, with simulated links and telephone lines.
// A visitor causes faults in the browser, or a script does and checks each step.
package demo

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"time"
)

// DefaultSpeed shortens a one-minute call to a few seconds.
const DefaultSpeed = 20

// The demo's timeout is baseTimeout plus sipTimeout plus callTimeout, which is in line time and so scales
// with the speed.
const (
	callTimeout = 4 * time.Minute
	baseTimeout = 90 * time.Second
)

// ErrUntrue means that a check of the demo failed.
var ErrUntrue = errors.New("demo checks failed")

//go:embed referral.tif
var referral []byte

// Options configures Run.
type Options struct {
	Once  bool      // exit after the scenario
	JSON  bool      // print the timeline as JSON lines
	Speed float64   // line seconds per wall-clock second; 0: DefaultSpeed
	Data  string    // data directory to keep; empty: a temporary one
	Out   io.Writer // receives the timeline
	Log   *slog.Logger
}

// scripted reports whether the scenario runs, instead of a visitor's controls.
func (o Options) scripted() bool { return o.Once || o.JSON }

// Run starts a demo cluster. With opt.Once or opt.JSON, it runs a scenario of faxes and faults. Unless
// opt.Once is set, the nodes then run until ctx is done. The error wraps ErrUntrue if a check failed.
func Run(ctx context.Context, opt Options) (err error) {
	opt.Speed = cmp.Or(opt.Speed, DefaultSpeed)
	if opt.Log == nil {
		opt.Log = slog.New(slog.DiscardHandler)
	}
	dir := opt.Data
	if dir == "" {
		if dir, err = os.MkdirTemp("", "faxmesh-demo-"); err != nil {
			return fmt.Errorf("cannot create the demo directory: %w", err)
		}
		defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	}
	timeline := NewTimeline(opt.Out, opt.JSON)
	if !opt.scripted() {
		timeline = NewTimeline(io.Discard, false)
	}
	limit, cancel := context.WithTimeout(ctx, baseTimeout+sipTimeout+time.Duration(float64(callTimeout)*max(1/opt.Speed, 0.15)))
	defer cancel()

	s := newEnv(dir, opt, timeline)
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.setUp(limit); err != nil {
		return fmt.Errorf("cannot start the demo cluster: %w", err)
	}
	if !opt.scripted() {
		if err := s.openForVisitor(limit); err != nil {
			return fmt.Errorf("cannot set up the demo's organisation: %w", err)
		}
		<-ctx.Done()
		fmt.Fprintln(opt.Out, "Stopping the servers.")
		return nil
	}
	if err := runScenario(limit, s); err != nil {
		if ctx.Err() != nil {
			return nil // interrupted by the user
		}
		timeline.Check(false, "%v", err)
	}
	if failed := timeline.Done(); len(failed) > 0 {
		return fmt.Errorf("%w: %s", ErrUntrue, strings.Join(failed, "; "))
	}
	if !opt.Once {
		<-ctx.Done()
		timeline.print("demo", "stopping", "stopping the nodes", nil)
	}
	return nil
}
