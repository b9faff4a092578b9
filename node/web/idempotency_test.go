package web

import (
	"context"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

func TestEveryFormHasAKey(t *testing.T) {
	forms, n := regexp.MustCompile(`(?s)<form [^>]*method="post".*?</form>`), 0
	keyed := regexp.MustCompile(`{{formKey}}|name="order"|action="/(sign-in|find)"`) // the last two may be repeated
	err := fs.WalkDir(templateFiles, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := fs.ReadFile(templateFiles, path)
		for _, form := range forms.FindAllString(string(text), -1) {
			if n++; !keyed.MatchString(form) {
				t.Errorf("%s: no key in %.90s", path, form)
			}
		}
		return err
	})
	if err != nil || n < 30 {
		t.Errorf("found %d forms, %v", n, err)
	}
}

func TestRepeatedForm(t *testing.T) {
	forward := func(key, to string) url.Values {
		return url.Values{formKeyField: {key}, "who": {to}, "text": {"as discussed"}, "to": {"/received/in1"}}
	}
	b, o := open(t)
	b.signIn()
	for i, c := range []struct {
		form url.Values
		want int
	}{{forward("k1", "0711 1"), 1}, {forward("k1", "0711 1"), 1}, {forward("k1", "0711 2"), 2}, {forward("k2", "0711 1"), 3}, {forward("k1", "0711 1"), 3}} {
		if w := b.post("/fax/in1/forward", c.form); w.Header().Get("Location") != "/received/in1" || len(o.ordered) != c.want || len(o.said) != c.want {
			t.Fatalf("request %d: status %d, %d faxes and %d comments, want %d", i, w.Code, len(o.ordered), len(o.said), c.want)
		}
	}
	other, elsewhere := open(t)
	other.signIn()
	other.post("/fax/in1/forward", forward("k2", "0711 1"))
	if got, want := elsewhere.ordered[0].ID, o.ordered[2].ID; got != want || want == o.ordered[0].ID {
		t.Errorf("at another node the fax has the id %s, want %s", got, want)
	}
}

// A double click aborts the first request while it runs. The second one gets its
// result, such as a secret that is shown only once. A failure is not cached.
func TestAbortedForm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, v, runs := &Server{ctx: t.Context()}, &visit{fullVisit: complete(&fakeDesk{})}, 0
		post := func(ctx context.Context) *httptest.ResponseRecorder {
			q, w := httptest.NewRequestWithContext(ctx, http.MethodPost, "/admin/join/token", strings.NewReader(formKeyField+"=k")), httptest.NewRecorder()
			q.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			q.Header.Set("Sec-Fetch-Dest", "empty")
			err := (&request{Locale: english(time.Now()), Server: s, Request: q, w: w, visit: v}).serveForm(func(r *request) error {
				if runs++; runs == 1 {
					return fax.Errorf(fax.Unavailable, "no quorum")
				}
				time.Sleep(time.Second)
				if err := r.Context().Err(); err != nil {
					return err
				}
				return r.json("secret")
			})
			if err != nil {
				t.Error(err)
			}
			return w
		}
		if w := post(t.Context()); w.Code != http.StatusServiceUnavailable {
			t.Fatalf("status %d", w.Code)
		}
		ctx, abort := context.WithCancel(t.Context())
		var first sync.WaitGroup
		first.Go(func() { post(ctx) })
		synctest.Wait()
		abort()
		w := post(t.Context())
		if first.Wait(); runs != 2 || w.Code != http.StatusOK || w.Body.String() != `"secret"` {
			t.Errorf("%d runs; status %d: %s", runs, w.Code, w.Body)
		}
	})
}

func TestResentStatusText(t *testing.T) {
	j := fax.Job{State: fax.Undone, Fax: fax.Document{Hash: "x", Pages: 1}, Reason: status.UnknownNo.Sentence(), Last: &fax.Attempt{Status: int(status.UnknownNo)}}
	if l := jobBadge(j, english(time.Now())); strings.Count(l.Head+l.More, "does not exist") != 1 {
		t.Errorf("%s %s", l.Head, l.More)
	}
	for state, button := range map[fax.State]string{fax.Done: "", fax.Queued: "", fax.Undone: "number"} {
		j.Resent = &fax.Resent{ID: "next", Number: "0711 9", State: state}
		if l := jobBadge(j, english(time.Now())); l.Button != button || l.Resend != "/fax/next" || !strings.Contains(l.Head+l.More, "0711\u00a09") {
			t.Errorf("resend %s: %+v", state, l)
		}
	}
}
