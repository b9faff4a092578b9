//go:build linux

package scenario

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBrowserImageModes checks that a browser and a terminal ask about a halftone, and that a script gets a note.
// It recognizes each mode by the pages that a script gets with --image.
func TestBrowserImageModes(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	n := l.initCluster(t, "north") // without lines
	admin := n.login(t, "admin", adminPassword)
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", "admin.pw")
	photo, letter := l.photograph(t), l.file(t, "letter.txt", []byte("Dear colleague"))
	pagesTo := func(number string) string {
		t.Helper()
		for _, j := range must(admin.Jobs(t.Context(), fax.JobFilter{}))(t) {
			if j.Number == number {
				return j.Fax.Hash
			}
		}
		return ""
	}

	if got := l.mustRun(t, "faxmesh", "send", "0301", "--join", letter, photo); !strings.Contains(got, "--image darker") {
		t.Errorf("a script got %q", got)
	}
	l.mustRun(t, "faxmesh", "send", "0302", "--join", letter, photo, "--image", "darker")
	automatic, darker := pagesTo("0301"), pagesTo("0302")
	if automatic == darker {
		t.Fatal("Darker has changed nothing")
	}

	if got := l.runAtTerminal(t, "", "send", "0303", "--join", letter, photo); pagesTo("0303") != "" {
		t.Errorf("a terminal sent the fax without an answer: %.300q", got)
	}
	got := l.runAtTerminal(t, "drak\ndarker", "send", "-d", "0303", "-d", "0307", "--join", letter, photo)
	if !strings.Contains(got, "▀") || !strings.Contains(got, "photo.pgm a paper or a photograph?") || pagesTo("0303") != darker {
		t.Errorf("a terminal got %.300q ... %q", got, got[max(len(got)-300, 0):])
	}

	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.compose("0304", photo)
	b.awaitText("Is this a paper or a photograph?")
	b.awaitValue(`[...document.querySelectorAll(".asking img")].filter(img => img.naturalWidth).length`, "2", appearTimeout)
	b.expect(`document.body.innerText.includes("--image")`, "false")
	b.auditPage()
	b.press("#go", "#wrong")
	b.awaitText("choose Darker or Photo")
	b.press("[value=darker]", ".image-modes:not(.asking)")
	b.do("add a file", chromedp.SetUploadFiles(chromedp.ID("file"), []string{letter}), chromedp.WaitVisible(chromedp.CSS(".sheet + .sheet")))
	b.press(".files li:last-child .move", ".sheet + .image-modes") // the choice follows its document
	b.awaitValue(`document.querySelector("[name=base]").value.includes('["images",",darker"]')`, "true", appearTimeout)
	b.open(b.script("location.pathname + location.search")) // the draft keeps it
	b.do("wait for the choice", chromedp.WaitVisible(chromedp.CSS("[value=darker]:checked")))
	b.press("#go", "#rows")
	if pagesTo("0304") != darker {
		t.Error("the browser has not sent the photograph darker")
	}

	l.mustRun(t, "faxmesh", "admin", "policy", "lock", "send.image=auto")
	l.runAtTerminal(t, "darker", "send", "0305", "--join", letter, photo)
	b.compose("0306", photo)
	b.expect(`document.querySelectorAll(".image-modes").length`, "0")
	b.press("#go", "#rows")
	if pagesTo("0305") != automatic {
		t.Error("the locked mode was not applied")
	}
}
