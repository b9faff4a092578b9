//go:build linux

package scenario

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestRollingRestart restarts each node of a busy cluster during a call. No call may be cut
// and no fax lost. If FAXMESH_PREVIOUS names the faxmeshd program of the previous release, the
// cluster starts with that release and is first upgraded in the same way. Meanwhile upgraded and
// older nodes do the work of an office, and must reach the same state.
func TestRollingRestart(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestQuiesce of node/lines")
	previous := os.Getenv("FAXMESH_PREVIOUS")
	r := newRollingFixture(t, previous)
	if previous != "" {
		for i := range r.nodes {
			r.restart(t, i) // an earlier release may cut its own calls
			if i < len(r.nodes)-1 {
				r.officeWork(t, r.nodes[i])
				r.officeWork(t, r.nodes[i+1])
				r.expectSameState(t)
			}
		}
	}
	waited := 0
	for i, n := range r.nodes {
		log := r.restart(t, i)
		if cutCall(log) {
			t.Errorf("%s cut a call or did not report its end:\n%s", n.name, log)
		}
		waited += strings.Count(log, "waiting for the calls in progress")
	}
	if waited == 0 {
		t.Error("no node was stopped during a call")
	}
	r.expectAllDelivered(t)
	r.expectSameState(t)
	if previous != "" {
		r.expectJoinRefused(t, previous)
	}
}

// TestDrainMovesWork drains the sending node during a call. That call is completed, and the
// next fax leaves from another node although a dial rule prefers the drained one.
func TestDrainMovesWork(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/lines and node/dispatch")
	s := newCallFixture(t)
	l := s.north.lab
	l.join(t, s.north, "east", 3, "0501")
	send := func(during func(job string)) (j fax.Job) {
		ctx, cancel := requestContext(t)
		defer cancel()
		j, err := s.client.Submit(ctx, fax.Order{Number: "0401", Title: "letter.txt"}, bytes.NewReader(s.letter), int64(len(s.letter)), nil)
		if err != nil {
			t.Fatal(err)
		}
		during(j.ID)
		waitUntil(t, "the fax is sent", sendTimeout, func() bool {
			now, err := s.client.Job(t.Context(), j.ID)
			if err == nil {
				j = now
			}
			return j.State == fax.Done
		})
		return j
	}
	send(func(job string) {
		s.awaitFirstPage(t, job)
		out, log := l.mustRun(t, "faxmeshd", "drain", "--limit", "5m", "--data", "south"), s.sender.proc.output
		if log.await(t, 0, `msg="call ended"`, pageTimeout); !strings.HasSuffix(out, "drained: line1\n") || strings.Contains(log.String(), "status=aborted") {
			t.Errorf("drain prints %q; the node's log:\n%s", out, log)
		}
	})
	if j := send(func(string) {}); j.Last.Node != "east" {
		t.Errorf("the second fax was sent by %s", j.Last.Node)
	}
	// An administrator at another node swaps the two lines.
	l.mustRun(t, "faxmesh", "login", "admin@"+s.north.clientAddr, "--password-file", "admin.pw")
	l.mustFail(t, nil, 1, []string{`no line "line9"`}, "faxmesh", "admin", "drain", "east", "line9")
	l.mustRun(t, "faxmesh", "admin", "resume", "south")
	l.mustRun(t, "faxmesh", "admin", "drain", "east", "LINE1")
	if j := send(func(string) {}); j.Last.Node != "south" {
		t.Errorf("the third fax was sent by %s", j.Last.Node)
	}
	waitUntil(t, "the drain is on record", requestTimeout, func() bool {
		return regexp.MustCompile(`admin +east +line-drain`).MatchString(l.mustRun(t, "faxmesh", "admin", "activity"))
	})
}

// TestSecondSignalHangsUp stops a node during a call that would last for many minutes. The node
// is alive but not ready until a second signal ends the call.
func TestSecondSignalHangsUp(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	l.env = []string{"NCFX_TELEPHONE_CALLOWNNUMBERS=1", "NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480", "NCFX_NODE_DRAINLIMIT=3600"}
	l.exchange(t, 1)
	n, text := l.initCluster(t, "north", "0301", "0401"), bytes.Repeat(letter(), 10)
	client := n.login(t, "admin", adminPassword)
	token := "Bearer " + must(client.NewAPIToken(t.Context(), "probe", fax.ScopeStatus, 0))(t)
	get := func(path string) (string, bool) {
		return roundTrip(t, &http.Client{Transport: &http.Transport{}}, "GET", "http://"+l.ip+":7480"+path, nil, "Authorization", token)
	}
	must(client.Submit(t.Context(), fax.Order{Number: "0401"}, bytes.NewReader(text), int64(len(text)), nil))(t)
	waitUntil(t, "the call is answered", sendTimeout, func() bool {
		metrics, _ := get("/metrics")
		return strings.Contains(metrics, `state="receiving"`)
	})
	signal := func(wantLog string) {
		if err := n.proc.cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		n.proc.output.await(t, 0, wantLog, readyTimeout)
	}
	signal("waiting for the calls in progress")
	_, alive := get("/healthz")
	if reason, ready := get("/readyz"); !alive || ready || !strings.Contains(reason, "stopping") {
		t.Errorf("alive: %v; ready: %v, %q", alive, ready, reason)
	}
	signal("hanging up calls")
	select {
	case <-n.proc.ended:
	case <-time.After(readyTimeout):
		t.Fatal("the node does not stop")
	}
	if status := n.proc.cmd.ProcessState.ExitCode(); status != 0 {
		t.Errorf("the node exits with status %d", status)
	}
}

// rollingFixture is a cluster whose nodes send faxes to each other.
type rollingFixture struct {
	lab    *lab
	nodes  []*node
	jobs   []string
	peers  *gatewayPeers
	clerks int
}

// newRollingFixture creates and starts three nodes with the given program, or with the
// current one if program is empty. Each node has a line to send and a line to receive.
func newRollingFixture(t *testing.T, program string) *rollingFixture {
	if program == "" {
		program = filepath.Join(binDir, "faxmeshd")
	}
	l := newLab(t)
	r := &rollingFixture{lab: l}
	r.peers = startPeers(t, l, "")
	l.env = append(l.env, "NCFX_TELEPHONE_CALLOWNNUMBERS=1", "NCFX_WEB_PORT=0", "NCFX_LINE1_USE=SEND", "NCFX_LINE2_USE=RECEIVE",
		"NCFX_MAIL_PORT=0", "NCFX_READING_TESSERACT=off")
	// Without a hunt group, the exchange would report a stopped node's number as unassigned.
	l.exchange(t, lineSpeed, "--block", "040=0400,0401,0402")
	// A fax whose call broke off is held if another station answers the retry.
	l.env = append(l.env, "NCFX_LINE2_STATIONID=0400")
	for i, name := range []string{"north", "south", "west"} {
		r.add(t, program, name, []string{fmt.Sprint("030", i), fmt.Sprint("040", i)})
	}
	r.redialSoon(t)
	return r
}

// add sets up a node with program, and starts it. The first node creates the cluster.
func (r *rollingFixture) add(t *testing.T, program, name string, numbers []string, env ...string) *node {
	n := r.lab.newNode(name, len(r.nodes))
	args := []string{"init", "--password-file", r.lab.file(t, "admin.pw", []byte(adminPassword+"\n"))}
	if len(r.nodes) > 0 {
		args = []string{"join", r.nodes[0].clusterAddr}
	}
	setup := exec.Command(program, slices.Concat(args, []string{"--token-file", "token"}, n.flags(numbers))...)
	setup.Dir = r.lab.dir
	if out, err := setup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	n.prepare(t)
	n.launch(t, program, env...)
	n.awaitReady(t)
	r.nodes = append(r.nodes, n)
	return n
}

// launch starts the node with program, and does not wait for it.
func (n *node) launch(t *testing.T, program string, env ...string) {
	n.proc = startCommand(t, n.lab.dir, slices.Concat(n.lab.env, env), exec.Command(program, "run", "--data", n.name))
}

func (n *node) awaitReady(t *testing.T) {
	n.proc.output.await(t, 0, "ready: "+n.name+" serves", readyTimeout)
}

// redialSoon makes the cluster repeat a broken call soon, without asking the sender.
func (r *rollingFixture) redialSoon(t *testing.T) {
	admin := r.nodes[0].login(t, "admin", adminPassword)
	for name, value := range map[string]string{
		"may-have-arrived":  "again", // a busy machine may lose the confirmation of a last page
		"redial-unanswered": "10s",   // a node may stop while its line rings
		"redial-cut":        "10s",
	} {
		if err := admin.SetClusterSetting(t.Context(), name, value); err != nil {
			t.Fatal(err)
		}
	}
}

// restart submits a fax for each node. Once the node with the given index has handled a first
// page, it stops that node and starts the current release. It returns the log of the stop.
func (r *rollingFixture) restart(t *testing.T, index int) string {
	n, text := r.nodes[index], letter()
	client, mark := n.login(t, "admin", adminPassword), n.proc.output.mark()
	for i := range r.nodes {
		j, err := client.Submit(t.Context(), fax.Order{Number: fmt.Sprint("040", i), Title: "letter.txt"}, bytes.NewReader(text), int64(len(text)), nil)
		if err != nil {
			t.Fatal(err)
		}
		r.jobs = append(r.jobs, j.ID)
	}
	n.proc.output.await(t, mark, " page=1 ", sendTimeout)
	log := stopTogether(t, n)
	n.run(t)
	return log
}

// stopTogether signals all nodes, and then waits for their calls to end. It returns the logs of the stops.
func stopTogether(t *testing.T, nodes ...*node) (log string) {
	var marks []int
	for _, n := range nodes {
		marks = append(marks, n.proc.output.mark())
		if err := n.proc.cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
	}
	for i, n := range nodes {
		select {
		case <-n.proc.ended:
		case <-time.After(sendTimeout):
			t.Fatalf("%s does not stop", n.name)
		}
		if status := n.proc.cmd.ProcessState.ExitCode(); status != 0 {
			t.Errorf("%s exits with status %d", n.name, status)
		}
		log += n.proc.output.String()[marks[i]:]
	}
	return log
}

// cutCall reports whether the log of a stop shows a call that was cut, or whose end was not reported.
func cutCall(log string) bool {
	return strings.Contains(log, "status=aborted") || strings.Contains(log, "cannot report the call's result")
}

// expectAllDelivered waits until every fax is sent and its pages are in the inbox. It returns the
// number of surplus pages there.
func (r *rollingFixture) expectAllDelivered(t *testing.T) (repeated int) {
	client, sent := r.nodes[0].login(t, "admin", adminPassword), 0
	for _, id := range r.jobs {
		var j fax.Job
		waitUntil(t, "fax "+id+" has ended", sendTimeout, func() bool {
			var err error
			j, err = client.Job(t.Context(), id)
			return err == nil && j.State.Ended()
		})
		if sent += j.Fax.Pages; j.State != fax.Done {
			t.Errorf("fax %s is %s: %s", id, j.State, j.Reason)
		}
	}
	received := 0
	waitUntil(t, "all pages are in the inbox", sendTimeout, func() bool {
		inbox, _ := client.Inbox(t.Context(), 0) // an error leaves it empty
		received = 0
		for _, f := range inbox {
			received += f.Fax.Pages
		}
		return received >= sent
	})
	t.Logf("%d faxes with %d pages sent; %d pages received", len(r.jobs), sent, received)
	return received - sent
}
