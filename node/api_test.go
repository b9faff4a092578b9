package node

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/test/ground"
)

// callAPI makes an HTTP API request at a node.
func (w *testCluster) callAPI(node, token, method, path, body string) *httptest.ResponseRecorder {
	n, response := w.nodes[node], httptest.NewRecorder()
	api.Handler(api.Config{Log: n.log, NewID: func() string { return ids.New(time.Now()) }, Who: func(r *http.Request) (api.Visit, error) {
		return n.desk.Request(r.Context(), fax.Login{Token: token, Client: "test", Run: node})
	}}).ServeHTTP(response, httptest.NewRequestWithContext(w.t.Context(), method, api.Base+path, strings.NewReader(body)))
	return response
}

// A document that is uploaded at one node is sent at another, with the options of the request.
func TestAPIThroughBalancer(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		token := must(admin.NewAPIToken(testContext(t), "crm", fax.ScopeSend, 0))(t)
		post := func(node, path, body string) (status int, j fax.Job) {
			response := w.callAPI(node, token, "POST", path, body)
			if err := json.Unmarshal(response.Body.Bytes(), &j); err != nil {
				t.Fatal(err)
			}
			t.Log(response.Body)
			return response.Code, j
		}
		_, upload := post("north", "/uploads", text(1))
		request := `{"to":["0301"],"uploads":["` + upload.ID + `"],"labels":["case 7"],"sender_id":"+45 99"`
		if status, _ := post("south", "/faxes", request+`,"callback_url":"http://127.0.0.1:9/"}`); status != http.StatusForbidden {
			t.Errorf("a callback URL that no administrator has allowed: status %d", status)
		}
		status, j := post("south", "/faxes", request+"}")
		if status != http.StatusCreated || !slices.Equal(j.Labels, []string{"case 7"}) {
			t.Fatalf("status %d, %+v", status, j)
		}
		waitFor(t, "the fax arrives with the sender ID", func() bool {
			return slices.ContainsFunc(must(admin.Inbox(testContext(t), 0))(t), func(f fax.ReceivedFax) bool { return f.Remote == "+45 99" })
		})
		if status, _ := post("north", "/faxes", request+"}"); status != http.StatusNotFound {
			t.Errorf("the upload served a second fax: status %d", status)
		}
	})
}

// Every live node has a change to an address book or profile when the API acknowledges it. An
// unresponsive node delays the response by two seconds at most, and an island still accepts changes.
func TestAPIChangeReachesLiveNodes(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{after: 3 * time.Second}, func(t *testing.T, w *testCluster) {
		token := must(w.login("north", "admin").NewAPIToken(testContext(t), "crm", fax.ScopeSend|fax.ScopeBooks, 0))(t)
		for _, node := range names {
			waitFor(t, node+" accepts the token", func() bool { return w.callAPI(node, token, "GET", "/profile", "").Code == http.StatusOK })
		}
		change := func(limit time.Duration, method, path, body string) {
			t.Helper()
			start := time.Now()
			if r := w.callAPI("north", token, method, path, body); r.Code >= 300 || time.Since(start) > limit {
				t.Fatalf("%s %s: status %d after %v: %s", method, path, r.Code, time.Since(start), r.Body)
			}
		}
		entry := func(number string) string {
			return `{"name":"Dr Lund","numbers":[{"number":"` + number + `","kind":"fax"}]}`
		}
		for _, c := range []struct{ method, path, body, read string }{
			{"PUT", "/entries/e1", entry("0301"), "/entries/search?words=Lund"},
			{"PUT", "/entries/e1", entry("0302"), "/entries/search?words=Lund"},
			{"PUT", "/profile/send.priority", `{"value":"low"}`, "/profile"},
			{"PATCH", "/entry-groups/g1", `{"name":"Labs"}`, "/entry-groups"},
			{"DELETE", "/entry-groups/g1", "", "/entry-groups"},
			{"DELETE", "/entries/e1", "", "/entries"},
			{"POST", "/entries/import", "name,fax\nWard 1,0201\nWard 2,0202\n", "/entries"},
		} {
			before := w.callAPI("north", token, "GET", c.read, "").Body.String()
			change(100*time.Millisecond, c.method, c.path, c.body)
			want := w.callAPI("north", token, "GET", c.read, "").Body.String()
			for _, node := range names[1:] {
				if got := w.callAPI(node, token, "GET", c.read, "").Body.String(); got != want || got == before {
					t.Errorf("after %s %s, %s has %s, want %s", c.method, c.path, node, got, want)
				}
			}
		}

		addr := func(node string) netip.Addr {
			_, ip := w.host(node)
			return netip.MustParseAddr(ip)
		}
		w.net.Deafen(addr("west"))
		change(2*time.Second, "PUT", "/entries/e2", entry("0303"))
		if got := w.callAPI("south", token, "GET", "/entries", "").Body.String(); !strings.Contains(got, `"0303"`) {
			t.Errorf("while west is unresponsive, south has %s", got)
		}

		w.net.Cut([]netip.Addr{addr("north")}, []netip.Addr{addr("south"), addr("west")})
		waitFor(t, "north sees no other node", func() bool { return len(w.nodes["north"].Cluster().Presence().Others()) == 0 })
		change(0, "PUT", "/entries/e2", entry("0304"))
		w.net.Mend()
		waitFor(t, "west catches up", func() bool {
			return strings.Contains(w.callAPI("west", token, "GET", "/entries", "").Body.String(), `"0304"`)
		})
	})
}
