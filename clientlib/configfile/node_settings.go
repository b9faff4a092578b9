package configfile

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// NodeSettings is the name of the section with the settings named SECTION.KEY. They are valid only
// together, so all of its changes are made as one.
const NodeSettings = "node_settings"

// storedSecret is the reference to the secret that the cluster already has.
const storedSecret = "stored"

// nodeSetting is an entry of NodeSettings. It has either Value or Secret.
type nodeSetting struct {
	Name   string   `json:"name"`
	Site   string   `json:"site"`
	Node   string   `json:"node"`
	Value  *literal `json:"value"`
	Secret string   `json:"secret"` // storedSecret, file:PATH or env:VARIABLE
}

// literal is a value that is written even if it is empty.
type literal string

// settingsCluster is a Cluster that stores node settings.
type settingsCluster interface {
	StoredSettings(context.Context) ([]fax.StoredSetting, error)
	ChangeSettings(context.Context, []fax.SettingEdit) (fax.SettingsChange, error)
}

var (
	errNoNodeSettings = fax.Errorf(fax.Unsupported, "this cluster stores no node settings")
	errNoSecret       = fax.Errorf(fax.Invalid, "this cluster does not have the secret; refer to it as file:PATH or env:VARIABLE")
)

var nodeSettingsSection = define(section{name: NodeSettings, required: []string{"name"}}, kind[nodeSetting]{
	id: func(s nodeSetting, _ Names) string {
		return qualified(qualified(strings.ToUpper(s.Name), " at ", s.Site), " on ", s.Node)
	},
	list: func(c Cluster, ctx context.Context) (entries []nodeSetting, err error) {
		store, ok := c.(settingsCluster)
		if !ok {
			return nil, errNoNodeSettings
		}
		stored, err := store.StoredSettings(ctx)
		for _, s := range stored {
			e := nodeSetting{Name: s.Name, Site: s.Site, Node: s.Node, Value: new(literal(s.Value))}
			if s.Secret {
				e.Value, e.Secret = nil, storedSecret
			}
			entries = append(entries, e)
		}
		return entries, err
	},
})

// Secrets returns the edits that set the secrets to which f refers. read gets the source, which is
// "file" or "env", and the path or the variable's name.
func (f File) Secrets(read func(source, name string) (string, error)) (edits []fax.SettingEdit, err error) {
	for _, e := range f[NodeSettings] {
		s := e.value.(*nodeSetting)
		source, name, _ := strings.Cut(s.Secret, ":")
		switch {
		case !strings.Contains(s.Name, "."):
			return nil, errorAt(e.line, "%.80q is not of the form SECTION.KEY; other names belong under settings", s.Name)
		case (s.Value == nil) == (s.Secret == ""):
			return nil, errorAt(e.line, "give either value or secret")
		case s.Value != nil, s.Secret == storedSecret:
			continue
		case name == "" || source != "file" && source != "env":
			return nil, errorAt(e.line, "secret must be file:PATH, env:VARIABLE or stored")
		}
		value, err := read(source, name)
		if err != nil {
			return nil, errorAt(e.line, "%s: %v", s.Name, err)
		}
		edits = append(edits, fax.SettingEdit{Name: s.Name, Site: s.Site, Node: s.Node, Value: value})
	}
	return edits, nil
}

// ApplyNodeSettings makes the changes of the section NodeSettings and sets secrets, all or nothing.
// It returns a change for each secret that was replaced by another, which a rehearsal cannot
// foresee, and the changes of the other sections.
func ApplyNodeSettings(ctx context.Context, c Cluster, changes []fax.ConfigurationChange, secrets []fax.SettingEdit) (replaced, rest []fax.ConfigurationChange, err error) {
	edits := slices.Clone(secrets)
	for _, change := range changes {
		if change.Section != NodeSettings {
			rest = append(rest, change)
			continue
		}
		before, after, err := decodeChange(change)
		if err != nil {
			return nil, nil, explain(change, err)
		}
		s, stays := after.(*nodeSetting)
		if !stays {
			s = before.(*nodeSetting)
		}
		e := fax.SettingEdit{Name: s.Name, Site: s.Site, Node: s.Node, Reset: !stays}
		// The file may have a former name of the site, which only the node knows; see checkSecrets.
		same := func(o fax.SettingEdit) bool {
			return strings.EqualFold(o.Name, e.Name) && (o.Site == "") == (e.Site == "") && strings.EqualFold(o.Node, e.Node)
		}
		switch old, _ := before.(*nodeSetting); {
		case !stays:
			edits = append(edits, e)
		case s.Value != nil:
			e.Value = string(*s.Value)
			edits = append(edits, e)
		case !slices.ContainsFunc(secrets, same) && (old == nil || old.Secret == ""):
			return nil, nil, explain(change, errNoSecret)
		}
	}
	if len(edits) == 0 {
		return nil, rest, nil
	}
	store, ok := c.(settingsCluster)
	if !ok {
		return nil, nil, errNoNodeSettings
	}
	made, err := store.ChangeSettings(ctx, edits)
	for _, d := range made.Diffs {
		name := nodeSettingsSection.id(&nodeSetting{Name: d.Name, Site: d.Site, Node: d.Node}, Names{})
		if !slices.ContainsFunc(changes, func(c fax.ConfigurationChange) bool { return strings.EqualFold(c.Name, name) }) {
			replaced = append(replaced, fax.ConfigurationChange{Action: fax.ActionChange, Section: NodeSettings, Name: name})
		}
	}
	return replaced, rest, err
}

// rehearseNodeSettings is ApplyNodeSettings for the node, which does not get the secrets of f.
func rehearseNodeSettings(ctx context.Context, scratch Cluster, f File, changes []fax.ConfigurationChange) ([]fax.ConfigurationChange, error) {
	secrets, err := f.Secrets(func(string, string) (string, error) { return "placeholder", nil })
	if err != nil {
		return nil, err
	}
	_, rest, err := ApplyNodeSettings(ctx, scratch, changes, secrets)
	var blamed []int
	for _, e := range f[NodeSettings] {
		s := e.value.(*nodeSetting)
		if strings.EqualFold(s.Name, fax.FieldOf(err)) {
			blamed = append(blamed, e.line)
		}
	}
	if len(blamed) == 1 {
		err = fax.Errorf(fax.KindOf(err), "line %d: %v", blamed[0], err)
	}
	return rest, err
}

// checkSecrets requires that f gives secrets, and only those, by reference. applied is the result of f.
func checkSecrets(f, applied File, n Names) error {
	_, stored := nodeSettingsSection.index(applied[NodeSettings], n)
	for _, e := range f[NodeSettings] {
		s := e.value.(*nodeSetting)
		switch is, found := stored[nodeSettingsSection.key(e, n)].value.(*nodeSetting); {
		case !found && s.Secret == storedSecret:
			return errorAt(e.line, "%s: %v", s.Name, errNoSecret)
		case found && is.Secret != "" && s.Secret == "":
			return errorAt(e.line, "%s is a secret; replace value by secret: file:PATH or secret: env:VARIABLE", is.Name)
		case found && is.Secret == "" && s.Secret != "":
			return errorAt(e.line, "%s is not a secret; give its value", is.Name)
		}
	}
	return nil
}
