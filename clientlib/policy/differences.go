package policy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
)

// NodeFiles holds the login rules and client settings in one node's own files.
type NodeFiles struct {
	Node, Site string
	Rules      Rules
}

// Differences compares the nodes' settings files with each other and with the stored policy. It
// warns of settings that differ between nodes and have no stored rule, and of file entries that
// conflict with a stored rule.
func Differences(stored []fax.PolicyRule, nodes []NodeFiles) (warnings []string) {
	atNode := make([]Rules, len(nodes))
	for i, n := range nodes {
		atNode[i] = AtSite(stored, n.Site)
	}
	for _, k := range FileKeys() {
		key, file := KeyOf(k.Section, k.Name), settings.ShippedFile
		if isLoginRule(key) {
			file = settings.ServerFile
		}
		nodesByValue, anyLocked := map[string][]string{}, false
		for i, n := range nodes {
			own := fax.PolicyRule{Key: key, Value: k.Default}
			if at := n.Rules.index(key); at >= 0 {
				own = n.Rules[at]
			}
			at := atNode[i].index(key)
			if at < 0 {
				anyLocked = anyLocked || own.Locked
				nodesByValue[describe(own)] = append(nodesByValue[describe(own)], n.Node)
				continue
			}
			switch rule := atNode[i][at]; {
			case own.Value == rule.Value && own.Locked && !rule.Locked && len(nodes) > 1:
				warnings = append(warnings, fmt.Sprintf("%s of node %s locks %s, but the policy only sets a default; lock it at every node: faxmesh admin policy lock %s=%s", file, n.Node, key, key, own.Value))
			case own.Value == rule.Value:
			case own.Locked && !rule.Locked:
				warnings = append(warnings, fmt.Sprintf("%s of node %s locks %s to %s, so the policy's default %s does not apply there; remove one of them", file, n.Node, key, own.Value, rule.Value))
			case own.Value != k.Default || own.Locked:
				warnings = append(warnings, fmt.Sprintf(
					"%s=%s in %s of node %s has no effect, because the policy sets %s %s; remove the entry from the file",
					key, own.Value, file, n.Node, rule.Value, rule.Scope()))
			}
		}
		if len(nodesByValue) < 2 {
			continue
		}
		var values []string
		for _, value := range slices.Sorted(maps.Keys(nodesByValue)) {
			values = append(values, value+" at "+strings.Join(nodesByValue[value], ", "))
		}
		verb := "set"
		if anyLocked {
			verb = "lock"
		}
		warnings = append(warnings, fmt.Sprintf("%s in %s differs between nodes (%s); set it for the cluster, or with --site for each site: faxmesh admin policy %s %s=VALUE",
			key, file, strings.Join(values, "; "), verb, key))
	}
	return warnings
}

func describe(r fax.PolicyRule) string {
	switch {
	case r.Value == "":
		return "unset"
	case r.Locked:
		return "locked to " + r.Value
	}
	return r.Value
}
