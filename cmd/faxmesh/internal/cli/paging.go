package cli

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// parseCursor parses --after, which names the last fax already listed as ID@MILLISECONDS.
func parseCursor(text string) (*fax.Place, error) {
	if text == "" {
		return nil, nil
	}
	id, at, ok := strings.Cut(text, "@")
	n, err := strconv.ParseInt(at, 10, 64)
	if !ok || err != nil || id == "" || n < 0 {
		return nil, terminal.Usagef("invalid --after %q; use ID@MILLISECONDS of the last fax on the previous page", text)
	}
	return &fax.Place{At: fax.Millis(n), ID: id}, nil
}

// Paging holds the flags that select part of a list.
type Paging struct{ since, after string }

func (p *Paging) Flags(cmd *cobra.Command, what string) {
	cmd.Flags().StringVar(&p.since, "since", "", what+" at or after this time: 2006-01-02 or \"2006-01-02 15:04\"")
	cmd.Flags().StringVar(&p.after, "after", "", "show the next page of the list: pass the ID@TIME value printed at the end of the previous page")
}

func (p *Paging) Read() (after *fax.Place, since fax.Millis, err error) {
	if since, err = ParseSince(p.since); err == nil {
		after, err = parseCursor(p.after)
	}
	return after, since, err
}

// DefaultLimit is the default of --limit.
const DefaultLimit = 1000

func LimitFlag(cmd *cobra.Command, limit *int) {
	cmd.Flags().IntVar(limit, "limit", DefaultLimit, "maximum number of faxes, 0 for all")
}

func CheckLimit(limit int) error {
	if limit < 0 {
		return terminal.Usagef("--limit must not be negative")
	}
	return nil
}

// HintMore prints how to continue a fax list that reached the default --limit.
func (p *Paging) HintMore(a *App, cmd *cobra.Command, listed, limit int, last *fax.Place) {
	if listed == limit && !cmd.Flags().Changed("limit") {
		fmt.Fprintf(a.Err, "%s: there may be more faxes: continue with --after %s@%d, or list all with --limit 0\n", home.Program, last.ID, last.At)
	}
}

// Latest is the FAX argument that selects the newest fax.
const Latest = "latest"

// LatestJob resolves "latest" to the ID of the user's newest submitted fax. Other IDs are
// returned unchanged.
func LatestJob(ctx context.Context, c *clientlib.Client, id string) (string, error) {
	if id != Latest {
		return id, nil
	}
	jobs, err := c.Jobs(ctx, fax.JobFilter{Limit: 1})
	if err == nil && len(jobs) == 0 {
		err = fax.Errorf(fax.NotFound, "you have not sent any faxes yet")
	}
	if err != nil {
		return "", err
	}
	if o := jobs[0].Order; o != nil {
		return o.Order, nil
	}
	return jobs[0].ID, nil
}
