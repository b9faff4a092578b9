//go:build linux

package scenario

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/test/ground"
)

// lockedOffice is a node without lines, with a clerk who is logged in at the command line.
type lockedOffice struct {
	*lab
	node     *node
	password string // file name
}

func newLockedOffice(t *testing.T) lockedOffice {
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	o := lockedOffice{l, l.initCluster(t, "north"), l.file(t, "clerk.pw", []byte(clerkPassword))}
	if err := o.node.login(t, "admin", adminPassword).AddAccount(t.Context(), "clerk", clerkPassword, fax.Individual); err != nil {
		t.Fatal(err)
	}
	l.mustRun(t, "faxmesh", "--home", "admin", "login", "admin@"+o.node.clientAddr, "--password-file", l.file(t, "admin.pw", []byte(adminPassword)))
	l.mustRun(t, "faxmesh", o.login()...)
	return o
}

func (o lockedOffice) login(flags ...string) []string {
	return append([]string{"login", "clerk@" + o.node.clientAddr, "--password-file", o.password}, flags...)
}

func (o lockedOffice) policy(t *testing.T, args ...string) string {
	t.Helper()
	return o.mustRun(t, "faxmesh", append([]string{"--home", "admin", "admin", "policy"}, args...)...)
}

// refused runs a client command that must fail because of the lock on key.
func (o lockedOffice) refused(t *testing.T, key string, args ...string) {
	t.Helper()
	o.mustFail(t, nil, 1, []string{"has locked", key}, "faxmesh", args...)
}

// TestLockedClientSettings locks every client setting, and tries to change it by command, file,
// environment and flag.
func TestLockedClientSettings(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	host, port, _ := strings.Cut(o.node.clientAddr, ":")
	values := map[string]struct{ locked, other string }{
		"USETCPDYNAMICPORT": {"1", "0"}, "LIMITDYNAMICPORT": {"1", "0"}, "LOWTCPDYNAMICPORT": {"4000", "3000"}, "HIGHTCPDYNAMICPORT": {"4005", "9005"},
		"USEWINDOWSLOGINNAME": {"0", "1"}, "SAVEWINDOWSPW": {"0", "1"}, "SERVERTCPADDRESS": {host, "other.invalid"}, "SERVERTCPPORT": {port, "7000"},
		"CLIENTTCPSERVERPORT": {"4001", "9000"}, "ADVERTISECLIENTTCPPORT": {"0", "9001"},
	}
	lock, file := []string{"lock"}, &settings.File{}
	var environment []string
	for _, k := range settings.ClientSchema.Keys {
		lock = append(lock, k.Name+"="+values[k.Name].locked) // fails for a key that the table lacks
		environment = append(environment, "NCFX_"+k.Section+"_"+k.Name+"="+values[k.Name].other)
		if err := file.Set(k.Section, k.Name, values[k.Name].other); err != nil {
			t.Fatal(err)
		}
	}
	o.policy(t, lock...)
	o.mustRun(t, "faxmesh", "logout") // any connection delivers the locks
	for name, v := range values {
		o.refused(t, name, "settings", "set", name+"="+v.other)
	}
	o.refused(t, "USETCPDYNAMICPORT", o.login("--notify-port", "9000")...)
	o.refused(t, "ADVERTISECLIENTTCPPORT", "watch", "--advertise-port", "9001")

	o.file(t, "home/"+settings.ClientFile, file.Bytes())
	output, _ := o.runCommand(t, environment, "faxmesh", "settings")
	for name, v := range values {
		if !regexp.MustCompile(` `+name+` +`+v.locked+` +locked for the cluster`).MatchString(output) || !strings.Contains(output, "_"+name+": ignored") {
			t.Errorf("%s is not shown as locked to %s:\n%s", name, v.locked, output)
		}
	}

	// Deleting the cached locks does not help, because each login delivers them again.
	o.file(t, "home/"+settings.ClientFile, []byte("[SYSTEM]\nSAVEWINDOWSPW=1\n"))
	dropCache := func() {
		if err := os.Remove(o.path("home/locks.json")); err != nil {
			t.Fatal(err)
		}
	}
	dropCache()
	o.refused(t, "USETCPDYNAMICPORT", o.login("--notify-port", "9000")...)
	dropCache()
	if output := o.mustRun(t, "faxmesh", o.login()...); strings.Contains(output, "password is saved") {
		t.Error(output)
	}
	dropCache()
	if output, _ := o.runCommand(t, []string{"NCFX_SYSTEM_LOWTCPDYNAMICPORT=9000"}, "faxmesh", "watch", "--timeout", "1s"); strings.Contains(output, "notifications to TCP port") {
		t.Errorf("a port outside the range is used:\n%s", output)
	}
	o.policy(t, "lock", "USEWINDOWSLOGINNAME=1")
	o.refused(t, "USEWINDOWSLOGINNAME", o.login()...)
}

// TestLockedProfileSettings locks every profile setting, and tries to change it by command, flag,
// API and browser.
func TestLockedProfileSettings(t *testing.T) {
	ground.Long(t, "TestServed/locks.txt of cmd/faxmesh")
	t.Parallel()
	o := newLockedOffice(t)
	type pair struct{ locked, other string }
	values := map[string]pair{
		"send.resolution": {"standard", "superfine"}, "send.image": {"text", "plain"}, "send.priority": {"low", "normal"}, "send.at": {"+5h", "+1m"},
		"send.wait": {"off", "on"}, "send.receipt": {"off", fax.ReceiptText}, "view.columns": {"fax,state", "fax"},
		"notify.received": {"off", "on"}, "notify.sent": {"off", "on"}, "notify.failed": {"off", "on"}, "notify.page": {"off", "on"}, "notify.each": {"off", "on"},
		"notify.first-page": {"off", "on"},
	}
	lock := []string{"lock"}
	for _, k := range fax.ProfileKeys() {
		usual := pair{"2", "3"}
		if len(k.Words) > 0 {
			usual = pair{k.Words[0], k.Words[1]}
		}
		values[k.Name] = cmp.Or(values[k.Name], usual)
		lock = append(lock, k.Name+"="+values[k.Name].locked)
	}
	o.mustRun(t, "faxmesh", "profile", "set", "send.resolution=fine") // from before the lock
	o.policy(t, lock...)

	clerk, base := o.node.login(t, "clerk", clerkPassword), "http://"+o.ip+":7480"
	token := "Bearer " + must(clerk.NewAPIToken(t.Context(), "records", fax.ScopeSend|fax.ScopeBooks, 0))(t)
	browser := &http.Client{Jar: must(cookiejar.New(nil))(t), Transport: &http.Transport{}, Timeout: commandTimeout}
	api := func(method, path, body string) (string, bool) {
		return roundTrip(t, &http.Client{Transport: browser.Transport}, method, base+"/api/v1"+path, strings.NewReader(body), "Authorization", token)
	}
	post := func(path string, form url.Values) (string, bool) {
		return roundTrip(t, browser, "POST", base+path, strings.NewReader(form.Encode()), "Origin", base, "Content-Type", "application/x-www-form-urlencoded")
	}
	refused := func(what, key, answer string, accepted bool) {
		t.Helper()
		if accepted || !strings.Contains(answer, "has locked the setting "+key) {
			t.Errorf("%s overrides %s: %.300s", what, key, answer)
		}
	}
	post("/sign-in", url.Values{"name": {"clerk"}, "password": {clerkPassword}})
	for key, v := range values {
		o.refused(t, key, "profile", "set", key+"="+v.other)
		answer, ok := api("PUT", "/profile/"+key, fmt.Sprintf(`{"value":%q}`, v.other))
		refused("the API", key, answer, ok)
		if path := map[string]string{"cover": "/me/cover", "notify": "/me/notices"}[strings.Split(key, ".")[0]]; path != "" && key != "notify.page" { // only faxmesh watch uses that
			answer, ok := post(path, url.Values{key: {v.other}})
			refused("the browser", key, answer, ok)
		}
	}
	o.refused(t, "send.cover", "profile", "unset", "send.cover")
	if answer, ok := api("PATCH", "/policy", `{"rules":[{"key":"send.cover","value":""}]}`); ok {
		t.Errorf("a clerk changes the policy: %s", answer)
	}
	for path, want := range map[string]int{"/me": 14, "/new": 3} {
		if page, _ := roundTrip(t, browser, "GET", base+path, nil); strings.Count(page, "locked by your administrator")+strings.Count(page, "has limited this choice") != want {
			t.Errorf("%s does not show %d locks:\n%s", path, want, page)
		}
	}

	letter := o.file(t, "letter.txt", []byte("Dear colleague"))
	for key, v := range values {
		if name, ok := strings.CutPrefix(key, "send."); ok {
			flag := cmp.Or(map[string]string{"cover": "--no-cover", "wait": "--wait", "receipt": "--receipt=receipt.txt"}[name], "--"+name+"="+v.other)
			o.refused(t, strings.Replace(key, "receipt", "", 1), "send", "0301", letter, flag) // --receipt also implies --wait
		}
	}
	send := func(options string) (string, bool) {
		answer, _ := api("POST", "/uploads", "Dear colleague")
		var upload struct{ ID string }
		if err := json.Unmarshal([]byte(answer), &upload); err != nil {
			t.Fatal(err, answer)
		}
		return api("POST", "/faxes", fmt.Sprintf(`{"to":["0301"],"uploads":[%q],%s}`, upload.ID, options))
	}
	for options, key := range map[string]string{
		`"layout":{"resolution":"fine"}`: "send.resolution", `"layout":{"image":"picture"}`: "send.image", `"layout":{"page_size":"a3"}`: "send.page-size",
		`"layout":{"fit":"crop"}`: "send.fit", `"layout":{"margin":0}`: "send.margin", `"layout":{"rotate":"90"}`: "send.rotate",
		`"priority":"normal"`: "send.priority", `"tries":9`: "send.retries", `"no_cover":true`: "send.cover", `"not_before":0`: "send.at",
		`"cover":{"from_name":"x"}`: "cover.from", `"cover":{"from_company":"x"}`: "cover.company", `"cover":{"from_department":"x"}`: "cover.department",
		`"cover":{"from_phone":"9"}`: "cover.phone", `"cover":{"from_fax":"9"}`: "cover.fax",
	} {
		answer, ok := send(options)
		refused("the API's "+options, key, answer, ok)
	}
	compose := func(fields string) (string, bool) {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range must(url.ParseQuery("to=0301&" + fields))(t) {
			must(io.WriteString(must(form.CreateFormField(name))(t), value[0]))(t)
		}
		must(io.WriteString(must(form.CreateFormFile("file", "letter.txt"))(t), "Dear colleague"))(t)
		form.Close()
		return roundTrip(t, browser, "POST", base+"/new", &body, "Origin", base, "Content-Type", form.FormDataContentType(), "Sec-Fetch-Dest", "empty")
	}
	for fields, key := range map[string]string{
		"": "send.cover", "cover=on&sharp=on": "send.resolution", "cover=on&plain=on": "send.image", "cover=on&urgent=on": "send.priority", "cover=on&when=now": "send.at",
	} {
		answer, ok := compose(fields)
		refused("the form with "+fields, key, answer, ok)
	}

	// Faxes without options get the locked values, also from a client that asks for no defaults.
	if answer, ok := compose("cover=on&when=profile"); !ok {
		t.Fatal(answer)
	}
	o.mustRun(t, "faxmesh", "send", "0301", letter, "--resolution=standard")
	job := must(clerk.Submit(t.Context(), fax.Order{Number: "0301"}, strings.NewReader("Dear colleague"), 14, nil))(t)
	o.refused(t, "send.priority", "change", job.ID, "--priority=normal")
	o.refused(t, "send.at", "change", job.ID, "--at=+1m")
	jobs := must(clerk.Jobs(t.Context(), fax.JobFilter{}))(t)
	for _, j := range jobs {
		if got := summary(j); got != "0301 pages=2 in=5h standard low tries=3" || len(jobs) != 3 {
			t.Errorf("one of %d jobs: %s", len(jobs), got)
		}
	}
	o.policy(t, "unset", "send.resolution")
	if got := o.mustRun(t, "faxmesh", "profile", "get", "send.resolution"); got != "fine\n" {
		t.Errorf("the clerk's own value after the lock is removed: %q", got)
	}
}

// TestPolicyAtNewNode checks that status reports nodes whose files differ, and that the policy
// applies at every node, with exceptions for a site.
func TestPolicyAtNewNode(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	o.policy(t, "lock", "cover.company=Hospital")
	o.env = []string{"NCFX_WEB_PORT=0", "NCFX_NODE_SITE=Rome", "NCFX_SESSION_IDLELIMIT=30"}
	south := o.join(t, o.node, "south", 1)
	status := func() string { return o.mustRun(t, "faxmeshd", "status", "--data", o.node.name) }
	waitUntil(t, "status to report the difference", time.Minute, func() bool {
		return strings.Contains(status(), "SESSION.IDLELIMIT in NCFXSERVER.DAT differs between nodes (0 at north; 30 at south)")
	})
	o.policy(t, "set", "--site", "rome", "IDLELIMIT=30", "cover.company=Ospedale", "cover.phone=0655")
	o.policy(t, "lock", "--site", "rome", "cover.department=Pronto soccorso")
	o.mustFail(t, nil, 1, []string{"no node is at the site"}, "faxmesh", "--home", "admin", "admin", "policy", "lock", "--site", "Roma", "send.cover=on")
	if got := status(); strings.Contains(got, "IDLELIMIT") {
		t.Error(got)
	}
	if got := o.policy(t, "list"); !regexp.MustCompile(`cover.phone +0655 +default +Rome +admin`).MatchString(got) {
		t.Error(got)
	}
	for n, want := range map[*node]string{o.node: "Hospital//", south: "Hospital/0655/Pronto soccorso"} {
		p := must(n.login(t, "clerk", clerkPassword).Profile(t.Context()))(t)
		if got := p.Get("cover.company") + "/" + p.Get("cover.phone") + "/" + p.Get("cover.department"); got != want {
			t.Errorf("at %s: %s, want %s", n.name, got, want)
		}
	}
}

// TestFileRulesAtNewNode checks that a new node copies the rules in the admitting node's files,
// and that reload and config show tell when the policy overrides a file.
func TestFileRulesAtNewNode(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	setInUse := func(value string) string {
		path := o.path("north/" + settings.ServerFolder + "/" + settings.ServerFile)
		file := must(settings.ReadFile(path))(t)
		if err := errors.Join(file.Set("NETWORK", "ACCOUNTINUSE", value), file.WriteFile(path, 0o600)); err != nil {
			t.Fatal(err)
		}
		return o.mustRun(t, "faxmeshd", "reload", "--data", "north")
	}
	expect := func(got, pattern string) {
		t.Helper()
		if !regexp.MustCompile(pattern).MatchString(got) {
			t.Errorf("no match for %s in:\n%s", pattern, got)
		}
	}
	expect(setInUse("TAKEOVER"), `applied: \[NETWORK\] ACCOUNTINUSE`)
	o.file(t, "north/"+settings.ShippedFile, []byte("[SYSTEM]\nSAVEWINDOWSPW=0\nLOWTCPDYNAMICPORT=4000\n[NETWORK]\nSERVERTCPADDRESS=north.example\n[POLICY]\nLOCKED=SAVEWINDOWSPW\n"))
	o.env = []string{"NCFX_WEB_PORT=0"}
	south := o.join(t, o.node, "south", 1)
	expect(o.mustRun(t, "faxmeshd", "config", "show", "--data", "south"), `ACCOUNTINUSE +TAKEOVER `)
	o.mustRun(t, "faxmesh", "--home", "second", "login", "clerk@"+south.clientAddr, "--password-file", o.password)
	client := o.mustRun(t, "faxmesh", "--home", "second", "settings")
	expect(client, `SAVEWINDOWSPW +0 +locked in CLIENTSETTINGS.TXT of node south`)
	expect(client, `LOWTCPDYNAMICPORT +4000 .*from server south`)
	expect(client, `SERVERTCPADDRESS +- +default`)

	o.mustFail(t, nil, 1, []string{"given twice"}, "faxmesh", "--home", "admin", "admin", "policy", "set", "ACCOUNTINUSE=ALLOW", "accountinuse=REFUSE")
	o.policy(t, "set", "ACCOUNTINUSE=ALLOW")
	expect(setInUse("REFUSE"), `^no effect, because the policy sets it: \[NETWORK\] ACCOUNTINUSE\n$`)
	expect(o.mustRun(t, "faxmeshd", "config", "show", "--data", "north"), `ACCOUNTINUSE +ALLOW +policy for the cluster`)
}
