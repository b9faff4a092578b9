package clientlib

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// NodeSettings lists the node settings of the cluster, a site or a node, with their sources.
func (c *Client) NodeSettings(ctx context.Context, scope fax.SettingScope) ([]fax.NodeSetting, error) {
	return collect(ctx, c, wire.AskNodeSettings, &wire.SettingScope{Scope: scope})
}

// StoredSettings lists the values of node settings that the cluster holds, for all scopes.
func (c *Client) StoredSettings(ctx context.Context) ([]fax.StoredSetting, error) {
	return collect(ctx, c, wire.AskStoredSettings, &wire.Done{})
}

// ChangeSettings makes all of the edits or none.
func (c *Client) ChangeSettings(ctx context.Context, edits []fax.SettingEdit) (fax.SettingsChange, error) {
	answer, err := ask(ctx, c, wire.AskChangeSettings, &wire.SettingEdits{Edits: edits})
	return answer.Change, err
}

// SettingsHistory lists the recent changes of settings, newest first.
func (c *Client) SettingsHistory(ctx context.Context) ([]fax.SettingsChange, error) {
	return collect(ctx, c, wire.AskSettingsHistory, &wire.Done{})
}

// UndoSettings takes back a change. The ID 0 means the latest one that has not been undone.
func (c *Client) UndoSettings(ctx context.Context, id uint64) (fax.SettingsChange, error) {
	answer, err := ask(ctx, c, wire.AskUndoSettings, &wire.UndoSettings{ID: id})
	return answer.Change, err
}
