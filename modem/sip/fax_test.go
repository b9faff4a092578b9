package sip

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var page = lab.Scribbles(40)

func send(ctx context.Context, ch *Channel, number string) modem.Report {
	return ch.Explain(modem.New(ch, modem.Options{}).Send(ctx, modem.Outgoing{Number: number, Pages: page}))
}

// receive takes one call in the background.
func receive(ctx context.Context, ch *Channel) <-chan lab.Outcome {
	done := make(chan lab.Outcome, 1)
	go func() {
		var o lab.Outcome
		m := modem.New(ch, modem.Options{})
		if _, o.Err = m.WaitRing(ctx); o.Err == nil {
			o.Report = ch.Explain(m.Receive(ctx, modem.Incoming{Station: "faxmesh", Store: func(_ context.Context, p modem.ReceivedPage) error {
				o.Received = append(o.Received, modem.Page{Image: p.Image, Resolution: p.Resolution})
				return nil
			}}))
		}
		done <- o
	}()
	return done
}

// pair returns two trunks that are each other's server.
func (n *network) pair(t *testing.T, caller, called Config) (*Trunk, *Trunk) {
	called.Listen, called.Server = carrierAddr, trunkAddr.Addr().String()
	return n.open(t, caller), n.open(t, called)
}

func TestFax(t *testing.T) {
	for name, test := range map[string]struct {
		caller, called Config
		t38            bool
		log            string // in the caller's transcript
	}{
		"the caller switches at CED": {Config{T38Version: 3, FEC: true}, Config{}, true, "T.38 (version 3, FEC)"},
		"T.38 in the first INVITE":   {Config{Mode: T38First}, Config{}, true, "T.38 (version 0, redundancy)"},
		"the caller refuses T.38":    {Config{Mode: G711, PreferPCMU: true}, Config{}, false, "SIP > 488"},
		"the caller asks in vain":    {Config{}, Config{Mode: G711}, false, "SIP < 488"},
		"T.38 at first is refused":   {Config{Mode: T38First}, Config{Mode: G711}, false, "G.711 (PCMA, RTP)"},
		"SRTP excludes T.38":         {Config{SRTP: SRTPRequire}, Config{}, false, "G.711 (PCMA, SRTP)"},
		"SRTP gives way, and warns":  {Config{SRTP: SRTPOffer}, Config{}, true, "T.38 is not encrypted"},
	} {
		simulate(t, name, func(t *testing.T, n *network) {
			a, b := n.pair(t, test.caller, test.called)
			ch, received := a.Channel(), receive(t.Context(), b.Channel())
			sent, got := send(t.Context(), ch, "1"), <-received
			if sent.Status != status.OK || got.Status != status.OK || !got.Received.Equal(page) ||
				ch.LastCall().T38 != test.t38 || !strings.Contains(sent.Transcript, test.log) {
				t.Errorf("sent: %v, %+v\n%s\nreceived: %v\n%s", sent.Status, ch.LastCall(), sent.Transcript, got.Status, got.Transcript)
			}
		})
	}
}

// A request that is handled just after Close must leave no socket behind. That would be a real socket, which stops virtual time.
func TestRequestDuringClose(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		a, b := n.pair(t, Config{}, Config{})
		received := receive(t.Context(), b.Channel())
		send(t.Context(), a.Channel(), "1")
		<-received
		time.Sleep(transactionTimeout)
		e := b.endpoint // is closed, except that requests still arrive
		e.open.Lock()
		e.closed = true
		e.open.Unlock()
		e.transports.Close()
		sent := send(t.Context(), a.Channel(), "1")
		conn, _ := e.transports.GetConnection("udp", trunkAddr.String())
		if sent.Status == status.OK || conn != nil {
			t.Errorf("the call ends with %v, and leaves the connection %v", sent.Status, conn)
		}
	})
}

// Signalling survives the loss of every fifth message, in many calls at once.
func TestLossySignalling(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		random := rand.New(rand.NewPCG(1, 2))
		dropped := 0 // bounded, since a transaction has few retransmissions
		n.drop = func(to netip.AddrPort, data []byte) bool {
			// sipgo meets a repeated refusal by sleeping with a mutex held, which stops virtual
			// time. So refusals and sipgo's ACKs for them, without User-Agent, are not lost.
			m := string(data)
			refusal := strings.HasPrefix(m, "SIP/2.0 ") && m[8] > '2' || strings.HasPrefix(m, "ACK ") && !strings.Contains(m, "User-Agent")
			if to.Port() == 5060 && !refusal && dropped < 40 && random.IntN(5) == 0 {
				dropped++
				return true
			}
			return false
		}
		a, b := n.pair(t, Config{}, Config{})
		var calls sync.WaitGroup
		for range 20 {
			received := receive(t.Context(), b.Channel())
			calls.Go(func() {
				if sent, got := send(t.Context(), a.Channel(), "1"), <-received; sent.Status != status.OK || !got.Received.Equal(page) {
					t.Errorf("sent: %v\n%s\nreceived: %v\n%s", sent.Status, sent.Transcript, got.Status, got.Transcript)
				}
			})
		}
		calls.Wait()
		time.Sleep(2 * transactionTimeout)
		for _, trunk := range []*Trunk{a, b} {
			if left := trunk.activeCalls(); len(left) > 0 {
				t.Errorf("%d calls are left", len(left))
			}
		}
	})
}

func TestExplain(t *testing.T) {
	silence := "\x80\x08\x00\x01\x00\x00\x00\x00ssrc" + strings.Repeat("\xd5", 160)
	for want, script := range map[status.Code]func(*carrier){
		status.NoMedia: func(*carrier) {},
		status.NoCarrier: func(c *carrier) {
			c.socket.WriteToUDPAddrPort([]byte(silence), netip.AddrPortFrom(trunkAddr.Addr(), 10000))
		},
		status.T38Silent: func(c *carrier) {
			c.send("INVITE", 1, imageSDP)
			c.expect("200")
			c.send("ACK", 1)
		},
	} {
		simulate(t, want.String(), func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{})
			done := make(chan modem.Report, 1)
			go func() { done <- send(t.Context(), ch, "1") }()
			c.reply(c.expect("INVITE"), "200 OK", audioSDP)
			c.expect("ACK")
			script(c)
			if r := <-done; r.Status != want || !strings.Contains(r.Err.Error(), "packets were sent to 192.0.2.2") || !strings.Contains(r.Transcript, r.Err.Error()) {
				t.Errorf("got %v: %v\n%s", r.Status, r.Err, r.Transcript)
			}
		})
	}
}

func TestVoiceCallIsNoFaultOfT38(t *testing.T) {
	const noSignal, cng = "\x00\x00\x01\x00\x00\x00", "\x00\x00\x01\x02\x00\x00"
	for name, call := range map[string]struct {
		packet  string
		hangsUp bool
		want    status.Code
	}{
		"a person hangs up": {"", true, status.NoCarrier},
		"a person waits":    {noSignal, false, status.NoCarrier},
		"a fax machine":     {cng, true, status.T38Silent},
		"T.38 is blocked":   {"", false, status.T38Silent},
	} {
		simulate(t, name, func(t *testing.T, n *network) {
			ch, c := setUp(t, n, Config{})
			received := receive(t.Context(), ch)
			c.send("INVITE", 1, audioSDP)
			c.expect("200")
			c.send("ACK", 1)
			c.reply(c.expect("INVITE"), "200 OK", imageSDP)
			c.socket.WriteToUDPAddrPort([]byte(call.packet), netip.AddrPortFrom(trunkAddr.Addr(), 10000))
			time.Sleep(5 * time.Second)
			if call.hangsUp {
				c.send("BYE", 2)
			}
			if got := ch.Explain((<-received).Report); got.Status != call.want {
				t.Errorf("got %v\n%s", got.Status, got.Transcript)
			}
		})
	}
}

func TestPeerRemovesAllMedia(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		const none = sdpHead + "m=image 0 udptl t38\r\n"
		_, c := answered(t, n, Config{})
		for i, offer := range []string{imageSDP, none, audioSDP, none} {
			c.send("INVITE", 2+i, offer)
			c.expect("200")
			c.send("ACK", 2+i)
			if offer == audioSDP {
				c.quiet(2 * removalGrace)
			}
		}
		c.after(removalGrace, removalGrace, "BYE")
	})
}

func TestLateT38IsRefused(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		ch, c := outgoing(t, n, Config{})
		dcs := line.Signal{Kind: line.Frames, Frames: [][]byte{{0xff, 0x13, 0x83, 0x00, 0xa2, 0x08}}}
		if err := ch.call.media.Say(t.Context(), dcs); err != nil {
			t.Fatal(err)
		}
		c.send("INVITE", 1, imageSDP)
		c.expect("488")
		wantCall(t, ch, false)
	})
}

// Loss before DIS selects V.29, loss in the training check does not lower the rate further,
// and a lost ECM frame is repeated twice.
func TestLossyPath(t *testing.T) {
	simulate(t, "", func(t *testing.T, n *network) {
		lost := map[netip.Addr][]int{trunkAddr.Addr(): {50}, carrierAddr.Addr(): {355, 360, 365, 370, 375, 380, 385, 390, 395, 400, 405, 410, 415, 420, 790}}
		packets := map[netip.AddrPort]int{}
		n.drop = func(to netip.AddrPort, _ []byte) bool {
			packets[to]++
			return slices.Contains(lost[to.Addr()], packets[to])
		}
		a, b := n.pair(t, Config{Mode: G711}, Config{Mode: G711})
		received := receive(t.Context(), b.Channel())
		sent, got := send(t.Context(), a.Channel(), "1"), <-received
		story := regexp.MustCompile(`(?s)start at V.29 9600.*< FTT.*< PPR.*block of 2 frames, V.29 9600.*frames 1\n`)
		if !got.Received.Equal(page) || !story.MatchString(sent.Transcript) {
			t.Errorf("%v\n%s", sent.Status, sent.Transcript)
		}
	})
}
