// Package send has the commands that prepare, send and follow outgoing faxes.
package send

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

type app struct{ *cli.App }

// Commands returns the package's commands in the order of the help text.
func Commands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{a.sendCommand(), a.previewCommand(), a.statusCommand(), a.cancelCommand(),
		a.holdCommand(), a.resumeCommand(), a.changeCommand(), a.resendCommand(), a.receiptCommand(), a.answersCommand(), a.coversCommand(), a.signatureCommand()}
}

// AdminCoverCommand returns "admin cover".
func AdminCoverCommand(base *cli.App) *cobra.Command { return (&app{base}).adminCoverCommand() }
