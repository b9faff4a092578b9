//go:build unix

package hylafax

import (
	"context"
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	jobFile       = "q7"
	stateSleeping = 3
)

// gatedConn delivers no data while gate is locked.
type gatedConn struct {
	net.Conn
	gate *sync.Mutex
}

func (c gatedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.gate.Lock()
	defer c.gate.Unlock()
	return n, err
}

// holdFixture is a spool with one sleeping job, whose fax is queued.
type holdFixture struct {
	t         *testing.T
	service   session
	responses sync.Mutex // the gate of the service's connection
	clerk     *clientlib.Client
	id        string
}

func newHoldFixture(t *testing.T) *holdFixture {
	t.Chdir(t.TempDir())
	h, cluster := &holdFixture{t: t}, clienttest.Start(t, "north")
	cluster.Desk.AddPerson("clerk", "secret", fax.Individual)
	login := func(dial clientlib.DialFunc) *clientlib.Client {
		c, err := clientlib.Dial(t.Context(), cluster.Addrs(), clientlib.Options{Dial: dial, OnFirstUse: func(string) error { return nil }})
		h.check(err)
		t.Cleanup(func() { c.Close() })
		_, err = c.Login(t.Context(), "clerk", "secret")
		h.check(err)
		return c
	}
	h.clerk, h.service.client = login(nil), login(func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		return gatedConn{conn, &h.responses}, err
	})
	f, err := h.clerk.Submit(t.Context(), fax.Order{Number: "0302"}, strings.NewReader("letter\n"), -1, nil)
	j := parseJob([]byte(sample))
	link := transfer{name: jobFile, Identity: j.identity(), Fax: f.ID, Plan: j.plan("", fax.Individual), Accepted: true}
	h.check(err, os.Mkdir("sendq", 0o700), os.WriteFile("sendq/"+jobFile, []byte(sample), 0o600), link.save())
	h.id = f.ID
	h.step(stateSleeping, fax.Queued)
	return h
}

func (h *holdFixture) check(errs ...error) {
	h.t.Helper()
	if err := errors.Join(errs...); err != nil {
		h.t.Fatal(err)
	}
}

func (h *holdFixture) fax() fax.Job {
	f, err := h.clerk.Job(h.t.Context(), h.id)
	h.check(err)
	return f
}

// step gives the job a state, and checks the state that the service then gives the fax.
func (h *holdFixture) step(state int, want fax.State) {
	h.t.Helper()
	_, err := editJob(jobFile, func(j *job) { j.set("state", state) })
	h.check(err, h.service.step(h.t.Context(), jobFile))
	if got := h.fax().State; got != want {
		h.t.Fatalf("the fax of a job in state %d is %s, want %s", state, got, want)
	}
}

// crashAt lets the service hold or release the fax, and leaves the spool as a crash before the
// cluster's response would.
func (h *holdFixture) crashAt(state fax.State) {
	link, stored := transfer{name: jobFile}, transfer{name: jobFile}
	h.check(jobsDir.Read(jobFile, &link))
	f, done := h.fax(), make(chan error, 1)
	h.responses.Lock()
	respond := sync.OnceFunc(h.responses.Unlock)
	defer respond()
	go func() { done <- h.service.alter(h.t.Context(), &link, f, link.Plan, state == fax.Held) }()
	for end := time.Now().Add(time.Minute); h.fax().State != state; time.Sleep(time.Millisecond) { // poll interval
		if time.Now().After(end) {
			h.t.Fatalf("the fax does not become %s", state)
		}
	}
	h.check(jobsDir.Read(jobFile, &stored))
	respond()
	h.check(<-done, stored.save())
}

func TestCrashDuringHold(t *testing.T) {
	h := newHoldFixture(t)
	h.crashAt(fax.Held)
	h.step(stateSleeping, fax.Queued)

	h.crashAt(fax.Held)
	h.step(stateSuspended, fax.Held)
	h.step(stateSleeping, fax.Queued)
}

func TestCrashDuringRelease(t *testing.T) {
	h := newHoldFixture(t)
	h.step(stateSuspended, fax.Held)
	h.crashAt(fax.Queued)
	h.step(stateSuspended, fax.Held)
}

func TestUsersHoldIsNotReleased(t *testing.T) {
	h := newHoldFixture(t)
	_, err := h.clerk.Direct(t.Context(), h.id, fax.Held)
	h.check(err)
	h.step(stateSuspended, fax.Held)
	h.step(stateSleeping, fax.Held)
}
