//go:build linux

package scenario

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// Lines run lineSpeed times as fast as real ones, so that a page of the letter takes about
// two seconds.
const (
	lineSpeed   = 20
	pageTimeout = time.Minute     // to transmit one page on a slow machine
	sendTimeout = 3 * time.Minute // for a whole fax, including a retry
)

// TestSenderCrash stops and kills the sending node during a call. The fax must resume at
// the first unconfirmed page.
func TestSenderCrash(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/dispatch")
	s := newCallFixture(t)
	south := s.sender
	// If the sender is slow to restart, the receiver's line must not take the fax and dial itself.
	s.receiver.proc.stop(t)
	s.receiver.run(t, "NCFX_LINE1_USE=RECEIVE")
	s.sendInterrupted(t, "the sender is killed", 2, func(job string) {
		s.awaitFirstPage(t, job)
		south.proc.kill()
		south.run(t)
	})
	s.sendInterrupted(t, "the sender is stopped", 2, func(job string) {
		s.awaitFirstPage(t, job)
		south.proc.stop(t)
		south.run(t)
	})
}

// TestReceiverCrash stops and kills the receiving node during a call and at its end. No
// confirmed page may be lost.
func TestReceiverCrash(t *testing.T) {
	ground.Long(t, "TestHandoverAdoptsReceivedPages of package cluster")
	t.Parallel()
	s := newCallFixture(t)
	west := s.receiver
	s.sendInterrupted(t, "the receiver is killed", 2, func(job string) {
		s.awaitFirstPage(t, job)
		west.proc.kill()
		west.run(t)
	})
	s.sendInterrupted(t, "the receiver is stopped", 2, func(job string) {
		s.awaitFirstPage(t, job)
		west.proc.stop(t)
		west.run(t)
	})
	s.sendInterrupted(t, "the receiver is killed when it has all", 1, func(string) {
		west.proc.output.awaitMatch(t, west.proc.output.mark(), callEndedOK, 3*pageTimeout)
		west.proc.kill()
		west.run(t)
	})
}

// callEndedOK matches the receiver's log line for a successful call.
var callEndedOK = regexp.MustCompile(`msg="call ended"[^\n]* status=ok `)

// callFixture is a cluster that sends a series of faxes over the same lines.
type callFixture struct {
	exchange *process
	client   *clientlib.Client
	north    *node
	sender   *node
	receiver *node
	letter   []byte
	received []string // IDs of faxes received in earlier steps
}

// newCallFixture starts a cluster in which the clerk uses north, south dials the prefix 04,
// and west answers.
func newCallFixture(t *testing.T) *callFixture {
	t.Helper()
	l := newLab(t)
	l.env = []string{"NCFX_NODE_DRAINLIMIT=0"} // a stop interrupts calls
	// These tests count lost calls, so the modem timers get twice the usual margin.
	s := &callFixture{exchange: l.exchange(t, lineSpeed/2), letter: letter()}
	north := l.initCluster(t, "north")
	s.north = north
	s.sender = l.join(t, north, "south", 1, "0301")
	s.receiver = l.join(t, north, "west", 2, "0401")
	s.client = north.login(t, "admin", adminPassword)
	ctx, cancel := requestContext(t)
	defer cancel()
	// A busy machine may lose the confirmation of the last page. Retry automatically in
	// that case.
	if err := errors.Join(s.client.PutDialRule(ctx, fax.DialRule{Prefix: "04", Node: "south"}),
		s.client.SetClusterSetting(ctx, "may-have-arrived", "again")); err != nil {
		t.Fatal(err)
	}
	return s
}

// letter returns a three-page text whose first two pages are slow to transmit.
func letter() []byte {
	var b bytes.Buffer
	for i := range 130 {
		fmt.Fprintf(&b, "%3d the quick brown fox jumps over the lazy dog, again\n", i)
	}
	return b.Bytes()
}

// awaitFirstPage waits until the sender has the confirmation of the first page.
func (s *callFixture) awaitFirstPage(t *testing.T, job string) {
	t.Helper()
	s.sender.proc.output.await(t, 0, "job="+job+" line=line1 page=1 pages=3", (1+maxLostCalls)*pageTimeout)
}

// sendInterrupted sends the letter, interrupts the call, and checks that every page arrived
// once and in order. The modem timers scale with the lines to tenths of a second, so a busy
// machine occasionally misses one and the sender hangs up. Each such call must be logged as
// failed; it causes one retry and at most one duplicate page.
func (s *callFixture) sendInterrupted(t *testing.T, what string, calls int, interrupt func(job string)) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
	defer cancel()
	mark := s.exchange.output.mark()
	job, err := s.client.Submit(ctx, fax.Order{Number: "0401", Title: "letter.txt"}, bytes.NewReader(s.letter), int64(len(s.letter)), nil)
	if err != nil {
		t.Fatal(err)
	}
	if job.Fax.Pages != 3 {
		t.Fatalf("the letter has %d pages", job.Fax.Pages)
	}
	before := s.sender.proc
	interrupt(job.ID)
	waitUntil(t, what+": the fax is sent", sendTimeout, func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), requestTimeout)
		defer cancel()
		if job, err = s.client.Job(ctx, job.ID); err != nil {
			t.Fatal(err)
		}
		return job.State.Ended()
	})
	lost := lostCalls(job.ID, before)
	if before == s.sender.proc {
		lost -= calls - 1 // the sender also logged the interrupted calls as failed
	} else {
		lost += lostCalls(job.ID, s.sender.proc)
	}
	// A node that is shutting down may be assigned one more attempt.
	dialled := job.Tries - strings.Count(s.north.proc.output.String(), `msg="withdrew a job from its assigned node, which had not dialled" node=north job=`+job.ID+" ")
	if lost < 0 || lost > maxLostCalls || job.State != fax.Done || job.Confirmed != 3 || dialled != calls+lost {
		t.Errorf("%s: the fax is %s with %d pages confirmed after %d attempts, %d of them dialled and %d lost: %s", what, job.State, job.Confirmed, job.Tries, dialled, lost, job.Reason)
	}
	if answered := strings.Count(s.exchange.output.String()[mark:], ", answered"); answered > dialled || answered < dialled-lost {
		t.Errorf("%s: %d calls were answered in %d attempts:\n%s", what, answered, dialled, s.exchange.output.String()[mark:])
	}
	s.check(t, what, job.ID, lost)
	s.finishStep(t)
}

// maxLostCalls is the number of calls per fax that may fail spontaneously.
const maxLostCalls = 2

// lostCalls counts a job's failed calls in the logs of procs, excluding calls aborted by a
// shutdown.
func lostCalls(job string, procs ...*process) (lost int) {
	failed := regexp.MustCompile(`msg="call ended"[^\n]* job=` + job + ` [^\n]* state=queued `)
	for _, p := range procs {
		for _, line := range failed.FindAllString(p.output.String(), -1) {
			if !strings.Contains(line, " status=aborted ") {
				lost++
			}
		}
	}
	return lost
}

// check compares the received pages with the sent ones.
func (s *callFixture) check(t *testing.T, what, job string, lost int) {
	t.Helper()
	want := s.pages(t, job)
	var got, once []*t4.Bitmap
	waitUntil(t, what+": all pages are in the inbox", sendTimeout, func() bool {
		got = s.arrived(t)
		once = slices.CompactFunc(slices.Clone(got), samePage)
		return len(once) >= len(want)
	})
	if !slices.EqualFunc(once, want, samePage) || len(got) > len(want)+lost {
		t.Errorf("%s: %d pages have arrived in %d calls too many, which are not the %d that were sent", what, len(got), lost, len(want))
	}
}

func samePage(a, b *t4.Bitmap) bool {
	return a.Width == b.Width && a.Height == b.Height && bytes.Equal(a.Pix, b.Pix)
}

// inbox returns the faxes received in the current step, oldest first.
func (s *callFixture) inbox(t *testing.T) []fax.ReceivedFax {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	all, err := s.client.Inbox(ctx, 0)
	if err != nil {
		t.Fatal(err)
	}
	all = slices.DeleteFunc(all, func(f fax.ReceivedFax) bool { return slices.Contains(s.received, f.ID) })
	slices.SortFunc(all, func(a, b fax.ReceivedFax) int { return strings.Compare(a.ID, b.ID) }) // IDs are ordered by time
	return all
}

// arrived returns the pages received in the current step. It omits the page during which a call
// ended: the receiver keeps that fragment, marked as interrupted, and the sender repeats the page.
func (s *callFixture) arrived(t *testing.T) (all []*t4.Bitmap) {
	t.Helper()
	for _, f := range s.inbox(t) {
		for i, page := range s.pages(t, f.ID) {
			if !slices.Contains(f.Flaws, fax.Flaw{Page: i + 1, Kind: fax.FlawInterrupted}) {
				all = append(all, page)
			}
		}
	}
	return all
}

// finishStep records the received faxes, so that inbox omits them from now on.
func (s *callFixture) finishStep(t *testing.T) {
	for _, f := range s.inbox(t) {
		s.received = append(s.received, f.ID)
	}
}

// pages downloads a fax from the node that neither sends nor receives.
func (s *callFixture) pages(t *testing.T, id string) []*t4.Bitmap {
	t.Helper()
	return decodePages(t, fetchTIFF(t, s.client, id))
}

func fetchTIFF(t *testing.T, c *clientlib.Client, id string) []byte {
	t.Helper()
	ctx, cancel := requestContext(t)
	defer cancel()
	var file bytes.Buffer
	if _, err := c.Fetch(ctx, id, &file); err != nil {
		t.Fatalf("fetch the pages of %s: %v", id, err)
	}
	return file.Bytes()
}

func decodePages(t *testing.T, file []byte) (all []*t4.Bitmap) {
	t.Helper()
	doc, err := tiff.Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	for i := range doc.Len() {
		page, _, err := doc.Page(i)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, page)
	}
	return all
}

// TestLeaderKilled kills the leader while clients submit. Every acknowledged job must exist
// exactly once on every node, every failure must have a readable error, and submissions
// must eventually succeed again.
func TestLeaderKilled(t *testing.T) {
	ground.Long(t, "TestProposeExactlyOnce of package cluster, and package test/sim")
	t.Parallel()
	l := newLab(t)
	nodes := []*node{l.initCluster(t, "north")}
	for i, name := range []string{"south", "west"} {
		nodes = append(nodes, l.join(t, nodes[0], name, 1+i))
	}
	leader := awaitLeader(t, nodes)
	var others []*node
	for _, n := range nodes {
		if n != leader {
			others = append(others, n)
		}
	}
	clerks := []*clerk{{client: leader.login(t, "admin", adminPassword)}, {client: others[0].login(t, "admin", adminPassword)}}
	ctx, cancel := context.WithTimeout(t.Context(), sendTimeout)
	defer cancel()
	var work sync.WaitGroup
	before, enough := make(chan struct{}, 2), make(chan struct{})
	for _, c := range clerks {
		work.Go(func() { c.submit(ctx, before, enough) })
	}
	for range clerks {
		<-before
	}
	leader.proc.kill()
	close(enough) // each clerk stops after a few more acknowledged jobs
	work.Wait()

	leader.run(t)
	for _, n := range nodes {
		c := n.login(t, "admin", adminPassword)
		for _, clerk := range clerks {
			clerk.check(t, n.name, c)
		}
	}
	for _, c := range clerks {
		t.Logf("%d orders were acknowledged, %d refused: %v", len(c.acknowledged), len(c.refused), c.refused)
		if len(c.acknowledged) < ordersBefore+ordersAfter {
			t.Errorf("only %d orders were acknowledged, the last refusal is %v", len(c.acknowledged), c.refused)
		}
	}
}

// Number of acknowledged submissions per clerk before and after the leader is killed.
const (
	ordersBefore = 5
	ordersAfter  = 5
)

// clerk submits faxes in a loop and records the responses.
type clerk struct {
	client       *clientlib.Client
	acknowledged []string
	refused      []error
}

func (c *clerk) submit(ctx context.Context, before chan<- struct{}, enough <-chan struct{}) {
	left := ordersAfter
	for ctx.Err() == nil && left > 0 {
		id := clientlib.NewID()
		_, err := c.client.Submit(ctx, fax.Order{ID: id, Number: "0999", Title: "later", NotBefore: fax.At(time.Now().Add(time.Hour))},
			strings.NewReader("one page\n"), 9, nil)
		if err != nil {
			c.refused = append(c.refused, err)
			continue
		}
		c.acknowledged = append(c.acknowledged, id)
		if len(c.acknowledged) == ordersBefore {
			before <- struct{}{}
		}
		select {
		case <-enough:
			left--
		default:
		}
	}
}

// check verifies that the node has exactly one job per acknowledged submission, and that
// every error is readable.
func (c *clerk) check(t *testing.T, at string, client *clientlib.Client) {
	t.Helper()
	count := func() map[string]int {
		ctx, cancel := requestContext(t)
		defer cancel()
		jobs, err := client.Jobs(ctx, fax.JobFilter{})
		if err != nil {
			t.Fatal(err)
		}
		times := map[string]int{}
		for _, j := range jobs {
			times[j.ID]++
		}
		return times
	}
	waitUntil(t, at+" knows the acknowledged orders", readyTimeout, func() bool {
		times := count()
		return !slices.ContainsFunc(c.acknowledged, func(id string) bool { return times[id] != 1 })
	})
	for _, err := range c.refused {
		if kind := fax.KindOf(err); kind != fax.Unavailable && kind != fax.Busy {
			t.Errorf("an order was refused as %s: %v", kind, err)
		}
	}
}

// awaitLeader waits until all nodes are voters and returns the leader.
func awaitLeader(t *testing.T, nodes []*node) *node {
	t.Helper()
	c := nodes[0].login(t, "admin", adminPassword)
	var leader *node
	waitUntil(t, "every node votes", readyTimeout, func() bool {
		ctx, cancel := requestContext(t)
		defer cancel()
		status, err := c.Cluster(ctx)
		if err != nil {
			t.Fatal(err)
		}
		voters := 0
		leader = nil
		for _, s := range status {
			if s.Voter {
				voters++
			}
			if i := slices.IndexFunc(nodes, func(n *node) bool { return n.name == s.Node.Name }); s.Leader && i >= 0 {
				leader = nodes[i]
			}
		}
		return voters == len(nodes) && leader != nil
	})
	return leader
}
