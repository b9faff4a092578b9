package dispatch

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/test/ground"
)

// town simulates the stations called in a day, by the last digit of their numbers: 1 is
// busy a few times, 2 never answers, 3 fails training, 4 hangs up after the first page
// once. All others receive normally.
type town struct {
	t     *testing.T
	rules map[string]string // first digit -> node

	mu     sync.Mutex
	onLine map[string]string // number -> job
	lines  map[string]string // line -> job
	calls  map[string]int    // by number
	pages  map[string]int    // by job
	begun  map[string]time.Time
}

// dial returns the dialler for a node's lines.
func (w *town) dial(node string, c *cluster) dialler {
	return func(ctx context.Context, line, job string, out modem.Outgoing) modem.Report {
		w.enter(node, line, job, out.Number)
		c.setLine(node, line, "sending")
		defer func() {
			w.mu.Lock()
			delete(w.onLine, out.Number)
			delete(w.lines, line)
			w.mu.Unlock()
			c.setLine(node, line, "free")
		}()
		w.mu.Lock()
		call := w.calls[out.Number]
		w.mu.Unlock()
		pause := func(d time.Duration) bool {
			select {
			case <-time.After(d):
				return true
			case <-ctx.Done():
				return false
			}
		}
		if !pause(20 * time.Second) {
			return modem.Report{Status: status.Aborted}
		}
		switch out.Number[len(out.Number)-1] {
		case '1':
			if call <= 3 {
				return modem.Report{Status: status.Busy}
			}
		case '2':
			return modem.Report{Status: status.NoAnswer}
		case '3':
			return modem.Report{Status: status.TrainingFailed}
		}
		for page := out.First; page < out.Pages.Len(); page++ {
			if !pause(40 * time.Second) {
				return modem.Report{Status: status.Aborted}
			}
			w.mu.Lock()
			w.pages[job]++
			w.mu.Unlock()
			if err := out.Confirmed(page); err != nil {
				return modem.Report{Status: status.Aborted, Err: err}
			}
			if out.Number[len(out.Number)-1] == '4' && call == 1 && page+1 < out.Pages.Len() {
				return modem.Report{Status: status.Disconnected, Pages: 1}
			}
		}
		return modem.Report{Status: status.OK, Pages: out.Pages.Len() - out.First}
	}
}

// enter checks the invariants at the start of a call.
func (w *town) enter(node, line, job, number string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if other, on := w.onLine[number]; on {
		w.t.Errorf("%s is called for %s while it is called for %s", number, job, other)
	}
	if other, on := w.lines[line]; on {
		w.t.Errorf("line %s calls for %s while it calls for %s", line, job, other)
	}
	if rule := w.rules[number[:1]]; rule != "" && rule != node {
		w.t.Errorf("%s is called from %s, and a dial rule gives it to %s", number, node, rule)
	}
	w.onLine[number], w.lines[line] = job, job
	w.calls[number]++
	if _, again := w.begun[job]; !again {
		w.begun[job] = time.Now()
	}
}

// TestDay sends 200 faxes in a day (2000 with FAXMESH_TEST_FULL=1) from three nodes with
// four lines each. Stations are busy, silent or faulty, some faxes are scheduled for the
// night, and the leader changes twice. No number or line has two calls at once, no fax goes
// early or from the wrong node, each page arrives once, and every fax ends in the expected
// state.
func TestDay(t *testing.T) {
	ground.Long(t)
	t.Setenv("TMPDIR", inMemory(t))
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		delete(c.lines, "souths1")
		w := &town{t: t, rules: map[string]string{"2": "n1", "3": "n2"}, onLine: map[string]string{}, lines: map[string]string{},
			calls: map[string]int{}, pages: map[string]int{}, begun: map[string]time.Time{}}
		names, dirs := []string{"n0", "n1", "n2"}, []string{t.TempDir(), t.TempDir(), t.TempDir()}
		var commands []ledger.Command
		for prefix, node := range w.rules {
			commands = append(commands, ledger.PutNode{Node: fax.Node{Name: node, Fingerprint: fmt.Sprintf("%064x", prefix[0])}},
				ledger.PutDialRule{Rule: fax.DialRule{Prefix: prefix, Node: node}})
		}
		c.applyAll(commands)
		for _, name := range names {
			for l := range 4 {
				c.setLine(name, fmt.Sprint(name, "-", l), "free")
			}
		}
		up := make([]*server, len(names))
		lead := func(leader int) {
			for i, name := range names {
				if up[i] != nil {
					up[i].close()
				}
				up[i] = c.serve(name, i == leader, dirs[i], w.dial(name, c))
			}
		}
		lead(0)
		faxes, stations := ground.Size(200, 2000), ground.Size(40, 400)
		night := fax.At(time.Now().Add(18 * time.Hour))
		var ids []string
		late := map[string]bool{}
		for i := range faxes {
			s := submit(fmt.Sprintf("f%04d", i), fmt.Sprintf("%d%03d%d", 1+i%4, i%stations, i%stations%10), 1+i%3).(ledger.Submit)
			s.Job.Home = names[i%3]
			if i%10 == 7 {
				s.Job.NotBefore, late[s.Job.ID] = night, true
			}
			ids = append(ids, s.Job.ID)
			c.applyAll([]ledger.Command{s})
			if i%20 == 19 { // twenty at once, as a batch job does
				c.mu.Lock()
				c.ringLocked()
				c.mu.Unlock()
				time.Sleep(6 * time.Minute)
			}
			if third := faxes / 3; i == third || i == 2*third {
				lead(i / third)
			}
		}
		time.Sleep(24 * time.Hour)
		for _, s := range up {
			s.close()
		}
		ends := map[fax.State]int{}
		for _, id := range ids {
			j := c.job(id)
			ends[j.State]++
			want := fax.Done
			if strings.ContainsAny(j.Number[len(j.Number)-1:], "23") {
				want = fax.Undone
			}
			switch {
			case j.State != want:
				t.Errorf("fax %s to %s is %s after %d tries: %s", id, j.Number, j.State, j.Tries, j.Reason)
			case want == fax.Done && w.pages[id] != j.Fax.Pages:
				t.Errorf("fax %s has %d pages, and %d have arrived", id, j.Fax.Pages, w.pages[id])
			case j.Tries > queue.MaxTries:
				t.Errorf("fax %s was tried %d times", id, j.Tries)
			case late[id] && fax.At(w.begun[id]) < night:
				t.Errorf("fax %s was to go at night and went at %v", id, w.begun[id])
			}
		}
		t.Logf("%v after %d changes; the queue was read %d times", ends, c.index, c.reads.Load())
		if n := c.reads.Load(); n > int64(3*faxes/queuePage+3) {
			t.Errorf("the queue was read %d times, by three leaders", n)
		}
	})
}
