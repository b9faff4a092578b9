package media

import (
	"context"
	"errors"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var (
	loopback = netip.MustParseAddr("127.0.0.1")
	// The addresses of the two ends on a simulated network.
	callerAddr = netip.AddrPortFrom(loopback, 4000)
	calledAddr = netip.AddrPortFrom(loopback, 4002)
)

// call is two Sessions on a simulated network.
type call struct {
	*network
	t              *testing.T
	caller, called *Session
}

// simulate runs f in virtual time.
func simulate(t *testing.T, f func(c call)) {
	synctest.Test(t, func(t *testing.T) {
		c := call{network: newNetwork(), t: t}
		pool, err := NewPool(Config{Addr: loopback, MinPort: 4000, MaxPort: 4003, Listen: c.listen})
		if err != nil {
			t.Fatal(err)
		}
		c.caller, c.called = open(t, pool, true), open(t, pool, false)
		defer time.Sleep(time.Second) // for the clock to stop
		defer c.caller.Close()
		defer c.called.Close()
		f(c)
	})
}

func open(t *testing.T, p *Pool, calling bool) *Session {
	t.Helper()
	s, err := p.Open(calling)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func set(t *testing.T, s *Session, streams Streams) {
	t.Helper()
	if err := s.Set(streams); err != nil {
		t.Fatal(err)
	}
	s.Start()
}

func g711To(remote netip.AddrPort) Streams {
	return Streams{Audio: &Audio{Remote: remote, Payload: PCMA}}
}

func t38To(remote netip.AddrPort) Streams { return Streams{Image: &Image{Remote: remote}} }

func bothTo(remote netip.AddrPort) Streams {
	return Streams{Audio: g711To(remote).Audio, Image: t38To(remote).Image}
}

func (c call) agree(streams func(netip.AddrPort) Streams) {
	set(c.t, c.caller, streams(calledAddr))
	set(c.t, c.called, streams(callerAddr))
}

// fax sends a page, calls meanwhile, and checks that the page arrives.
func (c call) fax(meanwhile func()) (transcript string) {
	c.t.Helper()
	doc := lab.Scribbles(100)
	sender := lab.Connected{Line: c.caller, Release: c.caller.Close}.Fax(c.t.Context(), doc, modem.Options{})
	receiver := lab.Connected{Line: c.called, Release: c.called.Close}.Fax(c.t.Context(), nil, modem.Options{})
	meanwhile()
	sent, received := <-sender, <-receiver
	if sent.Status != status.OK || received.Status != status.OK || !received.Received.Equal(doc) {
		c.t.Errorf("%v and %v, or the page differs\n%s\n%s", sent.Status, received.Status, sent.Transcript, received.Transcript)
	}
	return sent.Transcript
}

func contain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func TestAudioWithReordering(t *testing.T) {
	for _, suite := range []string{"", SuiteSHA80, SuiteSHA32} {
		simulate(t, func(c call) {
			c.jitter = 60 * time.Millisecond
			a, b := NewKey(), NewKey()
			negotiate := func() {
				set(c.t, c.caller, Streams{Audio: &Audio{Remote: calledAddr, Payload: PCMA, SRTP: SRTP{suite, a, b}}})
				set(c.t, c.called, Streams{Audio: &Audio{Remote: callerAddr, Payload: PCMU, SRTP: SRTP{suite, b, a}}})
			}
			negotiate()
			contain(c.t, c.fax(func() {
				for range 15 { // session refreshes
					time.Sleep(time.Second)
					negotiate()
				}
			}), "media: G.711 (PCMA", " 0 lost; jitter up to")
		})
	}
}

func TestSwitchAtAnyTimeBeforeDCS(t *testing.T) {
	for at := time.Duration(0); ; at += 700 * time.Millisecond {
		committed := false
		simulate(t, func(c call) {
			c.agree(g711To)
			c.fax(func() {
				time.Sleep(at)
				if committed = c.caller.Status().Committed(); !committed {
					c.agree(t38To)
				}
			})
			if st := c.called.Status(); st.T38 == committed || !st.Fax || !st.Committed() || st.Problem != "" {
				c.t.Errorf("switch at %v: %+v", at, st)
			}
		})
		if committed || t.Failed() {
			return
		}
	}
}

// The fax waits for a planned switch, but not for ever.
func TestPlannedSwitch(t *testing.T) {
	for delay, inTime := range map[time.Duration]bool{0: true, 5 * time.Second: true, 11 * time.Second: true, 20 * time.Second: false} {
		simulate(t, func(c call) {
			moment, _ := c.caller.PlanSwitch()
			c.agree(g711To)
			c.fax(func() {
				if <-moment; c.caller.Now() > time.Second {
					c.t.Errorf("the moment came at %v, not early in CED", c.caller.Now())
				}
				if time.Sleep(delay); c.caller.Status().Committed() == inTime {
					c.t.Errorf("after %v: %+v", delay, c.caller.Status())
				} else if inTime {
					c.agree(t38To)
				}
			})
		})
	}
}

func TestSwitchWithoutSignalling(t *testing.T) {
	simulate(t, func(c call) {
		c.agree(bothTo)
		contain(c.t, c.fax(func() {
			time.Sleep(time.Second)
			set(c.t, c.called, t38To(callerAddr))
		}), "the peer has switched to T.38")
	})
}

func TestReturnToAudio(t *testing.T) {
	simulate(t, func(c call) { // before DCS the fax goes on
		c.agree(t38To)
		contain(c.t, c.fax(func() {
			time.Sleep(time.Second)
			c.agree(g711To)
		}), "G.711: ", "T.38: ")
	})
	simulate(t, func(c call) { // after the training it stays in T.38, and after DCN the call is over
		c.agree(t38To)
		c.fax(func() {
			for !c.caller.Status().Trained() {
				time.Sleep(t38.Tick)
			}
			if err := c.caller.Set(g711To(calledAddr)); !errors.Is(err, ErrFaxInProgress) {
				c.t.Errorf("Set returned %v", err)
			}
		})
		set(c.t, c.caller, g711To(calledAddr))
		if st := c.caller.Status(); !st.FaxInT38 || st.LeftT38 {
			c.t.Errorf("%+v", st)
		}
	})
}

func TestPeerBehindNAT(t *testing.T) {
	for _, streams := range []func(netip.AddrPort) Streams{g711To, t38To} {
		simulate(t, func(c call) {
			private := streams(netip.MustParseAddrPort("127.0.9.9:7078"))
			private.Trusted = func(a netip.Addr) bool { return a == loopback }
			set(c.t, c.caller, private)
			set(c.t, c.called, streams(callerAddr))
			contain(c.t, c.fax(func() {
				time.Sleep(8 * time.Second)
				set(c.t, c.caller, private)
			}), "packets arrive from 127.0.0.1:4002")
		})
	}
}

// A gateway keeps sending the stream of an earlier call to the port of a new one.
func TestAnotherCallGetsNoPage(t *testing.T) {
	strayAddr := netip.AddrPortFrom(loopback, 5000)
	for _, streams := range []func(netip.AddrPort) Streams{g711To, t38To} {
		for _, announced := range []netip.AddrPort{calledAddr, netip.AddrPortFrom(loopback, 7078)} { // direct, and behind NAT
			simulate(t, func(c call) {
				stray, _ := c.listen(strayAddr)
				set(c.t, c.caller, streams(announced))
				set(c.t, c.called, streams(callerAddr))
				c.fax(func() {
					for !c.caller.Status().Committed() {
						time.Sleep(t38.Tick)
					}
					audio, image := newRTPStream(), new(t38.Encoder)
					for i := 0; c.caller.Status().Running() && i < 3000; i++ { // passes the peer's sequence number
						packet := image.Encode(t38.Packet{Kind: t38.NoSignal})
						if streams(announced).Audio != nil {
							packet, _ = audio.encode(make([]int16, 160))
						}
						set(c.t, c.caller, streams(announced)) // a session refresh
						stray.WriteToUDPAddrPort(packet, callerAddr)
						time.Sleep(t38.Tick)
					}
				})
				if n := len(stray.(*socket).in); n > 0 {
					c.t.Errorf("%v: %d packets went to the other call", streams(announced), n)
				}
			})
		}
	}
}

func TestNATBindingChangesDuringFax(t *testing.T) {
	private, moved := netip.AddrPortFrom(loopback, 7078), netip.AddrPortFrom(loopback, 5000)
	for _, senderMoves := range []bool{false, true} {
		simulate(t, func(c call) {
			inside, outside, from, to := c.called, c.caller, calledAddr, callerAddr
			if senderMoves {
				inside, outside, from, to = outside, inside, to, from
			}
			set(c.t, outside, t38To(private))
			set(c.t, inside, t38To(to))
			c.fax(func() {
				for !c.caller.Status().Trained() {
					time.Sleep(t38.Tick)
				}
				time.Sleep(2 * time.Second)
				inside.mu.Lock()
				defer inside.mu.Unlock()
				c.mu.Lock()
				defer c.mu.Unlock()
				c.sockets[moved] = c.sockets[from]
				c.sockets[moved].addr = moved
			})
			outside.mu.Lock()
			defer outside.mu.Unlock()
			if got := outside.imageSource.peer; got != moved {
				c.t.Errorf("sender moves: %v; packets go to %v, want %v", senderMoves, got, moved)
			}
		})
	}
}

func TestSource(t *testing.T) {
	addr := netip.MustParseAddrPort
	sdp, nat, other, stranger := addr("127.0.0.1:10"), addr("127.0.0.1:20"), addr("127.0.0.1:30"), addr("127.0.0.2:10")
	var s source
	check := func(when string, allowed, refused netip.AddrPort) {
		t.Helper()
		if !s.allows(sdp) || !s.allows(allowed) || s.allows(refused) {
			t.Errorf("%s: want %v and %v allowed and %v refused; state %+v", when, sdp, allowed, refused, s)
		}
	}
	s.set(sdp, nil, 0)
	check("at first", nat, stranger)
	s.latch(nat, 0)
	check("latched", nat, other)
	s.expire(2 * time.Second)
	check("expired", other, stranger)
	s.latch(sdp, 0)
	s.expire(time.Hour)
	check("latched to the SDP", sdp, nat)
	s.set(sdp, nil, 0)
	check("after a new SDP", nat, stranger)
}

func TestProblemNamesWhatWasSeen(t *testing.T) {
	encrypted := func(remote netip.AddrPort) Streams {
		return Streams{Audio: &Audio{Remote: remote, SRTP: SRTP{SuiteSHA80, NewKey(), NewKey()}}}
	}
	for want, streams := range map[string][2]Streams{
		"sent to 127.0.0.1:4002 and 0 received on port 4000": {t38To(calledAddr), {}},
		"UDPTL on the audio port":                            {g711To(calledAddr), t38To(callerAddr)},
		"unexpected address (127.0.0.1:4002)":                {g711To(netip.MustParseAddrPort("127.0.0.2:4002")), g711To(callerAddr)},
		"failed authentication":                              {encrypted(calledAddr), encrypted(callerAddr)},
	} {
		simulate(t, func(c call) {
			set(c.t, c.caller, streams[0])
			set(c.t, c.called, streams[1])
			c.caller.Hear(c.t.Context(), line.Listen{Timeout: 5 * time.Second})
			st := c.caller.Status()
			if contain(c.t, st.Problem, want); st.Fax || st.Idle < 5*time.Second {
				c.t.Errorf("%s: %+v", want, st)
			}
		})
	}
}

func TestInvalidStreamsAreRefused(t *testing.T) {
	simulate(t, func(c call) {
		c.agree(t38To)
		for _, a := range []Audio{{Payload: 18}, {SRTP: SRTP{Suite: "F8_128_HMAC_SHA1_80"}}} {
			if err := c.caller.Set(Streams{Audio: &a}); err == nil || !c.caller.Status().T38 {
				c.t.Errorf("%+v: error %v, status %+v", a, err, c.caller.Status())
			}
		}
	})
}

func TestPorts(t *testing.T) {
	for _, r := range [][2]uint16{{0, 100}, {11, 11}, {12, 10}, {65535, 65535}} {
		if _, err := NewPool(Config{MinPort: r[0], MaxPort: r[1]}); err == nil {
			t.Errorf("range %v was accepted", r)
		}
	}
	simulate(t, func(c call) {
		if _, err := c.caller.pool.Open(true); !errors.Is(err, ErrNoPort) {
			c.t.Errorf("a third call on two ports: %v", err)
		}
		c.called.Close()
		if err := c.called.Say(c.t.Context(), line.Signal{}); !errors.Is(err, line.ErrHungUp) {
			c.t.Errorf("Say after Close: %v", err)
		}
		s := open(c.t, c.caller.pool, true)
		if s.Port() != calledAddr.Port() {
			c.t.Errorf("got port %d, want the one just released", s.Port())
		}
		s.Close()
	})
}

func TestRealSockets(t *testing.T) {
	pool, err := NewPool(Config{Addr: loopback})
	if err != nil {
		t.Fatal(err)
	}
	a, b := open(t, pool, true), open(t, pool, true)
	defer a.Close()
	defer b.Close()
	set(t, a, t38To(netip.AddrPortFrom(loopback, b.Port())))
	set(t, b, t38To(netip.AddrPortFrom(loopback, a.Port())))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	go a.Say(ctx, line.Signal{Frames: [][]byte{{0xFF, 0x13, 0x80}}})
	if h, err := b.Hear(ctx, line.Listen{Timeout: time.Minute}); err != nil || string(h.Data) != "\xff\x13\x80" {
		t.Errorf("heard %+v, %v", h, err)
	}
}

// FuzzPacket passes a packet to a call that accepts both RTP and UDPTL.
func FuzzPacket(f *testing.F) {
	stream := newRTPStream()
	packet, _ := stream.encode(make([]int16, 40))
	f.Add(packet)
	f.Add([]byte("\xb1\x08\x00\x01\x00\x00\x00\x00ssrccsrc\xbe\xde\x00\x01extnaudio\x00\x02"))
	f.Add(new(t38.Encoder).Encode(t38.Packet{Kind: t38.CED}))
	f.Fuzz(func(t *testing.T, b []byte) {
		s := &Session{rtp: newRTPStream()}
		set(t, s, bothTo(calledAddr))
		s.receive(b, calledAddr)
		s.receive(b, calledAddr)
		if st := s.Status(); st.Audio.Received > 0 && st.Image.Received > 0 {
			t.Errorf("the packet was taken for both RTP and UDPTL: %+v", st)
		}
	})
}
