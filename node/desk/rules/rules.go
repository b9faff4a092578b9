// Package rules implements the administration of everything except accounts: routes, the
// dial plan, blocked numbers, destinations, cluster settings and the activity record.
package rules

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/internal/lookup"
)

// Config holds the dependencies of Rules.
type Config struct {
	// Reading loads the stored reading of a fax.
	Reading func(context.Context, fax.Document) (*fax.Reading, error)
	Plan    Planner // nil: no dial plan on this node
	// Prepare validates the address for a kind of destination and creates the destination's
	// secret. If it is nil, destinations cannot be added.
	Prepare  func(kind, address string) (secret string, err error)
	Drainer  Drainer        // nil: lines cannot be drained
	Sites    SiteManager    // nil: nodes cannot be surveyed or removed
	Settings SettingsStore  // nil: no node settings, and no history of changes
	Tester   SettingsTester // nil: settings cannot be tested
	Prover   Prover         // nil: there are no lines
	// Activator is nil if the cluster is always active.
	Activator Activator
	// Folders returns the names of the delivery folders of each node that responds. If it is nil,
	// folder names are not checked.
	Folders func(ctx context.Context) map[string][]string
	// Backups, if not nil, asks the nodes for their scheduled backups.
	Backups func(context.Context) []fax.NodeBackups
	// AddAlarms, if not nil, adds to the ledger's alarms those that the node cannot store.
	AddAlarms func(stored []fax.Alarm) []fax.Alarm
	// OwnNumbers lists the cluster's own numbers. If it is nil, there are none.
	OwnNumbers func() ([]fax.OwnNumber, error)
	Lookups    *Lookups
	// NewToken creates a join token.
	NewToken func(ctx context.Context, by string, uses int, life time.Duration) (string, error)
}

// Lookups is the opaque state of a node's lookups in records systems.
type Lookups = lookup.Service

// Rules provides the administrative operations for one caller.
type Rules struct {
	access.Person
	cfg *Config
}

// For returns the operations on routing rules and cluster settings, authorized as user p.
func (c *Config) For(p access.Person) Rules { return Rules{p, c} }

// DialRules lists the rules that assign number prefixes to the nodes that dial them.
func (r Rules) DialRules(_ context.Context) ([]fax.DialRule, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.DialRules()
}

// PutDialRule assigns a prefix to a node. The prefix is stored in canonical form: 030 in
// Berlin becomes +4930.
func (r Rules) PutDialRule(ctx context.Context, rule fax.DialRule) error {
	rule.Prefix = r.canonicalPrefix(rule.Prefix)
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutDialRule{Rule: rule, By: by, Node: r.Node, At: at}
	})
}

// canonicalPrefix returns prefix in canonical form, or unchanged if it cannot be parsed.
func (r Rules) canonicalPrefix(prefix string) string {
	if begins, err := r.Numbers.Blocked(prefix + "*"); err == nil {
		return strings.TrimSuffix(begins, "*")
	}
	return prefix
}

// DropDialRule removes the dial rule for a prefix.
func (r Rules) DropDialRule(ctx context.Context, prefix string) error {
	rules, err := r.Ledger.DialRules()
	if err != nil {
		return err
	}
	asTyped := func(old fax.DialRule) bool { return old.Prefix == fax.Digits(prefix) } // stored before the node had a location
	if !slices.ContainsFunc(rules, asTyped) {
		prefix = r.canonicalPrefix(prefix)
	}
	return r.Administer(ctx, func(by string, at fax.Millis) ledger.Command {
		return ledger.DropDialRule{Prefix: prefix, By: by, Node: r.Node, At: at}
	})
}

// Routes lists the routes, which assign received faxes to accounts by number.
func (r Rules) Routes(_ context.Context) ([]fax.Route, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil {
		return nil, err
	}
	return r.Ledger.Routes()
}

// PutRoute adds or changes a route. A route without accounts is removed. With Owned, its number is
// given to the account or @department, or taken from the owner who has it in any spelling.
func (r Rules) PutRoute(ctx context.Context, route fax.Route) error {
	switch {
	case !route.Owned:
		route.Unconfirmed, route.FirstCall = false, 0 // a plain route has nothing to confirm
	case len(route.Accounts) == 0:
		return r.releaseFromSoleOwner(ctx, route.Number)
	case route.Number == "" || route.Caller != "" || len(route.Accounts) > 1:
		return fax.Errorf(fax.Invalid, "an owned route needs a number and one account, and cannot have a caller")
	case strings.HasPrefix(route.Accounts[0], "@") && !route.Unconfirmed: // only a person's number can be unconfirmed
		return r.GiveNumber(ctx, fax.NumberOwner{Number: route.Number, Department: route.Accounts[0][1:]})
	default:
		return r.GiveNumber(ctx, fax.NumberOwner{Number: route.Number, Account: route.Accounts[0], Unconfirmed: route.Unconfirmed})
	}
	check := func(fax.Account) (err error) {
		route, err = r.checkRoute(route)
		return err
	}
	return r.AdministerIf(ctx, check, func(by string, at fax.Millis) ledger.Command {
		return ledger.PutRoute{Route: route, By: by, Node: r.Node, At: at}
	})
}

// checkRoute validates and normalizes a route. If a stored route has the same numbers in
// another notation, the new route adopts that notation and so replaces it. A route that can
// never match is refused, unless the request removes it.
func (r Rules) checkRoute(route fax.Route) (fax.Route, error) {
	stored, err := r.Ledger.Routes()
	if err != nil {
		return route, err
	}
	identical := func(old fax.Route) bool {
		return old.Number == fax.Digits(route.Number) && old.Caller == fax.Digits(route.Caller)
	}
	if len(route.Accounts) == 0 && slices.ContainsFunc(stored, identical) {
		return route, nil
	}
	for _, number := range []*string{&route.Number, &route.Caller} {
		if *number, err = r.RuleNumber(*number); err != nil {
			return route, err
		}
	}
	if slices.ContainsFunc(stored, identical) {
		return route, nil
	}
	for _, old := range stored {
		if r.SameRuleNumber(old.Number, route.Number) && r.SameRuleNumber(old.Caller, route.Caller) {
			route.Number, route.Caller = old.Number, old.Caller
			break
		}
	}
	return route, nil
}
