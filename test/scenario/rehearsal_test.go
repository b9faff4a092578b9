//go:build linux

package scenario

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestRehearsal restores and clones a node that uses every gateway, beside the running original. The
// copies get peers of their own, so that each request can be attributed. Activating the clone at the
// end proves that every one of those peers would have noticed.
func TestRehearsal(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	ctx, l := t.Context(), newLab(t)
	l.exchange(t, lineSpeed)
	peers := startPeers(t, l, "")
	l.openPrinterAndFolder(t, "admin")
	var objects sync.Map
	var archived, counted atomic.Int64
	store := serveObjects(t, &objects, func(name string) {
		if name == "COUNTER" {
			counted.Add(1)
		} else if len(name) == 64 {
			archived.Add(1)
		}
	})
	phrase := l.file(t, "phrase", []byte(backupPassphrase))
	// The original's printer and folder are out of order, so that the copies inherit pending deliveries.
	l.env = slices.Concat(l.env, trunkSettings(l.ip, ground.Address(t, "carrier"), "0305"), []string{
		"NCFX_PRINTING_COMMAND=/bin/false", "NCFX_FOLDER1_OUT=" + l.path("unmounted/out"), "NCFX_STORAGE_CACHE=0", "NCFX_OBJECTSTORE_URL=" + store,
		"NCFX_OBJECTSTORE_BUCKET=faxes", "NCFX_OBJECTSTORE_REGION=here", "NCFX_OBJECTSTORE_ACCESSKEY=key", "NCFX_OBJECTSTORE_SECRETFILE=" + phrase, "NCFX_OBJECTSTORE_DAYS=0"})
	north := l.initCluster(t, "north", "0301")
	admin := north.login(t, "admin", adminPassword)
	submit := func(text string, o fax.Order) string {
		return must(admin.Submit(ctx, o, strings.NewReader(text), int64(len(text)), nil))(t).ID
	}
	later := fax.Order{Number: "0401", NotBefore: 1 << 43}
	old, waiting := submit("An old fax.", later), submit("A waiting fax.", later)
	must(admin.Direct(ctx, old, fax.Cancelled))(t)
	waitUntil(t, "the old fax is archived", readyTimeout, func() bool { return archived.Load() >= 2 })
	wires := newTripwires(t, &objects)
	_, err := admin.AddDestination(ctx, fax.Destination{Name: "hook", Kind: fax.KindWebhook, Address: "http://" + wires.listen(t, "webhook"), Events: []fax.EventKind{fax.EventCancelled}})
	must(0, errors.Join(err, admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "all", Mail: []string{archiveAddress}, Printers: []string{"hall"}, Folders: []string{"records"}})))(t)
	submit("A received fax.", fax.Order{Number: "0301"})
	waitUntil(t, "the original delivers mail", readyTimeout, func() bool { return peers.count("mail") == 1 })

	l.mustRun(t, "faxmeshd", "backup", "--data", "north", "--passphrase-file", phrase, "whole.backup")
	var copies []*node
	for _, kind := range []string{"--trial", "--trial=false", "clone"} {
		spare := &lab{dir: t.TempDir(), ip: ground.Address(t, kind), env: slices.Concat(l.env, wires.env, []string{"NCFX_WEB_PORT=7480", "NCFX_BACKUP_PASSPHRASEFILE=" + phrase})}
		for _, key := range []string{"NETWORK_SERVERTCPADDRESS", "NETWORK_SERVERUDPADDRESS", "WEB_ADDRESS", "MAIL_ADDRESS", "IPP_ADDRESS", "LINE2_SIPADDRESS"} {
			spare.env = append(spare.env, "NCFX_"+key+"="+spare.ip)
		}
		if kind == "clone" {
			must(0, north.proc.cmd.Process.Signal(syscall.SIGSTOP))(t)
			must(0, errors.Join(exec.Command("cp", "-a", l.path("north"), spare.dir).Run(), north.proc.cmd.Process.Signal(syscall.SIGCONT)))(t)
		} else {
			said := spare.mustRun(t, "faxmeshd", "restore", kind, "--data", "north", "--passphrase-file", phrase, l.path("whole.backup"))
			if strings.Contains(said, "faxmeshd review") == (kind == "--trial") || strings.Contains(said, "as lost") {
				t.Errorf("restore %s gives the wrong advice:\n%s", kind, said)
			}
		}
		n := spare.newNode("north", 0)
		n.run(t)
		copies, admin = append(copies, n), n.login(t, "admin", adminPassword)
		must(admin.Fetch(ctx, old, io.Discard))(t)
		must(admin.Delete(ctx, old, true))(t)
		must(admin.Direct(ctx, waiting, fax.Cancelled))(t)
		submit("A fax from the copy.", fax.Order{Number: "0301"})
		for _, topic := range []string{fax.TestTrunk, fax.TestMail, fax.TestBackup, fax.TestStorage} {
			if r := must(admin.TestSettings(ctx, fax.SettingsTest{Topic: topic}))(t); r.OK() {
				t.Errorf("%s: the test of %s passes: %+v", kind, topic, r)
			}
		}
		page := must(http.Get("http://" + spare.ip + ":7480/sign-in"))(t)
		if !bytes.Contains(must(io.ReadAll(page.Body))(t), []byte("inactive copy")) {
			t.Errorf("%s: the sign-in page has no notice", kind)
		}
		page.Body.Close()
		spare.mustFail(t, nil, 1, []string{"will start: calls on line line2", "stop the original first"}, "faxmeshd", "activate", "--yes", "--data", "north")
	}
	since := counted.Load()
	waitUntil(t, "the original keeps its object store", readyTimeout, func() bool { return counted.Load() >= since+2 })
	if got := wires.tripped(); len(got) > 0 {
		t.Fatalf("the copies have touched %q", got)
	}
	must(north.login(t, "admin", adminPassword).Fetch(ctx, old, io.Discard))(t)

	north.proc.kill()
	clone := copies[2]
	clone.lab.mustRun(t, "faxmeshd", "activate", "--yes", "--data", "north")
	must(clone.login(t, "admin", adminPassword).TestSettings(ctx, fax.SettingsTest{Topic: fax.TestBackup}))(t)
	for _, name := range []string{"carrier", "modem", "smtp", "imap", "webhook", "bucket", "printer", "in", "out", "backups"} {
		waitUntil(t, "the activated clone touches "+name, readyTimeout, func() bool { return slices.Contains(wires.tripped(), name) })
	}
}

// tripwires are peers and folders that only record that they were used. env points a node to them.
type tripwires struct {
	lab
	touched sync.Map
}

func newTripwires(t *testing.T, objects *sync.Map) *tripwires {
	w := &tripwires{lab: lab{dir: t.TempDir(), ip: ground.Address(t, "tripwires")}}
	for _, dir := range []string{"printer", "in", "out", "backups"} {
		must(0, os.Mkdir(w.path(dir), 0o700))(t)
	}
	w.dropInFolder(t, submission{key: "bait", text: "From the folder.", to: []string{"0401"}})
	carrier := must(net.ListenPacket("udp", w.ip+":5060"))(t)
	t.Cleanup(func() { carrier.Close() })
	go func() {
		if _, _, err := carrier.ReadFrom(make([]byte, 1)); err == nil {
			w.touched.Store("carrier", true)
		}
	}()
	w.env = []string{"NCFX_LINE1_DEVICE=exchange:" + w.listen(t, "modem"), "NCFX_LINE2_SERVER=" + w.ip + ":5060", "NCFX_LINE2_REGISTER=1", "NCFX_LINE2_USER=0305",
		"NCFX_MAIL_SERVER=" + w.listen(t, "smtp"), "NCFX_MAIL_IMAPSERVER=" + w.listen(t, "imap"), "NCFX_PRINTING_COMMAND=/bin/touch " + w.path("printer/job"),
		"NCFX_FOLDER1_IN=" + w.path("in"), "NCFX_FOLDER1_OUT=" + w.path("out"), "NCFX_BACKUP_FOLDER=" + w.path("backups"),
		"NCFX_OBJECTSTORE_URL=" + serveObjects(t, objects, func(string) { w.touched.Store("bucket", true) })}
	return w
}

func (w *tripwires) listen(t *testing.T, name string) (addr string) {
	ln := must(net.Listen("tcp", w.ip+":0"))(t)
	t.Cleanup(func() { ln.Close() })
	go func() {
		for conn, err := ln.Accept(); err == nil; conn, err = ln.Accept() {
			w.touched.Store(name, true)
			conn.Close()
		}
	}()
	return ln.Addr().String()
}

func (w *tripwires) tripped() (names []string) {
	for name := range w.touched.Range {
		names = append(names, name.(string))
	}
	files, _ := filepath.Glob(w.path("*/*")) // the pattern is valid
	for _, file := range files {
		if name := filepath.Base(file); name != "bait.txt" && name != "bait.json" {
			names = append(names, filepath.Base(filepath.Dir(file)))
		}
	}
	return names
}

// serveObjects serves enough of S3 to store objects, and reports each write and deletion.
func serveObjects(t *testing.T, objects *sync.Map, changed func(name string)) (url string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		stored, exists := objects.Load(r.URL.Path)
		switch body, err := io.ReadAll(r.Body); {
		case err != nil:
		case r.Method == http.MethodPut:
			objects.Store(r.URL.Path, body)
			changed(path.Base(r.URL.Path))
		case r.Method == http.MethodDelete:
			objects.Delete(r.URL.Path)
			changed(path.Base(r.URL.Path))
			w.WriteHeader(http.StatusNoContent)
		case r.URL.Query().Has("versioning"):
			fmt.Fprint(w, "<VersioningConfiguration/>")
		case r.URL.RawQuery != "":
			http.Error(w, "<Error><Code>NotImplemented</Code></Error>", http.StatusNotImplemented)
		case exists:
			http.ServeContent(w, r, "", time.Now(), bytes.NewReader(stored.([]byte)))
		default:
			http.Error(w, "<Error><Code>NoSuchKey</Code></Error>", http.StatusNotFound)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}
