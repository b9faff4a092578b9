package class2

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class2/class2test"
	"github.com/faxmesh/faxmesh/modem/document"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// letter is a document of this many distinct pages.
type letter int

func (l letter) Len() int { return int(l) }

func (l letter) Page(i int) (modem.Page, error) {
	b := t4.NewBitmap(1728, 120)
	for y := 10; y < 110; y += 7 {
		for x := 20; x < 120-i; x++ {
			b.Row(y)[x] = byte(y*x + i)
		}
	}
	return modem.Page{Image: b, Resolution: t4.Standard}, nil
}

// fullCaps is a fax machine with every capability.
var fullCaps = class2test.Vector{1, 5, 2, 2, 3, 2, 0, 0}

// withModem runs try in virtual time with a driver, its simulated modem and a remote
// station.
//
//go:noinline
func withModem(t *testing.T, h class2test.Habits, far *class2test.Station, try func(t *testing.T, m *Modem, chip *class2test.Modem)) {
	synctest.Test(t, func(t *testing.T) {
		if far.ID == "" {
			far.ID = "+49 30 5550102"
		}
		if far.Can == (class2test.Vector{}) {
			far.Can = fullCaps
		}
		chip := class2test.New(h, func(string) (*class2test.End, string) {
			caller, called := class2test.NewCall()
			go far.Answer(called)
			return caller, ""
		})
		host, port := net.Pipe()
		var served sync.WaitGroup
		served.Go(func() { chip.Serve(port) })
		defer served.Wait()
		m, err := Open(t.Context(), host, Config{Class: h.Class})
		if err != nil {
			t.Fatal(err)
		}
		defer m.Close()
		try(t, m, chip)
	})
}

// rings starts an incoming call from far.
func rings(chip *class2test.Modem, far *class2test.Station) {
	caller, called := class2test.NewCall()
	go far.Call(caller)
	chip.Ring(called)
	synctest.Wait()
}

// coded returns the pages encoded for a session.
func coded(l letter, session class2test.Vector) (pages []class2test.Page) {
	for i := range l {
		page, _ := l.Page(int(i))
		pages = append(pages, class2test.Page{Data: document.Encode(page.Image, vector(session).session(), true)})
	}
	pages[len(pages)-1].Follows = class2test.LastPage
	return pages
}

// checkArrived checks that the station received each page of the letter exactly once.
func checkArrived(t *testing.T, far *class2test.Station, want letter) {
	t.Helper()
	n := 0
	for _, got := range far.Got() {
		if got.Verdict == class2test.Bad {
			continue
		}
		page, q := document.Decode(got.Data, vector(got.Session).session())
		original, _ := want.Page(n)
		if q.BadRows > 0 || q.Cut || !page.Image.Equal(original.Image) {
			t.Errorf("page %d is another one: %+v", n+1, q)
		}
		n++
	}
	if n != int(want) {
		t.Errorf("%d pages arrived, want %d", n, want)
	}
}

// Every make sends and receives three pages intact, without ECM and, if supported, with it.
func TestMakes(t *testing.T) {
	ground.Long(t)
	for _, make := range class2test.Makes {
		t.Run(make.Name, func(t *testing.T) {
			t.Run("sends", func(t *testing.T) { sends(t, make.Habits) })
			t.Run("receives", func(t *testing.T) { receives(t, make.Habits, class2test.Vector{0, 3, 0, 2, 0, 0, 0, 0}) })
			if !make.Corrects() {
				return
			}
			t.Run("sends without ECM", func(t *testing.T) {
				sendsTo(t, make.Habits, &class2test.Station{Can: class2test.Vector{1, 5, 2, 2, 1, 0, 0, 0}})
			})
			t.Run("receives with ECM", func(t *testing.T) { receives(t, make.Habits, class2test.Vector{0, 3, 0, 2, 1, 1, 0, 0}) })
		})
	}
}

func sends(t *testing.T, h class2test.Habits) {
	sendsTo(t, h, &class2test.Station{})
}

func sendsTo(t *testing.T, h class2test.Habits, far *class2test.Station) {
	withModem(t, h, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		var confirmed []int
		r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Station: "0301", Pages: letter(3), Confirmed: func(i int) error { confirmed = append(confirmed, i); return nil }})
		if r.Status != status.OK || r.Pages != 3 || !slices.Equal(confirmed, []int{0, 1, 2}) || r.Remote != "+49 30 5550102" {
			t.Fatalf("%v after %d pages, %v, confirmed %v\n%s", r.Status, r.Pages, r.Err, confirmed, r.Transcript)
		}
		checkArrived(t, far, 3)
	})
}

func receives(t *testing.T, h class2test.Habits, session class2test.Vector) {
	far := &class2test.Station{ID: "0302", Session: session, Pages: coded(3, session)}
	withModem(t, h, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		for range 2 { // the second call behaves like the first
			rings(chip, far)
			n := 0
			r := m.Receive(t.Context(), modem.Incoming{Station: "0301", Store: func(_ context.Context, p modem.ReceivedPage) error {
				want, _ := letter(3).Page(n)
				if p.Index != n || !p.Image.Equal(want.Image) || p.Resolution != t4.Standard {
					t.Errorf("page %d comes as %d, %v", n, p.Index, p.Resolution)
				}
				n++
				return nil
			}})
			if r.Status != status.OK || r.Pages != 3 || n != 3 || r.Remote != "0302" {
				t.Fatalf("%v after %d pages, %d stored, %v\n%s", r.Status, r.Pages, n, r.Err, r.Transcript)
			}
		}
	})
}

// A quoted argument cannot terminate its command.
func TestQuoted(t *testing.T) {
	for text, want := range map[string]string{"+49 30 5550102": `"+49 30 5550102"`, "a\"\rATH": `"aATH"`, strings.Repeat("1", 30): `"` + strings.Repeat("1", 20) + `"`, "Müller": `"Mller"`} {
		if got := quoted(text); got != want {
			t.Errorf("%q is %s, want %s", text, got, want)
		}
	}
}

func TestVectors(t *testing.T) {
	for _, d := range dialects {
		for _, v := range []vector{{}, {1, 5, 2, 2, 3, 1, 0, 7}, {0, 3, 0, 2, 1, 0, 0, 4}} {
			if got, ok := d.read(d.write(v)); !ok || got != v {
				t.Errorf("class %s: %v is read as %v, %v", d.class, v, got, ok)
			}
		}
	}
	for text, want := range map[string]vector{"+FDCC: (0,1),(0-5),(0-2),(0-2),(0-3),(0),(0),(0-7)": {1, 5, 2, 2, 3, 0, 0, 7}, "1,3,2,2,1,0,0,0": {1, 3, 2, 2, 1}} {
		if got, ok := dialects["2"].parseRanges(text); !ok || got != want {
			t.Errorf("%q: %v, %v", text, got, ok)
		}
	}
	if _, ok := dialects["2"].parseRanges("nonsense"); ok {
		t.Error("nonsense is read")
	}
	if s := (vector{1, 5, 0, 2, 3, 2, 0, 0}).session(); s.Coding() != "MMR" {
		t.Errorf("%v", s)
	}
}

// The duration of a call starts at the answer and excludes ringing.
func TestDuration(t *testing.T) {
	withModem(t, class2test.Habits{Class: "2"}, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		reaches := chip.Dial
		chip.Dial = func(number string) (*class2test.End, string) {
			time.Sleep(20 * time.Second)
			return reaches(number)
		}
		r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)})
		if r.Status != status.OK || r.Duration <= 0 || r.Duration >= 20*time.Second {
			t.Errorf("%v after %v", r.Status, r.Duration)
		}
		chip.Dial = func(string) (*class2test.End, string) { return nil, "BUSY" }
		if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Duration != 0 {
			t.Errorf("a busy number: %v", r.Duration)
		}
	})
}

// ringing is a letter that triggers an incoming call when its page is loaded.
type ringing struct {
	letter
	ring func()
}

func (r *ringing) Page(i int) (modem.Page, error) {
	if r.ring != nil {
		r.ring()
		r.ring = nil
	}
	return r.letter.Page(i)
}

// No call is dialled while the line rings, even if ringing starts after the call parameters
// were set.
func TestGlare(t *testing.T) {
	session := class2test.Vector{0, 3}
	far := &class2test.Station{Session: session, Pages: coded(1, session)}
	withModem(t, class2test.Habits{Class: "2"}, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		doc := &ringing{letter: 1, ring: func() { rings(chip, far) }}
		if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: doc}); r.Status != status.Glare || r.Duration > 0 {
			t.Errorf("%v, %v\n%s", r.Status, r.Err, r.Transcript)
		}
		if _, err := m.WaitRing(t.Context()); err != nil {
			t.Errorf("the call is not answered: %v", err)
		}
	})
}
