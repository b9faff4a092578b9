//go:build linux

package scenario

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Timeouts are generous, because the machine may be busy and only a failing test waits for
// them to expire.
const (
	commandTimeout = 3 * time.Minute  // one command that exits by itself
	readyTimeout   = 2 * time.Minute  // from process start until it serves
	stopTimeout    = 8 * time.Second  // from SIGTERM to the exit: "a few seconds"
	requestTimeout = 90 * time.Second // one client request
)

const adminPassword = "correct horse"

// lab isolates one test: it has its own directory and a loopback address on which the
// default ports are free.
type lab struct {
	dir string
	ip  string
	env []string // node settings, as NCFX_SECTION_KEY=VALUE
}

func newLab(t *testing.T) *lab {
	t.Helper()
	ground.DependOnSource(t)
	return &lab{dir: t.TempDir(), ip: ground.Address(t, "lab")}
}

func (l *lab) path(name string) string { return filepath.Join(l.dir, name) }

// file creates a file in the lab and returns its name.
func (l *lab) file(t *testing.T, name string, content []byte) string {
	t.Helper()
	if err := os.WriteFile(l.path(name), content, 0o600); err != nil {
		t.Fatal(err)
	}
	return l.path(name)
}

// runCommand runs faxmesh or faxmeshd and returns its combined output and exit status.
func (l *lab) runCommand(t *testing.T, env []string, program string, args ...string) (output string, status int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(binDir, program), args...)
	cmd.Dir = l.dir
	cmd.Env = append(append(os.Environ(), "FAXMESH_HOME="+l.path("home")), env...)
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) || ctx.Err() != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	expectNoCrash(t, program, string(out))
	return string(out), cmd.ProcessState.ExitCode()
}

// mustRun runs a command that must succeed.
func (l *lab) mustRun(t *testing.T, program string, args ...string) string {
	t.Helper()
	output, status := l.runCommand(t, nil, program, args...)
	if status != 0 {
		t.Fatalf("%s %q ended with status %d:\n%s", program, args, status, output)
	}
	return output
}

// mustFail runs a command that must exit with status and print all of words.
func (l *lab) mustFail(t *testing.T, env []string, status int, words []string, program string, args ...string) {
	t.Helper()
	output, got := l.runCommand(t, env, program, args...)
	if got != status {
		t.Errorf("%s %q ended with status %d, want %d:\n%s", program, args, got, status, output)
	}
	for _, word := range words {
		if !strings.Contains(output, word) {
			t.Errorf("%s %q does not say %q:\n%s", program, args, word, output)
		}
	}
}

// exchange starts the simulated telephone exchange.
func (l *lab) exchange(t *testing.T, speed int, flags ...string) *process {
	t.Helper()
	at := l.ip + ":7499"
	p := start(t, l.dir, "faxmeshd", append([]string{"exchange", "--listen", at, "--speed", fmt.Sprint(speed)}, flags...)...)
	p.output.await(t, 0, "simulated telephone exchange on "+at, readyTimeout)
	return p
}

// node is a node in the lab; proc is its running process.
type node struct {
	lab         *lab
	name        string
	clusterAddr string // address of the cluster port
	clientAddr  string // address of the client port
	proc        *process
}

// newNode returns a node that is not yet initialized. Its ports are derived from number,
// which must be unique in the lab.
func (l *lab) newNode(name string, number int) *node {
	return &node{lab: l, name: name, clusterAddr: fmt.Sprintf("%s:%d", l.ip, 7487+100*number), clientAddr: fmt.Sprintf("%s:%d", l.ip, 7488+100*number)}
}

func (n *node) flags(numbers []string) []string {
	args := []string{"--data", n.name, "--name", n.name, "--listen", n.clusterAddr, "--client-listen", n.clientAddr}
	for _, number := range numbers {
		args = append(args, "--line", number+"@exchange:"+n.lab.ip+":7499")
	}
	return args
}

// prepare sets up a node's directory for running. All nodes share one compiled PDFium,
// because compiling takes seconds.
func (n *node) prepare(t *testing.T) {
	t.Helper()
	if err := pdftest.Share(n.lab.path(n.name)); err != nil {
		t.Fatal(err)
	}
}

// initCluster creates a cluster and starts its first node. It writes the join token to the
// file "token".
func (l *lab) initCluster(t *testing.T, name string, numbers ...string) *node {
	t.Helper()
	n := l.newNode(name, 0)
	password := l.file(t, "admin.pw", []byte(adminPassword+"\n"))
	l.mustRun(t, "faxmeshd", append([]string{"init", "--password-file", password, "--token-file", "token"}, n.flags(numbers)...)...)
	n.prepare(t)
	n.run(t)
	return n
}

// join adds a node to via's cluster and starts it.
func (l *lab) join(t *testing.T, via *node, name string, number int, numbers ...string) *node {
	t.Helper()
	n := l.newNode(name, number)
	l.mustRun(t, "faxmeshd", append(append([]string{"join", "--token-file", "token"}, n.flags(numbers)...), via.clusterAddr)...)
	n.prepare(t)
	n.run(t)
	return n
}

// run starts the node and waits until it serves.
func (n *node) run(t *testing.T, env ...string) {
	t.Helper()
	n.proc = startWith(t, n.lab.dir, append(slices.Clone(n.lab.env), env...), "faxmeshd", "run", "--data", n.name)
	n.proc.output.await(t, 0, "ready: "+n.name+" serves", readyTimeout)
}

// trustAny returns client options that accept any cluster.
func trustAny() clientlib.Options {
	return clientlib.Options{Program: "scenario", OnFirstUse: func(string) error { return nil }}
}

// login opens a session on the node, which is closed when the test ends.
func (n *node) login(t *testing.T, account, password string) *clientlib.Client {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	c, err := clientlib.Dial(ctx, []string{n.clientAddr}, trustAny())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	if _, err := c.Login(ctx, account, password); err != nil {
		t.Fatalf("login as %s at %s: %v", account, n.name, err)
	}
	return c
}

func requestContext(t *testing.T) (context.Context, context.CancelFunc) {
	return context.WithTimeout(t.Context(), requestTimeout)
}

// waitUntil polls a condition until it is true, or fails the test on timeout.
func waitUntil(t *testing.T, what string, within time.Duration, yes func() bool) {
	t.Helper()
	end := time.Now().Add(within)
	for !yes() {
		if time.Now().After(end) {
			t.Fatalf("after %v still not: %s", within, what)
		}
		time.Sleep(50 * time.Millisecond) // poll interval
	}
}

// expectError fails the test unless err has the wanted kind and contains all of words.
func expectError(t *testing.T, what string, err error, want fax.Kind, words ...string) {
	t.Helper()
	var e *fax.Error
	if !errors.As(err, &e) || e.Kind != want {
		t.Errorf("%s: %v, want an error of kind %s", what, err, want)
		return
	}
	for _, word := range words {
		if !strings.Contains(e.Text, word) {
			t.Errorf("%s: %q does not say %q", what, e.Text, word)
		}
	}
}

// bystander is a well-behaved client that keeps sending requests and logging in while
// others abuse the node.
type bystander struct {
	done   chan struct{}
	ended  sync.WaitGroup
	rounds int
	worst  time.Duration
	err    error
}

// bystanderTimeout limits each request of a bystander.
const bystanderTimeout = 20 * time.Second

// startBystander starts a bystander whose errors fail the test. It runs until the test ends
// or the returned function is called, which must happen before the node stops.
func (n *node) startBystander(t *testing.T) (home func()) {
	t.Helper()
	c := n.login(t, "admin", adminPassword)
	b := &bystander{done: make(chan struct{})}
	ctx := context.WithoutCancel(t.Context())
	b.ended.Go(func() { b.work(ctx, c, n.clientAddr) })
	home = sync.OnceFunc(func() {
		close(b.done)
		b.ended.Wait()
		switch {
		case b.err != nil:
			t.Errorf("a clerk at %s could not go on working, after %d rounds: %v", n.name, b.rounds, b.err)
		case b.rounds == 0:
			t.Errorf("a clerk at %s has not come to work at all", n.name)
		default:
			t.Logf("a clerk at %s did %d rounds, the slowest request took %v", n.name, b.rounds, b.worst)
		}
	})
	t.Cleanup(home)
	return home
}

func (b *bystander) work(ctx context.Context, c *clientlib.Client, addr string) {
	pause := time.NewTicker(100 * time.Millisecond)
	defer pause.Stop()
	for b.err == nil {
		b.err = b.timed(ctx, "list the faxes", func(ctx context.Context) error {
			_, err := c.Jobs(ctx, fax.JobFilter{})
			return err
		})
		if b.err == nil && b.rounds%8 == 0 {
			b.err = b.timed(ctx, "open the session anew", func(ctx context.Context) error { return resume(ctx, addr, c.Session().Token) })
		}
		b.rounds++
		select {
		case <-pause.C:
		case <-b.done:
			return
		}
	}
}

func (b *bystander) timed(ctx context.Context, what string, do func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, bystanderTimeout)
	defer cancel()
	begun := time.Now()
	err := do(ctx)
	b.worst = max(b.worst, time.Since(begun))
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// resume resumes a session over a new connection.
func resume(ctx context.Context, addr, token string) error {
	c, err := clientlib.Dial(ctx, []string{addr}, trustAny())
	if err != nil {
		return err
	}
	defer c.Close()
	_, err = c.Resume(ctx, token)
	return err
}

// dialerFrom returns a dialer with the source address ip.
func dialerFrom(ip string) *net.Dialer {
	return &net.Dialer{Timeout: 10 * time.Second, LocalAddr: &net.TCPAddr{IP: net.ParseIP(ip)}}
}

func repository(t *testing.T) string {
	t.Helper()
	dir, err := filepath.Abs(filepath.Join("..", ".."))
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
