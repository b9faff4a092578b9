// Command bench benchmarks faxmesh against other programs on the same machine and compares
// the results with the project's targets, called bars.
//
//	go run ./test/bench book [-json] [-entries 223000]
//	go run ./test/bench capacity [-json] [-parts office,no-ocr,mix,webhook] [-nodes 1,3,6] [-faxes 20] [-stuck] [-program faxmeshd]
//	go run ./test/bench codec [-json] [-rounds 5] [-slice 20ms]
//	go run ./test/bench line [-json]
//	go run ./test/bench t38 [-json] [-calls 10] [-rounds 5]
//	go run ./test/bench calls [-json] [-calls 1000] [-logs]
//	go run ./test/bench softmodem [-json] [-length 2m] [-rounds 7]
//	go run ./test/bench gossip [-json] [-nodes 100] [-changes 100] [-loss 0.02] [-entries 1000000]
//	go run ./test/bench notify [-json] [-sessions 1000] [-rate 100] [-duration 15s] [-peer nats-server]
//	go run ./test/bench documents [-json] [-letters 6] [-pages 40] [-many 200] [-rounds 2]
//	go run ./test/bench import [-json] [-faxes 100000]
//	go run ./test/bench legibility [-json] [-only watermark] [-keep DIRECTORY]
//	go run ./test/bench ocr [-json] [-pages 4] [-lines 30] [-only standard]
//	go run ./test/bench queue [-json] [-faxes 100000] [-decisions 5000]
//	go run ./test/bench route [-json] [-rules 10000] [-decisions 5000]
//	go run ./test/bench scale [-json] [-faxes 3000000] [-kills 5]
//	go run ./test/bench search [-json] [-pages 1000000] [-searches 60] [-rounds 3]
//	go run ./test/bench sites [-json] [-rows 1,2,3,4,5,6] [-tcp bbr,reno] [-chain] [-servers 40] [-program faxmeshd]
//	go run ./test/bench web [-json] [-faxes 1000000] [-browsers 200] [-requests 300] [-previous faxmeshd]
//	go run ./test/bench cluster [-json] [-parts submit,cost,growth,leader,takeover,start] [-nodes 3,1] [-clients 1,16,64]
//
// With -quick, a benchmark runs at a size that takes less than a minute.
//
// It exits with 0 if every bar is met, 1 if one is missed, and 2 if nothing could be
// measured.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
)

// bench runs one benchmark and writes its progress to out.
type bench func(args []string, out io.Writer) (bars []bar, err error)

// benches returns the subcommands.
func benches() map[string]bench {
	return map[string]bench{
		"book":       measureBook,
		"calls":      measureCalls,
		"capacity":   measureCapacity,
		"cluster":    measureCluster,
		"codec":      codecAndPhotograph,
		"documents":  measureDocuments,
		"gossip":     measureGossip,
		"import":     measureImport,
		"legibility": measureLegibility,
		"line":       callLine,
		"notify":     measureNotify,
		"ocr":        measureOCR,
		"queue":      measureQueue,
		"route":      measureRoute,
		"scale":      measureScale,
		"search":     measureSearch,
		"sites":      measureSites,
		"softmodem":  measureSoftmodem,
		"t38":        measureT38,
		"web":        measureWeb,
	}
}

// quickArgs holds the options that -quick stands for. The benchmarks without an entry
// take less than a minute at their default size.
var quickArgs = map[string]string{
	"capacity": "-parts no-ocr -nodes 1,6 -faxes 5",

	"cluster": "-parts submit -slice 1s -clients 16,64 -peers hfaxd",

	"documents": "-letters 6 -letter-rounds 1 -pages 20 -many 100 -rounds 1",

	"book":       "-entries 20000 -requests 10",
	"calls":      "-calls 100",
	"gossip":     "-nodes 20 -changes 20 -entries 50000",
	"import":     "-faxes 3000",
	"legibility": "-only watermark",
	"line":       "-pages 1 -speed 2 -charts=false",

	"notify": "-sessions 300 -duration 3s -parts undisturbed,follower",

	"ocr":       "-pages 1 -lines 10 -patients 20",
	"scale":     "-faxes 40000 -kills 3",
	"search":    "-pages 40000",
	"sites":     "-rows 1 -tcp reno -branches 2",
	"softmodem": "-length 20s -rounds 2",
	"t38":       "-calls 4 -rounds 2 -channels 20",
	"web":       "-faxes 50000 -browsers 20 -requests 100",
}

// cutFlag removes the boolean flag name from args and reports whether it was there.
func cutFlag(args []string, name string) (rest []string, found bool) {
	rest = slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "-"+name || a == "--"+name })
	return rest, len(rest) < len(args)
}

// bar is a measured value and its target.
type bar struct {
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	Bar   float64 `json:"bar"`
	OK    bool    `json:"ok"`
	Info  bool    `json:"info,omitempty"` // has no target
	// Reason explains why the value could not be measured, which counts as a miss.
	Reason string `json:"reason,omitempty"`
}

// info returns a measurement without a target.
func info(name string, value float64) bar { return bar{Name: name, Value: value, OK: true, Info: true} }

func atLeast(name string, value, least float64) bar {
	return bar{Name: name, Value: value, Bar: least, OK: value >= least}
}
func atMost(name string, value, most float64) bar {
	return bar{Name: name, Value: value, Bar: most, OK: value <= most}
}

// unmeasured returns a missed bar for a value that could not be measured.
func unmeasured(name string, against float64, why error) bar {
	return bar{Name: name, Bar: against, Reason: strings.Join(strings.Fields(why.Error()), " ")}
}

// result is the last line of output with -json.
type result struct {
	Bench string `json:"bench"`
	OK    bool   `json:"ok"`
	Error string `json:"error,omitempty"`
	Bars  []bar  `json:"bars"`
}

// Exit statuses.
const (
	exitMet = iota
	exitMissed
	exitUnmeasured
)

func main() {
	if worker.Called(os.Args) { // PDF worker process for the conversion benchmarks
		os.Exit(worker.Main())
	}
	os.Exit(run(benches(), os.Args[1:], os.Stdout, os.Stderr))
}

func run(all map[string]bench, args []string, out, errs io.Writer) int {
	if len(args) == 0 || all[args[0]] == nil {
		names := make([]string, 0, len(all))
		for name := range all {
			names = append(names, name)
		}
		slices.Sort(names)
		fmt.Fprintf(errs, "usage: bench NAME [-json] [-quick] [options]; NAME is one of: %s\n", strings.Join(names, ", "))
		return exitUnmeasured
	}
	name := args[0]
	args, asJSON := cutFlag(args[1:], "json")
	args, quick := cutFlag(args, "quick")
	if quick { // explicit options come later and take precedence
		args = append(strings.Fields(quickArgs[name]), args...)
	}
	bars, err := all[name](args, out)
	r := result{Bench: name, OK: err == nil && !slices.ContainsFunc(bars, func(b bar) bool { return !b.OK }), Bars: bars}
	if r.Bars == nil {
		r.Bars = []bar{}
	}
	if err != nil {
		r.Error = err.Error()
		fmt.Fprintf(errs, "bench %s: %v\n", name, err)
	}
	for _, b := range bars {
		if b.Info {
			fmt.Fprintf(out, "%-60s %8.2f  no bar\n", b.Name, b.Value)
			continue
		}
		if b.Reason != "" {
			fmt.Fprintf(out, "%-60s        -  bar %5.2f  NOT MEASURED: %s\n", b.Name, b.Bar, b.Reason)
			continue
		}
		verdict := "met"
		if !b.OK {
			verdict = "MISSED"
		}
		fmt.Fprintf(out, "%-60s %8.2f  bar %5.2f  %s\n", b.Name, b.Value, b.Bar, verdict)
	}
	if asJSON {
		line, _ := json.Marshal(r) // holds only numbers and strings
		fmt.Fprintf(out, "%s\n", line)
	}
	switch {
	case err != nil:
		return exitUnmeasured
	case !r.OK:
		return exitMissed
	}
	return exitMet
}
