package decode

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gopacket/gopacket"
	"github.com/gopacket/gopacket/layers"
	"github.com/gopacket/gopacket/pcapgo"
	"github.com/pion/rtp"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var (
	pages = lab.Scribbles(60, 30)
	ends  = [2]netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:10000"), netip.MustParseAddrPort("192.0.2.2:20000")}
)

// connected is a telephone whose call is already set up.
type connected struct {
	modem.Phone
	line line.Line
}

func (c connected) Dial(context.Context, string) (line.Line, error) { return c.line, nil }
func (c connected) Answer(context.Context) (line.Line, error)       { return c.line, nil }
func (connected) HangUp(context.Context) error                      { return nil }

// fax sends pages from a to b, and calls tick for each end every 20 ms of virtual time.
func fax(t *testing.T, o modem.Options, a, b line.Line, tick func(end int)) {
	var done atomic.Int32
	check := func(r modem.Report) {
		if done.Add(1); r.Status != status.OK {
			t.Errorf("%v\n%s", r.Status, r.Transcript)
		}
	}
	store := func(context.Context, modem.ReceivedPage) error { return nil }
	go func() {
		check(modem.New(connected{line: a}, o).Send(t.Context(), modem.Outgoing{Number: "1", Pages: pages}))
	}()
	go func() { check(modem.New(connected{line: b}, o).Receive(t.Context(), modem.Incoming{Store: store})) }()
	for done.Load() < 2 {
		time.Sleep(t38.Tick)
		tick(0)
		tick(1)
	}
}

func audioCall(t *testing.T, o modem.Options) (packets []modem.Packet, samples [2][]int16) {
	synctest.Test(t, func(t *testing.T) {
		l := [2]*audio.Line{audio.New(audio.Config{Calling: true}), audio.New(audio.Config{})}
		fax(t, o, l[0], l[1], func(i int) {
			block, n := make([]int16, audio.Block), len(samples[i])
			l[i].Transmit(block)
			l[1-i].Receive(block)
			header := rtp.Header{Version: 2, PayloadType: 8, SequenceNumber: uint16(65000 + n/audio.Block), Timestamp: uint32(n), SSRC: 7}
			data, _ := rtp.Packet{Header: header, Payload: g711.ALaw.Encode(nil, block)}.Marshal()
			packets, samples[i] = append(packets, modem.Packet{At: time.Now(), From: ends[i], To: ends[1-i], Data: data}), append(samples[i], block...)
		})
	})
	return packets, samples
}

func t38Call(t *testing.T, o modem.Options, p t38.Params) (packets []modem.Packet) {
	synctest.Test(t, func(t *testing.T) {
		l := [2]*t38.Line{t38.New(t38.Config{Params: p, Calling: true}), t38.New(t38.Config{Params: p})}
		fax(t, o, l[0], l[1], func(i int) {
			l[i].Tick(func(data []byte) {
				packets = append(packets, modem.Packet{At: time.Now(), From: ends[i], To: ends[1-i], Data: bytes.Clone(data)})
				l[1-i].Receive(data)
			})
		})
	})
	return packets
}

// capture returns a pcap or pcapng file of Ethernet frames with a VLAN tag, fragmented at 1480 bytes.
func capture(packets []modem.Packet, ng bool) []byte {
	var classic, next bytes.Buffer
	a := pcapgo.NewWriter(&classic)
	a.WriteFileHeader(65535, layers.LinkTypeEthernet)
	b, _ := pcapgo.NewNgWriter(&next, layers.LinkTypeEthernet)
	serialize := func(all ...gopacket.SerializableLayer) []byte {
		buf := gopacket.NewSerializeBuffer()
		gopacket.SerializeLayers(buf, gopacket.SerializeOptions{FixLengths: true}, all...)
		return buf.Bytes()
	}
	for id, p := range packets {
		udp := serialize(&layers.UDP{SrcPort: layers.UDPPort(p.From.Port()), DstPort: layers.UDPPort(p.To.Port())}, gopacket.Payload(p.Data))
		for at := 0; at < len(udp); at += 1480 {
			ip := layers.IPv4{Version: 4, Id: uint16(id), FragOffset: uint16(at / 8), Protocol: layers.IPProtocolUDP, SrcIP: p.From.Addr().AsSlice(), DstIP: p.To.Addr().AsSlice()}
			if at+1480 < len(udp) {
				ip.Flags = layers.IPv4MoreFragments
			}
			data := serialize(&layers.Ethernet{SrcMAC: make([]byte, 6), DstMAC: make([]byte, 6), EthernetType: layers.EthernetTypeDot1Q},
				&layers.Dot1Q{Type: layers.EthernetTypeIPv4}, &ip, gopacket.Payload(udp[at:min(at+1480, len(udp))]))
			info := gopacket.CaptureInfo{Timestamp: p.At, CaptureLength: len(data), Length: len(data)}
			a.WritePacket(info, data)
			b.WritePacket(info, data)
		}
	}
	if b.Flush(); ng {
		return next.Bytes()
	}
	return classic.Bytes()
}

// waveFile returns a 16-bit WAV file. Each channel is a weighted sum of the two directions.
func waveFile(samples [2][]int16, channels ...[2]float64) []byte {
	n, width := len(samples[0]), 2*len(channels)
	b, _ := binary.Append([]byte("RIFF\x00\x00\x00\x00WAVEodd \x01\x00\x00\x00x\x00fmt "), little, []uint16{16, 0, 1, uint16(len(channels)), 8000, 0, uint16(8000 * width), 0, uint16(width), 16})
	b = little.AppendUint32(append(b, "data"...), uint32(n*width))
	for i := range n {
		for _, gain := range channels {
			b = little.AppendUint16(b, uint16(int16(math.Round(gain[0]*float64(samples[0][i])+gain[1]*float64(samples[1][i])))))
		}
	}
	return b
}

// decoded is everything that File has output.
type decoded struct {
	calls []Call
	pages map[int]lab.Document
	err   error
}

func run(file []byte) decoded {
	d := decoded{pages: map[int]lab.Document{}}
	d.err = File(bytes.NewReader(file), Output{
		Call: func(c Call) error { d.calls = append(d.calls, c); return nil },
		Page: func(call int, p document.Received) error {
			d.pages[call] = append(d.pages[call], modem.Page{Image: p.Image, Resolution: p.Resolution})
			return nil
		},
	})
	return d
}

func (d decoded) String() string {
	text := fmt.Sprintln(d.err)
	for _, c := range d.calls {
		text += fmt.Sprintln(c.Title, "\n"+strings.Join(c.Transcript, "\n"), "\n"+c.Outcome, c.Diagnosis)
	}
	return text
}

// signals lists the names of the fax signals, each with its mark.
func (d decoded) signals() string {
	var names []string
	for _, c := range d.calls {
		for _, entry := range c.Transcript {
			if words := strings.Fields(entry); words[1] == bySender || words[1] == byReceiver {
				names = append(names, words[1]+words[2])
			}
		}
	}
	return strings.Join(names, " ")
}

func wantFax(t *testing.T, name string, file []byte, calls int) {
	t.Helper()
	d := run(file)
	ok := d.err == nil && len(d.calls) == calls && strings.Count(d.signals(), ">DCS") == calls
	for _, c := range d.calls {
		ok = ok && c.Outcome == "ok" && c.Confirmed == len(pages) && d.pages[c.Number].Equal(pages)
	}
	if !ok {
		t.Errorf("%s: %v", name, d)
	}
}
