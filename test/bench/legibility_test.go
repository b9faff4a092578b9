package main

import (
	"bytes"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// TestLegibility runs the benchmark if the other programs are installed.
func TestLegibility(t *testing.T) {
	var out bytes.Buffer
	for _, args := range [][]string{{"-only", "no such page"}, {"more"}, {"-rounds", "1"}} {
		if _, err := measureLegibility(args, &out); err == nil {
			t.Errorf("%v are taken", args)
		}
	}
	ground.Release(t)
	require(t, "tesseract", "zbarimg", "convert", "pdftoppm", "gs")
	bars, err := measureLegibility([]string{"-only", "codes"}, &out)
	if err != nil {
		t.Fatal(err, out.String())
	}
	if len(bars) != 4 {
		t.Fatalf("%d bars:\n%s", len(bars), &out)
	}
	for _, b := range bars {
		if b.Value < codes/2 {
			t.Errorf("%s: %v of %d", b.Name, b.Value, codes)
		}
	}
}

// require skips the test unless programs are installed.
func require(t *testing.T, programs ...string) {
	t.Helper()
	ground.Peer(t, programs...)
}

// TestCodes checks that the generated codes decode to their contents.
func TestCodes(t *testing.T) {
	require(t, "zbarimg")
	for begin, page := range map[string]*image.Gray{barText: barCodes(3, 3.5, 4, 5), qrText: qrCodes()} {
		picture, err := asJPEG(page)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Join(t.TempDir(), "codes.jpg")
		if err := os.WriteFile(name, picture, 0o600); err != nil {
			t.Fatal(err)
		}
		if n, of, err := readCodes(name, begin); err != nil || n < of {
			t.Errorf("%s: %d of %d are read, %v", begin, n, of, err)
		}
	}
}

func TestWordsOf(t *testing.T) {
	got := wordsOf("She takes 2.5 mg, (500)\nor 138/86. -- ")
	if want := strings.Split("She takes 2.5 mg 500 or 138/86", " "); !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
