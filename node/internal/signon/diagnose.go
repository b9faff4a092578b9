package signon

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// Limits of a Diagnosis.
const (
	maxSteps        = 500
	diagnoseTimeout = 25 * time.Second // shorter than that of an RPC
)

// Diagnosis describes a test of sign-on.
type Diagnosis struct {
	Steps    []string `json:"steps"`              // that succeeded, in order
	Warnings []string `json:"warnings,omitempty"` // about single people and groups
	Failure  string   `json:"failure,omitempty"`  // of the step that ended the test
	Err      error    `json:"-"`                  // the cause of Failure, at the node that made the test
}

func (d *Diagnosis) addf(format string, args ...any) {
	if step := fmt.Sprintf(format, args...); !slices.Contains(d.Steps, step) && len(d.Steps) < maxSteps {
		d.Steps = append(d.Steps, step)
	}
}

// Diagnose performs the steps of a login at each server without changing anything. A nil password is not
// checked. If login is empty, Diagnose previews a synchronization instead.
func (s *Service) Diagnose(ctx context.Context, login string, password *string) (d Diagnosis) {
	ctx, cancel := context.WithTimeout(ctx, diagnoseTimeout)
	defer cancel()
	var err error
	if s.Source == nil {
		err = s.errNoSource()
	}
	sources, groupNode := s.groupOrder(ctx)
	decidesGroups := groupNode == ""
	for _, source := range sources {
		v, fault := s.connect(ctx, source, func(step string) { d.addf("%s", step) })
		if fault == nil {
			v.diagnoseExpiry(&d, source)
			if groupNode != "" {
				d.addf("node %s reads the groups, so this test omits changes of membership; to see them, add --node %[1]s", groupNode)
			} else if !decidesGroups {
				d.addf("the groups at %s do not count now, because another directory server supplies them", source.URL())
			} else if len(sources) > 1 {
				d.addf("the groups at %s count", source.URL())
			}
			if login == "" {
				fault = v.diagnoseSync(&d, decidesGroups)
			} else {
				fault = v.diagnoseLogin(&d, login, password, decidesGroups)
			}
			decidesGroups = false
			v.Close()
		}
		if err = cmp.Or(err, fault); fax.KindOf(fault) == fax.BadLogin {
			password = nil // a wrong password counts towards the lockout only once
		}
	}
	slices.Sort(d.Warnings)
	d.Warnings = slices.Compact(d.Warnings)
	if nodes, _ := s.Cluster.Ledger().DirectoryNodes(); s.Source == nil && len(nodes) > 0 {
		err = fmt.Errorf("this node forwards logins to %s; run the test there", strings.Join(nodes, ", "))
	}
	return DiagnosisOf(d.Steps, d.Warnings, err)
}

// Probe logs in to each server with the search account, and stops at the first failure.
func (s *Service) Probe(ctx context.Context) (d Diagnosis) {
	for _, source := range s.reachableFirst() {
		conn, err := source.Connect(ctx, func(step string) { d.addf("%s", step) })
		if err != nil {
			return DiagnosisOf(d.Steps, nil, err)
		}
		conn.Close()
	}
	return d
}

func (v *view) diagnoseSync(d *Diagnosis, decidesGroups bool) error {
	p, accounts := v.plan(decidesGroups, true), 0
	for _, known := range p.known {
		if known.Account != "" {
			accounts++
		}
	}
	if p.people > 0 {
		changes := slices.DeleteFunc(p.changes, func(c ledger.PutExternalAccount) bool { return c.Existing })
		d.addf("found %d people; the cluster has %d directory accounts, and the next synchronization creates or changes %d", p.people, accounts, len(changes))
	}
	d.Warnings = append(d.Warnings, p.warnings[:min(len(p.warnings), maxSteps)]...)
	return p.fault
}

func (v *view) diagnoseLogin(d *Diagnosis, login string, password *string, decidesGroups bool) error {
	l := v.ledger()
	if err := fax.CheckLogin(login); err != nil {
		return err
	}
	p, known, err := v.identify(request{Login: login}, func(ledger.ExternalPerson) {})
	short := fax.ShortLogin(login)
	if a, _, missing := l.Account(short); missing == nil && a.External == nil && (short == login || fax.KindOf(err) == fax.NotFound) {
		return fmt.Errorf("%q is a local account, so its logins never reach the directory; if the account is this person's, run: faxmesh admin account link %[1]q", a.Name)
	}
	if err != nil {
		return err
	}
	if p.StatusHidden {
		return errHidden(p.Login)
	}
	d.addf("found %s: enabled, name %q, mail %q, fax %q", p.DN, p.FullName, p.Mail, p.Fax)
	if password == nil {
		d.addf("did not check a password")
		err = v.CheckUsable(p)
	} else {
		err = v.Verify(p, *password)
	}
	if err != nil {
		return err
	}
	mapper, err := agreed.ReadMapper(l)
	if err != nil {
		return err
	}
	m, groupErr := v.Membership(mapper.Sources())
	if groupErr != nil && len(m.Unclear) == 0 {
		return groupErr
	}
	d.addf("member of these mapped directory groups: %s", listOrNone(m.Of(p)))
	groups, withheld := v.groupsOf(p, known, m)
	if !decidesGroups && known.Account != "" {
		groups = known.MemberOf
	}
	c := v.service.update(known)
	c.Grants = mapper.Grants(groups)
	preview, err := l.PreviewExternal(c)
	if err != nil {
		return err
	}
	d.Warnings = slices.Concat(d.Warnings, withheld, warnings(m.Unknown, preview), primaryGroupWarnings(m, p))
	a := preview.Account
	d.addf("logs in to account %s; groups: %s; departments: %s; rights: %s", a.Name, listOrNone(a.Groups), listOrNone(slices.Concat(c.Grants.Departments, c.Grants.Supervises)), a.Rights)
	return groupErr
}

func listOrNone(names []string) string { return cmp.Or(strings.Join(names, ", "), "none") }

// DiagnosisOf returns the Diagnosis of a test that has ended with err.
func DiagnosisOf(steps, warnings []string, err error) Diagnosis {
	d := Diagnosis{Steps: steps, Warnings: warnings, Err: err}
	if err != nil {
		d.Failure = err.Error()
	}
	return d
}
