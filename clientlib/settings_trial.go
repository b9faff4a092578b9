package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// TestSettings makes a node try its settings for one topic. A failed test is not an error.
func (c *Client) TestSettings(ctx context.Context, t fax.SettingsTest) (fax.SettingsTestResult, error) {
	tested, err := ask(ctx, c, wire.AskTestSettings, &wire.TestSettings{Test: t})
	return tested.Result, err
}
