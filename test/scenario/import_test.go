//go:build linux

package scenario

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/test/ground"
	interop "github.com/faxmesh/faxmesh/test/interop/lab"
)

// importOffice is a node with the account "clerk" in the department "records".
type importOffice struct {
	*lab
	t            *testing.T
	admin, clerk *clientlib.Client
}

func newImportOffice(t *testing.T) importOffice {
	o := importOffice{lab: newLab(t), t: t}
	n := o.initCluster(t, "north")
	o.admin = n.login(t, "admin", adminPassword)
	o.check(o.admin.AddAccount(t.Context(), "clerk", clerkPassword, fax.Individual))
	o.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", "admin.pw")
	o.mustRun(t, "faxmesh", "admin", "department", "add", "records", "--member", "clerk")
	o.clerk = n.login(t, "clerk", clerkPassword)
	return o
}

func (o importOffice) check(err error) {
	if o.t.Helper(); err != nil {
		o.t.Fatal(err)
	}
}

// imports runs an import, which must exit with status and print the texts.
func (o importOffice) imports(args string, status int, texts ...string) {
	o.t.Helper()
	o.mustFail(o.t, nil, status, texts, "faxmesh", strings.Fields("admin import "+args)...)
}

// find returns the clerk's faxes that match q, of which there must be n.
func (o importOffice) find(q fax.Query, n int) []fax.Item {
	o.t.Helper()
	items, err := o.clerk.SearchFaxes(o.t.Context(), q)
	if err != nil || len(items) != n {
		o.t.Fatalf("%+v finds %d faxes, %v; want %d", q, len(items), err, n)
	}
	return items
}

func (o importOffice) pages(id string) interop.Document {
	var file bytes.Buffer
	_, err := o.clerk.Fetch(o.t.Context(), id, &file)
	o.check(err)
	pages, err := interop.ReadTIFF(o.file(o.t, "fetched.tif", file.Bytes()))
	o.check(err)
	return pages
}

func (o importOffice) writeTIFF(name string, pages interop.Document) {
	var file bytes.Buffer
	o.check(faxfile.Write(&file, pages))
	o.file(o.t, name, file.Bytes())
}

func TestImportManifest(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o, ctx, pages := newImportOffice(t), t.Context(), interop.Scribbles(200, 300)
	pages[1].Resolution = t4.Standard
	o.writeTIFF("a.tif", pages)
	o.file(t, "broken.pdf", []byte("%PDF-1.4\n"))
	at := time.Now().AddDate(-1, 0, 0).Truncate(time.Second)
	o.file(t, "faxes.csv", fmt.Appendf(nil, `ID,File,Time,Direction,From,To,Account,Department,Note,State
1,a.tif,%[1]s,received,0405551,0301,,records,about Zebulon,open
2,a.pdf|a.tif,%[1]s,sent,,0405552,old,
3,a.tif,1999-01-01,received,,,clerk
4,a.tif,%[1]s,sent,,0405553,leaver
5,broken.pdf,%[1]s,received
`, at.Format(time.RFC3339)))
	o.mustRun(t, "faxmesh", "preview", "a.tif", "-o", "a.pdf")
	o.check(o.admin.SetRetention(ctx, fax.RetentionChange{Days: 3650}))
	o.imports("faxes.csv --owner old=clerk --dry-run", 1, "3 to import", "1 skipped: retention", `row 5: there is no account "leaver"`)
	o.imports("faxes.csv --owner old=Clerk --owner odl=@Records --dry-run", 1, "matches no fax for: odl\n")
	o.imports("faxes.csv --owner old=clrek --allow-unknown-owners", 1, `no account or @department "clrek"`)
	o.find(fax.Query{}, 0)
	o.imports("faxes.csv --owner old=clerk", 1, "2 imported", "row 6: cannot convert")

	f, j := o.find(fax.Query{Words: "Zebulon"}, 1)[0].Received, o.find(fax.Query{Drawer: fax.Sent}, 1)[0].Job
	if f.At != fax.At(at) || f.Imported != "1" || f.Caller != "0405551" || f.Called != "0301" || f.Tray != fax.TrayOpen || !o.pages(f.ID).Equal(pages) {
		t.Errorf("received: %+v", f)
	}
	if j.Submitted != fax.At(at) || j.Number != "0405552" || j.Tray != fax.TrayDone || len(j.Departments) != 1 || !o.pages(j.ID)[2:].Equal(pages) {
		t.Errorf("sent: %+v", j)
	}
	o.mustFail(t, nil, 1, []string{"imported from another fax server"}, "faxmesh", "receipt", j.ID)
	o.mustRun(t, "faxmesh", "comment", f.ID, "a new note")
	_, err := o.admin.Delete(ctx, f.ID, true)
	o.check(err)
	o.imports("faxes.csv --allow-unknown-owners", 1, "1 imported", "1 already imported", "1 skipped: deleted")
	o.imports("faxes.csv --edition second", 1, "1 imported")

	o.check(o.admin.AddAccount(ctx, "leaver", clerkPassword, fax.Individual))
	o.clerk = o.newNode("north", 0).login(t, "leaver", clerkPassword)
	o.find(fax.Query{}, 0) // a namesake inherits nothing
}

func TestImportAfterAKill(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	const faxes = 300
	o, manifest := newImportOffice(t), []byte("ID,File,Time,Direction,Account\n")
	o.writeTIFF("a.tif", interop.Scribbles(50))
	for i := range faxes {
		manifest = fmt.Appendf(manifest, "%d,a.tif,2020-01-01,received,clerk\n", i)
	}
	importer := startWith(t, o.dir, []string{"FAXMESH_HOME=" + o.path("home")}, "faxmesh", "admin", "import", o.file(t, "faxes.csv", manifest))
	waitUntil(t, "the import has begun", commandTimeout, func() bool {
		items, _ := o.clerk.SearchFaxes(t.Context(), fax.Query{Limit: 1})
		return len(items) > 0
	})
	importer.kill()
	o.imports("faxes.csv", 0, "already imported")
	o.find(fax.Query{Limit: 2 * faxes}, faxes)
}

// HylaFAX sends faxes to itself over software modems. Its received files are decoded by libtiff.
func TestImportHylaFAXSpool(t *testing.T) {
	ground.Release(t)
	ground.Peer(t, "tiffcp")
	t.Parallel()
	o, begun := newImportOffice(t), fax.At(time.Now().Add(-time.Second))
	dir, err := os.MkdirTemp("", "spool-")
	o.check(cmp.Or(err, os.Chmod(dir, 0o755))) // HylaFAX runs as another user
	defer os.RemoveAll(dir)
	sent := o.fillSpool(dir)
	spool := filepath.Join(dir, "hylafax")
	files, _ := filepath.Glob(spool + "/recvq/*.tif")
	if len(files) != len(sent)-1 {
		t.Fatalf("HylaFAX has received only %q", files)
	}
	args := spool + " --owner root=clerk"
	for n := 2; n <= 2*len(sent); n += 2 { // only xferfaxlog names the receiving modems
		args += fmt.Sprintf(" --owner tty%dA%d=@records", os.Getpid(), n)
	}
	inCall, err := os.Open(files[0])
	o.check(cmp.Or(err, syscall.Flock(int(inCall.Fd()), syscall.LOCK_EX)))
	o.imports(args, 1, "still receiving")
	inCall.Close()
	o.imports(args, 0, "1 imported", "already imported")

	for _, item := range o.find(fax.Query{}, len(files)+len(sent)) {
		if j := item.Job; j != nil {
			if want := sent[j.Number]; (j.State == fax.Done) != want.OK || j.Submitted < begun || !o.pages(j.ID).Equal(want.pages) {
				t.Errorf("the job that ended with %q became %+v", want.Why, j)
			}
			continue
		}
		f := item.Received
		o.check(exec.Command("tiffcp", "-c", "none", spool+"/recvq/"+strings.TrimPrefix(f.Imported, "HylaFAX "), o.path("raw.tif")).Run())
		want, err := interop.ReadTIFF(o.path("raw.tif"))
		o.check(err)
		if f.Warning() != "" || !strings.HasPrefix(f.Remote, "LAB") || f.At < begun || !o.pages(f.ID).Equal(want) {
			t.Errorf("received: %+v", f)
		}
	}
}

type hylafaxJob struct {
	interop.Sent
	pages interop.Document
}

// fillSpool makes a call in each coding and one to a busy number, and returns the jobs by number.
func (o importOffice) fillSpool(dir string) map[string]hylafaxJob {
	ctx, cancel := context.WithTimeout(o.t.Context(), 5*time.Minute)
	defer cancel()
	program, err := interop.Build(dir)
	o.check(err)
	modes := []interop.Mode{{Coding: "MH"}, {Coding: "MMR", ECM: true}, {Coding: "JBIG", ECM: true}, {}}
	x, err := interop.StartExchange(interop.Plan{Program: program, Dir: dir, Lines: 2 * len(modes), Prefix: "555", Speed: 2, Owner: "uucp"})
	o.check(err)
	defer x.Close()
	h, err := interop.StartHylaFAX(ctx, dir)
	o.check(err)
	defer h.Close()
	var calls sync.WaitGroup
	numbers, jobs, errs := make([]string, len(modes)), make([]hylafaxJob, len(modes)), make([]error, len(modes))
	for i, mode := range modes {
		from, errFrom := h.Line(x.Terminal(2*i+1), dir)
		to, errTo := h.Line(x.Terminal(2*i+2), dir)
		o.check(cmp.Or(errFrom, errTo))
		defer from.Close()
		defer to.Close()
		numbers[i], jobs[i].pages, mode.Rate = x.Number(90), interop.Scribbles(100+i, 120), line.V17x14400
		calls.Go(func() {
			if mode.Coding != "" {
				var reception interop.Reception
				if reception, errs[i] = to.Listen(ctx); errs[i] != nil {
					return
				}
				numbers[i] = x.Number(2*i + 2)
				defer reception.Wait(ctx) // whatever arrived must be imported
			}
			jobs[i].Sent, errs[i] = from.Send(ctx, numbers[i], jobs[i].pages, mode)
		})
	}
	calls.Wait()
	o.check(cmp.Or(errs...))
	byNumber := map[string]hylafaxJob{}
	for i, number := range numbers {
		byNumber[number] = jobs[i]
		o.t.Logf("to %s in %q: sent %t %s", number, jobs[i].Mode.Coding, jobs[i].OK, jobs[i].Why)
	}
	return byNumber
}
