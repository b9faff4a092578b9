//go:build !unix

package hylafax

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

// Commands returns no commands, because HylaFAX runs only on Unix.
func Commands(*cli.App) []*cobra.Command { return nil }
