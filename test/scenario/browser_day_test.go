//go:build linux

package scenario

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

func (b *browser) write(selector, text string) {
	b.t.Helper()
	b.do("write "+text, chromedp.SendKeys(chromedp.CSS(selector), text))
}

// writeComment unfolds the comment field and types into it.
func (b *browser) writeComment(text string) {
	b.t.Helper()
	b.press(".page-tools .to-comment", "#comment:focus")
	b.write("#comment", text)
}

// compose fills in a new fax and waits for its preview.
func (b *browser) compose(to, file string) {
	b.t.Helper()
	b.open("/new")
	b.write("#to", to+"\r")
	b.do("choose a file", chromedp.SetUploadFiles(chromedp.ID("file"), []string{file}), chromedp.WaitVisible(chromedp.CSS("#preview img")))
}

// TestBrowserDay has a visitor send a fax and download its receipt. A clerk then takes the
// fax, comments on it, searches for it, forwards it to a new number and deletes it.
func TestBrowserDay(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480", "NCFX_NETWORK_ALLOWAUTOACCOUNTCREATION=1"}
	l.exchange(t, lineSpeed)
	north := l.initCluster(t, "north", ownNumber, "0202")
	if err := north.login(t, "admin", adminPassword).SetClusterSetting(t.Context(), "new-numbers", "twice"); err != nil {
		t.Fatal(err)
	}
	letter := l.file(t, "referral.txt", []byte("Dear colleagues,\n"))

	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.open("/")
	b.awaitText("Sign in as a visitor")
	b.auditPage()
	b.signIn("guest", "battery staple")
	b.compose(ownNumber, letter)
	b.awaitText("1 page, about 1 minute")
	b.press("[value=before]", "#day")
	b.press("#go", "#rows")
	b.open("/sent?search=referral")
	b.awaitText("Must arrive before")
	if got := b.script("fetch(document.querySelector('[href$=\"receipt.pdf\"]').href).then(r => r.text())"); !strings.HasPrefix(got, "%PDF") {
		t.Errorf("the receipt is %.80q", got)
	}
	b.auditPage()
	b.compose("0555 0102", letter)
	b.press("#go", "#confirm-0")
	b.auditPage()
	b.write("#confirm-0", "0555 0120")
	b.do("send", chromedp.Click(chromedp.ID("go")))
	b.awaitText("The two numbers differ")
	b.write("#confirm-0", "05550102")
	b.press("#go", "#rows")
	b.open("/me")
	b.awaitText("Signing out deletes your account")
	b.awaitText("on the desktop")
	b.press("[action='/sign-out'] button", "#who")

	b.signIn("admin", adminPassword)
	b.auditPath("/admin")
	b.auditPath("/admin/activity")
	b.auditPath("/admin/disclosures?who=admin")
	b.auditPath("/all/received?unassigned=1")
	b.press("#take", ".nothing")
	b.open("/received")
	b.writeComment("For Dr Müller")
	b.press("#comment-form button", ".comments li")
	b.writeComment("Done")
	b.press("#comment-form button", ".comments li + li")
	b.write("#search", "muller court")
	b.awaitText("No matching faxes")
	b.auditPage()
	b.write("#search", strings.Repeat("\b", len("court")))
	b.awaitText("For Dr Müller")
	b.press("[aria-label='Open large']", ".large")
	b.auditPage()
	b.press("[commandfor=forward]", "#forward-to")
	b.auditPage()
	b.write("#forward-to", "0555 0199")
	b.confirmForward()
	b.do("see the question", chromedp.WaitVisible(chromedp.ID("confirm-0")))
	b.auditPage()
	b.write("#confirm-0", "0555 0199")
	b.press("main .main", ".large")

	b.open("/book/new-entry")
	b.write("#name", "County Court")
	b.write("[name=number]", "0555-0199")
	b.press(".entry .main", ".pane-head .main")
	b.open("/failed?search=laboratory")
	b.awaitText("No matching faxes")
	b.open("/failed?search=county")
	b.awaitText("0555 0199")
	b.auditPage()

	b.open("/received")
	b.press("#pane .drop summary", "#pane [value=trash]")
	b.press("#pane [value=trash]", ".nothing")
	b.open("/trash")
	b.press("#pane .drop summary", "[commandfor=erase]")
	b.press("[commandfor=erase]", "#erase .delete")
	b.checkAccessibility("the question before a fax is deleted")
	b.press("#erase .delete", ".nothing")
}
