package main

import (
	"bytes"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestDocuments runs the benchmark on a few pages without checking its timings.
func TestDocuments(t *testing.T) {
	var out bytes.Buffer
	for _, args := range [][]string{{"-rounds", "0"}, {"-letter-rounds", "0"}, {"-pages", "0"}, {"-letters", "0"}, {"-many", "1"}, {"more"}} {
		if _, err := measureDocuments(args, &out); err == nil {
			t.Errorf("%v are taken", args)
		}
	}
	ground.Release(t)
	ground.Peer(t, "pdftoppm", "gs", "soffice")
	bars, err := measureDocuments([]string{"-letters", "2", "-pages", "3", "-workbook", "2", "-many", "10", "-rounds", "1", "-letter-rounds", "1"}, &out)
	if err != nil {
		t.Fatal(err, out.String())
	}
	if len(bars) != 14 {
		t.Fatalf("%d bars", len(bars))
	}
	for _, b := range bars {
		if b.Value <= 0 {
			t.Errorf("%s is %v", b.Name, b.Value)
		}
	}
}
