package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/lines"
)

// Timeouts of a test call.
const (
	testOpenTimeout   = 30 * time.Second // to open both modems
	testCallTimeout   = 5 * time.Minute  // one page at the slowest rate
	testHangupTimeout = 30 * time.Second // for the called line, after the calling line has finished
)

type lineTestFlags struct {
	dir  string
	dial string
	json bool
}

type testCallResult struct {
	From      string  `json:"from"`
	To        string  `json:"to"`
	Dialled   string  `json:"dialled"`
	Sent      string  `json:"sent"`     // status name reported by the calling line
	Received  string  `json:"received"` // status name reported by the called line, or "no-ring"
	Sentence  string  `json:"sentence"`
	Rate      string  `json:"rate"`
	ECM       bool    `json:"ecm"`
	Coding    string  `json:"coding"`
	Seconds   float64 `json:"seconds"` // line time from answer to hang-up
	Identical bool    `json:"identical"`

	transcripts [2]string
}

// neverRang is the called line's status if no call arrived.
const neverRang = "no-ring"

func (r *testCallResult) ok() bool {
	return r.Identical && r.Sent == status.OK.String() && r.Received == status.OK.String()
}

func (a *app) linesTestCommand() *cobra.Command {
	var t lineTestFlags
	cmd := &cobra.Command{
		Use:   "test [TRUNK | FROM TO]",
		Short: "Check a SIP trunk, or send a test page from one line to another",
		Long: `Send a test page from one line of this machine to another, and report the bit
rate, whether error correction (ECM) was used, and whether the page arrived
intact. FROM and TO are line names from the server's settings, such as line1, or
serial devices. Stop the server first. The exit status is 0 if the page arrived
intact.

With one line name, check that SIP trunk without placing a call: look up its
SIP server, register, and report what to change (password, DNS, firewall, NAT,
codec). Without a name, check every trunk.`,
		Example: `  faxmeshd lines test line1 line2 --data /var/lib/faxmesh
  faxmeshd lines test /dev/ttyACM0 /dev/ttyACM1 --dial 0302
  faxmeshd lines test line3 --data /var/lib/faxmesh`,
		Args: cobra.MaximumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 {
				return a.testTrunk(cmd.Context(), t, strings.Join(args, ""))
			}
			return a.testLines(cmd.Context(), t, args[0], args[1])
		},
	}
	dataFlag(cmd, &t.dir)
	cmd.Flags().StringVar(&t.dial, "dial", "", "telephone number of the receiving line TO (default: that line's NUMBER setting)")
	cmd.Flags().BoolVar(&t.json, "json", false, "print the result as JSON")
	return cmd
}

func (a *app) testLines(ctx context.Context, t lineTestFlags, fromName, toName string) error {
	configured, err := a.configuredLines(t.dir)
	if err != nil {
		return err
	}
	from, to := findLine(configured, fromName), findLine(configured, toName)
	if from.Name == to.Name {
		return terminal.Usagef("a line cannot call itself: name two different lines")
	}
	if t.dial == "" {
		t.dial = fax.Digits(to.Number)
	}
	if t.dial == "" {
		return terminal.Usagef("the number of %s is not configured: use --dial NUMBER", toName)
	}
	unlock, err := lockLines(t.dir)
	if err != nil {
		return err
	}
	defer unlock()
	log := slog.New(slog.NewTextHandler(a.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	caller, called, err := openBoth(ctx, t.dir, from, to, log)
	if err != nil {
		return err
	}
	defer caller.Close()
	defer called.Close()
	result := placeTestCall(ctx, caller, called, phone.MarkPrefix(linekind.OutsideLine(from.DialPrefix))+t.dial)
	result.From, result.To, result.Dialled = from.Name, to.Name, t.dial
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return a.printTestResult(result, t.json)
}

// findLine returns the configured line with this name or device. Any other name is treated
// as a device with default settings.
func findLine(configured []settings.Line, name string) settings.Line {
	i := slices.IndexFunc(configured, func(l settings.Line) bool {
		return strings.EqualFold(l.Name, name) || l.Device == name || kinds.Of(l).Prefix+l.Device == name
	})
	if i >= 0 {
		return configured[i]
	}
	return kinds.Bare(name)
}

func openBoth(ctx context.Context, dir string, from, to settings.Line, log *slog.Logger) (caller, called modem.Modem, err error) {
	ctx, cancel := context.WithTimeout(ctx, testOpenTimeout)
	defer cancel()
	var modems [2]modem.Modem
	var errs [2]error
	var opening sync.WaitGroup
	for i, l := range []settings.Line{from, to} {
		opening.Go(func() {
			if modems[i], errs[i] = openForTest(ctx, dir, l, log); errs[i] != nil {
				errs[i] = fmt.Errorf("%s: %w", l.Name, errs[i])
			}
		})
	}
	opening.Wait()
	if err := errors.Join(errs[:]...); err != nil {
		for i := range modems {
			if errs[i] == nil {
				modems[i].Close()
			}
		}
		return nil, nil, err
	}
	return modems[0], modems[1], nil
}

type onePage modem.Page

func (p onePage) Len() int                     { return 1 }
func (p onePage) Page(int) (modem.Page, error) { return modem.Page(p), nil }

// placeTestCall makes the caller modem dial number and send a test page to the called modem.
func placeTestCall(ctx context.Context, caller, called modem.Modem, number string) *testCallResult {
	page := onePage{Image: testPage(), Resolution: t4.Fine}
	ctx, cancel := context.WithTimeout(ctx, testCallTimeout)
	defer cancel()
	ringing, noRing := context.WithCancel(ctx)
	defer noRing()
	var pages []modem.ReceivedPage
	received := make(chan *modem.Report, 1) // nil if the line never rang
	go func() {
		if _, err := called.WaitRing(ringing); err != nil {
			received <- nil
			return
		}
		rep := called.Receive(ctx, modem.Incoming{Station: "TEST TO", Store: func(_ context.Context, p modem.ReceivedPage) error {
			pages = append(pages, p)
			return nil
		}})
		received <- &rep
	}()
	sent := lines.Send(ctx, caller, modem.Outgoing{Number: number, Station: "TEST FROM", Pages: page, Confirmed: func(int) error { return nil }})
	noRing() // it would have rung by now
	defer time.AfterFunc(testHangupTimeout, cancel).Stop()
	got := <-received
	result := &testCallResult{
		Sent: sent.Status.String(), Received: neverRang, Sentence: sent.Status.Sentence(),
		Rate: sent.Rate.String(), ECM: sent.ECM, Coding: sent.Coding, Seconds: sent.Duration.Seconds(),
		Identical:   len(pages) == 1 && pages[0].Image.Equal(page.Image),
		transcripts: [2]string{sent.Transcript, ""},
	}
	if got != nil {
		result.Received, result.transcripts[1] = got.Status.String(), got.Transcript
	}
	return result
}

// testPage returns a fine-resolution page that exposes transmission errors: a border,
// diagonal lines and checkerboard blocks.
func testPage() *t4.Bitmap {
	const width, height, border = 1728, 1100, 8
	b := t4.NewBitmap(width, height)
	for y := range height {
		for x := range width {
			edge := x < border || x >= width-border || y < border || y >= height-border
			slanted := (x+2*y)%97 < 3
			dense := x/64%5 == 2 && y/64%5 == 2 && (x^y)&1 == 0
			if edge || slanted || dense {
				b.Row(y)[x/8] |= 0x80 >> (x % 8)
			}
		}
	}
	return b
}

// printTestResult prints the result and, on failure, the call logs of both lines.
func (a *app) printTestResult(r *testCallResult, asJSON bool) error {
	if asJSON {
		if err := json.NewEncoder(a.Out).Encode(r); err != nil {
			return err
		}
	} else {
		a.printLine("%s called %s at %s: %s", r.From, r.To, r.Dialled, r.Sentence)
		if r.Received != neverRang {
			ecm := "without error correction"
			if r.ECM {
				ecm = "with error correction"
			}
			a.printLine("%s, %s, coding %s; the call took %.1f s; status of the called line: %s", r.Rate, ecm, r.Coding, r.Seconds, r.Received)
		}
	}
	if r.ok() {
		if !asJSON {
			a.printLine("the page arrived intact")
		}
		return nil
	}
	for i, text := range r.transcripts {
		if text != "" {
			fmt.Fprintf(a.Err, "call log of %s:\n%s", []string{r.From, r.To}[i], text)
		}
	}
	switch {
	case r.Received == neverRang:
		return fmt.Errorf("line %s did not ring: check that %s is its number and that both lines are connected", r.To, r.Dialled)
	case !r.Identical && r.Sent == status.OK.String():
		return fmt.Errorf("the received page differs from the page sent")
	}
	return fmt.Errorf("the test call failed: status %s on line %s, status %s on line %s", r.Sent, r.From, r.Received, r.To)
}
