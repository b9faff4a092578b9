package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
)

// simulatedCase is the result of one case of TestCalls in modem/sip.
type simulatedCase struct {
	Row, Case    string
	Ours, Theirs struct {
		Seconds      float64
		Burst        int
		Failure, Log string
	}
}

// measureCalls compares how many calls faxmesh and libspandsp complete through a T.38 gateway and
// an imperfect network, and how fast.
func measureCalls(args []string, out io.Writer) ([]bar, error) {
	f := flag.NewFlagSet("calls", flag.ContinueOnError)
	f.SetOutput(out)
	calls := f.Int("calls", 1000, "calls without loss; each other row has a fifth as many")
	logs := f.Bool("logs", false, "print the call log of each failure")
	if err := f.Parse(args); err != nil {
		return nil, err
	}
	if *calls < 5 {
		return nil, errors.New("-calls must be at least 5")
	}
	cases, err := simulateCalls(*calls)
	if err != nil {
		return nil, err
	}
	for _, c := range cases {
		if c.Ours.Failure == "" {
			continue
		}
		fmt.Fprintf(out, "%s, in ticks of 20 ms: %s\n\t%sUp to %d consecutive packets were lost.\n", c.Row, c.Case, c.Ours.Failure, c.Ours.Burst)
		if *logs {
			fmt.Fprintln(out, c.Ours.Log)
		}
	}
	return slices.Concat(
		completionBars(cases, "lossless", "no loss, first try", 99.5),
		completionBars(cases, "t38-loss", "T.38, 5 % loss, first try", 99),
		completionBars(cases, "g711-loss", "G.711, ECM, 1 % loss, two tries", 95),
		completionBars(cases, "time", "latency alone, first try", 99.5),
		durationBars(cases),
	), nil
}

// simulateCalls runs the simulation. It is a test, because only tests can run the SIP stack in
// virtual time.
func simulateCalls(calls int) (cases []simulatedCase, err error) {
	dir, err := os.MkdirTemp("", "bench-calls")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	report := filepath.Join(dir, "calls.json")
	cmd := exec.Command("go", "test", "github.com/faxmesh/faxmesh/modem/sip", "-run", "^TestCalls$", "-cpu", "1", "-timeout", "0",
		"-calls.n", strconv.Itoa(calls), "-calls.report", report)
	cmd.Env = append(os.Environ(), "FAXMESH_REQUIRE_PEERS=1")
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("the simulation, which needs gcc, libspandsp-dev and Ghostscript: %w\n%s", err, output)
	}
	data, err := os.ReadFile(report)
	if err == nil {
		err = json.Unmarshal(data, &cases)
	}
	return cases, err
}

func completionBars(cases []simulatedCase, row, name string, percent float64) []bar {
	var all, ours, theirs float64
	for _, c := range cases {
		if c.Row != row {
			continue
		}
		if all++; c.Ours.Failure == "" {
			ours++
		}
		if c.Theirs.Failure == "" {
			theirs++
		}
	}
	return []bar{
		atLeast(fmt.Sprintf("%s: %% complete of %.0f", name, all), 100*ours/max(all, 1), percent),
		info(name+": % with libspandsp", 100*theirs/max(all, 1)),
		atLeast(name+": times libspandsp's", ours/max(theirs, 1), 1),
	}
}

// durationBars compares the calls that both programs have completed.
func durationBars(cases []simulatedCase) []bar {
	const name, most = "one page, median time: times libspandsp's", 0.95
	var ours, theirs []float64
	for _, c := range cases {
		if c.Row == "time" && c.Ours.Failure == "" && c.Theirs.Failure == "" {
			ours, theirs = append(ours, c.Ours.Seconds), append(theirs, c.Theirs.Seconds)
		}
	}
	if len(ours) == 0 {
		return []bar{unmeasured(name, most, errors.New("no call was completed by both programs"))}
	}
	slices.Sort(ours)
	slices.Sort(theirs)
	middle := len(ours) / 2
	return []bar{
		info("one page, median time: s", ours[middle]),
		info("one page, median time: s with libspandsp", theirs[middle]),
		atMost(name, ours[middle]/theirs[middle], most),
	}
}
