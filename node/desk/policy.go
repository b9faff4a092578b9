package desk

import (
	"context"
	"strconv"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// inUseNames holds the values of ACCOUNTINUSE.
var inUseNames = map[ledger.InUse]string{
	ledger.InUseAllow: settings.InUseAllow, ledger.InUseRefuse: settings.InUseRefuse, ledger.InUseTakeOver: settings.InUseTakeOver,
}

// visitorLimits returns the configured limits on visitors (temporary accounts), even if visitors
// are disabled.
func (s Seating) visitorLimits() Visitors {
	if s.Visitors != nil {
		return *s.Visitors
	}
	return s.VisitorLimits
}

// with returns s with the login rules of the cluster's policy applied.
func (s Seating) with(rules policy.Rules) Seating {
	v := s.visitorLimits()
	for key, set := range map[string]func(int){
		policy.IdleLimit:          func(n int) { s.Idle = time.Duration(n) * time.Minute },
		policy.LifeLimit:          func(n int) { s.Life = time.Duration(n) * time.Hour },
		policy.MostVisitors:       func(n int) { v.Most = n },
		policy.VisitorsPerAddress: func(n int) { v.MostNear = n },
		policy.VisitorsPerMinute:  func(n int) { v.PerMinute = n },
		policy.VisitorGrace:       func(n int) { v.Grace = time.Duration(n) * time.Second },
	} {
		if n, err := strconv.Atoi(rules.Lock(key)); err == nil {
			set(n)
		}
	}
	for inUse, name := range inUseNames {
		if rules.Lock(policy.AccountInUse) == name {
			s.InUse = inUse
		}
	}
	if allow := rules.Lock(policy.AllowVisitors); allow == "1" || allow == "" && s.Visitors != nil {
		s.Visitors = &v
	} else {
		s.Visitors = nil
	}
	return s
}

// rules converts the session policy s to key-value rules, with the keys and units of the settings
// file NCFXSERVER.DAT.
func (s Seating) rules() policy.Rules {
	v, allow := s.visitorLimits(), "0"
	if s.Visitors != nil {
		allow = "1"
	}
	return policy.Rules{
		{Key: policy.AccountInUse, Value: inUseNames[s.InUse]},
		{Key: policy.AllowVisitors, Value: allow},
		{Key: policy.IdleLimit, Value: strconv.Itoa(int(s.Idle / time.Minute))},
		{Key: policy.LifeLimit, Value: strconv.Itoa(int(s.Life / time.Hour))},
		{Key: policy.MostVisitors, Value: strconv.Itoa(v.Most)},
		{Key: policy.VisitorsPerAddress, Value: strconv.Itoa(v.MostNear)},
		{Key: policy.VisitorsPerMinute, Value: strconv.Itoa(v.PerMinute)},
		{Key: policy.VisitorGrace, Value: strconv.Itoa(int(v.Grace / time.Second))},
	}
}

// SetSeating replaces the login rules from this node's settings file while the node runs. The
// cluster's policy still takes precedence. The rules apply from the next login or periodic check.
// s.Presence is ignored.
func (d *Desk) SetSeating(s Seating) {
	d.sessions.updating.Lock()
	defer d.sessions.updating.Unlock()
	d.sessions.own = s
}

// refreshLimits recomputes the login rules in force from the ledger.
func (d *Desk) refreshLimits() error {
	s := &d.sessions
	if s.presence == nil {
		return nil
	}
	s.updating.Lock()
	defer s.updating.Unlock()
	rules, err := d.office.Policy()
	if err != nil {
		return err
	}
	stored, err := d.office.Ledger.Settings()
	if err == nil {
		limits := s.own.with(rules)
		limits.browserIdle = agreed.BrowserIdleLimit.In(stored)
		s.inForce.Store(&limits)
	}
	return err
}

// limits returns the login rules in force, as of the last login or periodic check.
func (s *sessionTable) limits() Seating {
	if limits := s.inForce.Load(); limits != nil {
		return *limits
	}
	return Seating{}
}

// FileRules returns the login rules and client settings in this node's own files.
func (d *Desk) FileRules() policy.Rules {
	d.sessions.updating.Lock()
	own := d.sessions.own
	d.sessions.updating.Unlock()
	return append(own.rules(), d.shippedRules()...)
}

// shippedRules returns the entries of this node's CLIENTSETTINGS.TXT.
func (d *Desk) shippedRules() (rules policy.Rules) {
	if d.cfg.Shipped == nil {
		return nil
	}
	file := settings.ShippedFile + " of node " + d.office.Node
	for _, s := range d.cfg.Shipped() {
		rules = append(rules, fax.PolicyRule{Key: policy.KeyOf(s.Section, s.Key), Value: s.Value, Locked: s.Locked, File: file})
	}
	return rules
}

// clientRules returns the default and locked client settings for a session.
func (d *Desk) clientRules(s fax.Session) (policy.Rules, error) {
	rules, err := d.officeFor(s).Policy()
	return policy.Merge(rules, d.shippedRules()), err
}

// machineLocks validates and returns the profile settings that a client reports as locked on its
// machine.
func machineLocks(reported []fax.PolicyRule) (locks policy.Rules, err error) {
	for _, r := range reported {
		if r, err = policy.Normalize(r); err != nil {
			return nil, err
		}
		if r.Value != "" {
			locks = append(locks, r)
		}
	}
	return locks.ProfileLocks(), nil
}

// Shipped returns the default and locked client settings that apply to the caller. Any logged-in
// user may read them.
func (v *Visit) Shipped(context.Context) ([]fax.Shipped, error) {
	if _, err := v.Account(); err != nil {
		return nil, err
	}
	rules, err := v.desk.clientRules(v.Session())
	if err != nil {
		return nil, err
	}
	if all := rules.Shipped(); len(all) > 0 {
		return all, nil
	}
	return nil, fax.Errorf(fax.NotFound, "node %s has no settings to distribute to its clients", v.desk.office.Node)
}
