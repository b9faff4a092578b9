package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
)

// Parameters of the client processes.
const (
	crowdSize            = 2500            // sessions per process
	crowdLogins          = 6               // concurrent logins
	crowdReadyPerSession = 2 * time.Second // allows for a busy machine
)

// delivery is an event that a session received. Client processes print one per line.
type delivery struct {
	Text string    `json:"text"`
	Way  string    `json:"way"`
	Came time.Time `json:"came"`
}

// listener passes the events of one logged-in session to report until ctx is done.
type listener func(ctx context.Context, report func(delivery))

// runCrowd runs a client process. It logs its sessions in, prints "ready", and then prints
// each event until in is closed.
func runCrowd(o notifyOptions, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	lines := make(chan delivery, 1024)
	report := func(d delivery) {
		select {
		case lines <- d:
		case <-ctx.Done():
		}
	}
	login := func(i int) (listener, error) { return loginClerk(ctx, i, o) }
	if o.natsDir != "" {
		config, err := natsTLS(o.natsDir)
		if err != nil {
			return err
		}
		login = func(i int) (listener, error) { return subscribeNATS(ctx, i, o, config) }
	}
	var logins, all sync.WaitGroup
	failed := make(chan error, crowdLogins)
	places := make(chan struct{}, crowdLogins)
	for i := o.first; i < o.first+o.count; i++ {
		places <- struct{}{}
		logins.Go(func() {
			defer func() { <-places }()
			listen, err := login(i)
			if err != nil {
				select {
				case failed <- fmt.Errorf("session %d: %w", i, err):
				default:
				}
				return
			}
			all.Go(func() { listen(ctx, report) })
		})
	}
	logins.Wait()
	select {
	case err := <-failed:
		return err
	default:
	}
	fmt.Fprintln(out, "ready")
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, in) // EOF means stop
		close(ended)
	}()
	encoder := json.NewEncoder(out)
	for {
		select {
		case h := <-lines:
			if err := encoder.Encode(h); err != nil {
				return err
			}
		case <-ended:
			cancel()
			all.Wait()
			return nil
		}
	}
}

// homeOf returns the node at which session i logs in.
func homeOf(i int) int { return i % 3 }

// callable reports whether nodes can call session i back. One session in five refuses their connections.
func callable(i int) bool { return i%5 != 4 }

// firewalled is a notification port that closes every connection.
type firewalled struct{ net.Listener }

func (l firewalled) Accept() (net.Conn, error) {
	for {
		conn, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		_ = conn.Close()
	}
}

func notificationPort(i int) (*clientlib.Listener, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	if !callable(i) {
		ln = firewalled{ln}
	}
	return clientlib.ListenOn(ln)
}

// loginClerk logs clerk i in, with a notification port.
func loginClerk(ctx context.Context, i int, o notifyOptions) (_ listener, err error) {
	options := clientlib.Options{Program: "bench", OnFirstUse: func(string) error { return nil }}
	for range 20 { // retry while the node is busy
		options.Listener, err = notificationPort(i)
		if err != nil {
			return nil, err
		}
		var c *clientlib.Client
		if c, err = clientlib.Dial(ctx, []string{strings.Split(o.seeds, ",")[homeOf(i)]}, options); err != nil {
			_ = options.Listener.Close()
			continue
		}
		_, err = c.Login(ctx, clerk(i), benchPassword)
		if err == nil {
			return func(ctx context.Context, report func(delivery)) { listenTo(ctx, c, report) }, nil
		}
		c.Close() // also closes the listener
	}
	return nil, err
}

func listenTo(ctx context.Context, c *clientlib.Client, report func(delivery)) {
	defer c.Close()
	for {
		select {
		case d, open := <-c.Events():
			if !open {
				return
			}
			_, text, _ := strings.Cut(d.Event.Text, ": ") // strip the author
			report(delivery{text, wayOf(d), time.Now()})
		case <-ctx.Done():
			return
		}
	}
}

func wayOf(d clientlib.Delivery) string {
	switch {
	case d.Via == clientlib.ViaCatchUp:
		return "asked for"
	case d.Via == clientlib.ViaConnection:
		return "own connection"
	case d.Node == d.Event.Node:
		return "direct"
	}
	return "relayed"
}

// crowd is a client process.
type crowd struct {
	cmd   *exec.Cmd
	stdin io.Closer
	done  chan struct{}
}

func (p *crowd) end() {
	_ = p.stdin.Close()
	select {
	case <-p.done:
	case <-time.After(requestTimeout):
		_ = p.cmd.Process.Kill()
		<-p.done
	}
}

// crowds starts the client processes and waits until all sessions have logged in.
func (c *nodes) crowds(ctx context.Context, o notifyOptions, t *tally) (all []*crowd, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	ready := make(chan error, o.sessions/crowdSize+1)
	started := 0
	for first := 0; first < o.sessions; first += crowdSize {
		count := min(crowdSize, o.sessions-first)
		cmd := exec.Command(self, "notify", "-first", strconv.Itoa(first), "-count", strconv.Itoa(count),
			"-seeds", c.seedsOf(), "-nats-dir", o.natsDir)
		// The clients share the CPUs with the nodes, so limit their scheduler and GC
		// overhead.
		cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "GOGC=400", crowdEnv+"=1", crowdSecret+"="+o.secret)
		cmd.Stderr = os.Stderr
		stdin, err := cmd.StdinPipe()
		if err != nil {
			return all, err
		}
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			return all, err
		}
		if err := cmd.Start(); err != nil {
			return all, err
		}
		p := &crowd{cmd, stdin, make(chan struct{})}
		all = append(all, p)
		started++
		go func() {
			defer close(p.done)
			listenCrowd(stdout, t, ready)
			_ = cmd.Wait() // its output has been read
		}()
	}
	limit := time.NewTimer(max(requestTimeout, time.Duration(o.sessions)*crowdReadyPerSession))
	defer limit.Stop()
	for range started {
		select {
		case err := <-ready:
			if err != nil {
				return all, err
			}
		case <-limit.C:
			return all, errors.New("timeout waiting for the clients to log in")
		case <-ctx.Done():
			return all, ctx.Err()
		}
	}
	return all, nil
}

// crowdEnv makes the test binary run as a client process. crowdSecret passes the token
// secret.
const (
	crowdEnv    = "FAXMESH_BENCH_CROWD"
	crowdSecret = "FAXMESH_BENCH_SECRET"
)

func listenCrowd(r io.Reader, t *tally, ready chan<- error) {
	told := false
	for lines := bufio.NewScanner(r); lines.Scan(); {
		var h delivery
		switch {
		case lines.Text() == "ready":
			told = true
			ready <- nil
		case json.Unmarshal(lines.Bytes(), &h) == nil:
			t.came(h)
		}
	}
	if !told {
		ready <- errors.New("a client process exited before all its sessions had logged in")
	}
}
