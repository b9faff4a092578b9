package ledger

import (
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// PutSetting changes a cluster-wide setting. The ledger interprets only TOTPGroupsSetting,
// MailGroupsSetting, SignOnDepartmentsSetting and ActivityRetentionSetting.
type PutSetting struct {
	Setting fax.ClusterSetting `msgpack:"s"` // only Name, Value, By and At are stored
	// Default deletes the value, which restores the default.
	Default bool   `msgpack:"f,omitempty"`
	Node    string `msgpack:"d"`
	// Long raises the limit on the value from fax.MaxAgreed to fax.MaxMapping.
	Long bool `msgpack:"l,omitempty"`
}

func (c PutSetting) revised() bool {
	return c.Long || c.Setting.Name == MailGroupsSetting || c.Setting.Name == ActivityRetentionSetting
}

// maxSettings limits the number of settings. Far fewer are defined.
const maxSettings = 1000

// Settings returns the settings that have been set, sorted by name.
func (l *Ledger) Settings() ([]fax.ClusterSetting, error) {
	return readAll[fax.ClusterSetting](l, inSettings)
}

func (c PutSetting) apply(d *delta) (*fax.Job, error) {
	s := fax.ClusterSetting{Name: c.Setting.Name, Value: c.Setting.Value, By: c.Setting.By, At: c.Setting.At}
	if err := fax.CheckName("setting", s.Name); err != nil {
		return nil, err
	}
	limit := fax.MaxAgreed
	if c.Long {
		limit = fax.MaxMapping
	}
	if len(s.Value) > limit || !utf8.ValidString(s.Value) {
		return nil, fax.Errorf(fax.Invalid, "the setting's value must be valid UTF-8 of at most %d bytes", limit)
	}
	if s.Name == ActivityRetentionSetting && d.periods().shortest() == 0 {
		d.setRetentionClock(s.At) // only SetRetention may resume the purging of faxes
	}
	old := load[fax.ClusterSetting](d, inSettings, s.Name)
	detail := clip(s.Value, maxDetail)
	switch {
	case c.Default && old == nil, !c.Default && old != nil && old.Value == s.Value:
		return nil, nil
	case c.Default:
		detail = "as by default"
		d.delete(inSettings, s.Name)
	case old == nil && d.size(inSettings, "") >= maxSettings:
		return nil, fax.Errorf(fax.Busy, "the limit of %d cluster-wide settings is reached", maxSettings)
	default:
		d.store(inSettings, s.Name, s)
	}
	d.record(fax.Activity{At: s.At, Who: who(s.By, c.Node), Node: c.Node, What: "setting", Object: s.Name, Detail: detail})
	return nil, nil
}
