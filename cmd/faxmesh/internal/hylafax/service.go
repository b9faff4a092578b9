//go:build unix

package hylafax

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
)

const (
	pollInterval   = 500 * time.Millisecond
	retryInterval  = 3 * time.Second
	requestTimeout = 20 * time.Second
	maxUploads     = 2

	modemName  = "faxmesh"
	modemCount = 32 // faxq runs one job per modem
	// modemReady is the message of faxmodem(8) for a modem with all capabilities. faxq prefers low priorities.
	modemReady = "+%s:RPffffffff:%x\x00"
	// wakeUp makes faxq run its queue: an unused modem becomes ready and goes down. faxq overlooks a
	// job that arrives in the second of a delayed run, and no faxgetty's message would wake it.
	wakeUp = "+faxmesh0:R\x00+faxmesh0:D\x00"
)

// runService serves the spool until ctx is done.
func runService(ctx context.Context, a *cli.App, spool string) error {
	if err := enterUnprivileged(spool); err != nil {
		return err
	}
	lock, err := os.Open(stateDir.Dir)
	if _, missing := os.Stat(modemConfig); err != nil || missing != nil {
		return fmt.Errorf("%w; run faxmesh hylafax setup, and start the service as it describes", cmp.Or(err, missing))
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		return fmt.Errorf("the service is already running for %s: %w", spool, err)
	}
	_ = syscall.Mkfifo("FIFO."+modemName, 0o600) // it usually exists
	fifo, err := os.OpenFile("FIFO."+modemName, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer fifo.Close()
	a.Warn(registerModems())
	go func() { // faxq starts without modems, and greets those that have a FIFO
		for messages := bufio.NewReader(fifo); ; {
			if message, err := messages.ReadString(0); err != nil {
				return
			} else if strings.HasPrefix(message, "H") {
				a.Warn(registerModems())
			}
		}
	}()
	go func() {
		for pause(ctx, retryInterval) {
			_ = notifyScheduler([]byte(wakeUp)) // faxq may be down
		}
	}()
	for ; ctx.Err() == nil; pause(ctx, retryInterval) {
		s := &session{app: a, uploads: make(chan struct{}, maxUploads)}
		s.setStatus("Not connected: " + s.serve(ctx).Error())
	}
	return nil
}

// registerModems announces the bridge's modems to faxq, and the configured modems that have no
// faxgetty, because clients may still ask for them by name.
func registerModems() error {
	messages := fmt.Appendf(nil, modemReady, modemName, 0)
	for i := 2; i <= modemCount; i++ {
		messages = fmt.Appendf(messages, modemReady, fmt.Sprint(modemName, i), 0)
	}
	for _, path := range modemConfigs("etc") {
		name := strings.TrimPrefix(path, "etc/config.")
		if faxgetty, err := os.OpenFile("FIFO."+name, os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil {
			faxgetty.Close()
		} else {
			messages = fmt.Appendf(messages, modemReady, name, 255)
		}
	}
	return notifyScheduler(messages)
}

func notifyScheduler(messages []byte) error {
	faxq, err := os.OpenFile("FIFO", os.O_WRONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return fmt.Errorf("waiting for faxq: %w", err)
	}
	defer faxq.Close()
	_, err = faxq.Write(messages)
	return err
}

func modemConfigs(etc string) []string {
	paths, _ := filepath.Glob(etc + "/config.*") // the pattern is valid
	return paths
}

// session is the service's work during one login.
type session struct {
	config
	app     *cli.App
	client  *clientlib.Client
	uploads chan struct{} // semaphore
	running sync.Map      // names of the tasks
	tasks   sync.WaitGroup
}

// setStatus logs the state of the service and shows it in faxstat.
func (s *session) setStatus(text string) {
	s.app.PrintLine("%s", plain(text))
	s.app.Warn(os.WriteFile("status/"+modemName, []byte(plain(text)+"\n"), 0o644))
}

// serve logs in and works until the login or ctx ends. It always returns an error.
func (s *session) serve(ctx context.Context) (err error) {
	if err := stateDir.Read(configFile, &s.config); err != nil {
		return err
	} else if len(s.Servers) == 0 {
		return errors.New("no server is configured; run faxmesh hylafax setup")
	}
	var nodes []string
	if stateDir.Read(nodesFile, &nodes) != nil || len(nodes) == 0 {
		nodes = s.Servers
	}
	repin := func(_, fingerprint string) {
		next := s.config
		next.Fingerprint = fingerprint
		s.app.Warn(stateDir.Write(configFile, next))
	}
	if s.client, err = s.app.DialWithToken(ctx, stateDir, s.Token, nodes, clientlib.Options{Fingerprint: s.Fingerprint, OnAuthority: repin}); err != nil {
		if fax.KindOf(err) == fax.BadLogin {
			return errors.New("the account is blocked or its token was revoked; log in and run faxmesh hylafax setup again")
		}
		return err
	}
	defer s.tasks.Wait()
	defer s.client.Close()
	s.setStatus("Running and idle") // faxgetty's words, which clients look for
	for tick := time.Tick(pollInterval); ; {
		select {
		case <-ctx.Done():
			return errors.New("the service has stopped")
		case _, open := <-s.client.Events():
			if !open {
				return fmt.Errorf("the session has ended: %w", s.client.Err())
			}
		case <-tick:
			if now := (home.Login{Server: s.Servers[0]}).Renewed(s.client.Session()).Addresses(); !slices.Equal(now, nodes) {
				nodes = now
				s.app.Warn(stateDir.Write(nodesFile, nodes))
			}
			paths, _ := filepath.Glob(jobsDir.Path("q*")) // the pattern is valid
			for _, path := range paths {
				s.start(ctx, filepath.Base(path), s.step)
			}
			if s.Receive {
				s.start(ctx, "recvq", s.receive)
			}
		}
	}
}

// start runs task in the background, unless the task with that name is still running.
func (s *session) start(ctx context.Context, name string, task func(ctx context.Context, name string) error) {
	if _, running := s.running.LoadOrStore(name, nil); running {
		return
	}
	s.tasks.Go(func() {
		defer s.running.Delete(name)
		if err := task(ctx, name); err != nil && ctx.Err() == nil {
			s.app.Warn(fmt.Errorf("%s: %w", name, err))
			pause(ctx, retryInterval)
		}
	})
}

// pause waits for d and reports whether ctx is still active.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
