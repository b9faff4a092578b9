package admin

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) readingCommand() *cobra.Command {
	var wait, asJSON bool
	status := &cobra.Command{
		Use: "status", Short: "Show which servers read faxes, and how many faxes remain", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				p, err := c.ReadingProgress(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(p)
				}
				a.PrintFields([][2]string{
					{"Text and codes", describeReaders(p)},
					{"Codes only", strings.Join(p.CodeNodes, ", ")},
					{"New faxes", fmt.Sprintf("%d pending", p.Pending)},
					{"Existing faxes", describeProgress(p)},
				})
				return nil
			})
		},
	}
	status.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	start := &cobra.Command{
		Use: "start", Short: "Read the existing faxes that have no text", Args: cobra.NoArgs,
		Long: `Read the received and sent faxes that have no text, such as those from before
tesseract was installed. The servers do so in the background, after new faxes, and
continue after a restart.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.ReadExisting(cmd.Context()); err != nil {
					return err
				}
				for shown := ""; ; {
					p, err := c.ReadingProgress(cmd.Context())
					if err != nil {
						return err
					}
					if line := describeRemaining(p); line != shown {
						a.PrintLine("%s", line)
						shown = line
					}
					if !wait || !p.Running && p.Pending == 0 || !cli.NextPoll(cmd.Context()) {
						return cmd.Context().Err()
					}
				}
			})
		},
	}
	start.Flags().BoolVar(&wait, "wait", false, "print the progress until all are read")
	return terminal.Group(&cobra.Command{Use: "reading", Short: "Recognize the text and bar codes of existing faxes",
		Example: "  faxmesh admin reading start --wait\n  faxmesh admin reading status"}, status, start)
}

// describeReaders names the nodes that recognize text, or the remedy if there are none. A node with
// reading turned on reads bar codes even without tesseract.
func describeReaders(p fax.ReadingProgress) string {
	switch {
	case len(p.OCRNodes) > 0:
		return strings.Join(p.OCRNodes, ", ")
	case len(p.CodeNodes) > 0:
		return "no node; install tesseract-ocr, check READING.TESSERACT and restart"
	}
	return "no node; reading is off, so set READING.ON=1"
}

// describeRemaining is like describeProgress, but allows for new faxes. The pass over the existing
// faxes counts those as done, because they are already queued.
func describeRemaining(p fax.ReadingProgress) string {
	p.Existing = max(p.Existing, p.Pending)
	p.Done = max(p.Done-p.Pending, 0)
	p.Running = p.Running || p.Pending > 0
	return describeProgress(p)
}

func describeProgress(p fax.ReadingProgress) string {
	if p.Running {
		return fmt.Sprintf("%d of %d faxes done; reading continues", p.Done, p.Existing)
	}
	return fmt.Sprintf("%d of %d faxes done", p.Done, p.Existing)
}
