package api

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/printed"
)

func TestFiling(t *testing.T) {
	c := newCluster(t)
	const archive = `{"name":"archive","kind":"webhook","address":"https://127.0.0.1/","everybody":true,
		"fields":[{"name":"Patient","pattern":"[0-9]+"}]}`
	for _, secret := range []string{"whsec_c2VjcmV0", ""} {
		got := c.administer("PUT /destinations/archive", archive, 200)
		if got["token"] != secret {
			t.Errorf("got %v, want the secret %q", got, secret)
		}
	}
	c.call(c.admin, "PUT /destinations/other", archive, 422)
	c.administer("PUT /destinations/archive", "", 422)
	c.administer("POST /destinations/archive/test", `{"fields":{"Patient":"x"}}`, 422)
	c.administer("GET /destinations", "", 200)
	c.shows("/destinations", `{"items":[`+archive+`]}`)
	c.shows("/usable-destinations", `{"items":[{"name":"archive","address":null,"fields":[{"name":"Patient"}]}]}`)

	c.PutReceived(fax.ReceivedFax{ID: "fax1", Assigned: []string{"clerk"}, Fax: fax.Document{Pages: 1}}, []byte("1"))
	c.shows("/faxes/fax1/suggestions/archive", `{"items":[],"state":"unread"}`)
	for _, step := range []struct {
		key, patient string
		status       int
		want         string
	}{
		{"a", "x", 422, `paper 1, field "Patient"`},
		{"a", "1", 201, "state:pending"},
		{"a", "1", 201, "state:pending"},
		{"a", "2", 409, "urn:faxmesh:conflict"},
		{"b", "1", 409, "urn:faxmesh:duplicate"},
	} {
		body := `{"papers":[{"destination":"archive","fields":{"Patient":"` + step.patient + `"}}]}`
		status, got := request(t, c.clerk, "POST", "/faxes/fax1/filings", body, "Idempotency-Key", step.key)
		if status != step.status || !strings.Contains(fmt.Sprint(got), step.want) {
			t.Errorf("%+v: status %d, %v", step, status, got)
		}
	}
	c.shows("/deliveries?kind=filing", `{"items":[{"event":{"fax":"fax1"}}]}`)
	c.administer("DELETE /destinations/archive", "", 204)
	c.shows("/faxes/fax1/filings", `{"items":[{"state":"cancelled","fields":[{"value":"1"}]}]}`)
}

func TestLookup(t *testing.T) {
	c := newCluster(t)
	var requests atomic.Int32
	records := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if r.Header.Get("X-Key") == "s3cret" {
			fmt.Fprint(w, `[{"number":7,"name":"Quinn","born":"1974-02-23"}]`)
		}
	}))
	defer records.Close()
	c.administer("PUT /destinations/archive", `{"kind":"hl7","address":"127.0.0.1:2575","everybody":true,"fields":[
		{"name":"Patient","hl7":"PID-3"}, {"name":"Born","hl7":"PID-7","date":"YYYYMMDD"}, {"name":"Day","hl7":"TXA-4","date":"YYYYMMDD"},
		{"name":"Kind","hl7":"TXA-2","choices":["57133-1"],"labels":["57133-1=Referral"]}]}`, 200)
	lookupAt := func(url, more string) string {
		return `{"url":"` + url + `?n={number}&s={name}","fill":["patient=number","Born=born"]` + more + `}`
	}
	c.administer("PUT /lookups/archive", lookupAt(records.URL, `,"header":"X-Key: s3cret"`), 204)
	c.call(c.admin, "PUT /lookups/archive", lookupAt("https://127.0.0.2", ""), 422) // that host would get the header
	c.administer("PUT /lookups/archive", lookupAt(records.URL+"/moved", ""), 204)
	c.administer("GET /lookups", "", 200)
	c.shows("/lookups", `{"items":[{"destination":"archive","fill":["Patient=number","Born=born"],"header_name":"X-Key"}]}`)
	if got := c.administer("POST /lookups/archive/test", `{"search":"7"}`, 200); got["failure"] != nil {
		t.Errorf("the test gives %v", got)
	}

	c.PutReceived(fax.ReceivedFax{ID: "fax1", Assigned: []string{"clerk"}, Fax: fax.Document{Pages: 1}}, []byte("1"))
	c.PutReceived(fax.ReceivedFax{ID: "hidden", Assigned: []string{"admin"}, Fax: fax.Document{Pages: 1}}, []byte("1"))
	c.shows("/faxes/fax1/people/archive", `{"items":[]}`)
	c.call(c.clerk, "POST /faxes/hidden/people/archive", `{"search":"Quinn"}`, 404)
	if got := c.call(c.clerk, "POST /faxes/fax1/people/archive", `{"search":"Quinn"}`, 200); !strings.Contains(fmt.Sprint(got), "number:7") {
		t.Errorf("the search finds %v", got)
	}
	const filed = "value:7] map[name:Born value:19740223] map[name:Day value:20270104] map[name:Kind value:57133-1]"
	for _, step := range []struct {
		fields   string
		requests int32
		want     string
	}{
		{`"Patient":"8"`, 1, "nobody with this number"},
		{`"Patient":"7","Born":"24.2.1974"`, 1, "has another value"},
		{`"Patient":"7"`, 1, filed},
		{`"Patient":"7"`, 0, filed},
	} {
		requests.Store(0)
		body := `{"confirm":true,"papers":[{"destination":"archive","fields":{"Kind":"referral","Day":"4 Jan 2027",` + step.fields + `}}]}`
		_, got := request(t, c.clerk, "POST", "/faxes/fax1/filings", body, "Idempotency-Key", "a")
		if !strings.Contains(fmt.Sprint(got), step.want) || requests.Load() != step.requests {
			t.Errorf("%+v: %v after %d requests", step, got, requests.Load())
		}
	}
	c.administer("DELETE /lookups/archive", "", 204)
	c.call(c.clerk, "GET /faxes/fax1/people/archive", "", 404)
}

func TestFilingComparesThePages(t *testing.T) {
	c := newCluster(t)
	var refusesDates atomic.Bool
	records := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refusesDates.Load() && r.FormValue("b") != "" {
			w.WriteHeader(http.StatusBadRequest)
		}
		fmt.Fprint(w, `[{"number":7,"name":"Quinn","given":"Grace","born":"1974-02-23"},
			{"number":8,"name":"Winter","given":"Olga","born":"1942-03-26"}]`)
	}))
	defer records.Close()
	c.administer("PUT /destinations/archive", `{"kind":"hl7","address":"127.0.0.1:2575","everybody":true,
		"fields":[{"name":"Patient","hl7":"PID-3"}]}`, 200)
	c.administer("PUT /lookups/archive", `{"url":"`+records.URL+`?n={number}&b={born}","fill":["Patient=number"]}`, 204)
	const grace, olga, stranger = "Grace Quinn 23.02.1974", "Olga Winter 26.03.1942", "Aylin Novak 28.04.1944"
	for i, step := range []struct {
		text, options string
		refusesDates  bool
		want          string
	}{
		{options: `"strict":true,`, want: "evidence:unchecked"},
		{text: grace + "\f" + olga, want: "page 2 is about another person"},
		{text: grace + "\f" + olga, options: `"confirm":true,`, want: "urn:faxmesh:unconfirmed"},
		{text: grace + "\f" + olga, options: `"allow_unconfirmed":true,`, want: "evidence:unconfirmed"},
		{text: grace + "\f" + stranger, want: "evidence:unconfirmed"},
		{text: grace + "\f" + stranger, options: `"strict":true,`, want: "page 2 may be about somebody else"},
		{text: "Findings\f", options: `"strict":true,`, want: "lacks the person's name"},
		{text: grace + "\f", options: `"strict":true,`, want: "evidence:confirmed"},
		{want: "evidence:unchecked"}, // the text is pending from now on
		{text: olga + "\f", refusesDates: true, want: "urn:faxmesh:unavailable"},
		{text: olga + "\f", refusesDates: true, options: `"allow_unconfirmed":true,`, want: "evidence:unchecked"},
		{options: `"strict":true,`, want: "not been checked yet"},
	} {
		id := fmt.Sprint("fax", i)
		refusesDates.Store(step.refusesDates)
		c.PutReceived(fax.ReceivedFax{ID: id, At: fax.At(time.Now()), Assigned: []string{"clerk"}, Fax: fax.Document{Pages: 2}}, []byte("1"))
		if step.text != "" {
			c.PutReading(id, printed.Reading(step.text))
		}
		body := `{` + step.options + `"papers":[{"destination":"archive","fields":{"Patient":"7"}}]}`
		_, got := request(t, c.clerk, "POST", "/faxes/"+id+"/filings", body)
		text := fmt.Sprint(got)
		if !strings.Contains(text, step.want) || strings.Contains(text, "Winter") {
			t.Errorf("%+v: %v", step, got)
		}
	}
	refusesDates.Store(false)
	c.shows("/faxes/fax1/filings", `{"items":[]}`)
	c.shows("/faxes/fax3/filings", `{"items":[{"evidence":"unconfirmed"}]}`)
	c.shows("/faxes/fax1/people/archive", `{"items":[{"number":"7","confirmed_on":[1]},{"number":"8","confirmed_on":[2]}],"cuts":[2]}`)
}
