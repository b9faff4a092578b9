package delivery

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/httpout"
)

func TestWebhookAddress(t *testing.T) {
	for address, fault := range map[string]string{
		"https://example.org/faxes?x=1": "", "https://10.0.0.7:8443": "", "http://127.0.0.1:8000/": "", "http://[::1]/": "", "http://LOCALHOST:1": "",
		"": "not a valid URL", "example.org": "not a valid URL", "https://": "not a valid URL", "https://:443/": "not a valid URL",
		"http://example.org/": "use https://", "http://10.0.0.7/": "use https://", "http://localhost.example.org/": "use https://", "http://0.0.0.0/": "use https://",
		"ftp://example.org/": "must start with https://", "https://me:word@example.org/": "name and password", "https://example.org/#a": "remove the fragment #a",
	} {
		secret, err := Prepare(fax.KindWebhook, address)
		if (err == nil) != (fault == "") || (len(secret) == len(SecretPrefix)+32) != (err == nil) || err != nil && !strings.Contains(err.Error(), fault) {
			t.Errorf("%s: %v, want %q", address, err, fault)
		}
	}
	for _, kind := range []string{ledger.KindPrinter, "none"} {
		if _, err := Prepare(kind, "https://example.org"); err == nil {
			t.Errorf("there are destinations of the kind %s", kind)
		}
	}
}

func TestPost(t *testing.T) {
	secret := []byte("0123456789abcdef01234567")
	d := ledger.Delivery{Kind: fax.KindWebhook, Secret: SecretPrefix + base64.StdEncoding.EncodeToString(secret),
		Event: fax.Delivery{ID: "msg_1", Event: fax.Event{Kind: fax.EventSent, Fax: "a", Node: "north", At: 1_700_000_000_123, Number: "0301", Page: 2, Pages: 2}}}
	status, seen := 204, 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen++
		body, err := io.ReadAll(r.Body)
		if want := `{"type":"sent","timestamp":"2023-11-14T22:13:20.123Z","data":{"fax":"a","node":"north","number":"0301","page":2,"pages":2}}`; err != nil || string(body) != want {
			t.Errorf("the body is %s, %v", body, err)
		}
		sum := hmac.New(sha256.New, secret)
		fmt.Fprintf(sum, "%s.%s.%s", r.Header.Get("webhook-id"), r.Header.Get("webhook-timestamp"), body)
		if got := r.Header.Get("webhook-signature"); got != "v1,"+base64.StdEncoding.EncodeToString(sum.Sum(nil)) || r.Header.Get("webhook-id") != "msg_1" {
			t.Errorf("%v", r.Header)
		}
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(status)
	}))
	defer server.Close()
	d.Destination.Address = server.URL + "/faxes?key=private"
	for _, c := range []struct {
		status int
		said   string // or the error
		away   bool
	}{
		{204, "204 No Content", false}, {299, "299", false}, {307, "redirects are not followed", false}, {404, "404 Not Found", false},
		{500, "500 Internal", false}, {503, "503 Service", true}, {429, "429 Too Many", true},
	} {
		status = c.status
		response, err := Post(t.Context(), d)
		gone := unavailable{}
		if err != nil {
			response = err.Error()
		}
		if (err == nil) != (status/100 == 2) || !strings.Contains(response, c.said) || errors.As(err, &gone) != c.away {
			t.Errorf("%d: %q, %v", status, response, err)
		}
	}
	if seen != 7 {
		t.Errorf("%d requests for 7 tries", seen)
	}
	server.Close()
	if _, err := Post(t.Context(), d); !errors.As(err, &unavailable{}) || !errors.As(err, &excluded{}) || strings.Contains(err.Error(), "private") {
		t.Errorf("when nobody listens: %v", err)
	}
}

// Each attempt has a new timestamp, so that receivers can detect replays.
func TestTimestamp(t *testing.T) {
	u, err := httpout.ParseURL("http://127.0.0.1:1/")
	if err != nil {
		t.Fatal(err)
	}
	r, err := signedRequest(t.Context(), u, ledger.Delivery{Secret: "whsec_AAAA"}, nil, time.Unix(1_700_000_000, 0))
	if err != nil || r.Header.Get("webhook-timestamp") != "1700000000" {
		t.Errorf("%v, %v", r, err)
	}
	if _, err := signedRequest(t.Context(), u, ledger.Delivery{Secret: "whsec_?"}, nil, time.Now()); err == nil {
		t.Error("a damaged secret signs")
	}
}

// A non-HTTP response is truncated to fit in the record.
func TestLongAnswer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		c, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer c.Close()
		fmt.Fprintf(c, "HTTP/1.1 200 OK\r\n%s\r\n\r\n", strings.Repeat("x", 40<<10))
	}))
	defer server.Close()
	d := ledger.Delivery{Kind: fax.KindWebhook, Destination: fax.Destination{Address: server.URL}}
	if _, err := Post(t.Context(), d); err == nil || len(err.Error()) > fax.MaxReason {
		t.Errorf("%.2000v", err)
	}
}

func TestWebhookMarksDamagedFax(t *testing.T) {
	for _, c := range []struct {
		event   fax.Event
		damaged bool
	}{
		{fax.Event{Kind: fax.EventReceived}, false},
		{fax.Event{Kind: fax.EventReceived, Text: "The call was cut off."}, true},
		{fax.Event{Kind: fax.EventFailed, Text: "The call was cut off."}, false},
	} {
		d := ledger.Delivery{Secret: "whsec_AAAA"}
		d.Event.Event = c.event
		m, err := messageOf(Attempt{Delivery: d})
		if err != nil {
			t.Fatal(err)
		}
		body, err := json.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(body), `"damaged":true`) != c.damaged || !strings.Contains(string(body), c.event.Text) {
			t.Errorf("%s", body)
		}
	}
}

// A webhook whose header cannot be decrypted must get no request without it.
func TestPostNeedsItsHeader(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") }))
	defer server.Close()
	d := ledger.Delivery{Destination: fax.Destination{Address: server.URL, HeaderName: "X-Key"}, SealedHeader: []byte{1}}
	if _, err := Post(t.Context(), d); err == nil || !strings.Contains(err.Error(), "enter it again") {
		t.Errorf("got %v", err)
	}
}

func TestPrivateCA(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	d := ledger.Delivery{Destination: fax.Destination{Address: server.URL}}
	if _, err := Post(t.Context(), d); err == nil {
		t.Error("an unknown CA is trusted")
	}
	d.Destination.CA = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	if _, err := Post(t.Context(), d); err != nil {
		t.Error(err)
	}
}
