package settings

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
)

// Setting is a value and its origin.
type Setting struct {
	Section string `json:"section"`
	Key     string `json:"key"`
	Value   string `json:"value"`
	Origin  string `json:"origin"`           // "default", "FILE:LINE", an environment variable, a flag
	Locked  bool   `json:"locked,omitempty"` // an administrator has locked the value
	Stored  bool   `json:"stored,omitempty"` // the value comes from the cluster
}

// Name returns SECTION.KEY.
func (s Setting) Name() string { return s.Section + "." + s.Key }

// IsLocal reports whether s was given on the machine.
func (s Setting) IsLocal() bool { return !s.Stored && s.Origin != DefaultOrigin }

// Layer is one source of settings. Later layers override earlier ones.
type Layer []Setting

// Values holds the effective settings, validated and in canonical form.
type Values struct {
	schema *Schema
	set    map[[2]string]Setting
}

// DefaultOrigin is the origin of a value that was not set explicitly.
const DefaultOrigin = "default"

// EnvPrefix starts the environment variables that override settings: NCFX_NETWORK_COPIES
// sets [NETWORK] COPIES.
const EnvPrefix = "NCFX_"

// Layer returns the file's entries as a source of settings for Schema.Resolve.
func (f *File) Layer() Layer {
	var l Layer
	for _, e := range f.Entries() {
		l = append(l, Setting{Section: e.Section, Key: e.Key, Value: e.Value, Origin: f.at(e.Line)})
	}
	return l
}

// EnvLayer returns the settings in environ, which has the format of os.Environ.
func EnvLayer(environ []string) Layer {
	var l Layer
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		rest, ours := strings.CutPrefix(name, EnvPrefix)
		if !ours {
			continue
		}
		section, key, _ := strings.Cut(rest, "_")
		l = append(l, Setting{Section: strings.ToUpper(section), Key: strings.ToUpper(key), Value: value, Origin: name})
	}
	sort.Slice(l, func(i, j int) bool { return l[i].Origin < l[j].Origin })
	return l
}

// Flag adds a setting given on the command line to a layer.
func (l Layer) Flag(section, key, value, flag string) Layer {
	return append(l, Setting{Section: section, Key: key, Value: value, Origin: "--" + flag})
}

// Resolve applies layers to the defaults, in order. It returns warnings, such as for
// unknown keys, and an error that joins a *Fault for each invalid value.
func (s *Schema) Resolve(layers ...Layer) (*Values, []*Fault, error) {
	v := &Values{schema: s, set: map[[2]string]Setting{}}
	for _, k := range s.Keys {
		if !strings.HasSuffix(k.Section, "#") {
			v.set[[2]string{k.Section, k.Name}] = Setting{Section: k.Section, Key: k.Name, Value: k.Default, Origin: DefaultOrigin}
		}
	}
	var warnings []*Fault
	var faults []error
	reported := map[Setting]bool{} // a caller may repeat a setting in a later layer
	for _, layer := range layers {
		for _, given := range layer {
			if reported[given] {
				continue
			}
			k, known := s.key(given.Section, given.Key)
			if !known {
				warnings = append(warnings, &Fault{Where: given.Origin, Text: fmt.Sprintf("[%s] %s is not a setting of %s; it is ignored", given.Section, given.Key, s.File)})
				continue
			}
			if k.SiteOnly && !given.Stored {
				text := fmt.Sprintf("[%s] %s is ignored here, because it describes a site; use faxmesh admin setting set --site NAME", given.Section, given.Key)
				warnings = append(warnings, &Fault{Where: given.Origin, Text: text, Section: given.Section, Key: k.Name})
				continue
			}
			if warning := given.commentWarning(); warning != nil {
				warnings = append(warnings, warning)
			}
			value, err := k.Canonical(given.Value)
			if err != nil {
				reported[given] = true
				faults = append(faults, &Fault{Where: given.Origin, Text: fmt.Sprintf("[%s] %s %v", given.Section, given.Key, err), Section: given.Section, Key: k.Name})
				continue
			}
			section := strings.ToUpper(given.Section)
			v.set[[2]string{section, k.Name}] = Setting{Section: section, Key: k.Name, Value: value, Origin: given.Origin, Locked: given.Locked, Stored: given.Stored}
		}
	}
	v.inferLineTypes()
	if len(faults) == 0 && s.Check != nil {
		faults = s.Check(v)
	}
	if len(faults) > 0 {
		return nil, warnings, errors.Join(faults...)
	}
	return v, append(warnings, v.inapplicableKeys()...), nil
}

// setting returns a key's effective value. It panics if the key is not in the schema.
func (v *Values) setting(section, key string) Setting {
	if s, ok := v.set[[2]string{section, key}]; ok {
		return s
	}
	k, known := v.schema.key(section, key)
	if !known {
		panic(fmt.Sprintf("settings: %s has no [%s] %s", v.schema.File, section, key))
	}
	return Setting{Section: section, Key: key, Value: k.Default, Origin: DefaultOrigin}
}

// Text returns a value as a string.
func (v *Values) Text(section, key string) string { return v.setting(section, key).Value }

// Flag reports whether an on/off setting is on.
func (v *Values) Flag(section, key string) bool { return v.Text(section, key) == "1" }

// Int returns the value of a Number or Port key.
func (v *Values) Int(section, key string) int {
	n, err := strconv.Atoi(v.Text(section, key))
	if err != nil {
		panic(fmt.Sprintf("settings: [%s] %s is not a number", section, key))
	}
	return n
}

// Origin returns where a setting's value came from, such as a file and line.
func (v *Values) Origin(section, key string) string { return v.setting(section, key).Origin }

// Numbered returns the configured sections with a name prefix, such as LINE1 and LINE2 for
// LINE, in numerical order.
func (v *Values) Numbered(prefix string) []string {
	found := map[string]int{}
	for id := range v.set {
		if n := sectionNumber(prefix, id[0]); n > 0 {
			found[id[0]] = n
		}
	}
	return slices.SortedFunc(maps.Keys(found), func(a, b string) int { return found[a] - found[b] })
}

// All returns every effective setting in schema order, with the keys of each numbered
// section together. It withholds the secrets that come from the cluster; see also Schema.Redact.
func (v *Values) All() []Setting {
	var all []Setting
	var stems []string
	for _, k := range v.schema.Keys {
		stem, numbered := strings.CutSuffix(k.Section, "#")
		if !numbered {
			all = append(all, v.setting(k.Section, k.Name))
		} else if !slices.Contains(stems, stem) {
			stems = append(stems, stem)
			for _, section := range v.Numbered(stem) {
				for _, row := range v.schema.Keys {
					if row.Section == k.Section {
						all = append(all, v.setting(section, row.Name))
					}
				}
			}
		}
	}
	for i, s := range all {
		if s.Stored {
			all[i] = v.schema.Redact(all[i : i+1])[0]
		}
	}
	return all
}

// Local returns the settings that were given on this machine.
func (v *Values) Local() Layer {
	return slices.DeleteFunc(v.All(), func(s Setting) bool { return !s.IsLocal() })
}

func (v *Values) fault(section, key, format string, args ...any) error {
	return &Fault{Where: v.Origin(section, key), Text: fmt.Sprintf("[%s] %s ", section, key) + fmt.Sprintf(format, args...), Section: section, Key: key}
}

// inlineComment matches text that other INI dialects treat as a comment after a value.
// "Ward #3" and "&F;E0" do not match.
var inlineComment = regexp.MustCompile(`\s;|\s(#|//)\s|^;\s`)

// commentWarning returns a warning if a value from a file seems to end in a comment. The
// apparent comment stays in the value, because names and modem commands may contain comment
// characters.
func (s Setting) commentWarning() *Fault {
	if s.Stored || strings.HasPrefix(s.Origin, EnvPrefix) || strings.HasPrefix(s.Origin, "--") {
		return nil
	}
	if !inlineComment.MatchString(s.Value) {
		return nil
	}
	// The value is not quoted, because it may be a secret.
	return &Fault{Where: s.Origin, Text: fmt.Sprintf("[%s] %s seems to end in a comment, which counts as part of the value; move the comment to a line of its own", s.Section, s.Key)}
}
