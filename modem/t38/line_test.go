package t38

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/bits"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

var dis = line.Signal{Frames: [][]byte{{0xFF, 0x13, 0x80, 0x00, 0xEE, 0x78}}}

func ignore([]byte) {}

// drive runs op on its own goroutine and ticks l until op returns. It then hangs up.
func drive(l *Line, send func([]byte), op func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer l.HangUp()
		op()
	}()
	for l.Wait() {
		l.Tick(send)
	}
	<-done
}

func TestPeerHabits(t *testing.T) {
	const fast = line.V29x9600
	v21 := func(t FieldType, b ...byte) Packet { return data(line.V21, Field{t, b}) }
	img := func(t FieldType, b ...byte) Packet { return data(fast, Field{t, b}) }
	flags, train, quiet, lost := Packet{Kind: Carrier}, Packet{Kind: Carrier, Rate: fast}, Packet{}, Packet{Kind: Lost}
	for _, c := range []struct {
		name    string
		want    line.SignalKind
		packets []Packet
		heard   string
	}{
		{"no indicator", line.Frames, []Packet{v21(HDLCData, 1), v21(FrameOKEnd)}, "frame 01"},
		{"data in the ending", line.Frames, []Packet{flags, v21(HDLCData, 1), v21(FrameOK, 2), v21(HDLCEnd)}, "frame 0102"},
		{"repeated endings", line.Frames, []Packet{flags, flags, v21(FrameOK, 1), v21(FrameOK), v21(HDLCEnd), v21(HDLCEnd), quiet}, "frame 01"},
		{"bad FCS", line.Frames, []Packet{flags, v21(FrameBad, 1), v21(FrameOKEnd, 2)}, "bad frame, frame 02"},
		{"aborted frame", line.Frames, []Packet{flags, v21(HDLCData, 1), flags, v21(FrameOKEnd, 2)}, "bad frame, frame 02"},
		{"loss in a frame", line.Frames, []Packet{flags, v21(HDLCData, 1), lost, v21(FrameOKEnd, 3)}, "bad frame"},
		{"loss before a signal", line.Frames, []Packet{quiet, lost, flags, v21(FrameOKEnd, 3)}, "frame 03"},
		{"oversized frame", line.Frames, []Packet{v21(FrameOKEnd, make([]byte, line.MaxFrame+1)...)}, "bad frame"},
		{"flags without end", line.Frames, []Packet{flags}, "noise"},
		{"flags before a training", line.Page, []Packet{flags, quiet, flags, train, img(ImageDataEnd, 1)}, "image 01"},
		{"wrong kind of ending", line.Page, []Packet{train, img(ImageData, 1), img(HDLCEnd)}, "image 01"},
		{"no ending", line.Page, []Packet{train, img(ImageData, 1), v21(FrameOKEnd, 2)}, "image 01, frame 02"},
		{"stalled page", line.Page, []Packet{train, img(ImageData, 1)}, "image 01"},
		{"loss in a page", line.Page, []Packet{train, img(ImageData, 1, 2), lost, img(ImageDataEnd, 5)}, "image 0102ffff05"},
		{"failed training", line.Page, []Packet{train, quiet}, "noise"},
		{"loss in a block", line.Block, []Packet{train, img(FrameOK, 1), lost, img(FrameOK, 2), img(FrameOKEnd, 3)}, "block [01 03]"},
	} {
		l, e := New(Config{}), Encoder{Params: Params{Recovery: NoRecovery}}
		for _, p := range c.packets {
			if b := e.Encode(p); p.Kind != Lost {
				l.Receive(b)
			}
		}
		listen := line.Listen{Want: c.want, Timeout: time.Second}
		if c.want != line.Frames {
			listen.Rate = fast
		}
		var heard []string
		drive(l, ignore, func() {
			for h, _ := l.Hear(t.Context(), listen); h.Kind != line.Nothing; h, _ = l.Hear(t.Context(), listen) {
				heard = append(heard, summary(h))
			}
		})
		if got := strings.Join(heard, ", "); got != c.heard {
			t.Errorf("%s: heard %q, want %q", c.name, got, c.heard)
		}
	}
}

func TestEndlessSignalsAreCut(t *testing.T) {
	for _, rate := range []line.Rate{line.V21, line.V17x14400} {
		var a assembler
		now := time.Duration(0)
		for ; len(a.queue) == 0 && now < time.Hour; now += time.Second {
			a.add(data(rate, Field{HDLCData, []byte{1}}), now)
			a.expire(now)
		}
		if now > 2*imageSlack {
			t.Errorf("%v: a trickle lasted %v", rate, now)
		}
	}
	var a assembler
	for range 3 * line.MaxPage >> 10 {
		a.add(data(line.V17x14400, Field{ImageData, make([]byte, 1<<10)}), 0)
	}
	if len(a.queue) != 1 || len(a.queue[0].data) != line.MaxPage {
		t.Errorf("a flood left %d signals queued, want one of the largest size", len(a.queue))
	}
}

// record returns a send function that appends each new packet to log, with its line time.
func record(l *Line, log *[]string) func([]byte) {
	var d Decoder
	return func(b []byte) {
		d.Push(b)
		if p, ok := d.Next(); ok {
			text := []string{"no-signal", "CNG", "CED", "carrier", "data"}[p.Kind]
			if p.Kind == Data {
				text = fmt.Sprintf("field %d/%d", p.Fields[0].Type, len(p.Fields[0].Data))
			}
			*log = append(*log, fmt.Sprint(l.now.Milliseconds(), " ", text))
		}
	}
}

func TestPacing(t *testing.T) {
	for _, c := range []struct {
		name   string
		config Config
		signal *line.Signal
		want   string
	}{
		{"caller", Config{Calling: true}, nil, "20 no-signal, 20 CNG, 1020 no-signal, 2020 no-signal, 3020 no-signal"},
		{"called", Config{}, &line.Signal{Frames: [][]byte{{0xFF, 0x13}}},
			"20 no-signal, 20 CED, 1020 CED, 2020 CED, 3000 no-signal, 3080 carrier, 4000 field 0/1, 4020 field 0/1, 4100 field 4/0"},
		{"page", Config{NoTone: true}, &line.Signal{Kind: line.Page, Rate: line.V17x14400, Short: true, Data: make([]byte, 100)},
			"20 no-signal, 80 carrier, 460 field 6/72, 460 field 6/28, 460 field 6/72, 460 field 6/72, 460 field 6/36, 600 field 7/0"},
		{"local TCF", Config{NoTone: true, Params: Params{LocalTCF: true}}, &line.Signal{Kind: line.Training, Rate: line.V29x9600},
			"20 no-signal, 80 carrier, 2060 field 7/0"},
	} {
		var log []string
		l := New(c.config)
		drive(l, record(l, &log), func() {
			if c.signal == nil {
				l.Hear(t.Context(), line.Listen{Timeout: 3500 * time.Millisecond})
			} else if err := l.Say(t.Context(), *c.signal); err != nil {
				t.Error(err)
			}
		})
		if got := strings.Join(log, ", "); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestStuffedBits(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 5))
	for size := range 300 {
		var data []byte
		var sent strings.Builder
		for range size {
			v := byte(random.Uint32() | random.Uint32())
			data = append(data, v)
			fmt.Fprintf(&sent, "%08b", bits.Reverse8(v))
		}
		if got, want := stuffedBits(data), strings.Count(sent.String(), "11111"); got != want {
			t.Fatalf("% x: got %d, want %d", data, got, want)
		}
	}
}

func TestDatagramLimit(t *testing.T) {
	page := line.Signal{Kind: line.Page, Rate: line.V17x14400, Data: bytes.Repeat([]byte{0xA7}, 2000)}
	for _, limit := range []int{-1, 1, 72, 100, 176, 400, 1 << 30} {
		for _, recovery := range []Recovery{Redundancy, FEC} {
			p := Params{MaxDatagram: limit, Recovery: recovery, Depth: 8}
			from, to := New(Config{Params: p}), New(Config{})
			largest := 0
			drive(from, func(b []byte) { largest = max(largest, len(b)); to.Receive(b) }, func() { from.Say(t.Context(), page) })
			h, _ := to.Hear(t.Context(), line.Listen{Rate: page.Rate, Want: line.Page})
			if largest > p.datagramLimit() || !bytes.Equal(trimZeros(h.Data), page.Data) {
				t.Errorf("limit %d, %v: a datagram had %d bytes, and %d bytes arrived", limit, recovery, largest, len(h.Data))
			}
		}
	}
}

func TestCancelledSayEndsTheCarrier(t *testing.T) {
	var log []string
	l := New(Config{NoTone: true})
	send := record(l, &log)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- l.Say(ctx, dis) }()
	for l.Wait(); len(log) < 3; {
		l.Tick(send)
	}
	cancel()
	if err := <-done; !errors.Is(err, context.Canceled) {
		t.Errorf("Say returned %v", err)
	}
	l.Tick(send)
	if want := []string{"1020 field 1/0", "1020 no-signal"}; !slices.Equal(log[3:], want) {
		t.Errorf("sent %q, want %q at the end", log, want)
	}
}

func TestHangUpKeepsWhatArrived(t *testing.T) {
	var e Encoder
	l := New(Config{})
	l.Receive(e.Encode(data(line.V21, Field{FrameOKEnd, []byte{1}})))
	l.Receive(e.Encode(data(line.V29x9600, Field{ImageData, []byte{2}})))
	l.HangUp()
	listen := line.Listen{Rate: line.V29x9600, Want: line.Page, Timeout: time.Second}
	if h, err := l.Hear(t.Context(), listen); err != nil || summary(h) != "frame 01" {
		t.Errorf("first: %s, %v", summary(h), err)
	}
	if h, err := l.Hear(t.Context(), listen); !errors.Is(err, line.ErrHungUp) || !bytes.Equal(h.Data, []byte{2}) {
		t.Errorf("second: %x, %v; want the partial page and a hang-up", h.Data, err)
	}
	if err := l.Say(t.Context(), dis); !errors.Is(err, line.ErrHungUp) {
		t.Errorf("Say returned %v", err)
	}
}
