//go:build linux

package main

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/interop/lab"
)

const testSpeed = 4

func needPeers(t *testing.T, programs ...string) {
	t.Helper()
	ground.Peer(t)
	if missing := lab.Missing(programs...); missing != nil {
		t.Fatal(fmt.Errorf("not installed: %s", strings.Join(missing, ", ")))
	}
}

// TestPeers makes one call of each kind that the programs support, at the highest rate,
// concurrently.
func TestPeers(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of modem/class1")
	needPeers(t, "gs", "efax")
	ecm, plain := lab.Mode{ECM: true, Coding: "MMR", Rate: line.V17x14400}, lab.Mode{Coding: "MH", Rate: line.V17x14400}
	callPeers(t, []row{
		{from: faxmesh, to: faxmesh, mode: ecm, pages: 2},
		{from: faxmesh, to: efax, mode: plain, pages: 1},
		{from: efax, to: faxmesh, mode: plain, pages: 1},
		{from: faxmesh, to: faxmesh, mode: ecm, pages: 2, weather: weather{"cut at 20 s", lab.Weather{Cut: 20 * time.Second}, false}},
	})
}

func TestHylaFAX(t *testing.T) {
	needPeers(t, "gs")
	if err := lab.MissingHylaFAX(); err != nil {
		t.Fatal(err)
	}
	ecm := lab.Mode{ECM: true, Coding: "MMR", Rate: line.V17x14400}
	jbig := lab.Mode{ECM: true, Coding: "JBIG", Rate: line.V17x14400}
	callPeers(t, []row{
		{from: faxmesh, to: hylafax, mode: jbig, pages: 2},
		{from: hylafax, to: faxmesh, mode: jbig, pages: 2},
		{from: faxmesh, to: hylafax, mode: ecm, pages: 1},
		{from: hylafax, to: faxmesh, mode: ecm, pages: 1},
	})
}

// callPeers makes the calls concurrently, since they mostly wait.
func callPeers(t *testing.T, rows []row) {
	f, err := newFixture(t.Context(), rows)
	if err != nil {
		t.Fatal(err)
	}
	defer f.close()
	verdicts := make([]verdict, len(rows))
	var calls sync.WaitGroup
	for i, r := range rows {
		calls.Go(func() {
			l, err := f.open(batch{speed: testSpeed, rows: []row{r}}, fmt.Sprint(50+i))
			if err != nil {
				verdicts[i].wrong = err.Error()
				return
			}
			defer l.close()
			verdicts[i] = l.call(t.Context(), r)
		})
	}
	calls.Wait()
	for i, r := range rows {
		v := verdicts[i]
		t.Logf("%s %.1f s off hook; %s", r, v.offHook.Seconds(), v.note)
		if v.wrong != "" {
			t.Errorf("%s: %s\n== %s\n%s\n== %s\n%s", r, v.wrong, r.from, v.sent.Log, r.to, v.received.Log)
		}
		if r.weather.Cut > 0 && (v.sent.OK || v.received.OK) {
			t.Errorf("a call that was cut succeeded: sender %v, receiver %v", v.sent.OK, v.received.OK)
		}
	}
}

// TestExchange checks that the exchange's result for a number reaches the report, and that
// invalid options are rejected.
func TestExchange(t *testing.T) {
	t.Parallel()
	needPeers(t)
	dir := t.TempDir()
	program, err := lab.Build(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Run("nobody there", func(t *testing.T) { callUnknownNumber(t, program, dir) })
	t.Run("refuses", func(t *testing.T) {
		for _, args := range [][]string{
			{"--lines=2"}, {"--directory", dir, "--lines=0"}, {"--directory", dir, "--echo=25"}, {"--directory", dir, "--delay=0"},
			{"--directory", dir, "--delay=9000"}, {"--directory", dir, "--drop=1,x"}, {"--directory", dir, "--number="}, {"--directory", dir, "extra"},
		} {
			if out, err := exec.Command(program, args...).CombinedOutput(); err == nil || !strings.Contains(string(out), "usage:") {
				t.Errorf("softexchange %v: %v\n%s", args, err, out)
			}
		}
	})
}

func callUnknownNumber(t *testing.T, program, dir string) {
	x, err := lab.StartExchange(lab.Plan{Program: program, Dir: dir, Lines: 1, Prefix: "555", Speed: testSpeed})
	if err != nil {
		t.Fatal(err)
	}
	defer x.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	m, err := (&lab.Faxmesh{Terminal: x.Terminal(1), Speed: testSpeed}).Open(ctx, modem.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	page, err := lab.ReadTIFF("../../cmd/faxmeshd/demo/referral.tif")
	if err != nil {
		t.Fatal(err)
	}
	if report := m.Send(ctx, modem.Outgoing{Number: x.Number(90), Pages: page}); report.Status != status.Busy {
		t.Errorf("a busy number: %v (%v)", report.Status, report.Err)
	}
	if report := m.Send(ctx, modem.Outgoing{Number: x.Number(77), Pages: page}); report.Status != status.NoAnswer {
		t.Errorf("a number that does not exist: %v (%v)", report.Status, report.Err)
	}
}
