package main

import (
	"testing"

	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/cmd/terminal/terminaltest"
)

// Every command that the docs and messages mention exists.
func TestNamedCommands(t *testing.T) {
	terminaltest.Named(t, "../..", newRoot(terminal.System()))
}

func TestSupersededCommandsAreHidden(t *testing.T) {
	for _, name := range []string{"adopt-store", "mail", "directory"} {
		cmd, _, err := newRoot(terminal.Terminal{}).Find([]string{name})
		if err != nil || !cmd.Hidden {
			t.Errorf("%s is missing, or listed in help: %v", name, err)
		}
	}
}
