package inbox

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) searchCommand() *cobra.Command {
	q := fax.Query{Locale: fax.Locale{Zone: time.Local}}
	var drawer, tray string
	var asJSON, withNear bool
	var part cli.Paging
	cmd := &cobra.Command{
		Use:   "search [WORD...]",
		Short: "Search received and outgoing faxes",
		Long: `List the faxes that match all words, newest first, from every drawer that you may
see. A word matches part of a name, number, title or comment, or a date in this
computer's time zone. It also matches labels, and the start of a word on the pages;
the column TEXT then shows the passage. Trash and junk are searched only with --tray.

Near matches, such as a misread letter, may concern somebody else. They follow,
labelled, in a table at a terminal. A pipe, a file and --json get them with --near.`,
		Example: `  faxmesh search müller 14 december
  faxmesh search --unread --drawer received
  faxmesh search --todo`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			q.Words, q.Drawer, q.Trays = strings.Join(args, " "), fax.Drawer(drawer), fax.TraysNamed(tray)
			if q.After, q.Since, err = part.Read(); err != nil {
				return err
			}
			if err := cli.CheckLimit(q.Limit); err != nil {
				return err
			}
			if cmd.Flags().Changed("label") && q.Label == "" || cmd.Flags().Changed("owner") && q.Owner == "" {
				return terminal.Usagef("--label and --owner need a value")
			}
			if !cmd.Flags().Changed("near") { // a script would take a near match for the person it asked for
				withNear = a.Lively() && !asJSON
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if q.Words != "" {
					// An older node lacks the request, and the search reports any other error.
					if incomplete, _ := c.TextIndexIncomplete(cmd.Context()); incomplete {
						fmt.Fprintln(cmd.ErrOrStderr(), "The node has not indexed the text of all faxes yet, so this search may miss some. Search again later.")
					}
					if n, _ := c.AwaitingReading(cmd.Context()); n > 0 {
						fmt.Fprintf(cmd.ErrOrStderr(), "Faxes whose text has not been read yet, and which this search may miss: %d\n", n)
					}
				}
				items, err := c.SearchFaxes(cmd.Context(), q)
				if err != nil {
					return err
				}
				if q.ToDo {
					if err := a.printOwnConflicts(cmd, c); err != nil {
						return err
					}
				}
				if len(items) > 0 {
					defer part.HintMore(a.App, cmd, len(items), q.Limit, items[len(items)-1].Place())
				}
				if withNear && q.Words != "" && !q.ToDo && (q.Limit == 0 || len(items) < q.Limit) {
					q.Near, q.After, q.Limit = true, nil, max(q.Limit-len(items), 0)
					near, err := c.SearchFaxes(cmd.Context(), q)
					if err != nil && fax.KindOf(err) != fax.Unsupported { // by an older node
						return err
					}
					items = append(items, near...)
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(items))
				}
				var rows [][]string
				head, inText := "FAX TIME DRAWER TRAY NUMBER PAGES TITLE", slices.ContainsFunc(items, func(i fax.Item) bool { return i.Snippet() != nil || i.Near })
				if inText {
					head += " TEXT"
				}
				for _, item := range items {
					row := itemRow(item)
					if s := item.Snippet(); item.Near {
						row = append(row, "near match: "+s.String())
					} else if s != nil {
						row = append(row, fmt.Sprintf("page %d: %s", s.Page, s))
					} else if inText {
						row = append(row, "")
					}
					rows = append(rows, row)
				}
				return a.Table("No matching faxes.", head, rows)
			})
		},
	}
	part.Flags(cmd, "only faxes")
	cli.LimitFlag(cmd, &q.Limit)
	cmd.Flags().StringVar(&drawer, "drawer", "", "only this drawer: received, pending, sent or failed")
	cmd.Flags().StringVar(&tray, "tray", "", "only faxes in this tray (triage state): open, done, trash or junk")
	cmd.Flags().StringVar(&q.Department, "department", "", "only faxes of this department")
	cmd.Flags().StringVar(&q.Label, "label", "", "only faxes with exactly this label")
	cmd.Flags().StringVar(&q.Owner, "owner", "", "only faxes that this `account` has sent, or that are assigned to it")
	cmd.Flags().BoolVar(&q.Unseen, "unread", false, "only faxes that you have not read")
	cmd.Flags().BoolVar(&q.ToDo, "todo", false, "list the faxes that wait for you, and your merge conflicts")
	cmd.Flags().BoolVar(&q.Oldest, "oldest", false, "with --todo, start with the fax that has waited longest")
	cmd.Flags().BoolVar(&withNear, "near", false, "also list near matches; --near=false omits them at a terminal")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func itemRow(item fax.Item) []string {
	if f := item.Received; f != nil {
		return []string{
			f.ID,
			cli.FormatTime(f.At),
			markUnread(string(fax.Received), f.Unseen),
			cmp.Or(string(f.Tray), "open"),
			cmp.Or(f.Caller, f.Remote),
			strconv.Itoa(f.Fax.Pages),
			withLabels(cmp.Or(f.Title, f.Name), f.Labels),
		}
	}
	j := item.Job
	return []string{j.ID, cli.FormatTime(j.Submitted), markUnread(string(j.State.Drawer()), j.Unseen), cmp.Or(string(j.Tray), "open"), j.Number, strconv.Itoa(j.Fax.Pages), withLabels(j.Title, j.Labels)}
}

func (a *app) triageCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "triage",
		Short: "Take faxes, mark them as done, or move them to the trash",
		Long: `Take faxes, mark them as done, or move them to the trash. Every action except erase
can be undone. To list the faxes in a tray, use "faxmesh search --tray".

Your own list, each department's and everybody's have their own trays. --list
names the one in which done, junk, reopen, trash, restore and erase apply. Without
it, trash applies to your own list, and the others to all of your lists.`,
	},
		a.actionCommand(fax.ActionTake, "Assign faxes of your department to yourself", "is yours"),
		a.actionCommand(fax.ActionRelease, "Give back faxes that you have taken", "is given back"),
		a.actionCommand(fax.ActionRecall, "Undo your last assignment of faxes", "is recalled"),
		a.actionCommand(fax.ActionDone, "Mark faxes as done", "is done"),
		a.actionCommand(fax.ActionJunk, "Mark received faxes as junk", "is junk"),
		a.actionCommand(fax.ActionReopen, "Mark faxes as not done, or not junk", "is open"),
		a.actionCommand(fax.ActionTrash, "Move faxes to the trash", "is in the trash"),
		a.actionCommand(fax.ActionDiscard, "Move faxes to the trash for everybody", "is in everybody's trash"),
		a.actionCommand(fax.ActionRestore, "Take faxes out of the trash", "is restored"),
		a.actionCommand(fax.ActionErase, "Empty faxes from the trash; delete them if nobody else has them", "is deleted"))
}

// actionCommand returns the subcommand that applies a triage action to faxes. For each changed
// fax it prints "fax", the ID and the outcome text.
func (a *app) actionCommand(action fax.Action, short, outcome string) *cobra.Command {
	var list fax.List
	cmd := &cobra.Command{
		Use: string(action) + " FAX...", Short: short, Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.CompleteFaxes,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				var refusals []error
				for ids := range slices.Chunk(args, fax.MaxTriage) {
					results, err := c.TriageIn(cmd.Context(), list, action, ids)
					if err != nil {
						return err
					}
					for _, r := range results {
						switch {
						case r.Refused != "":
							refusals = append(refusals, fmt.Errorf("%s %s: %s", action, terminal.Clean(r.ID), terminal.Clean(r.Refused)))
						case r.Changed && action == fax.ActionErase && !r.ForAll:
							a.PrintLine("fax %s is removed from the trash; others may still see it", terminal.Clean(r.ID))
						case r.Changed:
							a.PrintLine("fax %s %s", terminal.Clean(r.ID), outcome)
						default:
							a.PrintLine("fax %s is unchanged", terminal.Clean(r.ID))
						}
					}
				}
				return errors.Join(refusals...)
			})
		},
	}
	switch action {
	case fax.ActionDone, fax.ActionJunk, fax.ActionReopen, fax.ActionTrash, fax.ActionRestore, fax.ActionErase:
		cmd.Flags().StringVar((*string)(&list), "list", "", "apply only in this `list`: own, all or @DEPARTMENT")
	}
	return cmd
}
