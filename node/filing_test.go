package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/disclosure"
	"github.com/faxmesh/faxmesh/test/ground"
)

// filingClerk has a received fax of three pages, and the destination "records" with the field Name.
type filingClerk struct {
	*desk.Visit
	t  *testing.T
	id string
}

func (w *testCluster) newFilingClerk(c fax.FilingDestinationChange) filingClerk {
	t, admin := w.t, w.login("north", "admin")
	v := must(w.nodes["north"].Desk().Login(testContext(t), fax.Login{Account: "admin", Password: password}))(t)
	c.Name, c.Everybody, c.Fields = "records", true, []fax.FilingField{{Name: "Name"}}
	must(v.PutFilingDestination(testContext(t), c))(t)
	send(t, admin, "0201", 3)
	return filingClerk{v, t, awaitOneFax(t, admin).ID}
}

func (c filingClerk) file(page int, name string) fax.Filing {
	paper := fax.Paper{Pages: []int{page}, Destination: "records", Fields: map[string]string{"Name": name}}
	return must(c.File(testContext(c.t), fax.FilingRequest{Fax: c.id, Papers: []fax.Paper{paper}}))(c.t)[0]
}

func (c filingClerk) await(f fax.Filing, state fax.DeliveryState) {
	c.t.Helper()
	waitFor(c.t, "the filing is "+string(state), func() bool { return must(c.Filings(c.t.Context(), f.Fax))(c.t)[0].State == state })
}

func TestFilingByMail(t *testing.T) {
	ground.Long(t)
	onlySouth := func(name string, c *Config) {
		if name == "south" {
			withMail(nil).alter(name, c)
		}
	}
	inVirtualTime(t, testCluster{alter: onlySouth}, func(t *testing.T, w *testCluster) {
		server := &mailServer{}
		server.hook = func(step, _ string) error {
			if step == "stored" && len(server.with("Large")) > 0 {
				return smtp.ErrDataTooLarge
			}
			return nil
		}
		w.startMailServer(server)
		c := w.newFilingClerk(fax.FilingDestinationChange{FilingDestination: fax.FilingDestination{Kind: fax.KindMail, Address: evaMail}})
		if test := must(c.TestFilingDestination(testContext(t), "records", nil))(t); test.Failed || len(server.with("TEST_")) != 1 {
			t.Errorf("the test gives %+v, want one mail", test)
		}
		f := c.file(1, "Müller")
		c.await(f, fax.DeliveryDone)
		if raw := server.await(t, "Müller_"+f.Document); !strings.Contains(raw, "application/pdf") || !strings.Contains(raw, "<"+f.ID+"@") {
			t.Errorf("the mail lacks the PDF or the ID %s:\n%.1500s", f.ID, raw)
		}
		report := must(c.Disclosures(testContext(t), disclosure.Query{Faxes: []string{c.id}}))(t)
		if !slices.ContainsFunc(report.Rows, func(r disclosure.Row) bool { return r.Object == f.Fax && strings.Contains(r.Detail, "records") }) {
			t.Errorf("the privacy report of the batch lacks the destination of its part: %+v", report.Rows)
		}
		must(w.nodes["south"].Cluster().Propose(testContext(t), ledger.BounceMail{ID: f.ID, Node: "south", At: fax.At(time.Now())}))(t)
		c.await(f, fax.DeliveryFailed)
		if work := must(c.Work(testContext(t), "", f.Fax, ""))(t); !work.Can(fax.ActionDone) {
			t.Errorf("after a bounce the work is %+v, want a task", work)
		}
		c.await(c.file(2, "Large"), fax.DeliveryFailed)
		if n := len(server.with("Large")); n != 1 {
			t.Errorf("%d mails were tried for a paper that is too large, want no second one without the pages", n)
		}
	})
}

// A paper waits for its text, and one that the receiver cannot handle does not hold up the next.
func TestFilingByWebhook(t *testing.T) {
	ground.Long(t)
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var message struct{ Data fax.FiledPaper }
		err := json.NewDecoder(r.Body).Decode(&message)
		searchable := strings.Contains(string(message.Data.PDF), "/ToUnicode")
		if err != nil || !searchable || r.Header.Get("X-Key") != "secret" || r.Header.Get("Webhook-Id") != message.Data.ID {
			t.Errorf("the request has the header %v, and searchable pages: %t (%v)", r.Header, searchable, err)
		}
		if message.Data.Fields["Name"] == "Stuck" {
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	t.Cleanup(receiver.Close)
	reader := &fakeReader{delay: 10 * time.Second}
	inVirtualTime(t, testCluster{alter: reader.on("west")}, func(t *testing.T, w *testCluster) {
		awaitReaders(t, w.login("north", "admin"), 1)
		to := fax.FilingDestination{Kind: fax.KindWebhook, Address: receiver.URL}
		c := w.newFilingClerk(fax.FilingDestinationChange{FilingDestination: to, Header: new("X-Key: secret")})
		stuck := c.file(1, "Stuck")
		waitFor(t, "the clerk sees why the paper waits", func() bool {
			return strings.Contains(must(c.Filings(t.Context(), stuck.Fax))(t)[0].Reason, "502")
		})
		w.stop("south")
		c.await(c.file(2, "Müller"), fax.DeliveryDone)
		c.await(stuck, fax.DeliveryPending)
	})
}

// A search is on record without its text. An outage raises an alarm, which ends without another search.
func TestLookupOutage(t *testing.T) {
	ground.Long(t)
	var down atomic.Bool
	records := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if down.Load() {
			w.WriteHeader(http.StatusBadGateway)
		}
		fmt.Fprint(w, `[{"number":"7","name":"Quinn"}]`)
	}))
	t.Cleanup(records.Close)
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		v, admin := must(w.nodes["north"].Desk().Login(testContext(t), fax.Login{Account: "admin", Password: password}))(t), w.login("north", "admin")
		to := fax.FilingDestination{Name: "records", Kind: fax.KindWebhook, Address: records.URL, Everybody: true}
		to.Fields = []fax.FilingField{{Name: "Patient"}}
		must(admin.PutFilingDestination(testContext(t), fax.FilingDestinationChange{FilingDestination: to}))(t)
		l := fax.FilingLookup{Destination: "records", URL: records.URL + "?n={number}&s={name}", Fill: []string{"Patient=number"}}
		must(0, admin.PutFilingLookup(testContext(t), fax.FilingLookupChange{FilingLookup: l}))(t)
		received := fax.ReceivedFax{ID: "paper", Node: "north", At: fax.At(time.Now()), Assigned: []string{"admin"}}
		must(w.nodes["north"].Cluster().Propose(testContext(t), ledger.Receive{Fax: received}))(t)
		must(v.SearchPeople(testContext(t), "paper", "records", "Quinn"))(t)

		down.Store(true)
		if _, err := v.SearchPeople(testContext(t), "paper", "records", "Quinn"); fax.KindOf(err) != fax.Unavailable {
			t.Errorf("a search during the outage returns %v", err)
		}
		source := fax.AlarmSource{Kind: fax.AlarmLookup, Node: "north", Subject: "records"}
		if a := awaitAlarm(t, admin, source, true); !strings.Contains(a.Text, "502") {
			t.Errorf("the alarm reads %q", a.Text)
		}
		down.Store(false)
		awaitAlarm(t, admin, source, false)
		var searches []string
		for a, err := range w.nodes["north"].Cluster().Ledger().WholeActivity() {
			if err != nil || strings.Contains(a.Detail, "Quinn") || a.What == "search-records" {
				searches = append(searches, fmt.Sprintln(a.Who, a.Object, a.Detail, err))
			}
		}
		if want := []string{"admin paper records: 1 <nil>\n"}; !slices.Equal(searches, want) {
			t.Errorf("the activity record has %q, want %q", searches, want)
		}
	})
}

// Only south has a mail server, and its zone is a day ahead of north's, where the fax has arrived.
func TestSubjectHasTheSitesDayAndTheTypedValues(t *testing.T) {
	ground.Long(t)
	zones := map[string]*time.Location{"north": time.FixedZone("", -12*60*60), "south": time.FixedZone("", 12*60*60)}
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		if name == "south" {
			withMail(nil).alter(name, c)
		}
		c.Receipts.Zone = zones[name]
	}}, func(t *testing.T, w *testCluster) {
		server := &mailServer{}
		w.startMailServer(server)
		to := fax.FilingDestination{Kind: fax.KindMail, Address: evaMail, FileName: "{day} {Name}"}
		c := w.newFilingClerk(fax.FilingDestinationChange{FilingDestination: to})
		received := must(c.ReceivedFax(t.Context(), c.id))(t)
		received.ID, received.Node = "atnorth", "north"
		must(w.nodes["north"].Cluster().Propose(testContext(t), ledger.Receive{Fax: received}))(t)
		c.id = received.ID
		c.await(c.file(1, "1:26/cv"), fax.DeliveryDone)
		want := "Subject: " + received.At.Time().In(zones["north"]).Format(time.DateOnly) + " 1:26/cv_"
		if raw := server.await(t, "26/cv"); !strings.Contains(raw, want) {
			t.Errorf("the mail lacks %q:\n%.500s", want, raw)
		}
	})
}

// A program learns the outcome of each filing. A replaced secret still signs the papers.
func TestFilingIsAnnounced(t *testing.T) {
	ground.Long(t)
	var outcomes sync.Map
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var message struct {
			Data struct {
				Fields map[string]string
				Filing *fax.Filing
			}
		}
		_ = json.NewDecoder(r.Body).Decode(&message) // the test then misses its outcomes
		if f := message.Data.Filing; f != nil {
			outcomes.Store(f.Fields[0].Value+" "+string(f.State), true)
		}
		if name := message.Data.Fields["Name"]; name == "Bad" || name != "" && strings.Count(r.Header.Get("Webhook-Signature"), "v1,") != 2 {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(receiver.Close)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		to := fax.FilingDestinationChange{FilingDestination: fax.FilingDestination{Kind: fax.KindWebhook, Address: receiver.URL}}
		c := w.newFilingClerk(to)
		to.FilingDestination, to.Replace, to.NewSecret = must(c.FilingDestinations(t.Context()))(t)[0], true, true
		must(c.PutFilingDestination(testContext(t), to))(t)
		hook := fax.Destination{Name: "index", Kind: fax.KindWebhook, Address: receiver.URL, Events: []fax.EventKind{fax.EventFiling}}
		must(w.login("north", "admin").AddDestination(testContext(t), hook))(t)
		c.file(1, "Good")
		c.file(2, "Bad")
		for _, want := range []string{"Good delivered", "Bad failed"} {
			waitFor(t, "the program learns: "+want, func() bool {
				_, ok := outcomes.Load(want)
				return ok
			})
		}
	})
}

// A paper is filed under the wrong name, and then corrected. The wrong name still leads to it and its batch.
func TestReportOfAMisfiledPaper(t *testing.T) {
	ground.Long(t)
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(receiver.Close)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		to := fax.FilingDestination{Kind: fax.KindWebhook, Address: receiver.URL}
		c := w.newFilingClerk(fax.FilingDestinationChange{FilingDestination: to})
		must(0, c.Viewed(t.Context(), c.id))(t)
		other, wrong := c.file(1, "Other"), c.file(2, "Wrong")
		c.await(other, fax.DeliveryDone)
		c.await(wrong, fax.DeliveryDone)
		right := fax.Paper{Destination: "records", Fields: map[string]string{"Name": "Right"}}
		must(c.File(t.Context(), fax.FilingRequest{Fax: wrong.Fax, Papers: []fax.Paper{right}, Confirm: true}))(t)
		waitFor(t, "it is corrected", func() bool { return must(c.Filings(t.Context(), wrong.Fax))(t)[1].State == fax.DeliveryDone })
		must(c.Triage(t.Context(), fax.ActionDone, []string{wrong.Fax}))(t)
		must(c.Delete(t.Context(), c.id, true))(t)
		time.Sleep(time.Minute) // for the entries, in virtual time

		var got []string
		for _, row := range must(c.Disclosures(t.Context(), disclosure.Query{Words: "wrong", Searched: true}))(t).Rows {
			got = append(got, row.What+" "+strings.NewReplacer(c.id, "batch", wrong.Fax, "paper").Replace(row.Object))
		}
		if want := "view batch, split batch, hand-out paper, hand-out paper"; strings.Join(got, ", ") != want {
			t.Errorf("the report has %q, want %q", got, want)
		}
	})
}
