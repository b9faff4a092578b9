//go:build linux

package scenario

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// look is one way to display a screen.
type look struct {
	width  int
	scheme string
}

// TestScreens follows the links of the web client and checks the layout and accessibility of
// every screen and dialog. By default it uses German, whose words are the longest, in two
// looks. If FAXMESH_SCREENS names a directory, it uses three languages in six looks and writes
// the pictures and one contact sheet for each screen there; it then also has more data to show,
// and needs ImageMagick and the identity provider of TestOpenIDConnect.
// FAXMESH_SCREENS_ONLY is a regular expression that selects screens by name, and
// FAXMESH_SCREENS_LANGUAGES a list of languages, such as "fr es".
func TestScreens(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	languages, looks := []string{"de"}, []look{{1100, "dark"}, {390, "light"}}
	sheets := os.Getenv("FAXMESH_SCREENS")
	if sheets != "" {
		languages, looks = strings.Fields(cmp.Or(os.Getenv("FAXMESH_SCREENS_LANGUAGES"), "en ja de")), []look{{1440, "light"}, {1440, "dark"}, {1100, "light"}, {1100, "dark"}, {390, "light"}, {390, "dark"}}
	}
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	if sheets != "" {
		l.startProvider(t, "http://"+l.ip+":7480/sign-on/callback")
		l.env = append(l.env, "NCFX_WEB_SENDDELAY=300") // Undo must last for all looks
	}
	north := l.initCluster(t, "north", "100", "101")
	l.exchange(t, lineSpeed)

	b, only := tab("http://"+l.ip+":7480", 1100, 800), regexp.MustCompile(os.Getenv("FAXMESH_SCREENS_ONLY"))
	b.signIn("admin", adminPassword)
	b.fillDrawers(north)
	if sheets != "" {
		b.addExamples(north)
	}
	names := map[string]bool{}
	check := func(name, language string) {
		if names[name] = only.MatchString(name); !names[name] {
			return
		}
		for i, k := range looks {
			where := fmt.Sprintf("%s-%s-%d-%s", name, language, k.width, k.scheme)
			b.show(k)
			if faults := b.script(layoutFaults); faults != "" {
				t.Errorf("%s:\n%s", where, faults)
			}
			if sheets != "" {
				b.photograph(filepath.Join(sheets, name), where)
			}
			if i == 0 && language != "ja" || i == len(looks)-1 && language == "ja" { // axe-core is slow
				b.checkAccessibility(where)
			}
		}
	}
	// The user's clock shows about noon, so that "today" cannot become "yesterday" during the test.
	zone := fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12)
	for _, language := range languages {
		b.script(`fetch("/me/language", {method: "POST", body: new URLSearchParams({"web.language": "` + language + `", "web.zone": "` + zone + `"})}).then(() => "")`)
		b.open("/me")
		if got := b.script("document.documentElement.lang"); got != language {
			t.Fatalf("the page's language is %q, want %q", got, language)
		}
		b.visitScreens(func(name string) { check(name, language) })
		if sheets != "" {
			b.visitFormResults(func(name string) { check(name, language) })
			b.visitMenus(func(name string) { check(name, language) })
			b.visitSending(func(name string) { check(name, language) })
		}
	}
	if len(names) < 20 {
		t.Errorf("the links lead to only %d screens", len(names))
	}
	for _, language := range languages {
		b.signOutWithLanguage(language)
		b.open("/sign-in")
		b.do("show the sign-in form", chromedp.WaitVisible(chromedp.CSS("[lang="+language+"] #who")))
		check("sign-in", language)
		if sheets != "" {
			b.visitSignInSteps(north, language, func(name string) { check(name, language) })
		}
	}
	if sheets == "" {
		return
	}
	for name, taken := range names {
		if !taken {
			continue
		}
		montage := exec.Command("montage", filepath.Join(sheets, name, "*.png"), "-tile", "6x", "-geometry", "x400+4+4", "-background", "gray", filepath.Join(sheets, name+".png"))
		if out, err := montage.CombinedOutput(); err != nil {
			t.Fatalf("montage: %v\n%s", err, out)
		}
	}
}

// fillDrawers gives the administrator a sent, a received, a failed and a pending fax.
func (b *browser) fillDrawers(n *node) {
	t, c := b.t, n.login(b.t, "admin", adminPassword)
	b.open("/admin")
	waitUntil(t, "both lines are free", appearTimeout, func() bool { return strings.Count(b.script("document.body.innerText"), "Free") >= 2 })
	b.open("/all/received")
	const letter = "Dear colleagues,\n\nthe meeting is on Thursday.\n"
	later := time.Date(2055, time.September, 30, 12, 0, 0, 0, time.UTC) // a Thursday: the longest date in German
	for _, o := range []fax.Order{{Number: "101"}, {Number: "+493055501999"}, {Number: "+493055501020", NotBefore: fax.At(later)}} {
		o.Title = "Referral to the cardiology outpatient clinic.txt"
		job := must(c.Submit(t.Context(), o, strings.NewReader(letter), int64(len(letter)), nil))(t)
		if o.NotBefore == 0 {
			waitUntil(t, "the fax to "+o.Number+" has ended", sendTimeout, func() bool { return must(c.Job(t.Context(), job.ID))(t).State.Ended() })
		}
	}
	b.awaitText("1 page")
}

// addExamples adds a fax of three pages with a comment, a department, an address book entry with a
// group, a retention hold, and a fax in the trash.
func (b *browser) addExamples(n *node) {
	t, c := b.t, n.login(b.t, "admin", adminPassword)
	post := func(action, fields string) string {
		t.Helper()
		got := b.script(`fetch("` + action + `", {method: "POST", body: new URLSearchParams("` + fields + `")}).then(async r => r.ok ? r.url : await r.text())`)
		if !strings.HasPrefix(got, "http") {
			t.Fatalf("%s: %s", action, got)
		}
		return got
	}
	post("/admin/routes/department", "name=cardiology&members=admin")
	post("/admin/routes/route", "accounts=admin")
	entry := post("/book/new-entry", "book=own&name=Wexmoor County Court&kind=fax&number=030 55501020")
	post("/book/own/group", "name=Courts&entry="+path.Base(must(url.Parse(entry))(t).Path))
	const letter = "Referral\fFindings\fMedication\n"
	must(c.Submit(t.Context(), fax.Order{Number: "101"}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	b.open("/received")
	b.awaitText("3 pages")
	b.open("/received")
	address := "/fax/" + b.script(shownFax)
	b.open("/sent")
	post("/triage", "do=trash&fax="+b.script(shownFax))
	post(address+"/comment", "text=Please call back before noon.")
	post(address+"/forward", "who=@cardiology")
	post(address+"/protect", "reason=Case 2291")
}

// idPattern matches the IDs by which the addresses of one screen differ.
var idPattern = regexp.MustCompile(`[0-9a-z-]{16,}`)

// filterPattern matches the name of a list that differs from another only by its cabinet.
var filterPattern = regexp.MustCompile(`^(all|d_[^_]+)_((outgoing|pending|sent|failed|awaiting|faxes|done|junk|trash).*)`)

// visitScreens opens one example of each screen that links lead to, and each of its dialogs.
func (b *browser) visitScreens(visit func(name string)) {
	seen, dialogs := map[string]bool{}, map[string]bool{}
	for queue := []string{"/todo", "/no-such-page"}; len(queue) > 0; queue = queue[1:] {
		address, err := url.Parse(queue[0])
		if err != nil {
			b.t.Fatal(err)
		}
		name := strings.ReplaceAll(idPattern.ReplaceAllString(strings.TrimPrefix(address.Path, "/"), "id"), "/", "_")
		name = filterPattern.ReplaceAllString(name, "$2")
		if name == "" || seen[name] || strings.Contains(name, ".") || name == "print" { // the last two are files
			continue
		}
		seen[name] = true
		b.open(queue[0])
		queue = append(queue, strings.Fields(b.script(`[...document.querySelectorAll("a[href^='/']:not([download])")].map(a => a.pathname + a.search).join(" ")`))...)
		b.script(`document.querySelectorAll("details.fold").forEach(d => d.open = true); ""`)
		visit(name)
		// A phone hides the pane of a list, and the dialogs in the pane, until a fax is opened.
		for id := range strings.FieldsSeq(b.script(`[...document.querySelectorAll("dialog[id]")].filter(d => !d.closest(".split:not(.open) .panes")).map(d => d.id).join(" ")`)) {
			if !dialogs[id] {
				dialogs[id] = true
				// The dialogs of the selection bar are hidden until a row is selected.
				b.script(`document.querySelector("#list:has(#` + id + `) .row > input:not(:checked)")?.click(); document.getElementById("` + id + `").showModal(); ""`)
				visit("dialog_" + id)
				b.script(`document.getElementById("` + id + `").close(); ""`)
			}
		}
	}
}

func (b *browser) show(k look) {
	b.t.Helper()
	b.do("change the look", chromedp.EmulateViewport(int64(k.width), 900), chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: k.scheme}}})
		return err
	}))
	b.script(`document.getAnimations().filter(a => a instanceof CSSTransition).forEach(a => a.finish()); ""`)
}

func (b *browser) photograph(dir, name string) {
	b.t.Helper()
	png, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, name+".png"), png, 0o600)
	}
	if err != nil {
		b.t.Fatal(err)
	}
}

// layoutFaults is a script that lists texts that leave the window or their box, and words or
// telephone numbers that are broken across lines. Texts that end in an ellipsis or scroll by design are
// exempt, as are Japanese, which breaks anywhere, and words as long as IDs.
const layoutFaults = `(() => {
  const faults = new Set(), range = document.createRange(), texts = document.createTreeWalker(document.querySelector("dialog[open]") ?? document.body, NodeFilter.SHOW_TEXT);
  if (document.documentElement.scrollWidth > innerWidth) faults.add("the page scrolls sideways");
  if (innerWidth >= 1100 && document.getElementById("selection")?.offsetHeight > 200) faults.add("the selection bar hides much of the list");
  for (let text; text = texts.nextNode();) {
    const parent = text.parentElement;
    if (!parent.checkVisibility({visibilityProperty: true}) || parent.closest(".heard, .skip, pre, textarea, select, .stack thead, .filters, .strip, .tabs .count")) continue;
    let box = parent;
    while (getComputedStyle(box).display === "inline") box = box.parentElement;
    if (getComputedStyle(box).textOverflow === "ellipsis") continue;
    const limit = Math.min(innerWidth, ...[box, parent.closest(".button, .card, a.go, .tabs a, dialog") ?? box].map(e => e.getBoundingClientRect().right));
    for (const word of text.data.matchAll(/(?:\+\d+|\b0\d{2,})(?: \d{2,})+|[\p{Script=Latin}\d]+|[^\s\p{Script=Latin}\d]/gu)) {
      range.setStart(text, word.index);
      range.setEnd(text, word.index + word[0].length);
      const parts = [...range.getClientRects()].filter(r => r.width > 0);
      if (word[0].length < 24 && parts.some(r => r.top > parts[0].bottom - 2)) faults.add("broken word: " + word[0]);
      if (parts.some(r => r.right > limit + 1 || r.left < -1)) faults.add("overflow: " + text.data.trim().slice(0, 60));
    }
  }
  return [...faults].join("\n");
})()`
