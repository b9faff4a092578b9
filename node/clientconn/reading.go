package clientconn

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var readingCommands = []entry{
	list(wire.AskReading, func(ctx context.Context, v fullVisit, q *wire.ByID) (parts []wire.ReadingPart, err error) {
		state, r, err := v.OpenReading(ctx, q.ID)
		if r == nil {
			return []wire.ReadingPart{{State: state}}, err
		}
		for data := range slices.Chunk(r.Encode(), wire.Chunk) {
			parts = append(parts, wire.ReadingPart{State: state, Data: data})
		}
		return parts, nil
	}),
	unary(wire.AskTextIndex, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.TextIndex, err error) {
		if a.Incomplete, err = v.TextIndexIncomplete(ctx); err == nil {
			a.Unread, err = v.AwaitingReading(ctx)
		}
		return a, err
	}),
	action(wire.AskReadExisting, func(ctx context.Context, v fullVisit, _ *wire.Done) error { return v.ReadExisting(ctx) }),
	unary(wire.AskReadingProgress, func(ctx context.Context, v fullVisit, _ *wire.Done) (a wire.ReadingProgress, err error) {
		a.Progress, err = v.ReadingProgress(ctx)
		return a, err
	}),
}
