package api

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
)

// clinic is a testCluster with clerk and doctor in surgery, and doctor and therapist in psychiatry.
type clinic struct {
	*testCluster
	office *desk.Visit // admin's session with a password
	doctor *desk.Visit
}

func newClinic(t *testing.T) clinic {
	c := clinic{testCluster: newCluster(t)}
	c.doctor = c.tokenSession("doctor", fax.Individual)
	c.AddPerson("therapist", "right", fax.Individual)
	c.office = c.login(fax.Login{Account: "admin", Password: "right"})
	c.Apply(ledger.MergeQueues{})
	c.call(c.admin, "PUT /departments/surgery", `{"members":["clerk","doctor"]}`, 204)
	c.call(c.admin, "PUT /departments/psychiatry", `{"members":["doctor","therapist"]}`, 204)
	return c
}

func (c clinic) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c clinic) login(l fax.Login) *desk.Visit {
	v, err := c.At("north").Real().Login(c.t.Context(), l)
	c.must(err)
	return v
}

func (c clinic) application(a fax.Application) *desk.Visit {
	secrets, err := c.office.PutApplication(c.t.Context(), fax.ApplicationChange{Application: a, New: true, Webhook: "https://a.example/"})
	c.must(err)
	return c.login(fax.Login{Token: secrets.Token})
}

// expect makes a request with an optional idempotency key. The response must match pattern; see matches.
func (c clinic) expect(v Visit, line, key, body string, status int, pattern string) map[string]any {
	c.t.Helper()
	method, path, _ := strings.Cut(line, " ")
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, Base+path, strings.NewReader(body))
	r.Header.Set("Idempotency-Key", key)
	Handler(Config{Who: func(*http.Request) (Visit, error) { return v, nil }, NewID: clientlib.NewID, Log: slog.Default()}).ServeHTTP(w, r)
	var got, want map[string]any
	_ = json.Unmarshal(w.Body.Bytes(), &got) // the body may be empty
	c.must(json.Unmarshal([]byte(pattern), &want))
	if w.Code != status || !matches(got, want) {
		c.t.Fatalf("%s %s: got %d %s, want %d %s", line, body, w.Code, w.Body, status, pattern)
	}
	return got
}

func (c clinic) send(v Visit, key, fields string, status int, pattern string) (id string) {
	c.t.Helper()
	body := fmt.Sprintf(`{"to":["0301"],"uploads":[%q],%s}`, c.call(v, "POST /uploads", "a letter", 201)["id"], fields)
	return fmt.Sprint(c.expect(v, "POST /faxes", key, body, status, pattern)["id"])
}

func TestSendingForOthers(t *testing.T) {
	c := newClinic(t)
	records := c.application(fax.Application{Name: "records", SendsFor: []string{"surgery"}})
	id := c.send(records, "letter-1", `"for":"doctor"`, 201, `{"owner":"doctor","departments":["surgery"]}`)
	same := fmt.Sprintf(`{"id":%q}`, id)
	c.send(records, "letter-1", `"for":"DOCTOR"`, 201, same)
	c.send(records, "letter-1", `"for":"clerk"`, 409, `{}`)
	c.send(records, "letter-1", `"title":""`, 409, `{}`)
	c.send(c.doctor, "letter-1", `"title":""`, 201, `{"id":"letter-1"}`)
	c.expect(records, "GET /faxes/letter-1", "", "", 200, same)
	for fields, status := range map[string]int{
		`"for":"therapist"`:                        403,
		`"for":"doctor","department":"psychiatry"`: 403,
		`"for":"doctor","original":"letter-1"`:     422,
		`"for":"nobody"`:                           422,
		`"for":""`:                                 422,
	} {
		c.send(records, "", fields, status, `{}`)
		c.send(records, "letter-2", fields, status, `{}`)
	}
	c.send(c.clerk, "", `"for":"doctor"`, 403, `{}`)
	c.send(c.tokenSession("bridge", fax.MaySend|fax.MaySendForOthers), "", `"for":"nobody"`, 422, `{}`)

	deleted := c.send(records, "letter-3", `"for":"clerk"`, 201, `{}`)
	c.call(records, "POST /faxes/letter-3/cancel", "", 200)
	c.call(c.admin, "DELETE /faxes/"+deleted+"?all=1", "", 200)
	c.send(records, "letter-3", `"for":"clerk"`, 409, `{"type":"urn:faxmesh:conflict"}`)

	c.call(c.admin, "DELETE /accounts/doctor", "", 204)
	c.send(records, "letter-1", `"for":"doctor"`, 201, same)

	c.call(c.admin, "DELETE /departments/surgery", "", 204)
	c.call(c.admin, "PUT /departments/surgery", `{"members":["clerk"]}`, 204)
	c.send(records, "", `"for":"clerk"`, 403, `{}`)
	all, err := c.office.Applications(t.Context())
	c.must(err)
	_, err = c.office.PutApplication(t.Context(), fax.ApplicationChange{Application: all[0]})
	c.must(err)
	c.send(records, "", `"for":"clerk"`, 403, `{}`) // saving the unchanged form must not lift the limit
}

func errorOf[T any](_ T, err error) error { return err }

func TestApplicationGainsNoPower(t *testing.T) {
	c, ctx := newClinic(t), t.Context()
	records := c.application(fax.Application{Name: "records", Rights: fax.ApplicationRights})
	put := func(v *desk.Visit, a fax.Application, isNew bool) error {
		return errorOf(v.PutApplication(ctx, fax.ApplicationChange{Application: a, New: isNew}))
	}
	supervisor := fax.DepartmentEdit{Supervisors: []string{"records"}}
	for want, results := range map[fax.Kind][]error{
		fax.Conflict: {
			c.office.SetRights(ctx, "records", fax.MayAdminister),
			c.office.SetGroups(ctx, "records", []string{"administrator"}),
			c.office.SetHelpdesk(ctx, "records", []string{"surgery"}),
			c.office.ResetPassword(ctx, "records", "a long enough phrase", false),
			c.office.PutDepartment(ctx, "surgery", false, supervisor),
			errorOf(c.office.Offboard(ctx, "clerk", fax.Offboarding{Successor: "records"})),
			put(c.office, fax.Application{Name: "other", Rights: fax.Administrator}, true),
		},
		fax.NotFound: {
			errorOf(c.office.NewApplicationToken(ctx, "doctor", "stolen", 0)),
			put(c.office, fax.Application{Name: "doctor"}, false),
			put(c.office, fax.Application{Name: "other", Departments: []string{"none"}}, true),
			errorOf(c.office.NewApplicationToken(ctx, "other", "half-made", 0)),
		},
		fax.NotAllowed: {
			put(c.admin, fax.Application{Name: "other"}, true),
			put(c.login(fax.Login{Account: "clerk", Password: "right"}), fax.Application{Name: "other"}, true),
			errorOf(c.admin.NewApplicationToken(ctx, "records", "second", 0)),
			errorOf(records.NewAPIToken(ctx, fax.APIToken{Name: "second", Scopes: fax.KnownScopes})),
			errorOf(records.Destinations(ctx)),
		},
	} {
		for i, err := range results {
			if err == nil || fax.KindOf(err) != want {
				t.Errorf("request %d: got %v, want %v", i, err, want)
			}
		}
	}
	c.call(records, "GET /activity", "", 200)
}

// The manual's recipe for a program without a webhook must leave people their work, and miss nothing that they finish.
func TestPollingLeavesTheInboxAlone(t *testing.T) {
	c := newClinic(t)
	archive := c.application(fax.Application{Name: "archive", Rights: fax.MaySeeReceived})
	c.PutReceived(fax.ReceivedFax{ID: "in1", At: fax.At(time.Now()), Fax: fax.Document{Pages: 1}}, []byte("unassigned"))
	const poll, listed = "GET /search?drawer=received", `{"items":[{"received":{"id":"in1"}}]}`
	for _, action := range []string{"done", "junk"} {
		c.call(archive, "POST /triage", `{"action":"`+action+`","ids":["in1"]}`, 200) // with a refusal for the fax
		c.call(archive, "POST /faxes/in1/actions", `{"action":"`+action+`"}`, 404)
	}
	c.call(archive, "PUT /faxes/in1/title", `{"title":"Mine"}`, 404)
	c.call(archive, "PUT /faxes/in1/labels", `{"labels":["mine"]}`, 404)
	c.expect(c.admin, "GET /inbox", "", "", 200, listed)
	c.call(c.admin, "POST /faxes/in1/actions", `{"action":"done"}`, 204)
	c.expect(archive, poll, "", "", 200, listed)
	c.call(c.admin, "POST /triage", `{"action":"junk","ids":["in1"]}`, 200)
	c.expect(archive, poll+"&tray=junk", "", "", 200, listed)
}

func TestApplicationIsNoColleague(t *testing.T) {
	c := newClinic(t)
	records := c.application(fax.Application{Name: "records", Departments: []string{"surgery"}})
	c.receive("in1")
	c.call(c.clerk, "POST /faxes/in1/actions", `{"action":"send","accounts":["records"]}`, 422)
	c.call(c.clerk, "POST /faxes/"+c.send(c.clerk, "", `"title":""`, 201, `{}`)+"/resend", `{"colleague":"records"}`, 422)
	if names, err := c.clerk.Assignees(t.Context(), "in1", "records", 5); len(names) > 0 || err != nil {
		t.Errorf("offered %v, %v", names, err)
	}
	c.call(records, "PUT /faxes/in1/title", `{"title":"Referral"}`, 204)
}

func TestResendsOfAnApplication(t *testing.T) {
	c := newClinic(t)
	records := c.application(fax.Application{Name: "records", SendsFor: []string{"surgery"}})
	end := func(id string, state fax.State, pages int) {
		at := fax.At(time.Now())
		c.Apply(ledger.Assign{Job: id, Attempt: 1, Node: "north", Line: "1", At: at, Until: at + 100})
		c.Apply(ledger.Finish{Job: id, Attempt: 1, Node: "north", State: state, Confirmed: pages, At: at})
	}
	resend := func(v Visit, id, key, body, pattern string) string {
		return fmt.Sprint(c.expect(v, "POST /faxes/"+id+"/resend", key, body, 201, pattern)["id"])
	}
	first := c.send(records, "", `"for":"doctor","labels":["letter=1"]`, 201, `{}`)
	end(first, fax.Undone, 0)
	copied := resend(c.doctor, first, "", `{"to":"0302","copy":true}`, `{"labels":null}`)
	c.expect(records, "GET /faxes/"+first, "", "", 200, `{"resent":null}`)
	c.call(records, "GET /faxes/"+copied, "", 404)

	second := resend(records, first, "again-1", `{}`, `{"owner":"doctor","labels":["letter=1"],"departments":["surgery"]}`)
	resend(records, first, "again-1", `{}`, `{"id":"`+second+`"}`)
	end(second, fax.Undone, 0)
	c.call(c.doctor, "GET /faxes/"+second, "", 200)

	third := resend(c.clerk, second, "", `{"to":"0303"}`, `{"owner":"clerk"}`)
	c.call(records, "POST /faxes/"+third+"/cancel", "", 403)
	end(third, fax.Done, 2)
	c.expect(c.doctor, "GET /inbox", "", "", 200, `{"items":[]}`)
	c.expect(records, "GET /faxes/"+third, "", "", 200, `{"state":"sent"}`)

	waiting := c.send(records, "", `"for":"doctor"`, 201, `{}`)
	c.must(c.office.BlockAccount(t.Context(), "records", true))
	c.shows("/faxes/"+waiting, `{"state":"held"}`)
	c.shows("/faxes/"+copied, `{"state":"queued"}`)
}

func TestWebhookOfAnApplication(t *testing.T) {
	c := newClinic(t)
	c.application(fax.Application{Name: "pager", Rights: fax.MayAudit})
	c.application(fax.Application{Name: "records", Departments: []string{"surgery"}})
	for _, name := range []string{"pager", "records"} {
		c.call(c.admin, "PATCH /webhooks/"+name, `{"events":["alarm","received","withdrawn","comment"],"owner":"`+name+`"}`, 204)
	}
	c.must(c.SetAlarm("down", "north", "The node is down."))
	c.receive("in1")
	c.call(c.clerk, "POST /faxes/in1/pass-on", `{"to":"psychiatry"}`, 204)
	c.expect(c.doctor, "POST /faxes/in1/comments", "", `{"text":"confidential"}`, 204, `{}`)
	c.shows("/webhooks/pager/deliveries", `{"items":[{"event":{"kind":"alarm"}}]}`)
	c.shows("/webhooks/records/deliveries", `{"items":[{"event":{"kind":"received"}},{"event":{"kind":"withdrawn"}}]}`)
	c.must(errorOf(c.office.Offboard(t.Context(), "records", fax.Offboarding{Successor: "admin"})))
	c.shows("/webhooks", `{"items":[{"name":"pager"}]}`)
}
