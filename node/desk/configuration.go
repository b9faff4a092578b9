package desk

import (
	"cmp"
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/configfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/people"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
)

// PreviewConfiguration validates a configuration file and returns the changes that it asks for. It
// runs the ordinary operations on a scratch ledger, so it refuses and normalizes what they do.
func (v *Visit) PreviewConfiguration(ctx context.Context, file []byte, prune bool) ([]fax.ConfigurationChange, error) {
	if _, err := v.person.Administrator(ctx); err != nil {
		return nil, err
	}
	f, err := configfile.Parse(file)
	if err != nil {
		return nil, err
	}
	scratch, err := v.person.Ledger.NewScratch()
	if err != nil {
		return nil, err
	}
	defer scratch.Discard()
	office := *v.person.Office
	office.Ledger, office.Cluster = scratch.View, scratchCluster{office.Cluster, scratch}
	p := access.Person{Office: &office, Caller: v}
	dry := dryRun{v.desk.people.For(p), v.desk.rules.For(p), scratch.View}
	changes, err := configfile.Rehearse(ctx, dry, f, canonicalNames(&office), prune)
	if err != nil {
		return nil, err
	}
	for _, c := range changes { // an export from before an offboarding would take faxes from the successor
		for _, name := range configfile.AddedAccounts(c) {
			if a, _, err := office.Ledger.Account(name); err == nil && a.Disabled() {
				return nil, fax.Errorf(fax.Invalid, "%s: the account %s is blocked or disabled, and cannot read faxes; replace it in the file, or enable it first", c.Title(), a.Name)
			}
		}
	}
	for i, c := range slices.Backward(changes) {
		if c.Section == "retention" && c.Action != fax.ActionKeep {
			due, err := dry.PreviewRetention(ctx, nil)
			changes[i].Deletes = due.Received + due.Outgoing
			return changes, err
		}
	}
	return changes, nil
}

// SettingsConsole returns the operations on settings for an operating-system user. They need no
// session: call it only for a process that has proved access to the node's data directory.
func (d *Desk) SettingsConsole(localUser string) rules.Console {
	return d.rules.Console(d.office, "local user "+localUser)
}

// canonicalNames leaves an invalid name as typed; the operation that stores it reports the error.
func canonicalNames(o *access.Office) configfile.Names {
	dialled := func(typed string) string {
		if number, err := o.Numbers.Blocked(typed); err == nil {
			return number
		}
		return typed
	}
	return configfile.Names{
		Dialled: dialled,
		Site:    o.Ledger.SiteName,
		Called: func(typed string) string {
			if number := dialled(typed); o.SameRuleNumber(number, typed) {
				return number
			}
			return cmp.Or(phone.Plus(fax.Digits(typed)), typed)
		},
		Setting: func(typed string) string {
			name, _ := agreed.Name(typed)
			return cmp.Or(name, typed)
		},
	}
}

// scratchCluster executes proposals on a scratch ledger.
type scratchCluster struct {
	access.Cluster
	scratch *ledger.Scratch
}

func (scratchCluster) Fresh(ctx context.Context) error { return ctx.Err() }

func (s scratchCluster) Propose(_ context.Context, c ledger.Command) (ledger.Result, error) {
	if err := s.scratch.View.RequireCommand(c, fax.Unavailable); err != nil {
		return ledger.Result{}, err
	}
	if _, err := ledger.Encode(c); err != nil { // c is too large
		return ledger.Result{}, err
	}
	return s.scratch.Execute(c)
}

// dryRun adapts the desk's operations to configfile.Cluster.
type dryRun struct {
	people.People
	rules.Rules
	state *ledger.Ledger
}

func (d dryRun) AddDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	return d.PutDepartment(ctx, name, true, e)
}

func (d dryRun) EditDepartment(ctx context.Context, name string, e fax.DepartmentEdit) error {
	return d.PutDepartment(ctx, name, false, e)
}

func (d dryRun) Policy(ctx context.Context) ([]fax.PolicyRule, error) { return d.PolicyRules(ctx) }

func (d dryRun) PutPolicy(ctx context.Context, changes ...fax.PolicyRule) error {
	return d.Rules.PutPolicy(ctx, changes)
}

// DialPlan bypasses the planner, which reads the real ledger.
func (d dryRun) DialPlan(context.Context) ([]fax.PlanRule, error) {
	c, err := d.state.Calling()
	if err != nil {
		return nil, err
	}
	sites, err := d.state.Sites()
	plan := slices.Clone(c.Plan)
	for i, r := range plan {
		plan[i] = sites.Named(r)
	}
	return plan, err
}

// StandaloneSettings returns a Config.Settings for a desk that is not part of a node. key has 32 bytes.
func StandaloneSettings(l *ledger.Ledger, key []byte) (rules.SettingsStore, error) {
	return nodesettings.New(nodesettings.Config{Ledger: l, Key: key, Machines: func(context.Context) map[string]settings.Layer { return nil }})
}
