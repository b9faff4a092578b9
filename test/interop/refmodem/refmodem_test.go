package refmodem

import (
	"bytes"
	"fmt"
	"testing"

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

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestAgainstLibspandsp(t *testing.T) {
	ground.Peer(t)
	p, err := Build(t.Context(), t.TempDir())
	must(t, err)
	machine, err := lab.BuildSpanFax(t.TempDir())
	must(t, err)
	t.Run("short training at every level", func(t *testing.T) {
		for gain := 3.0; gain > -20; gain -= 1.5 {
			checkTheyReceive(t, p, line.V17x14400, dsptest.Data(100, 1), gain)
		}
	})
	for rate := line.V27ter2400; rate <= line.V17x14400; rate++ {
		t.Run(fmt.Sprint("modem ", rate), func(t *testing.T) { testModem(t, p, rate) })
		for _, ecm := range []bool{false, true} {
			t.Run(fmt.Sprint("send ", rate, " ECM ", ecm), func(t *testing.T) { testCall(t, machine, rate, true, ecm) })
			if rate == line.V27ter4800 || rate == line.V29x9600 || rate == line.V17x14400 {
				t.Run(fmt.Sprint("receive ", rate, " ECM ", ecm), func(t *testing.T) { testCall(t, machine, rate, false, ecm) })
			}
		}
	}
}

func telephoneLine(samples []int16) []int16 {
	return dsptest.Compand(dsptest.Amplify(samples, -8), g711.MuLaw)
}

// testModem exchanges raw data in both directions, with every kind of training.
func testModem(t *testing.T, p Program, rate line.Rate) {
	sent := dsptest.Data(20000, 1) // long enough to trigger the guard in the scrambler of V.27ter
	var r dsp.Receiver
	for _, o := range []dsp.Options{{}, {Short: true}, {Short: true, EchoProtection: true}} {
		theirs, err := p.Modulate(t.Context(), rate, sent, o)
		must(t, err)
		r.Listen(dsp.Mode(rate))
		if n := dsptest.BitErrors(r.Receive(nil, telephoneLine(dsptest.Pad(theirs, 777, 1000))), sent); n > 0 {
			t.Errorf("%+v: we receive with %d bit errors", o, n)
		}
	}
	checkTheyReceive(t, p, rate, sent, -8)
}

// checkTheyReceive sends a long and a short training as package audio does, with a gain in dB.
func checkTheyReceive(t *testing.T, p Program, rate line.Rate, sent []byte, gain float64) {
	var ours [][]int16
	for _, short := range []bool{false, true} {
		o := dsp.Options{Short: short, EchoProtection: family(rate) != "29"}
		s := dsptest.Pad(dsptest.Record(dsp.Modulate(dsp.Mode(rate), sent, o)), 777, 1000)
		ours = append(ours, dsptest.Compand(dsptest.Amplify(s, gain), g711.ALaw))
	}
	got, err := p.Demodulate(t.Context(), rate, ours...)
	must(t, err)
	for i, g := range got {
		if !bytes.HasPrefix(g.Data, sent) {
			t.Errorf("signal %d, %v dB: libspandsp receives with %d bit errors", i, gain, dsptest.BitErrors(g.Data, sent))
		}
	}
}

// testCall connects the fax machine of libspandsp to an audio.Line in simulated time.
func testCall(t *testing.T, program string, rate line.Rate, sending, ecm bool) {
	doc := lab.Scribbles(120, 120)
	theirs, ours, opt := lab.SpanCall{Program: program, Dir: t.TempDir(), Audio: true, ECM: ecm}, doc, modem.Options{MaxRate: rate}
	if !sending {
		theirs.Send, theirs.BitRate, ours, opt = doc, rate.BitsPerSecond(), nil, modem.Options{}
	}
	peer, err := lab.StartSpanFax(theirs)
	must(t, err)
	l := audio.New(audio.Config{Calling: sending})
	done := lab.Connected{Line: l, Release: l.HangUp}.Fax(t.Context(), ours, opt)
	out := make([]int16, audio.Block)
	// The loop outlasts l by a second, so that its last signal is received.
	for left := 50; left > 0 && l.Wait(t.Context()) == nil; {
		if !l.Waiting() {
			left--
		}
		l.Transmit(out)
		in, up := peer.Tick([][]byte{g711.ALaw.Encode(nil, telephoneLine(out))})
		if !up {
			break
		}
		l.Wait(t.Context()) // the loop's condition reports an error
		l.Receive(telephoneLine(g711.ALaw.Decode(nil, in[0])))
	}
	l.HangUp()
	got, err := peer.Finish()
	o := <-done
	if !sending {
		got = o.Received
	}
	if err != nil || o.Status != status.OK || o.Rate.BitsPerSecond() != rate.BitsPerSecond() || o.ECM != ecm || !got.Equal(doc) {
		t.Fatalf("%v at %v, ECM %v; pages equal: %v; the other end: %v\n%s", o.Status, o.Rate, o.ECM, got.Equal(doc), err, o.Transcript)
	}
	if got, want := l.Detected(), (audio.Detected{CNG: !sending, CED: sending, V21: true}); got != want {
		t.Errorf("detected %+v, want %+v", got, want)
	}
}
