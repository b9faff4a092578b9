package audio_test

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dis"
	faxdocument "github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// recording returns a file of the conformance material, which holds calls of real machines.
func recording(t *testing.T, name string) []byte {
	data, err := os.ReadFile(ground.Conformance(t, "sip", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// packet is the audio of an RTP packet.
type packet struct {
	timestamp uint32
	samples   []int16
}

// rtpFrom returns the G.711 packets from one UDP port in a pcap file of IPv4 traffic.
func rtpFrom(pcap []byte, port uint16) (packets []packet) {
	link := map[uint32]int{1: 14, 113: 16}[binary.LittleEndian.Uint32(pcap[20:])] // Ethernet, Linux cooked
	for rest := pcap[24:]; len(rest) > 0; {
		end := 16 + binary.LittleEndian.Uint32(rest[8:])
		ip := rest[16+link : end]
		rest = rest[end:]
		if len(ip) < 40 || ip[0] != 0x45 || ip[9] != 17 || binary.BigEndian.Uint16(ip[20:]) != port {
			continue
		}
		rtp := ip[28:binary.BigEndian.Uint16(ip[2:])]
		if law, ok := map[byte]g711.Law{0: g711.MuLaw, 8: g711.ALaw}[rtp[1]&0x7F]; ok && rtp[0] == 0x80 {
			packets = append(packets, packet{binary.BigEndian.Uint32(rtp[4:]), law.Decode(nil, rtp[12:])})
		}
	}
	return packets
}

// replay plays packets to l until they end.
func replay(t *testing.T, l *audio.Line, packets []packet) {
	defer l.HangUp()
	next := packets[0].timestamp
	step := func(n int, pass func()) {
		l.Wait(t.Context())
		pass()
		l.Transmit(make([]int16, n))
	}
	for _, p := range append(packets, packet{packets[len(packets)-1].timestamp + dsp.SampleRate, nil}) {
		for gap := int(int32(p.timestamp - next)); gap > 0; gap -= audio.Block {
			step(min(gap, audio.Block), func() { l.Lost(min(gap, audio.Block)) })
		}
		step(len(p.samples), func() { l.Receive(p.samples) })
		next = p.timestamp + uint32(len(p.samples))
	}
}

// overheard is what one direction of a recorded call holds.
type overheard struct {
	signals []string
	session dis.Session
	page    []byte
}

// overhear follows a recording. If images is set, it receives the images that DCS announces.
func overhear(t *testing.T, l *audio.Line, images bool) (o overheard) {
	listen := line.Listen{Timeout: time.Hour}
	for {
		h, err := l.Hear(t.Context(), listen)
		switch {
		case err != nil:
			return o
		case h.Kind == line.Frame && h.Good:
			fcf := t30.FCF(hdlc.FCF(h.Data) &^ 1)
			text := fcf.String()
			if fcf == t30.DCS || fcf == t30.DIS {
				text += ":" + hex.EncodeToString(hdlc.FIF(h.Data))
			}
			o.signals = append(o.signals, text)
			if fcf == t30.DCS && images {
				o.session = dis.ParseDCS(hdlc.FIF(h.Data))
				listen.Rate, _ = o.session.LineRate()
				listen.Want = line.Training
			}
		case h.Kind == line.Image && listen.Want == line.Training:
			zeros := bytes.Contains(h.Data, make([]byte, listen.Rate.BitsPerSecond()/8*13/10))
			o.signals = append(o.signals, fmt.Sprint("TCF:", zeros))
			listen.Want = line.Page
		case h.Kind == line.Image:
			o.signals, o.page, listen.Rate = append(o.signals, "page"), h.Data, line.V21
		default:
			o.signals = append(o.signals, "noise")
		}
	}
}

// TestRecordings replays calls of real machines. Each "noise" is a preamble that the recording
// cuts off.
func TestRecordings(t *testing.T) {
	const dis17, dcs17 = "CSI DIS:00ee78 ", "TSI DCS:00a208 "
	for _, c := range []struct {
		file     string
		port     uint16
		calling  bool // the listener's role
		detected audio.Detected
		want     string
	}{
		{"g711-v17-14400-whole-call.pcap", 16756, false, audio.Detected{V21: true}, dcs17 + "TCF:true page EOP EOP EOP DCN"},
		// This direction also has the echo of the caller.
		{"g711-v17-14400-whole-call.pcap", 15580, true, audio.Detected{CED: true, V21: true}, strings.Repeat(dis17, 5) + "noise " + dcs17 + "CFR EOP MCF EOP MCF EOP MCF DCN"},
		{"g711-v29-9600-caller.pcap", 47322, false, audio.Detected{CNG: true, V21: true}, "TSI DCS:008688808000 TCF:true noise"},
		{"g711-v29-9600-opening-both.pcap", 15440, true, audio.Detected{CED: true, V21: true}, "NSF CSI DIS:00ce88808011"},
	} {
		t.Run(fmt.Sprint(c.file, " ", c.port), func(t *testing.T) {
			packets := rtpFrom(recording(t, c.file), c.port)
			l := audio.New(audio.Config{Calling: c.calling})
			go replay(t, l, packets)
			o := overhear(t, l, !c.calling)
			if got := strings.Join(o.signals, " "); got != c.want || l.Detected() != c.detected {
				t.Errorf("received %s, %+v\n    want %s, %+v", got, l.Detected(), c.want, c.detected)
			}
			if o.page != nil {
				checkRecordedPage(t, o)
			}
		})
	}
}

// checkRecordedPage compares the V.17 page with libspandsp's reading, which has two bad rows.
func checkRecordedPage(t *testing.T, o overheard) {
	data := recording(t, "g711-v17-14400-page1.tif")
	file, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	want, _, err := file.Page(0)
	if err != nil {
		t.Fatal(err)
	}
	got, quality := faxdocument.Decode(o.page, o.session)
	t.Logf("%+v", quality)
	if got.Image.Height != want.Height {
		t.Fatalf("%d rows, want %d", got.Image.Height, want.Height)
	}
	for y := range want.Height {
		if y != 496 && y != 497 && !slices.Equal(got.Image.Row(y), want.Row(y)) {
			t.Errorf("row %d differs", y)
		}
	}
}
