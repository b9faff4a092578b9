package policy

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// MachineFile is the name of the machine-wide file of locks on a client.
const MachineFile = "CLIENTPOLICY.TXT"

// ParseShipped returns the policy rules in a node's CLIENTSETTINGS.TXT, in file order. Users may
// override an entry unless the file's [POLICY] LOCKED setting lists its key or is ALL.
func ParseShipped(f *settings.File) (Rules, []*settings.Fault, error) {
	isMark := func(s settings.Setting) bool { return s.Section == "POLICY" && s.Key == "LOCKED" }
	rules, warnings, err := clientRules(slices.DeleteFunc(f.Layer(), isMark), f.Name)
	mark, marked := f.Get("POLICY", "LOCKED")
	if err != nil || !marked {
		return rules, warnings, err
	}
	for _, name := range strings.FieldsFunc(mark.Value, func(r rune) bool { return r == ',' || r == ' ' }) {
		k, _ := fileKey(name)
		switch i := rules.index(KeyOf(k.Section, k.Name)); {
		case strings.EqualFold(name, "ALL"):
			for i := range rules {
				rules[i].Locked = true
			}
		case i >= 0:
			rules[i].Locked = true
		default:
			return nil, warnings, &settings.Fault{
				Where: fmt.Sprintf("%s:%d", f.Name, mark.Line),
				Text: fmt.Sprintf(
					"[POLICY] LOCKED lists %.64q, which this file does not set; list keys of this file, or write ALL",
					name),
			}
		}
	}
	return rules, warnings, rules.checkClient()
}

// ParseMachine parses a client's machine-wide settings file into rules that users cannot override.
// Besides client settings, the file may have a section [PROFILE], in which SEND_PAGE_SIZE stands
// for send.page-size. An unknown key is an error, because a mistyped setting would otherwise go
// unenforced.
func ParseMachine(f *settings.File) (Rules, error) {
	inProfile := func(s settings.Setting) bool { return s.Section == "PROFILE" }
	rules, warnings, err := clientRules(slices.DeleteFunc(f.Layer(), inProfile), f.Name)
	faults := []error{err}
	for _, w := range warnings {
		faults = append(faults, &settings.Fault{Where: w.Where, Text: strings.TrimSuffix(w.Text, "; it is ignored")})
	}
	for _, s := range f.Layer() {
		if !inProfile(s) {
			continue
		}
		key := strings.ReplaceAll(strings.Replace(strings.ToLower(s.Key), "_", ".", 1), "_", "-")
		k, known := fax.FindProfileKey(key)
		err := checkProfileValue(k, s.Value)
		if !known {
			err = fmt.Errorf("there is no profile setting %s; see: faxmesh profile list --all", key)
		}
		if err != nil {
			faults = append(faults, &settings.Fault{Where: s.Origin, Text: err.Error()})
		} else if s.Value != "" {
			rules = append(rules, fax.PolicyRule{Key: key, Value: s.Value, File: f.Name})
		}
	}
	for i := range rules {
		rules[i].Locked = true
	}
	return rules, errors.Join(faults...)
}

// clientRules validates the client settings from a file and returns them as rules that users may
// override.
func clientRules(entries settings.Layer, file string) (rules Rules, warnings []*settings.Fault, err error) {
	values, warnings, err := settings.ClientSchema.Resolve(entries)
	if err != nil {
		return nil, warnings, err
	}
	for _, e := range entries {
		if settings.ClientSchema.Has(e.Section, e.Key) {
			rules = append(rules, fax.PolicyRule{Key: KeyOf(e.Section, e.Key), Value: values.Text(e.Section, e.Key), File: file})
		}
	}
	return rules, warnings, nil
}

// Inherit copies rules, which come from an existing node's settings files, into the files of a new
// node. server is the new node's NCFXSERVER.DAT, and shipped its CLIENTSETTINGS.TXT or nil. The
// server address and port are skipped, because they refer to the existing node. Inherit returns the
// keys that it changed.
func (rules Rules) Inherit(server, shipped *settings.File) (changed []string, err error) {
	var locked []string
	for _, k := range FileKeys() {
		key, file := KeyOf(k.Section, k.Name), shipped
		if isLoginRule(key) {
			file = server
		}
		i := rules.index(key)
		if i < 0 || file == nil || key == ServerAddress || key == ServerPort {
			continue
		}
		value, err := k.Canonical(rules[i].Value)
		if err != nil {
			return nil, fmt.Errorf("%s %w", key, err)
		}
		if rules[i].Locked && file == shipped {
			locked = append(locked, k.Name)
		}
		if own, _ := file.Get(k.Section, k.Name); value == cmp.Or(own.Value, k.Default) && !rules[i].Locked {
			continue
		}
		if err := file.Set(k.Section, k.Name, value); err != nil {
			return nil, err
		}
		changed = append(changed, k.Name)
	}
	if len(locked) > 0 {
		err = shipped.Set("POLICY", "LOCKED", strings.Join(locked, ","))
	}
	return changed, err
}

// OverrideLogin returns a copy of a node's settings in which the login settings are replaced by the
// policy's values, where the policy has any.
func (rules Rules) OverrideLogin(own []settings.Setting) []settings.Setting {
	all := slices.Clone(own)
	for i, s := range all {
		key := KeyOf(s.Section, s.Key)
		if at := rules.index(key); at >= 0 && isLoginRule(key) {
			all[i].Value, all[i].Origin, all[i].Locked = rules[at].Value, "policy "+rules[at].Scope(), true
		}
	}
	return all
}
