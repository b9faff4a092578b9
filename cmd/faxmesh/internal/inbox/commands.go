// Package inbox has the commands that read, organize and watch for faxes.
package inbox

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

type app struct{ *cli.App }

// Commands returns the package's commands in the order of the help text.
func Commands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{
		a.inboxCommand(),
		a.searchCommand(),
		a.viewCommand(),
		a.watchCommand(),
		a.notificationsCommand(),
		a.drawersCommand(),
		a.askCommand(),
		a.handOverCommand(),
		a.returnCommand(),
		a.assignCommand(),
		a.unassignCommand(),
		a.markCommand(),
		a.commentCommand(),
		a.triageCommand(),
		a.dismissCommand(),
		a.titleCommand(),
		a.labelCommand(),
		a.rotateCommand(),
		a.splitCommand(),
		a.historyCommand(),
		a.fileCommand(),
		a.filingsCommand(),
		a.destinationsCommand(),
		a.textCommand(),
		a.junkCommand(),
		a.deleteCommand(),
	}
}
