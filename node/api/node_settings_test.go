package api

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) NodeSettings(_ context.Context, scope fax.SettingScope) ([]fax.NodeSetting, error) {
	return nil, o.note("list %s", scope)
}
func (o *fakeDesk) ChangeSettings(_ context.Context, edits []fax.SettingEdit) (fax.SettingsChange, error) {
	return fax.SettingsChange{}, o.note("change %v", edits)
}
func (o *fakeDesk) UndoSettings(_ context.Context, id uint64) (fax.SettingsChange, error) {
	return fax.SettingsChange{}, o.note("undo %d", id)
}

func TestNodeSettings(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		status             int
		call               string
	}{
		{"GET", "/node-settings?site=Munich", "", 200, "list site Munich"},
		{"PATCH", "/settings", `{"edits":[{"name":"HEADER.NAME","node":"south","value":"South"}]}`, 200, "change [{HEADER.NAME  south South false}]"},
		{"POST", "/setting-changes/7/undo", "", 200, "undo 7"},
		{"POST", "/setting-changes/0/undo", "", 404, ""},
	} {
		o := &fakeDesk{}
		if status, _ := request(t, o, c.method, c.path, c.body); status != c.status || strings.Join(o.said, "; ") != c.call {
			t.Errorf("%s %s: status %d, calls %q", c.method, c.path, status, o.said)
		}
	}
}
