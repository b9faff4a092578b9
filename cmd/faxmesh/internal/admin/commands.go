// Package admin has the commands that administer and troubleshoot the cluster.
package admin

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

type app struct{ *cli.App }

// Commands returns the package's commands in the order of the help text.
func Commands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{a.adminCommand(), a.doctorCommand()}
}
