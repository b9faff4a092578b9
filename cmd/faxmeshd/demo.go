package main

import (
	"log/slog"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmeshd/demo"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) demoCommand() *cobra.Command {
	var opt demo.Options
	var level string
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a demo with three sites that you can cut off",
		Long: `Run three sites in this process, on loopback, with simulated links and
telephone lines, until Ctrl-C. In the browser, you can cut off a site, switch
off a server and watch the faxes arrive. No configuration, root access or
hardware is needed.

With --once or --json, a script takes your place. It sends faxes by modem and
over SIP, stops a server and cuts off a site. Each step is printed and checked.
With --once the demo then exits, with status 0 if all steps succeeded.`,
		Example: `  faxmeshd demo
  faxmeshd demo --once --json
  faxmeshd demo --speed 1 --data demo`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if !(opt.Speed > 0 && opt.Speed <= maxSpeed) {
				return terminal.Usagef("--speed must be above 0 and at most %d", maxSpeed)
			}
			opt.Out, opt.Log = a.Out, slog.New(slog.DiscardHandler)
			if level != "" {
				if opt.Log, err = a.logger("text", level); err != nil {
					return err
				}
			}
			return demo.Run(cmd.Context(), opt)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&opt.Once, "once", false, "run the script, and exit after its last step")
	f.BoolVar(&opt.JSON, "json", false, "run the script, and print its steps as JSON lines")
	f.Float64Var(&opt.Speed, "speed", demo.DefaultSpeed, "speed of the simulated lines, as a multiple of real time")
	f.StringVar(&opt.Data, "data", "", "directory for the servers' data (default: a temporary directory)")
	f.StringVar(&level, "log-level", "", "print the servers' logs at this level: debug, info, warn or error (default: off)")
	_ = cmd.MarkFlagDirname("data") // fails only for an unknown flag
	return cmd
}
