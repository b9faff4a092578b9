package main

import (
	"flag"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	// The scripts spend much of their time waiting for subprocesses.
	if err := flag.Set("test.parallel", "8"); err != nil {
		panic(err) // every test binary has this flag
	}
	home.MachineDir = func() (string, error) { return os.Getenv("TEST_MACHINE_DIR"), nil } // never the real machine's locks
	testscript.Main(m, map[string]func(){"faxmesh": main})
}

// TestScripts runs the offline command scripts, each with its own profile.
func TestScripts(t *testing.T) {
	locked, err := filepath.Abs("../../node/imaging/pdf/worker/testdata/encrypted-r6.pdf")
	if err != nil {
		t.Fatal(err)
	}
	cache, err := os.UserCacheDir() // reuse the compiled PDFium
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		Condition:           ground.ScriptCondition,
		Setup: func(env *testscript.Env) error {
			env.Setenv("FAXMESH_HOME", env.WorkDir+"/profile")
			env.Setenv("XDG_CACHE_HOME", cache)
			env.Setenv("TZ", "UTC")
			env.Setenv("LOCKED", locked)
			env.Setenv("GOGC", "400")                 // most commands exit before they need a collection
			env.Setenv("GORACE", "atexit_sleep_ms=0") // the race detector otherwise sleeps a second per command
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": cmdStatus},
	})
}

// cmdStatus runs a program and checks its exit status: status N PROGRAM ARG...
func cmdStatus(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status N PROGRAM ARG...")
	}
	err := ts.Exec(args[1], args[2:]...)
	got := "0"
	if exit, ok := err.(interface{ ExitCode() int }); ok {
		got = strconv.Itoa(exit.ExitCode())
	} else if err != nil {
		ts.Fatalf("%s: %v", args[1], err)
	}
	if got != args[0] {
		ts.Fatalf("%s ended with status %s, want %s", args[1], got, args[0])
	}
}
