package api

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/extension"
)

// fakeDesk is the session of one account. It records the calls made to it.
type fakeDesk struct {
	Visit
	absent
	orders []fax.Order
	to     int
	data   bytes.Buffer
	size   int64
	done   bool
	said   []string
}

func (o *fakeDesk) Session() fax.Session { return fax.Session{ID: "s"} }
func (o *fakeDesk) FindJobs(_ context.Context, f fax.JobFilter, _ string) ([]fax.Job, error) {
	if f.After != nil {
		return nil, nil
	}
	return []fax.Job{{ID: "j1", Submitted: 7, State: fax.Done}}, nil
}
func (o *fakeDesk) Job(context.Context, string) (fax.Job, error) {
	return fax.Job{}, fax.Errorf(fax.NotFound, "there is no job")
}
func (o *fakeDesk) SubmitTold(_ context.Context, order fax.Order, _ func(int, int)) (fax.Job, error) {
	o.orders = append(o.orders, order)
	return fax.Job{ID: order.ID, Number: order.Number}, nil
}
func (o *fakeDesk) SubmitOrder(_ context.Context, order fax.Order, to []fax.Recipient, _ func(int, int)) (fax.Job, error) {
	o.orders, o.to = append(o.orders, order), len(to)
	return fax.Job{ID: order.ID}, nil
}
func (o *fakeDesk) Comment(_ context.Context, _, id, text string) error {
	if id == "taken-1" {
		return fax.Errorf(fax.Exists, "another account has that id")
	}
	o.said = append(o.said, id+" "+text)
	return nil
}
func (o *fakeDesk) BeginUpload(_ context.Context, w fax.Upload) (Upload, error) {
	o.size = w.Size
	return o, nil
}
func (o *fakeDesk) State() fax.UploadState {
	return fax.UploadState{ID: "u1", Offset: int64(o.data.Len()), Done: o.done}
}
func (o *fakeDesk) Write(p []byte) (int, error)          { return o.data.Write(p) }
func (o *fakeDesk) Commit(context.Context, string) error { o.done = true; return nil }
func (o *fakeDesk) Leave()                               {}

// request sends an authenticated request and returns the status and decoded response.
func request(t *testing.T, v Visit, method, path, body string, header ...string) (int, map[string]any) {
	t.Helper()
	h := Handler(Config{NewID: func() string { return "new" }, Log: slog.New(slog.DiscardHandler), Who: func(r *http.Request) (Visit, error) {
		if r.Header.Get("Authorization") != "Bearer good" {
			return nil, fax.Errorf(fax.BadLogin, "show an API token")
		}
		return v, nil
	}})
	r := httptest.NewRequest(method, Base+path, strings.NewReader(body))
	r.Header.Set("Authorization", "Bearer good")
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	var got map[string]any
	if data, _ := io.ReadAll(w.Body); len(data) > 0 {
		if err := json.Unmarshal(data, &got); err != nil {
			t.Fatalf("%s %s: %v in %s", method, path, err, data)
		}
	}
	return w.Code, got
}

func TestSend(t *testing.T) {
	o := &fakeDesk{}
	code, got := request(t, o, "POST", "/faxes", `{"to":["+45 33 12 34 56"],"uploads":["u1","u2"],"title":"Referral","priority":"low","confirm":["+4533123456"]}`, "Idempotency-Key", "1f0c-A7")
	if code != http.StatusCreated || len(o.orders) != 1 || o.orders[0].Key != "1f0c-A7" || got["number"] != "+45 33 12 34 56" {
		t.Fatalf("%d, %v", code, got)
	}
	if q := o.orders[0]; q.Number != "+45 33 12 34 56" || q.Upload != "u1" || len(q.More) != 1 || q.Effort.Priority != fax.Low || len(q.Confirm) != 1 {
		t.Errorf("%+v", q)
	}
	if code, _ := request(t, o, "POST", "/faxes", `{"to":["1","2"],"uploads":["u1"]}`); code != http.StatusCreated || o.to != 2 {
		t.Errorf("to two numbers: %d, %d", code, o.to)
	}
	for body, want := range map[string]string{`{"to":["1"]}`: "uploads", `{"to":["1"],"uploads":["u"],"tittle":"x"}`: "tittle", `{"to":"1"}`: `"to" cannot hold this string`,
		`{"to":["1"],"uploads":["u"]} {"to":["2"]}`: "more than one", `{"to":["1"],"uploads":["u"],"cover":{},"cover_only":true}`: "no documents",
		`{"to":["1"],"uploads":["u"],"priority":"soon"}`: "priority"} {
		if code, got := request(t, o, "POST", "/faxes", body); code != 422 || !strings.Contains(got["detail"].(string), want) {
			t.Errorf("%s: %d, %v", body, code, got)
		}
	}
	for header, want := range map[string]string{`4711`: "4711", `"say \"x\""`: `say "x"`, `""`: "", strings.Repeat("ü", 256): ""} {
		code, _ := request(t, o, "POST", "/faxes", `{"to":["1"],"uploads":["u1"]}`, "Idempotency-Key", header)
		if got := o.orders[len(o.orders)-1].Key; want == "" && code != 422 || want != "" && got != want {
			t.Errorf("Idempotency-Key: %s: status %d, key %q", header, code, got)
		}
	}
	request(t, o, "POST", "/faxes", `{"to":["1"],"uploads":["u1"],"no_cover":true,"not_before":0,"layout":{"margin":0},"priority":"normal"}`)
	if got := slices.Sorted(slices.Values(o.orders[len(o.orders)-1].Defaults.Except)); !slices.Equal(got, []string{"send.at", "send.cover", "send.margin", "send.priority"}) {
		t.Errorf("overridden settings: %q", got)
	}
	if code, got := request(t, o, "POST", "/faxes", `{"title":"`+strings.Repeat("x", maxJSON)+`"}`); code != http.StatusRequestEntityTooLarge || got["type"] != "urn:faxmesh:too-large" {
		t.Errorf("too much: %d, %v", code, got)
	}
	if code, _ := request(t, o, "POST", "/faxes/j1/comments", `{"text":"called back"}`); code != http.StatusNoContent || len(o.said) != 1 || o.said[0] != "new called back" {
		t.Errorf("%d, %q", code, o.said)
	}
}

func TestRepeatedKeys(t *testing.T) {
	for _, c := range [][2]string{
		{"POST /faxes", `{"to":["1"],"to":["2"],"uploads":["u"]}`},
		{"POST /faxes", `{"to":["1"],"uploads":["u"],"To":["2"]}`},
		{"POST /faxes", `{"to":["1"],"uploads":["u"],"upload\u017f":["v"]}`},
		{"POST /faxes", `{"to":["1"],"uploads":["u"],"layout":{"pages":"1","pages":"2"}}`},
		{"POST /faxes/j1/resend", `{"to":"1","to":"2"}`},
		{"PUT /entries/e1", `{"numbers":[{"number":"1"},{"number":"2","NUMBER":"3"}]}`},
	} {
		method, path, _ := strings.Cut(c[0], " ")
		_, got := request(t, &fakeDesk{}, method, path, c[1])
		if detail, _ := got["detail"].(string); got["status"] != 422.0 || !strings.Contains(detail, "is repeated") {
			t.Errorf("%s %s: %v", c[0], c[1], got)
		}
	}
	var v any
	if err := decode([]byte(`{"a":{"a":"a"},"b":[{"a":1},{"a":1},"b","b"],"c":"b"}`), &v); err != nil {
		t.Errorf("the same key in different objects: %v", err)
	}
}

// A comment is not lost because another account has used its key.
func TestCommentKeys(t *testing.T) {
	o := &fakeDesk{}
	for _, key := range []string{"free-1", "taken-1", "taken-1"} {
		if code, got := request(t, o, "POST", "/faxes/j1/comments", `{"text":"paid"}`, "Idempotency-Key", key); code != http.StatusNoContent {
			t.Fatalf("key %s: %d, %v", key, code, got)
		}
	}
	if len(o.said) != 3 || o.said[0] != "free-1 paid" || o.said[1] == "new paid" || o.said[1] != o.said[2] {
		t.Errorf("ids and texts: %q", o.said)
	}
}

func TestLists(t *testing.T) {
	o := &fakeDesk{}
	code, got := request(t, o, "GET", "/faxes/sent?limit=1", "")
	if code != 200 || got["next"] != "7-j1" || len(got["items"].([]any)) != 1 {
		t.Fatalf("%d, %v", code, got)
	}
	if _, got := request(t, o, "GET", "/faxes/sent?limit=1&after=7-j1", ""); got["next"] != "" || len(got["items"].([]any)) != 0 {
		t.Errorf("the end: %v", got)
	}
	for path, want := range map[string]int{"/faxes/sent?limit=0": 422, "/faxes/sent?after=x": 422, "/faxes/sent?state=failed": 422, "/faxes/sent?all=maybe": 422, "/faxes/j9": 404, "/nothing": 404} {
		if code, got := request(t, o, "GET", path, ""); code != want || got["detail"] == "" || !strings.HasPrefix(got["type"].(string), "urn:faxmesh:") {
			t.Errorf("%s: %d, %v", path, code, got)
		}
	}
	if code, _ := request(t, o, "GET", "/faxes/sent", "", "Authorization", "Bearer bad"); code != 401 {
		t.Errorf("without a token: %d", code)
	}
}

// An interrupted upload can be resumed.
func TestUpload(t *testing.T) {
	o := &fakeDesk{}
	sum := strings.Repeat("ab", 32)
	if code, got := request(t, o, "PUT", "/uploads/"+sum+"?size=6", "abc"); code != 200 || got["offset"] != 3.0 || got["done"] != false {
		t.Fatalf("%d, %v", code, got)
	}
	if code, got := request(t, o, "PUT", "/uploads/"+sum+"?size=6", "abc"); code != 409 || !strings.Contains(got["detail"].(string), "offset=3") {
		t.Errorf("from the beginning again: %d, %v", code, got)
	}
	if code, got := request(t, o, "GET", "/uploads/"+sum+"?size=6", ""); code != 200 || got["offset"] != 3.0 {
		t.Errorf("%d, %v", code, got)
	}
	if code, got := request(t, o, "PUT", "/uploads/"+sum+"?size=6&offset=3", "def"); code != 200 || got["done"] != true || o.data.String() != "abcdef" {
		t.Errorf("%d, %v, %q", code, got, o.data.String())
	}
	if code, _ := request(t, o, "GET", "/uploads/xyz?size=6", ""); code != 422 {
		t.Errorf("no hash: %d", code)
	}
}

// Every reference in the OpenAPI document resolves, and operation IDs are unique.
func TestDocument(t *testing.T) {
	data := Document()
	var d struct {
		OpenAPI string
		Paths   map[string]map[string]struct {
			OperationID string
			Parameters  []struct{ Name string }
		}
		Components struct{ Schemas map[string]json.RawMessage }
	}
	if err := json.Unmarshal(data, &d); err != nil || d.OpenAPI != "3.1.0" {
		t.Fatal(d.OpenAPI, err)
	}
	for _, ref := range regexp.MustCompile(`"#/components/schemas/([^"]+)"`).FindAllSubmatch(data, -1) {
		if d.Components.Schemas[string(ref[1])] == nil {
			t.Errorf("there is no schema %s", ref[1])
		}
	}
	ids := map[string]bool{}
	for path, methods := range d.Paths {
		for method, o := range methods {
			if o.OperationID == "" || ids[o.OperationID] {
				t.Errorf("%s %s has the id %q", method, path, o.OperationID)
			}
			ids[o.OperationID] = true
			keyed := false
			for _, p := range o.Parameters {
				keyed = keyed || p.Name == "Idempotency-Key"
			}
			if takes := slices.Contains([]string{"send", "resend", "comment", "act", "fileFax"}, o.OperationID); keyed != takes {
				t.Errorf("%s is said to take an Idempotency-Key: %v", o.OperationID, keyed)
			}
		}
	}
	if len(ids) != len(Operations) {
		t.Errorf("%d operations are described, there are %d", len(ids), len(Operations))
	}
}

// absent is nested so that the methods of Visit take precedence.
type absent struct{ extension.Unsupported }
