package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Nothing is sent to a server whose fingerprint has changed, and the user gets a warning
// with advice. A new address is compared with the known clusters.
func TestImpostor(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("FAXMESH_HOME", dir)
	if err := os.WriteFile(filepath.Join(dir, "pw"), []byte("correct horse\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cluster, other := clienttest.Start(t, "north", "south"), clienttest.Start(t, "west")
	for _, c := range []*clienttest.Cluster{cluster, other} {
		c.Desk.AddPerson("reception", "correct horse", fax.Individual)
	}
	north, south, west := cluster.Server("north").Addr, cluster.Server("south").Addr, other.Server("west").Addr
	faxmesh := func(want int, args ...string) string {
		t.Helper()
		var out, errs bytes.Buffer
		term := terminal.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs}
		root := newRoot(term)
		root.SetArgs(args)
		if status := term.Execute(t.Context(), root); status != want {
			t.Fatalf("%v ends with status %d, want %d: %s", args, status, want, errs.String())
		}
		return errs.String()
	}
	login := func(want int, server string, flags ...string) string {
		t.Helper()
		return faxmesh(want, append([]string{"login", "reception@" + server, "--password-file", filepath.Join(dir, "pw")}, flags...)...)
	}
	says := func(what, stderr string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if !strings.Contains(stderr, part) {
				t.Errorf("%s: %q is missing in\n%s", what, part, stderr)
			}
		}
	}
	says("the first contact", login(terminal.OK, north), north+" is new to this client; its cluster has the fingerprint")
	forget(t, dir, south)
	says("another server of the cluster", login(terminal.OK, south), south+" is new to this client; it belongs to the same cluster as "+north)
	says("another cluster", login(terminal.OK, west), "WARNING: "+west+" is new", "is not the cluster that you know from", "somebody may be impersonating it")

	known := filepath.Join(dir, home.KnownFile)
	text, err := os.ReadFile(known)
	if err != nil {
		t.Fatal(err)
	}
	right := regexp.MustCompile(`"` + regexp.QuoteMeta(west) + `": "([0-9a-f]{64})"`).FindStringSubmatch(string(text))
	if right == nil {
		t.Fatalf("%s is not known: %s", west, text)
	}
	was := strings.Repeat("ab", 32)
	if err := os.WriteFile(known, bytes.ReplaceAll(text, []byte(right[1]), []byte(was)), 0o600); err != nil {
		t.Fatal(err)
	}
	stderr := login(terminal.Failure, west)
	says("a changed fingerprint", stderr, "WARNING: "+west+" HAS A DIFFERENT FINGERPRINT THAN BEFORE", "Somebody may be impersonating your fax server",
		"Nothing was sent to the server", was, "Ask your administrator", "faxmesh login ACCOUNT@"+west+" --fingerprint "+right[1])
	says("a wrong fingerprint that was named", login(terminal.Failure, west, "--fingerprint", strings.Repeat("cd", 32)), "DOES NOT MATCH --fingerprint")
	says("the new fingerprint, confirmed", login(terminal.OK, west, "--fingerprint", right[1]), "Saved the new fingerprint")
	if stderr := login(terminal.OK, west); strings.Contains(stderr, "WARNING") {
		t.Errorf("the next login: %s", stderr)
	}
}

// forget removes a server's pinned fingerprint.
func forget(t *testing.T, dir, server string) {
	t.Helper()
	path := filepath.Join(dir, home.KnownFile)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`,?\s*"` + regexp.QuoteMeta(server) + `": "[0-9a-f]{64}"`)
	text = regexp.MustCompile(`\{\s*,`).ReplaceAll(line.ReplaceAll(text, nil), []byte("{"))
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
