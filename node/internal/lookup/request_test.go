package lookup

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func respondWith(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }
}

func TestFailureRaisesAlarmWithoutTheQuery(t *testing.T) {
	t.Parallel()
	for want, handler := range map[string]http.HandlerFunc{
		"returned 500 Internal Server Error": func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.URL.RawQuery, 500) },
		"returned 302 Found":                 func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) },
		"cannot be reached":                  func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"no response in time":                func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"neither a FHIR Bundle":              respondWith("<html>Sign in"),
		"larger than 4 MiB":                  respondWith(strings.Repeat(" ", maxResponse) + "[]"),
		"the column name is missing":         respondWith(`[{"number":1000001}]`),
		"does not have the form YYYY-MM-DD":  respondWith(`[{"number":1000001,"name":"Quinn","born":"23.02.1974"}]`),
	} {
		var repaired atomic.Bool
		s := openSource(t, lookupAt(serve(t, func(w http.ResponseWriter, r *http.Request) {
			if repaired.Load() {
				everybody(w, r)
			} else {
				handler(w, r)
			}
		})+rowsQuery))
		service := s.service
		got, faults := confirm(t, s, "1000001", "", ""), fmt.Sprint(service.cfg.Conditions.Current())
		if !strings.Contains(got, want) || !strings.Contains(faults, want) || strings.Contains(got+faults, "1000001") {
			t.Errorf("the clerk gets %q, and the administrator %q; want %q, without the number", got, faults, want)
		}
		repaired.Store(true)
		for age, remaining := range []int{1, 0} {
			service.faults[archive.Name] = fault{time.Now().Add(-time.Duration(age) * faultTime), service.faults[archive.Name].probe}
			if err := service.recheck(t.Context()); err != nil || len(service.cfg.Conditions.Current()) != remaining {
				t.Errorf("%s: recheck %d leaves %v, %v", want, age, service.cfg.Conditions.Current(), err)
			}
		}
	}
}

func TestTokenIsReusedUntilItIsRejected(t *testing.T) {
	var issued, valid atomic.Int32
	valid.Store(1)
	url := serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		id, secret, _ := r.BasicAuth()
		switch {
		case r.URL.Path == "/token" && id+secret+r.FormValue("scope") == "faxrightsystem/Patient.read":
			fmt.Fprintf(w, `{"access_token":"t%d","token_type":"bearer","expires_in":300}`, issued.Add(1))
		case r.Header.Get("Authorization") == fmt.Sprint("Bearer t", valid.Load()):
			everybody(w, r)
		default:
			w.WriteHeader(http.StatusUnauthorized)
			fmt.Fprint(w, `{"error":"invalid_client"}`)
		}
	})
	l := lookupAt(url + rowsQuery)
	l.TokenURL, l.ClientID, l.Scope = url+"/token", "fax", "system/Patient.read"
	for want, secret := range map[string][]byte{"secret is missing": nil, "refused the client: invalid_client": []byte("wrong")} {
		l.SealedSecret = secret
		if got := confirm(t, openSource(t, l), "1000001", "", ""); !strings.Contains(got, want) {
			t.Errorf("the secret %q gives %q, want %q", secret, got, want)
		}
	}
	l.SealedSecret = []byte("right")
	s := openSource(t, l)
	for _, token := range []int32{1, 1, 2, 2} {
		valid.Store(token)
		if got := summary(s.Search(t.Context(), "clerk", "Grace Quinn")); got != "1 2" || issued.Load() != token {
			t.Errorf("the search finds %q after %d tokens, want two people after %d", got, issued.Load(), token)
		}
	}
}

func TestTestNamesMistakesOfSetup(t *testing.T) {
	const search = "/Patient?identifier=urn:oid:2.999.1|{number}&family={name}"
	otherSystem := respondWith(`{"resourceType": "Bundle", "entry": [{"resource": {"resourceType": "Patient",
		"identifier": [{"system": "urn:oid:2.999.2", "value": "1000001"}], "name": [{"family": "Quinn"}]}}]}`)
	private := httptest.NewTLSServer(otherSystem)
	defer private.Close()
	for want, address := range map[string]string{
		"no number in the identifier system urn:oid:2.999.1": serve(t, otherSystem),
		"nobody was found":               serve(t, respondWith(`{"resourceType": "Bundle"}`)),
		"add the certificate of your CA": private.URL,
	} {
		test, err := openSource(t, lookupAt(address+search)).Test(t.Context(), "admin", "Quinn")
		if err != nil || !strings.Contains(test.Failure, want) {
			t.Errorf("the test gives %q, %v; want %q", test.Failure, err, want)
		}
	}
}
