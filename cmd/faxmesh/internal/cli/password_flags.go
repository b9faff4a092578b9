package cli

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const passwordFlagsHint = "use --password-stdin or --password-file"

// PasswordSource reads a password as the flags specify, or from a prompt.
type PasswordSource struct {
	stdin bool
	File  string
}

func (s *PasswordSource) Flags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&s.stdin, "password-stdin", false, "read the password from the first line of standard input")
	cmd.Flags().StringVar(&s.File, "password-file", "", "read the password from the first line of this file")
	cmd.MarkFlagsMutuallyExclusive("password-stdin", "password-file")
}

// DocumentPassword is the path of a file with the password for encrypted documents.
type DocumentPassword string

func (p *DocumentPassword) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar((*string)(p), "password-file", "", "read the password for encrypted documents from the first line of this file")
}

// Read returns the password in --password-file, or "" without that flag.
func (p DocumentPassword) Read() (string, error) {
	if p == "" {
		return "", nil
	}
	return terminal.PasswordFile(string(p))
}

func (s *PasswordSource) Given() bool { return s.stdin || s.File != "" }

// Read returns the password from --password-file or --password-stdin, or else prompts once.
func (s *PasswordSource) Read(t terminal.Terminal, prompt string) (string, error) {
	if s.Given() {
		return s.fromFlags(t)
	}
	return t.Ask(prompt, passwordFlagsHint)
}

// ReadNew returns a new password from --password-file or --password-stdin, or else prompts
// twice.
func (s *PasswordSource) ReadNew(t terminal.Terminal, prompt string) (string, error) {
	if s.Given() {
		return s.fromFlags(t)
	}
	return t.AskTwice(prompt, passwordFlagsHint)
}

func (s *PasswordSource) fromFlags(t terminal.Terminal) (string, error) {
	if s.stdin {
		return terminal.PasswordLine(t.In)
	}
	return terminal.PasswordFile(s.File)
}
