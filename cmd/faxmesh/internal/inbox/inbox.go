package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) inboxCommand() *cobra.Command {
	var limit int
	var department, from string
	var asJSON bool
	var part cli.Paging
	cmd := &cobra.Command{
		Use:               "inbox [FAX]",
		ValidArgsFunction: a.CompleteReceived,
		Short:             "List received faxes",
		Long: `List received faxes, newest first, or show the details of one. You see faxes assigned
to you or your departments, or all of them with the see-received right. FAX is an
ID, a unique ID prefix, or "latest".`,
		Example: `  faxmesh inbox
  faxmesh inbox 01hq2v
  faxmesh inbox --department records
  faxmesh inbox --from 0301
  faxmesh inbox --json | jq -r '.[0].id'`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			after, since, err := part.Read()
			if err != nil {
				return err
			}
			if err := cli.CheckLimit(limit); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if len(args) == 1 {
					if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
						return err
					}
				}
				filter := fax.InboxFilter{Department: department, After: after, Since: since, Limit: limit}
				if len(args) == 1 {
					list, err := receivedByPrefix(cmd.Context(), c, filter, args[0])
					if err != nil {
						return err
					}
					return a.showReceived(list, args[0], asJSON, a.LookupNames(cmd.Context(), c, cli.Senders(list)...))
				}
				list, err := receivedFrom(cmd.Context(), c, filter, from)
				if err != nil {
					return err
				}
				if len(list) > 0 {
					defer part.HintMore(a.App, cmd, len(list), limit, list[len(list)-1].Place())
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(list))
				}
				return a.List(a.Preferences(cmd.Context(), c), "No received faxes.", cli.InboxColumns, inboxRows(list, a.LookupNames(cmd.Context(), c, cli.Senders(list)...)))
			})
		},
	}
	part.Flags(cmd, "received")
	cli.LimitFlag(cmd, &limit)
	cmd.Flags().StringVar(&department, "department", "", "list only faxes of this department")
	cmd.Flags().StringVar(&from, "from", "", "list only faxes from this number, or from a sender whose name contains this text")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// receivedFrom lists the received faxes whose sender matches query, or all if query is
// empty.
func receivedFrom(ctx context.Context, c *clientlib.Client, f fax.InboxFilter, query string) (list []fax.ReceivedFax, err error) {
	if query == "" {
		err = c.EachReceived(ctx, f, func(r fax.ReceivedFax) error {
			list = append(list, r)
			return nil
		})
		return list, err
	}
	wanted := f.Limit
	f.Limit = 0 // the sender is filtered here, not by the node
	err = c.EachReceived(ctx, f, func(r fax.ReceivedFax) error {
		if cameFrom(r, query) {
			list = append(list, r)
		}
		if len(list) == wanted && wanted > 0 {
			return errEnough
		}
		return nil
	})
	if errors.Is(err, errEnough) {
		err = nil
	}
	return list, err
}

var errEnough = errors.New("limit reached")

// cameFrom reports whether query matches the sender's number, in any notation, or part of
// the sender's name.
func cameFrom(r fax.ReceivedFax, query string) bool {
	if n, err := phone.Read(query); err == nil {
		for _, number := range []string{r.Caller, r.Remote} {
			if o, err := phone.Read(number); err == nil && (n.Same(o) || strings.HasSuffix(o.Digits, strings.TrimPrefix(n.Digits, "0"))) {
				return true
			}
		}
	}
	for _, name := range []string{r.Remote, r.Name, r.Caller} {
		if strings.Contains(strings.ToLower(name), strings.ToLower(query)) {
			return true
		}
	}
	return false
}

// receivedByPrefix returns the received faxes whose ID starts with prefix. It reads the
// inbox in batches, newest first, and stops at the first batch with a match.
func receivedByPrefix(ctx context.Context, c *clientlib.Client, f fax.InboxFilter, prefix string) (found []fax.ReceivedFax, err error) {
	f.Limit = cli.DefaultLimit
	for {
		page, err := c.Received(ctx, f)
		if err != nil {
			return nil, err
		}
		for _, r := range page {
			if strings.HasPrefix(r.ID, prefix) {
				found = append(found, r)
			}
		}
		if len(found) > 0 || len(page) < cli.DefaultLimit {
			return found, nil
		}
		f.After = page[len(page)-1].Place()
	}
}

func inboxRows(list []fax.ReceivedFax, who cli.ContactNames) [][]string {
	var rows [][]string
	for _, f := range list {
		from := cmp.Or(f.Remote, f.Caller, f.Name)
		if f.Caller != "" && fax.Digits(from) != fax.Digits(f.Caller) {
			from += ", " + f.Caller
		}
		if name := who.Sender(f); name != "" && name != from {
			from = name + ", " + from
		}
		if title := withLabels(f.Title, f.Labels); title != "" {
			from += ": " + title
		}
		count := strconv.Itoa(f.Fax.Pages)
		if condition := f.Condition(); condition != "" {
			count += " (" + condition + ")"
		}
		rows = append(rows, []string{f.ID, cli.FormatTime(f.At), markUnread(count, f.Unseen), from, f.Called, f.Node, strings.Join(append(holderNames(f, true), holderNames(f, false)...), ",")})
	}
	return rows
}

// showReceived prints the details of a received fax. The matches slice holds the faxes whose ID
// starts with prefix; it is an error if there is not exactly one.
func (a *app) showReceived(matches []fax.ReceivedFax, prefix string, asJSON bool, names cli.ContactNames) error {
	switch len(matches) {
	case 0:
		return fax.Errorf(fax.NotFound, "received fax %q does not exist, or you may not see it", prefix)
	case 1:
	default:
		return fax.Errorf(fax.Invalid, "%d fax IDs start with %q; give a longer prefix", len(matches), prefix)
	}
	f := matches[0]
	if asJSON {
		return a.JSON(f)
	}
	taken := f.Line + " on " + f.Node
	if f.SentAs != "" {
		taken = f.Node + " inside the cluster, without a telephone call; sent as fax " + f.SentAs
	} else if f.Imported != "" {
		taken = "another fax server"
	}
	a.PrintFields([][2]string{
		{"Fax", f.ID},
		{"Received", cli.FormatTime(f.At)},
		{"Title", f.Title},
		{"Labels", strings.Join(f.Labels, ", ")},
		{"Pages", strconv.Itoa(f.Fax.Pages)},
		{"Warning", f.Warning()},
		{"Sender", names.Sender(f)},
		{"From", f.Remote},
		{"Caller", f.Caller},
		{"Caller's name", f.Name},
		{"Called", f.Called},
		{"Sub-address", f.Subaddress},
		{"Rules", strings.Join(f.Rules, ", ")},
		{"Ring", f.Ring},
		{"Received by", taken},
		{"Imported", f.Imported},
		{"Call", f.Details},
		{"Assigned to", strings.Join(holderNames(f, false), ", ")},
		{"Departments", strings.Join(holderNames(f, true), ", ")},
	})
	return nil
}

// holderNames returns the departments, or else the accounts, that have f, and marks the absent ones.
func holderNames(f fax.ReceivedFax, departments bool) (names []string) {
	for _, h := range f.AllHolders() {
		switch {
		case h.Department != departments:
		case h.Absent:
			names = append(names, h.Name+"(absent)")
		default:
			names = append(names, h.Name)
		}
	}
	return names
}

func (a *app) assignCommand() *cobra.Command {
	var departments []string
	var from string
	cmd := &cobra.Command{
		Use:               "assign FAX ACCOUNT...",
		ValidArgsFunction: a.CompleteReceived,
		Short:             "Assign a received fax to accounts or departments",
		Long: `Assign a received fax to accounts or departments, which are notified and can then
read it. You can give away any fax that was given to you, and a department's fax
to any colleague. Anything else requires the assign right, which does not let you
read the fax. FAX may be "latest", the newest received fax.

A fax that you give to colleagues leaves "faxmesh search --todo". Their comment or
failed reply brings it back. "faxmesh triage recall" undoes the handover. To say
yourself whether it comes back, use "faxmesh ask" or "faxmesh hand-over".

With --from, a misdirected fax moves: that department loses it. For a member who
may not give the fax away, --department alone does the same.`,
		Example: `  faxmesh assign 01hq2v records reception
  faxmesh assign latest --department wards
  faxmesh assign latest --from surgery --department psychiatry`,
		Args: cobra.RangeArgs(1, 1+fax.MaxAssign),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 && len(departments) == 0 {
				return terminal.Usagef("no account or --department given; specify who should get the fax")
			}
			if from != "" && (len(args) > 1 || len(departments) > 1) {
				return terminal.Usagef("--from needs one --department and no account")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				var err error
				if from != "" {
					err = c.PassOn(cmd.Context(), args[0], from, departments[0])
				} else {
					err = c.AssignTo(cmd.Context(), args[0], args[1:], departments)
				}
				if err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "fax %s is assigned to %s\n", args[0], strings.Join(append(slices.Clone(args[1:]), departments...), ", "))
				return nil
			})
		},
	}
	cmd.Flags().StringSliceVar(&departments, "department", nil, "departments to assign the fax to")
	cmd.Flags().StringVar(&from, "from", "", "department that got the fax by mistake, and loses it")
	return cmd
}
