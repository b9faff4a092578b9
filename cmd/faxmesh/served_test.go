package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// waitTimeout bounds the wait for a background command.
const waitTimeout = 20 * time.Second

// TestServed runs command scripts against two fake nodes, $NORTH and $SOUTH, whose desk the
// script controls. The accounts admin and reception both have the password in the file pw.
func TestServed(t *testing.T) {
	scripts, err := filepath.Glob("testdata/served/*.txt")
	if err != nil || len(scripts) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	for _, script := range scripts {
		t.Run(filepath.Base(script), func(t *testing.T) {
			if text, _ := os.ReadFile(script); strings.Contains(string(text), "[!long] skip") {
				ground.Long(t) // before the cluster is started
			}
			t.Parallel()
			s := fixture{t: t, cluster: clienttest.Start(t, "north", "south")}
			s.cluster.Desk.AddPerson("admin", "correct horse", fax.Administrator)
			s.cluster.Desk.AddPerson("reception", "correct horse", fax.Individual)
			testscript.Run(t, testscript.Params{
				Files:               []string{script},
				RequireExplicitExec: true,
				Condition:           ground.ScriptCondition,
				Setup: func(env *testscript.Env) error {
					env.Setenv("FAXMESH_HOME", env.WorkDir+"/profile")
					env.Setenv("TZ", "UTC")
					env.Setenv("GOGC", "400")                 // most commands exit before they need a collection
					env.Setenv("GORACE", "atexit_sleep_ms=0") // the race detector otherwise sleeps a second per command
					env.Setenv("NORTH", s.cluster.Server("north").Addr)
					env.Setenv("SOUTH", s.cluster.Server("south").Addr)
					return os.WriteFile(filepath.Join(env.WorkDir, "pw"), []byte("correct horse\n"), 0o600)
				},
				Cmds: map[string]func(*testscript.TestScript, bool, []string){
					"status":      cmdStatus,
					"stop":        s.stop,
					"finish":      s.finish,
					"resubmitted": s.resubmitted,
					"receive":     s.receive,
					"callback":    s.callback,
					"stranger":    s.unauthenticatedPeer,
					"publish":     s.publish,
					"tokenfrom":   tokenFrom,
					"capture":     capture,
					"visitors":    s.visitors,
					"ship":        s.ship,
					"cutoff":      s.cutOff,
					"indexing":    s.indexing,
					"misread":     s.misread,
					"older":       s.older,
					"alarm":       s.alarm,
					"block":       s.block,
					"clock":       s.setClock,
					"covered":     s.covered,
					"unlocked":    s.unlocked,
					"join":        s.join,
					"jointoken":   s.joinToken,
					"fingerprint": cmdFingerprint,
					"replace":     cmdReplace,
					"unsupported": s.unsupported,
					"settle":      s.settle,
					"lagging":     s.lagging,
				},
			})
		})
	}
}

// fixture is the fake cluster of one script.
type fixture struct {
	t       *testing.T
	cluster *clienttest.Cluster
}

// stop stops a server: stop NAME.
func (s *fixture) stop(ts *testscript.TestScript, _ bool, args []string) {
	s.cluster.Server(args[0]).Stop()
}

// visitors allows a visitor to log in with the password in pw: visitors NAME.
func (s *fixture) visitors(ts *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.AddVisitor(args[0], "correct horse")
}

// ship sets the nodes' client defaults: ship KEY=VALUE...
func (s *fixture) ship(_ *testscript.TestScript, _ bool, args []string) {
	var all []fax.Shipped
	for _, arg := range args {
		key, value, _ := strings.Cut(arg, "=")
		all = append(all, fax.Shipped{Section: "SYSTEM", Key: key, Value: value})
	}
	s.cluster.Desk.Ship(all...)
}

// cutOff sets whether the nodes lack a quorum: cutoff yes|no.
func (s *fixture) cutOff(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.CutOff(args[0] == "yes")
}

// indexing sets whether the nodes are building their text index: indexing yes|no.
func (s *fixture) indexing(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Indexing(args[0] == "yes")
}

// older sets whether the nodes act as a release without orders: older yes|no.
func (s *fixture) older(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Older(args[0] == "yes")
}

// unsupported makes the next request for a protocol command fail as at an older node: unsupported COMMAND.
func (s *fixture) unsupported(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Fail(args[0], fax.Errorf(fax.Unsupported, "this node is too old"))
}

// lagging makes the next request for a protocol command find nothing: lagging COMMAND.
func (s *fixture) lagging(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Fail(args[0], fax.Errorf(fax.NotFound, "there is no such fax"))
}

// alarm starts an alarm, or ends it if TEXT is empty: alarm ID NODE TEXT.
func (s *fixture) alarm(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(s.cluster.Desk.SetAlarm(args[0], args[1], args[2]))
}

// block sets the result of a node's callback probes: block NAME REACH.
func (s *fixture) block(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Block(args[0], fax.Reach(args[1]))
}

// setClock sets a server's clock ahead: clock NAME DURATION.
func (s *fixture) setClock(ts *testscript.TestScript, _ bool, args []string) {
	ahead, err := time.ParseDuration(args[1])
	ts.Check(err)
	s.cluster.Desk.SetClock(args[0], ahead)
}

// join records a node joining with the newest token: join NODE ADDRESS.
func (s *fixture) join(_ *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.PutJoin(fax.Join{Node: args[0], From: args[1], At: fax.At(time.Now())})
}

// joinToken stores the ID of the only join token in a variable: jointoken NAME.
func (s *fixture) joinToken(ts *testscript.TestScript, _ bool, args []string) {
	found := regexp.MustCompile(`"id": "([0-9a-f]{8})"`).FindStringSubmatch(ts.ReadFile("stdout"))
	if found == nil {
		ts.Fatalf("no join token was printed")
	}
	ts.Setenv(args[0], found[1])
}

// finish waits for a queued fax and ends it: finish ACCOUNT STATE.
func (s *fixture) finish(ts *testscript.TestScript, _ bool, args []string) {
	desk := s.cluster.Desk
	job := s.await(ts, desk.SessionOf(args[0]))
	job.State, job.Confirmed = fax.State(args[1]), 2
	job.Last = &fax.Attempt{Number: 1, Node: "south", Line: "line1", Remote: "WEST"}
	kind := fax.EventSent
	if job.State != fax.Done {
		kind, job.Reason, job.Confirmed = fax.EventFailed, "The number is busy.", 1
	}
	event := fax.Event{Account: job.Owner, Fax: job.ID, Node: "south", Number: job.Number, Page: 1, Pages: 2}
	for _, event.Kind = range []fax.EventKind{fax.EventDialing, fax.EventPage} {
		desk.Publish(event)
	}
	desk.PutJob(job, []byte("pages"))
	event.Kind = kind
	desk.Publish(event)
}

// resubmitted queues a fax that was first submitted to a cut-off node: resubmitted ID ACCOUNT NODE.
func (s *fixture) resubmitted(_ *testscript.TestScript, _ bool, args []string) {
	job := fax.Job{ID: args[0], Owner: args[1], Asked: args[2:], Fax: fax.Document{Pages: 1}, Submitted: fax.At(time.Now())}
	s.cluster.Desk.PutJob(job, []byte("pages"))
}

// await returns the first queued fax, waiting for one.
func (s *fixture) await(ts *testscript.TestScript, session fax.Session) (found fax.Job) {
	s.until(ts, "a fax is submitted", func() bool {
		jobs, err := s.cluster.Desk.Jobs(s.t.Context(), session, fax.JobFilter{})
		ts.Check(err)
		i := slices.IndexFunc(jobs, func(j fax.Job) bool { return j.State == fax.Queued })
		if i >= 0 {
			found = jobs[i]
		}
		return i >= 0
	})
	return found
}

// until polls done, which depends on another process.
func (s *fixture) until(ts *testscript.TestScript, what string, done func() bool) {
	every := time.NewTicker(10 * time.Millisecond)
	defer every.Stop()
	late := time.After(waitTimeout)
	for !done() {
		select {
		case <-every.C:
		case <-late:
			ts.Fatalf("waited in vain until %s", what)
		}
	}
}

// unlocked checks the document password of a fax: unlocked NUMBER PASSWORD.
func (s *fixture) unlocked(ts *testscript.TestScript, _ bool, args []string) {
	for _, o := range s.cluster.Desk.Orders() {
		if o.Number == args[0] && o.Password == args[1] {
			return
		}
	}
	ts.Fatalf("no fax to %s came with the password %q", args[0], args[1])
}

// covered compares the cover page of the newest fax to a number with a JSON file, or with
// "none": covered NUMBER FILE.
func (s *fixture) covered(ts *testscript.TestScript, _ bool, args []string) {
	var cover *fax.Cover
	for _, o := range s.cluster.Desk.Orders() {
		if o.Number == args[0] {
			cover = o.Cover
		}
	}
	if got, want := strings.TrimSpace(jsonOf(ts, cover)), strings.TrimSpace(ts.ReadFile(args[1])); got != want {
		ts.Fatalf("the cover page of the fax to %s is\n%s\nwant\n%s", args[0], got, want)
	}
}

func jsonOf(ts *testscript.TestScript, what any) string {
	text, err := json.MarshalIndent(what, "", " ")
	ts.Check(err)
	return string(text)
}

// receive stores a received fax of two pages: receive ID ACCOUNT.
func (s *fixture) receive(ts *testscript.TestScript, _ bool, args []string) {
	var b bytes.Buffer
	w := tiff.NewWriter(&b, tiff.Options{})
	for range 2 {
		ts.Check(w.WritePage(t4.NewBitmap(1728, 100), t4.Fine))
	}
	ts.Check(w.Close())
	f := fax.ReceivedFax{
		ID: args[0], Node: "south", Line: "line1", Called: "0401", Remote: "NORTH\x1b[2J", Fax: fax.Document{Pages: 2}, At: 1, Assigned: args[1:],
	}
	if f.Reason = ts.Getenv("REASON"); f.Reason != "" { // the fax is incomplete
		f.Status = 71
	}
	s.cluster.Desk.PutReceived(f, b.Bytes())
	if note := ts.Getenv("FORWARD_NOTE"); note != "" { // the account has forwarded the fax
		s.cluster.Desk.PutJob(fax.Job{ID: "fwd" + f.ID, Owner: args[1], State: fax.Done, Fax: f.Fax, Notes: []string{note}}, b.Bytes())
	}
}

// publish sends an event over an account's connections: publish ACCOUNT FAX.
func (s *fixture) publish(ts *testscript.TestScript, _ bool, args []string) {
	s.cluster.Desk.Publish(received(args[0], args[1]))
}

func received(account, id string) fax.Event {
	return fax.Event{Account: account, Kind: fax.EventReceived, Fax: id, Node: "south", Number: "0301", Pages: 2}
}

// callback waits for a session's notification port and sends it an event: callback ACCOUNT
// FAX.
func (s *fixture) callback(ts *testscript.TestScript, _ bool, args []string) {
	desk := s.cluster.Desk
	var session fax.Session
	s.until(ts, "the session has a notification port and has asked for what it missed", func() bool {
		session = desk.SessionOf(args[0])
		_, _, ok := desk.Callback(session.ID)
		return ok && desk.Asked(session.ID)
	})
	event := desk.Record(received(args[0], args[1]))
	// The client may not have received the login response, and with it the secret, yet.
	s.until(ts, "the notification is taken", func() bool {
		seqs, err := s.cluster.Server("south").Tell(s.t.Context(), desk, session, event)
		_, _, listening := desk.Callback(session.ID) // watch --count may exit before it acknowledges
		return err == nil && len(seqs) == 1 || !listening
	})
}

// unauthenticatedPeer connects to a notification port without credentials and waits to be
// refused: stranger PORT.
func (s *fixture) unauthenticatedPeer(ts *testscript.TestScript, _ bool, args []string) {
	var conn net.Conn
	s.until(ts, "somebody listens on port "+args[0], func() (there bool) {
		var err error
		conn, err = net.Dial("tcp", net.JoinHostPort("127.0.0.1", args[0]))
		return err == nil
	})
	defer conn.Close()
	ts.Check(conn.SetDeadline(time.Now().Add(waitTimeout)))
	_, err := conn.Write([]byte("HELLO, I am a node\r\n"))
	ts.Check(err)
	if _, err := io.Copy(io.Discard, conn); errors.Is(err, os.ErrDeadlineExceeded) {
		ts.Fatalf("a stranger is not refused")
	}
}

// tokenFrom sets FAXMESH_TOKEN from a file: tokenfrom FILE.
func tokenFrom(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv(cli.TokenVariable, strings.TrimSpace(ts.ReadFile(args[0])))
}

// capture stores the first match in the last command's output in a variable: capture NAME REGEXP.
func capture(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv(args[0], regexp.MustCompile(args[1]).FindString(ts.ReadFile("stdout")))
}

// cmdFingerprint copies the CA fingerprint from a JSON verdict to a file: fingerprint
// VERDICT FILE.
func cmdFingerprint(ts *testscript.TestScript, _ bool, args []string) {
	m := regexp.MustCompile(`"authority": "([0-9a-f]{64})"`).FindStringSubmatch(ts.ReadFile(args[0]))
	if m == nil {
		ts.Fatalf("%s names no authority", args[0])
	}
	text := "our cluster, since March:\n" + strings.ToUpper(m[1]) + "\n"
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), []byte(text), 0o600))
}

// cmdReplace replaces text in a file: replace FILE OLD NEW.
func cmdReplace(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s does not have %q", args[0], args[1])
	}
	text = strings.Replace(text, args[1], args[2], 1)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
}
