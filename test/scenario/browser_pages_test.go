//go:build linux

package scenario

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// setDarkMode switches the tab between the dark and light colour schemes.
func (b *browser) setDarkMode(on bool) {
	b.t.Helper()
	scheme := "light"
	if on {
		scheme = "dark"
	}
	b.do("choose colours", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
		return err
	}))
}

// auditPath opens path and calls auditPage.
func (b *browser) auditPath(path string) {
	b.t.Helper()
	b.open(path)
	b.auditPage()
}

// auditPage checks the accessibility of the current page with all sections expanded, at
// desktop and phone sizes and in both colour schemes.
func (b *browser) auditPage() {
	b.t.Helper()
	path := b.script("location.pathname + location.search")
	for _, width := range []int64{1280, 390} {
		for _, dark := range []bool{false, true} {
			b.setDarkMode(dark)
			b.do("choose a width", chromedp.EmulateViewport(width, 800))
			if wide := b.script("document.querySelectorAll('main details:not(.drop)').forEach(d => d.open = true); String(document.documentElement.scrollWidth)"); wide != fmt.Sprint(width) {
				b.t.Errorf("%s is %s wide on a screen of %d", path, wide, width)
			}
			b.checkAccessibility(fmt.Sprintf("%s at %d, dark %v", path, width, dark))
		}
	}
	b.setDarkMode(false)
	b.do("choose a width", chromedp.EmulateViewport(1280, 800))
}

// press clicks selector and waits for next, an element unique to the following page.
func (b *browser) press(selector, next string) {
	b.t.Helper()
	b.do("press "+selector, chromedp.Click(chromedp.CSS(selector)), chromedp.WaitVisible(chromedp.CSS(next)))
	waitUntil(b.t, "the page's scripts have run", readyTimeout, func() bool { // a new page is visible before that
		return b.poll(`String(performance.getEntriesByType("navigation")[0].domContentLoadedEventEnd > 0)`) == "true"
	})
}

// TestBrowserPages has an administrator add an address and send to it, set notification
// preferences and create an account. Its user works in another browser until the account is
// locked.
func TestBrowserPages(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	l.initCluster(t, "north")

	admin := tab("http://"+l.ip+":7480", 1280, 800)
	admin.signIn("admin", adminPassword)
	for _, entry := range [][2]string{{"Wexmoor County Court", "01632 960402"}, {"Marrowby Laboratory", "0117 496 0311"}} {
		admin.open("/book/new-entry")
		admin.do("write an address", chromedp.SendKeys(chromedp.ID("name"), entry[0]), chromedp.SendKeys(chromedp.CSS("[name=number]"), entry[1]))
		admin.press(".entry .main", ".pane-head .main")
	}
	admin.auditPath("/book")
	admin.auditPath("/book/new-entry")
	admin.open("/book?search=r")
	admin.press(".row a[href*='search=r']:not([aria-current])", ".pane-head a[href*=Wexmoor]") // the first entry was already selected
	admin.press(".pane-head .main", "#form .pill")
	if got := admin.script("document.querySelector('[name=receiver]').value"); got != "01632 960402\nWexmoor County Court" {
		t.Errorf("the fax goes to %q", got)
	}

	admin.auditPath("/me")
	admin.do("choose not to hear of sent faxes", chromedp.Click(chromedp.CSS("[name='notify.sent']")))
	admin.press("#notices .button", "#notices [role=status]")
	if admin.script("String(document.querySelector(\"[name='notify.sent']\").checked)") != "false" {
		t.Error("the choice is forgotten")
	}

	admin.open("/admin/people")
	admin.press("main header .main", "#person")
	admin.do("make an account", chromedp.SendKeys(chromedp.ID("name"), "joel"), chromedp.SendKeys(chromedp.ID("password"), "battery staple"), chromedp.Click(chromedp.CSS("[name=must]")))
	admin.press(".entry .main", "[action$='/person/block']")
	joel := tab("http://"+l.ip+":7480", 390, 800)
	joel.signIn("joel", "battery staple")
	admin.auditPath("/admin/people")
	admin.auditPath("/admin/person?name=joel")
	admin.press("[action$='/person/block'] button", "main [role=status]")
	admin.checkRuleForms()
	record := l.file(t, "activity.jsonl", []byte(admin.script("fetch('/admin/activity.jsonl').then(r => r.text())")))
	if output := l.mustRun(t, "faxmesh", "admin", "activity", "verify", record); !strings.Contains(output, "entries 1 to") {
		t.Errorf("of the record that the browser has, it is said: %s", output)
	}
	joel.do("come in again",
		chromedp.WaitVisible(chromedp.ID("who")),
		chromedp.SendKeys(chromedp.ID("who"), "joel"),
		chromedp.SendKeys(chromedp.ID("pass"), "battery staple\r"),
		chromedp.WaitVisible(chromedp.CSS("[role=alert]")),
	)
}

// checkRuleForms creates rules as an administrator and checks their pages.
func (b *browser) checkRuleForms() {
	b.t.Helper()
	write := func(page, form string, fields map[string]string) {
		b.open(page)
		b.script("document.querySelectorAll('main details').forEach(d => d.open = true); ''")
		for name, text := range fields {
			b.do("write "+text, chromedp.SendKeys(chromedp.CSS(form+" [name="+name+"]"), text))
		}
		b.press(form+" .main", "main [role=status] strong")
	}
	write("/admin/dialling", "[action$='/rule']", map[string]string{"name": "denmark", "numbers": "+45"})
	write("/admin/dialling", "[action$='/block']", map[string]string{"number": "0900*", "why": "dear"})
	b.auditPath("/admin/dialling?change=denmark&number=%2B4533123456")
	write("/admin/routes", "[action$='/default']", map[string]string{"accounts": "admin"})
	write("/admin/routes", "[action$='/department']", map[string]string{"name": "wards", "members": "joel", "lines": "north/line1"})
	b.auditPath("/admin/routes?department=wards")
	write("/admin/routes", "[action$='/rule']", map[string]string{"name": "annex", "subaddresses": "12", "departments": "wards"})
	b.auditPath("/admin/routes?rule=annex&test=0301&subaddress=12")
	b.auditPath("/junk")
	b.auditPath("/awaiting")
	write("/admin/covers", "[action$='/save']", map[string]string{"name": "house"})
	b.auditPath("/admin/covers?name=house")
	write("/admin/groups", "[action$='/group']", map[string]string{"name": "night"})
	b.auditPath("/admin/groups?group=night")
	b.auditPath("/admin/applications")
	b.open("/admin/webhooks")
	b.script("document.querySelectorAll('main details').forEach(d => d.open = true); ''")
	b.do("write a webhook", chromedp.SendKeys(chromedp.ID("name"), "archive"), chromedp.SendKeys(chromedp.ID("address"), "https://127.0.0.1:9/faxes"))
	b.press("[action$='/add'] .main", "pre code")
	b.auditPath("/admin/webhooks?of=archive")
	b.open("/admin/destinations")
	b.script(`const form = document.querySelector("[action$='/add']").elements;
		[form.name.value, form.kind.value, form.address.value, form.everybody.checked] = ["records", "hl7", "127.0.0.1:9", true]; ""`)
	b.press("[action$='/add'] .main", "[action$='/field']")
	write("/admin/destination/records", "[action$='/field']", map[string]string{"field": "Patient number", "hl7": "PID-3"})
	b.auditPath("/admin/destination/records")
	b.auditPath("/admin/destinations")
	b.open("/admin/join")
	b.script(`document.querySelector("[name=kind][value=main]").click(); ""`)
	b.press(".main", "pre code")
	b.auditPath("/admin/join")
}
