package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// The sites' links. Rates are in bit/s. Delays are one way, to the middle of the network, so the round
// trip between a branch and a fast site is 40 ms.
const (
	fastRate, fastDelay               = 100e6, 2 * time.Millisecond
	branchUp, branchDown, branchDelay = 1e6, 8e6, 18 * time.Millisecond
	routerQueue                       = 300 * time.Millisecond
	fastSites                         = 3
)

// wan is a cluster on the simulated network, and the measurements so far.
type wan struct {
	sitesOptions
	cluster nodes
	wire    *netlab.Wire
	servers []*server // the fast sites, then the branches
	offset  int       // of the servers' host numbers
	out     io.Writer
	part    string // names the run in the output and the logs

	begun, joined time.Time
	scans         uint64 // made so far
	conversion    time.Duration
	bars          []bar
}

type server struct {
	*benchNode
	*netlab.Host
	*netlab.Access
	admin   *clientlib.Client
	earlier []outputLine // the log of its former processes
}

func (w *wan) office() *server { return w.servers[0] }

// branch returns the branch whose link is measured.
func (w *wan) branch() *server { return w.servers[fastSites] }

func siteLink(up, down int, delay time.Duration) *netlab.Access {
	return &netlab.Access{Up: netlab.NewPipe(up, delay, routerQueue), Down: netlab.NewPipe(down, delay, routerQueue)}
}

func (w *wan) startOffice(ctx context.Context) error {
	if err := os.WriteFile(filepath.Join(w.cluster.dir, "admin.pw"), []byte(benchPassword+"\n"), 0o600); err != nil {
		return err
	}
	return w.add(ctx, "office", "office", siteLink(fastRate, fastRate, fastDelay))
}

func (w *wan) startCentres(ctx context.Context) error {
	for _, name := range []string{"centre1", "centre2"} {
		if err := w.add(ctx, name, name, siteLink(fastRate, fastRate, fastDelay)); err != nil {
			return err
		}
	}
	return w.cluster.settled(ctx)
}

func (w *wan) startBranches(ctx context.Context) error {
	trunk := []string{"NCFX_LINE1_TYPE=sip", "NCFX_LINE1_NUMBER=" + branchNumber, "NCFX_LINE1_CHANNELS=4", "NCFX_LINE1_T38=first", "NCFX_LINE1_PING=0",
		"NCFX_LINE1_SERVER=" + netlab.HostAddr(netlab.OutsideHost).String()}
	for i := range w.branches {
		name := fmt.Sprint("branch", i+1)
		if err := w.add(ctx, name, name, siteLink(branchUp, branchDown, branchDelay), trunk...); err != nil {
			return err
		}
		trunk = nil
	}
	w.joined = time.Now()
	return nil
}

// add starts a server behind the given link, and logs in there.
func (w *wan) add(ctx context.Context, name, site string, link *netlab.Access, env ...string) error {
	s, err := w.setUp(ctx, name, site, link)
	if err != nil {
		return err
	}
	s.env = env
	if err := w.start(ctx, s); err != nil {
		return err
	}
	if s == w.office() || len(env) > 0 {
		s.admin, err = w.cluster.login(ctx, len(w.servers)-1)
	}
	return err
}

// setUp creates a server's host, and runs init or join there with the additional flags.
func (w *wan) setUp(ctx context.Context, name, site string, link *netlab.Access, flags ...string) (*server, error) {
	host, err := netlab.NewHost(w.offset+len(w.servers)+1, w.wire)
	if err != nil {
		return nil, err
	}
	if err := host.Within(func() error { return os.WriteFile("/proc/sys/net/ipv4/tcp_congestion_control", []byte(w.tcp), 0) }); err != nil {
		return nil, fmt.Errorf("%w; is %s in net.ipv4.tcp_allowed_congestion_control?", err, w.tcp)
	}
	w.wire.Attach(host.Addr, link)
	s := &server{benchNode: &benchNode{name: name, clients: host.Addr.String() + ":7488"}, Host: host, Access: link}
	args := []string{"init", "--password-file", "admin.pw", "--country", "DE", "--uses", "100"}
	if len(w.servers) > 0 {
		args = []string{"join", w.office().Addr.String() + ":7487"}
	}
	args = append(args, "--name", name, "--site", site, "--token-file", "token", "--advertise", host.Addr.String()+":7487", "--client-advertise", s.clients)
	if err := w.tool(ctx, s, append(args, flags...)...); err != nil {
		return nil, err
	}
	w.servers, w.cluster.all = append(w.servers, s), append(w.cluster.all, s.benchNode)
	return s, nil
}

// start starts a server, and waits until it is ready.
func (w *wan) start(ctx context.Context, s *server) (err error) {
	s.earlier, w.cluster.env = s.log(), s.env
	if s.proc, err = w.cluster.runBy(func(cmd *exec.Cmd) error { return s.Within(cmd.Start) }, "run", "--data", s.name); err != nil {
		return err
	}
	return s.proc.wait(ctx, "ready: ", 2*nodeReady)
}

// tool runs a faxmeshd command on a server.
func (w *wan) tool(ctx context.Context, s *server, args ...string) error {
	cmd := exec.CommandContext(ctx, w.program, append(args, "--data", s.name)...)
	cmd.Dir = w.cluster.dir
	return s.Within(func() error {
		if output, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("faxmeshd %s at %s: %w\n%s", args[0], s.name, err, output)
		}
		return nil
	})
}

func (s *server) log() []outputLine {
	if s.proc == nil {
		return s.earlier
	}
	s.proc.mu.Lock()
	defer s.proc.mu.Unlock()
	return slices.Concat(s.earlier, s.proc.lines)
}

func (w *wan) saveLogs() (err error) {
	if w.logs == "" {
		return nil
	}
	for _, s := range w.servers {
		var text strings.Builder
		for _, l := range s.log() {
			fmt.Fprintf(&text, "%5.1f %s\n", l.at.Sub(w.begun).Seconds(), l.line)
		}
		err = errors.Join(err, os.WriteFile(filepath.Join(w.logs, w.part+"-"+s.name+".log"), []byte(text.String()), 0o644))
	}
	return err
}

// plainCopy returns the time from connecting until the receiver has confirmed size bytes.
func plainCopy(from, to *server, size int64) (time.Duration, error) {
	var l net.Listener
	if err := to.Within(func() (err error) { l, err = net.Listen("tcp4", to.Addr.String()+":0"); return err }); err != nil {
		return 0, err
	}
	defer l.Close()
	go func() {
		if conn, err := l.Accept(); err == nil {
			defer conn.Close()
			if _, err := io.CopyN(io.Discard, conn, size); err == nil {
				_, _ = conn.Write([]byte{0}) // the sender notices a failure
			}
		}
	}()
	begun := time.Now()
	err := from.Within(func() error {
		conn, err := net.Dial("tcp4", l.Addr().String())
		if err != nil {
			return err
		}
		defer conn.Close()
		conn.SetDeadline(begun.Add(time.Minute))
		if _, err = conn.Write(make([]byte, size)); err == nil {
			_, err = conn.Read(make([]byte, 1))
		}
		return err
	})
	return time.Since(begun), err
}

// awaitTransfer waits until a pipe has carried total bytes of TCP since its creation, and is quiet again.
func awaitTransfer(ctx context.Context, p *netlab.Pipe, total int64) error {
	const quietSeconds, quietRate = 5, 20_000 // bytes a second
	ctx, cancel := context.WithTimeout(ctx, 3*time.Minute)
	defer cancel()
	var seen []int64
	for {
		seen = slices.Insert(seen, 0, p.Carried().TCP)
		if len(seen) > quietSeconds && seen[0] >= total && seen[0]-seen[quietSeconds] < quietSeconds*quietRate {
			return nil
		}
		if err := pause.For(ctx, time.Second); err != nil {
			return fmt.Errorf("the transfer did not end; %d bytes are missing: %w", max(total-seen[0], 0), err)
		}
	}
}
