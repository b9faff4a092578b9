package settings

import "slices"

// LineKind describes the settings of one line type. Line drivers supply it to ForLines.
type LineKind struct {
	Type string // value of TYPE
	// Keys are the type-specific keys, with Section "LINE#". Their values appear in
	// Line.Own.
	Keys []Key
	// Check validates a line of this type, before the common keys are validated. It builds
	// errors with Values.Refuse and Values.Missing.
	Check func(v *Values, section string) error
	Alone bool // a DEVICE can be used by only one line
	// Prefix, if not empty, is a DEVICE prefix that implies this type.
	Prefix string

	read func(v *Values, section string, l *Line) // fills Line's fields; if nil, values go to Line.Own
}

// lineSection is the Section of the keys of [LINEn].
const lineSection = "LINE#"

// ForLines returns the schema of the server's settings file, with the given kinds of telephone
// line. The first kind is the default for the TYPE key. Kinds may share keys.
func ForLines(kinds ...LineKind) *Schema {
	s := &Schema{File: ServerFile, Keys: slices.Concat(serverKeys, setupKeys, mailKeys, oidcKeys, objectStoreKeys, printerKeys, outFolderKeys, inFolderKeys, lineKeys), Check: checkServer, lines: kinds}
	for _, kind := range kinds {
		for _, k := range kind.Keys {
			if !s.Has("LINE1", k.Name) { // skip keys shared with an earlier type
				s.Keys = append(s.Keys, k)
			}
		}
	}
	for i := range s.Keys {
		k := &s.Keys[i]
		k.Shared = k.Shared || k.Scope > OfMachine
		if k.Section == lineSection && k.Name == "TYPE" {
			k.Default = kinds[0].Type
			for _, kind := range kinds {
				k.Words = append(k.Words, kind.Type)
			}
		}
	}
	return s
}

// kind returns the line type selected by the TYPE key of a [LINEn] section. The key's value
// must already be validated.
func (v *Values) kind(section string) LineKind {
	name := v.Text(section, "TYPE")
	return v.schema.lines[slices.IndexFunc(v.schema.lines, func(k LineKind) bool { return k.Type == name })]
}

// inferLineTypes gives a line without TYPE and DEVICE the type to which its keys belong.
func (v *Values) inferLineTypes() {
	for _, section := range v.Numbered("LINE") {
		if len(v.schema.lines) == 0 || v.Origin(section, "TYPE") != DefaultOrigin || v.Text(section, "DEVICE") != "" {
			continue
		}
		for _, kind := range v.schema.lines[1:] {
			for _, k := range kind.Keys {
				common := slices.ContainsFunc(v.schema.lines[0].Keys, func(other Key) bool { return other.Name == k.Name })
				if s := v.setting(section, k.Name); !common && s.Origin != DefaultOrigin {
					s.Key, s.Value = "TYPE", kind.Type
					v.set[[2]string{section, s.Key}] = s
					break
				}
			}
		}
	}
}

// inapplicableKeys returns warnings for keys that do not apply to their line's type.
func (v *Values) inapplicableKeys() (found []*Fault) {
	for _, section := range v.Numbered("LINE") {
		kind := v.kind(section)
		for _, k := range v.schema.Keys {
			same := func(own Key) bool { return own.Name == k.Name }
			applies := slices.ContainsFunc(lineKeys, same) || slices.ContainsFunc(kind.Keys, same)
			if k.Section == lineSection && !applies && v.Origin(section, k.Name) != DefaultOrigin {
				found = append(found, v.fault(section, k.Name, "does not apply to a line of TYPE=%s; it is ignored", kind.Type).(*Fault))
			}
		}
	}
	return found
}

// Refuse returns an error about a key's value. The error says where the key was set.
func (v *Values) Refuse(section, key, format string, args ...any) error {
	return v.fault(section, key, format, args...)
}

// Missing returns an error about a required key that a section lacks.
func (v *Values) Missing(section, key, format string, args ...any) error {
	return v.faultInSection(section, key, "is missing; "+format, args...)
}
