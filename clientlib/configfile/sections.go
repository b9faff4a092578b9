package configfile

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
)

// Cluster is the part of clientlib.Client that reads and changes the configuration.
type Cluster interface {
	Groups(context.Context) ([]fax.Group, error)
	PutGroup(ctx context.Context, g fax.Group, isNew bool) error
	DropGroup(ctx context.Context, name string) error
	Departments(context.Context) ([]fax.Department, error)
	AddDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error
	EditDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error
	DropDepartment(ctx context.Context, name, successor string) error
	RoutingRules(context.Context) ([]fax.RoutingRule, error)
	PutRoutingRule(context.Context, fax.RoutingRule) error
	MoveRoutingRule(ctx context.Context, name string, place int) error
	DropRoutingRule(ctx context.Context, name string) error
	Routes(context.Context) ([]fax.Route, error)
	PutRoute(context.Context, fax.Route) error
	DialPlan(context.Context) ([]fax.PlanRule, error)
	PutPlanRule(context.Context, fax.PlanRule) error
	MovePlanRule(ctx context.Context, name string, place int) error
	DropPlanRule(ctx context.Context, name string) error
	DialRules(context.Context) ([]fax.DialRule, error)
	PutDialRule(context.Context, fax.DialRule) error
	DropDialRule(ctx context.Context, prefix string) error
	BlockedNumbers(context.Context) ([]fax.BlockedNumber, error)
	BlockNumber(ctx context.Context, number, why string) error
	UnblockNumber(ctx context.Context, number string) error
	RetentionRules(context.Context) ([]fax.RetentionRule, error)
	SetRetention(context.Context, fax.RetentionChange) error
	Policy(context.Context) ([]fax.PolicyRule, error)
	PutPolicy(context.Context, ...fax.PolicyRule) error
	PasswordRules(context.Context) (fax.PasswordRules, error)
	SetPasswordRules(context.Context, fax.PasswordRules) error
	ClusterSettings(context.Context) ([]fax.ClusterSetting, error)
	SetClusterSetting(ctx context.Context, name, value string) error
	ResetClusterSetting(ctx context.Context, name string) error
}

// Names returns the canonical forms of the names that identify entries.
type Names struct {
	Dialled, Called, Setting func(typed string) string
	Site                     func(typed string) string // may be nil
}

// section describes one list of a file.
type section struct {
	name     string
	required []string
	filters  []string                                                           // lists that match everything if they are empty
	omit     []string                                                           // fields that are not configuration
	move     func(c Cluster, ctx context.Context, name string, place int) error // nil if the order has no meaning

	// define sets these; each any is a pointer to the section's type.
	fresh func() any
	id    func(any, Names) string
	list  func(context.Context, Cluster) ([]entry, error)
	write func(ctx context.Context, c Cluster, before, after any, place int) error
}

// kind holds the operations on the entries of a section.
type kind[T any] struct {
	defaults T
	id       func(T, Names) string
	list     func(Cluster, context.Context) ([]T, error)
	tidy     func(*T) (export bool) // may be nil
	put      func(ctx context.Context, c Cluster, old *T, v T, place int) error
	drop     func(ctx context.Context, c Cluster, v T) error
}

func define[T any](s section, k kind[T]) *section {
	s.fresh = func() any { return new(k.defaults) }
	s.id = func(v any, n Names) string { return k.id(*v.(*T), n) }
	s.list = func(ctx context.Context, c Cluster) (entries []entry, err error) {
		all, err := k.list(c, ctx)
		for _, v := range all {
			if k.tidy == nil || k.tidy(&v) {
				entries = append(entries, entry{value: &v})
			}
		}
		return entries, err
	}
	s.write = func(ctx context.Context, c Cluster, before, after any, place int) error {
		old, _ := before.(*T)
		if after == nil {
			return k.drop(ctx, c, *old)
		}
		return k.put(ctx, c, old, *after.(*T), place)
	}
	return &s
}

// sections lists the sections so that an entry follows the entries that it can refer to. Blocked
// numbers follow the rules, because a rule that forwards to a blocked number cannot be added.
var sections = []*section{
	define(section{name: "groups", required: []string{"name", "rights"}, omit: []string{"standing"}}, kind[fax.Group]{
		id: func(g fax.Group, _ Names) string { return g.Name }, list: Cluster.Groups,
		tidy: func(g *fax.Group) bool { return !g.Standing },
		put: func(ctx context.Context, c Cluster, old *fax.Group, g fax.Group, _ int) error {
			if g.DirectoryGroup = new(g.MappedFrom()); g.MappedFrom() == cmp.Or(old, &fax.Group{}).MappedFrom() {
				g.DirectoryGroup = nil // API tokens and older nodes may not set it
			}
			return c.PutGroup(ctx, g, old == nil)
		},
		drop: func(ctx context.Context, c Cluster, g fax.Group) error { return c.DropGroup(ctx, g.Name) },
	}),
	define(section{name: "departments", required: []string{"name"}, omit: []string{"created"}}, kind[fax.Department]{
		id: func(d fax.Department, _ Names) string { return d.Name }, list: Cluster.Departments,
		tidy: func(d *fax.Department) bool {
			d.Members, d.Supervisors = without(d.Members, d.Supervisors), without(d.Supervisors, nil)
			return true
		},
		put: func(ctx context.Context, c Cluster, old *fax.Department, d fax.Department, _ int) error {
			if old == nil {
				return c.AddDepartment(ctx, d.Name, fax.Department{}.EditTo(d))
			}
			is := *old
			is.Members = slices.Concat(is.Members, is.Supervisors)
			return c.EditDepartment(ctx, d.Name, is.EditTo(d))
		},
		drop: func(ctx context.Context, c Cluster, d fax.Department) error { return c.DropDepartment(ctx, d.Name, "") },
	}),
	define(section{name: "rules", required: []string{"name"}, filters: []string{"lines", "called", "callers", "stations", "subaddresses", "codes", "texts"},
		omit: []string{"place"}, move: Cluster.MoveRoutingRule}, kind[fax.RoutingRule]{
		id: func(r fax.RoutingRule, _ Names) string { return r.Name }, list: Cluster.RoutingRules,
		put: func(ctx context.Context, c Cluster, _ *fax.RoutingRule, r fax.RoutingRule, place int) error {
			r.Place = place
			return c.PutRoutingRule(ctx, r)
		},
		drop: func(ctx context.Context, c Cluster, r fax.RoutingRule) error { return c.DropRoutingRule(ctx, r.Name) },
	}),
	define(section{name: "routes", required: []string{"number", "accounts"}, omit: []string{"unconfirmed", "first_call"}}, kind[fax.Route]{
		id:   func(r fax.Route, n Names) string { return qualified(n.Called(r.Number), " from ", n.Called(r.Caller)) },
		list: Cluster.Routes,
		put: func(ctx context.Context, c Cluster, old *fax.Route, r fax.Route, _ int) error {
			if len(r.Accounts) == 0 { // would remove the route
				return fax.Errorf(fax.Invalid, "a route needs an account")
			}
			// A plain route replaces another owner's, and may have a rule that overrides it.
			err := c.PutRoute(ctx, fax.Route{Number: r.Number, Caller: r.Caller, Accounts: r.Accounts})
			if err != nil || !r.Owned {
				return err
			}
			if err = c.PutRoute(ctx, r); err != nil && old == nil {
				return cmp.Or(c.PutRoute(ctx, fax.Route{Number: r.Number, Caller: r.Caller}), err)
			}
			return err
		},
		drop: func(ctx context.Context, c Cluster, r fax.Route) error {
			return c.PutRoute(ctx, fax.Route{Number: r.Number, Caller: r.Caller})
		},
	}),
	define(section{name: "dial_plan", required: []string{"name", "numbers"}, omit: []string{"place", "dial_rule", "gone"}, move: Cluster.MovePlanRule}, kind[fax.PlanRule]{
		defaults: fax.PlanRule{Down: 5, Closed: 5, Busy: fax.Stay},
		id:       func(r fax.PlanRule, _ Names) string { return r.Name }, list: Cluster.DialPlan,
		tidy: func(r *fax.PlanRule) bool { return !r.Older },
		put: func(ctx context.Context, c Cluster, _ *fax.PlanRule, r fax.PlanRule, place int) error {
			r.Place = place
			return c.PutPlanRule(ctx, r)
		},
		drop: func(ctx context.Context, c Cluster, r fax.PlanRule) error { return c.DropPlanRule(ctx, r.Name) },
	}),
	define(section{name: "dial_rules", required: []string{"prefix", "node"}}, kind[fax.DialRule]{
		id: func(r fax.DialRule, n Names) string { return n.Dialled(r.Prefix + "*") }, list: Cluster.DialRules,
		put: func(ctx context.Context, c Cluster, _ *fax.DialRule, r fax.DialRule, _ int) error {
			return c.PutDialRule(ctx, r)
		},
		drop: func(ctx context.Context, c Cluster, r fax.DialRule) error { return c.DropDialRule(ctx, r.Prefix) },
	}),
	define(section{name: "blocked", required: []string{"number"}, omit: []string{"by", "at"}}, kind[fax.BlockedNumber]{
		id: func(b fax.BlockedNumber, n Names) string { return n.Dialled(b.Number) }, list: Cluster.BlockedNumbers,
		put: func(ctx context.Context, c Cluster, _ *fax.BlockedNumber, b fax.BlockedNumber, _ int) error {
			return c.BlockNumber(ctx, b.Number, b.Why)
		},
		drop: func(ctx context.Context, c Cluster, b fax.BlockedNumber) error { return c.UnblockNumber(ctx, b.Number) },
	}),
	define(section{name: "retention", required: []string{"days"}, omit: []string{"former", "by", "at"}}, kind[fax.RetentionRule]{
		id: func(r fax.RetentionRule, _ Names) string { return r.Department }, list: Cluster.RetentionRules,
		tidy: func(r *fax.RetentionRule) bool { return !r.Former },
		put: func(ctx context.Context, c Cluster, _ *fax.RetentionRule, r fax.RetentionRule, _ int) error {
			return c.SetRetention(ctx, fax.RetentionChange{Department: r.Department, Days: r.Days})
		},
		drop: func(ctx context.Context, c Cluster, r fax.RetentionRule) error {
			return c.SetRetention(ctx, fax.RetentionChange{Department: r.Department, Remove: true})
		},
	}),
	define(section{name: "policy", required: []string{"key", "value"}, omit: []string{"file", "by", "at"}}, kind[fax.PolicyRule]{
		id: func(r fax.PolicyRule, _ Names) string {
			canonical, _ := policy.Normalize(r) // put reports the error
			return qualified(cmp.Or(canonical.Key, r.Key), " at ", r.Site)
		},
		list: Cluster.Policy,
		put: func(ctx context.Context, c Cluster, _ *fax.PolicyRule, r fax.PolicyRule, _ int) error {
			if strings.TrimSpace(r.Value) == "" { // would remove the rule
				return fax.Errorf(fax.Invalid, "the value is empty")
			}
			return c.PutPolicy(ctx, r)
		},
		drop: func(ctx context.Context, c Cluster, r fax.PolicyRule) error {
			return c.PutPolicy(ctx, fax.PolicyRule{Key: r.Key, Site: r.Site})
		},
	}),
	webhookSection,
	define(section{name: "passwords"}, kind[fax.PasswordRules]{
		id: func(fax.PasswordRules, Names) string { return "" },
		list: func(c Cluster, ctx context.Context) ([]fax.PasswordRules, error) {
			r, err := c.PasswordRules(ctx)
			return []fax.PasswordRules{r}, err
		},
		tidy: func(r *fax.PasswordRules) bool { return *r != fax.PasswordRules{} },
		put: func(ctx context.Context, c Cluster, _ *fax.PasswordRules, r fax.PasswordRules, _ int) error {
			return c.SetPasswordRules(ctx, r)
		},
		drop: func(ctx context.Context, c Cluster, _ fax.PasswordRules) error {
			return c.SetPasswordRules(ctx, fax.PasswordRules{})
		},
	}),
	define(section{name: "settings", required: []string{"name", "value"}, omit: []string{"default", "meaning", "by", "at"}}, kind[fax.ClusterSetting]{
		id: func(s fax.ClusterSetting, n Names) string { return n.Setting(s.Name) }, list: Cluster.ClusterSettings,
		tidy: func(s *fax.ClusterSetting) bool { return s.Value != s.Default }, // a later release may have a better default
		put: func(ctx context.Context, c Cluster, _ *fax.ClusterSetting, s fax.ClusterSetting, _ int) error {
			if strings.Contains(s.Name, ".") {
				return fax.Errorf(fax.Invalid, "a setting named SECTION.KEY belongs under %s", NodeSettings)
			}
			all, err := c.ClusterSettings(ctx)
			if err != nil {
				return err
			}
			if slices.ContainsFunc(all, func(is fax.ClusterSetting) bool { return is.Name == s.Name && is.Default == s.Value }) {
				return c.ResetClusterSetting(ctx, s.Name)
			}
			return c.SetClusterSetting(ctx, s.Name, s.Value)
		},
		drop: func(ctx context.Context, c Cluster, s fax.ClusterSetting) error {
			return c.ResetClusterSetting(ctx, s.Name)
		},
	}),
	destinationsSection,
	lookupsSection,
	nodeSettingsSection,
}

func sectionNames() (names []string) {
	for _, s := range sections {
		names = append(names, s.name)
	}
	return names
}

// sectionNamed returns nil for an unknown name.
func sectionNamed(name string) *section {
	if i := slices.Index(sectionNames(), name); i >= 0 {
		return sections[i]
	}
	return nil
}

func qualified(name, separator, qualifier string) string {
	return strings.TrimSuffix(name+separator+qualifier, separator)
}

// without returns the names in all that are not in but, sorted.
func without(all, but []string) []string {
	return slices.DeleteFunc(slices.Sorted(slices.Values(all)), func(name string) bool { return fax.Names(but, name) })
}
