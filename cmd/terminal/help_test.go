package terminal

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestHelpSection(t *testing.T) {
	leaf := func(name string) *cobra.Command {
		return &cobra.Command{Use: name, Short: "Run " + name, Run: func(*cobra.Command, []string) {}}
	}
	for args, want := range map[string]string{
		"--help":       "\n\nAvailable Commands:\n\nSend faxes:\n  send        Run send\n\nAdminister:\n  admin       Run admin\n\nOther commands:\n  completion ",
		"admin --help": "\n\nAvailable Commands:\n\nAccounts:\n  user        Run user\n\nFlags:",
	} {
		root, admin := Group(leaf("fax")), Group(leaf("admin"))
		HelpSection(admin, "Accounts", leaf("user"))
		HelpSection(root, "Send faxes", leaf("send"))
		HelpSection(root, "Administer", admin)
		var out bytes.Buffer
		Terminal{Out: &out, Err: &out}.Execute(t.Context(), withArgs(root, strings.Fields(args)...))
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: %q is not in\n%s", args, want, &out)
		}
	}
}

func TestCommonFlags(t *testing.T) {
	for args, want := range map[string]string{
		"send --help":       `^Send a fax\.\n\nUsage:.*\nFlags:\n +--wait +\n +--cover\n\nMore flags:\n +--allow +\n +-h, --help[^\n]*\n\n.*\n\nDetails\.\n$`,
		"help send":         `--cover\n\nMore flags:`,
		"send later --help": `\nFlags:\n +-h, --help[^\n]*\n$`,
	} {
		send := Group(&cobra.Command{Use: "send", Long: "Send a fax.\n\nDetails."}, Group(&cobra.Command{Use: "later"}))
		for _, name := range []string{"allow", "cover", "wait"} {
			send.Flags().Bool(name, false, "")
		}
		root := Group(&cobra.Command{Use: "fax"}, send)
		CommonFlags(root, map[string]string{"send": "wait cover"})
		var out bytes.Buffer
		Terminal{Out: &out, Err: &out}.Execute(t.Context(), withArgs(root, strings.Fields(args)...))
		if !regexp.MustCompile("(?s)" + want).Match(out.Bytes()) {
			t.Errorf("%s: no match for %s in\n%s", args, want, &out)
		}
	}
}
