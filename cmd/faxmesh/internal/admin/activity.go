package admin

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type activityOptions struct {
	filter      fax.ActivityFilter
	from, until string
	export      string
	follow      string
	asJSON      bool
}

func (a *app) activityCommand() *cobra.Command {
	var s activityOptions
	cmd := &cobra.Command{
		Use:   "activity",
		Short: "Search, export or verify the activity record (audit log)",
		Long: `Search the activity record, the cluster's audit log. Entries are hash-chained,
so changing or removing one can be detected.

--export writes the record to a file as JSON lines, signed by the server. Check it
offline with: faxmesh admin activity verify FILE

--follow appends every entry to a file as a JSON line, for a log collector, and keeps
running. It continues after a restart from the position in FILE.cursor. The file may
be rotated at any time. A crash can repeat entries; their "chain" identifies them.

--from and --until take a date, a date and time, or an age such as 90m, 48h or 30d.`,
		Example: `  faxmesh admin activity --newest --limit 50
  faxmesh admin activity --account reception --from 2026-11-01 --until 2026-12-01
  faxmesh admin activity --kind login-refused --from 24h --json
  faxmesh admin activity --fax 01hq2v
  faxmesh admin activity --export record.jsonl
  faxmesh admin activity --follow /var/log/faxmesh-activity/activity.jsonl`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("follow") {
				return a.followActivity(cmd, s.follow)
			}
			if s.export != "" {
				return a.exportActivity(cmd, s)
			}
			return a.searchActivity(cmd, s)
		},
	}
	f := cmd.Flags()
	f.Uint64Var(&s.filter.After, "after", 0, "list only entries after this entry number")
	f.Uint64Var(&s.filter.Before, "before", 0, "list only entries before this entry number")
	f.BoolVar(&s.filter.Newest, "newest", false, "list the newest entries first")
	f.StringVar(&s.filter.Account, "account", "", "list only entries by or about this account")
	f.StringVar(&s.filter.What, "kind", "", "list only entries of this kind, e.g. submit, sent, view or login-refused")
	f.StringVar(&s.filter.Object, "fax", "", `list only entries about this fax (ID, ID prefix or "latest")`)
	f.StringVar(&s.from, "from", "", "list only entries at or after this time")
	f.StringVar(&s.until, "until", "", "list only entries before this time")
	f.IntVar(&s.filter.Limit, "limit", 1000, "maximum number of entries, 0 for all")
	f.BoolVar(&s.asJSON, "json", false, "print JSON")
	f.StringVar(&s.export, "export", "", "write the record to this file, - for standard output")
	f.StringVar(&s.follow, "follow", "", "keep appending all entries to this file")
	cmd.AddCommand(a.verifyCommand())
	return cmd
}

func (a *app) searchActivity(cmd *cobra.Command, s activityOptions) (err error) {
	now := time.Now()
	if s.filter.From, err = parsePast(s.from, now); err != nil {
		return err
	}
	if s.filter.Until, err = parsePast(s.until, now); err != nil {
		return err
	}
	if s.filter.Limit < 0 {
		return terminal.Usagef("--limit must not be negative")
	}
	var entries []fax.Activity
	err = a.WithClient(cmd.Context(), func(c *clientlib.Client) (err error) {
		if s.filter.Object, err = cli.LatestJob(cmd.Context(), c, s.filter.Object); err != nil {
			return err
		}
		return c.FindActivity(cmd.Context(), s.filter, func(e fax.Activity) error {
			entries = append(entries, e)
			return nil
		})
	})
	if err != nil {
		return err
	}
	if s.asJSON {
		return a.JSON(cli.OrEmpty(entries))
	}
	var rows [][]string
	for _, e := range entries {
		rows = append(rows, []string{strconv.FormatUint(e.Seq, 10), cli.FormatTime(e.At), e.Who, e.Node, e.What, e.Object, cli.ActivityDetail(e)})
	}
	if err := a.Table("No entries.", "ENTRY TIME WHO NODE ACTION OBJECT DETAIL", rows); err != nil {
		return err
	}
	if n := len(entries); n > 0 && n == s.filter.Limit {
		further := "--after"
		if s.filter.Newest {
			further = "--before"
		}
		fmt.Fprintf(a.Err, "%s: there may be more entries: continue with %s %d, or list all with --limit 0\n", home.Program, further, entries[n-1].Seq)
	}
	return nil
}

// parsePast parses a --from or --until value: a date, a date and time, or an age. It
// returns 0 for "".
func parsePast(text string, now time.Time) (fax.Millis, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return 0, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return fax.At(now.Add(-ago)), nil
	}
	if count, ok := strings.CutSuffix(text, "d"); ok {
		if days, err := strconv.ParseUint(count, 10, 14); err == nil {
			return fax.At(now.AddDate(0, 0, -int(days))), nil
		}
	}
	for _, layout := range []string{"2006-01-02", "2006-01-02 15:04", "2006-01-02 15:04:05", "2006-01-02T15:04"} {
		if at, err := time.ParseInLocation(layout, text, now.Location()); err == nil {
			return fax.At(at), nil
		}
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return fax.At(at), nil
	}
	return 0, terminal.Usagef("invalid time %q; use 2006-01-02, \"2006-01-02 18:00\", or an age such as 48h", text)
}

func (a *app) exportActivity(cmd *cobra.Command, s activityOptions) error {
	for _, flag := range []string{"newest", "account", "kind", "fax", "from", "until", "limit", "json"} {
		if cmd.Flags().Changed(flag) {
			return terminal.Usagef("--export cannot be combined with --%s: an export with gaps cannot be verified; only --after and --before are allowed", flag)
		}
	}
	return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
		var head fax.ActivityHead
		write := func(w io.Writer) (err error) {
			head, err = c.ExportActivityBetween(cmd.Context(), s.filter.After, s.filter.Before, w)
			return err
		}
		if s.export == "-" {
			return write(a.Out)
		}
		if err := settings.StreamDurably(s.export, 0o600, write); err != nil {
			return err
		}
		a.PrintLine("exported entries %d to %d of cluster %s to %s", head.First, head.Last, head.Cluster, s.export)
		a.PrintLine("final chain hash (keep a copy elsewhere, to detect later tampering):\n  %s", head.End)
		return nil
	})
}

func (a *app) verifyCommand() *cobra.Command {
	var fingerprint string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "verify FILE [NEWER-FILE]",
		Short: "Verify an exported activity record offline",
		Long: `Verify an exported activity record offline: no entry is missing, changed, inserted
or reordered, and a server of the cluster signed the export. Given a second, newer
export, also verify that it continues the first without changing it.

Anyone can sign with their own CA. To prove that the export comes from your
cluster, pass the fingerprint shown at first login to --fingerprint. See
docs/operate/activity.md for the limits of this check.`,
		Example: `  faxmesh admin activity verify record.jsonl --fingerprint 5f3a...
  faxmesh admin activity verify october.jsonl november.jsonl`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(_ *cobra.Command, args []string) error {
			head, expired, err := verifyExports(args)
			newCA := errors.Is(err, activity.ErrOtherAuthority)
			if newCA && fingerprint == "" {
				return fmt.Errorf("%w; if a node was removed in between, pass the cluster's current fingerprint to --fingerprint", err)
			} else if err != nil && !newCA {
				return err
			}
			found := activity.Fingerprint(head)
			wanted := strings.ToLower(strings.ReplaceAll(fingerprint, ":", ""))
			if wanted != "" && wanted != found {
				return fmt.Errorf("the export is from a different cluster, or a node's removal has changed the fingerprint: its CA fingerprint is %s, not %s", found, wanted)
			}
			if asJSON {
				return a.JSON(exportVerdict{Cluster: head.Cluster, Node: head.Node, Made: head.Made, First: head.First, Last: head.Last,
					Before: head.Before, End: head.End, Authority: found, Authentic: wanted != "", Expired: expired})
			}
			a.PrintLine("entries %d to %d of cluster %s are complete and unchanged", head.First, head.Last, head.Cluster)
			a.PrintLine("signed by node %s on %s", head.Node, cli.FormatTime(head.Made))
			if expired {
				a.PrintLine("entries up to %d have outlived their retention period; the chain starts at their signed checkpoint:\n  %s", head.First-1, head.Before)
			}
			a.PrintLine("final chain hash:\n  %s", head.End)
			if wanted == "" {
				a.PrintLine("CA fingerprint (compare it with your cluster's, or use --fingerprint):\n  %s", found)
			}
			if len(args) == 2 {
				a.PrintLine("%s continues %s", args[1], args[0])
			}
			if newCA {
				a.PrintLine("%s was signed under another CA; verify it alone with the fingerprint of its time", args[0])
			}
			return nil
		},
	}
	cmd.Flags().StringVar(&fingerprint, "fingerprint", "", "accept only exports from the cluster with this CA fingerprint (SHA-256)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// exportVerdict is the output of activity verify --json.
type exportVerdict struct {
	Cluster   string     `json:"cluster"`
	Node      string     `json:"node"`
	Made      fax.Millis `json:"made"`
	First     uint64     `json:"first"`
	Last      uint64     `json:"last"`
	Before    string     `json:"before"`
	End       string     `json:"end"`
	Authority string     `json:"authority"`
	Authentic bool       `json:"authentic"`         // the CA matches --fingerprint
	Expired   bool       `json:"expired,omitempty"` // the entries before First have expired
}

// verifyExports verifies one or two exported audit log files and returns the last file's
// signed header. The second file must continue the first. For a single file, it also reports whether
// the file records the expiry of all entries before its first.
func verifyExports(paths []string) (head fax.ActivityHead, expired bool, err error) {
	var files []io.Reader
	for _, path := range paths {
		f, err := os.Open(path)
		if err != nil {
			return head, false, err
		}
		defer f.Close() // read-only, so the error is irrelevant
		files = append(files, f)
	}
	if len(files) == 2 {
		_, head, err = activity.Extend(files[0], files[1])
		return head, false, err
	}
	checkpoints := map[string]bool{}
	if head, err = activity.Verify(files[0], func(e fax.Activity) {
		if e.What == activity.Expiry {
			checkpoints[e.Object] = true
		}
	}); err != nil {
		err = fmt.Errorf("%s: %w", paths[0], err)
	}
	return head, checkpoints[head.Before], err
}
