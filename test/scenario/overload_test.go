//go:build linux

package scenario

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Limits on a node's resources under overload.
const (
	maxDescriptors = 1300 // 1000 unauthenticated connections plus the node's own
	maxOverloadMiB = 256  // MiB
)

// TestOverload overloads a node from many addresses, with and without logins, while a clerk
// keeps working and logging in.
func TestOverload(t *testing.T) {
	ground.Long(t, "the tests of package node/clientconn")
	t.Parallel()
	l := newLab(t)
	l.env = []string{"FAXMESH_REAL_HASHES=1"}
	north := l.initCluster(t, "north")
	goHome := north.startBystander(t)
	admin := north.login(t, "admin", adminPassword)
	begun := time.Now()
	north.proc.expectMemoryLimit(t, maxOverloadMiB, func() {
		deaf := north.startStalledReader(t)
		t.Run("silence", func(t *testing.T) { checkIdleFlood(t, north) })
		t.Run("forgeries", func(t *testing.T) { checkTokenFlood(t, north, admin) })
		t.Run("guesses", func(t *testing.T) { checkPasswordFlood(t, north) })
		t.Run("streams", func(t *testing.T) { checkStreamAbuse(t, north) })
		t.Run("deaf", func(t *testing.T) { deaf(t) })
	})
	goHome()
	// The log's burst limit, its refill per second, and some slack.
	north.expectLoggedAtMost(t, "client connection closed", 20+2*secondsSince(begun))
	north.expectLoggedAtMost(t, "login refused", 50+secondsSince(begun))
	for line := range strings.Lines(north.proc.output.String()) {
		if strings.Contains(line, "level=ERROR") {
			t.Errorf("what strangers do is no error of the node: %s", line)
		}
	}
	north.proc.stop(t)
}

// secondsSince returns the elapsed seconds, rounded up.
func secondsSince(begun time.Time) int { return int(time.Since(begun)/time.Second) + 1 }

// expectLoggedAtMost fails the test if the node logged a message more than most times.
func (n *node) expectLoggedAtMost(t *testing.T, what string, most int) {
	t.Helper()
	if k := strings.Count(n.proc.output.String(), what); k > most {
		t.Errorf("the log of %s says %q %d times, %d are fair", n.name, what, k, most)
	}
}

// descriptors returns the number of open file descriptors of the process.
func (p *process) descriptors(t *testing.T) int {
	t.Helper()
	open, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	return len(open)
}

// floodAddress returns the i-th of many loopback addresses.
func floodAddress(i int) string { return fmt.Sprintf("127.%d.%d.%d", 130+i/40_000, i/200%200, 1+i%200) }

// checkIdleFlood opens 10,000 idle connections from 250 addresses. Active clients must
// still get in.
func checkIdleFlood(t *testing.T, n *node) {
	const addresses, each = 250, 40
	const burst = 2000 // before the first login; a slow one would let connections expire below the limit
	most := 0
	var crowd []net.Conn
	defer func() {
		for _, c := range crowd {
			_ = c.Close()
		}
	}()
	for i := range addresses * each {
		conn, err := dialerFrom(floodAddress(i%addresses)).Dial("tcp", n.clientAddr)
		if err != nil {
			t.Fatalf("connection %d: %v", i, err)
		}
		crowd = append(crowd, conn)
		if len(crowd) >= burst && len(crowd)%500 == 0 {
			most = max(most, n.proc.descriptors(t))
			c := n.login(t, "admin", adminPassword) // by password, from an address that is not flooding
			if err := c.Close(); err != nil {
				t.Error(err)
			}
		}
	}
	t.Logf("%s had at most %d descriptors", n.name, most)
	if most > maxDescriptors {
		t.Errorf("%s had %d descriptors, %d are fair", n.name, most, maxDescriptors)
	}
	n.proc.output.await(t, 0, "too many connections are waiting to log in", closeTimeout)
}

// checkTokenFlood checks that a flood of forged tokens is rejected and adds only a bounded
// number of entries to the permanent activity record.
func checkTokenFlood(t *testing.T, n *node, admin *clientlib.Client) {
	const strangers, each = 300, 3
	begun := time.Now()
	var all sync.WaitGroup
	var refused atomic.Int64
	for i := range strangers {
		s := dialClient(t, floodAddress(i), n.clientAddr)
		all.Go(func() {
			defer s.Close()
			for range each {
				if _, err := s.login(t, wire.Login{Token: "eyJhIjoiYWRtaW4ifQ.bm90aGluZw"}); fax.KindOf(err) == fax.BadLogin {
					refused.Add(1)
				}
			}
		})
	}
	all.Wait()
	if got := refused.Load(); got != strangers*each {
		t.Errorf("%d of %d forged tokens were refused", got, strangers*each)
	}
	entries := 0
	ctx, cancel := requestContext(t)
	defer cancel()
	if err := admin.FindActivity(ctx, fax.ActivityFilter{What: "login-refused"}, func(fax.Activity) error { entries++; return nil }); err != nil {
		t.Fatal(err)
	}
	if fair := 200 + secondsSince(begun); entries == 0 || entries > fair {
		t.Errorf("%d entries of the activity record for %d forgeries, %d are fair", entries, strangers*each, fair)
	}
}

// checkPasswordFlood tries an unknown name and a wrong password from many addresses at
// once. The errors must be indistinguishable, and the owner must still get in.
func checkPasswordFlood(t *testing.T, n *node) {
	const strangers = 60
	var all sync.WaitGroup
	told := make([]error, strangers)
	for i := range strangers {
		s := dialClient(t, floodAddress(1000+i), n.clientAddr)
		all.Go(func() {
			defer s.Close()
			name := "admin"
			if i%2 == 0 {
				name = fmt.Sprintf("nobody %d", i)
			}
			_, told[i] = s.login(t, wire.Login{Account: name, Password: "a guess"})
		})
	}
	all.Wait()
	texts := map[string]bool{}
	for i, err := range told {
		switch fax.KindOf(err) {
		case fax.BadLogin:
			texts[err.Error()] = true
		case fax.Busy: // throttled
		default:
			t.Errorf("guess %d: %v", i, err)
		}
	}
	if len(texts) != 1 {
		t.Errorf("names that are there are told from those that are not: %v", texts)
	}
	waitUntil(t, "the owner can log in", 40*time.Second, func() bool { // an account is blocked for at most 30 seconds
		_, err := tryLogin(t, n, floodAddress(2000), wire.Login{Account: "admin", Password: adminPassword})
		return err == nil
	})
}

// checkStreamAbuse checks that a logged-in client that violates the protocol gets an error
// and is disconnected, while one that merely sends many requests is not.
func checkStreamAbuse(t *testing.T, n *node) {
	from := ground.Address(t, "strangers")
	upload := func(t *testing.T, s *rawConn) uint32 {
		t.Helper()
		id := s.sendRequest(t, wire.CmdUpload, &wire.Upload{Size: -1})
		if f := s.readFrame(t); f.Type != wire.RES {
			t.Fatalf("an upload is answered with %s", f.Type)
		}
		return id
	}
	write := func(t *testing.T, s *rawConn, data []byte) {
		t.Helper()
		if _, err := s.Write(data); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		does   func(t *testing.T, s *rawConn)
		reason string
	}{
		"a cancelled upload again": {func(t *testing.T, s *rawConn) {
			id := upload(t, s)
			write(t, s, frame(wire.CANCEL, id, nil))
			s.next = id - 1
			s.sendRequest(t, wire.CmdJobs, &wire.Jobs{})
		}, "request 2 after request 2"},
		"backwards":       {func(t *testing.T, s *rawConn) { s.next = 0; s.sendRequest(t, wire.CmdJobs, &wire.Jobs{}) }, "request 1 after request 1"},
		"data ahead":      {func(t *testing.T, s *rawConn) { write(t, s, frame(wire.DATA, 77, []byte("x"))) }, "has not started"},
		"data for all":    {func(t *testing.T, s *rawConn) { write(t, s, frame(wire.DATA, 0, []byte("x"))) }, "has not started"},
		"a window for it": {func(t *testing.T, s *rawConn) { write(t, s, frame(wire.WINDOW, 5, []byte("x"))) }, "has not started"},
		"as a node":       {func(t *testing.T, s *rawConn) { write(t, s, frame(wire.PUSH, 0, []byte("\x80"))) }, "clients must not send PUSH"},
		"as a caller":     {func(t *testing.T, s *rawConn) { write(t, s, frame(wire.HELLO, 0, []byte("\x80"))) }, "clients must not send HELLO"},
	} {
		t.Run(name, func(t *testing.T) {
			s := dialLoggedIn(t, from, n.clientAddr)
			c.does(t, s)
			expectError(t, "the node's last words", s.awaitClose(t, closeTimeout), fax.Invalid, c.reason)
		})
	}
	t.Run("very much", func(t *testing.T) {
		s := dialLoggedIn(t, from, n.clientAddr)
		const many = 20_000
		var pings []byte
		for i := range many {
			pings = append(pings, frame(wire.CANCEL, uint32(i+100_000), nil)...)
			pings = append(pings, frame(wire.PONG, 0, nil)...)
		}
		write(t, s, pings)
		waiting := map[uint32]bool{}
		for range 4 * wire.MaxStreams {
			waiting[s.sendRequest(t, wire.CmdAccounts, &wire.Done{})] = true
		}
		served, busy := 0, 0
		for len(waiting) > 0 {
			f := s.readFrame(t)
			switch {
			case f.Type == wire.ERR:
				expectError(t, "one of many", failureIn(t, f), fax.Busy, "too many concurrent requests on this connection")
				busy++
			case f.Flags&wire.More != 0:
				continue
			default:
				served++
			}
			delete(waiting, f.Stream)
		}
		if served == 0 {
			t.Error("none of many requests was served")
		}
		t.Logf("%d served, %d told that they are too many", served, busy)
	})
}

// startStalledReader logs in a client that requests lists and never reads the responses.
// The returned function waits until the node has closed that connection.
func (n *node) startStalledReader(t *testing.T) (closed func(t *testing.T)) {
	t.Helper()
	s := dialClient(t, ground.Address(t, "deaf"), n.clientAddr)
	if _, err := s.login(t, wire.Login{Account: "admin", Password: adminPassword}); err != nil {
		t.Fatal(err)
	}
	ask, err := wire.Encode(&wire.Request{Command: wire.CmdActivity, Body: []byte{0x80}})
	if err != nil {
		t.Fatal(err)
	}
	gone := make(chan error, 1)
	go func() { // writes until the node stops reading, then blocks until it closes
		for {
			s.next++
			if _, err := s.Write(frame(wire.REQ, s.next, ask)); err != nil {
				gone <- err
				return
			}
		}
	}()
	return func(t *testing.T) {
		t.Helper()
		err := <-gone // the connection's deadline is two minutes
		if errors.Is(err, os.ErrDeadlineExceeded) {
			t.Error("the node keeps the connection of somebody who never reads")
		}
		t.Logf("who never reads was let go after %d requests: %v", s.next, err)
	}
}
