package policy

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// Rules is a list of rules with at most one for each key.
type Rules []fax.PolicyRule

// Merge combines lists of rules, keeping one rule per key. A locked (enforced) rule wins over an
// unlocked one; otherwise the rule from the earlier list wins.
func Merge(lists ...Rules) Rules {
	var merged Rules
	for _, r := range slices.Concat(lists...) {
		if i := merged.index(r.Key); i < 0 {
			merged = append(merged, r)
		} else if r.Locked && !merged[i].Locked {
			merged[i] = r
		}
	}
	return merged
}

// AtSite returns the rules that apply at a site: its own and the cluster-wide ones. The site's rule
// for a key wins, unless only the cluster-wide rule is locked.
func AtSite(all []fax.PolicyRule, site string) Rules {
	of := func(site string) Rules {
		return Rules(all).filter(func(r fax.PolicyRule) bool { return fax.Fold(r.Site) == fax.Fold(site) })
	}
	return Merge(of(site), of(""))
}

func (rules Rules) index(key string) int {
	return slices.IndexFunc(rules, func(r fax.PolicyRule) bool { return r.Key == key })
}

func (rules Rules) filter(keep func(fax.PolicyRule) bool) Rules {
	kept := slices.DeleteFunc(slices.Clone(rules), func(r fax.PolicyRule) bool { return !keep(r) })
	return slices.Clone(kept) // sessions keep the result, so it must not hold the space of all rules
}

// Lock returns the value that the administrator enforces for a setting, or "" if users may change
// the setting.
func (rules Rules) Lock(key string) string {
	if i := rules.index(key); i >= 0 && rules[i].Locked {
		return rules[i].Value
	}
	return ""
}

// ClientLocks returns the rules for client settings that users cannot override.
func (rules Rules) ClientLocks() Rules {
	return rules.filter(func(r fax.PolicyRule) bool { return r.Locked && isClientSetting(r.Key) })
}

// ProfileLocks returns the rules for profile settings that users cannot override.
func (rules Rules) ProfileLocks() Rules {
	return rules.filter(func(r fax.PolicyRule) bool { return r.Locked && isProfileSetting(r.Key) })
}

// Shipped returns the rules for client settings in the form in which nodes distribute them.
func (rules Rules) Shipped() (all []fax.Shipped) {
	for _, r := range rules {
		if section, name, _ := strings.Cut(r.Key, "."); isClientSetting(r.Key) {
			all = append(all, fax.Shipped{Section: section, Key: name, Value: r.Value, Locked: r.Locked})
		}
	}
	return all
}

// layer returns the rules for client settings as a source for settings.Schema.Resolve.
func (rules Rules) layer() (l settings.Layer) {
	for _, r := range rules {
		if section, name, _ := strings.Cut(r.Key, "."); isClientSetting(r.Key) {
			s := settings.Setting{Section: section, Key: name, Value: r.Value, Origin: "default " + r.Scope()}
			if r.Locked {
				s.Origin, s.Locked = "locked "+r.Scope(), true
			}
			l = append(l, s)
		}
	}
	return l
}

// CheckChange returns an error if applying changes to the stored rules would give the clients of
// any site contradictory settings. Each change must have passed through Normalize.
func CheckChange(stored, changes []fax.PolicyRule) error {
	all := slices.Clone(stored)
	sites := map[string]bool{}
	for _, c := range changes {
		all = slices.DeleteFunc(all, func(r fax.PolicyRule) bool { return r.Key == c.Key && fax.Fold(r.Site) == fax.Fold(c.Site) })
		if c.Value != "" {
			all = append(all, c)
		}
	}
	for _, r := range all {
		if sites[r.Site] {
			continue
		}
		sites[r.Site] = true
		if err := AtSite(all, r.Site).checkClient(); err != nil {
			return fax.Errorf(fax.Invalid, "the policy was not changed, because its client settings would conflict: %v; change related settings together", err)
		}
	}
	return nil
}

// checkClient returns an error if the rules for client settings contradict each other. It also
// checks the locked rules alone, because a client may not have adopted the defaults.
func (rules Rules) checkClient() error {
	_, _, err := settings.ClientSchema.Resolve(rules.layer())
	if err == nil {
		_, _, err = settings.ClientSchema.Resolve(rules.ClientLocks().layer())
	}
	return err
}
