package nodesettings

import (
	"crypto/cipher"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Snapshot is one version of the stored settings, as seen from a node. The zero value has none.
type Snapshot struct {
	Version uint64                `json:"version"`
	Scope   fax.SettingScope      `json:"scope"`  // the node and its site
	Values  []ledger.SettingValue `json:"values"` // sorted by Key
	Sites   fax.Sites             `json:"sites,omitempty"`

	cipher cipher.AEAD
}

// Resolved holds the effective settings of a node.
type Resolved struct {
	Values   *settings.Values
	Warnings []*settings.Fault // about the local settings, such as unknown keys
	Ignored  []*settings.Fault // settings without effect, each with the reason

	misfits []*settings.Fault // the part of Ignored that is about stored values
}

// Resolve puts local, the node's file, environment and flags, on top of the stored values. Stored
// values never keep a node from starting: a section that is invalid with them is used without them.
func (s Snapshot) Resolve(local settings.Layer) (r Resolved, err error) {
	stored, unusable := s.inherit()
	stored, overruled := fit(stored, local)
	r.misfits = append(unusable, overruled...)
	for {
		complete, waiting := withoutWaiting(local, stored)
		r.Values, r.Warnings, err = validate(trunkDefaults(stored, complete), stored, complete)
		r.Ignored = slices.Concat(r.misfits, waiting)
		f, invalid := errors.AsType[*settings.Fault](err)
		if !invalid || !slices.ContainsFunc(stored, inSection(f.Section)) {
			return r, err
		}
		stored, r.misfits = slices.DeleteFunc(stored, inSection(f.Section)), append(r.misfits, f)
	}
}

func (s Snapshot) at(scope fax.SettingScope) Snapshot {
	s.Scope = scope
	return s
}

func (s Snapshot) of(n fax.Node) Snapshot { return s.at(fax.SettingScope{Site: n.Site, Node: n.Name}) }

// named returns scope with the name of its site in place of the ID.
func (s Snapshot) named(scope fax.SettingScope) fax.SettingScope {
	return fax.SettingScope{Site: s.Sites.Name(scope.Site), Node: scope.Node}
}

func sameName(a, b string) bool { return a == b || fax.Fold(a) == fax.Fold(b) }

func (s Snapshot) applies(v ledger.SettingValue) bool {
	return (v.Site == "" || sameName(v.Site, s.Scope.Site)) && (v.Node == "" || sameName(v.Node, s.Scope.Node))
}

// narrowest returns, for each setting, the stored value of the narrowest scope that applies.
func (s Snapshot) narrowest() (values []ledger.SettingValue) {
	var off []string // trunks that a site or node has turned off
	for _, v := range s.Values {
		if !s.applies(v) {
			continue
		}
		i := slices.IndexFunc(values, func(wider ledger.SettingValue) bool { return wider.Name == v.Name })
		if i < 0 {
			values = append(values, v)
			continue
		}
		differs := v.Value != values[i].Value
		if values[i] = v; differs {
			values = slices.DeleteFunc(values, func(wider ledger.SettingValue) bool {
				return wider.Scope().Source() != v.Scope().Source() && slices.Contains(dependents(v.Name), wider.Name)
			})
		}
		if section, ok := strings.CutSuffix(v.Name, ".SERVER"); ok && isLine(section) {
			if off = slices.DeleteFunc(off, func(o string) bool { return o == section }); v.Value == "" {
				off = append(off, section)
			}
		}
	}
	return slices.DeleteFunc(values, func(v ledger.SettingValue) bool { return slices.Contains(off, settingOf(v).Section) })
}

// dependents returns the settings that a scope does not inherit if it has its own value for name: an
// area code means nothing in another country, nor do an account's further numbers on another account.
func dependents(name string) []string {
	switch section, key, _ := strings.Cut(name, "."); {
	case name == "TELEPHONE.COUNTRY":
		return national
	case isLine(section) && key == "USER":
		return []string{section + ".NUMBERS"}
	}
	return nil
}

// national lists the settings that hold in one country only.
var national = []string{"TELEPHONE.AREA", "TELEPHONE.TRUNKPREFIX", "TELEPHONE.INTERNATIONALPREFIX"}

func settingOf(v ledger.SettingValue) settings.Setting {
	section, key, _ := strings.Cut(v.Name, ".")
	return settings.Setting{Section: section, Key: key, Value: v.Value, Origin: v.Scope().String(), Stored: true}
}

func layerOf(values []ledger.SettingValue) (layer settings.Layer) {
	for _, v := range values {
		layer = append(layer, settingOf(v))
	}
	return layer
}

// inherit returns the stored settings of the scope with their secrets decrypted, and a fault for
// each one that cannot be used.
func (s Snapshot) inherit() (layer settings.Layer, faults []*settings.Fault) {
	values := s.narrowest()
	public := layerOf(values)
	for _, v := range values {
		given := settingOf(v)
		given.Origin = s.named(v.Scope()).String()
		value, err := s.open(v)
		if _, k, _ := Lookup(v.Name); !k.Shared {
			faults = append(faults, fault(given, "is not a cluster setting of this release; upgrade the node"))
		} else if err != nil {
			faults = append(faults, fault(given, "cannot be decrypted (%v); enter it again", err))
		} else if key := changedServer(public, v); key != "" {
			faults = append(faults, fault(given, "must be entered again, or set empty, when %s changes", key))
		} else {
			given.Value = value
			layer = append(layer, given)
		}
	}
	return layer, faults
}

// anchors lists the keys that say what a section is about. A machine that sets one to another value
// than the cluster takes nothing from the cluster's section, whose other keys would not fit.
var anchors = map[string][]string{"TELEPHONE": {"COUNTRY"}, "MAIL": {"SERVER", "IMAPSERVER", "OAUTHURL"}, "DIRECTORY": {"ADDRESS", "SIGNON"}, "OIDC": {"ISSUER"}, "OBJECTSTORE": {"URL"}}

// fit returns the stored settings that a machine with the settings local takes. The faults name
// those that it leaves out for a reason that its administrator may not expect.
func fit(stored, local settings.Layer) (taken settings.Layer, faults []*settings.Fault) {
	for _, s := range stored {
		differs := func(key string) bool {
			theirs, inCluster := valueIn(stored, s.Section, key)
			ours, onMachine := valueIn(local, s.Section, key)
			return inCluster && onMachine && !strings.EqualFold(ours, theirs)
		}
		k, _ := Schema.Key(s.Section, s.Key)
		_, overridden := valueIn(local, s.Section, s.Key)
		switch secret := localSecretFor(local, s); {
		case hasOwnLine(local, s.Section):
			if s.Key == "SERVER" && (!overridden || differs("SERVER") || differs("USER")) {
				faults = append(faults, fault(s, "has no effect, because the node's file has another line [%s]; use a free number", s.Section))
			}
		case overridden, isSet(local, s.Section, k.FileKey), slices.ContainsFunc(anchors[s.Section], differs):
		case secret != "" && s.Value != k.Default:
			faults = append(faults, fault(s, "has no effect, because the node keeps its own %s, which goes only to a server that the node names; see faxmeshd config move", secret))
		default:
			taken = append(taken, s)
		}
	}
	return taken, faults
}

func hasOwnLine(local settings.Layer, section string) bool {
	return isLine(section) && isSet(local, section, "DEVICE", "SERVER")
}

// localSecretFor returns the key of a secret in local that s would redirect, or "".
func localSecretFor(local settings.Layer, s settings.Setting) string {
	for _, k := range Schema.Keys {
		if slices.Contains(k.SentTo, s.Key) && strings.HasPrefix(s.Section, strings.TrimSuffix(k.Section, "#")) && isSet(local, s.Section, k.Name, k.FileKey) {
			return k.Name
		}
	}
	return ""
}

// withoutWaiting removes the ports and paths from local that are of no use until the cluster has the
// rest of their section. A node that has just joined or been restored starts before it can know.
func withoutWaiting(local, stored settings.Layer) (rest settings.Layer, waiting []*settings.Fault) {
	both := slices.Concat(stored, local)
	for _, s := range local {
		var needs []string
		switch {
		case s.Name() == "MAIL.PORT" && s.Value != "0":
			needs = []string{"DOMAIN"}
		case s.Name() == "BACKUP.FOLDER" && s.Value != "":
			needs = []string{"PASSPHRASEFILE", "PASSPHRASE"}
		case isLine(s.Section) && slices.Contains([]string{"SIPADDRESS", "SIPPORT", "MEDIAPORTS", "ADVERTISE", "CERTIFICATE", "AUTHORITY", "DIALPREFIX"}, s.Key):
			needs = []string{"SERVER", "DEVICE"}
		}
		if needs == nil || isSet(both, s.Section, needs...) {
			rest = append(rest, s)
		} else {
			waiting = append(waiting, fault(s, "needs %s, and has no effect until then", strings.Join(needs, " or ")))
		}
	}
	return rest, waiting
}

// linesIn returns the sections [LINEn] of layer in numerical order.
func linesIn(layer settings.Layer) (sections []string) {
	for _, s := range layer {
		if isLine(s.Section) && !slices.Contains(sections, s.Section) {
			sections = append(sections, s.Section)
		}
	}
	slices.SortFunc(sections, func(a, b string) int { return lineNumber(a) - lineNumber(b) })
	return sections
}

func lineNumber(section string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(section, "LINE")) // the schema reports a malformed name
	return n
}

func inSection(section string) func(settings.Setting) bool {
	return func(s settings.Setting) bool { return s.Section == section }
}

// valueIn returns the last value of a key in layer.
func valueIn(layer settings.Layer, section, key string) (value string, found bool) {
	for _, s := range slices.Backward(layer) {
		if s.Section == section && s.Key == key {
			return s.Value, true
		}
	}
	return "", false
}

// isSet reports whether one of the keys has a value in layer that is not empty.
func isSet(layer settings.Layer, section string, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		value, _ := valueIn(layer, section, key)
		return value != ""
	})
}
