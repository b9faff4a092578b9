//go:build linux

package scenario

import (
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// hold delays the page's requests to addresses that contain part, until release.
func (b *browser) hold(part string) {
	b.t.Helper()
	b.script(`{
		const fetch = window.fetch, open = new Promise(resolve => window.release = resolve);
		window.fetch = async (address, options) => { if (String(address).includes("` + part + `")) await open; return fetch(address, options); };
	} ""`)
}

func (b *browser) release() { b.t.Helper(); b.script(`release(); ""`) }

// clickSend presses Send without the mouse, which may miss the button while the preview changes the layout.
func (b *browser) clickSend() { b.t.Helper(); b.script(`document.querySelector("#go").click(); ""`) }

// expect checks the value of a JavaScript expression.
func (b *browser) expect(expression, want string) {
	b.t.Helper()
	if got := b.script("(async () => String(" + expression + "))()"); got != want {
		b.t.Fatalf("%s = %q, want %q", expression, got, want)
	}
}

// enterIn presses Enter in each of the fields.
func (b *browser) enterIn(fields ...string) {
	b.t.Helper()
	for _, field := range fields {
		b.script(`document.querySelector("` + field + `").focus(); ""`)
		b.do("press Enter in "+field, chromedp.KeyEvent("\r"))
	}
}

// TestBrowserForms checks that slow responses and hasty input send no incomplete,
// misdirected or duplicate fax.
func TestBrowserForms(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	l.exchange(t, lineSpeed)
	admin := l.initCluster(t, "north", ownNumber, "0202").login(t, "admin", adminPassword)
	jobs := func(want int) []fax.Job {
		t.Helper()
		all, err := admin.Jobs(t.Context(), fax.JobFilter{})
		if err != nil || len(all) != want {
			t.Fatalf("there are %d faxes, want %d; %v", len(all), want, err)
		}
		return all
	}
	choose := func(b *browser, files ...string) {
		t.Helper()
		b.do("choose files", chromedp.SetUploadFiles(chromedp.ID("file"), files))
	}
	const pills = `[...document.querySelectorAll(".pill b")].map(b => b.textContent)`
	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.open("/book/new-entry")
	b.write("#name", "Harbour Bank")
	b.write("[name=number]", "0777 01")
	b.press(".entry .main", ".pane-head .main")

	// Enter ignores a stale suggestion, and splits a list.
	b.open("/new")
	b.write("#to", "Harbour")
	b.awaitText("Harbour Bank")
	b.hold("/find?")
	b.write("#to", " Office\r")
	b.release()
	b.write("#to", "0881; 0882\r")
	b.expect(pills, "Harbour Office,0881,0882")
	b.awaitText("neither a number nor a name")

	// A warning that arrives after Send was pressed stops the fax.
	b.open("/new")
	b.write("#to", ownNumber+"\r")
	b.hold("/preview")
	choose(b, l.file(t, "note.txt", []byte(lossyText)))
	b.do("see the upload", chromedp.WaitReady(chromedp.CSS("[name=upload]")))
	b.clickSend()
	b.awaitText("The fax will be sent when")
	b.release()
	b.awaitText("Nothing was sent yet")
	b.awaitText("No font has")
	jobs(0)

	// A failed file blocks Send, Enter does not send, and Send waits for all files.
	b.open("/new")
	b.write("#to", ownNumber+"\r")
	choose(b, l.file(t, "order.txt", []byte("Order\n")), l.file(t, "blank.txt", nil))
	b.awaitText("blank.txt: The document is empty")
	b.press("#go", "#wrong")
	b.press("[aria-label='Remove blank.txt']", "#preview img")
	choose(b, l.file(t, "7-scan.bin", []byte("\x00\x01\x02\xff\x00\x00\x9f\x80")))
	b.awaitText(`"7-scan.bin": `)
	b.expect(`document.querySelector("#wrong")`, "null")
	b.press("#go", "#wrong")
	b.expect(`document.querySelector("#wrong").textContent.includes("7-scan.bin")`, "true")
	b.press("[aria-label='Remove 7-scan.bin']", "#preview img")
	b.press("#cover", "#subject")
	b.write("#subject", "Order")
	b.enterIn("#subject", "#cover", "[name=when]:checked")
	b.expect(`document.forms.form.inert`, "false") // as it is while the form is being sent
	b.hold("/upload")
	choose(b, l.file(t, "terms.txt", []byte("Terms\n")), l.file(t, "prices.txt", []byte("Prices\n")))
	b.awaitText("prices.txt, waiting")
	b.clickSend()
	b.awaitText("The fax will be sent when all files are uploaded.")
	jobs(0)
	b.release()
	b.do("see the list", chromedp.WaitVisible(chromedp.ID("rows")))
	if pages := jobs(1)[0].Fax.Pages; pages != 4 {
		t.Errorf("the fax has %d pages, want a cover and 3 more", pages)
	}

	// A form posted twice sends once. Another resend needs a confirmation.
	b.open("/sent")
	b.awaitText("Send again")
	b.expect(`await Promise.all([1, 2].map(async () => {
		const form = document.querySelector("[action$='/resend']");
		return (await fetch(form.action, { method: "POST", body: new URLSearchParams(new FormData(form)) })).status;
	}))`, "204,204")
	first := jobs(2)[1].ID
	b.open("/sent/" + first)
	b.press("[action$='/resend'] button", "main .box.warn")
	b.checkAccessibility("the question before a duplicate")
	jobs(2)
	b.press("main .main", "#rows")
	jobs(3)

	// F directly after J forwards the fax that J selected, and keeps the typed text.
	b.open("/sent")
	b.do("see three faxes", chromedp.WaitVisible(chromedp.CSS(".row + .row + .row")))
	b.open("/sent") // selects the newest fax
	b.hold("glance=1")
	b.script(`for (const key of "jfnurse") document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true })); ""`)
	b.expect(`document.querySelector("dialog[open]")`, "null")
	b.release()
	b.awaitText("Send this fax")
	chosen := b.script(`document.querySelector(".row > [aria-current]").parentElement.id.slice(4)`)
	b.expect(`document.querySelector("#forward form").getAttribute("action") + " " + document.activeElement.value`, "/fax/"+chosen+"/forward nurse")

	// Enter forwards to a colleague, but not to a fax number.
	b.script(`window.forwarded = []; addEventListener("submit", e => { e.preventDefault(); forwarded.push(e.target.who.value); }, true); ""`)
	b.enterIn("#forward-to")
	b.script(`document.querySelector("#forward-to").value = "0202"; ""`)
	b.enterIn("#forward-to")
	b.expect("forwarded", "nurse")

	// After a comment on the first fax, the pane stays on that fax.
	b.open("/sent")
	top := b.script(`document.querySelector("#pane").dataset.fax`)
	b.writeComment("Checked")
	b.press("#comment-form button", ".comments li")
	b.expect(`document.querySelector("#pane").dataset.fax`, top)

	// An unsent comment stays with its fax, and a sent one does not return.
	const comment = `document.querySelector(".comments input").value`
	b.open("/fax/" + top)
	b.expect(comment, "")
	b.writeComment("Call back")
	b.open("/sent/" + first)
	b.expect(comment, "")
	b.press("#row-"+top+" a", "#pane[data-fax='"+top+"']")
	b.expect(comment, "Call back")

	// Pasted lines are separate recipients.
	b.open("/new")
	b.script(`{
		const clipboardData = new DataTransfer(), to = document.querySelector("#to");
		clipboardData.setData("text/plain", "0881\r\n0882\r\n");
		to.focus();
		to.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
	} ""`)
	b.enterIn("#to")
	b.expect(pills, "0881,0882")
}
