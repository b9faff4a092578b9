package web

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestManual follows every link of the served manual, and those that lead into it, without signing in.
func TestManual(t *testing.T) {
	ground.Long(t)
	s := New(Config{Desk: fakeLogin{&fakeDesk{}}, Node: "north", Scratch: t.TempDir()})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	reference := regexp.MustCompile(`(?:href|src)="([^"]+)"`)
	seen := map[string]bool{}
	var follow func(from *url.URL, link string)
	follow = func(from *url.URL, link string) {
		to, err := from.Parse(link)
		if err != nil {
			t.Fatal(err)
		}
		if to.Host != "" || to.Path == "/todo" { // My faxes needs a sign-in
			return
		}
		w := b.get(to.Path)
		if w.Code != http.StatusOK || to.Fragment != "" && !strings.Contains(w.Body.String(), ` id="`+to.Fragment+`"`) {
			t.Errorf("%s: the link to %s is broken (status %d)", from.Path, to, w.Code)
		}
		if seen[to.Path] || !strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") {
			return
		}
		seen[to.Path] = true
		for _, m := range reference.FindAllStringSubmatch(w.Body.String(), -1) {
			follow(to, m[1])
		}
	}
	home := &url.URL{Path: "/"}
	follow(home, "docs/#use")
	for _, kind := range fax.AlarmKinds {
		follow(home, kind.Remedy())
	}
	if !seen["/docs/reference/limits.md"] {
		t.Errorf("the index leads only to %v", seen)
	}
	if page := b.get("/docs/start/install.md").Body.String(); !strings.Contains(page, "<table>") || !strings.Contains(page, "unit (cmd/faxmeshd/faxmeshd.service in the source)") {
		t.Errorf("a table or the path of a source file is missing:\n%s", page)
	}
	for _, path := range []string{"/docs/start", "/docs/docs.go", "/docs/start/unknown"} {
		if code := b.get(path).Code; code != http.StatusNotFound {
			t.Errorf("%s has status %d", path, code)
		}
	}
}
