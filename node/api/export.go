package api

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// exportPart is how many entries of the activity record are read at a time.
const exportPart = 500

// Export answers with the whole activity record as a file, which "faxmesh admin activity verify"
// checks on any machine.
func Export(ctx context.Context, v Visit, w http.ResponseWriter, log *slog.Logger) error {
	head, err := v.ActivityHead(ctx, 0)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/jsonl")
	w.Header().Set("Content-Disposition", `attachment; filename="activity.jsonl"`)
	out, err := activity.NewWriter(w, head)
	for err == nil && out.Next() != 0 {
		next := out.Next()
		var entries []fax.Activity
		entries, _, err = v.Activity(ctx, fax.ActivityFilter{After: next - 1, Before: head.Last + 1, Limit: exportPart, Vouched: true})
		for _, a := range entries {
			if err == nil {
				err = out.Add(a)
			}
		}
		if err == nil && out.Next() == next {
			err = fax.Errorf(fax.Unavailable, "the record is here only up to entry %d", next-1)
		}
	}
	if err != nil { // the reader has to see that the file is not whole
		log.Warn("the activity record could not be given out as a whole", "err", err)
		panic(http.ErrAbortHandler)
	}
	return nil
}
