package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/cmd/faxmeshd/demo"
	"github.com/faxmesh/faxmesh/test/ground"
)

// timelineStep is one line of the demo's JSON output.
type timelineStep struct {
	Millis *int64   `json:"t_ms"`
	Node   string   `json:"node"`
	Event  string   `json:"event"`
	OK     *bool    `json:"ok"`
	Via    string   `json:"via"`
	By     string   `json:"told_by"`
	Failed []string `json:"failed"`
}

// The demo runs twice in one directory, to check that nodes restart on existing data.
func TestDemoTimeline(t *testing.T) {
	ground.Long(t, "TestThreeNodeWalkThrough of package test/manual")
	ground.Bulk(t)
	dir := t.TempDir()
	for round := range 2 {
		var out bytes.Buffer
		// The receiver has nine seconds of line time to sync a page, and other tests use the disk.
		if err := demo.Run(t.Context(), demo.Options{Once: true, JSON: true, Speed: 5, Data: dir, Out: &out}); err != nil {
			t.Fatalf("round %d: %v\n%s", round, err, out.Bytes())
		}
		checkTimeline(t, out.Bytes())
	}
	for _, name := range []string{"north", "south", "west"} {
		if _, err := os.Stat(filepath.Join(dir, name, "cluster")); err != nil {
			t.Error(err)
		}
	}
}

func checkTimeline(t *testing.T, out []byte) {
	t.Helper()
	seen := map[string]int{}
	var last timelineStep
	lines := bufio.NewScanner(bytes.NewReader(out))
	for lines.Scan() {
		last = timelineStep{}
		if err := json.Unmarshal(lines.Bytes(), &last); err != nil {
			t.Fatalf("%s: %v", lines.Text(), err)
		}
		if last.Millis == nil {
			t.Errorf("no time: %s", lines.Text())
		}
		seen[last.Event+" "+last.Node+" "+last.Via+" "+last.By]++
	}
	for _, want := range []string{
		"sent south callback south", "received west callback west", "ringing west  ", "failover south  ", "viewed south  ",
		"sip-received west  ", "cut-off west  ", "sent-alone west  ", "merged north  ",
	} {
		// The reception client may fail over to either remaining node.
		if seen[want] != 1 && want != "failover south  " || seen["failover south  "]+seen["failover west  "] != 1 {
			t.Errorf("%q stands on the timeline %d times, want once", want, seen[want])
		}
	}
	if last.Event != "done" || last.OK == nil || !*last.OK {
		t.Errorf("the last line is %+v", last)
	}
}

// A failed step is reported and makes the demo fail.
func TestDemoReportsFailedStep(t *testing.T) {
	var out bytes.Buffer
	line := demo.NewTimeline(&out, true)
	line.Check(1 > 2, "one is more than %d", 2)
	if failed := line.Done(); len(failed) != 1 || failed[0] != "one is more than 2" {
		t.Errorf("failed: %q", failed)
	}
	if !bytes.Contains(out.Bytes(), []byte(`"ok":false`)) {
		t.Errorf("the last line does not say that it failed: %s", out.Bytes())
	}
}
