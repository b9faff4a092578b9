package web

import (
	"bytes"
	"context"
	"errors"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// fakeDesk is a session with two faxes for one user, whose password is "right".
//
// To change a method, set its field in on. Do not embed fakeDesk: the compiler would generate
// hundreds of forwarding methods for the new type.
type fakeDesk struct {
	Visit // nil: methods that the tests do not call
	absent

	on     overrides
	proofs fakeProofs
	rights fax.Rights  // in addition to the default rights
	found  []fax.Found // address book search results

	mu      sync.Mutex
	push    func([]fax.Event) error
	ordered []fax.Order
	files   []string
	marked  []string
	viewed  []string
	said    []fax.Comment
	profile fax.Profile
	doubts  []fax.Doubt
	cut     bool
	nodes   []fax.NodeStatus
	filter  fax.InboxFilter // of the last list request
	search  fax.Search
	listed  string // address book name for the number of the received fax
}

func (o *fakeDesk) admits(l fax.Login) error {
	if l.Token != "good" && (l.Account != "clerk" || l.Password != "right") {
		return fax.Errorf(fax.BadLogin, "wrong name or password")
	}
	return nil
}

func (o *fakeDesk) Session() fax.Session {
	return fax.Session{ID: "s", Account: "clerk", Token: "good", Rights: fax.Individual | o.rights, Expires: 1 << 60}
}

// fakeLogin implements Desk for a fake session.
type fakeLogin struct {
	visitor interface {
		Visit
		admits(l fax.Login) error
	}
}

func (e fakeLogin) Login(_ context.Context, l fax.Login) (Visit, error) {
	if err := e.visitor.admits(l); err != nil {
		return nil, err
	}
	return e.visitor, nil
}
func (e fakeLogin) Request(ctx context.Context, l fax.Login) (Visit, error) { return e.Login(ctx, l) }

// absent is nested so that the methods of Visit take precedence.
type absent struct{ extension.Unsupported }

// released returns o with only the methods of Visit.
func (o *fakeDesk) released() fullVisit { return complete(&releasedDesk{Visit: o}) }

func (o *fakeDesk) Logout(context.Context) error { return nil }
func (o *fakeDesk) Active()                      {}
func (o *fakeDesk) Close(bool)                   {}
func (o *fakeDesk) Stay(c Client) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.push = c.Push
}
func (o *fakeDesk) Events(context.Context, uint64, int) ([]fax.Event, error) {
	return nil, nil
}

// hostile is an HTML injection, used as the name of faxes, stations and users.
const hostile = `<script>alert("x")</script>`

var in = fax.ReceivedFax{ID: "in1", Name: hostile, Caller: "0301", At: 1e12, Fax: fax.Document{Hash: strings.Repeat("a", 64), Pages: 1}, Unseen: true}

func (o *fakeDesk) CutOff() bool                         { return o.cut }
func (o *fakeDesk) MayTake(context.Context, string) bool { return false }
func (o *fakeDesk) FindReceived(_ context.Context, f fax.InboxFilter, s fax.Search) ([]fax.ReceivedFax, error) {
	o.filter, o.search = f, s
	return []fax.ReceivedFax{in}, nil
}

// sampleFax looks up the only received fax of a fakeDesk.
func sampleFax(id string) (fax.ReceivedFax, error) {
	if id != in.ID {
		return fax.ReceivedFax{}, fax.Errorf(fax.NotFound, "there is no received fax %q", id)
	}
	return in, nil
}
func (o *fakeDesk) Mark(_ context.Context, ids []string, _ bool) error {
	o.marked = append(o.marked, ids...)
	return nil
}
func (o *fakeDesk) Viewed(_ context.Context, id string) error {
	o.viewed = append(o.viewed, id)
	return nil
}
func (o *fakeDesk) Peek(_ context.Context, id string) (fax.Document, string, func(context.Context) (io.ReadCloser, error), error) {
	if id != in.ID {
		return fax.Document{}, "", nil, fax.Errorf(fax.NotFound, "there is no fax %q", id)
	}
	return in.Fax, id, func(context.Context) (io.ReadCloser, error) {
		var b bytes.Buffer
		w := tiff.NewWriter(&b, tiff.Options{})
		page := t4.NewBitmap(1728, 1100)
		for y := 300; y < 330; y++ {
			copy(page.Row(y)[20:60], bytes.Repeat([]byte{0xff}, 40))
		}
		if err := w.WritePage(page, t4.Standard); err != nil {
			return nil, err
		}
		return io.NopCloser(&b), w.Close()
	}, nil
}

type fakeUpload struct {
	bytes.Buffer
	o *fakeDesk
}

func (h *fakeUpload) State() fax.UploadState { return fax.UploadState{ID: "u1", Done: true} }
func (h *fakeUpload) Leave()                 {}
func (h *fakeUpload) Commit(context.Context, string) error {
	h.o.files = append(h.o.files, h.String())
	return nil
}
func (o *fakeDesk) BeginUpload(context.Context, fax.Upload) (api.Upload, error) {
	return &fakeUpload{o: o}, nil
}
func (o *fakeDesk) SubmitOrder(_ context.Context, order fax.Order, to []fax.Recipient, _ func(int, int)) (fax.Job, error) {
	for _, one := range to {
		order.Number = one.Number
		o.ordered = append(o.ordered, order)
	}
	return fax.Job{ID: order.ID}, nil
}

// browser sends requests to a server and stores its cookies.
type browser struct {
	t       *testing.T
	handler http.Handler
	cookies []*http.Cookie
}

func open(t *testing.T) (*browser, *fakeDesk) { return openWith(t, Config{}) }

func openWith(t *testing.T, cfg Config) (*browser, *fakeDesk) {
	o := &fakeDesk{}
	n := 0
	cfg.Desk, cfg.Node, cfg.Scratch = fakeLogin{o}, "north", t.TempDir()
	cfg.NewID = func() string { n++; return "id" + string(rune('0'+n)) }
	s := New(cfg)
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return &browser{t: t, handler: s.Handler()}, o
}

func (b *browser) do(r *http.Request) *httptest.ResponseRecorder {
	for _, c := range b.cookies {
		r.AddCookie(c)
	}
	w := httptest.NewRecorder()
	b.handler.ServeHTTP(w, r)
	if c := w.Result().Cookies(); len(c) > 0 {
		b.cookies = c
	}
	return w
}

func (b *browser) get(path string) *httptest.ResponseRecorder {
	return b.do(httptest.NewRequest(http.MethodGet, path, nil))
}

func (b *browser) post(path string, form url.Values) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodPost, path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return b.do(r)
}

func (b *browser) signIn() {
	b.t.Helper()
	if w := b.post("/sign-in", url.Values{"name": {"clerk"}, "password": {"right"}, "to": {"/received/in1"}}); w.Code != http.StatusSeeOther || w.Header().Get("Location") != "/received/in1" {
		b.t.Fatalf("sign in: %d to %q\n%s", w.Code, w.Header().Get("Location"), w.Body)
	}
}

func TestSignIn(t *testing.T) {
	b, _ := open(t)
	if w := b.get("/received/in1"); w.Header().Get("Location") != "/sign-in?to=%2Freceived%2Fin1" {
		t.Errorf("a stranger is sent to %q", w.Header().Get("Location"))
	}
	if w := b.get("/fax/in1/1.png"); w.Code == http.StatusOK {
		t.Error("a stranger sees a page")
	}
	if w := b.post("/sign-in", url.Values{"name": {hostile}, "password": {"wrong"}}); w.Code != http.StatusUnauthorized ||
		!strings.Contains(w.Body.String(), "Incorrect name or password") ||
		strings.Contains(w.Body.String(), hostile) {
		t.Errorf("a wrong password: %d\n%s", w.Code, w.Body)
	}
	b.signIn()
	if c := b.cookies[0]; !c.HttpOnly || c.SameSite != http.SameSiteLaxMode {
		t.Errorf("the cookie is %v", c)
	}
	if w := b.post("/sign-out", nil); w.Code != http.StatusSeeOther {
		t.Errorf("sign out: %d", w.Code)
	}
	if w := b.get("/received"); w.Code != http.StatusSeeOther {
		t.Errorf("after signing out: %d", w.Code)
	}
	for token, want := range map[string]bool{"": false, "expired": true} {
		b.cookies = []*http.Cookie{{Name: sessionCookie, Value: token}}
		page := b.get(b.get("/received").Header().Get("Location")).Body.String()
		if strings.Contains(page, "Your session has ended") != want {
			t.Errorf("the sign-in page for the token %q:\n%s", token, page)
		}
	}
}

func TestLocalURL(t *testing.T) {
	for to, want := range map[string]string{
		"/sent/1?a=b": "/sent/1?a=b", "": "/", "https://example.org/": "/", "//example.org/": "/", `/\example.org`: "/", "received": "/", "javascript:alert(1)": "/", "/a\r\nX: y": "/",
	} {
		if got := localURL(to); got != want {
			t.Errorf("%q leads to %q, want %q", to, got, want)
		}
	}
}

func TestDrawer(t *testing.T) {
	b, o := open(t)
	b.signIn()
	w := b.get("/received")
	page := w.Body.String()
	for _, want := range []string{"&lt;script&gt;alert", `href="/received/in1"`, "/d/Ward%20%3C4%3E/received", "Ward &lt;4&gt;"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	if strings.Contains(page, hostile) {
		t.Error("text of people is part of the page")
	}
	if h := w.Header(); !strings.Contains(h.Get("Content-Security-Policy"), "default-src 'self'") || h.Get("Cache-Control") != "no-store" {
		t.Errorf("the headers are %v", h)
	}
	if len(o.marked) > 0 {
		t.Error("a fax that only lies on top counts as read")
	}
	b.get("/received/in1?glance=1")
	b.get("/received/in1")
	b.get("/received/in1")
	if !slices.Equal(o.marked, []string{"in1"}) {
		t.Errorf("marked as read: %q", o.marked)
	}
	for path, code := range map[string]int{"/received/none": 404, "/nowhere": 404, "/received?after=x": 422, "/d/x/nowhere": 404} {
		if w := b.get(path); w.Code != code {
			t.Errorf("%s: %d, want %d", path, w.Code, code)
		}
	}
}

func TestPageImages(t *testing.T) {
	b, _ := open(t)
	b.signIn()
	for path, kind := range map[string]string{
		"/fax/in1/1.png":       "image/png",
		"/fax/in1/1-small.png": "image/png",
		"/fax/in1/top.png":     "image/png",
		"/fax/in1/fax.pdf":     "application/pdf",
		"/fax/in1/fax.tif":     "image/tiff",
	} {
		w := b.get(path)
		if w.Code != http.StatusOK || w.Header().Get("Content-Type") != kind || w.Body.Len() < 100 || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("%s: %d, %s, %d bytes", path, w.Code, w.Header().Get("Content-Type"), w.Body.Len())
		}
	}
	if name := b.get("/fax/in1/fax.pdf").Header().Get("Content-Disposition"); name != `attachment; filename="fax scriptalertxscript in1.pdf"` {
		t.Errorf("the file is called %s", name)
	}
	for _, path := range []string{"/fax/in1/2.png", "/fax/in1/0.png", "/fax/in1/x.png", "/fax/in1/1.exe", "/fax/other/1.png"} {
		if w := b.get(path); w.Code != http.StatusNotFound {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
}

func TestFaxActions(t *testing.T) {
	b, o := open(t)
	b.signIn()
	if w := b.post("/fax/in1/comment", url.Values{
		"text": {" the ward knows "},
		"to":   {"/received/in1"},
	}); w.Header().Get("Location") != "/received/in1" || len(o.said) != 1 || o.said[0].Text != "the ward knows" {
		t.Errorf("%d, %+v", w.Code, o.said)
	}
	if w := b.post("/fax/in1/forward", url.Values{"who": {"+45 33 12 34 56"}}); w.Code != http.StatusSeeOther || len(o.ordered) != 1 || o.ordered[0].Number != "+45 33 12 34 56" {
		t.Errorf("%d, %+v", w.Code, o.ordered)
	}
	if w := b.post("/fax/in1/explode", nil); w.Code != http.StatusNotFound {
		t.Errorf("an unknown deed: %d", w.Code)
	}
	r := httptest.NewRequest(http.MethodPost, "/fax/in1/comment", strings.NewReader("text=x"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	if w := b.do(r); w.Code != http.StatusForbidden || len(o.said) != 1 {
		t.Errorf("a page of another server may: %d", w.Code)
	}
}

func TestSend(t *testing.T) {
	b, o := open(t)
	b.signIn()
	send := func(fields [][2]string, file string) *httptest.ResponseRecorder {
		var body bytes.Buffer
		w := multipart.NewWriter(&body)
		for _, f := range fields {
			if err := w.WriteField(f[0], f[1]); err != nil {
				t.Fatal(err)
			}
		}
		if file != "" {
			part, err := w.CreateFormFile("file", "letter.txt")
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(part, file)
		}
		w.Close()
		r := httptest.NewRequest(http.MethodPost, "/new", &body)
		r.Header.Set("Content-Type", w.FormDataContentType())
		return b.do(r)
	}
	if w := send([][2]string{
		{"to", "0301; 0302"},
		{"to", "03 01"},
		{"cover", "on"},
		{"subject", "Referral"},
		{"when", "later"},
		{"day", "2027-01-02"},
		{"hour", "08:00"},
		{"zone", "60"},
	}, "Dear"); w.Code != http.StatusSeeOther {
		t.Fatalf("%d\n%s", w.Code, w.Body)
	}
	if len(o.ordered) != 2 || !slices.Equal(o.files, []string{"Dear"}) {
		t.Fatalf("%+v, %q", o.ordered, o.files)
	}
	first, second := o.ordered[0], o.ordered[1]
	if first.Number != "0301" || first.Upload != "u1" || first.Title != "Referral" || first.Cover == nil || first.NotBefore.Time().Format("2006-01-02 15:04") != "2027-01-02 07:00" {
		t.Errorf("the first one: %+v", first)
	}
	if second.Number != "0302" || second.ID != first.ID {
		t.Errorf("the second one: %+v", second)
	}
	for want, fields := range map[string][][2]string{
		"Choose a file to send.":          {{"to", "0301"}},
		"Enter a recipient":               {{"upload", "u1"}},
		"the text looks like two numbers": {{"to", "5550102 or 5550103"}, {"upload", "u1"}},
		"Choose a date and a time":        {{"to", "0301"}, {"upload", "u1"}, {"when", "later"}, {"day", "tomorrow"}},
	} {
		if w := send(fields, ""); w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), want) {
			t.Errorf("want %q: %d\n%s", want, w.Code, w.Body)
		}
	}
	if w := send([][2]string{{"to", "555 01 02 ext. 12"}}, "Dear"); w.Code != http.StatusSeeOther || o.ordered[len(o.ordered)-1].Number != "5550102,,12" {
		t.Errorf("a number with a word: %d, %+v", w.Code, o.ordered)
	}
	if w := send([][2]string{{"message", strings.Repeat("x", maxField+1)}}, ""); w.Code != http.StatusRequestEntityTooLarge || !strings.Contains(w.Body.String(), "Please shorten the text") {
		t.Errorf("a long message: %d\n%s", w.Code, w.Body)
	}
}

// A page receives live events, and missed events after reconnecting.
func TestEventStream(t *testing.T) {
	b, o := open(t)
	b.signIn()
	ctx, cancel := context.WithCancel(t.Context())
	server := httptest.NewServer(b.handler)
	defer server.Close()
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, server.URL+"/news?after=4", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.AddCookie(b.cookies[0])
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	o.mu.Lock()
	push := o.push
	o.mu.Unlock()
	if err := push([]fax.Event{{Seq: 4, Kind: fax.EventSent}, {Seq: 5, Kind: fax.EventSent, Fax: "j", Number: hostile}}); err != nil {
		t.Fatal(err)
	}
	heard := ""
	for buf := make([]byte, 4096); !strings.Contains(heard, "id: 5"); {
		n, err := answer.Body.Read(buf)
		if err != nil {
			t.Fatalf("%v after %q", err, heard)
		}
		heard += string(buf[:n])
	}
	if strings.Contains(heard, "id: 4") || !strings.Contains(heard, `"kind":"sent","fax":"j"`) || strings.Contains(heard, "<script>") {
		t.Errorf("heard %q", heard)
	}
}

// notReady is the Health of a node without a leader.
type notReady struct{}

func (notReady) Ready() error { return errors.New("no leader is known yet") }
func (notReady) Metrics(_ context.Context, w io.Writer) error {
	_, err := io.WriteString(w, "faxmesh_jobs 1\n")
	return err
}
func (notReady) MetricsType() string { return "text/plain" }

func (o *fakeDesk) Cluster(context.Context) ([]fax.NodeStatus, error) { return o.nodes, nil }

// brokenMetrics is a Health whose Metrics fails.
type brokenMetrics struct{ notReady }

func (brokenMetrics) Metrics(context.Context, io.Writer) error {
	return errors.New("the disk is broken")
}

func TestMetricsError(t *testing.T) {
	s := New(Config{Desk: fakeLogin{&fakeDesk{}}, Scratch: t.TempDir(), Health: brokenMetrics{}})
	defer s.Close()
	r, w := httptest.NewRequest(http.MethodGet, "/metrics", nil), httptest.NewRecorder()
	r.RemoteAddr = "127.0.0.1:1"
	if s.Handler().ServeHTTP(w, r); w.Code != http.StatusInternalServerError {
		t.Errorf("without figures the answer is %d", w.Code)
	}
}

func TestProbeHidesReason(t *testing.T) {
	s := New(Config{Desk: fakeLogin{&fakeDesk{}}, Scratch: t.TempDir(), Health: notReady{}})
	defer s.Close()
	for authorization, want := range map[string]string{"": "not ready\n", "Bearer good": "no leader is known yet\n"} {
		r, w := httptest.NewRequest(http.MethodGet, "/readyz", nil), httptest.NewRecorder()
		r.Header.Set("Authorization", authorization)
		if s.Handler().ServeHTTP(w, r); w.Body.String() != want {
			t.Errorf("with %q: %q, want %q", authorization, w.Body, want)
		}
	}
}

func TestHealth(t *testing.T) {
	s := New(Config{Desk: fakeLogin{&fakeDesk{}}, Scratch: t.TempDir(), Health: notReady{}})
	defer s.Close()
	ask := func(path, from, token string) int {
		r := httptest.NewRequest(http.MethodGet, path, nil)
		r.RemoteAddr = from
		if token != "" {
			r.Header.Set("Authorization", "Bearer "+token)
		}
		w := httptest.NewRecorder()
		s.Handler().ServeHTTP(w, r)
		return w.Code
	}
	for _, c := range []struct {
		path, from, token string
		want              int
	}{
		{"/healthz", "192.0.2.1:1", "", 200}, {"/readyz", "127.0.0.1:1", "", 503}, {"/metrics", "[::1]:1", "", 200},
		{"/readyz", "192.0.2.1:1", "", 503}, {"/readyz", "192.0.2.1:1", "wrong", 401},
		{"/metrics", "192.0.2.1:1", "", 401}, {"/metrics", "192.0.2.1:1", "wrong", 401}, {"/metrics", "192.0.2.1:1", "good", 200},
	} {
		if got := ask(c.path, c.from, c.token); got != c.want {
			t.Errorf("%s from %s with %q: %d, want %d", c.path, c.from, c.token, got, c.want)
		}
	}
}

func (o *fakeDesk) WhoHas(_ context.Context, numbers []string) (found []fax.Found, err error) {
	for _, n := range numbers {
		if o.listed != "" && n == in.Caller {
			found = append(found, fax.Found{Entry: &fax.Entry{Name: o.listed, Numbers: []fax.Reachable{{Number: n}}}})
		}
	}
	return found, nil
}
func (o *fakeDesk) BlockedNumbers(context.Context) ([]fax.BlockedNumber, error) {
	return nil, nil
}
func (o *fakeDesk) DialPlan(context.Context) ([]fax.PlanRule, error) {
	return []fax.PlanRule{{Name: "abroad", Numbers: "+45*", Node: "south"}}, nil
}
func (o *fakeDesk) TestNumber(_ context.Context, number string) (fax.NumberTest, error) {
	switch number {
	case "112":
		return fax.NumberTest{Refused: "It is an emergency number."}, nil
	case "x":
		return fax.NumberTest{}, fax.Errorf(fax.Invalid, "that is no number")
	}
	return fax.NumberTest{Number: "+4533123456", Now: fax.CallTest{Node: "south", Line: "LINE1", Dials: "004533123456"}}, nil
}
func (o *fakeDesk) Activity(context.Context, fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	return []fax.Activity{{Seq: 9, Who: hostile, What: "login"}}, 8, nil
}

// A clerk is refused the administration overview. An administrator sees it, the dial plan and the activity record.
func TestAdministration(t *testing.T) {
	clerk, _ := open(t)
	clerk.signIn()
	if w := clerk.get("/admin"); w.Code != http.StatusForbidden {
		t.Errorf("a clerk: %d", w.Code)
	}
	b, o := open(t)
	o.rights = fax.MayAdminister
	b.signIn()
	for path, want := range map[string]string{
		"/admin":                          "Fax not assigned",
		"/admin/dialling":                 "+45*",
		"/admin/dialling?number=%2B45+33": "south dials 004533123456 on LINE1",
		"/admin/dialling?number=112":      "Blocked.",
		"/admin/dialling?number=x":        "That is no number.",
		"/admin/activity":                 "before=8",
	} {
		if w := b.get(path); w.Code != http.StatusOK || !strings.Contains(html.UnescapeString(w.Body.String()), want) || strings.Contains(w.Body.String(), hostile) {
			t.Errorf("%s: %d, without %q:\n%s", path, w.Code, want, w.Body)
		}
	}
	now := time.Date(2026, 12, 15, 11, 0, 0, 0, time.Local)
	s := serverRowOf(fax.NodeStatus{Node: fax.Node{Name: "west"}, Alive: true, Lines: []fax.LineState{{Name: "LINE1", State: "down", Since: fax.At(now.Add(-time.Hour))}}}, english(now))
	if s.State.Text != "Online" || s.Lines[0].State.Text != "Modem down since 10:00" {
		t.Errorf("%+v", s)
	}
}
