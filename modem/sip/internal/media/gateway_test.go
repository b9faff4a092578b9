package media

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"maps"
	mathrand "math/rand/v2"
	"net"
	"net/netip"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// TestGateway faxes in real time through rtpengine, which converts T.38 to audio for
// libspandsp. Every outcome must be true. A stall of the machine can break a call, so a
// failed one is repeated, as the server would do.
func TestGateway(t *testing.T) {
	ground.Peer(t)
	ground.Long(t, "TestRealSockets, and TestLibspandsp in modem/t38")
	if missing := lab.Missing("rtpengine"); missing != nil {
		t.Fatalf("not installed: %v", missing)
	}
	program, err := lab.BuildSpanFax(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	g := startGateway(t)
	var calls sync.WaitGroup // not t.Parallel, which would run only a few at a time
	for i, c := range slices.Repeat([]gatewayCall{{loss: 0}, {loss: 0.01}, {loss: 0.03}, {loss: 0.05}, {loss: 0.03, version: 3}}, 4) {
		c.sending, c.ecm, c.program = i&1 != 0, i&2 != 0, program
		calls.Go(func() {
			t.Run(fmt.Sprintf("loss=%v,version=%d,sending=%v,ecm=%v", c.loss, c.version, c.sending, c.ecm), func(t *testing.T) {
				for range 3 {
					if c.run(t, g) {
						return
					}
				}
				t.Error("three calls failed")
			})
		})
	}
	calls.Wait()
}

// gateway is the control address of a running rtpengine.
type gateway string

func startGateway(t *testing.T) gateway {
	g := gateway(ground.Address(t, "rtpengine") + ":2223")
	cmd := exec.Command("rtpengine", "--config-file=none", "--table=-1", "--interface=127.0.0.1", "--listen-ng="+string(g),
		"--port-min=30000", "--port-max=31000", "--foreground", "--log-stderr", "--num-threads=2")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Process.Kill(); cmd.Wait() })
	g.command(t, map[string]string{"command": "ping"})
	return g
}

// command sends a bencoded request until rtpengine responds. The value of "T.38" is a list.
func (g gateway) command(t *testing.T, request map[string]string) string {
	cookie := rand.Text() + " "
	message := cookie + "d"
	for _, key := range slices.Sorted(maps.Keys(request)) {
		value := fmt.Sprintf("%d:%s", len(request[key]), request[key])
		if key == "T.38" {
			value = "l" + value + "e"
		}
		message += fmt.Sprintf("%d:%s%s", len(key), key, value)
	}
	conn := udp(t)
	defer conn.Close()
	for range 120 {
		conn.WriteToUDPAddrPort([]byte(message+"e"), netip.MustParseAddrPort(string(g)))
		conn.SetReadDeadline(time.Now().Add(500 * time.Millisecond))
		if response, err := readResponse(conn, cookie); err == nil {
			return response
		}
	}
	t.Fatal("rtpengine does not respond")
	return ""
}

// readResponse returns the rest of the first packet that starts with cookie. Other packets are
// media, for a call that used the port before.
func readResponse(conn *net.UDPConn, cookie string) (string, error) {
	packet := make([]byte, 4096)
	for {
		n, err := conn.Read(packet)
		if err != nil {
			return "", err
		}
		if response, ok := strings.CutPrefix(string(packet[:n]), cookie); ok {
			return response, nil
		}
	}
}

// negotiate sends an offer or an answer with the given media section, and returns the address
// to which the other party sends.
func (g gateway) negotiate(t *testing.T, request map[string]string, media string) netip.AddrPort {
	request["from-tag"], request["ICE"] = "a", "remove"
	request["sdp"] = strings.ReplaceAll("v=0\no=- 1 1 IN IP4 127.0.0.1\ns=-\nc=IN IP4 127.0.0.1\nt=0 0\n"+media, "\n", "\r\n")
	response := g.command(t, request)
	m := regexp.MustCompile(`m=\w+ (\d+)`).FindStringSubmatch(response)
	if m == nil {
		t.Fatalf("rtpengine: %s", response)
	}
	port, _ := strconv.Atoi(m[1])
	return netip.AddrPortFrom(loopback, uint16(port))
}

func udp(t *testing.T) *net.UDPConn {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: loopback.AsSlice()})
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// lossy is a socket that loses packets in both directions, and delays as many beyond the next.
type lossy struct {
	*net.UDPConn
	loss float64
	late *envelope // received, to be returned after the next packet
	due  bool
}

func (l *lossy) WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error) {
	switch chance := mathrand.Float64(); {
	case chance < l.loss:
	case chance < 2*l.loss:
		b := bytes.Clone(b)
		time.AfterFunc(3*t38.Tick, func() { l.UDPConn.WriteToUDPAddrPort(b, to) })
	default:
		return l.UDPConn.WriteToUDPAddrPort(b, to)
	}
	return len(b), nil
}

func (l *lossy) ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error) {
	if e := l.late; l.due {
		l.late, l.due = nil, false
		return copy(b, e.data), e.from, nil
	}
	for {
		n, from, err := l.UDPConn.ReadFromUDPAddrPort(b)
		switch chance := mathrand.Float64(); {
		case err == nil && chance < l.loss:
		case err == nil && chance < 2*l.loss && l.late == nil:
			l.late = &envelope{from, bytes.Clone(b[:n])}
		default:
			l.due = l.late != nil
			return n, from, err
		}
	}
}

type gatewayCall struct {
	program      string
	loss         float64
	version      int
	sending, ecm bool
}

// run makes one call and reports whether the page arrived unchanged.
func (c gatewayCall) run(t *testing.T, g gateway) bool {
	doc := lab.Scribbles(100)
	theirs, ours := lab.SpanCall{Program: c.program, Dir: t.TempDir(), Audio: true, ECM: c.ecm, Send: doc}, lab.Document(nil)
	if c.sending {
		theirs.Send, ours = nil, doc
	}
	peer, err := lab.StartSpanFax(theirs)
	if err != nil {
		t.Fatal(err)
	}
	near, far, id := udp(t), udp(t), rand.Text()
	defer far.Close()
	rtcp := udp(t) // by default, reports go to the port after far's, which may belong to another call
	defer rtcp.Close()
	port := func(c *net.UDPConn) int { return c.LocalAddr().(*net.UDPAddr).Port }
	audioAddr := g.negotiate(t, map[string]string{"command": "offer", "call-id": id, "T.38": "decode"}, fmt.Sprintf(
		"m=image %d udptl t38\na=T38FaxVersion:%d\na=T38FaxRateManagement:transferredTCF\na=T38FaxMaxDatagram:%d\na=T38FaxUdpEC:t38UDPRedundancy\n",
		port(near), c.version, t38.MaxDatagram))
	imageAddr := g.negotiate(t, map[string]string{"command": "answer", "call-id": id, "to-tag": "b"}, fmt.Sprintf(
		"m=audio %d RTP/AVP 8\na=rtcp:%d\n", port(far), port(rtcp)))
	defer g.command(t, map[string]string{"command": "delete", "call-id": id})

	pool, err := NewPool(Config{Listen: func(netip.AddrPort) (Conn, error) { return &lossy{UDPConn: near, loss: c.loss}, nil }})
	if err != nil {
		t.Fatal(err)
	}
	s := open(t, pool, c.sending)
	set(t, s, Streams{Image: &Image{Remote: imageAddr, Params: t38.Params{Version: c.version, MaxDatagram: 512}}})
	done := lab.Connected{Line: s, Release: s.Close}.Fax(t.Context(), ours, modem.Options{})
	pump(peer, far, audioAddr)
	got, err := peer.Finish()
	o := <-done
	if !c.sending {
		got = o.Received
	}
	intact := got.Equal(doc)
	if o.Status == status.OK && !intact && (c.ecm || len(got) == 0) { // without ECM, T.30 tolerates a few bad rows
		t.Errorf("the fax counts as successful, but the page did not arrive; peer: %v", err)
	}
	ok := o.Status == status.OK && err == nil && intact && o.ECM == c.ecm
	if !ok {
		t.Logf("here: %v; peer: %v; page intact: %v\n%s", o.Status, err, intact, o.Transcript)
	}
	return ok
}

// pump exchanges the audio of peer with the gateway in real time, until peer hangs up.
func pump(peer *lab.SpanFax, conn *net.UDPConn, to netip.AddrPort) {
	arrived := make(chan []byte, 1024)
	go func() {
		for {
			b := make([]byte, maxPacket)
			n, err := conn.Read(b)
			if err != nil {
				return
			}
			if p, ok := parseRTP(b[:n]); ok && len(arrived) < cap(arrived) {
				arrived <- p.payload
			}
		}
	}()
	stream := newRTPStream()
	stream.set(&Audio{Payload: PCMA})
	silence, quiet := g711.ALaw.Encode(nil, make([]int16, audio.Block)), 0
	for due := time.Now(); ; due = due.Add(t38.Tick) {
		time.Sleep(time.Until(due))
		var in [][]byte
		for quiet++; len(arrived) > 0; quiet = 0 {
			in = append(in, <-arrived)
		}
		if quiet > 25 { // the timers of libspandsp count received samples
			in = append(in, silence)
		}
		out, up := peer.Tick(in)
		if !up {
			return
		}
		packet, _ := stream.encode(g711.ALaw.Decode(nil, out[0]))
		conn.WriteToUDPAddrPort(packet, to)
	}
}
