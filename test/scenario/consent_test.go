//go:build linux

package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/sys/unix"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

const lossyText = "Take \U00013000 tablets\n" // no font has this hieroglyph

// runAtTerminal runs faxmesh with a terminal as its input, on which answer has been typed.
func (l *lab) runAtTerminal(t *testing.T, answer string, args ...string) string {
	keyboard := must(os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0))(t)
	defer keyboard.Close()
	if err := unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	input := must(os.OpenFile(fmt.Sprint("/dev/pts/", must(unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN))(t)), os.O_RDWR|unix.O_NOCTTY, 0))(t)
	defer input.Close()
	must(keyboard.WriteString(answer + "\n"))(t)
	cmd := exec.CommandContext(t.Context(), filepath.Join(binDir, "faxmesh"), args...)
	cmd.Dir, cmd.Env, cmd.Stdin = l.dir, append(os.Environ(), "FAXMESH_HOME="+l.path("home")), input
	output, _ := cmd.CombinedOutput() // the caller checks the text
	return string(output)
}

// TestConsent sends documents with warnings from a script and a terminal, with whole-documents off.
// TestSubmissionTable covers the default.
func TestConsent(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	n := l.initCluster(t, "north") // without lines
	admin := n.login(t, "admin", adminPassword)
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", l.file(t, "admin.pw", []byte(adminPassword)))
	l.mustRun(t, "faxmesh", "admin", "setting", "set", "whole-documents", "off")
	pdf := func(extra string) []byte {
		w, page := new(pdftest.Writer), pdftest.Text("Findings")
		page.Extra = extra
		return w.Document(w.Page(page))
	}
	lossy, joined := l.file(t, "lossy.txt", []byte(lossyText)), l.file(t, "joined.pdf", slices.Concat(pdf(""), pdf("")))
	marked := l.file(t, "marked.pdf", pdf("/Annots[<</Type/Annot/Subtype/Redact/Rect[50 700 200 800]>>]"))
	both := l.file(t, "both.pdf", pdf("/Annots[<</Type/Annot/Subtype/Redact/Contents(why)/Rect[50 700 200 800]>>]"))
	faxes := 0
	for _, c := range []struct {
		answer string // "" for a script
		args   []string
		want   string
		sent   bool
	}{
		{"", []string{lossy}, "no font has", true},
		{"", []string{lossy, "--whole"}, "cannot be faxed completely", false},
		{"", []string{joined, "--whole"}, "2 pages", true},
		{"", []string{marked, "--allow-incomplete"}, "add --allow-unredacted", false},
		{"", []string{marked, "--allow-unredacted"}, "redaction mark", true},
		{"", []string{both, "--whole"}, "add --allow-unredacted --allow-incomplete", false},
		{"", []string{joined, marked, lossy}, "not sent either: " + lossy, true},
		{"", []string{joined, marked, "--join"}, marked + " to 0301: the author meant to remove content: file 2:", false},
		{"", []string{joined, lossy, "--join", "--whole"}, `"lossy.txt" cannot be faxed completely`, false},
		{"y", []string{lossy}, "Send it anyway?", true},
		{"no", []string{lossy}, "Send it anyway?", false},
		{"yes", []string{lossy}, "Send it anyway?", true},
		{"yes", []string{lossy, "--whole"}, "cannot be faxed completely", false},
		{"no", []string{joined}, "2 joined PDF documents", true},
		{"no", []string{marked}, "meant to remove", false},
		{"yes", []string{marked}, "meant to remove", true},
	} {
		args, output := append([]string{"send", "0301"}, c.args...), ""
		if c.answer == "" {
			output, _ = l.runCommand(t, nil, "faxmesh", args...)
		} else {
			output = l.runAtTerminal(t, c.answer, args...)
		}
		before := faxes
		faxes = len(must(admin.Jobs(t.Context(), fax.JobFilter{}))(t))
		if !strings.Contains(output, c.want) || (faxes > before) != c.sent {
			t.Errorf("%q with the answer %q made %d faxes and printed:\n%s", c.args, c.answer, faxes-before, output)
		}
	}
}

// TestBrowserConsent checks that a consent holds only for the documents that it was given for, and
// that a harmless note needs none.
func TestBrowserConsent(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestSubmissionTable")
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	admin := l.initCluster(t, "north").login(t, "admin", adminPassword)
	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.compose("0301", l.file(t, "first.txt", []byte(lossyText)))
	b.press("#go", "[name=consent]")
	b.auditPage()
	b.press("[name=consent]", "[name=consent]:checked")
	b.do("add a file", chromedp.SetUploadFiles(chromedp.ID("file"), []string{l.file(t, "second.txt", []byte("Also "+lossyText))}))
	b.awaitText("2 pages")
	b.press("#go", "[name=consent]:not(:checked)")
	if jobs := must(admin.Jobs(t.Context(), fax.JobFilter{}))(t); len(jobs) > 0 {
		t.Fatalf("sent without consent: %+v", jobs)
	}
	b.press("[name=consent]", "[name=consent]:checked")
	b.press("#go", "#rows")

	one := pdftest.Document(pdftest.Text("Findings"))
	b.compose("0301", l.file(t, "joined.pdf", slices.Concat(one, one)))
	b.awaitText("2 joined PDF documents")
	b.press("#go", "#rows")
	waitUntil(t, "both faxes are queued", commandTimeout, func() bool { return len(must(admin.Jobs(t.Context(), fax.JobFilter{}))(t)) == 2 })
}
