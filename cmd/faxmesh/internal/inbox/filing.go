package inbox

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) fileCommand() *cobra.Command {
	var r fax.FilingRequest
	var wait, asJSON bool
	cmd := &cobra.Command{
		Use:   "file FAX DESTINATION [[PAGES] FIELD=VALUE...]...",
		Short: "File a received fax into a records system",
		Long: `File a received fax into one of "faxmesh destinations". Each PAGES starts a paper,
which becomes a fax of its own with the fields that follow. If one paper is invalid,
none is filed. A paper that the destination refuses returns to the inbox.

If the destination has a lookup, the recognized text is compared with each paper's
person. A page that confirms another registered person stops the filing.`,
		Example: `  faxmesh file 01hq2v records Patient=2047713 Kind=Referral --wait
  faxmesh file 01hq2v records --leave-out 1 2-3 Patient=2047713 4 Patient=3158824`,
		Args:              cobra.MinimumNArgs(2),
		ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if r.Key == "" && cmd.Flags().Changed("idempotency-key") {
				return terminal.Usagef("--idempotency-key is empty; give a key, or leave the flag out")
			}
			r.Fax = args[0]
			r.Papers, err = parsePapers(args[1], args[2:])
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				filings, err := c.File(cmd.Context(), r)
				switch {
				case fax.KindOf(err) == fax.Duplicate:
					return fmt.Errorf("%w\nto file the pages again, add --again", err)
				case fax.KindOf(err) == fax.Unconfirmed:
					return fmt.Errorf("%w\nlook at the pages; to file them for this person nevertheless, add --allow-unconfirmed", err)
				case err != nil:
					return err
				}
				for i := range filings {
					if filings[i].Evidence == fax.EvidenceUnconfirmed {
						a.Warn(fmt.Errorf("check the pages of fax %s: none confirms the person, or one may be about somebody else", filings[i].Fax))
					}
					err = cmp.Or(err, checkFiling(cmd.Context(), c, &filings[i], wait))
				}
				return cmp.Or(a.printFilings(filings, asJSON), err)
			})
		},
	}
	cmd.Flags().Func("leave-out", "`pages` that need no filing, such as a cover page", func(ranges string) error {
		pages, err := pageNumbers(ranges)
		r.LeftOut = append(r.LeftOut, pages...)
		return err
	})
	cmd.Flags().StringVar(&r.Key, "idempotency-key", "", "unique key; repeating the command with the same key files nothing twice")
	cmd.Flags().BoolVar(&r.Confirm, "again", false, "file pages that the destination has or may have")
	cmd.Flags().BoolVar(&r.Strict, "strict", false, "also stop unless a page confirms the person, and none seems to be another's")
	cmd.Flags().BoolVar(&r.AllowUnconfirmed, "allow-unconfirmed", false, "file pages that may be about somebody else")
	cmd.Flags().BoolVarP(&wait, "wait", "w", false, "wait until each paper is delivered or has failed")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// parsePapers reads the fields of a whole fax, or page ranges that are each followed by their fields.
func parsePapers(destination string, args []string) ([]fax.Paper, error) {
	papers := []fax.Paper{{Destination: destination, Fields: map[string]string{}}}
	for _, arg := range args {
		if strings.Contains(arg, "=") {
			if err := cli.AddField(papers[len(papers)-1].Fields, arg); err != nil {
				return nil, err
			}
			continue
		}
		pages, err := pageNumbers(arg)
		if err != nil || len(papers[0].Fields) > 0 {
			return nil, terminal.Usagef("unexpected %.60q: give pages such as 2-3 before their fields, and quote a field with spaces", arg)
		}
		papers = append(papers, fax.Paper{Pages: pages, Destination: destination, Fields: map[string]string{}})
	}
	if len(papers) > 1 {
		return papers[1:], nil
	}
	return papers, nil
}

// checkFiling returns an error if f has failed. With wait, it first updates f until it has ended.
func checkFiling(ctx context.Context, c *clientlib.Client, f *fax.Filing, wait bool) error {
	for wait && f.State == fax.DeliveryPending {
		all, err := c.Filings(ctx, f.Fax)
		i := slices.IndexFunc(all, func(now fax.Filing) bool { return now.ID == f.ID })
		if i < 0 {
			return cmp.Or(err, fmt.Errorf("fax %s no longer has this filing", f.Fax))
		}
		*f = all[i]
		if f.State == fax.DeliveryPending && !cli.NextPoll(ctx) {
			return ctx.Err()
		}
	}
	if f.State == fax.DeliveryFailed || f.State == fax.DeliveryCancelled {
		return fmt.Errorf("fax %s was not filed: %s", f.Fax, terminal.Clean(f.Reason))
	}
	return nil
}

func (a *app) printFilings(filings []fax.Filing, asJSON bool) error {
	if asJSON {
		return a.JSON(cli.OrEmpty(filings))
	}
	var rows [][]string
	for _, f := range filings {
		var values []string
		for _, v := range f.Fields {
			values = append(values, v.Name+"="+v.Value)
		}
		rows = append(rows, []string{f.Fax, f.Destination, cli.Dash(strings.Join(values, ", ")), string(f.State), cli.Dash(f.Reason + f.Warning)})
	}
	return a.Table("No filings. Selected pages are filed under the ID of their own fax.", "FAX DESTINATION FIELDS STATE REASON", rows)
}

func (a *app) filingsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:               "filings FAX",
		Short:             "Show where a fax was filed, and the outcome",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				filings, err := c.Filings(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				return a.printFilings(filings, asJSON)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) destinationsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "destinations", Short: "List the records systems into which you may file"}
	return a.ListDestinations(cmd, (*clientlib.Client).UsableDestinations, "DESTINATION", func(d fax.FilingDestination) []string {
		return []string{d.Name}
	})
}
