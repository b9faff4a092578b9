package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// A session survives the removal of a node, because every command uses the login's key.
func TestCommandsKeepTheKey(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("FAXMESH_HOME", dir)
	pw := filepath.Join(dir, "pw")
	if err := os.WriteFile(pw, []byte("correct horse\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	cluster := clienttest.Start(t, "north")
	cluster.Desk.AddPerson("reception", "correct horse", fax.Individual)
	faxmesh := func(want int, args ...string) {
		t.Helper()
		var out, errs bytes.Buffer
		term := terminal.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs}
		root := newRoot(term)
		root.SetArgs(args)
		if status := term.Execute(t.Context(), root); status != want {
			t.Errorf("%v ends with status %d, want %d: %s", args, status, want, errs.String())
		}
	}
	faxmesh(terminal.OK, "login", "reception@"+cluster.Server("north").Addr, "--password-file", pw)
	cluster.Desk.ChangeKey()
	p := home.Profile{Dir: dir}
	l, err := p.SavedLogin()
	if err != nil {
		t.Fatal(err)
	}
	older := l
	older.Key = nil // as saved by an older client
	if err := p.SaveSession(older); err != nil {
		t.Fatal(err)
	}
	faxmesh(terminal.NoLogin, "status")
	if err := p.SaveSession(l); err != nil {
		t.Fatal(err)
	}
	faxmesh(terminal.OK, "status")
	faxmesh(terminal.OK, "inbox")
}
