//go:build linux

package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// An engine is a browser that takes a user's input.
type engine interface {
	open(url string)
	poll(expression string) string
	tap(x, y int)
	keys(text string)
	upload(selector, path string)
}

// tablet is Chromium with a touch screen.
type tablet struct{ *browser }

func startTablet(t *testing.T) engine {
	ground.Release(t)
	b := startChromium(t)("", 1280, 800)
	b.do("use a tablet", chromedp.EmulateViewport(1280, 800, chromedp.EmulateTouch))
	return tablet{b}
}

func (b tablet) tap(x, y int) {
	b.do("tap", finger(0, float64(x), float64(y)), finger(2, float64(x), float64(y)))
}

func (b tablet) upload(selector, path string) {
	b.do("upload", chromedp.SetUploadFiles(chromedp.CSS(selector), []string{path}))
}

// A seat is a browser in a ward.
type seat struct {
	engine
	w *ward
}

// press waits until a control with the given words is visible, uncovered and at rest, and taps it.
func (u seat) press(selector, words string) {
	u.w.t.Helper()
	var x, y int
	last := ""
	u.w.await("found", func() string {
		at := u.poll(fmt.Sprintf(`(() => {
			const e = [...document.querySelectorAll(%q)].find(e => e.checkVisibility() && !e.disabled && e.textContent.includes(%q));
			if (!e || document.readyState !== "complete") return "missing on the page: " + document.body.innerText;
			e.scrollIntoView({ block: "nearest" });
			const r = e.getBoundingClientRect(), x = r.x + r.width / 2 | 0, y = (Math.max(r.top, 0) + Math.min(r.bottom, innerHeight)) / 2 | 0;
			return e.contains(document.elementFromPoint(x, y)) ? x + " " + y : "covered";
		})()`, selector, words))
		if n, _ := fmt.Sscan(at, &x, &y); n == 2 && at == last {
			return "found"
		}
		last = at
		return selector + ": " + at
	})
	u.tap(x, y)
}

func (u seat) expect(expression, want string) {
	u.w.t.Helper()
	u.w.await(want, func() string { return u.poll("String(" + expression + ")") })
}

func (u seat) write(selector, text string) {
	u.w.t.Helper()
	u.press(selector, "")
	u.expect(fmt.Sprintf("document.activeElement.matches(%q)", selector), "true")
	u.keys(text)
}

func (u seat) signIn(account string) {
	u.write("#who", account)
	u.write("#pass", adminPassword+"\r")
	u.expect("document.body.dataset.me", account)
}

// TestEngines runs a clerk's and a doctor's day in each browser engine.
func TestEngines(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	for name, start := range map[string]func(*testing.T) engine{"Firefox": startFirefox, "WebKit": startWebKit, "Chromium with touch": startTablet} {
		t.Run(name, func(t *testing.T) { seat{start(t), newWard(t)}.workForADay() })
	}
}

func (u seat) workForADay() {
	w, t, ctx := u.w, u.w.t, u.w.t.Context()
	must(w.admin.Submit(ctx, fax.Order{Number: ownNumber}, strings.NewReader(consentForm), -1, nil))(t)
	w.await(".", w.states)
	form := w.list(fax.TrayOpen)[0].ID
	w.arrive(1)
	must(w.clerk.EditBook(ctx, "", fax.EntryChange{Now: &fax.Entry{ID: "pharmacy", Name: "Pharmacy", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0202"}}}}))(t)
	signer := w.north.login(t, "nurse", adminPassword)
	if err := cmp.Or(w.clerk.SetTitle(ctx, form, "Consent"), signer.SetSignature(ctx, strings.NewReader("Night Nurse\n"), -1)); err != nil {
		t.Fatal(err)
	}
	sent := func() string {
		var all []string
		for _, j := range slices.Backward(must(w.admin.Jobs(ctx, fax.JobFilter{All: true}))(t)) {
			if j.Signed {
				all = append(all, j.Owner+" signed")
			} else if j.Owner != "admin" {
				all = append(all, j.Owner+" to "+j.Number)
			}
		}
		return strings.Join(all, ", ")
	}

	u.open(w.url + "/received")
	u.signIn("clerk")
	u.write("#search", "consent\r")
	u.expect(`document.querySelectorAll(".row").length`, "1")
	u.press(".row a", "Consent")
	u.expect(shownFax, form)

	u.press("#pane [commandfor=forward]", "")
	u.write("#forward-to", "phar")
	u.press("#offers li", "Pharmacy")
	u.press("#forward .main", "")
	w.await("clerk to 0202", sent)

	u.open(w.url + "/new")
	u.write("#to", "phar")
	u.press("#offers li", "Pharmacy")
	u.upload("#file", w.lab.file(t, "letter.txt", []byte("Please deliver by noon.\n")))
	u.expect(`document.querySelector("#preview img")?.naturalWidth > 0`, "true")
	u.press("#go", "")
	w.await("clerk to 0202, clerk to 0202", sent)
	u.expect(`location.pathname === "/new"`, "false")

	u.open(w.url + "/received/" + form)
	u.press("#fill", "")
	u.expect(`"tool" in document.body.dataset`, "true")
	u.press("[data-mark=sign-here]", "")
	u.press(".mark-layer", "")
	u.expect(`document.querySelectorAll(".mark").length`, "1")
	u.press(".hand-over", "")
	u.write("#forward-to", "nurse\r") // a click might only close the browser's suggestions
	u.expect("document.activeElement.id", "forward-say")
	u.keys("Allergic to penicillin")
	u.press("#forward .main", "Ask nurse") // the button moves when the server has resolved the name
	u.expect(`document.body.innerText.includes("With nurse")`, "true")

	u.open(w.url + "/me")
	u.press("main [action='/sign-out'] button", "")
	u.signIn("nurse")
	u.open(w.url + "/todo")
	u.press(".handed a", "")
	u.expect(`"tool" in document.body.dataset && document.querySelector(".comments").innerText.includes("penicillin")`, "true")
	u.press("[data-edit=sign]", "")
	u.press("#fax-back", "")
	w.await("clerk to 0202, clerk to 0202, nurse signed", sent)
}
