//go:build linux

package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// photograph writes an image of soft shapes that fills a page, and returns its path.
func (l *lab) photograph(t *testing.T) string {
	const width, height = 1680, 2200
	file := fmt.Appendf(nil, "P5\n%d %d\n255\n", width, height)
	for i := range width * height {
		file = append(file, byte(128+90*math.Sin(float64(i%width)/90)*math.Cos(float64(i/width)/70)))
	}
	return l.file(t, "photo.pgm", file)
}

// TestLongCall checks that the commands and the API warn of a long call, that the option which they offer ends the
// warning, and that a locked option is not offered.
func TestLongCall(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	north := l.initCluster(t, "north")
	l.mustRun(t, "faxmesh", "login", "admin@"+north.clientAddr, "--password-file", "admin.pw")
	photo := l.photograph(t)
	expect := func(pattern string, args ...string) {
		t.Helper()
		if got := l.mustRun(t, "faxmesh", args...); !regexp.MustCompile(pattern).MatchString(got) {
			t.Errorf("%q printed\n%swant %s", args, got, pattern)
		}
	}
	const offer = `this call is unusually long: about 2m\d+s at 14400 bit/s\n--resolution standard saves about \w+, but small print`
	expect(offer, "preview", photo)
	expect(`33600 bit/s\n$`, "preview", photo, "--image", "text")
	expect(`^all.pdf: 1 page\n  to 0301\n  to 0302\n.*--image darker\)\n`+offer, "send", "-d", "0301", "-d", "0302", photo, "--preview", "all.pdf")
	expect(`to 0301\n$`, "send", "0301", photo, "--image", "text", "--preview", "text.pdf")

	expect(`^each.tif: 2 pages\n  to 0301\neach-2.tif: 2 pages\n  to 0302\n.*drawn as boxes`,
		"send", "-d", "0301", "-d", "0302", l.file(t, "lossy.txt", []byte(lossyText)), "--cover", "--preview", "each.tif")
	if bytes.Equal(must(os.ReadFile(l.path("each.tif")))(t), must(os.ReadFile(l.path("each-2.tif")))(t)) {
		t.Error("both recipients have the same cover page")
	}

	token := must(north.login(t, "admin", adminPassword).NewAPIToken(t.Context(), "crm", fax.KnownScopes, 0))(t)
	post := func(path, kind string, body []byte, answer any) {
		t.Helper()
		q := must(http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+l.ip+":7480/api/v1"+path, bytes.NewReader(body)))(t)
		q.Header = http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {kind}}
		r := must(http.DefaultClient.Do(q))(t)
		defer r.Body.Close()
		if err := json.NewDecoder(r.Body).Decode(answer); err != nil || r.StatusCode/100 != 2 {
			t.Fatalf("%s: %s, %v", path, r.Status, err)
		}
	}
	var upload struct{ ID string }
	var long, short struct {
		Seconds  int
		LongCall fax.LongCall `json:"long_call"`
	}
	const request = `{"to":["0301"],"uploads":[%q],"layout":{%q:%q}}`
	post("/uploads", "application/octet-stream", must(os.ReadFile(l.path(filepath.Base(photo))))(t), &upload)
	post("/preview", "application/json", fmt.Appendf(nil, request, upload.ID, "image", "auto"), &long)
	s := long.LongCall.Shorter
	if s == nil {
		t.Fatalf("the API offers nothing: %+v", long)
	}
	post("/preview", "application/json", fmt.Appendf(nil, request, upload.ID, s.Option, s.Value), &short)
	if long.Seconds != long.LongCall.Seconds || short.Seconds != s.Seconds {
		t.Errorf("the API promised %+v instead of %+v, and the result is %+v", s, long, short)
	}

	l.mustRun(t, "faxmesh", "admin", "policy", "lock", "send.resolution=fine")
	expect(`--image text saves about \w+, but shading is lost`, "send", "0301", photo, "--preview", "locked.pdf")
}

// TestBrowserLongCall applies the shorter mode with one click, and sends the fax in it.
func TestBrowserLongCall(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestLongCall")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	admin := l.initCluster(t, "north").login(t, "admin", adminPassword)
	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.compose("0301", l.photograph(t))
	b.press("[value=picture]", "#long-call button")
	b.awaitText("minutes, but small print and fine detail may become illegible.")
	b.auditPage()
	b.press("#long-call button", "#quality:has([value=low]:checked)")
	b.press("#go", "#rows")
	if jobs := must(admin.Jobs(t.Context(), fax.JobFilter{}))(t); len(jobs) != 1 || jobs[0].Layout.Or0().Resolution != "standard" {
		t.Errorf("the faxes are %+v", jobs)
	}
}
