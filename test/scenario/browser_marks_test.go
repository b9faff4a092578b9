//go:build linux

package scenario

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/input"
	cdpnetwork "github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

const consentForm = "\n\nCONSENT TO RELEASE RECORDS\n\n" +
	"Patient: Maria Example, born 1961-04-02\n\n" +
	"[ ] I agree     [ ] I do not agree\n\n\n" +
	"Date: ______________   Signature: ______________________\n\n\n\n" +
	"Please sign and fax this page back.\n"

// A pointer performs step i of a gesture at a point: 0 presses, 1 moves and 2 releases.
type pointer func(i int, x, y float64) chromedp.Action[chromedp.Void]

func mouse(i int, x, y float64) chromedp.Action[chromedp.Void] {
	kinds := []input.DispatchMouseEventType{chromedp.MousePressed, chromedp.MouseMoved, chromedp.MouseReleased}
	return chromedp.MouseEvent(kinds[i], x, y, chromedp.ButtonLeft, chromedp.ClickCount(1))
}

func finger(i int, x, y float64) chromedp.Action[chromedp.Void] {
	kinds := []input.DispatchTouchEventType{input.DispatchTouchEventTypeTouchStart, input.DispatchTouchEventTypeTouchMove, input.DispatchTouchEventTypeTouchEnd}
	points := []*input.TouchPoint{{X: x, Y: y}}[:min(1, 2-i)] // the end has none
	return chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, input.DispatchTouchEvent, input.DispatchTouchEventParams{Type: kinds[i], TouchPoints: points})
		return err
	})
}

// dragOver presses on an element and moves along a path, given in fractions of the element's size.
func (b *browser) dragOver(with pointer, selector string, path ...[2]float64) {
	b.t.Helper()
	b.do("find "+selector, chromedp.WaitVisible(chromedp.CSS(selector)))
	var box struct{ X, Y, Width, Height float64 }
	if err := json.Unmarshal([]byte(b.script(fmt.Sprintf(`JSON.stringify(document.querySelector(%q).getBoundingClientRect())`, selector))), &box); err != nil {
		b.t.Fatal(err)
	}
	step := func(i int, at [2]float64) { b.do("drag", with(i, box.X+at[0]*box.Width, box.Y+at[1]*box.Height)) }
	step(0, path[0])
	for _, at := range path[1:] {
		step(1, at)
	}
	step(2, path[len(path)-1])
}

// awaitMarks waits until the page has n marks and shows the preview of them, and returns the marks.
func (w *ward) awaitMarks(b *browser, n int) (marks []fax.Mark) {
	w.t.Helper()
	w.awaitScript(b, `document.querySelectorAll(".mark").length`, fmt.Sprint(n))
	w.awaitScript(b, `window.previewed === document.querySelector("[name=marks]").value`, "true")
	if err := json.Unmarshal([]byte(b.script(`JSON.stringify([...document.querySelectorAll(".mark")].map(handle => handle.mark))`)), &marks); err != nil {
		w.t.Fatal(err)
	}
	return marks
}

func (w *ward) watchPreviews(b *browser) {
	w.t.Helper()
	w.awaitScript(b, `"tool" in document.body.dataset`, "true") // the editor has loaded
	b.script(`document.querySelector("[name=marks]").form.addEventListener("previewed", e => { if (e.detail.canvas) window.previewed = e.detail.sent; }); ""`)
}

func (b *browser) illustrate(name string) {
	if b.t.Helper(); *pictures != "" {
		b.script(`document.querySelectorAll("img").forEach(img => { img.loading = "eager"; }); ""`)
		b.screenshot(name)
	}
}

func (w *ward) firstPage(id string) (*t4.Bitmap, t4.Resolution) {
	w.t.Helper()
	var file bytes.Buffer
	must(w.admin.Fetch(w.t.Context(), id, &file))(w.t)
	page, res, err := must(tiff.Open(bytes.NewReader(file.Bytes()), int64(file.Len())))(w.t).Page(0)
	if err != nil {
		w.t.Fatal(err)
	}
	return page, res
}

// TestBrowserSignsForm has a clerk tick, date and sign a received form and fax it back in eight
// actions, starting from the list. The other machine's page differs only at the marks and the header.
func TestBrowserSignsForm(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/drawing and node/web")
	tab, w := startChromium(t), newWard(t, "NCFX_HEADER_ON=1")
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(consentForm), int64(len(consentForm)), nil))(t)
	w.await(".", w.states)
	form := w.list(fax.TrayOpen)[0]
	original, res := w.firstPage(form.ID)
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	click := func(selector string) { t.Helper(); b.do("click "+selector, chromedp.Click(chromedp.CSS(selector))) }

	b.open("/me/signature") // once in a clerk's life
	b.press("[commandfor=signature].main", "#signature canvas")
	b.dragOver(mouse, "#signature canvas", [2]float64{.1, .8}, [2]float64{.2, .2}, [2]float64{.3, .7}, [2]float64{.4, .4}, [2]float64{.5, .7}, [2]float64{.9, .5})
	b.press("[data-sign=save]", "#my-signature img")

	b.open("/received")
	b.press("#fill", "#mark-tools") // action 1
	w.watchPreviews(b)
	b.illustrate("viewer")
	for kind, at := range map[string][2]float64{"tick": {.084, .141}, "date": {.145, .186}, "signature": {.44, .177}} {
		click("[data-mark=" + kind + "]") // actions 2, 4 and 6
		w.awaitScript(b, "document.body.dataset.tool", kind)
		b.dragOver(mouse, ".mark-layer", at) // actions 3, 5 and 7
	}
	marks := w.awaitMarks(b, 3)
	b.expect(`document.querySelector("[data-download], #title")`, "null") // a download would lack the marks, and saving a title would discard them
	b.checkAccessibility("a fax with marks")
	b.illustrate("marks")
	click("#fax-back") // action 8

	w.awaitScript(b, "location.pathname", "/received/"+form.ID) // the original is still in the list
	reply := w.outgoing(1)[0]
	w.await(string(fax.Done), func() string { return string(must(w.clerk.Job(t.Context(), reply.ID))(t).State) })
	if reply.Original != form.ID || !reply.Signed || reply.Source.Hash != reply.Fax.Hash {
		t.Errorf("the reply is %+v, want a signed copy of %s with no other document", reply, form.ID)
	}
	var arrived fax.ReceivedFax
	w.await("true", func() string {
		all := must(w.admin.Received(t.Context(), fax.InboxFilter{}))(t)
		arrived = all[0]
		return fmt.Sprint(arrived.ID != form.ID)
	})
	remote, _ := w.firstPage(arrived.ID)
	checkDifferences(t, original, remote, res, marks)
	if again, _ := w.firstPage(form.ID); !again.Equal(original) {
		t.Error("the original has changed")
	}

	// On a phone, an area is blacked out and a text is added by keyboard. Both survive as a draft.
	b.do("use a phone", chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch))
	b.open("/fax/" + form.ID + "?fill=1")
	w.watchPreviews(b)
	b.illustrate("viewer-phone")
	click("[data-mark=redact]")
	b.dragOver(finger, ".mark-layer", [2]float64{.16, .102}, [2]float64{.4, .11}, [2]float64{.6, .122})
	w.awaitMarks(b, 1)
	b.script(`document.querySelector("[data-mark=text]").focus(); ""`)
	b.keys("\rSeen by Dr Berg\r" + kb.ArrowDown)
	marks = w.awaitMarks(b, 2)
	b.illustrate("marks-phone")
	b.press("#marked summary", ".list-of [data-draft=compose]")
	b.press(".list-of [data-draft=compose]", "#preview .mark")
	b.expect(`document.querySelectorAll(".mark").length + " " + document.querySelector("#to").value`, "2 "+form.Caller)
	const options = `["only", "quality", "password"].filter(name => document.querySelector("#form [name=" + name + "]").checkVisibility()).join(" ")`
	b.script(`document.querySelector("#form details").open = true; ""`)
	b.expect(options, "only") // a copy is not converted
	b.checkAccessibility("a new fax with marks")
	b.illustrate("marks-new-phone")
	if marks[1].Text != "Seen by Dr Berg" || marks[0].Width < 90 {
		t.Errorf("the marks are %+v", marks)
	}

	// Marks on a file must be checked again when its pages change.
	b.do("use a desktop", chromedp.EmulateViewport(1440, 900))
	file := filepath.Join(t.TempDir(), "form.txt")
	if err := os.WriteFile(file, []byte(consentForm+"\fPage two\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.compose("0202", file)
	w.watchPreviews(b)
	click("[data-mark=stamp]")
	b.dragOver(mouse, ".mark-layer", [2]float64{.6, .06})
	w.awaitMarks(b, 1)
	b.illustrate("marks-new")
	click("#form summary")
	b.expect(options, "only quality password")
	b.write("#only", "1\t")
	b.press("[data-edit=confirm]", "[data-edit=remove]")
	click("#go")
	w.awaitScript(b, "location.pathname", "/outgoing")
	for _, j := range w.outgoing(2) {
		if j.Source.Hash != j.Fax.Hash || j.Fax.Pages != 1 {
			t.Errorf("fax %s has the source %v and the pages %v", j.ID, j.Source, j.Fax)
		}
	}
}

// checkDifferences checks that remote has ink in each mark, and is otherwise the original below a header line.
func checkDifferences(t *testing.T, original, remote *t4.Bitmap, res t4.Resolution, marks []fax.Mark) {
	t.Helper()
	var boxes []image.Rectangle
	for _, m := range marks {
		x, y := float64(res.X)/25.4, float64(res.Y)/25.4
		boxes = append(boxes, image.Rect(int(m.X*x), int(m.Y*y), int((m.X+m.Width)*x), int((m.Y+m.Height)*y)).Inset(-2))
	}
	// The header moves the content down, so the pages are aligned at their last black rows.
	header, shift := res.Y*3/10, lastInk(remote)-lastInk(original)
	if shift < 0 || shift > header || remote.Width != original.Width {
		t.Fatalf("the content has moved by %d rows, and is %d pixels wide instead of %d", shift, remote.Width, original.Width)
	}
	changed := make([]int, len(boxes))
	for y := max(0, header-shift); y < min(original.Height, remote.Height-shift); y++ {
		for x := range original.Width {
			if (original.Row(y)[x/8]^remote.Row(y + shift)[x/8])&(0x80>>(x%8)) == 0 {
				continue
			}
			i := slices.IndexFunc(boxes, image.Pt(x, y).In)
			if i < 0 {
				t.Fatalf("pixel %d,%d has changed, outside %v", x, y, boxes)
			}
			changed[i]++
		}
	}
	if slices.Min(changed) < 50 {
		t.Errorf("the marks %+v have changed %v pixels", marks, changed)
	}
}

func lastInk(page *t4.Bitmap) (y int) {
	for y = page.Height - 1; y > 0 && slices.Max(page.Row(y)) == 0; {
		y--
	}
	return y
}

// TestBrowserWorksInViewer handles faxes without leaving the large view.
func TestBrowserWorksInViewer(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	w.arrive(3)
	faxes := w.list(fax.TrayOpen)
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	shows := func(i int) {
		t.Helper()
		w.awaitScript(b, `document.readyState + " " + location.pathname + " " + `+shownFax, "complete /fax/"+faxes[i].ID+" "+faxes[i].ID)
	}
	b.open("/received")
	b.press("[aria-label='Open large']", ".large")
	shows(0)
	b.keys("e")
	shows(1)
	w.await("e..", w.states)
	b.keys("z")
	shows(0)
	w.await("...", w.states)
	b.keys("j")
	shows(1)
	b.press("#pane .drop summary", "#pane [value=trash]")
	b.do("delete", chromedp.Click(chromedp.CSS("#pane [value=trash]")))
	shows(2)
	w.await(".#.", w.states)
	b.keys("e")
	shows(0) // the last open fax
	b.keys("e")
	w.awaitScript(b, `location.pathname + " " + document.querySelector("#rows").checkVisibility()`, "/received true")
}

// TestBrowserPageFillsPhone checks that the pages of a fax cover 70 % of a phone's screen, for reading and before a marking tool is chosen.
func TestBrowserPageFillsPhone(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab, w := startChromium(t), newWard(t)
	const letter = consentForm + "\fPage two\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	w.await(".", w.states)
	id := w.list(fax.TrayOpen)[0].ID
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	const share = `(() => {
		let rows = 0;
		for (let y = 0; y < innerHeight; y++) rows += !!document.elementFromPoint(innerWidth / 2, y)?.closest(".face");
		const share = rows / innerHeight * document.querySelector(".face").offsetWidth / innerWidth;
		return share >= .7 || share;
	})()`
	for name, path := range map[string]string{"beside": "/received/" + id, "alone": "/fax/" + id, "fill": "/fax/" + id + "?fill=1"} {
		for _, size := range [][2]int64{{1280, 800}, {390, 844}, {360, 640}, {844, 340}} {
			b.do("resize", chromedp.EmulateViewport(size[0], size[1]))
			b.open(path)
			if size[0] < 1000 {
				w.awaitScript(b, share, "true")
			}
			b.checkAccessibility(path)
			b.illustrate(fmt.Sprint(name, "-", size[0]))
		}
	}
}

// TestBrowserFadesUnreadyPages checks that a page looks ready for a mark only if a click would place one.
func TestBrowserFadesUnreadyPages(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	tab, w := startChromium(t), newWard(t)
	const signature, opacity = "Clerk\n", `getComputedStyle(document.querySelector("#preview .face")).opacity`
	letter := filepath.Join(t.TempDir(), "form.txt")
	if err := os.WriteFile(letter, []byte(consentForm), 0o600); err != nil {
		t.Fatal(err)
	}
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	b.compose("0301", letter)
	w.watchPreviews(b)
	choose := func(tool string) {
		t.Helper()
		b.do("choose "+tool, chromedp.Click(chromedp.CSS("[data-mark="+tool+"]")))
	}

	release := b.holdRequests("*/preview")
	choose("signature")
	b.do("wait for the dialog", chromedp.WaitVisible(chromedp.CSS("#signature canvas")))
	w.awaitScript(b, opacity, "0.15")
	b.keys(kb.Escape)
	w.awaitScript(b, "document.body.dataset.tool", "")
	choose("tick")
	w.awaitScript(b, opacity, "0.15")
	choose("tick") // an impatient second press keeps the tool
	release()
	w.awaitScript(b, opacity, "1")
	b.dragOver(mouse, "#preview .face", [2]float64{.5, .1})
	w.awaitMarks(b, 1)

	if err := w.clerk.SetSignature(t.Context(), strings.NewReader(signature), int64(len(signature))); err != nil {
		t.Fatal(err)
	}
	release = b.holdRequests("*/me/signature.png")
	choose("signature")
	b.dragOver(mouse, "#preview .face", [2]float64{.5, .25})
	release()
	w.awaitMarks(b, 2)
}

// TestBrowserKeepsMarks scrolls over a redaction, corrects a text, signs two places, and
// goes on in an older window.
func TestBrowserKeepsMarks(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestMergeDrafts in node/web")
	tab, w := startChromium(t), newWard(t)
	const letter, signature = consentForm + "\fPage two\n\fPage three\n", "Clerk\n"
	must(w.admin.Submit(t.Context(), fax.Order{Number: ownNumber}, strings.NewReader(letter), int64(len(letter)), nil))(t)
	if err := w.clerk.SetSignature(t.Context(), strings.NewReader(signature), int64(len(signature))); err != nil {
		t.Fatal(err)
	}
	w.await(".", w.states)
	id := w.list(fax.TrayOpen)[0].ID
	b := tab(w.url, 1280, 800)
	b.signIn("clerk", adminPassword)
	saveElsewhere := func(more string) {
		t.Helper()
		marks := `[{"kind":"redact","page":1,"x":20,"y":20,"width":90,"height":30},{"kind":"text","page":1,"x":20,"y":80,"height":9,"text":"5 mg"},
			{"kind":"sign-here","page":3,"x":20,"y":99,"height":15},{"kind":"sign-here","page":2,"x":20,"y":99,"height":15}` + more + "]"
		w.await("204", func() string {
			return b.poll(fmt.Sprintf(`{ const body = new FormData(); Object.entries({ draft: "d1", original: %q, marks: %q }).forEach(field => body.set(...field));
				fetch("/draft", { method: "POST", body }).then(r => String(r.status)) }`, id, marks))
		})
	}
	const shown = `[...document.querySelectorAll(".mark")].map(({ mark }) => mark.text ?? mark.kind).sort().join()`
	saveElsewhere("")
	b.do("use a phone", chromedp.EmulateViewport(390, 844, chromedp.EmulateTouch))
	b.open("/fax/" + id + "?fill=1&draft=d1")
	w.awaitScript(b, shown, "5 mg,redact,sign-here,sign-here")
	b.dragOver(finger, ".mark", [2]float64{.5, .5}, [2]float64{.6, .5}, [2]float64{.9, .5})
	b.expect(`["x", "width"].map(name => document.querySelector(".mark").mark[name])`, "20,90")

	saveElsewhere(`,{"kind":"tick","page":1,"x":150,"y":20,"height":5}`)
	b.dragOver(mouse, ".mark + .mark", [2]float64{.5, .5})
	b.keys(" once") // the page does not reload while the user types
	b.awaitText("changed in another window")
	release := b.holdRequests("*/3.png*")
	b.script(`document.querySelector("#marked").requestSubmit(); ""`)
	w.awaitScript(b, shown, "5 mg once,redact,sign-here,sign-here,tick")

	b.do("sign", chromedp.Click(chromedp.CSS("[data-edit=sign]")))
	w.awaitScript(b, shown, "5 mg once,redact,sign-here,signature,tick")
	b.expect(`document.querySelector("#page-2 .mark").mark.kind`, "signature")
	w.awaitScript(b, `document.querySelector("#page-3 .mark").getBoundingClientRect().bottom < innerHeight`, "true")
	b.do("sign again", chromedp.Click(chromedp.CSS("[data-edit=sign]")))
	w.awaitScript(b, shown, "5 mg once,redact,signature,signature,tick") // although page 3 has no image
	release()
	w.awaitScript(b, `document.querySelector("#fax-back").checkVisibility()`, "true")
}

// TestBrowserSlowFirstSignature has a clerk click the form while the server is still saving the signature.
func TestBrowserSlowFirstSignature(t *testing.T) {
	t.Parallel()
	ground.Long(t)
	tab, w := startChromium(t), newWard(t)
	w.arrive(1)
	b := tab(w.url, 1440, 900)
	b.signIn("clerk", adminPassword)
	b.open("/fax/" + w.list(fax.TrayOpen)[0].ID + "?fill=1")
	w.watchPreviews(b)
	b.press("[data-mark=signature]", "#signature canvas")
	b.dragOver(mouse, "#signature canvas", [2]float64{.1, .8}, [2]float64{.3, .2}, [2]float64{.9, .5})
	release := b.holdRequests("*/me/signature")
	b.press("[data-sign=save]", "#signature [data-sign=save]:disabled")
	b.awaitText("Saving your signature")
	b.dragOver(mouse, ".mark-layer", [2]float64{.1, .1})
	release()
	w.awaitScript(b, `document.querySelector("#signature").open`, "false")

	b.press("#fax-back", "#no-marks[open]")
	b.checkAccessibility("the question about an unmarked form")
	b.keys("\r") // returns to the form
	w.awaitScript(b, `document.querySelector("#no-marks").open || document.querySelector("#marked").inert`, "false")
	w.outgoing(0)

	b.press("#fax-back", "#no-marks[open]")
	b.press("#send-unchanged", "#rows")
	if reply := w.outgoing(1)[0]; reply.Signed {
		t.Errorf("the reply is %+v, want an unsigned one", reply)
	}
}

// holdRequests delays the requests whose URL matches a pattern, until release is called.
func (b *browser) holdRequests(pattern string) (release func()) {
	b.t.Helper()
	b.do("hold "+pattern, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, errCache := cdp.Call(ctx, t, cdpnetwork.SetCacheDisabled, cdpnetwork.SetCacheDisabledParams{CacheDisabled: true})
		_, err := cdp.Call(ctx, t, fetch.Enable, fetch.EnableParams{Patterns: []*fetch.RequestPattern{{URLPattern: pattern}}})
		return errors.Join(errCache, err)
	}))
	return func() {
		b.do("release "+pattern, chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
			_, err := cdp.Call(ctx, t, fetch.Disable, cdp.Empty{})
			return err
		}))
	}
}
