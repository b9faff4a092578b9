package decode

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

func TestRealCalls(t *testing.T) {
	for _, c := range []struct {
		file, signals, says, page string
	}{
		{"recordings/faxstf-to-officejet-8620.wav", "<NSF <CSI <DIS >TSI >DCS >TCF <CFR >page >EOP <MCF >DCN", "1728 x 1121 pixels at 204 x 196 dpi, 0 bad rows", ""},
		{"t38/ht801-to-asterisk-ecm-v29-9600.pcap", "<DIS >DCS >TCF <CFR >block >PPS-NULL <PPR >block >PPS-NULL <MCF >block >PPS-EOP <MCF >DCN", "1728 x 2118", "t38/expected-page1.tif"},
		{"sip/g711-v17-14400-whole-call.pcap", strings.Repeat("<CSI <DIS ", 5) + ">TSI >DCS >TCF <CFR >page " + strings.Repeat(">EOP <MCF ", 3) + ">DCN", "1728 x 1143", "sip/g711-v17-14400-page1.tif"},
		{"sip/g711-v29-9600-caller.pcap", ">CNG >TSI >DCS >TCF", "14 lost", ""},
		{"sip/g711-v29-9600-opening-both.pcap", "<CED <NSF <CSI <DIS", "one direction only", ""},
	} {
		file, err := os.ReadFile(ground.Conformance(t, c.file))
		d := run(file)
		if err != nil || d.err != nil || !strings.Contains(d.signals(), c.signals) || !strings.Contains(d.String(), c.says) {
			t.Fatalf("%s: %v %v", c.file, err, d)
		}
		if c.page == "" {
			continue
		}
		want, err := lab.ReadTIFF(ground.Conformance(t, c.page))
		if err != nil || len(d.pages[1]) != 1 || d.calls[0].Confirmed != 1 {
			t.Fatalf("%s: %v %v", c.page, err, d)
		}
		for y := range d.pages[1][0].Image.Height { // the T.38 reference has blank rows for its end-of-page code
			damaged := strings.HasPrefix(c.page, "sip") && (y == 496 || y == 497) // in the reference
			if !damaged && !bytes.Equal(d.pages[1][0].Image.Row(y), want[0].Image.Row(y)) {
				t.Fatalf("%s: row %d differs", c.file, y)
			}
		}
	}
}

// edit returns the packets that change makes of each one, in order of time.
func edit(packets []modem.Packet, change func(i int, p modem.Packet) []modem.Packet) (all []modem.Packet) {
	for i, p := range packets {
		p.Data = bytes.Clone(p.Data)
		all = append(all, change(i, p)...)
	}
	slices.SortStableFunc(all, func(a, b modem.Packet) int { return a.At.Compare(b.At) })
	return all
}

func TestAudio(t *testing.T) {
	ground.Long(t)
	for _, o := range []modem.Options{{}, {NoECM: true}, {MaxRate: modem.Ceiling(4800), NoECM: true}} {
		packets, samples := audioCall(t, o)
		wantFax(t, "quiet mono", waveFile(samples, [2]float64{0.02, 0.01}), 1)
		wantFax(t, "stereo, echo first", waveFile(samples, [2]float64{0.1, 1}, [2]float64{1, 0.1}), 1)
		wantFax(t, "late, doubled and with timestamp steps", capture(edit(packets, func(i int, p modem.Packet) []modem.Packet {
			binary.BigEndian.PutUint32(p.Data[4:], uint32(i/2*160+i/100*800))
			if i%37 == 0 {
				p.At = p.At.Add(300 * time.Millisecond)
				return []modem.Packet{p, p}
			}
			return []modem.Packet{p}
		}), true), 1)
		sent := map[netip.AddrPort]uint16{}
		wantFax(t, "silence suppressed", capture(edit(packets, func(_ int, p modem.Packet) []modem.Packet {
			if bytes.Count(p.Data[12:], p.Data[12:13]) == 160 {
				return nil
			}
			sent[p.From]++
			binary.BigEndian.PutUint16(p.Data[2:], sent[p.From])
			return []modem.Packet{p}
		}), false), 1)
	}
}

func TestT38(t *testing.T) {
	for _, o := range []modem.Options{{}, {NoECM: true}} {
		for _, params := range []t38.Params{{}, {Version: 3}, {Version: 3, Recovery: t38.FEC}, {LocalTCF: true}} {
			packets := t38Call(t, o, params)
			wantFax(t, fmt.Sprintf("two calls at once, one with loss, %+v", params), capture(edit(packets, func(i int, p modem.Packet) []modem.Packet {
				other := p
				other.From, other.To = netip.AddrPortFrom(p.From.Addr(), 30000), netip.AddrPortFrom(p.To.Addr(), 30000)
				if i%23 == 22 {
					return []modem.Packet{p}
				}
				return []modem.Packet{p, other}
			}), false), 2)
			d := run(capture(slices.DeleteFunc(packets, func(p modem.Packet) bool { return p.From == ends[1] }), false))
			if !d.pages[1].Equal(pages) || d.calls[0].Outcome != "unseen" {
				t.Errorf("the sender alone, %+v: %v", params, d)
			}
		}
	}
}

// Wherever a file ends, a page is exact or marked as incomplete, and no result is invented.
func TestTruncated(t *testing.T) {
	ground.Long(t)
	for _, o := range []modem.Options{{NoJBIG: true}, {NoECM: true}} {
		file, partial := capture(t38Call(t, o, t38.Params{}), true), 0
		for size := 1001; size < len(file); size += 200 {
			d := run(file[:size])
			if !errors.Is(d.err, ErrTruncated) || len(d.calls) != 1 {
				t.Fatalf("%d bytes: %v", size, d)
			}
			if got := d.pages[1]; strings.Contains(d.String(), "incomplete") {
				partial++
			} else if !got.Equal(pages[:len(got)]) {
				t.Fatalf("%d bytes give a wrong page: %v", size, d)
			}
			if c := d.calls[0]; c.Outcome != "unseen" && c.Confirmed < len(pages) {
				t.Fatalf("%d bytes: %v", size, d)
			}
		}
		if partial == 0 {
			t.Error("no part of a page was decoded")
		}
	}
}

func message(start, cseq, body string) modem.Packet {
	text := start + "\r\ni: one\r\nf: <sip:0301@a>\r\nt: <tel:0302>\r\nX: " + strings.Repeat("x", 1500) + "\r\nCSeq: " + cseq + "\r\n\r\n" + body
	return modem.Packet{At: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), From: netip.AddrPortFrom(ends[0].Addr(), 5060), To: netip.AddrPortFrom(ends[1].Addr(), 5060), Data: []byte(text)}
}

var invite = message("INVITE sip:0302@b SIP/2.0", "1 INVITE", "c=IN IP4 192.0.2.1\r\nm=image 10000 udptl t38\r\n")

func TestFormats(t *testing.T) {
	busy := capture([]modem.Packet{invite, message("SIP/2.0 486 Busy Here", "1 INVITE", "")}, true)
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write(busy)
	w.Close()
	quiet := waveFile([2][]int16{silence[:], silence[:]}, [2]float64{})
	for _, c := range []struct{ file, want string }{
		{"", "not a pcap"}, {"%PDF-1.7 and much more than a header", "not a pcap"}, {string(capture(nil, false)), "no fax call"},
		{string(quiet), "no fax call"}, {string(quiet[:999]), "truncated"}, {string(quiet[:30]) + "\x31" + string(quiet[31:]), "encoding 0x31"},
		{string(capture([]modem.Packet{message("SIP/2.0 486 Busy Here", "1 INVITE", ""), invite}, false)), "The number is busy"},
		{string(busy), "0301 to 0302"}, {zipped.String(), "The number is busy"},
		{string(capture([]modem.Packet{invite, message("SIP/2.0 200 OK", "1 INVITE", "m=audio 2 RTP/SAVP 8")}, false)), "encrypted"},
	} {
		if d := run([]byte(c.file)); !strings.Contains(d.String(), c.want) {
			t.Errorf("want %q in %v", c.want, d)
		}
	}
	wantFax(t, "with SIP", capture(append([]modem.Packet{invite}, t38Call(t, modem.Options{}, t38.Params{})...), false), 1)
}

func TestPartOfADialog(t *testing.T) {
	change := invite
	change.Data = bytes.Replace(invite.Data, []byte("0302>"), []byte("0302>;tag=b"), 1)
	for name, packets := range map[string][]modem.Packet{
		"a refused change":      {change, message("SIP/2.0 488 No", "1 INVITE", "")},
		"an answered challenge": {invite, message("SIP/2.0 407 Who", "1 INVITE", ""), message("INVITE sip:0302@b SIP/2.0", "2 INVITE", "")},
	} {
		if d := run(capture(packets, false)); len(d.calls) != 1 || d.calls[0].Outcome != "unseen" {
			t.Errorf("%s: %v", name, d)
		}
	}
	media := t38Call(t, modem.Options{}, t38.Params{})
	middle := len(media) / 2
	change.At = media[middle].At
	wantFax(t, "begun after the answer", capture(slices.Insert(media, middle, change), false), 1)
}

func TestOutcomes(t *testing.T) {
	fields := map[string]byte{">DCN": byte(t30.DCN) | 1}
	for b := range 256 {
		fields[t30.FCF(b).String()] = byte(b)
	}
	for script, want := range map[string]string{
		"DIS DIS DCN": "no-command", "DIS >DCN": "sender-left", "DIS DCS DCS >DCN": "no-train-response", "DIS DCS FTT >DCN": "training-failed",
		"DIS DCS CFR DCN": "disconnected", "DIS DCS CFR MPS MPS >DCN": "no-response", "DIS DCS CFR EOP EOP >DCN": "may-have-arrived",
		"DIS DCS CFR EOP RTN >DCN": "page-rejected", "DIS DCS CFR MPS RTN DCS CFR EOP MCF": "page-faults", "DIS DCS CFR PPS PPR >DCN": "ecm-failed",
		"DIS DCS CFR MPS MCF": "unseen", "DIS DCS CFR MPS MCF >DCN": "sender-left",
	} {
		var c call
		s := c.newStream("")
		for name := range strings.FieldsSeq(script) {
			s.last += time.Second
			c.hear(s, line.Heard{Kind: line.Frame, Good: true, Data: hdlc.Append(nil, true, fields[name], 0, 2, 0)})
		}
		if got, _ := c.outcome(); got.String() != want {
			t.Errorf("%s: %v, want %s", script, got, want)
		}
	}
}

func TestResampler(t *testing.T) {
	for _, rate := range []int{8000, 11025, 44100, 48000} {
		r := newResampler(rate)
		for i := range rate / 10 {
			at := 2 * math.Pi * float64(i+1) / float64(rate)
			x := 10000 * math.Sin(3100*at)
			if rate > 10000 {
				x += 10000 * math.Sin(5000*at) // must be removed
			}
			r.add(x)
		}
		for i := 2 * halfWidth; i < 799; i++ {
			if want := 10000 * math.Sin(3100*2*math.Pi*float64(i+1-halfWidth)/8000); math.Abs(float64(r.out[i])-want) > 60 {
				t.Fatalf("%d Hz: sample %d is %d, want %.0f", rate, i, r.out[i], want)
			}
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

func TestBoundedMemory(t *testing.T) {
	ground.Long(t)
	huge := string(capture(nil, false)[:16]) + "\xff\xff\xff\x7f\x01\x00\x00\x00" + "00000000" + "\xff\xff\xff\x7f\xff\xff\xff\x7f"
	if err := readCapture(io.MultiReader(strings.NewReader(huge), zeros{}), nil); !errors.Is(err, ErrTruncated) {
		t.Errorf("a packet of 2 GB: %v", err)
	}
	n := newNetwork(&Output{})
	for i := range 5000 {
		from := netip.AddrPortFrom(ends[0].Addr(), uint16(i))
		n.add(modem.Packet{At: time.UnixMilli(int64(i) * 10), From: from, To: ends[1], Data: append([]byte{0x80, 8}, make([]byte, 170)...)}, true)
	}
	var m runtime.MemStats
	runtime.GC()
	if runtime.ReadMemStats(&m); m.HeapAlloc > 100<<20 || len(n.streams) != maxCalls {
		t.Errorf("%d streams take %d MB", len(n.streams), m.HeapAlloc>>20)
	}
}

func FuzzFile(f *testing.F) {
	f.Add(capture([]modem.Packet{invite}, false))
	f.Add(capture([]modem.Packet{{At: invite.At, From: ends[0], To: ends[1], Data: []byte("\x00\x02\x0b\xc0\x01\xa0\x00\x05\xff\xc8\xc1\x00\x61\x1f\x00\x00")}}, true))
	f.Add(waveFile([2][]int16{silence[:200], silence[:200]}, [2]float64{}))
	f.Fuzz(func(_ *testing.T, file []byte) { run(file) })
}
