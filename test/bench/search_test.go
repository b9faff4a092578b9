package main

import (
	"io"
	"runtime"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// measureSearch fails unless every search finds exactly the right faxes, with snippets.
func TestSearch(t *testing.T) {
	ground.Long(t)
	if ground.Bulk(t); runtime.GOOS != "linux" {
		t.Skip("needs /proc")
	}
	bars, err := measureSearch([]string{"-pages", "400", "-searches", "12", "-rounds", "1"}, io.Discard)
	if err != nil || len(bars) != 11 {
		t.Fatalf("%+v, %v", bars, err)
	}
	for _, b := range bars {
		if b.Value <= 0 {
			t.Errorf("%s is %v", b.Name, b.Value)
		}
	}
}
