package ledger

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Keys of inNodeSettings.
const (
	keySettingsVersion = "n" // u64: ID of the last change
	settingValuePrefix = "v" // SettingValue.Key -> SettingValue
	settingsLogPrefix  = "h" // u64 ID -> SettingsRevision
)

// maxShownSetting is the length to which the history shortens a value, in bytes.
const maxShownSetting = 200

// SettingValue is the value of a setting in one scope, or its absence.
type SettingValue struct {
	fax.StoredSetting `msgpack:",inline"`
	Unset             bool     `msgpack:"u,omitempty" json:"unset,omitempty"`
	Sealed            []byte   `msgpack:"e,omitempty" json:"sealed,omitempty"`  // the encrypted value of a secret
	SentTo            []string `msgpack:"o,omitempty" json:"sent_to,omitempty"` // identifies the servers for which a secret was entered
	Policy            bool     `msgpack:"p,omitempty" json:"policy,omitempty"`  // the value is a rule of the policy
	Locked            bool     `msgpack:"l,omitempty" json:"locked,omitempty"`  // see fax.PolicyRule
}

// PolicyValue returns a rule of the policy as a value for ChangeSettings.
func PolicyValue(r fax.PolicyRule) SettingValue {
	return SettingValue{StoredSetting: fax.StoredSetting{Name: r.Key, Site: r.Site, Value: r.Value}, Policy: true, Unset: r.Value == "", Locked: r.Locked && r.Value != ""}
}

// Rule is the inverse of PolicyValue.
func (v SettingValue) Rule() fax.PolicyRule {
	return fax.PolicyRule{Key: v.Name, Site: v.Site, Value: v.Value, Locked: v.Locked}
}

// qualifiedName distinguishes a rule of the policy from the node setting of the same name.
func (v SettingValue) qualifiedName() string {
	if v.Policy {
		return "policy " + v.Name
	}
	return v.Name
}

// Key identifies the setting and its scope. Keys sort from the widest scope to the narrowest.
func (v SettingValue) Key() string {
	return fax.Fold(v.Node) + "\x00" + fax.Fold(v.Site) + "\x00" + v.qualifiedName()
}

// OfNodes reports whether v is a node setting, named SECTION.KEY. The others are those of
// PutSetting and PutPolicy.
func (v SettingValue) OfNodes() bool { return !v.Policy && strings.Contains(v.Name, ".") }

// ChangeSettings stores and removes values, all or none, and keeps the previous ones so that the
// change can be undone. The proposer validates the values; the ledger does not interpret them.
type ChangeSettings struct {
	Values []SettingValue `msgpack:"v"`
	// Basis is the SettingsVersion against which the values were validated. The command fails with
	// fax.Conflict at any other. The change gets the next number as its ID.
	Basis  uint64     `msgpack:"s"`
	Undoes uint64     `msgpack:"u,omitempty"`
	Moved  bool       `msgpack:"m,omitempty"` // the values were taken out of the file of Node
	By     string     `msgpack:"b"`
	Node   string     `msgpack:"d"`
	At     fax.Millis `msgpack:"t"`
}

// SettingsRevision is a change that was made, with the previous form of each of its values.
type SettingsRevision struct {
	Change ChangeSettings `msgpack:"c"`
	Before []SettingValue `msgpack:"p"`
}

// ID returns the number of the change.
func (r SettingsRevision) ID() uint64 { return r.Change.Basis + 1 }

// Summary describes the change without its secrets.
func (r SettingsRevision) Summary() fax.SettingsChange {
	shown := func(v SettingValue) *string {
		if v.Unset {
			return nil
		}
		if v.Locked {
			return new(clip(v.Value, maxShownSetting) + " (locked)")
		}
		return new(clip(v.Value, maxShownSetting))
	}
	c := fax.SettingsChange{ID: r.ID(), By: r.Change.By, At: r.Change.At, Undoes: r.Change.Undoes}
	for i, v := range r.Change.Values {
		old := r.Before[i]
		c.Diffs = append(c.Diffs, fax.SettingDiff{Name: v.qualifiedName(), Site: v.Site, Node: v.Node, Before: shown(old), After: shown(v), Secret: old.Secret || v.Secret})
	}
	return c
}

func (c ChangeSettings) apply(d *delta) (*fax.Job, error) {
	if d.number(inNodeSettings, keySettingsVersion) != c.Basis {
		return nil, fax.Errorf(fax.Conflict, "the settings were changed at the same time by somebody else; try again")
	}
	r := SettingsRevision{Change: c}
	for _, v := range c.Values {
		if err := fax.CheckName("setting", v.Name); err != nil {
			return nil, err
		}
		if len(v.Site) > fax.MaxName || len(v.Node) > fax.MaxName {
			return nil, fax.Errorf(fax.Invalid, "the name of a site or node may have at most %d bytes", fax.MaxName)
		}
		r.Before = append(r.Before, d.settingValue(v))
		v.By, v.At = c.By, c.At
		if err := d.putSettingValue(v, c.Node); err != nil {
			return nil, err
		}
	}
	if len(d.keys(inNodeSettings, settingValuePrefix)) > fax.MaxStoredSettings {
		return nil, fax.Errorf(fax.Busy, "the limit of %d stored node settings is reached", fax.MaxStoredSettings)
	}
	d.put(inNodeSettings, keySettingsVersion, []byte(number64(r.ID())))
	d.store(inNodeSettings, settingsLogPrefix+number64(r.ID()), r)
	if r.ID() > fax.MaxSettingChanges {
		d.delete(inNodeSettings, settingsLogPrefix+number64(r.ID()-fax.MaxSettingChanges))
	}
	return nil, nil
}

// settingValue returns the current value for the name and scope of v.
func (d *delta) settingValue(v SettingValue) SettingValue {
	if v.Policy {
		return PolicyValue(*cmp.Or(load[fax.PolicyRule](d, inPolicy, policyKey(v.Rule())), &fax.PolicyRule{Key: v.Name, Site: v.Site}))
	}
	if old := load[SettingValue](d, inNodeSettings, settingValuePrefix+v.Key()); old != nil {
		return *old
	}
	if old := load[fax.ClusterSetting](d, inSettings, v.Name); old != nil {
		return SettingValue{StoredSetting: fax.StoredSetting{Name: v.Name, Value: old.Value}}
	}
	return SettingValue{StoredSetting: fax.StoredSetting{Name: v.Name, Site: v.Site, Node: v.Node}, Unset: true}
}

func (d *delta) putSettingValue(v SettingValue, node string) error {
	if v.Policy {
		_, err := PutPolicy{Rules: []fax.PolicyRule{v.Rule()}, By: v.By, Node: node, At: v.At}.apply(d)
		return err
	}
	if !v.OfNodes() {
		_, err := PutSetting{Setting: fax.ClusterSetting{Name: v.Name, Value: v.Value, By: v.By, At: v.At}, Default: v.Unset, Node: node, Long: true}.apply(d)
		return err
	}
	detail := v.Value
	if v.Secret {
		detail = "(secret)"
	}
	if v.Unset {
		detail = "removed"
		d.delete(inNodeSettings, settingValuePrefix+v.Key())
	} else {
		d.store(inNodeSettings, settingValuePrefix+v.Key(), v)
	}
	if v.Node != "" {
		detail = "node " + v.Node + ": " + detail
	} else if v.Site != "" {
		detail = "site " + d.siteName(v.Site) + ": " + detail
	}
	d.record(fax.Activity{At: v.At, Who: who(v.By, node), Node: node, What: "setting", Object: v.Name, Detail: clip(detail, maxDetail)})
	return nil
}

// SettingsVersion returns the ID of the last ChangeSettings, or 0.
func (l *Ledger) SettingsVersion() (version uint64, err error) {
	err = l.view(func(st state) error {
		version = numberOr0(st.get(inNodeSettings, []byte(keySettingsVersion)))
		return nil
	})
	return version, err
}

// NodeSettings returns the stored node settings, sorted by Key, and their SettingsVersion.
func (l *Ledger) NodeSettings() (values []SettingValue, version uint64, err error) {
	err = l.view(func(st state) error {
		version = numberOr0(st.get(inNodeSettings, []byte(keySettingsVersion)))
		values, err = scan[SettingValue](st, inNodeSettings, settingValuePrefix, 0)
		return err
	})
	return values, version, err
}

// SettingsHistory returns the last fax.MaxSettingChanges changes, newest first.
func (l *Ledger) SettingsHistory() (history []SettingsRevision, err error) {
	err = l.view(func(st state) error {
		history, err = scan[SettingsRevision](st, inNodeSettings, settingsLogPrefix, 0)
		return err
	})
	slices.Reverse(history)
	return history, err
}
