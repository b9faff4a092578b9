package ground

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// Peers enables the tests that need more than Go: other programs, system fonts, public sample
// files or root. .ci/run sets it. These tests never run merely because a program is installed, so
// a commit gets the same verdict on every machine.
var Peers = peers()

func peers() bool { return os.Getenv("FAXMESH_REQUIRE_PEERS") == "1" }

// Peer skips the test unless Peers is set, and then fails it if one of the programs is missing.
func Peer(t testing.TB, programs ...string) {
	t.Helper()
	if !peers() {
		t.Skip("needs more than Go; FAXMESH_REQUIRE_PEERS=1 runs it")
	}
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatal(err)
		}
	}
}

// Conformance is like Peer for a public sample file or directory, and returns its path. The samples
// are in ../shared/conformance or in $FAXMESH_CONFORMANCE, whose value "none" skips the test.
func Conformance(t testing.TB, elem ...string) string {
	t.Helper()
	Peer(t)
	dir := os.Getenv("FAXMESH_CONFORMANCE")
	switch dir {
	case "none":
		t.Skip("needs the public sample files; FAXMESH_CONFORMANCE names their directory")
	case "":
		dir = filepath.Join(moduleRoot(t), "..", "shared", "conformance")
	}
	path := filepath.Join(dir, filepath.Join(elem...))
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%v; set FAXMESH_CONFORMANCE to the directory of the public sample files, or to none", err)
	}
	return path
}

// baseTools are the programs that a test may use without Peer.
const baseTools = "awk bash cat chmod cp cut date env false grep head kill ln ls mkdir mktemp mv printf rm sed seq sh sleep sort tail tee touch tr true wc"

// WithoutPeers calls run with only baseTools in PATH, unless Peers is set. A node otherwise uses the
// converters and the OCR program that happen to be installed. Call it from TestMain.
func WithoutPeers(run func() int) int {
	if Peers || runtime.GOOS == "windows" {
		return run()
	}
	dir, err := os.MkdirTemp("", "path")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)
	for tool := range strings.FieldsSeq(baseTools) {
		if path, err := exec.LookPath(tool); err == nil {
			if err := os.Symlink(path, filepath.Join(dir, tool)); err != nil {
				panic(err)
			}
		}
	}
	os.Setenv("PATH", dir)
	return run()
}

// moduleRoot returns the nearest directory at or above the working directory that has a go.mod.
func moduleRoot(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	t.Fatal("the working directory is outside the module")
	return ""
}
