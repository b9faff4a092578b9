package clientconn

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var filingCommands = []entry{
	list(wire.AskFile, func(ctx context.Context, v fullVisit, q *wire.FileFax) ([]fax.Filing, error) {
		return v.File(ctx, q.Request)
	}),
	list(wire.AskFilings, func(ctx context.Context, v fullVisit, q *wire.ByID) ([]fax.Filing, error) {
		return v.Filings(ctx, q.ID)
	}),
	listAll(wire.AskUsableDestinations, fullVisit.UsableDestinations),
	listAll(wire.AskFilingDestinations, fullVisit.FilingDestinations),
	unary(wire.AskPutFilingDestination, func(ctx context.Context, v fullVisit, q *wire.PutFilingDestination) (a wire.Token, err error) {
		q.Change.FromOlderClient = !q.Complete
		a.Token, err = v.PutFilingDestination(ctx, q.Change)
		return a, err
	}),
	action(wire.AskDropFilingDestination, func(ctx context.Context, v fullVisit, q *wire.DestinationByName) error {
		return v.DropFilingDestination(ctx, q.Name)
	}),
	unary(wire.AskTestFilingDestination, func(ctx context.Context, v fullVisit, q *wire.TestFiling) (a wire.FilingTested, err error) {
		a.Delivery, err = v.TestFilingDestination(ctx, q.Name, q.Fields)
		return a, err
	}),
	listAll(wire.AskFilingLookups, fullVisit.FilingLookups),
	action(wire.AskPutFilingLookup, func(ctx context.Context, v fullVisit, q *wire.PutFilingLookup) error {
		return v.PutFilingLookup(ctx, q.Change)
	}),
	unary(wire.AskTestFilingLookup, func(ctx context.Context, v fullVisit, q *wire.TestFilingLookup) (a wire.FilingLookupTested, err error) {
		a.Test, err = v.TestFilingLookup(ctx, q.Name, q.Search)
		return a, err
	}),
}
