package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

func TestDensePage(t *testing.T) {
	file, err := densePage()
	if err != nil {
		t.Fatal(err)
	}
	if len(file) < documentSize || len(file) > documentSize*11/10 {
		t.Errorf("it has %d bytes, want about %d", len(file), documentSize)
	}
	doc, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil || doc.Len() != 1 {
		t.Errorf("it has not one page: %v", err)
	}
}

func TestParseStat(t *testing.T) {
	pid, parent, got := parseStat("71 (a) b) S 70 1 1 0 -1 0 9 9 0 0 100 20 300 4 20 0")
	if pid != 71 || parent != 70 || got != (processTime{1200 * time.Millisecond, 3040 * time.Millisecond}) {
		t.Errorf("process %d of %d has used %+v", pid, parent, got)
	}
	if pid, _, _ := parseStat(""); pid != 0 {
		t.Errorf("an empty file describes process %d", pid)
	}
}

func TestRateMustBeSustained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for took, sustained := range map[time.Duration]bool{100 * time.Millisecond: true, 200 * time.Millisecond: false} {
			err := atRate(t.Context(), 400, 100, func(context.Context, int) error {
				time.Sleep(took)
				return nil
			})
			if (err == nil) != sustained {
				t.Errorf("with submissions of %v: %v", took, err)
			}
		}
	})
}

func TestPercentile(t *testing.T) {
	var times []time.Duration
	for n := range 20 {
		times = append(times, time.Duration(n+1))
	}
	for p, want := range map[int]time.Duration{50: 10, 95: 19, 99: 20, 100: 20, 1: 1} {
		if got := percentile(times, p); got != want {
			t.Errorf("p%d of 1 to 20 is %d, want %d", p, got, want)
		}
	}
}

// TestRate checks that the operations of all concurrent clients are counted.
func TestRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var made atomic.Int64
		got, err := rate(t.Context(), 3, time.Second, func(_ context.Context, client int) error {
			time.Sleep(100 * time.Millisecond)
			made.Add(int64(client + 1))
			return nil
		})
		if err != nil || got != 30 || made.Load() != 10*(1+2+3) {
			t.Errorf("%v a second, the numbers of their clients add up to %d, %v", got, made.Load(), err)
		}
		if _, err := rate(t.Context(), 2, time.Minute, func(context.Context, int) error { return errors.New("refused") }); err == nil {
			t.Error("a client that fails is not told")
		}
	})
}

// TestRecords checks that a ledger accepts the generated commands.
func TestRecords(t *testing.T) {
	jobs, received := 0, 0
	for i := range 8 {
		for _, c := range recordOf(i) {
			if _, err := ledger.Encode(c); err != nil {
				t.Fatal(err)
			}
			switch c := c.(type) {
			case ledger.Finish:
				jobs++
				if c.State != fax.Done {
					t.Errorf("record %d is %s", i, c.State)
				}
			case ledger.Receive:
				received++
			}
		}
	}
	if jobs != 2 || received != 6 {
		t.Errorf("%d faxes sent and %d received, want 2 and 6", jobs, received)
	}
}

// TestRequested checks the parsing of sendfax's output.
func TestRequested(t *testing.T) {
	if err := requested([]byte("request id is 17 (group id 16) for host 127.0.0.1 (1 file)\n")); err != nil {
		t.Error(err)
	}
	if err := requested([]byte("425 Cannot create data socket\n")); err == nil || !strings.Contains(err.Error(), "425") {
		t.Error(err)
	}
}

// TestRateCounts checks that refusals are retried without being counted and that other
// errors end the measurement.
func TestRateCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		perSecond, err := rate(t.Context(), 1, time.Second, func(context.Context, int) error {
			time.Sleep(400 * time.Millisecond)
			if tries++; tries < 3 {
				return errNotTaken
			}
			return nil
		})
		if err != nil || tries != 3 || perSecond != 1/1.2 {
			t.Errorf("%d tries, %.3f a second, %v", tries, perSecond, err)
		}
		for _, never := range []error{errNotTaken, io.ErrUnexpectedEOF} {
			if _, err := rate(t.Context(), 2, time.Second, func(context.Context, int) error {
				time.Sleep(time.Second)
				return never
			}); err == nil {
				t.Errorf("%v is no error", never)
			}
		}
	})
}

// TestHylaClient runs the client against a fake hfaxd.
func TestHylaClient(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	data, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer data.Close()
	heard := make(chan string, 1)
	go func() { heard <- fakeHfaxd(ln, data) }()
	c, err := dialHylaFAX(t.Context(), ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := c.submit(t.Context(), []byte("document")); err != nil {
		t.Fatal(err)
	}
	c.conn.Close()
	got := <-heard
	for _, want := range []string{"STOT<document>", "JPARM DOCUMENT /tmp/doc7", "JSUBM"} {
		if !strings.Contains(got, want) {
			t.Errorf("the server has not heard %q:\n%s", want, got)
		}
	}
}

// fakeHfaxd serves one session and returns the commands it received.
func fakeHfaxd(ln, data net.Listener) (heard string) {
	c, err := ln.Accept()
	if err != nil {
		return err.Error()
	}
	defer c.Close()
	port := data.Addr().(*net.TCPAddr).Port
	say := func(line string) { _, _ = io.WriteString(c, line+"\r\n") } // the client reports errors
	say("220 ready")
	for buffer := make([]byte, 1024); ; {
		n, err := c.Read(buffer)
		if err != nil {
			return heard
		}
		command := strings.TrimSpace(string(buffer[:n]))
		heard += command
		switch word, _, _ := strings.Cut(command, " "); word {
		case "PASV":
			say("227 Entering passive mode (127,0,0,1," + strconv.Itoa(port>>8) + "," + strconv.Itoa(port&255) + ")")
		case "STOT":
			say("150 FILE: /tmp/doc7 (Opening new data connection).")
			if d, err := data.Accept(); err == nil {
				content, _ := io.ReadAll(d)
				heard += "<" + string(content) + ">"
			}
			say("226 Transfer complete (FILE: /tmp/doc7).")
		case "JNEW":
			say("200 New job created: jobid: 42 groupid: 42.")
		case "JPARM":
			say("213 set.")
		default:
			say("200 done.")
		}
		heard += "\n"
	}
}

func TestBadClusterArguments(t *testing.T) {
	for _, args := range [][]string{{"-parts", "weather"}, {"-kills", "0"}, {"-slice", "0s"}, {"-records", "-1"},
		{"-nodes", "4"}, {"-nodes", "1,1"}, {"-clients", "0"}, {"-peers", "efax"}, {"-jobs", "9"}, {"more"}} {
		if _, err := measureCluster(args, io.Discard); err == nil {
			t.Errorf("%q was taken", args)
		}
	}
}

// TestMissing checks that a part that cannot be measured is missed with a reason and does
// not stop the other parts.
func TestMissing(t *testing.T) {
	b := &clusterBench{records: 5, nodes: []int{1}, clients: []int{16}, peers: []string{viaHfaxd}}
	for _, part := range clusterParts {
		all := b.missing(part, nil, errors.New("port 4559 is busy"))
		if len(all) == 0 {
			t.Errorf("%s has no bars", part)
		}
		for _, m := range all {
			if m.OK || m.Info || m.Bar == 0 || m.Reason != "port 4559 is busy" {
				t.Errorf("%s: %+v", part, m)
			}
		}
	}
	if rest := b.missing("leader", []bar{atMost(leaderlessName, 1, maxLeaderless)}, io.ErrUnexpectedEOF); len(rest) != 1 || rest[0].Name != handOverName {
		t.Errorf("beside what was measured: %+v", rest)
	}
	var out bytes.Buffer
	// A missing binary fails every part.
	bars, err := measureCluster([]string{"-parts", "leader,takeover", "-program", "/nonexistent/faxmeshd"}, &out)
	if err != nil || len(bars) != 3 || bars[0].OK || bars[2].OK || !strings.Contains(bars[2].Reason, "no such file") {
		t.Errorf("%+v, %v", bars, err)
	}
}

func TestLongestGap(t *testing.T) {
	at := func(ms int) time.Time { return time.UnixMilli(int64(ms)) }
	for _, c := range []struct {
		moments []time.Time
		want    time.Duration
	}{
		{nil, 0},
		{[]time.Time{at(1), at(90), at(99)}, 0}, // all before
		{[]time.Time{at(1), at(90), at(130), at(140)}, 40 * time.Millisecond},   // the gap that spans from counts
		{[]time.Time{at(90), at(101), at(102), at(160)}, 58 * time.Millisecond}, // later
	} {
		if got := longestGap(c.moments, at(100)); got != c.want {
			t.Errorf("%v: %v, want %v", c.moments, got, c.want)
		}
	}
}
