package media

import (
	"bytes"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"
)

// tape records a playout: the sequence number of each packet played, and -n for n lost samples.
type tape []string

func (t *tape) Receive(samples []int16) { *t = append(*t, fmt.Sprint(samples[0])) }
func (t *tape) Lost(n int)              { *t = append(*t, fmt.Sprint(-n)) }

func (t *tape) InImage() bool { return true }

func TestPlayout(t *testing.T) {
	type packet struct{ seq, timestamp, ms, ssrc int } // of 10 ms, arriving at ms
	for _, c := range []struct {
		name    string
		packets []packet
		want    string
		lost    int
	}{
		{"reordered and repeated", []packet{{1, 0, 0, 0}, {3, 160, 20, 0}, {3, 160, 20, 0}, {2, 80, 900, 0}, {2, 80, 900, 0}}, "1 2 3", 0},
		{"reordered into a stall", []packet{{1, 0, 0, 0}, {3, 160, 20, 0}, {2, 80, 3000, 0}}, "1 2 3", 0},
		{"loss", []packet{{1, 0, 0, 0}, {4, 240, 30, 0}}, "1 -160 4", 2},
		{"suppressed silence", []packet{{1, 0, 0, 0}, {2, 680, 85, 0}}, "1 -600 2", 0},
		{"loss before a PBX that renumbers", []packet{{1, 0, 0, 0}, {2, 160, 20, 0}, {3, 240, 30, 0}}, "1 -80 2 3", 0},
		{"step", []packet{{1, 0, 0, 0}, {2, 4080, 10, 0}}, "1 2", 0},
		{"small step in jitter", []packet{{1, 0, 0, 0}, {2, 240, 30, 0}, {3, 320, 30, 0}, {4, 400, 30, 0}}, "1 2 3 4", 0},
		{"step and loss", []packet{{1, 0, 0, 0}, {3, 4160, 20, 0}}, "1 -80 3", 1},
		{"step back and reordering", []packet{{1, 800, 0, 0}, {3, 0, 20, 0}, {2, 880, 30, 0}, {1, 800, 30, 0}}, "1 2 3", 0},
		{"wrap", []packet{{-1, -80, 0, 0}, {1, 80, 20, 0}, {0, 0, 20, 0}}, "-1 0 1", 0},
		{"leap back", []packet{{1, 400000, 0, 0}, {2, 0, 10, 0}, {3, 80, 20, 0}}, "1 2 3", 0},
		{"leap ahead", []packet{{1, 0, 0, 0}, {2, 1 << 30, 10, 0}}, "1 2", 0},
		{"new numbers", []packet{{900, 0, 0, 0}, {1, 5000, 10, 0}, {50, 5080, 20, 0}}, "900 1 50", 0},
		{"new source", []packet{{9, 800, 0, 0}, {11, 960, 20, 0}, {1, 0, 30, 7}}, "9 -80 11 1", 1},
	} {
		var p playout
		var out tape
		for _, in := range c.packets {
			samples, now := make([]int16, 80), time.Duration(in.ms)*time.Millisecond
			samples[0] = int16(in.seq)
			p.tick(now, &out)
			p.add(chunk{ssrc: uint32(in.ssrc), timestamp: uint32(in.timestamp), seq: uint16(in.seq), arrival: now, samples: samples}, &out)
		}
		p.tick(5*time.Second, &out)
		if got := strings.Join(out, " "); got != c.want || p.lost != c.lost {
			t.Errorf("%s: played %q with %d lost, want %q with %d", c.name, got, p.lost, c.want, c.lost)
		}
	}
}

func TestPlayoutIsBounded(t *testing.T) {
	var p playout
	for i := range 1000 {
		p.add(chunk{timestamp: uint32(2 * i), seq: uint16(2 * i), samples: []int16{0}}, new(tape))
	}
	if len(p.held) > maxHeld {
		t.Errorf("%d packets are held", len(p.held))
	}
}

func TestParseRTP(t *testing.T) {
	const rest = "\x00\x01\x00\x00\x00\x00ssrc"
	for packet, want := range map[string]string{
		"\x80\x88" + rest + "audio":                                 "audio",
		"\xb1\x08" + rest + "csrc\xbe\xde\x00\x01extnaudio\x00\x02": "audio",
		"\x80\xc8" + rest + "RTCP":                                  "",
		"\x00\x01" + rest + "STUN":                                  "",
		"\x8f\x08" + rest + "short":                                 "",
		"\x90\x08" + rest + "\x00\x00\xff\xff":                      "",
		"\xa0\x08" + rest + "\xff":                                  "",
	} {
		if p, ok := parseRTP([]byte(packet)); ok != (want != "") || string(p.payload) != want {
			t.Errorf("%q: got %q, %v", packet, p.payload, ok)
		}
	}
}

func TestForeignPayloadIsNotAudio(t *testing.T) {
	r, out := newRTPStream(), tape{}
	r.play(rtpPacket{payloadType: PCMU, seq: 1, payload: []byte{0xFF}}, 0, &out)
	r.play(rtpPacket{payloadType: 13, seq: 2, timestamp: 1, payload: []byte{40}}, 0, &out)
	r.play(rtpPacket{payloadType: PCMU, seq: 3, timestamp: 501, payload: []byte{0xFF}}, duration(501), &out)
	r.playout.flush(&out)
	if got := strings.Join(out, " "); got != "0 -500 0" || r.counts().Lost != 0 {
		t.Errorf("played %q, %+v", got, r.counts())
	}
}

func TestSRTPRejectsReplayAcrossRenegotiation(t *testing.T) {
	key := NewKey()
	params := &Audio{SRTP: SRTP{SuiteSHA80, key, key}}
	from, to := newRTPStream(), newRTPStream()
	from.set(params)
	packet, err := from.encode(make([]int16, 160))
	if err != nil || bytes.Contains(packet, from.plain[rtpHeaderSize:]) {
		t.Fatalf("the packet is not encrypted: %v", err)
	}
	for i, want := range []bool{true, false} {
		to.set(params)
		if _, ok := to.open(packet); ok != want {
			t.Errorf("delivery %d: accepted = %v", i+1, ok)
		}
	}
}

func TestNewKeyAfterRollover(t *testing.T) {
	for _, counter := range []uint32{0, 2, 3} { // reset, kept, and kept with another wrap
		from, to := newRTPStream(), newRTPStream()
		pass := func(when string) {
			packet, _ := from.encode(make([]int16, 160))
			if _, ok := to.open(packet); !ok {
				t.Fatalf("counter %d: a packet %s was refused", counter, when)
			}
		}
		first, second := NewKey(), NewKey()
		from.set(&Audio{SRTP: SRTP{SuiteSHA80, first, first}})
		to.set(&Audio{SRTP: from.keys})
		for from.out.seq = 0; from.sent < 10; from.out.seq += 1 << 14 {
			pass("under the first key")
		}
		to.set(&Audio{SRTP: SRTP{SuiteSHA80, second, second}})
		pass("in transit")
		from.set(&Audio{SRTP: to.keys})
		from.encrypt.SetROC(from.out.ssrc, counter)
		for range 2 * replayWindow {
			pass("under the second key")
		}
	}
}

func TestDigitsAreNotTapped(t *testing.T) {
	simulate(t, func(c call) {
		packets := map[byte]int{} // by payload type
		c.caller.Tap(loopback, func(_, _ netip.AddrPort, b []byte) { packets[b[1]&0x7F]++ })
		c.caller.Dial(",4711#", time.Minute)
		set(c.t, c.caller, Streams{Audio: &Audio{Remote: callerAddr, Payload: PCMA, Events: 101}}) // hears its own echo
		time.Sleep(5 * time.Second)
		if c.caller.Close(); c.caller.Status().Dialling || packets[101] > 0 || packets[PCMA] == 0 {
			c.t.Errorf("tapped %v", packets)
		}
	})
}
