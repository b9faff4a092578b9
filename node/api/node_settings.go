package api

import (
	"net/http"
	"strconv"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SettingEdits is a request to change settings.
type SettingEdits struct {
	Edits []fax.SettingEdit `json:"edits"` // all are made, or none
}

var nodeSettingOperations = []operation{
	{Method: http.MethodGet, Path: "/node-settings", ID: "listNodeSettings", Says: "List the settings named SECTION.KEY, with their values and sources. Secrets are withheld.",
		Query:  []parameter{{"site", "show the values of this site"}, {"node", "show the values of this node"}},
		Answer: Page[fax.NodeSetting]{}, handle: fullList(func(c *call) ([]fax.NodeSetting, error) {
			return c.visit.NodeSettings(c.Context(), fax.SettingScope{Site: c.query("site"), Node: c.query("node")})
		})},
	{Method: http.MethodGet, Path: "/node-settings/stored", ID: "listStoredSettings", Says: "List the values that are stored for the cluster, each site and each node. Secrets are withheld.",
		Answer: Page[fax.StoredSetting]{}, handle: fullList(func(c *call) ([]fax.StoredSetting, error) {
			return c.visit.StoredSettings(c.Context())
		})},
	{Method: http.MethodPatch, Path: "/settings", ID: "changeSettings", Says: "Change settings for the cluster, sites or nodes: all of them or none.",
		Body: SettingEdits{}, Answer: fax.SettingsChange{}, handle: jsonResult(func(c *call) (fax.SettingsChange, error) {
			var q SettingEdits
			if err := c.read(&q); err != nil {
				return fax.SettingsChange{}, err
			}
			return c.visit.ChangeSettings(c.Context(), q.Edits)
		})},
	{Method: http.MethodGet, Path: "/setting-changes", ID: "listSettingChanges", Says: "List the last 100 changes of settings, newest first.",
		Answer: Page[fax.SettingsChange]{}, handle: fullList(func(c *call) ([]fax.SettingsChange, error) {
			return c.visit.SettingsHistory(c.Context())
		})},
	{Method: http.MethodPost, Path: "/setting-changes/{id}/undo", ID: "undoSettingChange", Says: "Take back a change of settings.",
		Answer: fax.SettingsChange{}, handle: jsonResult(func(c *call) (fax.SettingsChange, error) {
			id, err := strconv.ParseUint(c.PathValue("id"), 10, 64)
			if err != nil || id == 0 {
				return fax.SettingsChange{}, fax.Errorf(fax.NotFound, "there is no change %.40q", c.PathValue("id"))
			}
			return c.visit.UndoSettings(c.Context(), id)
		})},
}
