package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/test/ground"
)

// listenTimeout is how long a process may take to start listening. A join can take 20 seconds under the
// race detector on a busy machine.
const listenTimeout = time.Minute

func TestMain(m *testing.M) {
	// Test passwords do not need slow hashes.
	passwords.Cost.Memory, passwords.Cost.Time = 64, 1
	archive.Cost.Memory, archive.Cost.Time = 64, 1
	// The scripts mostly wait, so run more of them than there are cores.
	if err := flag.Set("test.parallel", "6"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	testscript.Main(m, map[string]func(){"faxmeshd": main})
}

// TestScripts runs the command-line scripts in testdata. $FREE1 to $FREE6 are ports on
// 127.0.0.1 that are free for TCP and UDP; $TAKEN is in use.
func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		Condition:           ground.ScriptCondition,
		Setup: func(env *testscript.Env) error {
			env.Setenv("NCFX_WEB_PORT", "0") // many nodes share this machine
			env.Setenv(noPrepareVariable, "1")
			env.Setenv("NCFX_READING_ON", "0")        // a page takes seconds
			env.Setenv("GOGC", "400")                 // most commands exit before the first GC
			env.Setenv("GORACE", "atexit_sleep_ms=0") // saves a second per command under the race detector
			testdata, err := filepath.Abs("testdata")
			if err != nil {
				return err
			}
			env.Setenv("TESTDATA", testdata)
			taken, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				return err
			}
			env.Defer(func() { taken.Close() })
			env.Setenv("TAKEN", portOf(taken.Addr()))
			for i := range 6 {
				port, err := freePort()
				if err != nil {
					return err
				}
				env.Setenv("FREE"+strconv.Itoa(i+1), port)
			}
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": cmdStatus, "waitport": cmdWaitPort, "waitfile": cmdWaitFile, "waitoutput": cmdWaitOutput, "firsttoken": cmdFirstToken},
	})
}

// ports is the counter from which freePort picks candidates. It starts at random.
var ports atomic.Int64

func init() { ports.Store(rand.Int64N(20_000)) }

// freePort returns a new port that is free for TCP and UDP. The port is below the ephemeral
// range, so outgoing connections cannot take it.
func freePort() (string, error) {
	for range 50 {
		addr := fmt.Sprintf("127.0.0.1:%d", 10_000+ports.Add(1)%20_000)
		tcp, err := net.Listen("tcp", addr)
		if err != nil {
			continue
		}
		udp, err := net.ListenPacket("udp", addr)
		tcp.Close()
		if err == nil {
			udp.Close()
			return portOf(tcp.Addr()), nil
		}
	}
	return "", fmt.Errorf("no port is free for both TCP and UDP")
}

func portOf(addr net.Addr) string {
	_, port, _ := net.SplitHostPort(addr.String())
	return port
}

// cmdWaitPort waits until a port on 127.0.0.1 accepts connections.
func cmdWaitPort(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: waitport PORT")
	}
	for end := time.Now().Add(listenTimeout); ; time.Sleep(10 * time.Millisecond) {
		conn, err := net.DialTimeout("tcp", net.JoinHostPort("127.0.0.1", args[0]), time.Second)
		if err == nil {
			conn.Close()
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("nothing listens on port %s: %v", args[0], err)
		}
	}
}

// cmdWaitFile waits until a file contains the given text.
func cmdWaitFile(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: waitfile FILE TEXT")
	}
	for end := time.Now().Add(listenTimeout); ; time.Sleep(10 * time.Millisecond) {
		text, err := os.ReadFile(ts.MkAbs(args[0]))
		if err == nil && strings.Contains(string(text), args[1]) {
			return
		}
		if time.Now().After(end) {
			ts.Fatalf("%s does not say %q: %q, %v", args[0], args[1], text, err)
		}
	}
}

// cmdWaitOutput implements "waitoutput TEXT PROGRAM ARG...", which repeats a command until it prints TEXT.
func cmdWaitOutput(ts *testscript.TestScript, _ bool, args []string) {
	for end := time.Now().Add(listenTimeout); ts.Exec(args[1], args[2:]...) != nil || !strings.Contains(ts.ReadFile("stdout"), args[0]); time.Sleep(500 * time.Millisecond) {
		if time.Now().After(end) {
			ts.Fatalf("%s does not print %q", args[1], args[0])
		}
	}
}

// cmdFirstToken implements "firsttoken NAME". It sets the variable NAME to the ID of the
// newest join token in the JSON on stdout.
func cmdFirstToken(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(`"id": "([0-9a-f]{8})"`).FindStringSubmatch(ts.ReadFile("stdout"))
	if found == nil {
		ts.Fatalf("no join token was printed")
	}
	ts.Setenv(args[0], found[1])
}

// cmdStatus implements "status N PROGRAM ARG...", which checks a program's exit status.
func cmdStatus(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: status N PROGRAM ARG...")
	}
	got := 0
	switch err := ts.Exec(args[1], args[2:]...).(type) {
	case nil:
	case *exec.ExitError:
		got = err.ExitCode()
	default:
		ts.Fatalf("%s: %v", args[1], err)
	}
	if strconv.Itoa(got) != args[0] {
		ts.Fatalf("%s ended with status %d, want %s", args[1], got, args[0])
	}
}
