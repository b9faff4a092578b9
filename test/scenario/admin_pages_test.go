//go:build linux

package scenario

import (
	"html"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// adminPages maps each command below "faxmesh admin" to the page that does the same. An entry for
// a group covers the listed subcommands only.
var adminPages = []struct{ page, group, commands string }{
	{"/admin", "", "attention"},
	{"/admin/activity", "", "activity"},
	{"/admin/alarms", "alarm", "list explain acknowledge"},
	{"/admin/books", "book", "books set remove"},
	{"/admin/call?fax=none", "", "call-log"},
	{"/admin/calls", "", "calls"},
	{"/admin/covers", "cover", "list set remove"},
	{"/admin/deliveries", "delivery", "list repeat redirect cancel"},
	{"/admin/destinations", "destination", "list add set field test lookup test-lookup remove"},
	{"/admin/dialling", "blocked", "list add remove"},
	{"/admin/dialling", "dialplan", "list add move remove test"},
	{"/admin/groups", "group", "list add set remove"},
	{"/admin/join", "", "token tokens"},
	{"/admin/join", "tokens", "revoke"},
	{"/admin/mail", "mail", "list set remove"},
	{"/admin/messages", "", "message logout"},
	{"/admin/nodes", "", "nodes drain resume"},
	{"/admin/numbers", "", "numbers"},
	{"/admin/numbers", "numbers", "add remove"},
	{"/admin/passwords", "", "passwords"},
	{"/admin/people", "", "sessions"},
	{"/admin/people", "account", "list add"},
	{"/admin/people/import", "account", "import"},
	{"/admin/person?name=clerk", "account", "set passwd unlock reset-totp link unlink remove block unblock helpdesk"},
	{"/admin/person/offboard?name=clerk", "account", "offboard"},
	{"/admin/policy", "policy", "list lock set unset"},
	{"/admin/recordings", "recording", "start stop list download"},
	{"/admin/reports", "", "report"},
	{"/admin/retention", "retention", "list set remove hold holds release"},
	{"/admin/routes", "department", "list add set remove"},
	{"/admin/routes", "reading", "start status"},
	{"/admin/routes", "rule", "list add move default test remove"},
	{"/admin/settings", "setting", "list set reset"},
	{"/admin/changes", "setting", "history undo"},
	{"/admin/setup/mail", "", "test"},
	{"/admin/setup/fax", "", "prove"},
	{"/admin/stations", "", "station"},
	{"/admin/webhooks", "webhook", "list add set test rotate header remove"},
	{"", "", "export apply"},   // for scripts and version control
	{"", "account", "export"},  // likewise
	{"", "", "import"},         // reads the directories of another server
	{"", "activity", "verify"}, // a check by the audited server would prove nothing
}

// webUser is a signed-in user of the web client, without a browser.
type webUser struct {
	t      *testing.T
	client *http.Client
	base   string
}

func (o lockedOffice) signIn(t *testing.T, name, password string) webUser {
	u := webUser{t, &http.Client{Jar: must(cookiejar.New(nil))(t), Transport: &http.Transport{}, Timeout: commandTimeout}, "http://" + o.ip + ":7480"}
	u.post("/sign-in", url.Values{"name": {name}, "password": {password}}.Encode())
	return u
}

func (u webUser) get(path string) (page string, ok bool) {
	return roundTrip(u.t, u.client, "GET", u.base+path, nil)
}

func (u webUser) post(path, form string) (page string, ok bool) {
	return roundTrip(u.t, u.client, "POST", u.base+path, strings.NewReader(form), "Origin", u.base, "Content-Type", "application/x-www-form-urlencoded")
}

// runnableCommands returns the commands below "faxmesh admin" that do more than print help.
func (l *lab) runnableCommands(t *testing.T, path ...string) (all []string) {
	help := l.mustRun(t, "faxmesh", slices.Concat([]string{"admin"}, path, []string{"--help"})...)
	_, list, isGroup := strings.Cut(help, "Available Commands:")
	list, flags, _ := strings.Cut(list, "Flags:")
	if !isGroup || strings.Contains(flags, "--json") {
		all = append(all, strings.Join(path, " "))
	}
	for _, m := range regexp.MustCompile(`(?m)^ +([a-z-]+) +\S`).FindAllStringSubmatch(list, -1) {
		all = append(all, l.runnableCommands(t, append(slices.Clip(path), m[1])...)...)
	}
	return all
}

func TestEveryAdminCommandHasPage(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin, clerk := o.signIn(t, "admin", adminPassword), o.signIn(t, "clerk", clerkPassword)
	commands := o.runnableCommands(t)
	for _, x := range adminPages {
		for name := range strings.FieldsSeq(x.commands) {
			if i := slices.Index(commands, strings.TrimSpace(x.group+" "+name)); i >= 0 {
				commands = slices.Delete(commands, i, i+1)
			} else {
				t.Errorf("adminPages lists the unknown command %s %s", x.group, name)
			}
		}
		if x.page == "" {
			continue
		}
		if page, ok := admin.get(x.page); !ok && !strings.Contains(page, "none") {
			t.Errorf("%s is missing:\n%s", x.page, page)
		}
		if _, ok := clerk.get(x.page); ok {
			t.Errorf("a clerk can open %s", x.page)
		}
	}
	if len(commands) > 0 {
		t.Errorf("these admin commands need a page and an entry in adminPages: %q", commands)
	}
}

// TestAdminForms posts the administration forms, and checks their effects on the command line.
func TestAdminForms(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin, clerk := o.signIn(t, "admin", adminPassword), o.signIn(t, "clerk", clerkPassword)
	job := must(o.node.login(t, "clerk", clerkPassword).Submit(t.Context(), fax.Order{Number: "0305550101"}, strings.NewReader("Dear colleague"), 14, nil))(t)
	for _, step := range []struct {
		path, form string
		shows      string // text on the resulting page
		command    string // "" if the form is refused
		prints     string // regular expression
	}{
		{"settings/set", "name=alarm-delay&editing=alarm-delay&value=<b>", `value="<b>"`, "", ""},
		{"settings/set", "name=alarm-delay&value=7m", "Reset", "admin setting list", `alarm-delay +7m\S* +admin`},
		{"settings/reset", "name=alarm-delay", "default value", "admin activity --newest --limit 3", `alarm-delay`},
		{"policy/set", "key=cover.company&value=", "Enter a value", "", ""},
		{"policy/set", "key=cover.company&value=<b>&locked=on", "<b>", "admin policy list", `cover.company +<b> +locked`},
		{"policy/unset", "key=cover.company&value=<b>&locked=on", "no rules", "admin policy list", `is empty`},
		{"passwords/set", "length=-1", "not a whole number", "", ""},
		{"passwords/set", "length=12&days=90&history=3", `value="90"`, "admin passwords", `(?s)12 characters.*90 days.*last 3`},
		{"books/set", "name=Board&readers=admin&editors=clerk", "Board", "admin book books --json", `(?s)"readers": \[\s*"admin".*"clerk"`},
		{"books/set", "name=board", "in the list already", "", ""},
		{"books/set", "name=Board&editing=Board", "Everybody", "admin book books", `Board`},
		{"books/remove", "name=Board", "no shared address books", "admin activity --kind drop-book", `Board`},
		{"mail/set", "account=clerk&address=c@example.com&notify=sent&link=on", "c@example.com", "admin mail list", `c@example.com +sent +true +false`},
		{"mail/set", "account=Clerk&address=d@example.com", "in the list already", "", ""},
		{"mail/remove", "account=clerk", "No account has", "admin mail list", `No account has`},
		{"retention/preview", "days=30", "nothing has changed yet", "admin retention list", `No retention rules`},
		{"retention/set", "days=30", "30 days", "admin retention list", `the cluster +30 days`},
		{"retention/set", "remove=on", "kept forever", "admin retention list", `No retention rules`},
		{"retention/hold", "reason=court&fax=" + job.ID, "Fax to 030", "admin retention holds", job.ID + `.*court`},
		{"retention/release", "fax=" + job.ID, "Removed", "admin retention holds", `No fax`},
		{"tokens/create", "name=archive&scope=inbox&scope=view&days=9", "not be shown again", "token list", `archive +inbox,view`},
		{"tokens/revoke", "account=admin&name=archive", "no API tokens", "admin activity --kind drop-api-token", `archive`},
		{"join/token", "uses=3&hours=2", "faxmeshd join", "admin tokens", `3/3`},
		{"webhooks/add", "name=archive&address=http://" + o.ip + ":9/&event=received", "Signing secret", "admin webhook list", `archive`},
		{"webhooks/add", "name=crm&address=http://" + o.ip + ":9/crm&event=sent&callbacks=on", "Callback URLs only</p>", "admin webhook list --json", `"callbacks": true`},
		{"webhooks/header", "name=archive&header=X-Key:+k", "Authorization header changed", "admin webhook list", `header X-Key`},
		{"webhooks/rotate", "name=archive", "Signing secret", "admin activity --newest --limit 3", `rotate|secret`},
		{"nodes/drain", "node=north&lines=line9", "line9", "", ""},
		{"nodes/drain", "node=north&minutes=2", "Draining", "admin activity --newest --limit 3", `drain`},
		{"nodes/resume", "node=north", "back in service", "admin activity --newest --limit 3", `resume`},
		{"alarms/seen", "id=none", "none", "", ""},
		{"stations/forget", "number=0305550101", "Removed", "admin station 0305550101", `No station ID`},
		{"messages/send", "text=Lunch&to=clerk&all=on", "Either enter accounts", "", ""},
		{"messages/send", "text=Lunch&to=clerk", "Message sent", "admin activity --kind message", `clerk.*Lunch`},
		{"messages/logout", "account=clerk&reason=upgrade", "signed out", "admin sessions", `^.*\n(\S+ +admin .*\n)+$`},
	} {
		if page, _ := clerk.post("/admin/"+step.path, step.form); !strings.Contains(page, "administer") && !strings.Contains(page, "for administrators") {
			t.Errorf("a clerk is not refused %s", step.path)
		}
		page, ok := admin.post("/admin/"+step.path, step.form)
		if _, main, _ := strings.Cut(page, "<main"); ok != (step.command != "") || !strings.Contains(html.UnescapeString(main), step.shows) || strings.Contains(page, "<b>") {
			t.Errorf("%s with %s: accepted is %v, want %q in\n%.1500s", step.path, step.form, ok, step.shows, main)
		}
		if step.command == "" {
			continue
		}
		var got string
		for end := time.Now().Add(20 * time.Second); !regexp.MustCompile(step.prints).MatchString(got); { // some entries are recorded in the background
			if time.Now().After(end) {
				t.Errorf("after %s, %s prints\n%s", step.path, step.command, got)
				break
			}
			got = o.mustRun(t, "faxmesh", strings.Fields("--home admin "+step.command)...)
		}
	}

	o.mustRun(t, "faxmesh", "--home", "admin", "cancel", job.ID)
	for path, want := range map[string]string{
		"/admin/activity?fax=" + job.ID:                   `<a href="/fax/` + job.ID + `">Fax to 030`,
		"/admin/reports":                                  `Failed <strong>1</strong>`,
		"/admin/reports.csv":                              "clerk,0,0,1,1,1,",
		"/admin/reports?first=2026-02-01&last=2026-01-31": "Choose a period",
	} {
		if page, _ := admin.get(path); !strings.Contains(page, want) {
			t.Errorf("%s lacks %q:\n%s", path, want, page)
		}
	}
}
