package main

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func TestFormerCommandNames(t *testing.T) {
	for former, current := range map[string]string{
		"admin dialogue":  "admin call-log",
		"book group take": "book group remove-member",
		"withdraw":        "unassign",
	} {
		root := newRoot(terminal.Terminal{})
		alias, cmd := mustFind(root, former), mustFind(root, current)
		if alias.Short != cmd.Short || !alias.Runnable() || alias.Flags().FlagUsages() != cmd.Flags().FlagUsages() {
			t.Errorf("%s is not an alias of %s", former, current)
		}
		help := cmd.Parent().UsageString()
		if strings.Contains(help, "\n  "+alias.Name()+" ") || !strings.Contains(help, "\n  "+cmd.Name()+" ") {
			t.Errorf("help must list %s but not %s:\n%s", current, former, help)
		}
	}
}

func TestFormerFlagNames(t *testing.T) {
	for _, c := range []struct{ command, former, current, value string }{
		{"admin account passwd", "void-tokens", "revoke-tokens", "true"},
		{"admin blocked add", "why", "reason", "private"},
		{"admin passwords", "previous", "history", "5"},
		{"profile set", "other", "allow-unknown", "true"},
		{"receipt verify", "authority", "ca-file", "ca.pem"},
	} {
		for _, name := range []string{c.former, c.current} {
			cmd := mustFind(newRoot(terminal.Terminal{}), c.command)
			if err := cmd.ParseFlags([]string{"--" + name + "=" + c.value}); err != nil {
				t.Fatalf("%s --%s: %v", c.command, name, err)
			}
			if f := cmd.Flags().Lookup(c.current); !f.Changed || f.Value.String() != c.value {
				t.Errorf("%s --%s does not set --%s", c.command, name, c.current)
			}
			if help := cmd.UsageString(); strings.Contains(help, "--"+c.former) {
				t.Errorf("help lists --%s:\n%s", c.former, help)
			}
		}
	}
}

// Every command of the two long lists belongs to a help section.
func TestHelpSections(t *testing.T) {
	root := newRoot(terminal.Terminal{})
	for _, cmd := range append(mustFind(root, "admin").Commands(), root.Commands()...) {
		if cmd.GroupID == "" && !cmd.Hidden {
			t.Errorf("%s is in no help section", cmd.CommandPath())
		}
	}
}

func TestSupersededCommandsAreHidden(t *testing.T) {
	for _, path := range []string{"admin account rights", "admin webhook deliveries"} {
		if !mustFind(newRoot(terminal.Terminal{}), path).Hidden {
			t.Errorf("help lists %s", path)
		}
	}
}
