package class2

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class2/class2test"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestHabits covers behaviour that the manuals leave open or that vendors interpret
// differently.
func TestHabits(t *testing.T) {
	ground.Long(t)
	for name, h := range map[string]class2test.Habits{
		"verdict after OK":                    {Confirms: class2test.AfterOK},
		"no verdict but OK":                   {Confirms: class2test.ByOKAlone},
		"connected twice":                     {Twice: true, Spaces: true},
		"tells little":                        {NoOffers: true, TellsOnce: true, Refuses: []string{"+FDCC=?", "+FCC=?"}},
		"deaf after a reset":                  {Deaf: 3},
		"gives pages without being asked":     {Unasked: true},
		"XOFF soon":                           {Hold: 1},
		"finds everything bad":                {Doubts: true},
		"does not tell its class":             {Mute: true},
		"names all that it tells":             {NamesAll: true},
		"answers with rubbish":                {Rubbish: "+FAP"},
		"names itself with rubbish":           {Rubbish: "+FM"},
		"says FAX first":                      {SaysFax: true},
		"does not hear ATA at first":          {Misses: "ATA"},
		"a late word about no call":           {Late: true},
		"nothing to what it does not know":    {Ignores: []string{"+FCR", "+FPHCTO", "+FCT", "+FAP", "+FNR", "+FPP", "+FM", "I"}},
		"no V1":                               {Refuses: []string{"V1"}},
		"highest bit first, no end of a page": {HighFirst: true, NoRTC: true},
	} {
		for _, class := range []string{"2", "2.0", "2.1"} {
			h.Class = class
			t.Run(name+", "+class, func(t *testing.T) {
				sends(t, h)
				receives(t, h, class2test.Vector{0, 3, 0, 2, 1, 0, 0, 0})
			})
		}
	}
}

// Every coding is received in both bit orders, including MMR, which has no EOL to detect
// the order by.
func TestCodings(t *testing.T) {
	for _, session := range []class2test.Vector{{0, 5, 0, 2, 0, 0, 0, 0}, {0, 5, 0, 2, 1, 0, 0, 0}, {0, 5, 0, 2, 0, 1, 0, 0}, {0, 5, 0, 2, 3, 1, 0, 0}} {
		for _, high := range []bool{false, true} {
			t.Run(fmt.Sprint(session, high), func(t *testing.T) {
				able := class2test.Vector{1, 5, 2, 2, session[4], session[5], 0, 7}
				h := class2test.Habits{Class: "2.0", HighFirst: high, Able: able}
				receives(t, h, session)
				sends(t, h)
			})
		}
	}
}

// No unconfirmed page counts as sent, and no confirmed page is resent.
func TestVerdicts(t *testing.T) {
	const ok, no, retrain = class2test.Good, class2test.Bad, class2test.GoodRetry
	for _, c := range []struct {
		verdicts []int
		want     status.Code
		pages    int
	}{
		{[]int{no}, status.OK, 3},
		{[]int{ok, no, no, ok, no}, status.OK, 3},
		{[]int{retrain, ok, retrain}, status.OK, 3},
		{[]int{ok, no, no, no}, status.PageRejected, 1},
		{[]int{ok, ok, no, no, no}, status.PageRejected, 2},
	} {
		for _, class := range []string{"2", "2.0"} {
			for _, how := range []class2test.Confirming{class2test.BeforeOK, class2test.AfterOK} {
				t.Run(fmt.Sprint(c.verdicts, class, how), func(t *testing.T) {
					far := &class2test.Station{Verdicts: c.verdicts}
					withModem(t, class2test.Habits{Class: class, Confirms: how}, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
						confirmed := 0
						r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(3), Confirmed: func(int) error { confirmed++; return nil }})
						if r.Status != c.want || r.Pages != c.pages || confirmed != c.pages {
							t.Errorf("%v after %d pages, %d confirmed, %v; want %v after %d\n%s", r.Status, r.Pages, confirmed, r.Err, c.want, c.pages, r.Transcript)
						}
						checkArrived(t, far, letter(c.pages))
					})
				})
			}
		}
	}
}

// Calls that reach no fax machine get the right status.
func TestUnanswered(t *testing.T) {
	for said, want := range map[string]status.Code{"BUSY": status.Busy, "NO DIALTONE": status.NoDialtone, "NO ANSWER": status.NoAnswer, "NO CARRIER": status.NoCarrier} {
		withModem(t, class2test.Habits{Class: "2"}, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
			chip.Dial = func(string) (*class2test.End, string) { return nil, said }
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != want {
				t.Errorf("%s: %v, want %v", said, r.Status, want)
			}
		})
	}
}

// Nothing is sent to an unexpected station.
func TestOtherStation(t *testing.T) {
	far := &class2test.Station{}
	withModem(t, class2test.Habits{Class: "2.0"}, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1), Answered: func(s string) error {
			return &status.Error{Code: status.OtherStation}
		}})
		if r.Status != status.OtherStation || len(far.Got()) > 0 {
			t.Errorf("%+v, %d pages", r, len(far.Got()))
		}
	})
}

// Polling and subaddress parameters do not carry over to the next call.
func TestAddresses(t *testing.T) {
	for _, class := range []string{"2", "2.0"} {
		session := class2test.Vector{0, 3}
		far := &class2test.Station{Document: true, Session: session, Pages: coded(2, session)}
		withModem(t, class2test.Habits{Class: class}, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
			fetched := 0
			r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Poll: &modem.Poll{Store: func(context.Context, modem.ReceivedPage) error { fetched++; return nil }}})
			if r.Status != status.OK || fetched != 2 {
				t.Fatalf("fetched %d pages: %v, %v\n%s", fetched, r.Status, r.Err, r.Transcript)
			}
			stores := modem.Incoming{Store: func(context.Context, modem.ReceivedPage) error { return nil }}
			rings(chip, &class2test.Station{Session: session, Pages: coded(1, session)})
			if r := m.Receive(t.Context(), stores); r.Status != status.OK {
				t.Errorf("a call that comes after it: %v, %v", r.Status, r.Err)
			}
			far.Document = false
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Subaddress: "77", Pages: letter(1)}); r.Status != status.OK {
				t.Errorf("with a sub-address: %v, %v", r.Status, r.Err)
			}
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.OK {
				t.Errorf("without one: %v, %v", r.Status, r.Err)
			}
			want := "77"
			if class == "2" { // most Class 2 modems have no subaddresses
				want = ""
			}
			if got := far.Got(); len(got) != 2 || got[0].Sub != want || got[1].Sub != "" {
				t.Errorf("%d pages arrive for the sub-addresses %q, %q, want %q and none", len(got), got[0].Sub, got[1].Sub, want)
			}
			rings(chip, &class2test.Station{Session: session, Pages: coded(1, session), Sub: "88"})
			r = m.Receive(t.Context(), stores)
			if r.Status != status.OK || (r.Subaddress == "88") != (class != "2") {
				t.Errorf("%v, for the sub-address %q", r.Status, r.Subaddress)
			}
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Poll: &modem.Poll{}}); r.Status != status.NothingToPoll {
				t.Errorf("nothing to fetch: %v", r.Status)
			}
		})
	}
}

// sheets are pages of several formats.
type sheets []modem.Page

func (s sheets) Len() int                       { return len(s) }
func (s sheets) Page(i int) (modem.Page, error) { return s[i], nil }

// A page in another format follows EOM, and arrives unchanged if the receiver supports its
// width.
func TestFormats(t *testing.T) {
	var doc sheets
	for _, f := range []struct {
		width int
		res   t4.Resolution
	}{{1728, t4.Standard}, {2432, t4.Standard}, {1728, t4.Fine}, {1728, t4.Fine}} {
		b := t4.NewBitmap(f.width, 200)
		for y := range 200 {
			b.Row(y)[y/2] = 0x5A
		}
		doc = append(doc, modem.Page{Image: b, Resolution: f.res})
	}
	for _, h := range []class2test.Habits{{Class: "2"}, {Class: "2.0"}, {Class: "2", TellsOnce: true}} {
		far := &class2test.Station{}
		withModem(t, h, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: doc}); r.Status != status.OK || len(r.Converted) > 0 {
				t.Fatalf("%v, %v, converted %v\n%s", r.Status, r.Err, r.Converted, r.Transcript)
			}
			follows := []int{class2test.MoreDocs, class2test.MoreDocs, class2test.MorePages, class2test.LastPage}
			for i, got := range far.Got() {
				page, _ := document.Decode(got.Data, vector(got.Session).session())
				if !page.Image.Equal(doc[i].Image) || page.Resolution != doc[i].Resolution || got.Follows != follows[i] {
					t.Errorf("page %d: %d wide, %v, after it %d", i+1, page.Image.Width, page.Resolution, got.Follows)
				}
			}
		})
	}
}

// A hangup between two formats of one document is not recorded as needing one document per
// call.
func TestHangUpBetweenFormats(t *testing.T) {
	first, _ := letter(1).Page(0)
	second, _ := letter(1).Page(0)
	second.Resolution = t4.Fine
	for _, separate := range []bool{false, true} {
		second.Separate = separate
		far := &class2test.Station{Leaves: class2test.AfterPage}
		withModem(t, class2test.Habits{Class: "2"}, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
			r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: sheets{first, second}})
			if r.Pages != 1 || far.Got()[0].Follows != class2test.MoreDocs || r.Known.Advise(time.Now()).Alone != separate {
				t.Errorf("another document: %v; %d pages, known %+v\n%s", separate, r.Pages, r.Known, r.Transcript)
			}
		})
	}
}

// Some modems list MR but corrupt it. A repeatedly rejected page and all later pages are
// sent in MH.
func TestCorruptMR(t *testing.T) {
	far := &class2test.Station{Verdicts: []int{class2test.Bad, class2test.Bad}}
	withModem(t, class2test.Habits{Class: "2"}, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
		r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(3)})
		var codings []int
		for _, got := range far.Got() {
			codings = append(codings, got.Session[df])
		}
		if r.Status != status.OK || !slices.Equal(codings, []int{1, 1, 0, 0, 0}) {
			t.Errorf("%v, %v; coded as %v", r.Status, r.Err, codings)
		}
	})
}

// Every make can send to a slower machine.
func TestSlowStation(t *testing.T) {
	for _, make := range class2test.Makes {
		far := &class2test.Station{Can: class2test.Vector{0, 1, 0, 2, 0, 0, 0, 0}}
		withModem(t, make.Habits, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.OK {
				t.Errorf("%s: %v, %v\n%s", make.Name, r.Status, r.Err, r.Transcript)
			}
		})
	}
}

// growing is a document that appends others while it is sent.
type growing struct {
	sheets
	next sheets
}

func (g *growing) Grow() bool {
	if len(g.next) == 0 {
		return false
	}
	g.sheets, g.next = append(g.sheets, g.next[0]), g.next[1:]
	return true
}

// Documents appended during a call are sent in it. A station that hangs up after the first
// is remembered.
func TestGrowing(t *testing.T) {
	for _, leaves := range []class2test.Stage{class2test.Never, class2test.AfterPage} {
		for _, class := range []string{"2", "2.0"} {
			far := &class2test.Station{Leaves: leaves}
			withModem(t, class2test.Habits{Class: class}, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
				doc := &growing{}
				for i := range 3 {
					page, _ := letter(3).Page(i)
					page.Separate = i > 0
					doc.next = append(doc.next, page)
				}
				doc.Grow()
				r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: doc})
				alone := r.Known.Advise(time.Now()).Alone
				if whole := leaves == class2test.Never; (r.Status == status.OK) != whole || (r.Pages == 3) != whole || alone == whole {
					t.Errorf("leaves: %v; %v, %v after %d pages, documents alone: %v\n%s", leaves, r.Status, r.Err, r.Pages, alone, r.Transcript)
				}
			})
		}
	}
}

// The station's history restricts the call, as with Class 1.
func TestAdvice(t *testing.T) {
	bad := station.Trouble{Count: 1, Last: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)} // the start of virtual time
	far := &class2test.Station{}
	withModem(t, class2test.Habits{Class: "2.0"}, far, func(t *testing.T, m *Modem, _ *class2test.Modem) {
		r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1), Known: station.Known{V17: bad, ECM: bad, MMR: bad}})
		if r.Status != status.OK || r.ECM || r.Coding != "MR" || r.Rate != line.V29x9600 || r.Known.Rate != r.Rate {
			t.Errorf("%v in %s at %v, ECM %v; known %+v", r.Status, r.Coding, r.Rate, r.ECM, r.Known)
		}
		if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1), Known: station.Known{ECM: bad, MR: bad}}); r.Status != status.OK || r.Coding != "MH" {
			t.Errorf("%v in %s to a station that cannot take MR", r.Status, r.Coding)
		}
	})
}

// A caller may send several documents in one call and request an operator. A change of
// format does not start a new document.
func TestDocuments(t *testing.T) {
	const pri = 4
	session := class2test.Vector{0, 3}
	for _, c := range []struct {
		between class2test.Between
		then    class2test.Vector
		begins  bool
	}{{class2test.SaysConnect, session, true}, {class2test.SaysOK, session, true}, {class2test.WantsFDR, session, true}, {class2test.SaysConnect, class2test.Vector{1, 3}, false}} {
		pages := coded(3, session)
		pages[0].Follows = class2test.MoreDocs
		pages[2].Follows = class2test.LastPage + pri
		far := &class2test.Station{Session: session, Then: c.then, Pages: pages}
		withModem(t, class2test.Habits{Class: "2", Between: c.between}, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
			rings(chip, far)
			var separate []bool
			r := m.Receive(t.Context(), modem.Incoming{Store: func(_ context.Context, p modem.ReceivedPage) error {
				separate = append(separate, p.Separate)
				return nil
			}})
			if r.Status != status.OK || !slices.Equal(separate, []bool{false, c.begins, false}) {
				t.Errorf("%+v: %v, %v, %v\n%s", c, r.Status, r.Err, separate, r.Transcript)
			}
		})
	}
}
