package configfile

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// lookupCluster is a Cluster whose destinations can have lookups.
type lookupCluster interface {
	FilingLookups(context.Context) ([]fax.FilingLookup, error)
	PutFilingLookup(context.Context, fax.FilingLookupChange) error
}

var errNoLookups = fax.Errorf(fax.Unsupported, "this cluster stores no lookups")

// lookupsSection holds no secrets: a lookup keeps its header and its client secret.
var lookupsSection = define(section{
	name:     "lookups",
	required: []string{"destination", "url", "fill"},
	omit:     []string{"header_name"},
}, kind[fax.FilingLookup]{
	id: func(l fax.FilingLookup, _ Names) string { return l.Destination },
	list: func(c Cluster, ctx context.Context) ([]fax.FilingLookup, error) {
		store, ok := c.(lookupCluster)
		if !ok {
			return nil, errNoLookups
		}
		return store.FilingLookups(ctx)
	},
	put: func(ctx context.Context, c Cluster, _ *fax.FilingLookup, l fax.FilingLookup, _ int) error {
		if l.URL == "" { // would remove the lookup
			return fax.Errorf(fax.Invalid, "the value is empty")
		}
		return putLookup(ctx, c, l)
	},
	drop: func(ctx context.Context, c Cluster, l fax.FilingLookup) error {
		return putLookup(ctx, c, fax.FilingLookup{Destination: l.Destination})
	},
})

func putLookup(ctx context.Context, c Cluster, l fax.FilingLookup) error {
	store, ok := c.(lookupCluster)
	if !ok {
		return errNoLookups
	}
	return store.PutFilingLookup(ctx, fax.FilingLookupChange{FilingLookup: l})
}
