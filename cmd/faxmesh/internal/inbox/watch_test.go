//go:build unix

package inbox

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// The --exec command gets the event in its environment and on standard input. Untrusted
// text is never executed.
func TestHook(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	evil := "'; touch harm; $(touch harm) `touch harm` \"; touch harm #\nFAXMESH_EVENT=x"
	d := clientlib.Delivery{Via: clientlib.ViaCallback, Node: "north",
		Event: fax.Event{Seq: 7, Kind: fax.EventReceived, Fax: evil, Node: evil, Number: evil, Text: evil, By: evil, Account: evil}}
	var errs bytes.Buffer
	h := hook{`printf '%s\n' "$FAXMESH_EVENT" "$FAXMESH_EVENT_SEQ" "$FAXMESH_EVENT_TEXT" > seen; cat > input; echo said`, &errs}
	if err := h.run(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	seen, err := os.ReadFile("seen")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(seen), "\n")
	if lines[0] != "received" || lines[1] != "7" || !strings.Contains(lines[2], "$(touch harm)") || len(lines) != 4 {
		t.Errorf("the environment is %q", lines)
	}
	input, err := os.ReadFile("input")
	if err != nil || !bytes.HasPrefix(input, []byte(`{"`)) || bytes.Count(input, []byte("\n")) != 1 || !bytes.Contains(input, []byte(`"seq":7`)) {
		t.Errorf("the input is %q, %v", input, err)
	}
	if errs.String() != "said\n" {
		t.Errorf("output is %q", errs.String())
	}
	if _, err := os.Stat(filepath.Join(dir, "harm")); err == nil {
		t.Error("untrusted text was executed")
	}
	if err := (hook{"exit 3", &errs}).run(t.Context(), d); err == nil || !strings.Contains(err.Error(), "event 7") {
		t.Errorf("a command that fails: %v", err)
	}
}

func TestEventLink(t *testing.T) {
	const web = "https://fax.example"
	for _, tc := range []struct {
		web   string
		event fax.Event
		want  string
	}{
		{web, fax.Event{Kind: fax.EventReceived, Fax: "r/1?"}, web + "/fax/r%2F1%3F"},
		{web, fax.Event{Kind: fax.EventDeleted, Fax: "r1"}, web},
		{web, fax.Event{Kind: fax.EventMessage}, web},
		{"", fax.Event{Kind: fax.EventReceived, Fax: "r1"}, ""},
	} {
		if got := eventLink(tc.web, tc.event); got != tc.want {
			t.Errorf("%+v: got %q, want %q", tc.event, got, tc.want)
		}
	}
}

// Empty drawers are omitted.
func TestDescribeChanges(t *testing.T) {
	counts := []fax.Count{{Drawer: fax.Pending, Total: 2}, {Drawer: fax.Sent}, {Drawer: fax.Received, Total: 12, Unseen: 3},
		{Department: "wards", Drawer: fax.Received, Total: 1, Unseen: 1}, {All: true, Drawer: fax.Received}}
	for _, tc := range []struct {
		changed fax.Changed
		want    []string
	}{
		{fax.Changed{}, nil},
		{fax.Changed{Profile: true}, []string{"your profile was changed elsewhere; see: faxmesh profile"}},
		{fax.Changed{Books: []string{""}}, []string{"another client changed the address book: your own"}},
		{fax.Changed{Books: []string{"", "Cou\x1b[2Jrts"}}, []string{"another client changed the address books: your own, Cou" + terminal.Clean("\x1b") + "[2Jrts"}},
		{fax.Changed{Counts: counts}, []string{"drawers of own: pending 2, received 12 (3 new); wards: received 1 (1 new)"}},
		{fax.Changed{Counts: counts[1:2]}, []string{"drawers: all are empty"}},
	} {
		if got := describeChanges(tc.changed); !slices.Equal(got, tc.want) {
			t.Errorf("%+v: %q, want %q", tc.changed, got, tc.want)
		}
	}
}

// On a narrow terminal the route is dropped before the event is truncated.
func TestFitEventLine(t *testing.T) {
	for width, want := range map[int]string{30: "fax 1 is sent  [callback]", 20: "fax 1 is sent", 10: "fax 1 is …"} {
		if line, route := fitEventLine("fax 1 is sent", "  [callback]", width); line+route != want {
			t.Errorf("%d columns: %q, want %q", width, line+route, want)
		}
	}
}

func TestRouteDetail(t *testing.T) {
	stderr := map[string]bool{}
	for _, d := range []clientlib.Delivery{
		{Via: clientlib.ViaCallback, Node: "north", Event: fax.Event{Node: "north"}},
		{Via: clientlib.ViaCallback, Node: "north", Event: fax.Event{Node: "south"}},
		{Via: clientlib.ViaConnection, Node: "north"},
		{Via: clientlib.ViaCatchUp, Node: "north"},
	} {
		stderr[routeDetail(d)] = true
	}
	if len(stderr) != 4 {
		t.Errorf("%d distinct descriptions of four routes: %v", len(stderr), stderr)
	}
}

// A sound name is never a path, an option or a script.
func TestSoundNames(t *testing.T) {
	for name, ok := range map[string]bool{"message-new-instant": true, "Windows Notify": true, "": false, "../x": false, "-x": false, "a'b": false, strings.Repeat("a", 65): false} {
		if cli.ValidSoundName(name) != ok {
			t.Errorf("%q is a valid name: %v", name, !ok)
		}
	}
	for _, system := range []string{"linux", "darwin", "windows"} {
		program, args, env := player(system, "chimes")
		if program == "" || !strings.Contains(strings.Join(append(args, env...), " "), "chimes") {
			t.Errorf("%s: %s %q %q", system, program, args, env)
		}
	}
}
