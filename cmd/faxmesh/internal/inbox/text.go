package inbox

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) textCommand() *cobra.Command {
	var wait, asJSON bool
	cmd := &cobra.Command{
		Use:   "text FAX",
		Short: "Print the recognized text and bar codes of a fax",
		Long: `Print the text and the bar codes that were recognized on a received or sent fax.
OCR can misread words and numbers; check them against the page. FAX may be
"latest", the newest received fax.`,
		Example: "  faxmesh text latest --wait\n  faxmesh text 01hq2v --json",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				t, err := c.Text(cmd.Context(), args[0])
				for wait && err == nil && t.State == fax.ReadingPending && cli.NextPoll(cmd.Context()) {
					t, err = c.Text(cmd.Context(), args[0])
				}
				switch {
				case err != nil:
					return err
				case asJSON:
					return a.JSON(t)
				}
				return a.printText(t)
			})
		},
	}
	cmd.Flags().BoolVar(&wait, "wait", false, "wait until a pending fax is read")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) printText(t fax.FaxText) error {
	switch t.State {
	case fax.ReadingPending:
		if len(t.Pages) == 0 {
			return fax.Errorf(fax.Conflict, "the fax has not been read yet; retry, or use --wait")
		}
		fmt.Fprintln(a.Err, "the fax is still being read; for its complete text, use --wait")
	case fax.ReadingNone:
		return fax.Errorf(fax.Conflict, "the fax has not been read: it is not sent yet, or reading was off when it arrived; see: faxmesh admin reading status")
	case fax.ReadingCodes:
		fmt.Fprintln(a.Err, "only bar codes were read, because the node had no tesseract")
	}
	for _, p := range t.Pages {
		a.PrintLine("--- page %d ---", p.Page)
		if p.Failed {
			a.PrintLine("(this page could not be read completely)")
		}
		for _, c := range p.Codes {
			a.PrintLine("bar code (%s): %s", terminal.Clean(c.Kind), terminal.Clean(c.Value))
		}
		for line := range strings.Lines(p.Text) {
			a.PrintLine("%s", terminal.Clean(strings.TrimSuffix(line, "\n")))
		}
	}
	return nil
}
