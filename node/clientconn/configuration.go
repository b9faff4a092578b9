package clientconn

import (
	"bytes"
	"compress/flate"
	"context"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
)

var configurationCommands = []entry{
	listAll(wire.AskStoredSettings, fullVisit.StoredSettings),
	listAll(wire.AskSettingsHistory, fullVisit.SettingsHistory),
	list(wire.AskNodeSettings, func(ctx context.Context, v fullVisit, q *wire.SettingScope) ([]fax.NodeSetting, error) {
		return v.NodeSettings(ctx, q.Scope)
	}),
	unary(wire.AskChangeSettings, func(ctx context.Context, v fullVisit, q *wire.SettingEdits) (wire.SettingsChanged, error) {
		change, err := v.ChangeSettings(ctx, q.Edits)
		return wire.SettingsChanged{Change: change}, err
	}),
	unary(wire.AskUndoSettings, func(ctx context.Context, v fullVisit, q *wire.UndoSettings) (wire.SettingsChanged, error) {
		change, err := v.UndoSettings(ctx, q.ID)
		return wire.SettingsChanged{Change: change}, err
	}),
	list(wire.AskPreviewConfiguration, func(ctx context.Context, v fullVisit, q *wire.PreviewConfiguration) ([]fax.ConfigurationChange, error) {
		file, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(q.File)), configfile.MaxSize+1))
		if err != nil {
			return nil, fax.Errorf(fax.Invalid, "cannot decompress the file: %v", err)
		}
		return v.PreviewConfiguration(ctx, file, q.Prune)
	}),
}
