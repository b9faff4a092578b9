package web

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// newWard is newTeam with the doctors lee and khan, who are in no department.
func newWard(t *testing.T) (*testCluster, *browser) {
	c, b := newTeam(t)
	c.AddPerson("lee", testPassword, fax.Individual)
	c.AddPerson("khan", testPassword, fax.Individual)
	return c, b
}

func (c *testCluster) holders(id string) (names []string) {
	for _, task := range must(c.admin.Work(c.t.Context(), "", id, ""))(c.t).Tasks {
		names = append(names, task.Holder)
	}
	return names
}

// saveReply saves a draft of the clerk on a received fax.
func (c *testCluster) saveReply(id, original string) {
	clerk := must(c.login(fax.Login{Account: "clerk", Password: testPassword}))(c.t)
	c.setUp(clerk.SaveDraft(c.t.Context(), fax.Draft{ID: id, Fields: []fax.DraftField{{Name: "original", Value: original}}}))
}

func TestOfferSaysWhereTheFaxGoes(t *testing.T) {
	c, b := newWard(t)
	offer := func(words string) []string {
		var offers []forwardOffer
		c.setUp(json.Unmarshal(b.get("/fax/one/recipients?words="+words).Body.Bytes(), &offers))
		return []string{offers[0].Action, offers[0].Hints[0].Ask, offers[0].HandOver, offers[0].Hints[0].HandOver}
	}
	equal(t, offer("Dr.+Khan"), []string{"Ask khan", "Comes back to desk", "Hand over to khan", "khan finishes it"})
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionAsk, Accounts: []string{"clerk"}})
	equal(t, offer("khan"), []string{"Ask khan", "Comes back to you", "Hand over to khan", "khan answers to desk"})
	equal(t, offer("ana"), []string{"Return to desk", "", "", ""})
}

func TestSendToLeavesNoHolderUnasked(t *testing.T) {
	for _, step := range []struct {
		path, form string
		asks       bool
		want       []string
	}{
		{"/fax/one/forward", "who=khan&offered=lee&holder=lee", false, []string{"khan"}},
		{"/fax/one/forward", "who=khan&offered=lee", false, []string{"lee", "khan"}},
		{"/fax/one/forward", "who=khan", true, []string{"khan"}},
		{"/triage", "do=hand-over&who=khan&fax=one&fax=two", true, []string{"khan"}},
	} {
		c, b := newWard(t)
		c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionAsk, Accounts: []string{"lee"}})
		w := b.post(step.path, fields(step.form))
		if asks := w.Code == http.StatusPreconditionRequired; asks != step.asks {
			t.Fatalf("%s: status %d\n%s", step.form, w.Code, w.Body)
		}
		if step.asks {
			equal(t, matches(w.Body.String(), `checked><span>(.*?)<br> <span class="soft">The question of ana ends`), []string{"Take it from lee"})
			equal(t, c.holders("two"), []string{""})
			b.submit(step.path, formIn(w, "question").Encode()+"&holder=lee")
		}
		equal(t, c.holders("one"), step.want)
	}
}

// A task without an intent is shown as a question, so its Done must return it too.
func TestDoneReturnsEveryQuestion(t *testing.T) {
	c, b := newWard(t)
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionSend, Accounts: []string{"clerk"}})
	c.act(fax.TaskRequest{Fax: "two", Action: fax.ActionHandOver, Accounts: []string{"clerk"}})
	equal(t, matches(b.get("/fax/one").Body.String(), `value="answer">(.*?)<`), []string{"Return to desk"})
	equal(t, matches(b.get("/fax/two").Body.String(), `class="hint">(A note.*?)<`), []string{"A note does not return this fax."})
	b.submit("/triage", "do=done&fax=one&fax=two")
	equal(t, c.lastEntry("one").To, []string{"@desk"})
	equal(t, len(c.holders("two")), 0)
}

func TestIncompleteNameListsCandidates(t *testing.T) {
	c, b := newWard(t)
	c.AddPerson("khanna", testPassword, fax.Individual)
	page := b.post("/fax/one/forward", fields("who=kha")).Body.String()
	equal(t, matches(page, `name="receiver"[^>]*>(.*?)<`), []string{"Ask khan", "Ask khanna"})
	equal(t, c.holders("one"), []string{""})
}

func TestDeputyPageWarnsOfEmptyDepartment(t *testing.T) {
	c, b := newWard(t)
	warns := func() bool { return strings.Contains(b.get("/me/deputy").Body.String(), "nobody of desk is present") }
	b.submit("/me/deputy/set", "deputy=lee&first=2090-01-01&last=2090-01-10")
	equal(t, warns(), false)
	c.setUp(c.admin.SetDeputy(t.Context(), fax.Deputy{Account: "khan", From: 1, Until: 4e12}))
	equal(t, warns(), true)
}

func TestTypedNameMeansOnlyOneColleague(t *testing.T) {
	for _, step := range []struct{ typed, want string }{
		{"Khan", ""}, // also Omar's surname
		{"Omar+Khan", "okhan"},
		{"Dr.+Omar", "okhan"},
		{"Oma", ""},
		{"Lee", "lee"},
	} {
		for _, path := range []string{"/fax/one/forward", "/triage", "/drafts/hand"} {
			c, b := newWard(t)
			c.AddPerson("okhan", testPassword, fax.Individual)
			c.setUp(c.admin.SetFullName(t.Context(), "okhan", "Omar Khan"))
			form := fields("do=assign&fax=one&enter=1&who=" + step.typed)
			if path == "/drafts/hand" {
				c.saveReply("d1", "one")
				form.Set("draft", "d1")
			}
			b.post(path, form)
			if got := c.holders("one"); got[0] != step.want {
				t.Errorf("%q at %s has gone to %q, want %q", step.typed, path, got, step.want)
			}
		}
	}
}

func TestReturnAsksAboutUnsentReply(t *testing.T) {
	c, b := newWard(t)
	c.act(fax.TaskRequest{Fax: "one", Action: fax.ActionAsk, Accounts: []string{"clerk"}})
	c.saveReply("d1", "one")
	w := b.post("/fax/one/comment", fields("do=done"))
	equal(t, c.holders("one"), []string{"clerk"})
	b.submit("/fax/one/comment", formIn(w, "question").Encode())
	equal(t, c.holders("one"), []string{""})
}

func TestReturnedFormLeavesTheSigningRun(t *testing.T) {
	c, b := newWard(t)
	clerk := must(c.login(fax.Login{Account: "clerk", Password: testPassword}))(t)
	shows := func(address, text string) bool { return strings.Contains(b.get(address).Body.String(), text) }
	c.PutReceived(fax.ReceivedFax{ID: "form", At: fax.At(time.Now()), Fax: fax.Document{Pages: 1}}, []byte("page"))
	c.setUp(c.admin.SaveDraft(t.Context(), fax.Draft{ID: "d1", Fields: []fax.DraftField{{Name: "original", Value: "form"}}}))
	c.setUp(c.admin.HandOverWith(t.Context(), "d1", "clerk", fax.TaskRequest{Action: fax.ActionAsk}))
	form := fillURL("form", "d1")
	equal(t, b.get("/drafts/next").Header().Get("Location"), form+"&done=")
	equal(t, shows(form, "Read the comments"), false)

	c.setUp(clerk.Act(t.Context(), fax.TaskRequest{Fax: "form", Action: fax.ActionAnswer, Text: "Wrong dose"}))
	equal(t, b.get("/drafts/next").Header().Get("Location"), "/todo")
	equal(t, shows(form, "Read the comments"), true)
}

func TestCorrectedFormIsNotLeftBehind(t *testing.T) {
	c, b := newWard(t)
	khan := must(c.login(fax.Login{Account: "khan", Password: testPassword}))(t)
	shows := func(text string) bool { return strings.Contains(b.get("/fax/one").Body.String(), text) }
	c.saveReply("d1", "one")
	b.post("/fax/one/forward", fields("who=khan&draft=d1"))
	equal(t, shows("The reply is waiting for khan"), true)

	c.setUp(khan.Act(t.Context(), fax.TaskRequest{Fax: "one", Action: fax.ActionAnswer, Text: "Wrong dose"}))
	equal(t, []bool{shows("khan has not sent the reply"), shows("Ask khan again")}, []bool{true, true})
	b.post("/drafts/recall", fields("draft=d1&edit=1"))
	equal(t, []bool{shows("Ask khan again"), shows(`name="draft" value="d1" checked`)}, []bool{false, true})
	equal(t, b.post("/triage", fields("do=assign&who=khan&fax=one+two")).Code, http.StatusPreconditionRequired)
	equal(t, append(c.holders("one"), c.holders("two")...), []string{"", ""})
}
