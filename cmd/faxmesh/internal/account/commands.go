// Package account has the commands that log in and manage one's own credentials and settings.
package account

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

type app struct{ *cli.App }

// Commands returns the package's commands in the order of the help text.
func Commands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{a.loginCommand(), a.logoutCommand(), a.whoamiCommand(), a.passwdCommand(), a.totpCommand(), a.apiTokenCommand()}
}

// SettingsCommands returns the commands for the roaming profile and the local settings.
func SettingsCommands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{a.profileCommand(), a.settingsCommand()}
}
