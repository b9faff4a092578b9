package media

import (
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/audio"
	"github.com/faxmesh/faxmesh/modem/dsp/g711"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var lossSeeds = flag.Uint64("loss.seeds", 0, "pages in TestBurstsOfLoss; 0: a few")

// TestBurstsOfLoss drops the packets of 20 ms to 2 s, anywhere in the first of two pages that
// libspandsp sends without ECM. A page that lacks a line of text must be unconfirmed and marked
// at the place, and a page that is missed entirely must be reported.
func TestBurstsOfLoss(t *testing.T) {
	program := buildSpanFax(t)
	for name, inAudio := range map[string]bool{"T.38": false, "G.711": true} {
		t.Run(name, func(t *testing.T) {
			counts := map[string]int{}
			for seed := range cmp.Or(*lossSeeds, ground.Size[uint64](2, 4)) {
				random := rand.New(rand.NewPCG(seed, 0))
				sent := newTextPage(random, []t4.Resolution{t4.Fine, t4.Standard}[seed%2])
				call := lab.SpanCall{Program: program, Dir: t.TempDir(), Audio: inAudio, BitRate: []int{14400, 14400, 9600, 4800}[seed/2%4]}
				call.Send = lab.Document{sent.Page, {Image: t4.NewBitmap(sent.Image.Width, lastPageRows), Resolution: sent.Resolution}}
				clean := receiveWithLoss(t, call, span{})
				if clean.Status != status.OK || !clean.Received.Equal(call.Send) || len(clean.Filed[0].Missing) > 0 {
					t.Fatalf("seed %d, without loss: %v\n%s", seed, clean.Status, clean.Transcript)
				}
				page := pageAfter("> CFR", clean.Transcript)
				for range ground.Size(6, 10) {
					ticks := int(math.Round(math.Pow(100, random.Float64())))
					from := page.from - ticks + 1 + random.IntN(page.to-page.from+ticks-1)
					o := receiveWithLoss(t, call, span{from, from + ticks})
					result, err := sent.check(o)
					if counts[result]++; err != nil {
						t.Errorf("seed %d, %d ticks lost from %d in page %v: %v\n%s", seed, ticks, from, page, err, o.Transcript)
					}
				}
			}
			t.Log(counts)
			if counts[lacksLine] == 0 {
				t.Error("no burst took a line of text")
			}
		})
	}
}

// The command after a page of which nothing arrived looks like a repetition of the previous one.
// It must not get the previous confirmation.
func TestWholePageLost(t *testing.T) {
	program := buildSpanFax(t)
	for _, inAudio := range []bool{false, true} {
		call := lab.SpanCall{Program: program, Dir: t.TempDir(), Audio: inAudio, Send: lab.Scribbles(5, 50, 5)}
		second := pageAfter("> MCF", receiveWithLoss(t, call, span{}).Transcript)
		o := receiveWithLoss(t, call, second)
		if !strings.Contains(o.Transcript, "no page arrived") || len(o.Filed) > 1 && !o.Filed[1].AfterGap {
			t.Errorf("audio %v: the lost page was not noticed\n%s", inAudio, o.Transcript)
		}
	}
}

// An outage of more than a second is lost audio, although its timestamps look like a leap.
func TestPlayoutOutage(t *testing.T) {
	for seq, want := range map[uint16]int{1: 0, 100: maxGap} {
		var p playout
		var out lostSamples
		p.add(chunk{samples: make([]int16, audio.Block)}, &out)
		p.add(chunk{seq: seq, timestamp: 100 * audio.Block, arrival: time.Duration(seq) * t38.Tick, samples: make([]int16, audio.Block)}, &out)
		p.flush(&out)
		if int(out) != want {
			t.Errorf("sequence number %d: %d samples lost, want %d", seq, out, want)
		}
	}
}

type lostSamples int

func (*lostSamples) InImage() bool   { return false }
func (*lostSamples) Receive([]int16) {}
func (l *lostSamples) Lost(n int)    { *l += lostSamples(n) }

func buildSpanFax(t *testing.T) string {
	ground.Peer(t)
	program, err := lab.BuildSpanFax(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return program
}

const (
	lastPageRows = 7 // tells the second page from any part of the first
	lacksLine    = "lacks a line: unconfirmed and marked"
)

// span is a range of ticks or rows.
type span struct{ from, to int }

// pageAfter returns the ticks of the page that follows a response in a receiver's transcript,
// with its training.
func pageAfter(response, transcript string) span {
	transcript = transcript[strings.LastIndex(transcript[:strings.Index(transcript, response)], "\n"):]
	tickOf := func(event string) int {
		before, _, _ := strings.Cut(transcript, event)
		seconds, _ := strconv.ParseFloat(strings.TrimSpace(before[strings.LastIndex(before, "\n")+1:]), 64)
		return int(seconds / t38.Tick.Seconds())
	}
	const responseTime = int(time.Second / t38.Tick)
	return span{tickOf(response) + responseTime, tickOf("< page of")}
}

// textPage is a page with lines like text, from one character to the full width.
type textPage struct {
	modem.Page
	lines []span
}

func newTextPage(random *rand.Rand, r t4.Resolution) textPage {
	const width = 1728
	pitch, height := r.Y/6, r.Y/12
	p := textPage{Page: modem.Page{Image: t4.NewBitmap(width, (4+random.IntN(30))*pitch), Resolution: r}}
	for top := random.IntN(pitch - height); top < p.Image.Height; top += pitch * (1 + random.IntN(2)) {
		p.lines = append(p.lines, span{top, top + height})
		left, letters := 10+random.IntN(40), 1<<random.IntN(7)
		for y := top; y < top+height; y++ {
			copy(p.Image.Row(y), p.Image.Row(max(y-1, top)))
			for x := range letters {
				if y == top || random.IntN(4) == 0 {
					p.Image.Row(y)[left+2*x] = 0xF0 >> random.IntN(5)
				}
			}
			p.Image.Row(y)[len(p.lines)] = 0x3C // makes the line unique
		}
	}
	return p
}

// check classifies what became of p in a call, and returns an error if a loss went unreported.
func (p textPage) check(o lab.Outcome) (result string, err error) {
	if len(o.Filed) == 0 || o.Filed[0].Image.Height == lastPageRows && o.Filed[0].Fault == 0 && o.Filed[0].BadRows == 0 || o.Filed[0].AfterGap {
		if o.Status == status.OK && !o.Filed[0].AfterGap {
			err = errors.New("the page is missing from a successful call")
		}
		return "missed: reported", err
	}
	got := o.Filed[0]
	// A line is lacking if fewer than half of its rows arrived.
	above := 0 // the row of got below the last line found
	for _, l := range p.lines {
		var found []int
		for y := above; y < got.Image.Height; y++ {
			for row := l.from; row < l.to; row++ {
				if bytes.Equal(got.Image.Row(y), p.Image.Row(row)) {
					found = append(found, y)
					break
				}
			}
		}
		if 2*len(found) >= l.to-l.from {
			above = found[0]
			continue
		}
		marked := slices.ContainsFunc(got.Missing, func(y int) bool { return y >= above && y <= l.to+p.Resolution.Y/6 })
		switch {
		case len(found) > 0 && got.Fault == 0 && got.BadRows > 0:
			result = "part of a line damaged: confirmed with a warning"
		case len(found) > 0 && got.Fault != 0:
		case got.Fault == 0 || !marked:
			return "lacks a line: not reported", fmt.Errorf("rows %v are lacking; fault %d, marks at %v", l, got.Fault, got.Missing)
		default:
			return lacksLine, nil
		}
	}
	switch {
	case got.Fault != 0:
		return "has every line: unconfirmed", nil
	case got.Image.Equal(p.Image):
		return "intact", nil
	case got.BadRows == 0 && len(got.Missing) == 0:
		return "damaged: not reported", errors.New("the page differs, but has no bad row")
	}
	return cmp.Or(result, "a few rows damaged: confirmed with a warning"), nil
}

// receiveWithLoss receives the pages of c in simulated time, without the packets that are sent in
// the ticks of burst.
func receiveWithLoss(t *testing.T, c lab.SpanCall, burst span) lab.Outcome {
	peer, err := lab.StartSpanFax(c)
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Finish() // a rejected page fails the call at the peer
	image, sound := t38.New(t38.Config{}), audio.New(audio.Config{})
	end := lab.Connected{Line: image, Release: image.HangUp}
	if c.Audio {
		end = lab.Connected{Line: sound, Release: sound.HangUp}
	}
	done := end.Fax(t.Context(), nil, modem.Options{})
	var played playout
	for tick := 0; tick < int(5*time.Minute/t38.Tick); tick++ {
		var out [][]byte
		if c.Audio {
			if sound.Wait(t.Context()); !sound.Waiting() {
				break
			}
			samples := make([]int16, audio.Block)
			played.tick(sound.Now(), sound)
			sound.Transmit(samples)
			out = append(out, g711.ALaw.Encode(nil, samples))
		} else if image.Wait() {
			image.Tick(func(b []byte) { out = append(out, bytes.Clone(b)) })
		} else {
			break
		}
		in, _ := peer.Tick(out)
		for _, b := range in {
			switch {
			case tick >= burst.from && tick < burst.to:
			case c.Audio:
				played.add(chunk{timestamp: uint32(tick * audio.Block), seq: uint16(tick), arrival: sound.Now(), samples: g711.ALaw.Decode(nil, b)}, sound)
			default:
				image.Receive(b)
			}
		}
	}
	end.Release()
	return <-done
}
