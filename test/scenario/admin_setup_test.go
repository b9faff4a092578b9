//go:build linux

package scenario

import (
	"html"
	"maps"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// expect posts a form, or gets the page if form is "". The page must match each pattern, except those
// that begin with "!", which it must not.
func (u webUser) expect(path, form string, patterns ...string) (page string) {
	u.t.Helper()
	if form == "" {
		page, _ = u.get(path)
	} else {
		page, _ = u.post(path, form)
	}
	_, page, _ = strings.Cut(html.UnescapeString(page), "<main")
	for _, p := range patterns {
		if pattern, not := strings.CutPrefix(p, "!"); regexp.MustCompile(pattern).MatchString(page) == not {
			u.t.Fatalf("%s with %.300s: want %s in\n%.7000s", path, form, p, page)
		}
	}
	return page
}

func hiddenField(page, name string) string {
	return regexp.MustCompile(`name="` + name + `" value="([^"]*)"`).FindStringSubmatch(page)[1]
}

// edited returns what a browser would post after opening the form at path and making changes.
func (u webUser) edited(path, changes string) string {
	loaded := hiddenField(u.expect(path, "", `name="loaded"`), "loaded")
	values := must(url.ParseQuery(loaded))(u.t)
	values.Set("loaded", loaded)
	maps.Copy(values, must(url.ParseQuery(changes))(u.t))
	return values.Encode()
}

func (u webUser) edit(path, changes string, patterns ...string) string {
	u.t.Helper()
	return u.expect(path, u.edited(path, changes), patterns...)
}

func faultAt(field string) string { return `name="` + field + `"[^>]*aria-invalid` }

func TestSettingForms(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin, clerk := o.signIn(t, "admin", adminPassword), o.signIn(t, "clerk", clerkPassword)
	const location, mail, backup, line = "/admin/setup/location", "/admin/setup/mail", "/admin/setup/backup", "/admin/setup/line"
	admin.expect("/", "", `step-people" class="done"`, `step-mail">`)
	clerk.expect("/", "", `!checklist`)
	clerk.expect(mail, "MAIL.USER=x", "for administrators")
	for _, topic := range strings.Fields("location line header reading mail directory single-sign-on backup web") {
		admin.edit("/admin/setup/"+topic, "do=save", "Nothing has changed")
	}

	admin.edit(line, "do=test", faultAt("LINE1.SERVER"), "The test needs this value", "!has no SIP trunk")
	admin.expect(line, "do=remove") // forgets the failed test
	admin.edit(backup, "do=test", faultAt("BACKUP.PASSPHRASE"), `(?s)The test needs this value.*id="repeat"`)
	admin.edit(mail, "MAIL.FROM=nobody", faultAt("MAIL.FROM"), "Sender address must be")

	// An invalid value changes nothing. A secret is never shown, and does not follow to another server.
	server := "MAIL.SERVER=" + o.ip + ":2500&MAIL.FROM=fax@example.org&MAIL.USER=fax&MAIL.PASSWORD=sesame"
	admin.edit(mail, server+"&MAIL.MAXSIZE=many", faultAt("MAIL.MAXSIZE"), `class="fold" open`, `value="many"`, "Enter it again", "!sesame")
	admin.expect(mail, "", "!fax@example.org")
	admin.edit(mail, server, "Saved", "Set for the whole cluster · admin", "Leave empty to keep", "!sesame")
	admin.edit(mail, "MAIL.PASSWORD=&MAIL.SERVER="+o.ip+":2501", faultAt("MAIL.PASSWORD"))
	admin.edit(mail+"?scope=site:annex", "clear=MAIL.PASSWORD&MAIL.USER=&MAIL.SERVER="+o.ip+":2501", "Saved", "!Leave empty to keep")
	admin.expect("/admin/changes", "", "MAIL.PASSWORD: not set → •", "!sesame", "!MAXSIZE")

	// A form keeps what a colleague has changed since it was opened, and a change can be taken back.
	other, same := admin.edited(mail, "MAIL.PERHOUR=77"), admin.edited(mail, "MAIL.MAXSIZE=11")
	change := hiddenField(admin.edit(mail, "MAIL.MAXSIZE=13", "Undo"), "change")
	admin.expect(mail, other, `<input value="13"`, `<input value="77"`, "Leave empty to keep")
	admin.expect(mail, same, "in the meantime")
	admin.expect(mail, "do=undo&change="+change, `!<input value="13"`, `<input value="77"`)

	// Every value names its source.
	admin.edit(location, "TELEPHONE.COUNTRY=DE&TELEPHONE.AREA=30", `"DE" selected>Germany`)
	admin.edit(location+"?scope=node:north", "TELEPHONE.AREA=89", "Set for this server", "Set for the whole cluster")
	admin.expect(location+"?scope=", "", "Server north has its own value: 89")
	admin.edit(location+"?scope=node:north", "reset=TELEPHONE.AREA", `<input value="30"`, "!Set for this server")
	admin.expect("/admin/setup/web?scope=node:north", "", `name="WEB.PORT"[^>]* disabled`, "Set on the machine: .*NCFX_WEB_PORT")
	admin.edit(backup+"?scope=node:north", "BACKUP.FOLDER=elsewhere", faultAt("BACKUP.FOLDER"))

	admin.edit(backup, "BACKUP.PASSPHRASE=a long passphrase&repeat=a long passphrose", faultAt("BACKUP.PASSPHRASE"))
	admin.edit(backup, "BACKUP.PASSPHRASE=a long passphrase&repeat=a long passphrase&do=test", "The test passed")
	client := o.node.login(t, "admin", adminPassword)
	oneDisk := awaitAlarm(t, client, fax.AlarmBackup, fax.SoleCopySubject, true)
	admin.expect("/admin/setup", "", `step-backup">`)
	must(0, client.AcknowledgeAlarm(t.Context(), oneDisk.ID))(t)
	admin.edit(location, "do=test&subject=5550100", "The test passed", `\+49 ?30 ?5550100`)
	admin.edit(mail, "do=test", faultAt("subject"))
	admin.edit(mail, "do=test&subject=a@example.org", "The test failed", "refused", "Check this setting", `!(?s)Check this setting.*Check this setting`)
	admin.edit(mail, "do=test&MAIL.FROM=new@example.org", "The test failed", "Nothing was saved", `<input value="new@example.org"`, "Save anyway")
	admin.expect(mail, "", "!new@example.org")
	admin.edit(mail, "do=insist&MAIL.FROM=new@example.org", "Saved", "new@example.org")
	admin.expect("/admin/setup", "", "3 of 7 steps", `step-mail">`, "The test failed")
	admin.edit(backup+"?scope=site:annex", "do=test", "The test failed")
	admin.expect("/admin/setup", "", `step-backup">`)
	admin.edit(backup, "do=test", "The test passed", `(?s)Recent backups.*Server north.*\.backup.*Verified: .*Documents: 0`)
	admin.expect("/admin/setup", "", `step-backup" class="done"`)

	// The site has no server, so these trunks open no port.
	const annex = line + "?scope=site:annex&line="
	admin.edit(annex+"new", "LINE1.NUMBER=0305550100&LINE1.SERVER="+o.ip, "Saved", "LINE1 · ")
	admin.expect(annex+"new", "", `name="LINE2.SERVER"`)
	const lineFailed = `step-line">\n.*\n.*The test failed`
	admin.edit(annex+"LINE1", "do=test", "The test failed")
	admin.expect("/admin/setup", "", lineFailed)
	change = hiddenField(admin.expect(annex+"LINE1", "do=remove", "Undo", "!LINE1 · "), "change")
	admin.expect("/admin/setup", "", "!"+lineFailed)
	admin.expect("/admin/changes/undo", "change="+change, "was undone")
	admin.expect(line, "", `<input value="0305550100"`)

	admin.expect("/admin/setup/fax", "number=nobody", faultAt("number"))
	admin.expect("/admin/setup/fax?guided", "number=0405550199", "no trunk or modem yet", "may cost money", "Next: People")
	o.mustRun(t, "faxmesh", "--home", "admin", "send", "0405550199", o.file(t, "letter.txt", []byte("Dear colleagues")))
	admin.expect("/", "", "!checklist")
	admin.expect("/admin", "", `Queue</span><strong>1<`, "Continue the setup")
	admin.expect("/admin/join/token", "site=St Mary's", `write "St Marys"`, "!--token")
	admin.expect("/admin/join/token", "kind=main&site=East $wing", `sudo faxmeshd join --site 'East \$wing' --token \S+ `+o.node.clusterAddr)
}

func TestPersonForm(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin := o.signIn(t, "admin", adminPassword)
	prints := func(command, want string) {
		t.Helper()
		if got := o.mustRun(t, "faxmesh", strings.Fields("--home admin admin "+command)...); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%s prints\n%s\nwant %s", command, got, want)
		}
	}
	edit := func(name, changes string, patterns ...string) {
		t.Helper()
		admin.expect("/admin/person", admin.edited("/admin/person?name="+name, changes), patterns...)
	}
	admin.expect("/admin/routes/department", "name=wards&numbers=0305550110&supervisors=clerk", "saved")
	admin.expect("/admin/routes/department", "name=lab", "saved")
	admin.expect("/admin/routes/rule", "name=desk&called=0305550120&departments=lab", "saved")

	const person = "&name=desk&full-name=Front Desk&password=battery staple&mail=desk@example.org&number=030 5550101&department=wards&right=1"
	for _, mistake := range []string{"name=Clerk", "name=a/b", "password=short", "mail=desk", "number=none", "number=0305550110", "number=0305550120"} {
		field, _, _ := strings.Cut(mistake, "=")
		admin.expect("/admin/people", mistake+person, "Add a person", faultAt(field), `value="Front Desk"`, `value="wards" checked`, "!battery")
	}
	admin.expect("/admin/people", person, `<h1>Front Desk \(desk\)`)
	prints("account export", "desk,Front Desk,send,,wards,desk@example.org")
	admin.expect("/admin/numbers", "", `(?s)5550101.*Front Desk \(desk\)`)
	prints("rule test 0305550101 --json", `"accounts": \[\s*"desk"`)
	prints("rule test 0305550120 --json", `"departments": \[\s*"lab"`)

	edit("clerk", "full-name=Ward Clerk&mail=desk@example.org", faultAt("mail"), "above this one are saved", "<h1>Ward Clerk")
	edit("clerk", "department=wards&department=lab", "Saved")
	prints("department list --json", `"supervisors": \[\s*"clerk"`)
	edit("desk", "full-name=&mail=&number=&department=lab&right=2&group=individual", "Saved")
	prints("account export", "desk,,see-received,individual,lab,,")
	admin.expect("/admin/numbers", "", `wards \(department\)`, "!5550101")
}
