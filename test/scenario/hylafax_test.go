//go:build linux

package scenario

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
	interop "github.com/faxmesh/faxmesh/test/interop/lab"
)

const (
	bridgeBusy    = "0309" // prefix of the numbers that are always busy
	bridgeTimeout = 10 * time.Minute
	// bridgeRedial is the delay after a busy call, in simulated time. The receiving line is busy too
	// for a moment after each call.
	bridgeRedial = "90s 90s 90s 10m"
)

// bridge is Debian's HylaFAX in front of a node. The node calls its own lines, so every fax that
// is sent comes back to recvq.
type bridge struct {
	*lab
	t       *testing.T
	node    *node
	admin   *clientlib.Client
	hyla    *interop.HylaFAX
	service *process
}

func newBridge(t *testing.T, env ...string) *bridge {
	ground.Peer(t, "sendfax", "/usr/sbin/faxq")
	if err := interop.MissingHylaFAX(); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	b := &bridge{lab: newLab(t), t: t}
	b.env = append(env, "NCFX_LINE1_USE=SEND", "NCFX_LINE2_USE=RECEIVE")
	b.exchange(t, 20, "--busy", bridgeBusy+"1,"+bridgeBusy+"2")
	b.node = b.initCluster(t, "north", "0301", "0302")
	b.admin = b.node.login(t, "admin", adminPassword)
	b.check(b.admin.AddAccount(t.Context(), "hylafax", adminPassword, fax.Individual), b.admin.PutRoute(t.Context(), fax.Route{Accounts: []string{"hylafax"}}))
	for _, cause := range []string{"cut", "not-called", "refused", "unanswered"} {
		b.set("redial-"+cause, "20s")
	}
	b.set("redial-busy", bridgeRedial)
	b.set("may-have-arrived", "again") // a busy machine may lose any call

	dir := must(os.MkdirTemp(filepath.Dir(binDir), "faxmesh-hylafax-"))(t) // the lab's directory may forbid executables
	t.Cleanup(func() { os.RemoveAll(dir) })
	b.hyla = must(interop.StartHylaFAX(t.Context(), dir))(t)
	t.Cleanup(func() { b.hyla.Close() })
	config := string(must(os.ReadFile(b.spool("etc/config")))(t)) + "UUCPLockDir: /var/spool/hylafax/tmp\nMaxConcurrentCalls: 4\n"
	b.check(os.WriteFile(b.spool("etc/config"), []byte(config), 0o644),
		os.WriteFile(b.spool("etc/config.ttyOld"), []byte("FaxRcvdCmd: etc/hook # ours\nRecvFileMode: 0644\n"), 0o644),
		os.WriteFile(b.spool("etc/hook"), []byte("#!/bin/sh\necho \"$(id -un) $1 $2 $7\" >>tmp/announced\n"), 0o755))
	b.mustRun(t, "faxmesh", "login", "hylafax@"+b.node.clientAddr, "--password-file", "admin.pw", "--fingerprint", b.admin.Fingerprint())
	b.mustFail(t, nil, 2, []string{"department accounts"}, "faxmesh", "hylafax", "setup", "--spool", b.spool(""), "--owner", "billing=@accounts", "--no-service")
	for range 2 {
		b.mustRun(t, "faxmesh", "hylafax", "setup", "--spool", b.spool(""), "--receive", "--strip-prefix", "9,", "--no-service")
	}
	if tokens := must(b.admin.APITokens(t.Context(), "hylafax"))(t); len(tokens) != 1 {
		t.Errorf("a repeated setup leaves the tokens %v", tokens)
	}
	b.mustRun(t, "faxmesh", "logout")
	b.check(os.Chtimes(b.spool("etc/config"), time.Time{}, time.Now().Add(time.Second))) // faxq compares whole seconds
	b.startService()
	b.await("Modem faxmesh .*Running and idle")
	return b
}

func (b *bridge) check(errs ...error) {
	b.t.Helper()
	if err := errors.Join(errs...); err != nil {
		b.t.Fatal(err)
	}
}

func (b *bridge) set(name, value string) {
	b.t.Helper()
	b.check(b.admin.SetClusterSetting(b.t.Context(), name, value))
}

func (b *bridge) spool(name string) string { return filepath.Join(b.hyla.Spool(), name) }

func (b *bridge) startService() {
	b.service = start(b.t, b.dir, "faxmesh", "hylafax", "run", "--spool", b.spool(""))
}

// client runs one of HylaFAX's client programs, once faxq listens.
func (b *bridge) client(program string, args ...string) string {
	b.t.Helper()
	waitUntil(b.t, "faxq listens", readyTimeout, b.hyla.SchedulerListens)
	ctx, cancel := context.WithTimeout(b.t.Context(), commandTimeout)
	defer cancel()
	run := func() ([]byte, error) {
		cmd := exec.CommandContext(ctx, program, append([]string{"-h", b.hyla.Address}, args...)...)
		cmd.Env = append(os.Environ(), "FAXUSER=root")
		return cmd.CombinedOutput()
	}
	output, err := run()
	if interop.LostParameters(string(output)) {
		output, err = run()
	}
	if err != nil && !bytes.HasSuffix(output, []byte(": done.\n")) { // faxalter's exit status is arbitrary
		b.t.Fatalf("%s %q: %v\n%s", program, args, err, output)
	}
	return string(output)
}

var requestID = regexp.MustCompile(`request id is (\d+)`)

// sendfax submits a job and returns its number.
func (b *bridge) sendfax(args ...string) string {
	b.t.Helper()
	return requestID.FindStringSubmatch(b.client("sendfax", append([]string{"-n", "-f", "clerk@example.com"}, args...)...))[1]
}

// park submits a job to a busy number, and returns once the job sleeps for the rest of the test.
func (b *bridge) park(number, document string) string {
	b.t.Helper()
	b.set("redial-busy", "6h")
	job := b.sendfax("-d", number, document)
	b.await(job + ` +\d+ S .*(?i:busy)`)
	b.await(fmt.Sprintf(`%s +\d+ S .* %d:12 `, job, b.fax(job).Calls.Dialled))
	b.set("redial-busy", bridgeRedial)
	return job
}

// redirect changes a job's number with faxalter. It backdates the job file first: hfaxd compares
// whole seconds, and would miss its own suspension of a job that has just changed.
func (b *bridge) redirect(job, number string) {
	b.t.Helper()
	b.check(os.Chtimes(b.spool("sendq/q"+job), time.Time{}, time.Now().Add(-time.Minute)))
	b.client("faxalter", "-d", number, "-a", "now", job)
}

// await waits until a line of faxstat begins with a match of pattern, and returns the submatches.
func (b *bridge) await(pattern string) []string {
	b.t.Helper()
	line := regexp.MustCompile("(?m)^" + pattern)
	for end := time.Now().Add(commandTimeout); ; time.Sleep(200 * time.Millisecond) { // poll interval
		if status := b.client("faxstat", "-sdr"); line.MatchString(status) {
			return line.FindStringSubmatch(status)
		} else if time.Now().After(end) {
			b.t.Fatalf("faxstat does not show %s:\n%s", pattern, status)
		}
	}
}

// fax returns the only fax of a HylaFAX job, or the zero value if there is none.
func (b *bridge) fax(job string) (found fax.Job) {
	b.t.Helper()
	for _, j := range must(b.admin.Jobs(b.t.Context(), fax.JobFilter{All: true, Limit: 1000}))(b.t) {
		if slices.Contains(j.Labels, "HylaFAX job "+job) {
			if found.ID != "" {
				b.t.Fatalf("job %s was submitted twice", job)
			}
			found = j
		}
	}
	return found
}

func (b *bridge) awaitFax(job string, state fax.State) {
	b.t.Helper()
	waitUntil(b.t, fmt.Sprintf("the fax of job %s is %s", job, state), commandTimeout, func() bool { return b.fax(job).State == state })
}

func (b *bridge) files(pattern string) []string { return must(filepath.Glob(b.spool(pattern)))(b.t) }

// documents writes each page to a TIFF file of its own.
func (b *bridge) documents(pages interop.Document) (paths []string) {
	for i, page := range pages {
		var file bytes.Buffer
		w := tiff.NewWriter(&file, tiff.Options{})
		b.check(w.WritePage(page.Image, page.Resolution), w.Close())
		paths = append(paths, b.file(b.t, fmt.Sprint(i, ".tif"), file.Bytes()))
	}
	return paths
}

func TestHylaFAXClients(t *testing.T) {
	b := newBridge(t, "NCFX_DOCUMENTS_GHOSTSCRIPT=off")
	page := b.documents(interop.Scribbles(100))[0]

	// The node cannot read PostScript, so it gets HylaFAX's rendering.
	job := b.sendfax("-h", "ttyOld@"+b.hyla.Address, "-i", "invoice 7", "-d", "9,0302#12", b.file(t, "letter.txt", []byte("Dear colleague\n")))
	b.await(job + ` +\d+ D .* 1:1 `)
	if f := b.fax(job); f.Title != "invoice 7" || f.Subaddress != "12" || !slices.Contains(f.Labels, "owner root") {
		t.Errorf("submitted as %+v", f)
	}
	received := b.await(`-rw-r-- +1 .*0301 .*(fax\d+.tif)`)[1]
	if info := string(must(exec.Command("/usr/lib/hylafax/bin/faxinfo", b.spool("recvq/"+received)).Output())(t)); !strings.Contains(info, "CallID3: 0302") {
		t.Errorf("faxinfo lacks the called number:\n%s", info)
	}
	b.await(b.sendfax("-d", "112", page) + ` +\d+ F .* 0:1 .*112`)

	// A job that waits for a redial can be changed, and removed while the service is down.
	altered, removed := b.park(bridgeBusy+"1", page), b.park(bridgeBusy+"2", page)
	b.check(os.WriteFile(b.spool("FIFO"), []byte("X:"+altered+"\x00"), 0)) // suspend, as desktop clients do
	b.awaitFax(altered, fax.Held)
	b.service.kill()
	b.client("faxrm", removed)
	b.redirect(altered, "0302")
	b.startService()
	b.awaitFax(removed, fax.Cancelled)
	b.await(altered + ` +\d+ D .* 1:1 `)

	// A change to a number that is refused ends the job, and says why.
	job = b.park(bridgeBusy+"1", page)
	b.redirect(job, "90302")
	b.await(job + ` +\d+ F .* 90302 may or may not`)

	// A removal that comes too late is corrected.
	late := b.park(bridgeBusy+"2", page)
	b.service.stop(t)
	must(b.admin.ChangeJob(t.Context(), b.fax(late).ID, fax.JobChange{Number: "0302", NotBefore: new(fax.At(time.Now()))}))(t)
	b.awaitFax(late, fax.Done)
	b.client("faxrm", late)
	b.await(late + ` +\d+ F `)
	b.startService()
	b.await(late + ` +\d+ D .* 1:1 `)
}

// TestHylaFAXSwitch follows a bridge from the mapping of its senders to its retirement.
func TestHylaFAXSwitch(t *testing.T) {
	b := newBridge(t)
	ctx, page := t.Context(), b.documents(interop.Scribbles(100))[0]
	b.set("alarm-delay", "5s")
	b.check(b.admin.AddDepartment(ctx, "lab", fax.DepartmentEdit{}),
		b.admin.AddPerson(ctx, fax.NewAccount{Name: "root", Password: adminPassword, Rights: fax.MaySend, Departments: []string{"lab"}}))
	if _, err := b.node.login(t, "hylafax", adminPassword).Submit(ctx, fax.Order{Number: "0302", For: "root"}, strings.NewReader("text"), -1, nil); fax.KindOf(err) != fax.NotAllowed {
		t.Errorf("sending for another account without the right: %v", err)
	}
	b.check(b.admin.SetRights(ctx, "hylafax", fax.MaySend|fax.MaySendForOthers))
	job := b.park(bridgeBusy+"1", page)
	b.redirect(job, "0302")
	b.await(job + ` +\d+ D .* 1:1 `)
	if f := b.fax(job); f.Owner != "root" || !slices.Equal(f.Departments, []string{"lab"}) {
		t.Errorf("the fax belongs to %s and %v", f.Owner, f.Departments)
	}
	b.await(`-rw-r-- +1 `)
	b.mustRun(t, "faxmesh", "login", "admin@"+b.node.clientAddr, "--password-file", "admin.pw", "--fingerprint", b.admin.Fingerprint())
	b.mustRun(t, "faxmesh", "admin", "import", b.spool(""))
	for _, i := range must(b.admin.SearchFaxes(ctx, fax.Query{}))(t) {
		if i.Job != nil && i.Job.Imported != "" || i.Received != nil && i.Received.Imported != "" {
			t.Errorf("the import has added %s", i.Place().ID)
		}
	}
	down := func() bool {
		return slices.ContainsFunc(must(b.admin.Alarms(ctx))(t), func(a fax.Alarm) bool { return a.Active() && fax.IsBridgeTokenName(a.Subject) })
	}
	b.service.kill()
	waitUntil(t, "an alarm reports the bridge", 2*commandTimeout, down)
	b.startService()
	waitUntil(t, "the alarm ends", 2*commandTimeout, func() bool { return !down() })
}

func TestHylaFAXOriginals(t *testing.T) {
	b := newBridge(t)
	pdf := must(filepath.Abs("../../node/imaging/testdata/producers/ghostscript.pdf"))(t)
	job := requestID.FindStringSubmatch(b.client("sendfax", "-f", "clerk@example.com", "-d", "Smith@0302", b.file(t, "letter.txt", []byte("Dear colleague\n")), pdf))[1]
	b.await(job + ` +\d+ [DF] `)
	if f := b.fax(job); f.Confirmed != 4 || len(f.More) != 2 || f.More[1].Size != must(os.Stat(pdf))(t).Size() {
		t.Errorf("a cover page, a text and a PDF became %+v\n%s", f, must(os.ReadFile(b.spool("doneq/q"+job)))(t))
	}

	b.env = nil // south has no lines
	south := b.join(t, b.node, "south", 1)
	waitUntil(t, "the service has stored the address of a new node", commandTimeout, func() bool {
		b.service.kill()
		b.startService()
		b.service.output.await(t, 0, "Running and idle", readyTimeout)
		b.await(b.sendfax("-d", "112", pdf) + ` +\d+ F `)
		return bytes.Contains(must(os.ReadFile(b.spool("faxmesh/nodes.json")))(t), []byte(south.clientAddr))
	})
}

func TestHylaFAXKills(t *testing.T) { testHylaFAXKills(t, 8) }

func TestHylaFAXFiftyJobs(t *testing.T) {
	ground.Release(t)
	testHylaFAXKills(t, 50)
}

// testHylaFAXKills sends jobs of two documents. Of every five, one meets a busy number and one is
// removed. During each of the others, a process is killed.
func testHylaFAXKills(t *testing.T, count int) {
	b := newBridge(t)
	b.set("may-have-arrived", "ask")
	pages := interop.Scribbles(slices.Repeat([]int{100}, 2*count)...)
	paths := b.documents(pages)
	signalSenders := func(s syscall.Signal) {
		for _, pid := range b.hyla.Senders() {
			if command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); bytes.Contains(command, []byte("hylafax\x00send")) {
				_ = syscall.Kill(pid, s) // it may have exited
			}
		}
	}
	var log string // of the node's killed processes
	kills := []func(){
		func() { b.service.kill(); b.startService() },
		func() { b.check(b.hyla.CrashScheduler()) },
		func() { signalSenders(syscall.SIGKILL) },
		func() {
			b.node.proc.kill()
			log += b.node.proc.output.String()
			b.node.run(t)
			b.admin = b.node.login(t, "admin", adminPassword)
		},
		func() { signalSenders(syscall.SIGTERM); b.check(b.hyla.CrashScheduler()) }, // a shutdown cancels nothing
	}
	var jobs []string
	var want []fax.State
	for i := range count {
		args, state := []string{"-d", "0302"}, fax.Done
		switch i % 5 {
		case 1:
			args, state = []string{"-T", "2", "-d", bridgeBusy + "1"}, fax.Undone
		case 3:
			args, state = []string{"-d", bridgeBusy + "2"}, fax.Cancelled
		}
		job := b.sendfax(append(args, paths[2*i:2*i+2]...)...)
		jobs, want = append(jobs, job), append(want, state)
		waitUntil(t, "job "+job+" has been dialled", commandTimeout, func() bool {
			f := b.fax(job)
			return f.State.Ended() || f.Confirmed > 0 || f.Tries > 0 && (state != fax.Done || i%2 == 0)
		})
		switch state {
		case fax.Cancelled:
			b.client("faxrm", job)
		case fax.Done:
			kills[0]()
			kills = append(kills[1:], kills[0])
		}
	}
	waitUntil(t, "the queue is empty", bridgeTimeout, func() bool { return len(b.files("sendq/q*"))+len(b.files("faxmesh/jobs/q*")) == 0 })

	var arrived interop.Document
	copies := func(page int) (n int) {
		for _, p := range arrived {
			top := *p.Image // a fax that a kill has cut off has a warning below each page
			top.Height = min(top.Height, pages[page].Image.Height)
			top.Pix = top.Pix[:top.Height*top.Stride]
			if samePage(&top, pages[page].Image) {
				n++
			}
		}
		return n
	}
	for i, job := range jobs {
		f := b.fax(job)
		uncertain := want[i] == fax.Done && f.State == fax.Undone && strings.Contains(f.Reason, "may have") // the call was cut after the last page
		if f.State != want[i] && !uncertain {
			t.Errorf("job %s is %s, want %s: %s", job, f.State, want[i], f.Reason)
		}
		t.Logf("job %s: %s, %d pages, %d attempts %s", job, f.State, f.Confirmed, f.Tries, f.Reason)
		b.await(fmt.Sprintf(`%s +\d+ %s .* %d:2 +%d:`, job, map[bool]string{true: "D", false: "F"}[f.State == fax.Done], f.Confirmed, cmp.Or(f.Calls, &fax.Calls{}).Dialled))
		waitUntil(t, "the pages of job "+job+" are in recvq", commandTimeout, func() bool {
			arrived = nil
			for _, path := range b.files("recvq/fax*.tif") {
				arrived = append(arrived, must(interop.ReadTIFF(path))(t)...)
			}
			return min(copies(2*i), 1)+min(copies(2*i+1), 1) >= f.Confirmed
		})
	}
	log += b.node.proc.output.String()
	for i := range pages {
		job, page, n := jobs[i/2], i%2+1, copies(i)
		confirmed, cut := pageHistory(log, b.fax(job).ID, page)
		if confirmed > 1 || n > 1+cut || n > 0 && want[i/2] != fax.Done {
			t.Errorf("page %d of job %s arrived %d times; it was confirmed %d times and cut off %d times", page, job, n, confirmed, cut)
		} else if cut > 0 {
			t.Logf("page %d of job %s arrived %d times, and was cut off %d times", page, job, n, cut)
		}
	}
	for _, path := range b.files("recvq/fax*.tif") {
		waitUntil(t, "FaxRcvdCmd has run for "+path, commandTimeout, func() bool {
			announced, _ := os.ReadFile(b.spool("tmp/announced")) // missing at first
			return strings.Contains(string(announced), "uucp recvq/"+filepath.Base(path)+" faxmesh 0302\n")
		})
	}
}

// pageHistory counts, in the sender's log, the confirmations of a page and the retried calls that
// ended while it was the first unconfirmed one. The receiver stores a page before it confirms it, so
// each such call, and nothing else, may leave an extra copy.
func pageHistory(log, id string, page int) (confirmed, cut int) {
	for line := range strings.Lines(log) {
		has := func(text string) bool { return strings.Contains(line, text) }
		switch {
		case !has(" job=" + id + " "):
		case has(`"page confirmed"`) && has(fmt.Sprintf(" page=%d ", page)):
			confirmed++
		case confirmed > 0 || !has(fmt.Sprintf(" confirmed=%d ", page-1)):
		case has(`"a call was interrupted`), has(`"call ended"`) && has(" state=queued ") && !has(" status=busy "):
			cut++
		}
	}
	return confirmed, cut
}
