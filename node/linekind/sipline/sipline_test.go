package sipline

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/station"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

var quiet = slog.New(slog.DiscardHandler)

func TestBadSettings(t *testing.T) {
	for given, want := range map[string]string{
		"SERVER=":                           "SERVER is missing",
		"SERVER=sip:pbx":                    "is not valid",
		"PASSWORD=a PASSWORDFILE=b":         "cannot be combined",
		"PASSWORDFILE=absent":               "[LINE1] PASSWORDFILE: ",
		"DIALPREFIX=0,":                     "only digits",
		"ADVERTISE=example.org":             "ADVERTISE must be an IP address",
		"ALLOW=192.0.2.1,192.0.2/8":         `not "192.0.2/8"`,
		"MEDIAPORTS=30000":                  "range of ports",
		"MEDIAPORTS=30001-30005 CHANNELS=3": "has 2 even ports",
		"NUMBERS=030120..03019":             "not a number or block",
		"CALLEDHEADER=To:":                  "not the name of a SIP header",
		"T38=first SRTP=require":            "not encrypted",
		"CHANNELS=1001":                     "from 1 to 1000",
	} {
		trunk, err := Open(linekind.TrunkOpening{Settings: t.TempDir(), Log: quiet}, append([]string{"SERVER=127.0.0.1"}, strings.Fields(given)...)...)
		if err == nil {
			trunk.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", given, err, want)
		}
	}
}

func TestModemSettings(t *testing.T) {
	opened, err := Open(linekind.TrunkOpening{Log: quiet}, "SERVER=127.0.0.1", "SIPADDRESS="+ground.Address(t, "trunk"), "SIPPORT=5078", "PING=0", "MAXRATE=9600", "NOECM=1", "NOJBIG=1")
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	if o := opened.(*trunk).options; o.MaxRate.BitsPerSecond() != 9600 || !o.NoECM || !o.NoJBIG {
		t.Errorf("highest rate %v, no ECM %v, no JBIG %v; want 9600, true and true", o.MaxRate, o.NoECM, o.NoJBIG)
	}
}

func TestBlocks(t *testing.T) {
	all, err := parseBlocks("+49 30 1234-5X, 0405550008..0405550010, 621, +49891234XXXX")
	if err != nil {
		t.Fatal(err)
	}
	for number, want := range map[string]bool{
		"+4930123457": true, "004930123450": true, "030123459": true, "+4930123460": false, "+49405550010": true, "+49405550011": false,
		"621": true, "+49301111621": false, "457": false, "08912349999": true, "": false, "fax": false,
	} {
		if all.with("").Contain(number) != want {
			t.Errorf("contain(%q) = %v", number, !want)
		}
	}
	if got := all.expand(); len(got) != 14 || got[9] != "+4930123459" || !slices.Equal(got[10:], []string{"0405550008", "0405550009", "0405550010", "621"}) {
		t.Errorf("expanded to %v", got)
	}
}

// A dialog that a crash left in the journal is ended at the next start.
func TestByeAfterRestart(t *testing.T) {
	ip := ground.Address(t, "trunk")
	carrier, err := net.ListenPacket("udp", ip+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer carrier.Close()
	dir := t.TempDir()
	before, _, err := openJournal(filepath.Join(dir, "line1"), quiet)
	if err != nil {
		t.Fatal(err)
	}
	before.Save(sip.Dialog{CallID: "interrupted", Local: "<sip:1@pbx>;tag=ours", Remote: "<sip:2@pbx>;tag=theirs", Target: "sip:2@pbx",
		Seq: 1, Transport: sip.UDP, Peer: netip.MustParseAddrPort(carrier.LocalAddr().String())})
	if err := os.WriteFile(filepath.Join(before.dir, "torn"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	opened, err := Open(linekind.TrunkOpening{State: dir, Log: quiet}, "SERVER="+carrier.LocalAddr().String(), "SIPADDRESS="+ip, "SIPPORT=5070", "PING=0")
	if err != nil {
		t.Fatal(err)
	}
	defer opened.Close()
	buf := make([]byte, 2000)
	carrier.SetReadDeadline(time.Now().Add(time.Minute))
	n, from, err := carrier.ReadFrom(buf)
	first, headers, _ := strings.Cut(string(buf[:n]), "\r\n")
	if err != nil || !strings.HasPrefix(first, "BYE sip:2@pbx") || !strings.Contains(headers, "interrupted") {
		t.Fatalf("received %q, %v", buf[:n], err)
	}
	carrier.WriteTo([]byte("SIP/2.0 200 OK\r\n"+headers), from)
	opened.(*trunk).ending.Wait()
	if files, err := os.ReadDir(before.dir); err != nil || len(files) != 0 {
		t.Errorf("the journal still has %v, %v", files, err)
	}
}

type blankPage struct{}

func (blankPage) Len() int { return 1 }
func (blankPage) Page(int) (modem.Page, error) {
	return modem.Page{Image: t4.NewBitmap(1728, 50), Resolution: t4.Fine}, nil
}

// A call that fails in T.38 is followed by one in G.711, and the reverse. The called end hangs up
// at the training, so each call takes a few seconds.
func TestCalls(t *testing.T) {
	ground.Long(t, "package modem/sip places calls in virtual time")
	ground.Bulk(t)
	ip := ground.Address(t, "trunk")
	for i, c := range []struct {
		known, want station.Media
		t38         bool
	}{{"", station.G711, true}, {station.G711, station.T38, false}} {
		t.Run(fmt.Sprintf("after %q", c.known), func(t *testing.T) {
			t.Parallel()
			var ends [2]linekind.Trunk
			for end := range ends {
				trunk, err := Open(linekind.TrunkOpening{Log: quiet}, "SIPADDRESS="+ip, "PING=0",
					fmt.Sprint("SIPPORT=", 5080+2*i+end), fmt.Sprint("SERVER=", ip, ":", 5080+2*i+1-end))
				if err != nil {
					t.Fatal(err)
				}
				defer trunk.Close()
				ends[end] = trunk
			}
			caller, called := ends[0].Channel(), ends[1].Channel()
			media := caller.(*channel).media
			media.learn("0301", c.known, time.Hour)
			out := modem.Outgoing{Number: "0301", Pages: blankPage{}, Confirmed: func(int) error { return nil }}
			for refusal, want := range map[modem.Refusal]status.Code{modem.RefuseBusy: status.Busy, modem.RefuseUnavailable: status.TrunkUnavailable} {
				ends[1].SetOverflow(refusal)
				if rep := caller.Send(t.Context(), out); rep.Status != want || rep.Known != (station.Known{}) {
					t.Errorf("without a channel: %v, learning %+v; want %v", rep.Status, rep.Known, want)
				}
			}
			ctx, hangUp := context.WithCancel(t.Context())
			defer hangUp()
			received := make(chan struct{})
			go func() {
				defer close(received)
				if _, err := called.WaitRing(ctx); err == nil {
					called.Receive(ctx, modem.Incoming{Stage: func(s modem.Stage) {
						if s.Name == "training" {
							hangUp()
						}
					}})
				}
			}()
			rep := caller.Send(t.Context(), out)
			hangUp()
			<-received
			if limit := rep.Known.Advise(time.Now()).MaxRate; c.known == "" && limit != line.V21 {
				t.Errorf("the first failure also limited the rate to %v", limit)
			}
			next := media.choose("0301").trial.media
			if t38 := caller.(*channel).phone.LastCall().T38; t38 != c.t38 || next != c.want {
				t.Errorf("T.38 %v, ended %v, next call in %q; want %v and %q\n%s", t38, rep.Status, next, c.t38, c.want, rep.Transcript)
			}
		})
	}
}

func TestChosenHeaderOverridesTheLesson(t *testing.T) {
	for given, want := range map[string]int{"SERVER": 0, "CALLERIDHEADER": 1} {
		if got := overriddenLessons(settings.Line{Own: values{"T38": automatic, "CALLERIDHEADER": "From"}, Given: []string{given}}); len(got) != want {
			t.Errorf("giving %s overrides %v", given, got)
		}
	}
}
