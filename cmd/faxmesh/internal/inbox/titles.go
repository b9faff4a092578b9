package inbox

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) titleCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "title FAX TITLE",
		Short: "Give a received fax a title",
		Long: `Set the title under which everybody sees and finds a received fax, of up to 256
bytes. An empty title removes it. FAX may be "latest", the newest received fax.`,
		Example: `  faxmesh title latest "Referral for A. Meyer"`,
		Args:    cobra.ExactArgs(2), ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				if err := c.SetTitle(cmd.Context(), args[0], args[1]); err != nil {
					return err
				}
				a.PrintLine("set the title of fax %s", terminal.Clean(args[0]))
				return nil
			})
		},
	}
}

func (a *app) labelCommand() *cobra.Command {
	var none bool
	cmd := &cobra.Command{
		Use:   "label FAX [LABEL...]",
		Short: "Set the labels of a received fax",
		Long: `Replace the labels under which everybody sees and finds a received fax. A fax has up
to 16 labels of up to 100 bytes. FAX may be "latest", the newest received fax.`,
		Example: `  faxmesh label latest urgent "case 2291"
  faxmesh label 01hq2v --none`,
		Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			if none != (len(args) == 1) {
				return terminal.Usagef("give either labels or --none")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				if err := c.SetLabels(cmd.Context(), args[0], args[1:]); err != nil {
					return err
				}
				a.PrintLine("set the labels of fax %s", terminal.Clean(args[0]))
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&none, "none", false, "remove all labels")
	return cmd
}

// withLabels returns a fax's title followed by its labels in brackets.
func withLabels(title string, labels []string) string {
	for _, label := range labels {
		title += " [" + label + "]"
	}
	return strings.TrimSpace(title)
}
