package t30_test

import (
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/line"
	lt "github.com/faxmesh/faxmesh/modem/line/linetest"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t30"
)

// dropLastFrames removes n frames from the end of a block.
func dropLastFrames(n int) lt.Damage {
	return func(t *lt.Transmission) { t.Signal.Frames = t.Signal.Frames[:len(t.Signal.Frames)-n] }
}

// withPPSCount replaces the frame count in PPS.
func withPPSCount(frames int) lt.Damage {
	return func(t *lt.Transmission) {
		f := t.Signal.Frames[len(t.Signal.Frames)-1]
		f[len(f)-1] = byte(frames - 1)
	}
}

// pprFor returns the FIF of a PPR that requests the given frames.
func pprFor(frames ...int) []byte {
	m := make([]byte, 32)
	for _, i := range frames {
		m[i/8] |= 1 << (i % 8)
	}
	return m
}

// Cases 34 to 50: page transmission and ECM.
func imageCases() []fieldCase {
	blocks := lt.Kind(lt.Caller, line.Block)
	pps := sender(t30.PPS)
	first := func(n ...int) lt.Match { return lt.Nth(blocks, n...) }
	slow := ecmCall(65536)
	slow.maxRate = line.V27ter2400
	slower := ecmCall(65536, 2000)
	slower.maxRate = line.V29x7200
	small := func(sizes ...int) call {
		c := ecmCall(sizes...)
		c.receiver[dis.Prefer64] = 1
		return c
	}
	four := func() lt.Damage { return lt.When(first(1, 2, 3, 4), lt.BadFrames(0, 1)) }
	twice := func(t *lt.Transmission) { t.Signal.Frames = append(t.Signal.Frames[:1:1], t.Signal.Frames...) }
	mixed := func(t *lt.Transmission) { slices.Reverse(t.Signal.Frames[:5]) }
	short := func(t *lt.Transmission) { // strip the padding of the last frame
		fs := t.Signal.Frames
		f := fs[len(fs)-4]
		for f[len(f)-1] == 0 {
			f = f[:len(f)-1]
		}
		fs[len(fs)-4] = f
	}
	noFCF2 := answer(t30.PPS)
	return []fieldCase{
		{number: 34, what: "the carrier is lost before RTC", play: cutPage},
		{number: 34, what: "no RTC, but the command at once", play: pageWithoutRTC},
		{number: 35, what: "the carrier starts again", play: restartedCarrier},
		{number: 35, what: "a block that starts again", play: restartedBlock},
		{number: 36, what: "one RCP", call: ecmCall(20000, 300).damaged(lt.When(blocks, dropLastFrames(2))), want: want{confirmed: 2}, never: "PPR"},
		{number: 36, what: "RCP cut off", call: ecmCall(20000, 300).damaged(lt.When(first(1), dropLastFrames(2)), lt.When(first(1), lt.BadFrames(79))), want: want{confirmed: 2}, never: "PPR"},
		{number: 36, what: "RCP cut off, in the decoder", by: []string{"modem/hdlc.TestClippedEnd"}},
		{number: 36, what: "no RCP", call: ecmCall(70000, 300).damaged(lt.When(blocks, dropLastFrames(3))), want: want{confirmed: 2}, never: "PPR"},
		{number: 37, what: "bursts sent again are counted as bursts", call: ecmCall(20000).damaged(lt.When(first(1), lt.BadFrames(3, 4))), want: want{confirmed: 1}, says: "PPS-EOP page 0 block 0 frames 2"},
		{
			number: 37,
			what:   "bursts sent again are counted as blocks",
			call: ecmCall(20000).damaged(
				lt.When(first(1), lt.BadFrames(3, 4)),
				lt.When(lt.Nth(pps, 2), withPPSCount(79)),
			),
			want: want{confirmed: 1},
			says: "PPR 3-4 79-255",
		},
		{number: 37, what: "00 after one frame", call: ecmCall(100).damaged(lt.When(pps, withPPSCount(1))), want: want{confirmed: 1}, never: "PPR"},
		{
			number: 37,
			what:   "FF after no frame",
			call: ecmCall(20000, 300).damaged(
				lt.When(receiver(t30.MCF, 1), lt.Lose),
				lt.When(lt.Nth(pps, 2), withPPSCount(256)),
			),
			want:  want{confirmed: 2},
			never: "PPR",
		},
		{
			number: 37,
			what:   "FF after no frame, after PPR",
			call: ecmCall(20000).damaged(
				lt.When(first(1), lt.BadFrames(3)),
				lt.When(receiver(t30.PPR, 1), lt.Lose),
				lt.When(lt.Nth(pps, 2), withPPSCount(256)),
			),
			want: want{confirmed: 1},
		},
		{number: 37, what: "FF after 256 frames", call: ecmCall(65536).damaged(lt.When(pps, withPPSCount(256))), want: want{confirmed: 1}, never: "PPR"},
		{number: 38, what: "PPR that asks for nothing", call: ecmCall(2000).damaged(lt.When(receiver(t30.MCF, 1, 2), answer(t30.PPR, pprFor()...))), want: want{confirmed: 1}, says: "PPR none"},
		{number: 38, what: "PPR that asks for nothing, for ever", call: ecmCall(2000).damaged(lt.When(receiver(t30.MCF), answer(t30.PPR, pprFor()...))), want: want{sent: status.ECMFailed}},
		{number: 38, what: "PPR that asks for what is not there", call: ecmCall(2000).damaged(lt.When(receiver(t30.MCF, 1), answer(t30.PPR, pprFor(8, 200, 255)...))), want: want{confirmed: 1}},
		{number: 39, what: "fourth PPR: CTC", by: []string{"TestCalls/ecm fourth PPR", "TestCalls/ecm slower by CTC", "TSB-85 OTEN05", "TSB-85 OTEN06"}},
		{number: 39, what: "fourth PPR: EOR", by: []string{"TestCalls/ecm beyond correction", "TSB-85 OREN04", "TSB-85 OREN07"}},
		{
			number: 39,
			what:   "PPS again in place of CTC",
			call:   ecmCall(20000).damaged(four(), lt.When(sender(t30.CTC, 1), answer(t30.PPS, byte(t30.EOP), 0, 0, 78))),
			want:   want{confirmed: 1},
			says:   "PPR is not a valid response",
		},
		{
			number: 39,
			what:   "CTC too early",
			call: ecmCall(20000).damaged(
				lt.When(first(1), lt.BadFrames(0)),
				lt.When(lt.Nth(pps, 1), answer(t30.CTC, 0, 0x20)),
			),
			want: want{confirmed: 1},
			says: "CTR is not a valid response",
		},
		{
			number: 39,
			what:   "PPR after CTC",
			call:   ecmCall(20000).damaged(four(), lt.When(receiver(t30.CTR, 1), answer(t30.PPR, pprFor(0)...))),
			want:   want{confirmed: 1},
			says:   "PPR is not a valid response",
		},
		{number: 40, what: "CTC at a lower rate of another modem", by: []string{"TestFieldCases/the modem changes at CTC"}},
		{number: 40, what: "V.34", not: "CTC is not for V.34, which is not offered"},
		{number: 41, what: "PPS lost", by: []string{"TestCalls/ecm PPS lost", "TestCalls/ecm PPS bad", "TSB-85 OREN03"}},
		{number: 41, what: "PPS of a block that is confirmed", call: ecmCall(70000, 2000).damaged(lt.When(receiver(t30.MCF, 1, 3), lt.Lose)), want: want{confirmed: 2}},
		{number: 42, what: "the first PPS is missed: again after T4", play: missedPPS},
		{number: 43, what: "CRP instead of PPS", by: []string{"TestCalls/CRP for PPS"}},
		{number: 43, what: "PPS without its second control field", call: ecmCall(20000).damaged(lt.When(lt.Nth(pps, 1), noFCF2)), want: want{confirmed: 1}, says: "PPS is out of sequence"},
		{number: 43, what: "PPS always without it", call: ecmCall(20000).damaged(lt.When(pps, noFCF2)), want: want{sent: status.NoResponse, received: status.SenderLeft, stored: []int{}}},
		{number: 43, what: "PPS-NULL after PPS-MPS", call: ecmCall(300, 140000, 300), want: want{confirmed: 3}, signals: []string{"PPS-MPS", "PPS-NULL", "PPS-NULL", "PPS-MPS", "PPS-EOP"}},
		{number: 43, what: "frame 255 missing at PPS-NULL", call: ecmCall(70000).damaged(lt.When(first(1), lt.BadFrames(255))), want: want{confirmed: 1}, says: "PPR 255"},
		{number: 44, what: "RNR, RR", by: []string{"TestCalls/ecm RNR", "TestCalls/ecm slow disk", "TestCalls/ecm slow disk, RNR lost", "TSB-85 OTEN03"}},
		{
			number: 44,
			what:   "RR lost",
			call: ecmCall(2000).damaged(
				lt.When(receiver(t30.MCF, 1), answer(t30.RNR)),
				lt.When(sender(t30.RR, 1), lt.Lose),
			),
			want:    want{confirmed: 1},
			signals: []string{"PPS-EOP", "RR", "RR", "DCN"},
		},
		{number: 44, what: "RR after MCF", play: readyAfterMCF},
		{number: 44, what: "RNR never ends: DCN after T5", play: busyForEver},
		{number: 45, what: "more than 256 pages", by: []string{"TestCalls/three hundred pages"}},
		{number: 45, what: "more than 256 frames", by: []string{"TestCalls/two blocks", "TestCalls/exactly one block", "TestCalls/one octet more", "TSB-85 OREN09"}},
		{number: 46, what: "ECM agreed, the page comes without", play: pageInsteadOfBlock},
		{number: 46, what: "ECM agreed, a page in T.6 comes without", play: pageInT6InsteadOfBlock},
		{number: 46, what: "ECM agreed, what comes without is no page", play: badPageInsteadOfBlock},
		{number: 46, what: "MMR without ECM", by: []string{"TestCalls/MMR without ECM"}},
		{number: 47, what: "who loses the first frame of a burst gets it twice", call: ecmCall(20000).damaged(lt.When(blocks, lt.BadFrames(0))), want: want{confirmed: 1}, says: "block of 2 frames",
			signals: []string{"PPS-EOP", "PPS-EOP", "PPS-EOP", "DCN"}},
		{
			number: 47,
			what:   "nobody else does",
			call:   ecmCall(20000).damaged(lt.When(first(1), lt.BadFrames(0, 9, 10)), lt.When(first(2), lt.BadFrames(1))),
			want:   want{confirmed: 1},
			never:  "block of 2 frames",
		},
		{number: 47, what: "not before the second correction", call: ecmCall(20000).damaged(lt.When(first(1), lt.BadFrames(0))), want: want{confirmed: 1}, never: "block of 2 frames"},
		{number: 47, what: "not in a block that is full", call: ecmCall(65536).damaged(lt.When(first(1, 2), lt.Garble)), want: want{confirmed: 1}, never: "block of 257 frames"},
		{number: 47, what: "the first frame twice", call: ecmCall(20000, 70000).damaged(lt.When(blocks, twice)), want: want{confirmed: 2}, never: "PPR"},
		{number: 47, what: "frames in another order", call: ecmCall(20000).damaged(lt.When(blocks, mixed)), want: want{confirmed: 1}, never: "PPR"},
		{number: 48, what: "frames of 64 octets", call: small(16384, 16385, 100).damaged(lt.When(first(1), lt.BadFrames(7, 255))), want: want{confirmed: 3}, says: "PPR 7 255"},
		{number: 48, what: "frames of 64 octets, scripted", by: []string{"TSB-85 OREN05", "TSB-85 OREN08"}},
		{number: 48, what: "last frame short", call: ecmCall(20001, 3).damaged(lt.When(blocks, short)), want: want{confirmed: 2}, never: "PPR"},
		{number: 49, what: "a whole block unreadable at 2400 bit/s", call: slow.damaged(lt.When(first(1), lt.Garble)), want: want{confirmed: 1}, says: "PPR 0-255"},
		{number: 49, what: "a whole block unreadable at 7200 bit/s", call: slower.damaged(lt.When(first(1), lt.Garble)), want: want{confirmed: 2}, says: "PPR 0-255"},
		{number: 50, what: "a page without end", play: endlessPage},
		{number: 50, what: "a page without lines", by: []string{"modem/class1.TestPageWithoutLines"}},
		{number: 50, what: "an hour of lines", by: []string{"modem/class1.TestPageWithoutEnd"}},
	}
}

// cutPage makes the receiver lose the carrier: it gets part of the page, and the command
// arrives only when the sender has finished.
func cutPage(t *testing.T) {
	c := plainCall(3000)
	c.quality = []t30.Quality{{Rows: 100, Cut: true}}
	whole := randomPage(1, 9000)
	out := c.against(t, lt.Caller, func(p *peer) {
		s := p.setUp(plain, line.V29x9600)
		p.page(s, whole[:2000])
		p.pause(3 * time.Second)
		p.send(t30.EOP)
		p.expect(t30.RTN, soon)
		p.dcs(s)
		p.expect(t30.CFR, soon)
		p.page(s, whole)
		p.send(t30.EOP)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	checkPages(t, out.stored, [][]byte{whole})
	if out.received.Status != status.OK {
		t.Errorf("ended %v", out.received.Status)
	}
}

func pageWithoutRTC(t *testing.T) {
	c := plainCall(3000)
	c.quality = []t30.Quality{{Rows: 100, Cut: true}}
	out := c.against(t, lt.Caller, func(p *peer) {
		s := p.setUp(plain, line.V29x9600)
		p.page(s, randomPage(1, 2000))
		p.send(t30.EOP)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	if out.received.Status != status.OK || len(out.stored) != 1 {
		t.Errorf("ended %v", out.received.Status)
	}
}

func restartedCarrier(t *testing.T) {
	page := randomPage(1, 3000)
	out := plainCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(plain, line.V17x14400)
		p.noise(300 * time.Millisecond)
		p.page(s, page)
		p.send(t30.EOP)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	checkPages(t, out.stored, [][]byte{page})
}

func restartedBlock(t *testing.T) {
	page := randomPage(1, 256)
	out := ecmCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(everything(), line.V17x14400)
		p.noise(300 * time.Millisecond)
		p.block(s, false, map[int][]byte{0: page})
		p.send(t30.PPS, byte(t30.EOP)|1, 0, 0, 0)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	checkPages(t, out.stored, [][]byte{page})
}

func missedPPS(t *testing.T) {
	out := ecmCall(3000).against(t, lt.Called, func(p *peer) {
		p.send(t30.DIS, everythingDIS()...)
		p.expect(t30.DCS, soon)
		p.expect(t30.NULL, soon) // the training check
		p.send(t30.CFR)
		end := p.expect(t30.PPS, soon)[0].End
		if waited := p.expect(t30.PPS, soon)[0].Start - end; waited < 2550*time.Millisecond || waited > 3450*time.Millisecond+4*gap+preamble {
			t.Errorf("PPS again after %v, T4 is 3 s +- 15 %%", waited)
		}
		p.send(t30.MCF)
		p.expect(t30.DCN, soon)
	})
	if out.sent.Status != status.OK {
		t.Errorf("ended %v", out.sent.Status)
	}
}

func readyAfterMCF(t *testing.T) {
	page := randomPage(1, 256)
	out := ecmCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(everything(), line.V29x9600)
		p.block(s, false, map[int][]byte{0: page})
		p.send(t30.PPS, byte(t30.EOP)|1, 0, 0, 0)
		p.expect(t30.MCF, soon)
		p.send(t30.RR)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	checkPages(t, out.stored, [][]byte{page})
	if out.received.Status != status.OK {
		t.Errorf("ended %v", out.received.Status)
	}
}

func busyForEver(t *testing.T) {
	out := ecmCall(3000).against(t, lt.Called, func(p *peer) {
		p.send(t30.DIS, everythingDIS()...)
		p.expect(t30.DCS, soon)
		p.expect(t30.NULL, soon)
		p.send(t30.CFR)
		p.expect(t30.PPS, soon)
		p.send(t30.RNR)
		since := p.raw.Now()
		for p.raw.Now() < since+2*time.Minute {
			said, ok := p.next(soon)
			if !ok {
				t.Fatal("the engine is silent")
			}
			if last(said) == t30.DCN {
				break
			}
			p.pause(time.Second)
			p.send(t30.RNR)
		}
		if busy := p.raw.Now() - since; busy < 55*time.Second || busy > 70*time.Second {
			t.Errorf("DCN after %v, T5 is 60 s +- 5 s", busy)
		}
	})
	if out.sent.Status != status.RemoteBusy || len(out.confirmed) != 0 {
		t.Errorf("ended %v", out.sent.Status)
	}
}

// pageInsteadOfBlock negotiates ECM but sends without it. The page is received as a non-ECM
// page.
func pageInsteadOfBlock(t *testing.T) {
	want := [][]byte{randomPage(1, 3000), randomPage(2, 2000)}
	out := ecmCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(without(everything(), dis.MMR), line.V29x9600)
		p.page(s, want[0])
		p.send(t30.MPS)
		p.expect(t30.MCF, soon)
		p.pause(3 * time.Second)
		p.send(t30.MPS) // MCF was lost
		p.expect(t30.MCF, soon)
		p.page(s, want[1])
		p.send(t30.EOP)
		p.expect(t30.MCF, soon)
		p.send(t30.DCN)
	})
	checkPages(t, out.stored, want)
	if out.received.Status != status.OK {
		t.Errorf("ended %v", out.received.Status)
	}
}

// pageInT6InsteadOfBlock checks that an unframed T.6 page, in which damage is undetectable,
// is not confirmed.
func pageInT6InsteadOfBlock(t *testing.T) {
	out := ecmCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(everything(), line.V29x9600)
		p.page(s, randomPage(1, 3000))
		for range 3 {
			p.send(t30.EOP)
			p.expectSilence(3 * time.Second)
		}
		p.send(t30.DCN)
	})
	if out.received.Status != status.SenderLeft || len(out.stored) != 0 {
		t.Errorf("ended %v with %d pages", out.received.Status, len(out.stored))
	}
}

// badPageInsteadOfBlock checks that an unframed page is rated like any non-ECM page.
func badPageInsteadOfBlock(t *testing.T) {
	c := ecmCall(3000)
	c.quality = []t30.Quality{{Rows: 100, BadRows: 20}}
	out := c.against(t, lt.Caller, func(p *peer) {
		s := p.setUp(without(everything(), dis.MMR), line.V29x9600)
		p.page(s, randomPage(1, 3000))
		p.send(t30.EOP)
		p.expect(t30.RTN, soon)
		p.send(t30.DCN)
	})
	if out.received.Status != status.SenderLeft || len(out.stored) != 0 {
		t.Errorf("ended %v with %d pages", out.received.Status, len(out.stored))
	}
}

// endlessPage checks that an oversized page counts as missing.
func endlessPage(t *testing.T) {
	out := plainCall(3000).against(t, lt.Caller, func(p *peer) {
		s := p.setUp(plain, line.V17x14400)
		p.page(s, make([]byte, line.MaxPage+1))
		p.send(t30.EOP)
		p.expect(t30.RTN, soon)
		p.send(t30.DCN)
	})
	if out.received.Status != status.SenderLeft || len(out.stored) != 0 {
		t.Errorf("ended %v with %d pages", out.received.Status, len(out.stored))
	}
}

// Cases 62 to 67: page content, which the engine does not inspect.
func pictureCases() []fieldCase {
	return []fieldCase{
		{number: 62, what: "a coding error that came so", by: []string{"modem.TestFieldCases", "modem/t4.TestDamagedMMR"}},
		{number: 63, what: "RTC and EOFB once, to the last bit", by: []string{"modem.TestFieldCases", "modem/t4.TestMMREnds"}},
		{
			number: 64,
			what:   "scan line times",
			by: []string{
				"modem.TestFieldCases", "modem.TestScanLineTime", "TSB-85 OTGC09-01", "TSB-85 OTGC09-03",
				"TSB-85 OTGC09-04", "TSB-85 OTGC09-05", "TSB-85 OTGC09-07", "TSB-85 OTGC09-08",
				"TSB-85 OTGC09-09", "TSB-85 OTGC09-11", "TSB-85 OTGC09-12",
			},
		},
		{number: 65, what: "another width than DCS says; no row at all", by: []string{"modem.TestFieldCases", "TestCalls/nothing in the page"}},
		{number: 66, what: "JBIG; JPEG is not offered", by: []string{"modem.TestFieldCases", "modem.TestBrokenJBIG"}},
		{number: 67, what: "4.9 % of the rows bad: MCF, 15.1 %: RTN", by: []string{"modem.TestFieldCases", "TestCopyQuality", "TestCalls/plain RTN", "TSB-85 MRGN04"}},
	}
}
