package audio_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp"
	"github.com/faxmesh/faxmesh/modem/dsp/dsptest"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

// circuit describes a simulated connection, which is the same in both directions.
type circuit struct {
	delay    time.Duration // one way
	echo     float64       // dB; 0: none
	noise    float64       // dBm0; 0: none
	loss     float64       // share of the packets
	suppress bool          // silent packets are not sent
	seed     uint64
}

// run pumps audio between two lines in simulated time until one hangs up.
func (c circuit) run(ctx context.Context, lines [2]*audio.Line) {
	random := rand.New(rand.NewPCG(c.seed, 0))
	delay := dsp.Samples(c.delay)
	var sent [2][]int16 // the last round trip
	for i := range sent {
		sent[i] = make([]int16, 2*delay)
	}
	for lines[0].Wait(ctx) == nil && lines[1].Wait(ctx) == nil && (lines[0].Waiting() || lines[1].Waiting()) {
		for i, l := range lines {
			out := make([]int16, audio.Block)
			l.Transmit(out)
			sent[i] = append(sent[i], out...)
		}
		for i, l := range lines {
			in := slices.Clone(sent[1-i][delay:][:audio.Block])
			silent := !slices.ContainsFunc(in, func(s int16) bool { return s != 0 })
			if c.echo != 0 {
				for k, s := range dsptest.Amplify(sent[i][:audio.Block], c.echo) {
					in[k] += s
				}
			}
			if c.noise != 0 {
				in = dsptest.Noise(in, c.noise, random.Uint64())
			}
			if l.Wait(ctx); random.Float64() < c.loss || silent && c.suppress {
				l.Lost(len(in))
			} else {
				l.Receive(dsptest.Compand(in, g711.ALaw))
			}
		}
		sent[0], sent[1] = sent[0][audio.Block:], sent[1][audio.Block:]
	}
}

// fax sends a document over c and returns the reports and the number of pages that arrived intact.
func (c circuit) fax(t *testing.T, o modem.Options) (sender, receiver modem.Report, intact int) {
	lines := [2]*audio.Line{audio.New(audio.Config{Calling: true}), audio.New(audio.Config{})}
	pages := lab.Scribbles(120, 120)
	store := func(_ context.Context, p modem.ReceivedPage) error {
		if intact < len(pages) && p.Image.Equal(pages[intact].Image) {
			intact++
		}
		return nil
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		sender = modem.New(lab.Connected{Line: lines[0], Release: lines[0].HangUp}, o).Send(t.Context(), modem.Outgoing{Pages: pages})
	})
	wg.Go(func() {
		receiver = modem.New(lab.Connected{Line: lines[1], Release: lines[1].HangUp}, o).Receive(t.Context(), modem.Incoming{Store: store})
	})
	c.run(t.Context(), lines)
	wg.Wait()
	return sender, receiver, intact
}

func (c circuit) mustFax(t *testing.T, o modem.Options) modem.Report {
	t.Helper()
	sender, receiver, intact := c.fax(t, o)
	if sender.Status != status.OK || receiver.Status != status.OK || intact != 2 {
		t.Fatalf("%d pages intact\nsender: %v\n%s\nreceiver: %v\n%s", intact, sender.Status, sender.Transcript, receiver.Status, receiver.Transcript)
	}
	return sender
}

func TestEveryRate(t *testing.T) {
	for rate := line.V27ter2400; rate <= line.V17x14400; rate++ {
		for _, noECM := range []bool{false, true} {
			t.Run(fmt.Sprint(rate, " no ECM ", noECM), func(t *testing.T) {
				r := circuit{delay: 43 * time.Millisecond}.mustFax(t, modem.Options{MaxRate: rate, NoECM: noECM})
				if r.Rate.BitsPerSecond() != rate.BitsPerSecond() || r.ECM == noECM || (r.Coding == "JBIG") == noECM {
					t.Errorf("sent at %v in %s, ECM %v", r.Rate, r.Coding, r.ECM)
				}
			})
		}
	}
}

// TestCircuits expects that these impairments cost neither speed nor, without ECM, a pixel.
func TestCircuits(t *testing.T) {
	for name, c := range map[string]circuit{
		"no delay":            {},
		"near echo":           {delay: 11 * time.Millisecond, echo: -10},
		"far echo":            {delay: 120 * time.Millisecond, echo: -20},
		"satellite echo":      {delay: 350 * time.Millisecond, echo: -15},
		"noise":               {delay: 40 * time.Millisecond, noise: -41},
		"silence suppression": {delay: 40 * time.Millisecond, suppress: true},
	} {
		t.Run(name, func(t *testing.T) {
			if r := c.mustFax(t, modem.Options{NoECM: true}); r.Rate != line.V17x14400 || r.Unexpected > 0 {
				t.Errorf("sent at %v:\n%s", r.Rate, r.Transcript)
			}
		})
	}
}

func TestFallbackOnANoisyLine(t *testing.T) {
	if r := (circuit{noise: dsp.SendLevel - 16}).mustFax(t, modem.Options{}); r.Rate == line.V17x14400 {
		t.Errorf("sent at %v", r.Rate)
	}
}

// TestPacketLoss checks that a page counts as sent only if it arrived, and that ECM gets most
// faxes through 1 % of loss.
func TestPacketLoss(t *testing.T) {
	ground.Long(t)
	const calls = 10
	for _, loss := range []float64{0.01, 0.03, 0.05} {
		delivered := 0
		for seed := range uint64(calls) {
			sender, receiver, intact := circuit{delay: 40 * time.Millisecond, loss: loss, seed: seed}.fax(t, modem.Options{})
			if sender.Pages > intact || sender.Status == status.OK && intact != 2 {
				t.Errorf("loss %v, seed %d: %d pages intact\n%s\n%s", loss, seed, intact, sender.Transcript, receiver.Transcript)
			}
			if sender.Status == status.OK {
				delivered++
			}
		}
		t.Logf("loss %v: %d of %d delivered", loss, delivered, calls)
		if loss == 0.01 && delivered < calls*8/10 {
			t.Error("too few")
		}
	}
}
