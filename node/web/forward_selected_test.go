package web

import (
	"bytes"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

func TestSelectedFaxesAreJoined(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	var file bytes.Buffer
	out := tiff.NewWriter(&file, tiff.Options{})
	c.setUp(out.WritePage(t4.NewBitmap(1728, 10), t4.Fine), out.Close())
	for _, id := range []string{"one", "two", "three"} {
		c.PutReceived(fax.ReceivedFax{ID: id, At: fax.At(time.Now()), Fax: fax.Document{Pages: 1}, Assigned: []string{"clerk"}}, file.Bytes())
	}
	const form = "do=assign&fax=one+two+three&who=0305550102"
	if w := b.post("/triage", fields(form)); w.Code != http.StatusPreconditionRequired || !strings.Contains(w.Body.String(), "3 faxes as one") {
		t.Fatalf("status %d\n%s", w.Code, w.Body)
	}
	equal(t, c.changes(), "")
	b.submit("/triage", form+"&confirm=0305550102&receiver="+url.QueryEscape("number=0305550102"))
	_, resent, _ := strings.Cut(c.changes(), "; ") // after the one submission
	equal(t, resent, "resend one; resend two; resend three")
}

func TestOutgoingFaxIsForwardedToColleague(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	c.PutJob(fax.Job{ID: "sent", Owner: "clerk", State: fax.Done, Fax: fax.Document{Pages: 1}}, []byte("page"))
	equal(t, strings.Contains(b.get("/fax/sent/recipients?words=ana").Body.String(), "Fax to ana"), true)
	equal(t, strings.TrimSpace(b.get("/fax/sent/recipients?words=nobody").Body.String()), "[]")
	for _, refused := range []string{"who=ana&text=Please+call", "who=@ward"} {
		equal(t, b.post("/fax/sent/forward", fields(refused)).Code, http.StatusUnprocessableEntity)
	}
	b.submit("/fax/sent/forward", "who=ana")
	if jobs := must(c.admin.Jobs(t.Context(), fax.JobFilter{All: true}))(t); len(jobs) != 2 || jobs[0].Account != "ana" {
		t.Errorf("the jobs are %+v", jobs)
	}
}

func TestUncorrectableCoverIsAnnounced(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	c.PutJob(fax.Job{ID: "bare", Owner: "clerk", Fax: fax.Document{Pages: 1}}, []byte("page"))
	older := must(c.admin.Job(t.Context(), "bare"))(t)
	older.ID, older.Source = "older", fax.Document{}
	c.Apply(ledger.Submit{Job: older})
	for id, want := range map[string]bool{"bare": false, "older": true} {
		equal(t, strings.Contains(b.get("/fax/"+id).Body.String(), "still show the old number"), want)
	}
}
