package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// BlockAccount blocks an account of any source. It ends the account's sessions and API tokens, and
// holds its pending faxes.
func (c *Client) BlockAccount(ctx context.Context, account string) error {
	return do(ctx, c, wire.AskBlockAccount, &wire.ByName{Name: account})
}

// UnblockAccount lifts a block.
func (c *Client) UnblockAccount(ctx context.Context, account string) error {
	return do(ctx, c, wire.AskUnblockAccount, &wire.ByName{Name: account})
}

// References lists what refers to an account, by kind. The account may have been removed.
func (c *Client) References(ctx context.Context, account string) ([]fax.ReferenceList, error) {
	a, err := ask(ctx, c, wire.AskReferences, &wire.ByName{Name: account})
	return a.Lists, err
}

// Offboard blocks an account and disposes of the references to it as plan says. It returns the
// references as they were before. After an error it can be repeated.
func (c *Client) Offboard(ctx context.Context, account string, plan fax.Offboarding) ([]fax.ReferenceList, error) {
	a, err := ask(ctx, c, wire.AskOffboard, &wire.Offboard{Name: account, Plan: plan})
	return a.Lists, err
}

// Dependents lists, by kind, what the removal of an object affects.
func (c *Client) Dependents(ctx context.Context, kind fax.ObjectKind, name string) ([]fax.ReferenceList, error) {
	a, err := ask(ctx, c, wire.AskDependents, &wire.Object{Kind: kind, Name: name})
	return a.Lists, err
}
