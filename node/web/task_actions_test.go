package web

import (
	"html"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// newTeam returns the browser of clerk, who shares a department and its faxes "one" and "two" with ana.
func newTeam(t *testing.T) (*testCluster, *browser) {
	c := newCluster(t)
	b := c.browser(fax.Individual)
	c.setUp(c.admin.PutDepartment(t.Context(), "desk", true, fax.DepartmentEdit{Members: []string{"ana", "clerk"}}))
	for _, id := range []string{"one", "two"} {
		c.PutReceived(fax.ReceivedFax{ID: id, At: fax.At(time.Now())}, nil)
		c.setUp(c.admin.AssignTo(t.Context(), id, nil, []string{"desk"}))
	}
	return c, b
}

// act applies an action as ana.
func (c *testCluster) act(r fax.TaskRequest) {
	c.t.Helper()
	r.ID = formID(r.Fax, string(r.Action)+r.Text, nil)
	c.setUp(c.admin.Act(c.t.Context(), r))
}

func (c *testCluster) lastEntry(id string) fax.TimelineEntry {
	entries := must(c.admin.Work(c.t.Context(), "", id, ""))(c.t).Timeline
	return entries[len(entries)-1]
}

// formIn returns the hidden fields and text areas of the form with an ID.
func formIn(page *httptest.ResponseRecorder, id string) url.Values {
	form := regexp.MustCompile(`(?s)<form[^>]* id="` + id + `".*?</form>`).FindString(page.Body.String())
	field := regexp.MustCompile(`type="hidden" name="([^"]+)"[^>]* value="([^"]*)"|<textarea[^>]* name="([^"]+)"[^>]*>([^<]*)`)
	values := url.Values{}
	for _, m := range field.FindAllStringSubmatch(form, -1) {
		values.Add(m[1]+m[3], html.UnescapeString(m[2]+m[4]))
	}
	return values
}

func TestOutdatedFormAsksAndKeepsInput(t *testing.T) {
	for _, step := range []struct {
		path, form string
		want       fax.Action
	}{
		{"/fax/one/comment", "do=done", fax.ActionDone},
		{"/fax/one/forward", "who=ana", fax.ActionAsk},
		{"/triage", "do=put-aside&fax=one&until=" + time.Now().AddDate(0, 0, 3).Format(time.DateOnly), fax.ActionPutAside},
	} {
		c, b := newTeam(t)
		c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionNote, Text: "Old news"})
		form := formIn(b.get("/todo/one"), "comment-form").Encode()
		c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionNote, Text: hostile})
		w := b.post(step.path, fields(form+"&text=Called&"+step.form))
		page := w.Body.String()
		if w.Code != http.StatusPreconditionRequired || !strings.Contains(page, html.EscapeString(hostile)) || strings.Contains(page, "Old news") {
			t.Fatalf("%s: status %d\n%s", step.form, w.Code, page)
		}
		equal(t, c.lastEntry("one").By, "ana")
		b.submit(step.path, formIn(w, "question").Encode())
		equal(t, c.lastEntry("one").Action, step.want)
		equal(t, c.lastEntry("one").Comment.Text, "Called")
	}
}

func TestOutdatedSelectionChangesNoFax(t *testing.T) {
	c, b := newTeam(t)
	form := formIn(b.get("/todo"), "selection").Encode()
	c.act(fax.TaskRequest{Fax: "two", Action: fax.ActionUrgent})
	w := b.post("/triage", fields(form+"&do=done&fax=one&fax=two"))
	equal(t, strings.Count(b.get("/todo").Body.String(), `id="row-`), 2)
	b.submit("/triage", formIn(w, "question").Encode())
	equal(t, strings.Count(b.get("/todo").Body.String(), `id="row-`), 0)
}

func TestTakeOverAsks(t *testing.T) {
	c, b := newTeam(t)
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionTake})
	w := b.post("/triage", fields("do=take&fax=one"))
	equal(t, strings.Contains(b.get("/fax/one").Body.String(), "<strong>With ana"), true)
	b.submit("/triage", formIn(w, "question").Encode())
	equal(t, strings.Contains(b.get("/fax/one").Body.String(), "Taken over from ana"), true)
}

func TestCommentRepliesByDefault(t *testing.T) {
	c, b := newTeam(t)
	posts := func(form string, want fax.Action) {
		t.Helper()
		b.submit("/fax/one/comment", "form-key=k&"+form)
		equal(t, c.lastEntry("one").Action, want)
	}
	posts("text=Nobody+asked", fax.ActionNote)
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionSend, Accounts: []string{"clerk"}})
	posts("text=Looking&do=note", fax.ActionNote)
	posts("text=Penicillin", fax.ActionReply)
	posts("retract="+c.lastEntry("one").Comment.ID, fax.ActionRetract)
	equal(t, strings.Contains(b.get("/fax/one").Body.String(), "Penicillin"), false)
}

func TestNewCommentStopsReply(t *testing.T) {
	for _, link := range []string{"original", "reply"} {
		c, b := newTeam(t)
		form := fields("draft=d1&window=w&cover=on&message=Typed&" + link + "=one")
		form[seenField] = formIn(b.get("/new?reply=one"), "form")[seenField]
		c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionNote, Text: "Wrong dose"})
		address := b.postMultipart("/new", form).Header().Get("Location")
		_, query, _ := strings.Cut(address, "?")
		w := b.get("/new?" + query)
		equal(t, regexp.MustCompile(`(?s)Nothing was sent yet.*class="unseen".*Wrong dose.*Typed`).Match(w.Body.Bytes()), true)
		form[seenField] = formIn(w, "form")[seenField]
		equal(t, strings.Contains(b.postMultipart("/new", form).Body.String(), "Enter a recipient"), true)
	}
}

func TestColleaguesReplyStopsSavedDraft(t *testing.T) {
	c, b := newTeam(t)
	clerk := must(c.login(fax.Login{Account: "clerk", Password: testPassword}))(t)
	c.setUp(clerk.SaveDraft(t.Context(), fax.Draft{ID: "d1", Fields: []fax.DraftField{{Name: "reply", Value: "one"}}}))
	reply := fax.Order{ID: "first", Number: "0305550102", InReplyTo: "one", CoverOnly: true, Cover: &fax.Cover{Comments: "Thank you"}}
	must(c.admin.SubmitTold(t.Context(), reply, nil))(t)
	w := b.get(b.postMultipart("/new", formIn(b.get("/new?draft=d1"), "form")).Header().Get("Location"))
	equal(t, regexp.MustCompile(`(?s)Nothing was sent yet.*class="unseen".*Replied by fax`).Match(w.Body.Bytes()), true)
	equal(t, b.postMultipart("/new", formIn(w, "form")).Header().Get("Location"), "") // no second warning
}

func TestDeputyIsAwayToo(t *testing.T) {
	c, b := newTeam(t)
	c.AddPerson("dora", testPassword, fax.Individual)
	dora := must(c.login(fax.Login{Account: "dora", Password: testPassword}))(t)
	c.setUp(
		c.admin.SetDeputy(t.Context(), fax.Deputy{Account: "dora", From: 1, Until: 4e12}),
		dora.SetDeputy(t.Context(), fax.Deputy{Account: "clerk", From: 1, Until: 4e12}),
	)
	equal(t, strings.Contains(b.get("/fax/one/recipients?words=ana").Body.String(), "the deputy dora is away too"), true)
}

func TestHolderClaimsPreparedReply(t *testing.T) {
	c, b := newTeam(t)
	c.AddPerson("dora", testPassword, fax.Individual)
	prepared := fax.Draft{ID: "d1", Fields: []fax.DraftField{{Name: "original", Value: "one"}}}
	c.setUp(c.admin.SaveDraft(t.Context(), prepared), c.admin.HandOver(t.Context(), "d1", "dora", ""))
	offered := func() bool { return strings.Contains(b.get("/fax/one").Body.String(), "/fax/one/claim") }
	equal(t, offered(), false)
	b.submit("/triage", "do=take&fax=one&duplicate=1")
	equal(t, offered(), true)
	equal(t, b.post("/fax/one/claim", nil).Header().Get("Location"), fillURL("one", "d1"))
}

func TestLabelsKeepWhatColleagueAdded(t *testing.T) {
	c, b := newTeam(t)
	b.submit("/fax/one/title", "labels=old")
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionUrgent})
	b.submit("/fax/one/title", "was-labels=old&labels=recall")
	equal(t, matches(b.get("/fax/one").Body.String(), `name="was-labels" value="(.*?)"`), []string{"recall, urgent"})
}

func TestRowNamesOnlyWhoFinished(t *testing.T) {
	c, b := newTeam(t)
	b.submit("/fax/one/forward", "who=ana")
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionDone, Text: "Call her"})
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionRetract, Comment: c.lastEntry("one").Comment.ID})
	equal(t, regexp.MustCompile(`\(withdrawn\)|Call her`).FindString(b.get("/todo").Body.String()), "")
	b.submit("/triage", "do=done&fax=one")
	c.act(fax.TaskRequest{Fax: "two", Action: fax.ActionDone})
	equal(t, matches(b.get("/all/faxes").Body.String(), `>Done by (.*?)<`), []string{"ana"})
}

func TestLabelKeepsItsComma(t *testing.T) {
	c, b := newTeam(t)
	c.setUp(c.admin.SetLabels(t.Context(), "one", []string{"Name=Berg, Eva"}))
	b.submit("/fax/one/title", url.Values{"was-labels": {"Name=Berg, Eva"}, "labels": {"Name=Berg, Eva, recall"}}.Encode())
	equal(t, must(c.admin.ReceivedFax(t.Context(), "one"))(t).Labels, []string{"Name=Berg, Eva", "recall"})
}
