package filing

import (
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/routing"
)

// Rules reads the routing rules, routes, departments and shared trunks from l.
func Rules(l *ledger.Ledger) (r routing.Rules, err error) {
	list, err := l.RoutingRules()
	if err != nil {
		return r, err
	}
	r.List = routing.NewList(list)
	if r.Routes, err = l.Routes(); err != nil {
		return r, err
	}
	if r.Owners, err = l.NumberOwners(); err != nil {
		return r, err
	}
	absent, err := l.Absence()
	if err != nil {
		return r, err
	}
	r.Absent = routing.Absence{Accounts: absent.Accounts, Departments: absent.Departments}
	settings, _, err := l.NodeSettings()
	if err != nil {
		return r, err
	}
	for _, s := range settings {
		if s.Site+s.Node == "" && s.Value != "" && strings.HasPrefix(s.Name, "LINE") && strings.HasSuffix(s.Name, ".NUMBER") {
			r.SharedTrunks = append(r.SharedTrunks, s.Value)
		}
	}
	r.Departments, err = l.Departments()
	return r.Indexed(), err
}

// RuleCache keeps the result of Rules, with its index, until the ledger's routing changes. The
// zero value is ready for use, and a nil RuleCache caches nothing.
type RuleCache struct {
	mu      sync.Mutex
	version uint64 // Ledger.Ways when rules was read
	rules   routing.Rules
}

// Get returns the current rules of l, which must be the same ledger in every call.
func (c *RuleCache) Get(l *ledger.Ledger) (routing.Rules, error) {
	if c == nil {
		return Rules(l)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if version := l.Ways(); c.rules.List == nil || version != c.version {
		rules, err := Rules(l)
		if err != nil {
			return rules, err
		}
		c.version, c.rules = version, rules
	}
	return c.rules, nil
}
