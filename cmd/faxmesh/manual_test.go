package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/cmd/terminal/terminaltest"
)

// The table in docs/reference/rights.md must list every command that contacts a node. Package desk
// tests that the rights in it are correct.
func TestRightsOfCommands(t *testing.T) {
	manual, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "rights.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, found := strings.Cut(string(manual), "| `faxmesh` |")
	table, _, _ = strings.Cut(table, "\n\n")
	if !found {
		t.Fatal("there is no table")
	}
	named := map[string]bool{"preview": true} // works offline
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		if len(cells) < 2 {
			continue
		}
		for _, typed := range regexp.MustCompile("`[^`]+`").FindAllString(cells[1], -1) {
			words := regexp.MustCompile(` (--|[A-Z]).*`).ReplaceAllString(strings.Trim(typed, "`"), "")
			named[words] = true
		}
	}
	var look func(cmd *cobra.Command)
	look = func(cmd *cobra.Command) {
		for _, sub := range cmd.Commands() {
			path := strings.TrimPrefix(sub.CommandPath(), home.Program+" ")
			switch {
			case sub.Hidden, named[path]:
			case renamedCommands[path] != "" && named[strings.TrimSuffix(path, sub.Name())+renamedCommands[path]]: // listed under its former name
			case sub.HasSubCommands():
				look(sub)
			default:
				t.Errorf("the rights table lacks %s %s", home.Program, path)
			}
		}
	}
	look(newRoot(terminal.Terminal{}))
}

// Every command mentioned in the docs or in a message must exist.
func TestMentionedCommandsExist(t *testing.T) {
	terminaltest.Named(t, "../..", newRoot(terminal.System()))
}
