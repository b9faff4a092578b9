package delivery

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
)

func TestCallbackRequest(t *testing.T) {
	var got fax.WebhookMessage
	var path string
	var signatures []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path, signatures = r.URL.Path, strings.Fields(r.Header.Get("Webhook-Signature"))
		if err := json.NewDecoder(r.Body).Decode(&got); err != nil {
			t.Error(err)
		}
		w.Header().Set("Retry-After", "120")
		w.WriteHeader(http.StatusTooManyRequests)
	}))
	defer server.Close()
	now := time.Now()
	a := Attempt{
		Delivery: ledger.Delivery{Secret: "whsec_AAAA", OldSecret: "whsec_BBBB", OldUntil: fax.At(now.Add(time.Hour)),
			Destination: fax.Destination{Address: server.URL + "/hooks", Callbacks: true},
			Event:       fax.Delivery{Event: fax.Event{Kind: fax.EventFailed, Fax: "a", At: fax.At(now)}}},
		Job: func() (fax.Job, error) {
			return fax.Job{Labels: []string{"4711"}, Callback: server.URL + "/hooks/7", Last: &fax.Attempt{Status: int(status.NoCarrier)}}, nil
		},
	}
	_, err := post(t.Context(), a)
	if path != "/hooks/7" || got.Data.Error != "no-carrier" || got.Data.Outgoing.Labels[0] != "4711" || len(signatures) != 2 || signatures[0] == signatures[1] {
		t.Errorf("%s got %+v with the signatures %q", path, got, signatures)
	}
	_, state := webhooks.failed(choice{Delivery: a.Delivery}, retryState{}, err, now)
	if r := webhooks.receiverAfter(receiver{}, retryState{}, err, now); r.next.Sub(now) != 2*time.Minute || state.next != r.next {
		t.Errorf("after %v: the receiver waits %v and the event %v", err, r.next.Sub(now), state.next.Sub(now))
	}

	a.OldUntil = fax.At(now)
	if _, err := post(t.Context(), a); len(signatures) != 1 {
		t.Errorf("after the old secret has expired: %q, %v", signatures, err)
	}
}

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	for header, want := range map[string]time.Duration{
		"": 0, "soon": 0, "-5": 0, "90": 90 * time.Second, "4000000000": maxRetryAfter,
		"Mon, 02 Mar 2026 09:10:00 GMT": 10 * time.Minute, "Mon, 02 Mar 2026 08:00:00 GMT": 0,
	} {
		if got := retryAfter(header, now); got != want {
			t.Errorf("%q: %v, want %v", header, got, want)
		}
	}
}
