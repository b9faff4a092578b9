//go:build linux

package scenario

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// startDraft returns a browser on north with an unsent fax to 201, and the URL of south's
// web client. env holds further settings of north.
func startDraft(t *testing.T, env ...string) (b *browser, north *node, south string) {
	t.Helper()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	l := newLab(t)
	other := ground.Address(t, "the other server") // a different host, so cookies are not shared
	l.env = append(env, "NCFX_WEB_ADDRESS="+l.ip, "NCFX_WEB_PORT=7480")
	north = l.initCluster(t, "north")
	l.exchange(t, lineSpeed)
	l.env = []string{"NCFX_WEB_ADDRESS=" + other, "NCFX_WEB_PORT=7480"}
	l.join(t, north, "south", 1, "200", "201")
	l.env = nil
	l.join(t, north, "west", 2)

	b = tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	waitUntil(t, "pages of north may go on at south", readyTimeout, func() bool {
		return strings.Contains(b.script(`fetch("/here").then(a => a.headers.get("Content-Security-Policy"))`), other)
	})
	letter := filepath.Join(t.TempDir(), "letter.txt")
	if err := os.WriteFile(letter, []byte("Dear colleagues,\n\nthe meeting is on Thursday.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	b.open("/new")
	b.do("write a fax", chromedp.SendKeys(chromedp.ID("to"), "201\r"), chromedp.SetUploadFiles(chromedp.ID("file"), []string{letter}), chromedp.Click(chromedp.ID("cover")),
		chromedp.SendKeys(chromedp.ID("subject"), "Thursday"), chromedp.WaitVisible(chromedp.CSS("#preview img")), chromedp.SendKeys(chromedp.ID("message"), "We meet in room "))
	waitUntil(t, "the last change is saved", appearTimeout, func() bool {
		return b.script(`fetch(location.href).then(a => a.text()).then(page => String(page.includes("We meet in room")))`) == "true"
	})
	waitUntil(t, "south and west have a quorum without north", readyTimeout, func() bool {
		return strings.Count(l.mustRun(t, "faxmeshd", "status", "--data", "south"), " voter ") == 2
	})
	return b, north, "http://" + other + ":7480"
}

// TestBrowserRoams kills the node while a clerk composes a fax. The page must fail over to
// another node, keep the draft and send it from there.
func TestBrowserRoams(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	north.proc.kill()
	waitUntil(t, "the page goes on at south", appearTimeout, func() bool {
		at := b.poll("location.origin + location.pathname + ' ' + document.querySelector('.toast')?.innerText")
		return strings.HasPrefix(at, south+"/new Your server stopped responding")
	})
	b.do("go on writing", chromedp.KeyEvent("4"), chromedp.WaitVisible(chromedp.CSS("#preview img")))
	const written = `["[name=receiver]", "#subject", "#message", "[name=title]"].map(f => document.querySelector(f).value.trim()).join("|") + "|" + document.querySelector("#cover").checked`
	if got, want := b.script(written), "201|Thursday|We meet in room 4|letter.txt|true"; got != want {
		t.Errorf("after the server has died the form says %q, want %q", got, want)
	}
	b.checkAccessibility("a page that has moved")
	b.do("send it", chromedp.Click(chromedp.ID("go")), chromedp.WaitVisible(chromedp.ID("rows")))
	b.url = south
	b.open("/sent")
	b.awaitText("Thursday")
}

// TestBrowserSendsOnce kills the node during a submission. The page must retry on another
// node, and only one fax may result.
func TestBrowserSendsOnce(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	if err := north.proc.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	b.do("send it", chromedp.Click(chromedp.ID("go")))
	north.proc.kill()
	waitUntil(t, "the fax is sent from south", readyTimeout, func() bool { return b.poll("location.href") == south+"/outgoing" })
	b.url = south
	b.open("/sent")
	b.awaitText("Thursday")
	if n := b.script(`String(document.querySelectorAll("#rows .row").length)`); n != "1" {
		t.Errorf("there are %s faxes", n)
	}
}

// TestBrowserSignsInAgain checks that a page that was offline for too long must sign in on
// the other node, and keeps its draft.
func TestBrowserSignsInAgain(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	b.script(`HTMLFormElement.prototype.submit = (submit => function () { this.elements.passage.value = "old"; submit.call(this); })(HTMLFormElement.prototype.submit); ""`)
	north.proc.kill()
	waitUntil(t, "south asks who it is", readyTimeout, func() bool { return strings.HasPrefix(b.poll("location.href"), south+"/sign-in?to=%2Fnew") })
	b.do("sign in", chromedp.SendKeys(chromedp.ID("who"), "admin"), chromedp.SendKeys(chromedp.ID("pass"), adminPassword+"\r"), chromedp.WaitVisible(chromedp.CSS(".pill")))
	const written = `["[name=receiver]", "#subject", "#message", "[name=title]"].map(f => { const e = document.querySelector(f); return (e.value ?? e.textContent).trim(); }).join("|")`
	if got, want := b.script(written), "201|Thursday|We meet in room|letter.txt"; got != want {
		t.Errorf("after the sign-in the form says %q, want %q", got, want)
	}
}

// freezeNode suspends a node, which then closes no connection, as after a power failure.
func freezeNode(t *testing.T, n *node) {
	t.Helper()
	if err := n.proc.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.proc.kill() })
}

// TestBrowserLeavesSilentServer checks that a page stays while every server is slow, and moves
// when only its own is silent. A link is not followed at the price of unsaved input.
func TestBrowserLeavesSilentServer(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	probes := b.script(`(async () => {
		const fetch = window.fetch, probes = [], sleep = ms => new Promise(resolve => setTimeout(resolve, ms));
		window.fetch = (address, options) => {
			if (!String(address).endsWith("/here")) return fetch(address, options);
			probes.push(address);
			return sleep(address === "/here" ? 7000 : 1200).then(() => new Response());
		};
		for (; !probes.length; await sleep(100)) document.dispatchEvent(new Event("overdue"));
		await sleep(8000);
		window.fetch = fetch;
		return probes.join(" ");
	})()`)
	if !strings.Contains(probes, south) || b.script("location.origin") != b.url {
		t.Fatalf("on a slow link the page probed %s, and is at %s", probes, b.script("location.origin"))
	}

	freezeNode(t, north)
	b.do("write, and click a link", chromedp.KeyEvent("4"), chromedp.Click(chromedp.CSS(`.menu a[href="/outgoing"]`)))
	waitUntil(t, "the input is at south", appearTimeout, func() bool {
		return b.poll(`location.origin + " " + document.querySelector("#message").value`) == south+" We meet in room 4"
	})
}

// TestBrowserKeepsInputDuringMove types into a page whose navigation to another server has begun.
func TestBrowserKeepsInputDuringMove(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	b.script(`(() => {
		const { prototype } = HTMLFormElement, { submit } = prototype;
		prototype.submit = function () {
			prototype.submit = submit;
			this.submit();
			document.execCommand("insertText", false, "4");
		};
		return "";
	})()`)
	freezeNode(t, north)
	waitUntil(t, "the input is at south", appearTimeout, func() bool {
		return b.poll(`location.origin + " " + document.querySelector("#message").value`) == south+" We meet in room 4"
	})
}

// TestBrowserRepeatsUndo checks that a fax is stopped although its server never sees the Undo.
func TestBrowserRepeatsUndo(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t, "NCFX_WEB_SENDDELAY=300")
	b.do("send it", chromedp.Click(chromedp.ID("go")), chromedp.WaitVisible(chromedp.CSS(undoButton)))
	b.awaitHeartbeat()
	freezeNode(t, north)
	b.do("undo it", chromedp.Click(chromedp.CSS(undoButton)))
	waitUntil(t, "south has stopped the fax", appearTimeout, func() bool {
		moved := b.poll("location.origin + location.pathname") == south+"/outgoing"
		return moved && strings.Contains(b.script(`fetch("/failed").then(a => a.text())`), "Thursday")
	})
}

// awaitHeartbeat waits until the page knows the other servers, whose list precedes the first heartbeat.
func (b *browser) awaitHeartbeat() {
	b.script(`new Promise(resolve => {
		const { port } = new SharedWorker("/static/stream-worker.js", document.body.dataset.me + " " + document.documentElement.lang);
		port.onmessage = ({ data }) => { if (data.type === "alive") resolve(""); };
		port.postMessage({ after: 0 });
	})`)
}

// TestBrowserKeepsUnansweredComment checks that a page takes along a comment that a silent server
// has not confirmed, and the record of the events that it has displayed.
func TestBrowserKeepsUnansweredComment(t *testing.T) {
	t.Parallel()
	b, north, south := startDraft(t)
	b.do("send it", chromedp.Click(chromedp.ID("go")), chromedp.WaitVisible(chromedp.ID("rows")))
	b.open("/sent")
	b.awaitText("Thursday")
	b.open("/sent")
	b.do("write a comment", chromedp.SendKeys(chromedp.ID("comment"), "Room 4 is taken"))
	const isNew = `import("/static/kept-input.js").then(storage => String(storage.isNewEvent("key")))`
	if b.script(isNew) != "true" {
		t.Error("a new event is not displayed")
	}
	b.awaitHeartbeat()

	freezeNode(t, north)
	b.do("add it", chromedp.KeyEvent("\r"))
	waitUntil(t, "the comment is in its field at south", appearTimeout, func() bool {
		return b.poll(`location.origin + " " + document.querySelector("#comment").value`) == south+" Room 4 is taken"
	})
	if b.script(isNew) != "false" {
		t.Error("an event is displayed again at south")
	}
}
