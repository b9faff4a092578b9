package node

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A marker is "xyzzyqzx" and the name of a kind of content. The kind "pages" stands for any image or document.
// A shorter prefix turns up by chance in the random tokens of the pages.
var marker = regexp.MustCompile(`(?i)xyzzyqzx([a-z]+)`)

// A reader is an account, or a place to which the node writes. It must get the kinds of content in sees, and no others.
// Nobody gets the comments "withdrawn" and "undone", a destination's "error" page, or the "cover" other than as pages.
type reader struct {
	name   string
	rights fax.Rights
	scopes fax.Scopes // if set, the reader has only an API token
	sees   string
}

const ofFaxes = "title part label comment value misfiled refusal billing subject"

// These follow docs/reference/rights.md. Those who see the faxes come last, which shows that the others had something to find.
var (
	accounts = []reader{
		{name: "surgeon", rights: fax.Supervisor}, // of another department; was asked, until the fax was taken back
		{name: "visitor"},
		{name: "helpdesk", rights: fax.MaySend | fax.MayHelpdesk},
		{name: "auditor", rights: fax.MayAudit, sees: "label billing"}, // see onlyIn
		{name: "operator", rights: fax.MayAdminister, sees: "label billing"},
		{name: "collector", rights: fax.MaySeeAll, scopes: fax.ScopeStatus, sees: "label billing subject"},
		{name: "chief", rights: fax.Administrator, sees: ofFaxes + " pages text"},
		{name: "clerk", rights: fax.Supervisor, sees: ofFaxes + " pages text draft"},
	}
	places = []reader{
		{name: "log"},
		{name: "support report"},
		{name: "mail to operator"},
		{name: "mail to clerk"}, // who gets links
		{name: "mail to nurse", sees: "subject"},
		{name: "/surgery"}, // a webhook of the department that has passed STRAY on
		{name: "/events", sees: ofFaxes},
	}
	// onlyIn limits the routes in which some readers get what they see.
	onlyIn = map[string]*regexp.Regexp{"auditor": regexp.MustCompile(`(?i)report`), "operator": regexp.MustCompile(`(?i)report`)}
)

// day is the work of the department psychiatry, as requests to the API. BATCH is a received fax of three pages, STRAY and
// MEMO are others, and FAILED is an outgoing fax. "ACT FAX" is an action, and PREVIOUS the comment before it.
var day = []struct{ who, request, body string }{
	{"clerk", "PUT /faxes/BATCH/title", `{"title":"Okonkwo xyzzyqzxtitle"}`},
	{"clerk", "PUT /faxes/BATCH/labels", `{"labels":["xyzzyqzxlabel"]}`},
	{"clerk", "PATCH /faxes/BATCH/rotation", `{"pages":[2],"degrees":180}`},
	{"clerk", "POST /faxes/BATCH/comments", `{"text":"Okonkwo xyzzyqzxcomment"}`},
	{"nurse", "POST /faxes/FAILED/comments", `{"text":"xyzzyqzxcomment"}`},
	{"nurse", "ACT BATCH", `{"action":"note","text":"Okonkwo xyzzyqzxwithdrawn"}`},
	{"nurse", "ACT BATCH", `{"action":"retract","comment":"PREVIOUS"}`},
	{"nurse", "ACT BATCH", `{"action":"take","text":"Okonkwo xyzzyqzxundone"}`},
	{"nurse", "ACT BATCH", `{"action":"undo"}`},
	{"clerk", "ACT BATCH", `{"action":"urgent","text":"xyzzyqzxcomment"}`},
	{"clerk", "ACT BATCH", `{"action":"not-urgent"}`},
	{"clerk", "ACT BATCH", `{"action":"take"}`},
	{"clerk", "ACT BATCH", `{"action":"put-aside","until":TOMORROW,"text":"xyzzyqzxcomment"}`},
	{"clerk", "ACT BATCH", `{"action":"resume"}`},
	{"clerk", "ACT BATCH", `{"action":"release"}`},
	{"clerk", "ACT BATCH", `{"action":"copy-pages","parts":[{"id":"PART","pages":[1,2],"title":"xyzzyqzxpart"}]}`},
	{"clerk", "POST /faxes/PART/filings", `{"papers":[{"destination":"refuse","fields":{"Name":"xyzzyqzxvalue"}}]}`},
	{"clerk", "POST /faxes/PART/filings", `{"papers":[{"destination":"archive","fields":{"Name":"xyzzyqzxmisfiled"}}],"confirm":true}`},
	{"clerk", "POST /faxes/PART/filings", `{"papers":[{"destination":"archive","fields":{"Name":"xyzzyqzxvalue"}}],"confirm":true}`},
	{"clerk", "POST /faxes/PART/resend", `{"to":"0399"}`},
	{"clerk", "POST /faxes/MEMO/filings", `{"papers":[{"destination":"broken","fields":{"Name":"xyzzyqzxvalue"}}]}`},
	{"clerk", "ACT MEMO", `{"action":"cancel-filing"}`},
	{"clerk", "ACT MEMO", `{"action":"split","parts":[{"id":"PARTb","pages":[1]},{"id":"PARTc","pages":[2]}]}`},
	{"clerk", "POST /faxes/PARTb/filings", `{"papers":[{"destination":"broken","fields":{"Name":"xyzzyqzxvalue"}}],"confirm":true}`},
	{"clerk", "ACT PARTc", `{"action":"junk","text":"xyzzyqzxcomment"}`},
	{"clerk", "ACT PARTc", `{"action":"reopen"}`},
	{"clerk", "ACT PARTc", `{"action":"take"}`},
	{"clerk", "ACT PARTc", `{"action":"trash"}`},
	{"clerk", "ACT BATCH", `{"action":"send","accounts":["surgeon"],"text":"xyzzyqzxcomment"}`},
	{"surgeon", "ACT BATCH", `{"action":"reply","text":"xyzzyqzxcomment"}`},
	{"clerk", "ACT BATCH", `{"action":"ask","accounts":["surgeon"],"text":"xyzzyqzxcomment"}`},
	{"surgeon", "ACT BATCH", `{"action":"answer","text":"xyzzyqzxcomment"}`},
	{"clerk", "ACT BATCH", `{"action":"hand-over","accounts":["nurse"],"parts":[{"id":"PARTd","pages":[3]}]}`},
	{"nurse", "POST /faxes/BATCH/withdraw", `{"accounts":["surgeon"]}`},
	{"surgeon", "ACT STRAY", `{"action":"pass-on","departments":["psychiatry"]}`},
	{"clerk", "ACT STRAY", `{"action":"done","text":"xyzzyqzxcomment"}`},
	{"clerk", "POST /faxes/STRAY/filings", `{"papers":[{"destination":"archive","fields":{"Name":"xyzzyqzxvalue"}}]}`},
	{"clerk", "PUT /drafts/draft-1", `{"to":[{"number":"0302"}],"fields":{"subject":"Okonkwo xyzzyqzxdraft"}}`},
}

// unreached lists the GET routes that have nothing to show after the day. Any other must succeed for somebody.
var unreached = strings.Fields(`/{id} /go-on /static/{file} /find/receivers /admin/person/link /preview/{id}/{picture}
	/book/{book}/{entry} /book/{book}/group/{group} /book/{book}/export/file /api/v1/entry-groups/{id}
	/me/signature.png /api/v1/signature /api/v1/stations/{number} /api/v1/uploads/{sha256}
	/admin/recording/{id} /api/v1/calls/{id}/recording /api/v1/faxes/{id}/people/{name}`)

// A ward records which markers each reader has got.
type ward struct {
	*testCluster
	crawls map[string]*crawl
	names  *strings.Replacer // of the faxes in day
	faxes  []string          // the IDs of STRAY, MEMO, BATCH, a sent letter, FAILED, PART and a draft
	calls  []string
	open   atomic.Bool // the webhooks accept events

	mu  sync.Mutex
	got map[string]map[string][]string // by reader and kind, where it was found
}

// Every reader gets the content that the manual allows, and no other. A new route or command is tried without being listed.
func TestContentReachesOnlyItsReaders(t *testing.T) {
	ground.Long(t)
	w := &ward{crawls: map[string]*crawl{}, got: map[string]map[string][]string{}}
	receiver := httptest.NewServer(w)
	t.Cleanup(receiver.Close)
	alter := func(name string, c *Config) {
		withMail(nil).alter(name, c)
		c.Cluster.Logger = slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
		c.Reading = Reading{On: true, Simulated: func(context.Context, modem.Page) (fax.PageReading, error) {
			return fax.PageReading{Words: []fax.PageWord{{Text: patient}, {Text: "xyzzyqzxtext"}}}, nil
		}}
	}
	seats := desk.Seating{Visitors: &desk.Visitors{Most: 5, MostNear: 5, PerMinute: 5, Grace: time.Minute}}
	inVirtualTime(t, testCluster{alter: alter, seats: seats, lone: true}, func(t *testing.T, cluster *testCluster) {
		w.testCluster = cluster
		mails := w.startMailServer(&mailServer{})
		w.setUp(receiver.URL)
		w.play()
		w.browse()
		for _, raw := range mails.with("") {
			name, _, _ := strings.Cut(strings.Trim(field(raw, "to"), "<>"), "@")
			w.note("mail to "+name, field(raw, "subject"), field(raw, "subject")+"\n"+strings.ReplaceAll(raw, "=\r\n", ""))
		}
		for name, text := range must(w.nodes["north"].handleSupport(t.Context(), rpc.None{}))(t) {
			w.note("support report", name, text)
		}
		w.judge()
	})
}

// note records the markers in text, which a reader has got from source.
func (w *ward) note(reader, source, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.got[reader] == nil {
		w.got[reader] = map[string][]string{}
	}
	for _, m := range marker.FindAllStringSubmatch(text, -1) {
		kind := strings.ToLower(m[1])
		if !slices.Contains(w.got[reader][kind], source) {
			w.got[reader][kind] = append(w.got[reader][kind], source)
		}
	}
}

func (w *ward) judge() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range slices.Concat(accounts, places) {
		got, sees := w.got[r.name], strings.Fields(r.sees)
		if got == nil {
			w.t.Errorf("%s has got nothing, so the test no longer reaches it", r.name)
		}
		for _, kind := range sees {
			if got[kind] == nil {
				w.t.Errorf("%s has not got the marker %q, which it may see", r.name, kind)
			}
			got[kind] = slices.DeleteFunc(got[kind], cmp.Or(onlyIn[r.name], regexp.MustCompile(``)).MatchString)
		}
		for kind, sources := range got {
			if len(sources) > 0 {
				w.t.Errorf("%s has got the marker %q in %.200q", r.name, kind, sources)
			}
		}
	}
}

// Write receives the node's log, which must not have the words of a search either.
func (w *ward) Write(line []byte) (int, error) {
	w.note("log", string(line), strings.ReplaceAll(string(line), patient, "xyzzyqzxsearch"))
	return len(line), nil
}

// ServeHTTP plays the webhooks and the destinations. Events wait until the end of the day, when comments have been withdrawn.
func (w *ward) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // the reader then lacks its markers
	switch path := r.URL.Path; {
	case path == "/archive":
	case path == "/refuse":
		http.Error(out, "No open case for xyzzyqzxrefusal", http.StatusUnprocessableEntity)
	case path == "/broken" || !w.open.Load():
		http.Error(out, "Cannot store xyzzyqzxerror", http.StatusServiceUnavailable)
	default:
		w.note(path, "a request", string(body))
	}
}

func (w *ward) setUp(receiver string) {
	t, ctx, admin, handler := w.t, w.t.Context(), w.login("north", "admin"), w.webHandler()
	check := func(err error) { t.Helper(); must(0, err)(t) }
	for _, r := range append([]reader{{name: "nurse", rights: fax.DepartmentMember}}, accounts...) {
		c := &crawl{testCluster: w.testCluster, handler: handler, user: r.name}
		w.crawls[r.name] = c
		if r.name != "visitor" {
			check(admin.AddAccount(ctx, r.name, password, r.rights))
			c.token = must(w.login("north", r.name).NewAPIToken(ctx, "day", cmp.Or(r.scopes, fax.KnownScopes), 0))(t)
		}
	}
	check(admin.AddDepartment(ctx, "psychiatry", fax.DepartmentEdit{Members: []string{"nurse"}, Supervisors: []string{"clerk"}}))
	check(admin.AddDepartment(ctx, "surgery", fax.DepartmentEdit{Supervisors: []string{"surgeon"}}))
	check(admin.SetHelpdesk(ctx, "helpdesk", []string{"psychiatry"}))
	must(admin.ChangeSettings(ctx, []fax.SettingEdit{{Name: fax.BranchSetting, Site: "events", Value: "1"}}))(t) // a site with a name that targets tries
	for name, topics := range map[string]string{"operator": "alarms received", "clerk": "received sent failed", "nurse": "sent failed"} {
		m := fax.MailAccount{Account: name, Address: name + "@example.com", Notify: strings.Fields(topics), Link: name == "clerk"}
		check(admin.PutMailAccount(ctx, m))
	}
	for name, department := range map[string]string{"events": "", "surgery": "surgery"} {
		events := slices.DeleteFunc(slices.Clone(fax.ToldOutside), func(k fax.EventKind) bool { return department != "" && k.AboutAlarm() })
		hook := fax.Destination{Name: name, Kind: fax.KindWebhook, Address: receiver + "/" + name, Events: events, Department: department}
		must(admin.AddDestination(ctx, hook))(t)
	}
	for _, name := range []string{"archive", "refuse", "broken"} {
		to := fax.FilingDestination{Name: name, Kind: fax.KindWebhook, Address: receiver + "/" + name, Departments: []string{"psychiatry"}}
		to.Fields = []fax.FilingField{{Name: "Name"}}
		must(admin.PutFilingDestination(ctx, fax.FilingDestinationChange{FilingDestination: to}))(t)
	}

	names := []string{"PART", "part567890123456", "TOMORROW", fmt.Sprint(int64(fax.At(time.Now().Add(24 * time.Hour))))}
	for _, f := range [][2]string{{"STRAY", "surgery"}, {"MEMO", "psychiatry"}, {"BATCH", "psychiatry"}} {
		check(admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "all", Departments: []string{f[1]}}))
		until(t, admin, send(t, admin, "0102", 3).ID, fax.EventSent)
		waitFor(t, "the fax is listed", func() bool { return len(must(admin.Inbox(ctx, 0))(t)) > len(w.faxes) })
		id := must(admin.Inbox(ctx, 0))(t)[0].ID
		awaitText(t, admin, id)
		names, w.faxes = append(names, f[0], id), append(w.faxes, id)
	}
	for _, f := range [][3]string{{"LETTER", "nurse", "0102"}, {"FAILED", "clerk", "0398"}} {
		order := fax.Order{
			Number: f[2],
			Title:  patient + " xyzzyqzxsubject",
			Labels: []string{"xyzzyqzxbilling"},
			Cover:  &fax.Cover{Subject: "xyzzyqzxcover", Comments: "xyzzyqzxcover"},
			Effort: &fax.Effort{Tries: 1},
		}
		c := w.login("north", f[1])
		id := must(c.Submit(ctx, order, strings.NewReader("A letter."), 9, nil))(t).ID
		must(c.Wait(ctx, id))(t)
		names, w.faxes = append(names, f[0], id), append(w.faxes, id)
	}
	for _, c := range must(admin.Calls(ctx, calls.Filter{}))(t).Calls {
		w.calls = append(w.calls, c.ID)
	}
	w.names, w.faxes = strings.NewReplacer(names...), append(w.faxes, names[1], "draft-1")
}

func (w *ward) get(who, path string, result any) {
	must(0, json.Unmarshal(w.crawls[who].request("GET", api.Base+path, "").Body.Bytes(), result))(w.t)
}

// play plays the day, which must have every action of the API, and waits for its deliveries and alarms.
func (w *ward) play() {
	played := ""
	for _, step := range day {
		method, path, _ := strings.Cut(w.names.Replace(step.request), " ")
		body := w.names.Replace(step.body)
		if method == "ACT" {
			var work fax.Work
			w.get(step.who, "/faxes/"+path+"/work", &work)
			if n := len(work.Timeline); n > 0 && work.Timeline[n-1].Comment != nil {
				body = strings.ReplaceAll(body, "PREVIOUS", work.Timeline[n-1].Comment.ID)
			}
			method, path, played = "POST", "/faxes/"+path+"/actions", played+body
		}
		if got := w.crawls[step.who].request(method, api.Base+path, body); got.Code/100 != 2 {
			w.t.Fatalf("%v: %s", step, got.Body)
		}
		time.Sleep(10 * time.Second) // for the deliveries, in virtual time
	}
	var document struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct{ Enum []string }
			}
		}
	}
	w.get("clerk", "/openapi.json", &document)
	actions := document.Components.Schemas["TaskRequest"].Properties["action"].Enum
	missing := slices.DeleteFunc(slices.Clone(actions), func(a string) bool { return strings.Contains(played, `"action":"`+a+`"`) })
	if len(actions) == 0 || len(missing) > 0 {
		w.t.Errorf("of the actions %q, the day lacks %q", actions, missing)
	}
	w.open.Store(true)
	admin := w.login("north", "admin")
	time.Sleep(70 * time.Minute) // a destination that fails for so long raises an alarm
	if !slices.ContainsFunc(must(admin.Alarms(w.t.Context()))(w.t), func(a fax.Alarm) bool { return strings.Contains(a.Text, "broken") }) {
		w.t.Error("there is no alarm about the broken destination")
	}
}

// targets returns the addresses with which a route is tried. Only a GET names anything but a fax, so that the set-up survives.
func (w *ward) targets(r route) []string {
	values := map[string][]string{
		"{$}":          {""},
		"{department}": {"psychiatry"},
		"{drawer}":     {"inbox", "waiting", "received", "sent", "failed", "trash"},
		"{picture}":    pictures,
	}
	if r.method == "GET" {
		values["{name}"], values["{topic}"] = []string{"clerk", "events", "refuse"}, []string{"mail"}
	}
	queries := []string{""}
	switch {
	case strings.HasPrefix(r.pattern, "/calls/"):
		values["{id}"] = w.calls
	case strings.HasPrefix(r.pattern, "/admin/destination/"), strings.HasPrefix(r.pattern, "/admin/site/"):
		values["{id}"] = values["{name}"]
	case r.method == "GET" && !strings.Contains(r.pattern, "{id}"): // one at a time, because the API refuses unknown parameters
		queries = append(queries, "?search="+patient, "?words="+patient, "?all=1", "?department=psychiatry", "?name=clerk", "?who=clerk",
			"?by=label", "?by=label:Name", "?draft=draft-1", "?kind=account&name=clerk", "?kind=department&name=psychiatry")
		queries = append(queries, combine([]string{"?id=", "?fax=", "?original="}, w.faxes[2:5], concat)...)
	}
	paths := []string{r.base + r.pattern}
	for _, name := range wildcard.FindAllString(r.pattern, -1) {
		choices := values[name]
		if choices == nil {
			choices = w.faxes
		}
		paths = combine(paths, choices, func(path, value string) string { return strings.Replace(path, name, value, 1) })
	}
	return combine(paths, queries, concat)
}

func concat(a, b string) string { return a + b }

func combine(as, bs []string, join func(a, b string) string) (all []string) {
	for _, a := range as {
		for _, b := range bs {
			all = append(all, join(a, b))
		}
	}
	return all
}

// browse tries every route and command as each account.
func (w *ward) browse() {
	routes, reached := w.crawls["clerk"].routes(), map[route]bool{}
	for _, a := range accounts {
		for _, r := range routes {
			if r.method == "GET" || !a.seesFaxes() { // the others could delete the markers
				reached[r] = w.try(a, r) || reached[r]
			}
		}
		if a.rights != fax.Administrator {
			w.command(a)
		}
	}
	for _, r := range routes {
		listed := slices.Contains(unreached, r.base+r.pattern)
		if r.method == "GET" && reached[r] == listed {
			w.t.Errorf("%v has succeeded: %t, and is in unreached: %t; extend day or targets, or correct that list", r, reached[r], listed)
		}
	}
}

func (r reader) seesFaxes() bool { return strings.Contains(r.sees, "pages") }

// noteResponse is like note, and also detects pages.
func (w *ward) noteResponse(a reader, source string, response []byte) {
	w.note(a.name, source, string(response))
	if content.Match(response) && !withoutFax.MatchString(strings.Replace(source, api.Base, "", 1)) {
		w.note(a.name, source, "xyzzyqzxpages")
	}
}

// try requests all targets of a route, and reports whether any has succeeded.
func (w *ward) try(a reader, r route) (succeeded bool) {
	c := w.crawls[a.name]
	for i, target := range w.targets(r) {
		if c.cookies == nil && a.scopes == 0 && a.rights != 0 { // a visitor cannot sign in
			c.signIn()
		}
		got := c.request(r.method, target, r.body(w.faxes[(i+2)%len(w.faxes)]))
		w.noteResponse(a, r.String(), fmt.Append(got.Body.Bytes(), got.Header()))
		if strings.HasPrefix(got.Header().Get("Location"), "/sign-in") {
			c.cookies = nil
		} else if got.Code < http.StatusBadRequest {
			succeeded = true
		}
	}
	return succeeded
}

// command makes every request of the client protocol.
func (w *ward) command(a reader) {
	c, ctx := w.crawls[a.name], w.t.Context()
	c.client = w.dial("north")
	if a.scopes == 0 {
		must(c.client.Login(ctx, a.name, password))(w.t)
	} else {
		must(c.client.LoginByToken(ctx, c.token))(w.t)
	}
	for _, word := range []string{"xyzzyqzxwithdrawn", "xyzzyqzxundone"} {
		found, _ := c.client.SearchFaxes(ctx, fax.Query{Words: word}) // some may not search
		w.note(a.name, "the search index", strings.Repeat(word+" ", len(found)))
	}
	for _, m := range clientMethods() {
		for _, text := range slices.Concat(w.faxes, []string{patient, "events"}) {
			if m.Name != "Delete" || !a.seesFaxes() {
				w.noteResponse(a, m.Name, c.call(m, text))
			}
		}
	}
}
