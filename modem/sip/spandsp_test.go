package sip

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// remoteFax describes libspandsp as the fax machine behind the scripted carrier.
type remoteFax struct {
	sdp         string
	payloadType byte // 0: T.38
	bitRate     int  // expected
}

// TestLibspandsp runs whole calls in virtual time. The SDP names a private address, as from behind NAT.
func TestLibspandsp(t *testing.T) {
	ground.Peer(t)
	program, err := lab.BuildSpanFax(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for name, remote := range map[string]remoteFax{
		"G.711":         {"m=audio 4000 RTP/AVP 8", 8, 14400},
		"dynamic G.711": {"m=audio 4000 RTP/AVP 97\r\na=rtpmap:97 PCMA/8000", 97, 14400},
		"T.38":          {"m=image 4000 udptl t38\r\na=T38FaxVersion:1", 0, 14400},
		"T.38 at 9600":  {"m=image 4000 udptl t38\r\na=T38MaxBitRate:9600", 0, 9600},
		"T.38 at 7200":  {"m=image 4000 udptl t38\r\na=T38MaxBitRate:7200", 0, 7200},
		"T.38 at 4800":  {"m=image 4000 udptl t38\r\na=T38MaxBitRate:4800", 0, 4800},
	} {
		for i := range ground.Size(2, 4) {
			sending, ecm := i&1 != 0, i&2 == 0
			t.Run(fmt.Sprintf("%s,sending=%v,ecm=%v", name, sending, ecm), func(t *testing.T) {
				call := lab.SpanCall{Program: program, Dir: t.TempDir(), Audio: remote.payloadType != 0, ECM: ecm}
				if !sending {
					call.Send = page
				}
				peer, err := lab.StartSpanFax(call) // outside virtual time, which its goroutine would stop
				if err != nil {
					t.Fatal(err)
				}
				var o lab.Outcome
				simulate(t, "", func(t *testing.T, n *network) { o = remote.call(t, n, peer, sending) })
				got, err := peer.Finish()
				if !sending {
					got = o.Received
				}
				want := remote.bitRate
				if want == 7200 && !sending { // DIS cannot offer it without 9600
					want = 4800
				}
				if err != nil || o.Status != status.OK || !got.Equal(page) || o.ECM != ecm || o.Rate.BitsPerSecond() != want || !strings.Contains(o.Transcript, "SIP > BYE") {
					t.Errorf("peer: %v; here: %v at %v; page intact: %v\n%s", err, o.Status, o.Rate, got.Equal(page), o.Transcript)
				}
			})
		}
	}
}

// call sets up a call in audio, switches it to r's media, and carries the packets of peer until BYE.
func (r remoteFax) call(t *testing.T, n *network, peer *lab.SpanFax, sending bool) lab.Outcome {
	ch, c := setUp(t, n, Config{})
	var done <-chan lab.Outcome
	if sending {
		sent := make(chan lab.Outcome, 1)
		go func() { sent <- lab.Outcome{Report: send(t.Context(), ch, "1")} }()
		c.reply(c.expect("INVITE"), "200 OK", audioSDP)
		c.expect("ACK")
		done = sent
	} else {
		done = receive(t.Context(), ch)
		c.send("INVITE", 1, audioSDP)
		c.expect("200")
		c.send("ACK", 1)
	}
	c.send("INVITE", 2, "c=IN IP4 10.0.0.2\r\n"+r.sdp+"\r\n")
	c.expect("200")
	c.send("ACK", 2)
	const rtpHeader = 12
	media := n.carrier(t, netip.AddrPortFrom(carrierAddr.Addr(), 4444)).socket
	for tick := 0; ; tick++ {
		if m := c.next(t38.Tick, false); strings.HasPrefix(string(m), "BYE") {
			c.reply(m, "200 OK")
			return <-done
		} else if strings.HasPrefix(string(m), "INVITE") {
			c.reply(m, "488 Not Acceptable Here")
		}
		synctest.Wait()
		var in [][]byte
		for len(media.in) > 0 {
			if b := (<-media.in).data; r.payloadType == 0 {
				in = append(in, b)
			} else if b[1]&0x7F == r.payloadType {
				in = append(in, b[rtpHeader:])
			}
		}
		out, _ := peer.Tick(in)
		for _, b := range out {
			if r.payloadType != 0 {
				header := binary.BigEndian.AppendUint16([]byte{0x80, r.payloadType}, uint16(tick))
				b = append(append(binary.BigEndian.AppendUint32(header, uint32(tick*len(b))), "ssrc"...), b...)
			}
			media.WriteToUDPAddrPort(b, netip.AddrPortFrom(trunkAddr.Addr(), 10000))
		}
	}
}

// Whenever the media stops, both ends give up within minutes, and neither claims a page that
// did not arrive.
func TestMediaStops(t *testing.T) {
	for _, mode := range []Mode{Auto, G711} {
		for cut := 2 * time.Second; cut < 14*time.Second; cut += ground.Size(4*time.Second, time.Second) {
			simulate(t, fmt.Sprint(mode, cut), func(t *testing.T, n *network) {
				began := time.Now()
				n.drop = func(to netip.AddrPort, _ []byte) bool { return to.Port() != 5060 && time.Since(began) > cut }
				a, b := n.pair(t, Config{Mode: mode}, Config{Mode: mode})
				received := receive(t.Context(), b.Channel())
				sent, got := send(t.Context(), a.Channel(), "1"), <-received
				explained := sent.Status == status.OK || mode != G711 || strings.Contains(fmt.Sprint(sent.Err), "no audio arrived for the last")
				if time.Since(began) > 2*time.Minute || sent.Status == status.OK && !got.Received.Equal(page) || !explained {
					t.Errorf("after %v, sent: %v, %v\n%s\nreceived: %v\n%s", time.Since(began), sent.Status, sent.Err, sent.Transcript, got.Status, got.Transcript)
				}
			})
		}
	}
}
