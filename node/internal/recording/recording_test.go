package recording

import (
	"bytes"
	"errors"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/test/ground"
)

func config(t *testing.T) Config {
	return Config{Node: "north", Dir: t.TempDir(), KeyDir: t.TempDir(), Admit: func(int64) error { return nil }, Deleted: func(string) bool { return false }, Log: slog.New(slog.DiscardHandler)}
}

// record makes a call with the given number of 60 kB packets, and reports whether it was recorded.
func record(r *Recorder, c calls.Call, packets int) bool {
	tap, end := r.Begin(c)
	if tap == nil {
		return false
	}
	for range packets {
		tap(modem.Packet{Data: make([]byte, 60000)})
		synctest.Wait()
	}
	end(c, nil)
	r.Wait()
	return true
}

func TestEndsByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config(t)
		call := func(id, line string, want bool) { // each after a restart
			t.Helper()
			if record(Open(cfg), calls.Call{ID: id, Node: "north", Line: line}, 1) != want {
				t.Errorf("call %s: want recorded = %t", id, want)
			}
		}
		call("a", "line1", false)
		Open(cfg).setPlan(calls.Plan{Line: "North/LINE1", Calls: 1, Hours: 1})
		call("b", "line2", false)
		call("c", "line1", true)
		call("d", "line1", false)
		Open(cfg).setPlan(calls.Plan{Calls: 2, Hours: 1})
		call("e", "line2", true)
		time.Sleep(time.Hour)
		call("f", "line2", false)

		os.Remove(filepath.Join(cfg.Dir, "e", indexFile)) // as after a crash
		r := Open(cfg)
		go chore.Runner{}.Run(t.Context(), r.Chore())
		for _, want := range []int{1, 0} {
			if left, _ := filepath.Glob(filepath.Join(cfg.Dir, "?")); len(left) != want || len(r.all()) != want {
				t.Errorf("%v are left, want %d", left, want)
			}
			time.Sleep(lifetime)
		}
	})
}

func TestProblems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			name, number, want string
			admit              func(int64) error
			segments           int
		}{
			{"PIN", "0301,,****#", calls.RecordingSecret, func(size int64) error {
				if size != int64(len(fileHeader)) {
					t.Error("packets were stored")
				}
				return nil
			}, 1},
			{"full disk", "0301", calls.RecordingCut, func(int64) error { return errors.New("full") }, 0},
			{"stalled disk", "0301", calls.RecordingCut, func(int64) error { time.Sleep(time.Hour); return nil }, maxQueued + 2},
		} {
			cfg := config(t)
			cfg.Admit = c.admit
			r := Open(cfg)
			r.setPlan(calls.Plan{Calls: 1, Hours: 1})
			record(r, calls.Call{ID: "a", Direction: calls.Out, Number: c.number}, 80)
			if x := r.all()[0]; x.Problem != c.want || x.Segments != c.segments {
				t.Errorf("%s: %+v", c.name, x)
			}
		}
	})
}

func TestWiresharkReadsIt(t *testing.T) {
	ground.Peer(t, "tshark")
	file := []byte(fileHeader)
	for _, from := range []string{"192.0.2.1:5060", "[2001:db8::1]:5060"} {
		file = appendPacket(file, modem.Packet{At: time.UnixMilli(1500), From: netip.MustParseAddrPort(from), To: netip.MustParseAddrPort("192.0.2.2:5061"), Data: []byte("BYE sip:1@hosts SIP/2.0\r\n\r\n")})
	}
	cmd := exec.Command("tshark", strings.Fields("-n -r - -o ip.check_checksum:TRUE -o udp.check_checksum:TRUE -T fields -E separator=, "+
		"-e frame.time_epoch -e ip.src -e ipv6.src -e ip.checksum.status -e udp.checksum.status -e sip.Method")...)
	cmd.Stdin, cmd.Stderr = bytes.NewReader(file), io.Discard
	if got, err := cmd.Output(); err != nil || string(got) != "1.500000000,192.0.2.1,,1,1,BYE\n1.500000000,,2001:db8::1,,1,BYE\n" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestDamagedKeyIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config(t)
		for _, id := range []string{"a", "b"} {
			r := Open(cfg)
			r.setPlan(calls.Plan{Calls: 1, Hours: 1})
			record(r, calls.Call{ID: id}, 1)
			if got := Open(cfg).all(); len(got) != 1 || got[0].Call.ID != id {
				t.Fatalf("after call %s: %+v", id, got)
			}
			if err := os.Truncate(filepath.Join(cfg.KeyDir, "key"), 5); err != nil {
				t.Fatal(err)
			}
		}
	})
}
