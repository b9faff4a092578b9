package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Calls lists the recent telephone calls of all nodes. Dialogue returns the log of each.
func (c *Client) Calls(ctx context.Context, f calls.Filter) (calls.List, error) {
	answer, err := ask(ctx, c, wire.AskCalls, &wire.FindCalls{Filter: f})
	return answer.List, err
}

// ProveLine makes every server of a trunk fax a page to the trunk's own number, or to outside if that
// is not empty. The calls may cost money. It returns the ID of the proof at once; see LineProofs.
func (c *Client) ProveLine(ctx context.Context, name, outside string) (string, error) {
	answer, err := ask(ctx, c, wire.AskProveLine, &wire.ProveLine{Name: name, Outside: outside})
	return answer.ID, err
}

// LineProofs lists each trunk and modem with its latest proof.
func (c *Client) LineProofs(ctx context.Context) ([]calls.Proof, error) {
	answer, err := ask(ctx, c, wire.AskLineProofs, &wire.Done{})
	return answer.Proofs, err
}
