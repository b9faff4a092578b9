//go:build linux

package scenario

import (
	"bytes"
	"fmt"
	"html"
	"image"
	"image/jpeg"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// spooler is a CUPS scheduler that listens only on a socket in its own directory.
type spooler struct{ dir string }

func (s spooler) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), "HOME="+s.dir, "CUPS_SERVER="+s.dir+"/socket", "CUPS_SERVERROOT="+s.dir, "DBUS_SYSTEM_BUS_ADDRESS=unix:path="+s.dir+"/none")
	return cmd
}

func (s spooler) run(t *testing.T, program string, args ...string) string {
	t.Helper()
	output, err := s.command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, output)
	}
	return string(output)
}

func startSpooler(t *testing.T) spooler {
	ground.Peer(t, "cupsd", "lpadmin", "lp", "ipptool", "cupsfilter", "driverless-fax")
	s := spooler{must(os.MkdirTemp("", "cups"))(t)} // filters run as another user, who cannot enter t.TempDir
	t.Cleanup(func() { os.RemoveAll(s.dir) })
	s.run(t, "sh", "-ec", `cd "$HOME"; chmod 755 .; mkdir ssl
printf '%s\n' "Listen $HOME/socket" 'Browsing No' 'LogLevel info' '<Policy default>' '<Limit All>' 'Order deny,allow' '</Limit>' '</Policy>' >cupsd.conf
printf '%s\n' "ServerRoot $HOME" "ErrorLog $HOME/log" AccessLog\ /dev/null PageLog\ /dev/null "Printcap $HOME/printcap" >cups-files.conf
for key in RequestRoot CacheDir StateDir TempDir; do mkdir -m 777 $key; echo "$key $HOME/$key" >>cups-files.conf; done`)
	daemon := s.command("cupsd", "-f", "-c", s.dir+"/cupsd.conf", "-s", s.dir+"/cups-files.conf")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		daemon.Process.Signal(os.Interrupt)
		daemon.Wait()
		if log, _ := os.ReadFile(s.dir + "/log"); t.Failed() {
			t.Logf("cupsd:\n%s", log)
		}
	})
	waitUntil(t, "cupsd listens", time.Minute, func() bool { _, err := os.Stat(s.dir + "/socket"); return err == nil })
	return s
}

// addQueue adds a driverless queue that sends only the given format.
func (s spooler) addQueue(t *testing.T, name, address, format string) {
	s.run(t, "lpadmin", "-p", name, "-E", "-m", "everywhere", "-v", address)
	ppd := filepath.Join(s.dir, "ppd", name+".ppd")
	waitUntil(t, "CUPS has queried the printer", time.Minute, func() bool { _, err := os.Stat(ppd); return err == nil })
	if format != "" {
		s.run(t, "sh", "-ec", `grep -v '^\*cupsFilter2' "$0" >"$0.new"; echo "*cupsFilter2: \"$1 $1 0 -\"" >>"$0.new"; lpadmin -p "$2" -P "$0.new"`, ppd, format, name)
	}
}

// TestPrintToFax follows a clerk who adds the printer that the web client shows, prints through CUPS
// and sends the drafts.
func TestPrintToFax(t *testing.T) {
	ground.Long(t, "printing through CUPS")
	t.Parallel()
	cups, l := startSpooler(t), newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480", "NCFX_IPP_ADDRESS=" + l.ip, "NCFX_IPP_PORT=8631"}
	admin := l.initCluster(t, "north").login(t, "admin", adminPassword)
	base := "http://" + l.ip + ":7480"
	browser := &http.Client{Jar: must(cookiejar.New(nil))(t), Transport: &http.Transport{}, Timeout: commandTimeout}
	signIn := url.Values{"name": {"admin"}, "password": {adminPassword}}.Encode()
	roundTrip(t, browser, "POST", base+"/sign-in", strings.NewReader(signIn), "Content-Type", "application/x-www-form-urlencoded")
	find := func(method, path, pattern string) string {
		page, _ := roundTrip(t, browser, method, base+path, nil)
		if m := regexp.MustCompile(pattern).FindStringSubmatch(page); m != nil {
			return html.UnescapeString(m[1])
		}
		return ""
	}
	address := find("GET", "/me/printer", `id="address">([^<]+)`)
	letter := l.file(t, "letter.ps", []byte("%!PS\n/Helvetica findfont 30 scalefont setfont 2 {99 600 moveto (Referral) show showpage} repeat\n"))
	expectFax := func(number string) {
		t.Helper()
		var jobs []fax.Job
		waitUntil(t, "the fax to "+number+" is queued", 2*time.Minute, func() bool {
			jobs = must(admin.Jobs(t.Context(), fax.JobFilter{}))(t)
			return len(jobs) > 0 && jobs[0].Number == number && find("GET", "/drafts", `draft=(\w+)`) == ""
		})
		if jobs[0].Fax.Pages != 2 {
			t.Errorf("the fax to %s has %d pages", number, jobs[0].Fax.Pages)
		}
	}
	for i, format := range []string{"", "image/urf", "image/pwg-raster"} {
		queue, number, id := fmt.Sprint("Fax", i), fmt.Sprint("030555010", i), ""
		cups.addQueue(t, queue, address, format)
		cups.run(t, "lp", "-d", queue, "-o", "phone="+number, letter)
		waitUntil(t, "the draft is listed", 2*time.Minute, func() bool { id = find("GET", "/drafts", `draft=(\w+)`); return id != "" })
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for _, name := range []string{"to", "upload", "draft", "order"} {
			form.WriteField(name, find("GET", "/new?draft="+id, `name="`+name+`"[^>]* value="([^"]*)`))
		}
		form.Close()
		if page, ok := roundTrip(t, browser, "POST", base+"/new", &body, "Content-Type", form.FormDataContentType(), "Sec-Fetch-Dest", "empty"); !ok {
			t.Fatal(page)
		}
		expectFax(number)
		if rasters := strings.Count(string(must(os.ReadFile(cups.dir+"/log"))(t)), "filter/gstoraster"); rasters != i {
			t.Errorf("CUPS has sent %d jobs as raster, want %d", rasters, i)
		}
	}

	token := must(admin.NewAPIToken(t.Context(), "printer", fax.ScopeSend, 0))(t)
	faxOut := "ipps://admin:" + token + "@" + l.ip + ":8631/ipp/faxout"
	cups.addQueue(t, "FaxNow", faxOut, "")
	cups.run(t, "lp", "-d", "FaxNow", "-o", "phone=0305550109", letter)
	expectFax("0305550109")

	// A fax queue asks for the number in the dialog, and sends it as destination-uris.
	cups.run(t, "lpadmin", "-p", "FaxDialog", "-E", "-v", faxOut, "-P", l.file(t, "fax.ppd", must(cups.command("driverless-fax", "cat", "driverless-fax:"+faxOut).Output())(t)))
	cups.run(t, "lp", "-d", "FaxDialog", "-o", "phone=0305550108", letter)
	expectFax("0305550108")

	// The queue that the web client describes passes PDF files and page ranges on unchanged.
	ppd, _ := roundTrip(t, browser, "GET", base+find("GET", "/me/printer", `href="([^"]+)" download`), nil)
	for queue, address := range map[string]string{"Personal": find("GET", "/me/printer", `-v '([^']+)'`), "Direct": strings.Replace(faxOut, "/ipp/", "/cups/ipp/", 1)} {
		cups.run(t, "lpadmin", "-p", queue, "-E", "-P", l.file(t, "fax.ppd", []byte(ppd)), "-v", address)
	}
	page := pdftest.Text("Findings")
	one, four := l.file(t, "one.pdf", pdftest.Document(page)), l.file(t, "four.pdf", pdftest.Document(page, page, page, page))
	for i, args := range [][]string{{"-P", "1,4-", four}, {one, l.file(t, "note.txt", []byte("Note\n"))}, {"-n", "2", letter}} {
		number := fmt.Sprint("030555011", i)
		cups.run(t, "lp", append([]string{"-d", "Direct", "-o", "phone=" + number}, args...)...)
		expectFax(number)
	}
	page.Extra = "/Annots[<</Type/Annot/Subtype/Redact/Rect[50 700 200 800]>>]"
	cups.run(t, "lp", "-d", "Direct", "-o", "phone=0305550119", l.file(t, "marked.pdf", pdftest.Document(page)))
	waitUntil(t, "a draft reports the mark", 2*time.Minute, func() bool { return find("GET", "/drafts", `(redaction mark)`) != "" })
	cups.run(t, "lp", "-d", "Personal", "-P", "2-3", four)
	waitUntil(t, "a draft has the page range", 2*time.Minute, func() bool {
		return find("GET", "/new?draft="+find("GET", "/drafts", `draft=(\w+)`), `name="only"[^>]* value="([^"]*)`) == "2-3"
	})

	// The suites read sample documents from their own directory. Debian omits those files.
	content := must(cups.command("cupsfilter", letter).Output())(t)
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 200, 200)), nil); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"document-a4.pdf", "document-letter.pdf", "document-a4.ps", "document-letter.ps"} { // PostScript is skipped
		l.file(t, name, content)
	}
	l.file(t, "color.jpg", picture.Bytes())
	l.file(t, "gray.jpg", picture.Bytes())
	cups.run(t, "sh", "-ec", `cp /usr/share/cups/ipptool/ipp-[12].?.test "$0"`, l.dir)
	pdf := l.path("document-a4.pdf")
	for version, suite := range map[string]string{"1.1": "ipp-1.1.test", "2.0": "ipp-2.0.test"} {
		report := cups.run(t, "ipptool", "-t", "-I", "-V", version, "-f", pdf, address, l.path(suite))
		t.Logf("%s: %d passed, %d skipped", suite, strings.Count(report, "[PASS]"), strings.Count(report, "[SKIP]"))
		if strings.Contains(report, "[FAIL]") || strings.Contains(report, "ipptool:") || !regexp.MustCompile(`Grayscale JPEG on A4 +\[PASS\]`).MatchString(report) {
			t.Errorf("%s failed:\n%s", suite, report)
		}
	}

	find("POST", "/me/printer", `(address)`)
	if output, err := cups.command("ipptool", "-t", "-f", pdf, address, "print-job.test").CombinedOutput(); err == nil {
		t.Errorf("the replaced address still works:\n%s", output)
	}
}
