package ledger

import (
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// PutPolicy stores policy rules, or removes those whose value is empty. The ledger does not
// interpret keys or values.
type PutPolicy struct {
	Rules []fax.PolicyRule `msgpack:"r"` // only Key, Site, Value and Locked are read
	By    string           `msgpack:"b"`
	Node  string           `msgpack:"d"`
	At    fax.Millis       `msgpack:"t"`
}

// Policy returns all policy rules, sorted by key and site.
func (l *Ledger) Policy() ([]fax.PolicyRule, error) { return readAll[fax.PolicyRule](l, inPolicy) }

func policyKey(r fax.PolicyRule) string { return r.Key + "\x00" + fax.Fold(r.Site) }

func (c PutPolicy) apply(d *delta) (*fax.Job, error) {
	if len(c.Rules) > fax.MaxPolicyEdits {
		return nil, fax.Errorf(fax.TooLarge, "at most %d policy rules can be changed at once", fax.MaxPolicyEdits)
	}
	for _, given := range c.Rules {
		r := fax.PolicyRule{Key: given.Key, Site: given.Site, Value: given.Value, Locked: given.Locked, By: c.By, At: c.At}
		if err := fax.CheckName("setting", r.Key); err != nil {
			return nil, err
		}
		if len(r.Site) > fax.MaxName || len(r.Value) > fax.MaxSetting || !utf8.ValidString(r.Site) || !utf8.ValidString(r.Value) {
			return nil, fax.Errorf(fax.Invalid, "a policy rule needs valid UTF-8, a site of at most %d bytes and a value of at most %d bytes", fax.MaxName, fax.MaxSetting)
		}
		key := policyKey(r)
		old := load[fax.PolicyRule](d, inPolicy, key)
		detail := "default " + r.Value
		if r.Locked {
			detail = "locked to " + r.Value
		}
		switch {
		case old == nil && r.Value == "", old != nil && old.Value == r.Value && old.Locked == r.Locked:
			continue
		case r.Value == "":
			detail = "removed"
			d.delete(inPolicy, key)
		case old == nil && d.size(inPolicy, "") >= fax.MaxPolicyRules:
			return nil, fax.Errorf(fax.Busy, "the limit of %d policy rules is reached; remove some first", fax.MaxPolicyRules)
		default:
			d.store(inPolicy, key, r)
		}
		if r.Site != "" {
			detail = "site " + d.siteName(r.Site) + ": " + detail
		}
		d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "policy", Object: r.Key, Detail: clip(detail, maxDetail)})
	}
	return nil, nil
}
