package clientlib

import (
	"bytes"
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// Reading returns the words and bar codes of a fax with their positions, or nil if it has not been read.
func (c *Client) Reading(ctx context.Context, id string) (*fax.Reading, error) {
	_, r, err := c.reading(ctx, id)
	return r, err
}

// Text returns the text and bar codes of a fax.
func (c *Client) Text(ctx context.Context, id string) (fax.FaxText, error) {
	state, r, err := c.reading(ctx, id)
	return r.TextIn(state), err
}

func (c *Client) reading(ctx context.Context, id string) (state fax.ReadingState, r *fax.Reading, err error) {
	parts, err := collect(ctx, c, wire.AskReading, &wire.ByID{ID: id})
	var data bytes.Buffer
	for _, p := range parts {
		state = p.State
		data.Write(p.Data)
	}
	if err == nil && data.Len() > 0 {
		r, err = fax.DecodeReading(&data)
	}
	return state, r, err
}

// ReadExisting starts reading, in the background, the received and sent faxes that have no text.
func (c *Client) ReadExisting(ctx context.Context) error {
	return do(ctx, c, wire.AskReadExisting, &wire.Done{})
}

// ReadingProgress returns which nodes read faxes, and how many faxes remain.
func (c *Client) ReadingProgress(ctx context.Context) (fax.ReadingProgress, error) {
	answer, err := ask(ctx, c, wire.AskReadingProgress, &wire.Done{})
	return answer.Progress, err
}

// TextIndexIncomplete reports whether the node has yet to index the text of some faxes, so that a
// search may miss them. Call it before the search.
func (c *Client) TextIndexIncomplete(ctx context.Context) (bool, error) {
	answer, err := ask(ctx, c, wire.AskTextIndex, &wire.Done{})
	return answer.Incomplete, err
}

// AwaitingReading returns the number of the caller's faxes whose text has yet to be read, so that a
// search may miss them. It is 0 at a node of an older release.
func (c *Client) AwaitingReading(ctx context.Context) (int, error) {
	answer, err := ask(ctx, c, wire.AskTextIndex, &wire.Done{})
	return answer.Unread, err
}
