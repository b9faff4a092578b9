package sip

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t38"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

var (
	callCount  = flag.Int("calls.n", 30, "cases without loss in TestCalls; the other rows have a fifth")
	callReport = flag.String("calls.report", "", "also run TestCalls with libspandsp in our place, and write the results to this file instead of judging them")
)

// callCase describes a simulated call. Times are in ticks.
type callCase struct {
	Seed         uint64
	Sending, ECM bool
	Far          conduct
	// The delays of a re-INVITE and of its response, beyond the latency.
	OfferDelay, AnswerDelay int
	Out, In                 path
}

// newCallCase returns a case with latency, but no other fault of the network.
func newCallCase(seed uint64, random *rand.Rand) callCase {
	c := callCase{Seed: seed, Sending: seed&1 == 0, ECM: seed&2 == 0}
	c.Far = conduct{Kind: []equipment{viaGateway, viaGateway, terminal, viaGateway, audioOnly}[seed%5], Asks: random.IntN(8*second + 1)}
	switch random.IntN(3) { // otherwise both ends ask
	case 0:
		c.Far.Starts, c.Far.Asks = c.Far.Asks, -1
	case 1:
		c.Far.Refuses = true
	}
	delay := random.IntN(2*second + 1)
	c.OfferDelay = random.IntN(delay + 1)
	c.AnswerDelay = delay - c.OfferDelay
	c.Out.Latency = random.IntN(8)
	c.In.Latency = c.Out.Latency
	return c
}

// callRows are the rows of the benchmark "calls".
var callRows = []struct {
	name           string
	divisor, tries int
	rows           int // of the standard page
	vary           func(*callCase, *rand.Rand)
}{
	{"lossless", 1, 1, 600, func(c *callCase, random *rand.Rand) {
		for _, p := range []*path{&c.Out, &c.In} {
			p.StallAt, p.Stall = random.IntN(25*second), random.IntN(2)*random.IntN(3*second/2+1)
			p.Reorder = 0.03 * float64(random.IntN(2))
		}
		c.Far.NoCED = c.Sending && random.IntN(4) == 0
	}},
	{"t38-loss", 5, 1, 2292, func(c *callCase, _ *rand.Rand) {
		c.Out.Loss, c.In.Loss, c.Far.Refuses = 0.05, 0.05, false
		if c.Far.Kind == audioOnly {
			c.Far.Kind = terminal
		}
	}},
	{"g711-loss", 5, 2, 2292, func(c *callCase, _ *rand.Rand) {
		c.Out.Loss, c.In.Loss, c.Far.Kind, c.ECM = 0.01, 0.01, audioOnly, true
	}},
	{"time", 5, 1, 2292, func(*callCase, *rand.Rand) {}},
}

// callResult is the result of the last try of a case.
type callResult struct {
	Seconds float64 // from the answer until the near end has hung up
	Failure string  // empty if both ends report success and the pixels are identical
	Burst   int     // the most consecutive packets lost
	Log     string
}

// TestCalls faxes a page between a Trunk and libspandsp in virtual time, while the call switches to
// T.38 on an imperfect network. With -calls.report it does the work of the benchmark "calls".
func TestCalls(t *testing.T) {
	rig := newCallRig(t)
	standard, err := lab.StandardPages(t.Context(), t.TempDir(), 1)
	if err != nil {
		t.Fatal(err)
	}
	type record struct {
		Row, Case    string
		Ours, Theirs callResult
	}
	var records []record
	for stream, row := range callRows {
		top := t4.NewBitmap(standard[0].Image.Width, row.rows)
		for y := range row.rows {
			copy(top.Row(y), standard[0].Image.Row(y))
		}
		rig.doc = lab.Document{{Image: top, Resolution: t4.Fine}}
		unlucky := 0
		for seed := range uint64(*callCount / row.divisor) {
			t.Run(fmt.Sprint(row.name, "/", seed), func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, uint64(stream)))
				c := newCallCase(seed, random)
				row.vary(&c, random)
				var known station.Known
				r := record{Row: row.name, Case: fmt.Sprintf("%+v", c)}
				r.Ours = c.try(row.tries, func(c callCase) callResult { return rig.withTrunk(t, c, &known) })
				if *callReport != "" {
					r.Theirs = c.try(row.tries, func(c callCase) callResult { return rig.withLibspandsp(t, c) })
					records = append(records, r)
				} else if r.Ours.Failure != "" {
					t.Logf("%s: %s\n%s", r.Case, r.Ours.Failure, r.Ours.Log)
					if unlucky++; c.In.Loss == 0 || unlucky > 1 { // random loss defeats a few calls in a hundred
						t.Fail()
					}
				}
			})
		}
	}
	if *callReport != "" {
		data, err := json.Marshal(records)
		if err := cmp.Or(err, os.WriteFile(*callReport, data, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// The trunk's re-INVITE costs no second DIS, and a very slow answer to it still leads to T.38.
func TestOwnSwitch(t *testing.T) {
	rig := newCallRig(t)
	for _, test := range []struct {
		sending, noCED bool
		delay, dis     int
	}{
		{true, false, 0, 1}, {true, false, 15, 1}, {true, false, 2 * second, 1}, {true, false, 7 * second, 2},
		{true, true, 0, 1}, {true, true, second, 1}, {true, true, 3 * second, 2},
		{false, false, 0, 1}, {false, false, 3 * second, 1}, {false, false, 9 * second, 1},
	} {
		c := callCase{Sending: test.sending, OfferDelay: test.delay, Far: conduct{Kind: viaGateway, Asks: -1, NoCED: test.noCED}}
		r := rig.withTrunk(t, c, new(station.Known))
		if r.Failure != "" || strings.Count(r.Log, "> DIS") != test.dis || !strings.Contains(r.Log, "media: T.38") {
			t.Errorf("%+v: %s\n%s", test, r.Failure, r.Log)
		}
	}
}

// A long stall damages no page without ECM, whether it begins in the training or in the rows.
func TestStalledPage(t *testing.T) {
	rig := newCallRig(t)
	rig.doc = lab.Scribbles(400)
	for kind, page := range map[equipment]int{audioOnly: 570, viaGateway: 490} {
		for at, stall := range map[int]int{page - 5: 3 * second, page + 3: 3 * second, page + 10: 3 * second, page + second: 7 * second} {
			c := callCase{Far: conduct{Kind: kind, Asks: -1}, In: path{StallAt: at, Stall: stall, Reorder: 0.1}}
			if r := rig.withTrunk(t, c, new(station.Known)); r.Failure != "" {
				t.Errorf("%+v: %s\n%s", c, r.Failure, r.Log)
			}
		}
	}
}

// A gateway that a stall has put behind by about a preamble still passes on the page and its command.
func TestGatewayBehind(t *testing.T) {
	rig := newCallRig(t)
	rig.doc = lab.Scribbles(400)
	for stall := 54; stall <= 66; stall += 3 {
		c := callCase{Sending: true, Far: conduct{Kind: viaGateway, Asks: -1}, Out: path{StallAt: 12*second + stall, Stall: stall}}
		if r := rig.withTrunk(t, c, new(station.Known)); r.Failure != "" {
			t.Errorf("%+v: %s\n%s", c, r.Failure, r.Log)
		}
	}
}

// try repeats a call until it succeeds. Each try loses other packets.
func (c callCase) try(tries int, call func(callCase) callResult) (r callResult) {
	for range tries {
		if r = call(c); r.Failure == "" {
			break
		}
		c.Seed += 1 << 32
	}
	return r
}

// run connects two ends until both have hung up.
func (c callCase) run(t *testing.T, near, far func(int, traffic) traffic) callResult {
	links := [2]*link{newLink(c.Out, c.Seed, 100), newLink(c.In, c.Seed, 101)}
	signals := [2]map[int][]sipSignal{{}, {}}
	var ended, lastSignal [2]int
	var in traffic
	for now := 0; ended[0] == 0 || ended[1] == 0; now++ {
		if now > 3600*second {
			t.Fatalf("%+v: the call does not end", c)
		}
		for i, step := range []func(int, traffic) traffic{near, far} {
			out := step(now, in)
			for _, s := range out.signals {
				delay := c.AnswerDelay
				switch s {
				case offerT38:
					delay = c.OfferDelay
				case hangingUp:
					delay, ended[i] = 0, now
				}
				at := max(now+links[i].Latency+delay, lastSignal[i])
				if at >= links[i].StallAt {
					at = max(at, links[i].StallAt+links[i].Stall)
				}
				signals[i][at], lastSignal[i] = append(signals[i][at], s), at
			}
			in = traffic{signals[i][now], links[i].carry(now, out.packets)}
		}
	}
	return callResult{Seconds: float64(ended[0]) / second, Burst: max(links[0].longest, links[1].longest)}
}

// callRig makes simulated calls with one document.
type callRig struct {
	program string
	doc     lab.Document
}

func newCallRig(t *testing.T) callRig {
	ground.Peer(t, "gcc", "gs")
	program, err := lab.BuildSpanFax(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return callRig{program, page}
}

func (r callRig) start(t *testing.T, c conduct, sending, ecm bool) *spanEnd {
	call := lab.SpanCall{Program: r.program, Dir: t.TempDir(), Switch: true, ECM: ecm}
	if sending {
		call.Send = r.doc
	}
	fax, err := lab.StartSpanFax(call)
	if err != nil {
		t.Fatal(err)
	}
	return &spanEnd{conduct: c, fax: fax, calling: sending}
}

// finish adds the outcome at a libspandsp end to result.
func (r callRig) finish(e *spanEnd, name string, result *callResult) {
	pages, err := e.fax.Finish()
	log := e.fax.Log()
	result.Log += name + ": " + log + "\n"
	if err != nil {
		result.Failure += name + ":" + log[strings.LastIndex(log, ",")+1:] + ". "
	} else {
		result.Failure += r.compare(name, pages)
	}
}

// compare describes how the pages at the named end differ from the document, or returns "".
func (r callRig) compare(name string, got lab.Document) string {
	switch want := r.doc[0].Image; {
	case got.Equal(r.doc):
		return ""
	case len(got) != 1:
		return fmt.Sprintf("%s: %d pages. ", name, len(got))
	default:
		return fmt.Sprintf("%s: %s. ", name, cmp.Or(lab.Same(got[0].Image, want, 0, 0, want.Height), "rows were added"))
	}
}

// withLibspandsp makes a call with libspandsp as the near end. It offers T.38 when FreeSWITCH does:
// after one second as the receiver, and after two as the sender.
func (r callRig) withLibspandsp(t *testing.T, c callCase) (result callResult) {
	near, far := r.start(t, conduct{Kind: terminal, Asks: second}, c.Sending, true), r.start(t, c.Far, !c.Sending, c.ECM)
	if c.Sending {
		near.Asks = 2 * second
	}
	result = c.run(t, near.step, far.step)
	r.finish(near, "near end", &result)
	r.finish(far, "far end", &result)
	return result
}

// withTrunk makes a call with a Trunk in its default settings as the near end.
func (r callRig) withTrunk(t *testing.T, c callCase, known *station.Known) (result callResult) {
	far := r.start(t, c.Far, !c.Sending, c.ECM) // outside virtual time, which its goroutine would stop
	simulate(t, "", func(t *testing.T, n *network) {
		ch, peer := setUp(t, n, Config{})
		near := trunkEnd{carrier: peer, media: n.carrier(t, netip.AddrPortFrom(carrierAddr.Addr(), 4000)).socket, seq: 1}
		if c.Sending {
			sent := make(chan lab.Outcome, 1)
			m := modem.New(ch, modem.Options{ShortBlocks: true})
			go func() {
				sent <- lab.Outcome{Report: m.Send(t.Context(), modem.Outgoing{Number: "1", Station: "faxmesh", Pages: r.doc, Known: *known})}
			}()
			peer.reply(peer.expect("INVITE"), "200 OK", audioSDP)
			near.done = sent
		} else {
			near.done = receive(t.Context(), ch)
			peer.send("INVITE", 1, audioSDP)
			peer.expect("200")
			peer.send("ACK", 1)
		}
		time.Sleep(t38.Tick / 2) // out of step with the trunk's clock, so that events have one order
		result = c.run(t, near.step, far.step)
		o := <-near.done
		if result.Log, *known = o.Transcript, o.Known; o.Status != status.OK {
			result.Failure = fmt.Sprintf("near end: %v. ", o.Status)
		} else if !c.Sending {
			result.Failure = r.compare("near end", o.Received)
		}
	})
	r.finish(far, "far end", &result)
	return result
}

// trunkEnd translates between the simulation and the SIP messages and sockets of a Trunk.
type trunkEnd struct {
	*carrier
	media *socket
	done  <-chan lab.Outcome
	seq   int
	offer text // the trunk's last re-INVITE
	ended bool
}

func (e *trunkEnd) step(_ int, in traffic) (out traffic) {
	if e.ended {
		return out
	}
	for _, s := range in.signals {
		e.signal(s)
	}
	for _, b := range in.packets {
		e.media.WriteToUDPAddrPort(b, netip.AddrPortFrom(trunkAddr.Addr(), 10000))
		synctest.Wait()
	}
	time.Sleep(t38.Tick)
	synctest.Wait()
	for len(e.media.in) > 0 {
		out.packets = append(out.packets, (<-e.media.in).data)
	}
	for len(e.socket.in) > 0 {
		m := text((<-e.socket.in).data)
		start, _, _ := strings.Cut(strings.TrimPrefix(string(m), "SIP/2.0 "), "\r\n")
		switch {
		case strings.HasPrefix(start, "BYE"):
			e.reply(m, "200 OK")
		case strings.HasPrefix(start, "INVITE"):
			e.reply(m, "100 Trying")
			e.offer, out.signals = m, append(out.signals, offerT38)
		case slices.Contains([]sipSignal{accepted, refused, collided}, sipSignal(start)) && strings.HasSuffix(m.get("CSeq"), "INVITE"):
			e.send("ACK", e.seq)
			out.signals = append(out.signals, sipSignal(start))
		}
	}
	if e.ended = len(e.done) > 0; e.ended {
		out.signals = append(out.signals, hangingUp)
	}
	return out
}

func (e *trunkEnd) signal(s sipSignal) {
	image := strings.Replace(imageSDP, "4002", "4000", 1)
	switch s {
	case offerT38:
		e.seq++
		e.send("INVITE", e.seq, image)
	case hangingUp:
		e.send("BYE", e.seq+1)
	case accepted:
		e.reply(e.offer, string(s), image)
	default:
		e.reply(e.offer, string(s))
	}
}
