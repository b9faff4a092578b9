package clientlib

import (
	"cmp"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// File sends the papers in a received fax to destinations. Filings reports their outcome.
func (c *Client) File(ctx context.Context, r fax.FilingRequest) ([]fax.Filing, error) {
	r.Key = cmp.Or(r.Key, NewID()) // the request is retried after a lost connection
	return collect(ctx, c, wire.AskFile, &wire.FileFax{Request: r})
}

// Filings lists the filings of a fax, without those of its parts.
func (c *Client) Filings(ctx context.Context, id string) ([]fax.Filing, error) {
	return collect(ctx, c, wire.AskFilings, &wire.ByID{ID: id})
}

// UsableDestinations lists the names and fields of the destinations into which the account may file.
func (c *Client) UsableDestinations(ctx context.Context) ([]fax.FilingDestination, error) {
	return collect(ctx, c, wire.AskUsableDestinations, &wire.Done{})
}

// FilingDestinations lists all destinations for filing. It is for administrators.
func (c *Client) FilingDestinations(ctx context.Context) ([]fax.FilingDestination, error) {
	return collect(ctx, c, wire.AskFilingDestinations, &wire.Done{})
}

// PutFilingDestination adds or replaces a destination. It returns a webhook's signing secret if that is new.
func (c *Client) PutFilingDestination(ctx context.Context, change fax.FilingDestinationChange) (secret string, err error) {
	answer, err := ask(ctx, c, wire.AskPutFilingDestination, &wire.PutFilingDestination{Change: change, Complete: true})
	return answer.Token, err
}

// DropFilingDestination removes a destination. Its pending papers return to their teams.
func (c *Client) DropFilingDestination(ctx context.Context, name string) error {
	return do(ctx, c, wire.AskDropFilingDestination, &wire.DestinationByName{Name: name})
}

// TestFilingDestination sends a made-up paper to a destination, and waits up to 45 seconds for the outcome.
func (c *Client) TestFilingDestination(ctx context.Context, name string, fields map[string]string) (fax.Delivery, error) {
	answer, err := ask(ctx, c, wire.AskTestFilingDestination, &wire.TestFiling{Name: name, Fields: fields})
	return answer.Delivery, err
}

// FilingLookups lists the lookups of all destinations. It is for administrators.
func (c *Client) FilingLookups(ctx context.Context) ([]fax.FilingLookup, error) {
	return collect(ctx, c, wire.AskFilingLookups, &wire.Done{})
}

// PutFilingLookup sets or removes the lookup of a destination.
func (c *Client) PutFilingLookup(ctx context.Context, change fax.FilingLookupChange) error {
	return do(ctx, c, wire.AskPutFilingLookup, &wire.PutFilingLookup{Change: change})
}

// TestFilingLookup searches with the lookup of a destination as a clerk would, and reports each request.
func (c *Client) TestFilingLookup(ctx context.Context, name, search string) (fax.LookupTest, error) {
	answer, err := ask(ctx, c, wire.AskTestFilingLookup, &wire.TestFilingLookup{Name: name, Search: search})
	return answer.Test, err
}
