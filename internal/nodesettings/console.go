package nodesettings

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// MethodConsole is the control RPC that takes a Request and returns a Response.
const MethodConsole = "stored-settings"

// Request is a command from a node's console. Without Edits, Undo and Move, it lists the history.
type Request struct {
	LocalUser string            `json:"local_user"` // for the activity record
	Edits     []fax.SettingEdit `json:"edits"`
	Undo      *uint64           `json:"undo"`
	Move      []settings.Layer  `json:"move"`    // see Movable
	DryRun    bool              `json:"dry_run"` // of Move
}

// Response is the result of a Request.
type Response struct {
	Change  fax.SettingsChange   `json:"change"`
	History []fax.SettingsChange `json:"history"`
	Notes   []string             `json:"notes"` // see Store.Place
}
