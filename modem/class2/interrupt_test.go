package class2

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/at"
	"github.com/faxmesh/faxmesh/modem/class2/class2test"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
)

// plain returns modems that conform strictly to their class.
func plain() []class2test.Make {
	return []class2test.Make{{Name: "2", Habits: class2test.Habits{Class: "2"}}, {Name: "2.0", Habits: class2test.Habits{Class: "2.0"}}}
}

// testedMakes returns the plain modems, plus all makes in the long tests.
func testedMakes() []class2test.Make {
	if ground.Full {
		return append(plain(), class2test.Makes...)
	}
	return plain()
}

// Whoever hangs up and whenever, the reported result is accurate and the next call works.
// The short tests cover one stage per make and all stages for the plain classes.
func TestHangUps(t *testing.T) {
	ground.Long(t)
	type point struct {
		at   class2test.Stage
		page int
	}
	points := []point{{class2test.AtOnce, 0}, {class2test.InTraining, 0}, {class2test.InPage, 0}, {class2test.AfterPage, 0}, {class2test.InPage, 1}, {class2test.AfterPage, 1}}
	try := func(name string, h class2test.Habits, p point) {
		t.Run(fmt.Sprintf("%s, stage %d of page %d", name, p.at, p.page+1), func(t *testing.T) {
			far := &class2test.Station{Leaves: p.at, Page: p.page}
			withModem(t, h, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
				leftWhileSending(t, m, far)
				leftWhileReceiving(t, m, chip, p.at, p.page)
			})
		})
	}
	for i, make := range class2test.Makes {
		for n, p := range points {
			if ground.Full || n == i%len(points) {
				try(make.Name, make.Habits, p)
			}
		}
	}
	for _, p := range points {
		for _, class := range []string{"2", "2.0"} {
			try(class, class2test.Habits{Class: class}, p)
			try(class+" that does not end the data", class2test.Habits{Class: class, Abrupt: true}, p)
		}
	}
}

func leftWhileSending(t *testing.T, m *Modem, far *class2test.Station) {
	confirmed := 0
	out := modem.Outgoing{Number: "0302", Pages: letter(3), Confirmed: func(int) error { confirmed++; return nil }}
	r := m.Send(t.Context(), out)
	if r.Status == status.OK || r.Pages != confirmed || r.Pages != len(far.Got()) {
		t.Fatalf("%v, %d pages sent, %d confirmed, %d arrived\n%s", r.Status, r.Pages, confirmed, len(far.Got()), r.Transcript)
	}
	far.Leaves, out.First = class2test.Never, confirmed
	if r := m.Send(t.Context(), out); r.Status != status.OK || confirmed != 3 {
		t.Fatalf("the next call: %v, %v, %d confirmed\n%s", r.Status, r.Err, confirmed, r.Transcript)
	}
	checkArrived(t, far, 3)
}

func leftWhileReceiving(t *testing.T, m *Modem, chip *class2test.Modem, at class2test.Stage, page int) {
	session := class2test.Vector{0, 3, 0, 2, 0, 0, 0, 0}
	far := &class2test.Station{ID: "0302", Session: session, Pages: coded(3, session), Leaves: at, Page: page}
	stored := 0
	in := modem.Incoming{Store: func(_ context.Context, p modem.ReceivedPage) error {
		if want, _ := letter(3).Page(p.Index); !p.Image.Equal(want.Image) {
			t.Errorf("page %d is another one", p.Index+1)
		}
		stored++
		return nil
	}}
	rings(chip, far)
	if r := m.Receive(t.Context(), in); r.Status == status.OK || r.Pages != stored || stored > page+1 {
		t.Fatalf("%v, %d pages received, %d stored\n%s", r.Status, r.Pages, stored, r.Transcript)
	}
	stored, far.Leaves = 0, class2test.Never
	rings(chip, far)
	if r := m.Receive(t.Context(), in); r.Status != status.OK || stored != 3 {
		t.Fatalf("the next call: %v, %v, %d stored\n%s", r.Status, r.Err, stored, r.Transcript)
	}
}

// A modem that stops responding fails the call in bounded time and works again after a
// reset. The short tests cover one command per make.
func TestSilence(t *testing.T) {
	asked := []string{"ATD", "+FDT", "+FET", "ATA", "+FDR"}
	for i, make := range append(plain(), class2test.Makes...) {
		for n, cmd := range asked {
			if make.Class != "2" && cmd == "+FET" || !ground.Full && i > 1 && n != i%len(asked) {
				continue // the later classes have no +FET command
			}
			t.Run(make.Name+cmd, func(t *testing.T) {
				far := &class2test.Station{}
				h := make.Habits
				h.Silent = cmd
				withModem(t, h, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
					begun := time.Now()
					var r modem.Report
					if cmd == "ATA" || cmd == "+FDR" {
						session := class2test.Vector{0, 3}
						rings(chip, &class2test.Station{Session: session, Pages: coded(1, session)})
						r = m.Receive(t.Context(), modem.Incoming{})
					} else {
						r = m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)})
					}
					if r.Status == status.OK || r.Pages != 0 {
						t.Errorf("%+v", r)
					}
					if took := time.Since(begun); took > 5*time.Minute {
						t.Errorf("it took %v", took)
					}
					if r.Dialled != (cmd == "ATD") {
						t.Errorf("%s: the telephone may have rung: %v", cmd, r.Dialled)
					}
					if err := m.Reset(t.Context()); err != nil {
						t.Fatal(err)
					}
					if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.OK {
						t.Errorf("after a reset: %v, %v\n%s", r.Status, r.Err, r.Transcript)
					}
				})
			})
		}
	}
}

// Reset recovers a modem that an earlier process left in the middle of a page.
func TestResetInPage(t *testing.T) {
	session := class2test.Vector{0, 3}
	for _, make := range testedMakes() {
		withModem(t, make.Habits, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
			for _, cmds := range [][]string{{"ATD0302", "AT+FDT"}, {"ATA", "AT+FDR"}} {
				if cmds[0] == "ATA" {
					rings(chip, &class2test.Station{Session: session, Pages: coded(1, session)})
				}
				for _, cmd := range cmds {
					if code, _, err := m.do(t.Context(), cmd, replyTime); err != nil || code != at.OK && code != at.Connect {
						t.Fatalf("%s: %v, %v", cmd, code, err)
					}
				}
				if err := m.Reset(t.Context()); err != nil {
					t.Fatalf("after %s: %v", cmds[1], err)
				}
				if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.OK {
					t.Errorf("after %s: %v, %v", cmds[1], r.Status, r.Err)
				}
			}
		})
	}
}

// A cancelled call ends at once, its confirmed pages count, and the next call works.
func TestStop(t *testing.T) {
	for _, class := range []string{"2", "2.0"} {
		far := &class2test.Station{}
		withModem(t, class2test.Habits{Class: class, Hold: 500}, far, func(t *testing.T, m *Modem, chip *class2test.Modem) {
			ctx, cancel := context.WithCancel(t.Context())
			r := m.Send(ctx, modem.Outgoing{Number: "0302", Pages: letter(3), Confirmed: func(int) error { cancel(); return nil }})
			if r.Status != status.Aborted || r.Pages != 1 {
				t.Errorf("%+v", r)
			}
			ctx, cancel = context.WithCancel(t.Context())
			inPage := func(s modem.Stage) {
				if s.Name == "page" {
					cancel()
				}
			}
			if r := m.Send(ctx, modem.Outgoing{Number: "0302", Pages: letter(3), First: 1, Stage: inPage}); r.Status != status.Aborted || r.Pages != 0 {
				t.Errorf("%+v", r)
			}
			if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(3), First: 1}); r.Status != status.OK {
				t.Errorf("the next call: %+v", r)
			}
			checkArrived(t, far, 3)
		})
	}
}

// Cancelling a call while it rings stops the ringing.
func TestStopDialling(t *testing.T) {
	withModem(t, class2test.Habits{Class: "2"}, &class2test.Station{}, func(t *testing.T, m *Modem, chip *class2test.Modem) {
		reaches := chip.Dial
		var called *class2test.End
		chip.Dial = func(string) (caller *class2test.End, _ string) {
			caller, called = class2test.NewCall()
			return caller, ""
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if r := m.Send(ctx, modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.Aborted || !called.Over() {
			t.Errorf("%v, %v; over: %v", r.Status, r.Err, called.Over())
		}
		chip.Dial = reaches
		if r := m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(1)}); r.Status != status.OK {
			t.Errorf("the next call: %v, %v", r.Status, r.Err)
		}
	})
}

// cable is unplugged just before the last byte of a given write.
type cable struct {
	net.Conn
	until string
}

func (c *cable) Write(b []byte) (int, error) {
	if c.until == "" || !bytes.Contains(b, []byte(c.until)) {
		return c.Conn.Write(b)
	}
	if _, err := c.Conn.Write(b[:len(b)-1]); err != nil {
		return 0, err
	}
	return len(b), c.Conn.Close()
}

// Unplugging the modem at any point fails the call at once, and no unconfirmed page counts.
func TestUnplugged(t *testing.T) {
	session := class2test.Vector{0, 3}
	for _, make := range testedMakes() {
		class := make.Class
		for _, after := range []string{"ATD", "AT+FDT", "\x10,", "AT+FET", "ATA", "AT+FDR"} {
			if (after == "AT+FET") != (class == "2") && (after == "AT+FET" || after == "\x10,") {
				continue // pages end differently in each class
			}
			t.Run(make.Name+after, func(t *testing.T) {
				far := &class2test.Station{}
				withModem(t, make.Habits, far, func(t *testing.T, _ *Modem, chip *class2test.Modem) {
					other := class2test.New(make.Habits, chip.Dial)
					host, port := net.Pipe()
					var served sync.WaitGroup
					served.Go(func() { other.Serve(port) })
					defer served.Wait()
					wire := &cable{Conn: host}
					m, err := Open(t.Context(), wire, Config{Class: class})
					if err != nil {
						t.Fatal(err)
					}
					defer m.Close()
					wire.until = after
					begun, receives := time.Now(), after == "ATA" || after == "AT+FDR"
					stored := 0
					var r modem.Report
					if receives {
						rings(other, &class2test.Station{Session: session, Pages: coded(3, session)})
						r = m.Receive(t.Context(), modem.Incoming{Store: func(context.Context, modem.ReceivedPage) error { stored++; return nil }})
					} else {
						r = m.Send(t.Context(), modem.Outgoing{Number: "0302", Pages: letter(3), Confirmed: func(int) error { stored++; return nil }})
					}
					if r.Status != status.ModemFailure || r.Pages != stored || stored > 1 || time.Since(begun) > time.Minute {
						t.Errorf("%v after %v, %v; %d pages, %d of them confirmed\n%s", r.Status, time.Since(begun), r.Err, r.Pages, stored, r.Transcript)
					}
					if r.Dialled != (after == "ATD") || (r.Duration > 0) == (after == "ATD" || after == "ATA") {
						t.Errorf("dialled: %v, answered for %v", r.Dialled, r.Duration)
					}
				})
			})
		}
	}
}
