package audio_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/dsp/dsptest"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
)

var (
	mcf  = hdlc.Append(nil, true, 0x8C)
	csi  = hdlc.Append(nil, false, 0x40, []byte("  +49 30 555 0100   ")...)
	ppr  = hdlc.Append(nil, true, 0xBC, dsptest.Data(32, 1)...)
	page = dsptest.Data(1500, 1)
)

func quiet(d time.Duration) []int16 { return make([]int16, dsp.Samples(d)) }

func v21(frames ...[]byte) []int16 {
	return dsptest.Record(dsp.Modulate(dsp.V21, hdlc.AppendBlock(nil, frames, 37), dsp.Options{}))
}

func fast(m dsp.Mode, data []byte) []int16 {
	return dsptest.Record(dsp.Modulate(m, data, dsp.Options{}))
}

// remote plays samples to a Line, one block at a time.
type remote struct {
	*audio.Line
	samples []int16 // followed by silence
	lost    []int   // numbers of the blocks that do not arrive
	sent    []int16 // by the Line
}

func newRemote(parts ...[]int16) *remote {
	return &remote{Line: audio.New(audio.Config{NoTone: true}), samples: slices.Concat(parts...)}
}

func (r *remote) tick() {
	block := make([]int16, audio.Block)
	r.samples = r.samples[copy(block, r.samples):]
	if slices.Contains(r.lost, len(r.sent)/audio.Block) {
		r.Lost(len(block))
	} else {
		r.Receive(block)
	}
	r.Transmit(block)
	r.sent = append(r.sent, block...)
}

func (r *remote) run(d time.Duration) {
	for until := r.Now() + d; r.Now() < until; {
		r.tick()
	}
}

// during pumps while f runs.
func (r *remote) during(f func()) {
	ctx, done := context.WithCancel(context.Background())
	go func() {
		defer done()
		f()
	}()
	for r.Wait(ctx) == nil && r.Waiting() {
		r.tick()
	}
	<-ctx.Done()
}

func (r *remote) hear(t *testing.T, l line.Listen) (h line.Heard) {
	r.during(func() {
		var err error
		if h, err = r.Hear(t.Context(), l); err != nil {
			t.Error(err)
		}
	})
	return h
}

func (r *remote) say(t *testing.T, frames ...[]byte) {
	r.during(func() {
		if err := r.Say(t.Context(), line.Signal{Frames: frames}); err != nil {
			t.Error(err)
		}
	})
}

func pageAt(rate line.Rate) line.Listen {
	return line.Listen{Rate: rate, Want: line.Page, Timeout: 6 * time.Second, Carrier: true}
}

func expect(t *testing.T, h line.Heard, kind line.HeardKind, data []byte) {
	t.Helper()
	if h.Kind != kind || !bytes.HasPrefix(h.Data, data) || h.Good != (kind == line.Frame) {
		t.Fatalf("heard kind %d, good %v, %d bytes; want kind %d, %d bytes", h.Kind, h.Good, len(h.Data), kind, len(data))
	}
}

// sounds returns the start and the length of each sound in samples, to 5 ms.
func sounds(samples []int16) (times []int) {
	on := false
	for i, part := range slices.Collect(slices.Chunk(samples, 40)) {
		if loud := dsptest.Level(part) > dsp.MinLevel; loud && !on {
			times, on = append(times, 5*i), true
		} else if !loud && on {
			times, on = append(times, 5*i-times[len(times)-1]), false
		}
	}
	return times
}

func TestCallerSendsCNGUntilItHearsCED(t *testing.T) {
	r := newRemote(quiet(5*time.Second), dsptest.Record(dsp.CED.Play(3*time.Second)))
	r.Line = audio.New(audio.Config{Calling: true})
	r.run(12 * time.Second)
	if got := sounds(r.sent); !slices.Equal(got, []int{0, 500, 3500, 500}) || !dsp.NewToneDetector(dsp.CNG).Detect(r.sent) {
		t.Errorf("sounds in ms: %v", got)
	}
	if got := r.Detected(); got != (audio.Detected{CED: true}) {
		t.Errorf("detected %+v", got)
	}
}

func TestCalledStationSendsCEDFirst(t *testing.T) {
	r := &remote{Line: audio.New(audio.Config{})}
	r.say(t, mcf)
	if got := sounds(r.sent); !slices.Equal(got[:3], []int{200, 2800, 3075}) || !dsp.NewToneDetector(dsp.CED).Detect(r.sent) {
		t.Errorf("sounds in ms: %v", got)
	}
}

func TestSayWaitsForTheRemoteCarrier(t *testing.T) {
	command := slices.Concat(v21(mcf), v21()[:3000]) // with a long postamble
	r := newRemote(command)
	expect(t, r.hear(t, line.Listen{Timeout: time.Second}), line.Frame, mcf)
	r.say(t, csi)
	if pause := sounds(r.sent)[0] - len(command)/8; pause < 55 || pause > 95 {
		t.Errorf("the response begins %d ms after the command", pause)
	}
}

func TestEchoIsIgnored(t *testing.T) {
	r := newRemote(quiet(700*time.Millisecond), dsptest.Amplify(v21(csi, mcf), -24), quiet(100*time.Millisecond))
	r.say(t, csi, mcf)
	expect(t, r.hear(t, pageAt(line.V29x9600)), line.Nothing, nil)
	if r.Detected().V21 {
		t.Error("the echo counts as a remote station")
	}
}

func TestLateHear(t *testing.T) {
	for _, late := range []time.Duration{0, 300 * time.Millisecond, 1900 * time.Millisecond} {
		pause := quiet(75 * time.Millisecond)
		r := newRemote(quiet(3*time.Second), v21(mcf), pause, fast(dsp.V29x9600, page[:200]), pause, v21(mcf))
		expect(t, r.hear(t, line.Listen{Timeout: 4 * time.Second}), line.Frame, mcf)
		r.run(late)
		expect(t, r.hear(t, pageAt(line.V29x9600)), line.Image, page[:200])
		expect(t, r.hear(t, line.Listen{Timeout: time.Second}), line.Frame, mcf)
	}
}

func TestCommandWithoutAPauseEndsTheImage(t *testing.T) {
	for rate := line.V27ter2400; rate <= line.V17x14400; rate++ {
		r := newRemote(fast(dsp.Mode(rate), page), v21(mcf))
		expect(t, r.hear(t, pageAt(rate)), line.Image, page)
		expect(t, r.hear(t, line.Listen{Timeout: time.Second}), line.Frame, mcf)
	}
}

func TestOtherSignalsInPlaceOfAnImage(t *testing.T) {
	for name, c := range map[string]struct {
		samples []int16
		want    line.HeardKind
		end     time.Duration // at the latest
	}{
		"silence":          {nil, line.Nothing, 6 * time.Second},
		"command":          {v21(mcf), line.Frame, 1200 * time.Millisecond},
		"flags alone":      {v21(), line.Noise, 1200 * time.Millisecond},
		"another modem":    {fast(dsp.V29x9600, page), line.Noise, 1700 * time.Millisecond},
		"missed training":  {fast(dsp.V17x14400, make([]byte, 20000))[12000:], line.Noise, 6 * time.Second},
		"endless flags":    {slices.Repeat(v21()[:640], 300), line.Noise, 16 * time.Second},
		"late, but begun":  {slices.Concat(quiet(5950*time.Millisecond), fast(dsp.V17x14400, page)), line.Image, 9 * time.Second},
		"endless training": {slices.Repeat(fast(dsp.V17x14400, nil)[400:440], 4000), line.Noise, 8 * time.Second},
	} {
		r := newRemote(c.samples)
		if h := r.hear(t, pageAt(line.V17x14400)); h.Kind != c.want || r.Now() > c.end {
			t.Errorf("%s: kind %d after %v", name, h.Kind, r.Now())
		}
	}
}

func TestEndlessImageIsCutOff(t *testing.T) {
	r := newRemote(fast(dsp.V17x14400, make([]byte, line.MaxTrainings+2000)))
	h := r.hear(t, line.Listen{Rate: line.V17x14400, Want: line.Training, Timeout: time.Second})
	if h.Kind != line.Noise || len(h.Data) != line.MaxTrainings {
		t.Errorf("kind %d, %d bytes", h.Kind, len(h.Data))
	}
}

// TestFramesSurviveALostPacket loses each packet of a command in turn, at several alignments.
func TestFramesSurviveALostPacket(t *testing.T) {
	for _, offset := range []int{0, 5, 11, 19} {
		command := dsptest.Pad(v21(csi, ppr), offset, 0)
		for lost := 40; lost <= len(command)/audio.Block; lost++ {
			r := newRemote(command)
			r.lost = []int{lost}
			r.run(dsp.Duration(len(command) + 4*audio.Block))
			for _, want := range [][]byte{csi, ppr} {
				if h := r.hear(t, line.Listen{}); !h.Good || !bytes.Equal(h.Data, want) {
					t.Errorf("offset %d, packet %d lost: heard %+v", offset, lost, h)
				}
			}
		}
	}
}

func TestFrameWithTwoLostPacketsIsBad(t *testing.T) {
	r := newRemote(v21(ppr))
	r.lost = []int{60, 80}
	if h := r.hear(t, line.Listen{Timeout: time.Second}); h.Kind != line.Frame || h.Good {
		t.Errorf("heard %+v", h)
	}
}

// TestInterruptedImage checks that the part of a page received is returned however the call ends.
func TestInterruptedImage(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(r *remote, cancel func())
		want error
	}{
		"hang-up": {func(r *remote, _ func()) { r.HangUp() }, line.ErrHungUp},
		"cancel":  {func(_ *remote, cancel func()) { cancel() }, context.Canceled},
		"no more audio": {func(r *remote, _ func()) { // the pump only transmits
			for range 11 * 50 {
				r.Transmit(make([]int16, audio.Block))
			}
		}, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRemote(fast(dsp.V29x9600, page))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go func() {
				r.Wait(ctx)
				r.run(time.Second)
				c.end(r, cancel)
			}()
			if h, err := r.Hear(ctx, pageAt(line.V29x9600)); !errors.Is(err, c.want) || !bytes.HasPrefix(h.Data, page[:800]) {
				t.Errorf("%s: %d bytes, %v", name, len(h.Data), err)
			}
		})
	}
}

func TestFramesOutliveTheCall(t *testing.T) {
	r := newRemote(v21(mcf))
	r.run(2 * time.Second)
	r.HangUp()
	expect(t, r.hear(t, line.Listen{Timeout: time.Second}), line.Frame, mcf)
	if _, err := r.Hear(t.Context(), line.Listen{Timeout: time.Second}); !errors.Is(err, line.ErrHungUp) {
		t.Errorf("Hear: %v", err)
	}
	if err := r.Say(t.Context(), line.Signal{Frames: [][]byte{mcf}}); !errors.Is(err, line.ErrHungUp) {
		t.Errorf("Say: %v", err)
	}
}

func TestCancelCutsTheSignal(t *testing.T) {
	r := newRemote(quiet(2*time.Second), v21(mcf))
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		r.Wait(ctx)
		r.run(300 * time.Millisecond)
		cancel()
	}()
	if err := r.Say(ctx, line.Signal{Frames: [][]byte{csi}}); !errors.Is(err, context.Canceled) {
		t.Errorf("Say: %v", err)
	}
	expect(t, r.hear(t, line.Listen{Timeout: 3 * time.Second}), line.Frame, mcf)
	if got := sounds(r.sent); len(got) != 2 || got[0]+got[1] != 300 {
		t.Errorf("sounds in ms: %v", got)
	}
}

func TestV34IsRefused(t *testing.T) {
	l := audio.New(audio.Config{})
	_, err := l.Hear(t.Context(), pageAt(line.V34x33600))
	if err == nil || l.Say(t.Context(), line.Signal{Kind: line.Page, Rate: line.V34x16800}) == nil {
		t.Error("no error")
	}
}
