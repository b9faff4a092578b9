//go:build linux

package scenario

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/test/ground"
)

// appearTimeout limits the wait for something to appear on a page.
const appearTimeout = 40 * time.Second

// browser is a browser tab.
type browser struct {
	t       *testing.T
	ctx     context.Context
	url     string
	pending *pendingRequests
}

// startChromium starts Chromium for the duration of the test and returns a function that
// opens tabs.
func startChromium(t *testing.T, extra ...chromedp.ExecAllocatorOption) func(url string, width, height int) *browser {
	t.Helper()
	ground.Peer(t)
	path, err := exec.LookPath("chromium-headless-shell") // renders the same at half the cost
	if err != nil {
		path, err = exec.LookPath("chromium")
	}
	if err != nil {
		t.Fatal("there is no chromium")
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, chromedp.ExecPath(path))
	started, stop := chromedp.NewExecAllocator(context.Background(), append(options, extra...)...)
	t.Cleanup(stop)
	return func(url string, width, height int) *browser {
		return openTab(started, t, url, width, height)
	}
}

// openTab opens a tab in the browser of parent. If parent is an allocator, it starts a new browser.
func openTab(parent context.Context, t *testing.T, url string, width, height int) *browser {
	t.Helper()
	pending := newPendingRequests()
	ctx, closeTab := chromedp.NewContext(parent, chromedp.WithListener(pending.observe))
	t.Cleanup(closeTab)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(int64(width), int64(height))); err != nil { // starts the tab, so it must have no timeout
		t.Fatal(err)
	}
	return &browser{t, ctx, url, pending}
}

// interrupted reports whether an action had no effect because the page was replaced meanwhile. A
// page reloads itself when its session ends, which also aborts a navigation that the test began.
func interrupted(err error) bool {
	return err != nil && (strings.Contains(err.Error(), "node with given id") || strings.Contains(err.Error(), "net::ERR_ABORTED"))
}

// do runs actions in the tab within readyTimeout.
func (b *browser) do(what string, actions ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, readyTimeout)
	defer cancel()
	for _, action := range actions {
		err := chromedp.Do(ctx, action)
		for interrupted(err) && ctx.Err() == nil {
			err = chromedp.Do(ctx, action)
		}
		if err != nil {
			text, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string]("document.body.innerText"))
			b.t.Fatalf("%s: %v; the page says:\n%s", what, err, text)
		}
	}
}

func (b *browser) evaluate(code string) (string, error) {
	ctx, cancel := context.WithTimeout(b.ctx, readyTimeout)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[string](code, chromedp.EvalAwaitPromise))
}

func (b *browser) script(code string) string {
	b.t.Helper()
	got, err := b.evaluate(code)
	if err != nil {
		b.t.Fatalf("%.80s: %v", code, err)
	}
	return got
}

// poll is script for callers that retry. A script fails while the page is being replaced, so poll
// returns the error's text as the result.
func (b *browser) poll(code string) string {
	got, err := b.evaluate(code)
	if err != nil {
		return "the script failed: " + err.Error()
	}
	return got
}

// awaitText waits until the page shows words, without reloading it.
func (b *browser) awaitText(words string) {
	b.t.Helper()
	text := ""
	for end := time.Now().Add(appearTimeout); !strings.Contains(text, words); text = b.poll("location.pathname + '\\n' + document.body.innerText") {
		if time.Now().After(end) {
			b.t.Fatalf("after %v the page does not say %q but:\n%s", appearTimeout, words, text)
		}
		time.Sleep(50 * time.Millisecond) // poll interval
	}
}

// awaitValue waits until a JavaScript expression, which may use await, has a value.
func (b *browser) awaitValue(expression, want string, within time.Duration) {
	b.t.Helper()
	code := "(async () => String(" + expression + "))()"
	end := time.Now().Add(within)
	for got := b.poll(code); got != want; got = b.poll(code) {
		if time.Now().After(end) {
			page := b.poll("location.href + '\\n' + document.body.innerText")
			b.t.Fatalf("after %v, %s is %s, want %s; the page is %s", within, expression, got, want, page)
		}
		time.Sleep(50 * time.Millisecond) // poll interval
	}
}

func (b *browser) signIn(account, password string) {
	b.t.Helper()
	b.open("/")
	b.do("sign in", chromedp.SendKeys(chromedp.ID("who"), account), chromedp.SendKeys(chromedp.ID("pass"), password+"\r"),
		chromedp.WaitVisible(chromedp.CSS("#rows, .checklist, .tiles")))
	switch b.script("location.pathname") {
	case "/admin/setup": // a new cluster
		b.open("/received")
	case "/admin": // an administrator without faxes
		b.open("/todo")
	}
}

// checkAccessibility fails the test if axe-core finds violations. FAXMESH_AXE is the path
// of its script.
func (b *browser) checkAccessibility(where string) {
	b.t.Helper()
	path := os.Getenv("FAXMESH_AXE")
	if path == "" {
		return
	}
	if b.script("typeof axe") == "undefined" {
		axe, err := os.ReadFile(path)
		if err != nil {
			b.t.Fatal(err)
		}
		b.script(string(axe) + "\n;''")
	}
	var found []struct {
		ID, Help string
		Nodes    []struct{ HTML string }
	}
	if err := json.Unmarshal([]byte(b.script("axe.run({resultTypes: ['violations']}).then(r => JSON.stringify(r.violations))")), &found); err != nil {
		b.t.Fatal(err)
	}
	for _, v := range found {
		b.t.Errorf("%s: %s: %s, as in %.300s", where, v.ID, v.Help, v.Nodes[0].HTML)
	}
}

// TestBrowsers sends a letter from a browser on one node and sees it arrive in a browser on
// another.
func TestBrowsers(t *testing.T) {
	t.Parallel()
	ground.Long(t, "the tests of node/web")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	north := l.initCluster(t, "north", "100", "101")
	l.exchange(t, lineSpeed)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7580"}
	l.join(t, north, "south", 1)

	reader := tab("http://"+l.ip+":7580", 390, 800)
	reader.signIn("admin", adminPassword)
	reader.open("/all/received")
	reader.awaitText("No faxes here")
	reader.checkAccessibility("an empty list on a phone")

	writer := tab("http://"+l.ip+":7480", 1280, 800)
	writer.open("/new")
	writer.checkAccessibility("the door")
	writer.signIn("admin", adminPassword)
	letter := filepath.Join(t.TempDir(), "letter.txt")
	if err := os.WriteFile(letter, []byte("Dear colleagues,\n\nthe meeting is on Thursday.\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	writer.open("/new")
	writer.do("write a fax", chromedp.SendKeys(chromedp.ID("to"), "101\r"), chromedp.SetUploadFiles(chromedp.ID("file"), []string{letter}))
	writer.awaitText("letter.txt")
	writer.do("see the preview", chromedp.WaitVisible(chromedp.CSS("#preview img")))
	writer.checkAccessibility("a new fax")
	writer.do("send it", chromedp.Click(chromedp.ID("go")), chromedp.WaitVisible(chromedp.ID("rows")))

	reader.awaitText("1 page")
	reader.do("open the fax", chromedp.Click(chromedp.CSS(".row a")), chromedp.WaitVisible(chromedp.CSS("#pane .sheet img")))
	reader.checkAccessibility("a fax on a phone")
	writer.open("/sent")
	writer.awaitText("Sent")
	for _, path := range []string{"/sent", "/all/received", "/me"} {
		writer.open(path)
		writer.checkAccessibility(path)
	}
}
