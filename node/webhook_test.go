package node

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// receiver is a webhook endpoint that runs in real time.
type receiver struct {
	*httptest.Server
	mu       sync.Mutex
	away     bool
	password string // user:password, if required
	asked    int
	took     []string // event types
	ids      map[string]bool
}

func newReceiver(t *testing.T) *receiver {
	r := &receiver{ids: map[string]bool{}}
	r.Server = httptest.NewServer(r)
	t.Cleanup(r.Close)
	return r
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.asked++; r.away {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if user, password, _ := q.BasicAuth(); r.password != "" && user+":"+password != r.password {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	var event struct{ Type string }
	if err := json.NewDecoder(q.Body).Decode(&event); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	if id := q.Header.Get("webhook-id"); !r.ids[id] { // a stopping node may cause a redelivery
		r.ids[id] = true
		r.took = append(r.took, event.Type)
	}
}

func (r *receiver) is(away bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.away = away
}

func (r *receiver) has() (asked int, took []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.asked, slices.Clone(r.took)
}

// Events that occur while the endpoint is down are delivered when it returns, by another
// node if the first has stopped. That node can decrypt the authorization header.
func TestWebhookOutlivesNodes(t *testing.T) {
	outside := newReceiver(t)
	outside.password = "fax:open sesame"
	outside.is(true)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		secret, err := admin.AddDestination(testContext(t), fax.Destination{Name: "billing", Kind: fax.KindWebhook, Address: outside.URL, Header: "Authorization: Basic fax:open sesame",
			Events: []fax.EventKind{fax.EventQueued, fax.EventDialing, fax.EventSent}})
		if err != nil || secret == "" {
			t.Fatal(secret, err)
		}
		job := send(t, admin, "0301", 1)
		until(t, admin, job.ID, fax.EventSent)
		waitFor(t, "the receiver was asked in vain", func() bool { asked, _ := outside.has(); return asked > 0 })
		leader := w.nodes["north"].Cluster().Leader()
		if err := w.nodes[leader].Close(); err != nil {
			t.Fatal(err)
		}
		outside.is(false)
		waitFor(t, "another node tells of it", func() bool { _, took := outside.has(); return len(took) == 3 })
		if _, took := outside.has(); !slices.Equal(took, []string{"queued", "dialing", "sent"}) {
			t.Errorf("it is told of %q", took)
		}
		others := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == leader })
		again := w.login(others[0], "admin")
		waitFor(t, "that is on record", func() bool {
			all := must(again.Deliveries(testContext(t), "billing"))(t)
			return len(all) == 3 && !slices.ContainsFunc(all, func(d fax.Delivery) bool { return d.Ended == 0 || d.Failed })
		})
	})
}
