package web

import (
	"bytes"
	"html"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) Passage() (string, error) { return "sealed " + o.Session().Token, nil }

func (fakeLogin) Pass(passage string) (string, error) {
	token, ok := strings.CutPrefix(passage, "sealed ")
	if !ok {
		return "", fax.Errorf(fax.BadLogin, "log in again")
	}
	return token, nil
}

// otherNodes are the other nodes in these tests. North is down.
var otherNodes = []Place{{Node: "north", Origin: "https://fax1.example"}, {Node: "west", Origin: "https://fax3.example:7480", Alive: true}}

// failoverRequest returns the request of a page that fails over from origin.
func failoverRequest(t *testing.T, origin string, fields ...string) *http.Request {
	t.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for i := 0; i < len(fields); i += 2 {
		if fields[i] != "file" {
			if err := form.WriteField(fields[i], fields[i+1]); err != nil {
				t.Fatal(err)
			}
			continue
		}
		part, err := form.CreateFormFile("file", "letter.txt")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := part.Write([]byte(fields[i+1])); err != nil {
			t.Fatal(err)
		}
	}
	if err := form.Close(); err != nil {
		t.Fatal(err)
	}
	q := httptest.NewRequest(http.MethodPost, failoverPath, &body)
	q.Header.Set("Content-Type", form.FormDataContentType())
	q.Header.Set("Sec-Fetch-Site", "cross-site")
	if origin != "" {
		q.Header.Set("Origin", origin)
	}
	return q
}

// A page that fails over keeps its session, form input and files.
func TestFailover(t *testing.T) {
	const typed = `{"fields":[{"key":"/new subject 0","value":"</p><script>alert(1)</script>"}]}`
	for _, c := range []struct {
		what, origin, passage, place string
		code                         int
		in                           bool
		goes                         string
	}{
		{"a page of a dead server", "https://fax1.example", "sealed good", "/new?to=7", http.StatusOK, true, "/new?to=7"},
		{"one that was away for too long", "https://fax1.example", "old", "/new", http.StatusOK, false, "/new"},
		{"one whose session is over", "https://fax1.example", "sealed over", "/new", http.StatusOK, false, "/new"},
		{"one that would lead away", "https://fax3.example:7480", "sealed good", "//evil.example/", http.StatusOK, true, "/"},
		{"a stranger's page", "https://evil.example", "sealed good", "/new", http.StatusForbidden, false, ""},
		{"a page that hides where it comes from", "null", "sealed good", "/new", http.StatusForbidden, false, ""},
		{"a program", "", "sealed good", "/new", http.StatusForbidden, false, ""},
	} {
		b, o := openWith(t, Config{Others: func() []Place { return otherNodes }})
		w := b.do(failoverRequest(t, c.origin, "passage", c.passage, "place", c.place, "typed", typed, "file", "Dear all"))
		page := html.UnescapeString(w.Body.String())
		if w.Code != c.code || len(b.cookies) == 1 != c.in || slices.Equal(o.files, []string{"Dear all"}) != c.in {
			t.Errorf("%s: %d, cookies %v, files %q\n%s", c.what, w.Code, b.cookies, o.files, page)
		}
		if c.code != http.StatusOK {
			continue
		}
		if !strings.Contains(page, `data-place="`+c.goes+`"`) || !strings.Contains(page, typed) || strings.Contains(w.Body.String(), "<script>") {
			t.Errorf("%s: the page has not all that was typed:\n%s", c.what, w.Body)
		}
		if strings.Contains(page, `[{"ID":"u1","Name":"letter.txt"}]`) != c.in {
			t.Errorf("%s: files: %s", c.what, page)
		}
		if w := b.get("/me"); w.Code == http.StatusOK != c.in {
			t.Errorf("%s: then the page is answered with %d", c.what, w.Code)
		}
	}
}

// Pages of other nodes may only hand over and probe for readiness.
func TestProbesNameNoOtherNode(t *testing.T) {
	b, _ := openWith(t, Config{Others: func() []Place { return otherNodes }, Health: notReady{}})
	for _, path := range []string{"/healthz", "/readyz"} {
		if policy := b.get(path).Header().Get("Content-Security-Policy"); policy == "" || strings.Contains(policy, ".example") {
			t.Errorf("%s has the policy %q", path, policy)
		}
	}
}

func TestCrossOriginLimits(t *testing.T) {
	b, _ := openWith(t, Config{Others: func() []Place { return otherNodes }})
	b.signIn()
	q := httptest.NewRequest(http.MethodPost, "/fax/in1/comment", nil)
	q.Header.Set("Sec-Fetch-Site", "cross-site")
	q.Header.Set("Origin", otherNodes[1].Origin)
	if w := b.do(q); w.Code != http.StatusForbidden {
		t.Errorf("another server's page comments: %d", w.Code)
	}
	for origin, want := range map[string]string{otherNodes[1].Origin: otherNodes[1].Origin, "https://evil.example": "", "": ""} {
		q := httptest.NewRequest(http.MethodGet, probePath, nil)
		q.Header.Set("Origin", origin)
		w := b.do(q)
		if got := w.Header().Get("Access-Control-Allow-Origin"); got != want || w.Code != http.StatusNoContent || w.Body.Len() > 0 {
			t.Errorf("a page of %q is told %d, allowed %q", origin, w.Code, got)
		}
		if policy := w.Header().Get("Content-Security-Policy"); !strings.HasSuffix(policy,
			"connect-src 'self' https://fax1.example https://fax3.example:7480; "+
				"form-action 'self' https://fax1.example https://fax3.example:7480") {
			t.Errorf("the policy is %q", policy)
		}
	}
	unready, _ := openWith(t, Config{Health: notReady{}})
	if w := unready.get(probePath); w.Code != http.StatusServiceUnavailable {
		t.Errorf("a server that takes no work says %d", w.Code)
	}
}

func TestOriginOf(t *testing.T) {
	for hostPort, want := range map[string]string{
		"Fax.Example:7480": "https://fax.example:7480", "fax.example:443": "https://fax.example", "192.0.2.1:80": "https://192.0.2.1:80",
		"127.0.0.1:7480": "http://127.0.0.1:7480", "localhost:80": "http://localhost", "[::1]:7480": "http://[::1]:7480",
		"0.0.0.0:7480": "", "fax.example": "", "fax.example:0": "", "a;b:1": "", "a b:1": "", "*:1": "", ":7480": "", "a/b:1": "",
	} {
		if got, err := OriginOf(hostPort); got != want || (err != nil) != (want == "") {
			t.Errorf("%s is %q, %v; want %q", hostPort, got, err, want)
		}
	}
}

// A fax resubmitted after failover has the same ID, so the desk can deduplicate it.
func TestSendAgain(t *testing.T) {
	b, o := open(t)
	b.signIn()
	page := b.get("/new").Body.String()
	_, rest, _ := strings.Cut(page, `id="order" value="`)
	id, _, _ := strings.Cut(rest, `"`)
	for _, again := range []string{"", "1"} {
		q := failoverRequest(t, "", "to", "0301", "order", id, "again", again, "file", "Dear all")
		q.URL.Path = "/new"
		q.Header.Set("Sec-Fetch-Site", "same-origin")
		q.Header.Set("Sec-Fetch-Dest", "empty")
		if w := b.do(q); w.Code != http.StatusNoContent {
			t.Fatalf("got %d %s, want 204", w.Code, w.Body)
		}
	}
	if len(o.ordered) != 2 || id == "" || o.ordered[0].ID != id || o.ordered[1].ID != id || o.ordered[0].Again || !o.ordered[1].Again {
		t.Errorf("the form has the id %q, ordered is %+v", id, o.ordered)
	}
}
