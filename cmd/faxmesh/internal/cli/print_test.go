package cli

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// unsafeText holds sequences that a terminal interprets or hides.
var unsafeText = []string{"\x1b[2J", "\x1b]0;title\x07", "\u009b31m", "\u0090q\u009c", "\x7f", "\r", "\n", "\b\b", "\u202etxt", "\u2066", "\u200b", "\u200f", "\ufeff", "\u00ad", "\U000e0041"}

// JSON output contains nothing that a terminal interprets, and still decodes to the
// original text.
func TestJSONEscapesControls(t *testing.T) {
	title := "Größe 👩 漢字 <b>&" + strings.Join(unsafeText, " ")
	for name, show := range map[string]func(*App, any) error{
		"whole": (*App).JSON,
		"line":  (*App).JSONLine,
	} {
		var out bytes.Buffer
		if err := show(&App{Terminal: terminal.Terminal{Out: &out}}, fax.Job{ID: "1", Title: title}); err != nil {
			t.Fatal(err)
		}
		for _, r := range out.String() {
			if r != '\n' && !unicode.IsPrint(r) {
				t.Errorf("%s: %U is printed as it is", name, r)
			}
		}
		if !strings.Contains(out.String(), "Größe 👩 漢字") {
			t.Errorf("%s: printable text is escaped: %s", name, &out)
		}
		var back fax.Job
		if err := json.Unmarshal(out.Bytes(), &back); err != nil || back.Title != title {
			t.Errorf("%s: read back as %q, %v", name, back.Title, err)
		}
	}
}

// Errors can contain untrusted text, so they are sanitized too.
func TestErrorsAreSanitized(t *testing.T) {
	var out bytes.Buffer
	terminal.Terminal{Err: &out}.Report(home.Program, fax.Errorf(fax.BadLogin, "logged out: %s\nand more", strings.Join(unsafeText, " ")))
	for _, r := range out.String() {
		if r != '\n' && !unicode.IsPrint(r) {
			t.Errorf("%U is printed as it is", r)
		}
	}
	if !strings.Contains(out.String(), "\n  and more\n") {
		t.Errorf("error lines were joined: %q", &out)
	}
}

func TestCleanReplacesControls(t *testing.T) {
	if got := terminal.Clean("a\x1b[31mb\r\nc\u202eд 世"); got != "a?[31mb??c?д 世" {
		t.Errorf("%q", got)
	}
}
