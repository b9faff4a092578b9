package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Timeouts.
const (
	nodeReady = 60 * time.Second // from a node's start until it is ready
	nodeTool  = 60 * time.Second // for init and join
)

const benchPassword = "correct horse"

// nodes is a cluster of faxmeshd processes.
type nodes struct {
	dir, program string
	ip           string
	env          []string // additional environment
	exchange     *process
	all          []*benchNode
	token        string // administrator's API token; if empty, the password is used
	defaultLog   bool   // nodes log at their default level, instead of only warnings
}

type benchNode struct {
	name    string
	clients string   // address of its client port
	number  string   // of its line
	web     string   // origin of its web client, if the benchmark uses several
	env     []string // additional environment
	proc    *process
}

// buildNode builds faxmeshd.
func buildNode(dir string) (string, error) {
	program := filepath.Join(dir, "faxmeshd")
	output, err := exec.Command("go", "build", "-o", program, "github.com/faxmesh/faxmesh/cmd/faxmeshd").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build faxmeshd: %w\n%s", err, output)
	}
	return program, nil
}

// nodeNames lists the nodes that startCluster can start.
var nodeNames = [...]string{"north", "south", "west"}

// startCluster creates and starts a cluster of size nodes in the directory dir/part. Each node
// has one simulated line.
func startCluster(ctx context.Context, dir, part, program string, size int) (*nodes, error) {
	c := &nodes{dir: filepath.Join(dir, part), program: program}
	return c.create(ctx, nodeNames[:size], 30, nil)
}

// create sets up and starts the named nodes, and returns c. Their lines run speed times faster than real
// ones. prepare, if not nil, is called before a node's first start.
func (c *nodes) create(ctx context.Context, names []string, speed int, prepare func(*benchNode) error) (_ *nodes, err error) {
	c.ip = fmt.Sprintf("127.%d.%d.1", 64+os.Getpid()>>8&63, os.Getpid()&255)
	defer func() {
		if err != nil {
			c.close()
		}
	}()
	if err := os.Mkdir(c.dir, 0o700); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(c.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return nil, err
	}
	exchange := c.exchangeAddress()
	if c.exchange, err = c.run("exchange", "--listen", exchange, "--speed", fmt.Sprint(speed)); err != nil {
		return nil, err
	}
	if err := c.exchange.wait(ctx, "simulated telephone exchange on", nodeReady); err != nil {
		return nil, err
	}
	for i, name := range names {
		n := &benchNode{name: name, clients: fmt.Sprintf("%s:%d", c.ip, 7488+100*i), number: fmt.Sprintf("030%d", i+1)}
		c.all = append(c.all, n)
		args := []string{"--data", name, "--name", name, "--listen", fmt.Sprintf("%s:%d", c.ip, 7487+100*i),
			"--client-listen", n.clients, "--line", n.number + "@exchange:" + exchange}
		if i == 0 {
			args = append([]string{"init", "--password-file", "admin.pw", "--token-file", "token"}, args...)
		} else {
			args = append(append([]string{"join", "--token-file", "token"}, args...), c.ip+":7487")
		}
		if err := c.tool(ctx, args...); err != nil {
			return nil, err
		}
		if prepare != nil {
			if err := prepare(n); err != nil {
				return nil, err
			}
		}
		if err := c.up(ctx, n); err != nil {
			return nil, err
		}
	}
	return c, c.settled(ctx)
}

func (c *nodes) exchangeAddress() string { return c.ip + ":7499" }

// tool runs a faxmeshd command and waits for it.
func (c *nodes) tool(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTool)
	defer cancel()
	cmd := exec.CommandContext(ctx, c.program, args...)
	cmd.Dir = c.dir
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("faxmeshd %s: %w\n%s", args[0], err, output)
	}
	return nil
}

// up starts a node and waits until it is ready.
func (c *nodes) up(ctx context.Context, n *benchNode) (err error) {
	args := []string{"run", "--data", n.name}
	if !c.defaultLog {
		args = append(args, "--log-level", "warn")
	}
	n.proc, err = c.runBy(func(cmd *exec.Cmd) error {
		cmd.Env = append(cmd.Env, n.env...)
		return cmd.Start()
	}, args...)
	if err != nil {
		return err
	}
	return n.proc.wait(ctx, "ready: ", nodeReady)
}

const maxVoters = 5

// settled waits until all nodes, or maxVoters of them, are alive and voters.
func (c *nodes) settled(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, nodeReady)
	defer cancel()
	for {
		votes := 0
		if s, err := c.login(ctx, 0); err == nil {
			all, err := s.Cluster(ctx)
			s.Close()
			for _, n := range all {
				if err == nil && n.Alive && n.Voter {
					votes++
				}
			}
		}
		if votes == min(len(c.all), maxVoters) {
			return nil
		}
		select {
		case <-time.After(100 * time.Millisecond): // poll interval
		case <-ctx.Done():
			return fmt.Errorf("%d of %d nodes are voters: %w", votes, len(c.all), ctx.Err())
		}
	}
}

// clerk returns the account name of client i.
func clerk(i int) string { return fmt.Sprintf("clerk%d", i) }

// addClerks creates an account for each client.
func (c *nodes) addClerks(ctx context.Context, clients int) error {
	s, err := c.login(ctx, 0)
	if err != nil {
		return err
	}
	defer s.Close()
	for i := range clients {
		if err := s.AddAccount(ctx, clerk(i), benchPassword, fax.Individual); err != nil {
			return fmt.Errorf("create account: %w", err)
		}
	}
	return nil
}

// login opens an administrator session at a node.
func (c *nodes) login(ctx context.Context, at int) (*clientlib.Client, error) {
	return c.loginAs(ctx, at, "admin")
}

func (c *nodes) loginAs(ctx context.Context, at int, account string) (*clientlib.Client, error) {
	s, err := clientlib.Dial(ctx, []string{c.all[at].clients}, clientlib.Options{Program: "bench", OnFirstUse: func(string) error { return nil }})
	if err != nil {
		return nil, err
	}
	if c.token != "" {
		_, err = s.LoginByToken(ctx, c.token)
	} else {
		_, err = s.Login(ctx, account, benchPassword)
	}
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("log in at %s: %w", c.all[at].name, err)
	}
	return s, nil
}

// leader returns the index of the leader.
func (c *nodes) leader(ctx context.Context) (int, error) {
	s, err := c.login(ctx, 0)
	if err != nil {
		return 0, err
	}
	defer s.Close()
	for {
		all, err := s.Cluster(ctx)
		if err != nil {
			return 0, err
		}
		for _, told := range all {
			for i, n := range c.all {
				if told.Leader && told.Alive && told.Node.Name == n.name {
					return i, nil
				}
			}
		}
		select {
		case <-time.After(50 * time.Millisecond): // poll interval
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
}

func (c *nodes) close() {
	for _, n := range c.all {
		n.proc.kill()
	}
	c.exchange.kill()
}

// run starts faxmeshd with args.
func (c *nodes) run(args ...string) (*process, error) { return c.runBy((*exec.Cmd).Start, args...) }

func (c *nodes) runBy(start func(*exec.Cmd) error, args ...string) (*process, error) {
	p := &process{cmd: exec.Command(c.program, args...), ended: make(chan struct{}), more: make(chan struct{})}
	p.cmd.Dir, p.cmd.Env = c.dir, append(append(os.Environ(), "NCFX_READING_ON=0", "NCFX_TELEPHONE_CALLOWNNUMBERS=1"), c.env...) // make real calls instead of delivering internally
	p.cmd.Env = append(p.cmd.Env, "FAXMESH_PDF_ON_DEMAND=1")
	out, in, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	p.cmd.Stdout, p.cmd.Stderr = in, in
	if err := start(p.cmd); err != nil {
		return nil, errors.Join(err, out.Close())
	}
	go p.listen(out)
	return p, nil
}

// process is a child process with its timestamped output.
type process struct {
	cmd   *exec.Cmd
	ended chan struct{}

	mu    sync.Mutex
	lines []outputLine
	more  chan struct{} // closed and replaced on each new line
}

type outputLine struct {
	at   time.Time
	line string
}

// maxLines is how many output lines are kept.
const maxLines = 100_000

func (p *process) listen(out io.ReadCloser) {
	defer out.Close()
	for lines := bufio.NewScanner(out); lines.Scan(); {
		p.mu.Lock()
		if len(p.lines) < maxLines {
			p.lines = append(p.lines, outputLine{time.Now(), lines.Text()})
		}
		close(p.more)
		p.more = make(chan struct{})
		p.mu.Unlock()
	}
	_ = p.cmd.Wait() // readers see the exit through p.ended
	close(p.ended)
}

// find waits for the first line, from index from on, that satisfies is. It also returns the
// index after that line.
func (p *process) find(ctx context.Context, from int, is func(string) bool) (outputLine, int, error) {
	for {
		p.mu.Lock()
		lines, more := p.lines, p.more
		p.mu.Unlock()
		for ; from < len(lines); from++ {
			if is(lines[from].line) {
				return lines[from], from + 1, nil
			}
		}
		select {
		case <-more:
		case <-p.ended:
			return outputLine{}, from, fmt.Errorf("%s exited: %s", strings.Join(p.cmd.Args, " "), p.tail())
		case <-ctx.Done():
			return outputLine{}, from, ctx.Err()
		}
	}
}

func (p *process) wait(ctx context.Context, words string, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	_, _, err := p.find(ctx, 0, func(line string) bool { return strings.Contains(line, words) })
	return err
}

func (p *process) tail() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	var b bytes.Buffer
	for _, s := range p.lines[max(0, len(p.lines)-10):] {
		fmt.Fprintln(&b, s.line)
	}
	return b.String()
}

// stop sends SIGTERM and waits for the exit.
func (p *process) stop(ctx context.Context) error {
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	select {
	case <-p.ended:
		return nil
	case <-time.After(nodeReady):
		return fmt.Errorf("%s did not exit within %v of SIGTERM", strings.Join(p.cmd.Args, " "), nodeReady)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// kill sends SIGKILL and waits for the exit.
func (p *process) kill() {
	if p == nil {
		return
	}
	_ = p.cmd.Process.Signal(syscall.SIGKILL) // it may have exited
	<-p.ended
}
