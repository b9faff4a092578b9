package replica

import (
	"context"

	"github.com/faxmesh/faxmesh/cluster/internal/pace"
)

// InBackground returns a context for transfers that nobody waits for. They yield to all other
// traffic between sites.
func InBackground(ctx context.Context) context.Context { return pace.With(ctx, pace.Background) }

// IsBackground reports whether ctx derives from InBackground.
func IsBackground(ctx context.Context) bool { return pace.Of(ctx) == pace.Background }
