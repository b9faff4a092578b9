package sip

import (
	"encoding/base64"
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip/internal/media"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var (
	trunkMedia   = netip.AddrPortFrom(trunkAddr.Addr(), 10000)
	gatewayMedia = netip.AddrPortFrom(carrierAddr.Addr(), 4000)
	longPage     = lab.Scribbles(150)
)

// gateway is a scripted carrier with a fax machine, in a call with a trunk. The page goes without
// ECM, so it differs if any of it is lost.
type gateway struct {
	*carrier
	network *network
	ch      *Channel
	machine *media.Session
	media   *socket
	t38     bool
	keys    media.SRTP
	seq     int

	trunkSends bool
	here, far  <-chan lab.Outcome
}

// connect sets up a call in audio, from the trunk if it is to send the page. The extra headers go
// into the carrier's first message.
func connect(t *testing.T, n *network, cfg Config, trunkSends bool, extra ...string) *gateway {
	g := &gateway{network: n, trunkSends: trunkSends, seq: 1}
	g.ch, g.carrier = setUp(t, n, cfg)
	pool, err := media.NewPool(media.Config{Addr: gatewayMedia.Addr(), MinPort: 4000, MaxPort: 4000, Listen: n.listen})
	if err == nil {
		g.machine, err = pool.Open(!trunkSends)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.machine.Close)
	g.media = n.sockets[gatewayMedia]
	if cfg.SRTP == SRTPRequire {
		g.keys = media.SRTP{Suite: media.SuiteSHA80, Local: media.NewKey()}
	}
	var theirs text
	document := longPage
	if trunkSends {
		sent := make(chan lab.Outcome, 1)
		go func() {
			sent <- lab.Outcome{Report: g.ch.Explain(modem.New(g.ch, modem.Options{}).Send(t.Context(), modem.Outgoing{Number: "1", Pages: longPage}))}
		}()
		theirs, g.here, document = g.expect("INVITE"), sent, nil
		g.reply(theirs, "200 OK", append(extra, g.sdp())...)
		g.expect("ACK")
	} else {
		g.here = receive(t.Context(), g.ch)
		g.send("INVITE", 1, append(extra, g.sdp())...)
		theirs = g.expect("200")
		g.send("ACK", 1)
	}
	if key := regexp.MustCompile(`inline:(\S+)`).FindStringSubmatch(string(theirs)); key != nil {
		base64.StdEncoding.Decode(g.keys.Remote[:], []byte(key[1]))
	}
	g.apply()
	g.far = lab.Connected{Line: g.machine, Release: g.machine.Close}.Fax(t.Context(), document, modem.Options{NoECM: true})
	return g
}

// sdp describes the gateway's media.
func (g *gateway) sdp() string { return g.sdpAt(g.media.addr) }

func (g *gateway) sdpAt(at netip.AddrPort) string {
	m := fmt.Sprintf("m=audio %d RTP/AVP 8\r\n", at.Port())
	if g.t38 {
		m = fmt.Sprintf("m=image %d udptl t38\r\n", at.Port())
	} else if g.keys.Suite != "" {
		m = fmt.Sprintf("m=audio %d RTP/SAVP 8\r\na=crypto:1 %s inline:%s\r\n", at.Port(), g.keys.Suite, base64.StdEncoding.EncodeToString(g.keys.Local[:]))
	}
	return fmt.Sprintf("v=0\r\nc=IN IP4 %v\r\n%s", at.Addr(), m)
}

// apply makes the fax machine use the gateway's mode and keys.
func (g *gateway) apply() {
	streams := media.Streams{Audio: &media.Audio{Remote: trunkMedia, Payload: media.PCMA, SRTP: g.keys}}
	if g.t38 {
		streams = media.Streams{Image: &media.Image{Remote: trunkMedia}}
	}
	if err := g.machine.Set(streams); err != nil {
		g.t.Fatal(err)
	}
}

// reinvite sends a re-INVITE and acknowledges the response, which must have the given code.
func (g *gateway) reinvite(offer, code string, parts ...string) {
	g.t.Helper()
	g.seq++
	g.send("INVITE", g.seq, offer)
	g.expect(code, parts...)
	g.send("ACK", g.seq)
}

func (g *gateway) switchTo(t38 bool) {
	g.t.Helper()
	g.t38 = t38
	g.reinvite(g.sdp(), "200")
	g.apply()
}

// listen makes the gateway's media socket receive at a second address.
func (g *gateway) listen(at netip.AddrPort) {
	g.network.mu.Lock()
	defer g.network.mu.Unlock()
	g.network.sockets[at] = g.media
}

// move gives the gateway's media socket another address.
func (g *gateway) move(to netip.AddrPort) {
	g.network.mu.Lock()
	defer g.network.mu.Unlock()
	delete(g.network.sockets, g.media.addr)
	g.network.sockets[to], g.media.addr = g.media, to
}

// block drops the media packets for which drop returns true. A nil drop ends that.
func (g *gateway) block(drop func(to netip.AddrPort) bool) {
	g.network.mu.Lock()
	defer g.network.mu.Unlock()
	g.network.drop = func(to netip.AddrPort, _ []byte) bool { return drop != nil && to.Port() != 5060 && drop(to) }
}

func everything(netip.AddrPort) bool { return true }

// await waits until the trunk's media reaches a state.
func (g *gateway) await(reached func(media.Status) bool) {
	g.t.Helper()
	for began := time.Now(); !reached(g.ch.call.media.Status()); time.Sleep(t38.Tick) {
		if time.Since(began) > time.Minute {
			g.t.Fatalf("still at %+v", g.ch.call.media.Status())
		}
	}
}

// awaitPage waits until the page is under way. Offers of T.38 by the trunk are refused.
func (g *gateway) awaitPage() {
	g.t.Helper()
	g.await(func(s media.Status) bool {
		if m := g.next(0, false); strings.HasPrefix(string(m), "INVITE") {
			g.reply(m, "488 Not Acceptable Here")
			g.expect("ACK")
		}
		return s.Trained()
	})
	time.Sleep(2500 * time.Millisecond)
}

// wantFax refuses further offers, waits for BYE and checks that the page has arrived intact.
func (g *gateway) wantFax() {
	g.t.Helper()
	for m := g.next(time.Hour, false); m != ""; m = g.next(time.Hour, false) {
		if strings.HasPrefix(string(m), "INVITE") {
			g.reply(m, "488 Not Acceptable Here")
		} else if strings.HasPrefix(string(m), "BYE") {
			g.reply(m, "200 OK")
			break
		}
	}
	here, far := <-g.here, <-g.far
	got := here.Received
	if g.trunkSends {
		got = far.Received
	}
	if here.Status != status.OK || !got.Equal(longPage) || strings.Contains(here.Transcript, "RTN") {
		g.t.Errorf("%v, %v; page intact: %v\n%s", here.Status, here.Err, got.Equal(longPage), here.Transcript)
	}
}

// bothWays runs a test with the trunk as sender and as receiver.
func bothWays(t *testing.T, name string, cfg Config, test func(*gateway), extra ...string) {
	for _, sends := range []bool{true, false} {
		simulate(t, fmt.Sprintf("%s,sends=%v", name, sends), func(t *testing.T, n *network) { test(connect(t, n, cfg, sends, extra...)) })
	}
}

// Nothing that a peer signals in the middle of a page disturbs the fax, in either mode.
func TestChangeDuringPage(t *testing.T) {
	otherPort, otherHost := netip.AddrPortFrom(gatewayMedia.Addr(), 4100), netip.MustParseAddrPort("192.0.2.9:4000")
	otherMode := map[bool]string{true: audioSDP, false: imageSDP}
	moveTo := func(to netip.AddrPort) func(*gateway) {
		return func(g *gateway) {
			g.listen(to)
			g.reinvite(g.sdpAt(to), "200")
			time.Sleep(100 * time.Millisecond) // packets from the old address are in transit
			if g.t38 && g.trunkSends {         // nothing else will arrive during the page
				g.media.WriteToUDPAddrPort(new(t38.Encoder).Encode(t38.Packet{Kind: t38.NoSignal}), trunkMedia)
			}
			g.move(to)
		}
	}
	for name, change := range map[string]func(*gateway){
		"the same offer":      func(g *gateway) { g.reinvite(g.sdp(), "200") },
		"another port":        moveTo(otherPort),
		"another host":        moveTo(otherHost),
		"hold":                func(g *gateway) { g.reinvite(g.sdpAt(netip.MustParseAddrPort("0.0.0.0:4000"))+"a=inactive\r\n", "200") },
		"the other G.711 law": func(g *gateway) { g.reinvite(strings.Replace(g.sdp(), "AVP 8", "AVP 0", 1), "200") },
		"the other mode":      func(g *gateway) { g.reinvite(otherMode[g.t38], "488") },
		"an unusable codec":   func(g *gateway) { g.reinvite(sdpHead+"m=audio 4000 RTP/AVP 18\r\n", "488") },
		"an unreachable IPv6": func(g *gateway) { g.reinvite(strings.Replace(g.sdp(), "IP4 192.0.2.2", "IP6 2001:db8::2", 1), "488") },
		"both modes, and a higher version": func(g *gateway) {
			kept := map[bool]string{true: "m=audio 0 RTP/AVP 8\r\nm=image 10000 udptl t38\r\na=T38FaxVersion:0", false: "m=image 0"}[g.t38]
			g.reinvite(audioSDP+"m=image 4000 udptl t38\r\na=T38FaxVersion:3\r\n", "200", kept)
		},
		"another port by UPDATE": func(g *gateway) {
			g.listen(otherPort)
			g.send("UPDATE", 9, g.sdpAt(otherPort))
			g.expect("200")
			g.move(otherPort)
		},
		"the other mode in the ACK": func(g *gateway) {
			g.send("INVITE", 9)
			g.expect("200")
			g.send("ACK", 9, otherMode[g.t38])
		},
	} {
		for _, inT38 := range []bool{true, false} {
			bothWays(t, fmt.Sprintf("%s,t38=%v", name, inT38), Config{}, func(g *gateway) {
				if inT38 {
					g.switchTo(true)
				}
				g.awaitPage()
				change(g)
				g.wantFax()
			})
		}
	}
	bothWays(t, "another key, used once it is answered", Config{SRTP: SRTPRequire}, func(g *gateway) {
		g.awaitPage()
		g.keys.Local = media.NewKey()
		g.reinvite(g.sdp(), "200")
		time.Sleep(300 * time.Millisecond)
		g.apply()
		g.wantFax()
	})
	bothWays(t, "another NAT binding", Config{}, func(g *gateway) {
		g.t38 = true
		g.reinvite(g.sdpAt(netip.MustParseAddrPort("10.0.0.2:4000")), "200")
		g.apply()
		time.Sleep(4 * time.Second)
		g.move(otherPort)
		g.wantFax()
	})
}

// A failed session refresh does not end a fax.
func TestRefreshDuringFax(t *testing.T) {
	for name, respond := range map[string]func(*gateway, text){
		"481": func(g *gateway, refresh text) { g.reply(refresh, "481 Gone") },
		"answered in audio": func(g *gateway, refresh text) {
			g.reply(refresh, "200 OK", audioSDP)
			g.expect("ACK")
			g.reply(g.expect("INVITE", "m=image 10000"), "200 OK", audioSDP)
		},
	} {
		bothWays(t, name, Config{}, func(g *gateway) {
			g.switchTo(true)
			g.awaitPage()
			c := g.ch.call
			go c.renegotiate(c.negotiator.OfferCurrent)
			respond(g, g.expect("INVITE"))
			g.wantFax()
		})
	}
	bothWays(t, "T.38 is accepted after the training", Config{}, func(g *gateway) {
		offer := g.expect("INVITE", "m=image")
		g.reply(offer, "100 Trying")
		g.awaitPage()
		g.reply(offer, "200 OK", imageSDP)
		g.expect("ACK")
		g.reply(g.expect("INVITE", "m=audio 10000"), "200 OK", g.sdp())
		g.wantFax()
	})
}

func TestFallbackWithinCall(t *testing.T) {
	wantFallback := func(g *gateway) {
		g.switchTo(false)
		g.block(nil)
		g.wantFax()
		if call := g.ch.LastCall(); call.T38 || !call.T38Failed {
			g.t.Errorf("%+v", call)
		}
	}
	for _, silence := range []time.Duration{500 * time.Millisecond, 8 * time.Second, 34 * time.Second} {
		bothWays(t, fmt.Sprint("T.38 is blocked for ", silence), Config{}, func(g *gateway) {
			g.block(everything)
			g.switchTo(true)
			time.Sleep(silence)
			wantFallback(g)
		})
	}
	simulate(t, "T.38 passes one way", func(t *testing.T, n *network) {
		g := connect(t, n, Config{}, true)
		g.block(func(to netip.AddrPort) bool { return to == gatewayMedia })
		g.switchTo(true)
		g.await(func(s media.Status) bool { return s.Committed() && !s.Running() })
		wantFallback(g)
	})
}

// A call is judged by the mode in which the fax was attempted.
func TestFailedT38(t *testing.T) {
	hangUp := func(g *gateway) lab.Outcome {
		g.send("BYE", 9)
		g.expect("200")
		g.machine.Close()
		<-g.far
		return <-g.here
	}
	bothWays(t, "back to audio before BYE", Config{}, func(g *gateway) {
		g.block(everything)
		g.switchTo(true)
		time.Sleep(21 * time.Second) // longer than a person who has misdialled
		g.switchTo(false)
		if o := hangUp(g); o.Status != status.T38Silent || !strings.Contains(o.Err.Error(), "no fax signal in T.38") || !g.ch.LastCall().T38 {
			g.t.Errorf("%v, %v, %+v", o.Status, o.Err, g.ch.LastCall())
		}
	})
	bothWays(t, "the offer makes the peer hang up", Config{}, func(g *gateway) {
		g.reply(g.expect("INVITE", "m=image"), "500 Oops")
		g.expect("ACK")
		if hangUp(g); !g.ch.LastCall().T38Failed {
			g.t.Errorf("%+v", g.ch.LastCall())
		}
	})
}
