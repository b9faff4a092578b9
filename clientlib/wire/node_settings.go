package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for the node settings that the cluster stores.
var (
	AskNodeSettings    = list[SettingScope]("node-settings", func(a *NodeSettings) *[]fax.NodeSetting { return &a.Settings }, administrators)
	AskStoredSettings  = list[Done]("stored-settings", func(a *StoredSettings) *[]fax.StoredSetting { return &a.Settings }, administrators)
	AskSettingsHistory = list[Done]("settings-history", func(a *SettingsChanges) *[]fax.SettingsChange { return &a.Changes }, administrators)
	AskChangeSettings  = safe[SettingEdits, SettingsChanged]("change-settings", administrators, "makes all of the edits or none")
	AskUndoSettings    = once[UndoSettings, SettingsChanged]("undo-settings", administrators)
)

// SettingScope requests the settings of the cluster, a site or a node.
type SettingScope struct {
	Scope fax.SettingScope `msgpack:"s"`
}

// Check implements Message.
func (s *SettingScope) Check() error {
	var f validator
	f.text("the site", s.Scope.Site, fax.MaxName)
	f.text("the node", s.Scope.Node, fax.MaxName)
	return f.err
}

// SettingEdits changes settings.
type SettingEdits struct {
	Edits []fax.SettingEdit `msgpack:"i"`
}

// Check implements Message.
func (s *SettingEdits) Check() error {
	var f validator
	f.count("the settings", len(s.Edits), fax.MaxSettingEdits)
	return f.err
}

// UndoSettings takes a change back.
type UndoSettings struct {
	ID uint64 `msgpack:"i,omitempty"` // 0 means the latest change
}

// Check implements Message.
func (*UndoSettings) Check() error { return nil }

// SettingsChanged describes the change that a request has made.
type SettingsChanged struct {
	Change fax.SettingsChange `msgpack:"c"`
}

// Check implements Message.
func (*SettingsChanged) Check() error { return nil }

// NodeSettings is one batch of settings with their effective values.
type NodeSettings struct {
	Settings []fax.NodeSetting `msgpack:"i"`
}

// Check implements Message.
func (*NodeSettings) Check() error { return nil }

// StoredSettings is one batch of stored values.
type StoredSettings struct {
	Settings []fax.StoredSetting `msgpack:"i"`
}

// Check implements Message.
func (*StoredSettings) Check() error { return nil }

// SettingsChanges is one batch of the history of the settings.
type SettingsChanges struct {
	Changes []fax.SettingsChange `msgpack:"i"`
}

// Check implements Message.
func (*SettingsChanges) Check() error { return nil }
