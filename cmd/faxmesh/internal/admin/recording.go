package admin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) recordingCommand() *cobra.Command {
	var plan calls.Plan
	start := a.recordingState("start", "Record the next calls", func(c *clientlib.Client, ctx context.Context) (calls.Recordings, error) {
		return c.RecordCalls(ctx, &plan)
	})
	start.Flags().StringVar(&plan.Line, "line", "", "record only on this trunk: NODE/LINE, NODE or LINE")
	start.Flags().StringVar(&plan.Number, "number", "", "record only calls from or to this number, or prefix followed by *")
	start.Flags().IntVar(&plan.Calls, "calls", calls.DefaultPlanCalls, "number of calls that each server records")
	start.Flags().IntVar(&plan.Hours, "hours", calls.DefaultPlanHours, "hours after which recording ends anyway")
	start.PreRunE = func(*cobra.Command, []string) error {
		if plan.Calls < 1 || plan.Hours < 1 {
			return terminal.Usagef("--calls and --hours must be at least 1")
		}
		return nil
	}
	stop := a.recordingState("stop", "Record no further calls", func(c *clientlib.Client, ctx context.Context) (calls.Recordings, error) {
		return c.RecordCalls(ctx, nil)
	})
	return terminal.Group(&cobra.Command{
		Use: "recording", Short: "Record calls on SIP trunks as pcap files",
		Long: `Record the next calls on SIP trunks, for Wireshark or "faxmeshd decode".

A recording holds the pages of its call, so these commands also require the
see-all right. It is deleted after 3 days, or with its fax.`,
		Example: `  faxmesh admin recording start --number "+45 33 12 34 56"
  faxmesh admin recording list
  faxmesh admin recording download 06ha174a3k5t0c9e -o call.pcap`,
	}, start, stop, a.recordingState("list", "List the recorded calls", (*clientlib.Client).Recordings), a.downloadRecording())
}

// recordingState returns a command that prints the result of run.
func (a *app) recordingState(use, short string, run func(*clientlib.Client, context.Context) (calls.Recordings, error)) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				l, err := run(c, cmd.Context())
				if err != nil {
					return err
				}
				return a.printRecordings(l, asJSON)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) printRecordings(l calls.Recordings, asJSON bool) error {
	if len(l.Missing) > 0 {
		defer a.Warn(fmt.Errorf("this excludes nodes that did not respond or run an older release: %s", strings.Join(l.Missing, ", ")))
	}
	if asJSON {
		return a.JSON(calls.Recordings{Active: cli.OrEmpty(l.Active), Stored: cli.OrEmpty(l.Stored), Missing: cli.OrEmpty(l.Missing)})
	}
	var active, stored [][]string
	for _, p := range l.Active {
		active = append(active, []string{p.Node, cmp.Or(p.Plan.Line, "any"), cmp.Or(p.Plan.Number, "any"), strconv.Itoa(p.Left), cli.FormatTime(p.Until)})
	}
	if err := a.Table("Recording is off.", "RECORDING LINE NUMBER CALLS-LEFT UNTIL", active); err != nil {
		return err
	}
	for _, r := range l.Stored {
		c, size := r.Call, strings.TrimSpace(cli.FormatSize(r.Size)+" "+r.Problem)
		if r.Problem == calls.RecordingSecret {
			size = "not recorded: PIN"
		}
		stored = append(stored, []string{c.ID, cli.FormatTime(c.At), c.Node + "/" + c.Line, c.Direction, cli.Dash(c.Number), c.Outcome, size})
	}
	a.PrintLine("")
	return a.Table("No recorded calls.", "CALL STARTED LINE DIRECTION NUMBER OUTCOME SIZE", stored)
}

func (a *app) downloadRecording() *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use: "download CALL", Short: "Save a recorded call as a pcap file", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				pcap, err := c.Recording(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				path := cmp.Or(output, args[0]+".pcap")
				err = a.WriteFile(path, func(w io.Writer) error { _, err := w.Write(pcap); return err })
				if err == nil && path != cli.Stdout {
					a.Result("file", path)
					a.PrintLine("saved %s; it is not encrypted and holds the pages of the call", terminal.Clean(path))
				}
				return err
			})
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "file to write, or - for standard output (default CALL.pcap)")
	return cmd
}
