package api

import (
	"fmt"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// receive gives faxes to surgery, the oldest first.
func (c clinic) receive(ids ...string) {
	for i, id := range ids {
		at := fax.At(time.Now().Add(time.Duration(i-len(ids)) * time.Second))
		c.PutReceived(fax.ReceivedFax{ID: id, At: at, Departments: []string{"surgery"}, Fax: fax.Document{Pages: 1}}, []byte(id))
	}
}

func TestTaskActions(t *testing.T) {
	c := newClinic(t)
	c.receive("in1")
	const act, ask = "POST /faxes/in1/actions", `{"action":"send","accounts":["doctor"],"text":"Dosage?"}`
	seen := c.expect(c.doctor, "GET /faxes/in1/work", "", "", 200, `{"tasks":[{"departments":["surgery"],"holder":null}]}`)["version"]
	for range 2 {
		c.expect(c.clerk, act, "step", ask, 204, `{}`)
	}
	c.expect(c.clerk, "GET /inbox", "", "", 200, `{"items":[]}`)
	c.expect(c.clerk, "GET /waiting?holder=doctor", "", "", 200, `{"items":[{"received":{"id":"in1"},"tasks":[{"holder":"doctor"}]}]}`)
	c.call(c.doctor, act, fmt.Sprintf(`{"action":"done","version":%q}`, seen), 409)
	c.call(c.doctor, act, `{"action":"reply","text":"5 mg"}`, 204)
	c.expect(c.clerk, "GET /inbox", "", "", 200, `{"items":[{"turn":{"reason":"answered"}}]}`)
	for range 2 {
		c.expect(c.clerk, act, "step", `{"action":"done"}`, 204, `{}`)
	}
	c.expect(c.clerk, "GET /faxes/in1/work", "", "", 200,
		`{"tasks":[],"timeline":[{"by":"clerk/test","comment":{"text":"Dosage?"}},{"action":"reply"},{"action":"done"}]}`)
	for _, body := range []string{`{}`, `{"action":"fax-on"}`, `{"action":"note"}`, `{"action":"take","fax":"in2"}`} {
		c.call(c.clerk, act, body, 422)
	}
	c.call(c.tokenSession("outsider", fax.Individual), act, `{"action":"reopen"}`, 404)
}

func TestInboxPagesAcrossUrgentFaxes(t *testing.T) {
	c := newClinic(t)
	c.receive("in1", "in2", "in3", "in4")
	c.call(c.clerk, "POST /faxes/in1/actions", `{"action":"urgent"}`, 204)
	c.call(c.clerk, "POST /faxes/in3/actions", `{"action":"urgent"}`, 204)
	var next any = ""
	for _, id := range []string{"in3", "in1", "in4", "in2"} {
		next = c.expect(c.clerk, fmt.Sprint("GET /inbox?limit=1&after=", next), "", "", 200, `{"items":[{"received":{"id":"`+id+`"}}]}`)["next"]
	}
}

func TestReadMarksAndDisclosures(t *testing.T) {
	c := newClinic(t)
	c.receive("in1")
	c.expect(c.clerk, "GET /faxes/in1/received", "", "", 200, `{"unseen":true,"unread":true}`)
	c.call(c.doctor, "POST /faxes/in1/seen", "", 204)
	c.expect(c.clerk, "GET /faxes/in1/received", "", "", 200, `{"unseen":true,"unread":null}`)
	c.expect(c.clerk, "GET /faxes/in1/pages", "", "", 200, `{}`)
	c.shows("/disclosures?fax=in1,in9&who=clerk", `{"items":[{"who":"clerk/test","object":"in1"}],"unknown":["in9"]}`)
	c.administer("GET /disclosures?fax=", "", 422)
}

func TestDeputy(t *testing.T) {
	c := newClinic(t)
	leave := fmt.Sprintf(`{"account":"doctor","until":%d}`, fax.At(time.Now().Add(time.Hour)))
	secret, err := c.office.NewAPIToken(t.Context(), fax.APIToken{Name: "blind", Scopes: fax.KnownScopes &^ fax.ScopeView})
	c.must(err)
	c.call(c.login(fax.Login{Token: secret}), "PUT /deputy", leave, 403)
	c.call(c.admin, "PUT /deputy", leave, 204)
	c.call(c.admin, "PUT /deputy", `{}`, 422)
	c.shows("/deputy", leave)
	c.shows("/activity?what=set-deputy", `{"items":[{"who":"admin/test"}]}`)
	c.call(c.admin, "DELETE /deputy", "", 204)
	c.shows("/deputy", `{"account":""}`)
}

func TestHandingOverAReply(t *testing.T) {
	c := newClinic(t)
	c.receive("in1")
	c.expect(c.clerk, "GET /colleagues", "", "", 200, `{"items":[{"account":"doctor"}]}`)
	c.call(c.clerk, "PUT /drafts/plain", `{"to":[{"number":"0301"}]}`, 204)
	c.call(c.clerk, "POST /drafts/plain/hand-over", `{"colleague":"doctor","note":"Sign"}`, 204)
	c.expect(c.doctor, "GET /inbox", "", "", 200, `{"items":[{"draft":"plain"},{"received":{"id":"in1"}}]}`)
	c.expect(c.clerk, "GET /handed-drafts", "", "", 200, `{"items":[{"handover":{"state":"given","note":"Sign"}}]}`)
	c.call(c.clerk, "POST /drafts/plain/send", "", 404)
	c.call(c.clerk, "POST /drafts/plain/recall", "", 204)
	c.call(c.doctor, "GET /drafts/plain", "", 404)

	nurse := c.tokenSession("nurse", fax.Individual)
	c.call(c.admin, "PUT /departments/surgery", `{"members":["clerk","doctor","nurse"]}`, 204)
	c.call(c.clerk, "PUT /drafts/reply", `{"to":[{"number":"0301"}],"fields":{"original":"in1"}}`, 204)
	c.call(c.clerk, "POST /drafts/reply/hand-over", `{"colleague":"doctor"}`, 204)
	c.call(nurse, "POST /faxes/in1/actions", `{"action":"take"}`, 409)
	c.call(nurse, "POST /faxes/in1/actions", `{"action":"take","confirm":true}`, 204)
	c.expect(nurse, "GET /faxes/in1/replies", "", "", 200, `{"items":[{"claimable":true}]}`)
	c.expect(nurse, "POST /faxes/in1/claim-reply", "", "", 200, `{"id":"reply"}`)
}

func TestDraftThatMayHaveBeenSentNeedsConfirmation(t *testing.T) {
	c := newClinic(t)
	c.call(c.clerk, "PUT /drafts/restored", `{"to":[{"number":"0301"}]}`, 204)
	printed := `{"to":[{"number":"0301"}],"note":"` + fax.DraftSubmitted.With().String() + `"}`
	c.call(c.clerk, "PUT /drafts/printed", printed, 204)
	const passed = 415 // this server lacks the web client, which sends the draft
	c.call(c.clerk, "POST /drafts/restored/send", "", passed)
	c.expect(c.clerk, "POST /drafts/printed/send", "", "", 409, `{"type":"urn:faxmesh:duplicate"}`)

	restored := fax.At(time.Now().Add(time.Second))
	c.Apply(ledger.SetAlarm{Source: fax.AlarmSource{Kind: fax.AlarmHistory}, ID: "a1", Text: "restored", At: restored})
	c.expect(c.clerk, "POST /drafts/restored/send", "", "", 409, `{"type":"urn:faxmesh:duplicate"}`)
	c.call(c.clerk, "POST /drafts/restored/send", `{"duplicate":true}`, passed)
}
