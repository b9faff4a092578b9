// Package terminaltest checks that documentation and messages mention only commands that
// exist.
package terminaltest

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

// Named fails the test if README.md, docs or a Go string literal under repoDir mentions a
// subcommand that root does not have.
func Named(t *testing.T, repoDir string, root *cobra.Command) {
	t.Helper()
	root.InitDefaultCompletionCmd() // as Execute does
	seen := 0
	for _, path := range textFiles(t, repoDir) {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(content), "\n") {
			for _, words := range mentions(root.Name(), line, strings.HasSuffix(path, ".go")) {
				seen++
				if missing := unknownCommand(root, words); missing != "" {
					t.Errorf("%s:%d: there is no command %q", path, i+1, missing)
				}
			}
		}
	}
	if seen == 0 {
		t.Errorf("no text under %s names a command of %s", repoDir, root.Name())
	}
}

func textFiles(t *testing.T, top string) (paths []string) {
	paths = []string{filepath.Join(top, "README.md")}
	for _, dir := range []string{"docs", "clientlib", "cluster", "cmd", "modem", "node"} {
		err := filepath.WalkDir(filepath.Join(top, dir), func(path string, e fs.DirEntry, err error) error {
			if err == nil && (strings.HasSuffix(path, ".md") || strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go")) {
				paths = append(paths, path)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return paths
}

var (
	quoted     = regexp.MustCompile("\"(?:[^\"\\\\]|\\\\.)*\"|`[^`]*`")
	backquoted = regexp.MustCompile("`[^`]*`")
	codeBlock  = regexp.MustCompile(`^( {4}|\t)[^ ].*`) // a line of an indented code block
	command    = regexp.MustCompile(`(^|[^/\w.-])(faxmeshd?)((?: [a-z][a-z-]*)+)`)
)

// systemUser matches faxmesh as a user name: after sudo -u, and in a crontab line.
var systemUser = regexp.MustCompile(`(sudo -u|^\s*(?:[0-9*][0-9*,/-]* +){5}) ?faxmesh\b`)

// prose lists words that may follow the program's name in ordinary text without being
// commands.
var prose = []string{
	"activity", "authority", "backup", "cluster", "document", "faxmeshd", "gossip", "has", "ledger", "node",
	"notification", "object", "protocol", "server", "sessions", "simulated", "demo", "pdf-worker",
}

// mentions returns the commands of program that appear in line, each split into words.
// source is true for a line of Go code and false for Markdown.
func mentions(program, line string, source bool) (all [][]string) {
	if !strings.Contains(line, program+" ") { // true of most lines
		return nil
	}
	line = systemUser.ReplaceAllString(line, "$1")
	parts := backquoted.FindAllString(line, -1)
	if source {
		parts = quoted.FindAllString(line, -1)
	} else if listing := codeBlock.FindString(line); listing != "" {
		parts = append(parts, listing)
	}
	for _, part := range parts {
		for _, found := range command.FindAllStringSubmatch(part, -1) {
			if words := strings.Fields(found[3]); found[2] == program {
				all = append(all, words)
			}
		}
	}
	return all
}

// acceptsArg reports whether c, which has subcommands, also accepts word as an argument.
func acceptsArg(c *cobra.Command, word string) bool {
	return c.Args != nil && c.Args(c, []string{word}) == nil
}

// unknownCommand returns argv up to and including its first unknown subcommand, or "" if there
// is none. The arguments of a command without subcommands are ignored.
func unknownCommand(root *cobra.Command, argv []string) string {
	at := root
	for i, word := range argv {
		below := slices.IndexFunc(at.Commands(), func(c *cobra.Command) bool { return c.Name() == word || c.HasAlias(word) })
		switch {
		case below >= 0:
			at = at.Commands()[below]
		case at == root && slices.Contains(prose, word) || at != root && at.Runnable() && (!at.HasSubCommands() || acceptsArg(at, word)):
			return ""
		default:
			return strings.Join(append([]string{root.Name()}, argv[:i+1]...), " ")
		}
	}
	return ""
}
