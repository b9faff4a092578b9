package clientlib

import (
	"context"
	"crypto/tls"
	"flag"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var lossyClients = flag.Int("lossy-clients", 20, "number of clients in TestLossyLink")

// stubCluster is two nodes in virtual time that accept any login and respond to any request.
type stubCluster struct {
	t      *testing.T
	ca     *clienttest.Authority
	certs  map[string]tls.Certificate // by address
	logins atomic.Int32
}

var stubNodes = []fax.Node{{Name: "north", ClientAddr: first}, {Name: "south", ClientAddr: second}}

// latency returns the one-way delay of data that is sent now, to or from the node at addr.
type latency func(addr string) time.Duration

func newStubCluster(t *testing.T) *stubCluster {
	s := &stubCluster{t: t, ca: clienttest.NewAuthority(t, "test"), certs: map[string]tls.Certificate{}}
	for _, n := range stubNodes {
		s.certs[n.ClientAddr] = s.ca.Node(t, n.Name)
	}
	return s
}

// login returns a client that is logged in at north.
func (s *stubCluster) login(delay latency) *Client {
	dial := func(_ context.Context, addr string) (net.Conn, error) {
		client, clientSide := net.Pipe()
		server, serverSide := net.Pipe()
		go s.carry(clientSide, serverSide, addr, delay)
		go s.carry(serverSide, clientSide, addr, delay)
		go s.serve(tls.Server(server, &tls.Config{Certificates: []tls.Certificate{s.certs[addr]}}))
		return client, nil
	}
	c, err := Dial(s.t.Context(), []string{first}, Options{Fingerprint: s.ca.Fingerprint(), Dial: dial})
	if err != nil {
		s.t.Error(err)
		return nil
	}
	s.t.Cleanup(func() { c.Close() })
	if _, err := c.Login(s.t.Context(), "clerk", "good enough"); err != nil {
		s.t.Error(err)
	}
	return c
}

// carry copies one direction of a connection. As in TCP, a late segment delays those behind it.
func (s *stubCluster) carry(from, to net.Conn, addr string, delay latency) {
	type segment struct {
		data    []byte
		arrival time.Time
	}
	inFlight := make(chan segment, 256)
	defer close(inFlight)
	go func() {
		defer to.Close()
		for next := range inFlight {
			select {
			case <-time.After(time.Until(next.arrival)):
				_, _ = to.Write(next.data)
			case <-s.t.Context().Done():
			}
		}
	}()
	buffer := make([]byte, 1460)
	for {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		inFlight <- segment{slices.Clone(buffer[:n]), time.Now().Add(delay(addr))}
	}
}

func (s *stubCluster) serve(conn net.Conn) {
	defer conn.Close()
	preface, err := wire.ReadPreface(conn)
	if err != nil || wire.NewAnswer(preface).Write(conn) != nil {
		return
	}
	link := wire.NewLink(conn, time.Time{})
	defer link.Close()
	for {
		f, err := link.Read()
		if err != nil {
			return
		}
		var response wire.Message = &wire.Events{}
		if f.Stream == 1 {
			s.logins.Add(1)
			response = &wire.Session{Session: fax.Session{
				ID:      "s1",
				Account: "clerk",
				Home:    "north",
				Token:   "token",
				Expires: fax.At(time.Now().Add(24 * time.Hour)),
				Nodes:   stubNodes,
			}}
		}
		payload, err := wire.Encode(response)
		if err != nil {
			s.t.Error(err)
		}
		_ = link.TrySend(wire.Frame{Type: wire.RES, Stream: f.Stream, Payload: payload})
	}
}

// stall returns the latency of a LAN on which the given nodes pause a minute from now.
func stall(length time.Duration, addrs ...string) latency {
	start := time.Now().Add(time.Minute)
	return func(addr string) time.Duration {
		if time.Now().Before(start) || !slices.Contains(addrs, addr) {
			return time.Millisecond
		}
		return max(time.Millisecond, time.Until(start.Add(length)))
	}
}

func TestIdleClientLeavesSilentNode(t *testing.T) {
	for phase := time.Duration(0); phase < pingWhenIdle; phase += time.Second {
		synctest.Test(t, func(t *testing.T) {
			network, deadline := stall(time.Hour, first), time.After(time.Minute+9*time.Second)
			time.Sleep(phase) // shifts the pings
			c := newStubCluster(t).login(network)
			<-deadline
			if c.Node() != "south" {
				t.Errorf("with pings shifted by %v, the client is at %q, want south", phase, c.Node())
			}
		})
	}
}

// Requests are retried at another node, and further requests do not postpone that.
func TestRequestsLeaveSilentNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newStubCluster(t).login(stall(time.Hour, first))
		time.Sleep(time.Minute)
		var requests sync.WaitGroup
		for range 20 {
			requests.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), 7*time.Second)
				defer cancel()
				if _, err := c.EventsAfter(ctx, 0, 1); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(time.Second)
		}
		requests.Wait()
	})
}

func TestClientStays(t *testing.T) {
	for name, network := range map[string]func() latency{
		"the node pauses":     func() latency { return stall(3*time.Second, first) },
		"its own link stalls": func() latency { return stall(7*time.Second, first, second) },
		"the node gets ever busier": func() latency {
			begun := time.Now()
			return func(addr string) time.Duration {
				if addr != first {
					return time.Millisecond
				}
				return min(time.Since(begun)/10, 5*time.Second)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStubCluster(t)
				s.login(network())
				time.Sleep(10 * time.Minute)
				if n := s.logins.Load(); n != 1 {
					t.Errorf("the client logged in %d times", n)
				}
			})
		})
	}
}

// lossyLink has a round trip of 600 ms and loses 2 % of the segments in each direction. As in Linux,
// a segment is retransmitted after the round trip plus 200 ms, and that timeout doubles each time.
func lossyLink(seed uint64) latency {
	const roundTrip = 600 * time.Millisecond
	return func(string) time.Duration {
		random := rand.New(rand.NewPCG(seed, uint64(time.Now().UnixNano()))) // independent of the goroutines' order
		delay := roundTrip / 2
		for timeout := roundTrip + 200*time.Millisecond; random.Float64() < 0.02; timeout *= 2 {
			delay += timeout
		}
		return delay
	}
}

// No client moves in ten minutes on a lossy link. The benchmark notify reads the logged count.
func TestLossyLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStubCluster(t)
		var clients sync.WaitGroup
		for i := range *lossyClients {
			clients.Go(func() {
				c := s.login(lossyLink(uint64(i)))
				for n := 0; n < 20 && c != nil; n++ {
					time.Sleep(30 * time.Second)
					if _, err := c.EventsAfter(t.Context(), 0, 1); err != nil {
						t.Error(err)
					}
				}
			})
		}
		clients.Wait()
		moves := int(s.logins.Load()) - *lossyClients
		t.Logf("moves: %d", moves)
		if moves != 0 {
			t.Fail()
		}
	})
}
