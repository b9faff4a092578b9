package t38_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// need skips the test unless peers are required, and then fails it if err is not nil.
func need(t *testing.T, err error) {
	t.Helper()
	ground.Peer(t)
	if err != nil {
		t.Fatal(err)
	}
}

func TestLibspandsp(t *testing.T) {
	ground.Peer(t)
	if missing := lab.Missing(); missing != nil {
		need(t, fmt.Errorf("not installed: %v", missing))
	}
	program, err := lab.BuildSpanFax(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	doc := lab.Scribbles(150, 50)
	for _, version := range ground.Size([]int{0, 3}, []int{0, 1, 2, 3}) {
		for i := range 4 {
			sending, ecm := i&1 != 0, i&2 != 0
			t.Run(fmt.Sprintf("version=%d,sending=%v,ecm=%v", version, sending, ecm), func(t *testing.T) {
				call, ours := lab.SpanCall{Program: program, Dir: t.TempDir(), Version: version, ECM: ecm, Send: doc}, lab.Document(nil)
				if sending {
					call.Send, ours = nil, doc
				}
				peer, err := lab.StartSpanFax(call)
				if err != nil {
					t.Fatal(err)
				}
				l := t38.New(t38.Config{Params: t38.Params{Version: version}, Calling: sending})
				done := lab.Connected{Line: l, Release: l.HangUp}.Fax(t.Context(), ours, modem.Options{})
				for l.Wait() {
					var out [][]byte
					l.Tick(func(b []byte) { out = append(out, bytes.Clone(b)) })
					in, _ := peer.Tick(out)
					for _, b := range in {
						l.Receive(b)
					}
				}
				got, err := peer.Finish()
				o := <-done
				if !sending {
					got = o.Received
				}
				if err != nil || o.Status != status.OK || o.ECM != ecm || !got.Equal(doc) {
					t.Errorf("peer: %v; here: %v, ECM %v; pages equal: %v\n%s", err, o.Status, o.ECM, got.Equal(doc), o.Transcript)
				}
			})
		}
	}
}

// A peer that answers an offer of version 3 with 0 is understood in the encoding of either. The
// end that answers the call speaks first, so it cannot wait for a sample.
func TestLoweredVersion(t *testing.T) {
	program, err := lab.BuildSpanFax(t.TempDir())
	need(t, err)
	doc := lab.Scribbles(50)
	for i := range 8 {
		sending, ecm, version := i&1 != 0, i&2 != 0, 3*(i>>2)
		call, ours := lab.SpanCall{Program: program, Dir: t.TempDir(), Version: version, ECM: ecm, Send: doc}, lab.Document(nil)
		if sending {
			call.Send, ours = nil, doc
		}
		peer, err := lab.StartSpanFax(call)
		if err != nil {
			t.Fatal(err)
		}
		l := t38.New(t38.Config{Params: t38.Params{Offered: 3}, Calling: sending})
		done := lab.Connected{Line: l, Release: l.HangUp}.Fax(t.Context(), ours, modem.Options{})
		for l.Wait() {
			if l.Now() == 14*time.Second {
				l.SetParams(t38.Params{}) // a session refresh by the peer
			}
			var out [][]byte
			l.Tick(func(b []byte) { out = append(out, bytes.Clone(b)) })
			in, _ := peer.Tick(out)
			for _, b := range in {
				l.Receive(b)
			}
		}
		got, err := peer.Finish()
		o := <-done
		if !sending {
			got = o.Received
		}
		if err != nil || o.Status != status.OK || !got.Equal(doc) {
			t.Errorf("version %d, sending %v, ECM %v: peer: %v; here: %v\n%s", version, sending, ecm, err, o.Status, o.Transcript)
		}
	}
}

// TestTshark has an independent decoder list the frames of a call. With the wrong version
// it finds few frames rather than errors, so the list is compared.
func TestTshark(t *testing.T) {
	ground.Long(t, "TestIFP")
	_, err := exec.LookPath("tshark")
	need(t, err)
	for _, params := range []t38.Params{{}, {Version: 3}, {Recovery: t38.FEC}} {
		capture := []byte("\xa1\xb2\xc3\xd4\x00\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\xff\xff\x00\x00\x00\xe4") // pcap, IPv4
		var last []byte
		tap := func(b []byte) {
			if !bytes.Equal(b, last) {
				capture, last = appendUDP(capture, b), bytes.Clone(b)
			}
		}
		l := t38.New(t38.Config{Params: params})
		go func() {
			defer l.HangUp()
			l.Say(t.Context(), line.Signal{Frames: [][]byte{hdlc.Append(nil, false, byte(t30.TSI), bytes.Repeat([]byte{' '}, 20)...), hdlc.Append(nil, true, byte(t30.DCS), 0, 0x62, 0x78)}})
			l.Say(t.Context(), line.Signal{Kind: line.Training, Rate: line.V17x14400})
			l.Say(t.Context(), line.Signal{
				Kind:  line.Block,
				Rate:  line.V17x14400,
				Short: true,
				Frames: [][]byte{
					hdlc.Append(nil, false, byte(t30.FCD), make([]byte, 257)...),
					hdlc.Append(nil, false, byte(t30.RCP)),
				},
			})
			l.Say(t.Context(), line.Signal{Frames: [][]byte{hdlc.Append(nil, true, byte(t30.DCN))}})
		}()
		for l.Wait() {
			l.Tick(tap)
		}
		cmd := exec.Command("tshark", "-r", "-", "-n", "-d", "udp.port==4000,t38", "-Y", "t30 || _ws.malformed", "-T", "fields",
			"-e", "t30.FacsimileControl", "-e", "_ws.malformed", "-o", fmt.Sprint("t38.use_pre_corrigendum_asn1_specification:", params.Version == 0))
		cmd.Stdin = bytes.NewReader(capture)
		out, err := cmd.Output()
		if got, want := strings.Join(strings.Fields(string(out)), " "), "66 65 96 97 95"; err != nil || got != want { // TSI DCS FCD RCP DCN
			t.Errorf("%+v: tshark found %q (%v), want %q", params, got, err, want)
		}
	}
}

// appendUDP appends a pcap record of a datagram between two loopback ports.
func appendUDP(capture, payload []byte) []byte {
	be, size := binary.BigEndian, uint32(28+len(payload))
	capture = be.AppendUint32(be.AppendUint32(be.AppendUint64(capture, 0), size), size)
	capture = append(be.AppendUint32(capture, 0x4500<<16|size), 0, 0, 0, 0, 64, 17, 0, 0, 127, 0, 0, 1, 127, 0, 0, 1)
	return append(be.AppendUint32(be.AppendUint32(capture, 4002<<16|4000), (size-20)<<16), payload...)
}

// TestRecordedCall replays the sender of a real call, an analogue adapter, and assembles its
// page, also with every eighth datagram lost.
func TestRecordedCall(t *testing.T) {
	dir := ground.Conformance(t, "t38")
	text, err := os.ReadFile(filepath.Join(dir, "ht801-to-asterisk-ecm-v29-9600.udptl.txt"))
	need(t, err)
	want, err := os.ReadFile(filepath.Join(dir, "expected-page1-mh.g3"))
	if err != nil {
		t.Fatal(err)
	}
	t4.Reverse(want)
	for _, lossy := range []bool{false, true} {
		l := t38.New(t38.Config{})
		for record := range strings.Lines(string(text)) {
			var seconds float64
			var datagram []byte
			if _, err := fmt.Sscanf(record, "%f A %x", &seconds, &datagram); err != nil || lossy && datagram[1]%8 == 7 {
				continue
			}
			for l.Now().Seconds() < seconds {
				l.Tick(func([]byte) {})
			}
			if !l.Receive(datagram) {
				t.Errorf("rejected: %s", record)
			}
		}
		l.HangUp()
		var block [][]byte
		frames := map[int][]byte{}
		for {
			h, err := l.Hear(t.Context(), line.Listen{Rate: line.V29x9600, Want: line.Block, Timeout: time.Second})
			if err != nil {
				break
			}
			switch fcf := t30.FCF(hdlc.FCF(h.Data) &^ 1); {
			case h.Kind == line.Image:
				block = h.Frames
			case fcf == t30.PPS:
				for _, f := range block {
					if fif := hdlc.FIF(f); len(fif) > 0 {
						frames[int(hdlc.FIF(h.Data)[2])<<8|int(fif[0])] = fif[1:]
					}
				}
			}
		}
		var coded []byte
		for _, n := range slices.Sorted(maps.Keys(frames)) {
			coded = append(coded, frames[n]...)
		}
		if !bytes.Equal(coded, want) {
			t.Errorf("lossy %v: the page of %d frames differs; %+v", lossy, len(frames), l.Stats())
		}
	}
}
