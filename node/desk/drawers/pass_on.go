package drawers

import (
	"context"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/naming"
)

// PassOn moves a misdirected fax between departments. The caller must be a member of from, or have
// the assign right. from may be empty if only one department fits.
func (d Drawers) PassOn(ctx context.Context, id, from, to string) error {
	c, err := d.transferCommand(ctx, id, naming.Composed(from), naming.Composed(to))
	if err == nil {
		_, err = d.Propose(ctx, c)
	}
	return err
}

// PassesFrom returns the departments from which the caller may pass a fax on, and whether that is the
// caller's only way to give it to a department.
func (d Drawers) PassesFrom(ctx context.Context, id string) (from []string, only bool) {
	s, err := d.standing(ctx, id)
	if err != nil {
		return nil, false
	}
	return s.sources(), !s.givesFreely()
}

func (s standing) sources() []string {
	if s.assigns() {
		return s.departments
	}
	return s.teams
}

func (d Drawers) transferCommand(ctx context.Context, id, from, to string) (c ledger.TransferFax, err error) {
	s, err := d.standing(ctx, id)
	if err != nil {
		return c, err
	}
	target, err := d.Ledger.Department(to)
	if err != nil {
		return c, err
	}
	absent, err := d.Ledger.Absence()
	sources := slices.DeleteFunc(s.sources(), func(name string) bool { return name == target.Name || from != "" && fax.Fold(name) != fax.Fold(from) })
	switch {
	case err != nil:
		return c, err
	case len(sources) == 0:
		return c, fax.Errorf(fax.NotAllowed, "fax %s is in no department from which you may pass it on to %s", s.fax.ID, target.Name)
	case len(sources) > 1:
		return c, fax.Errorf(fax.Invalid, "fax %s is in several departments (%s); specify the wrong one", s.fax.ID, strings.Join(sources, ", "))
	case absent.Departments[fax.Fold(target.Name)]:
		return c, fax.Errorf(fax.Invalid, "nobody works in the department %s; choose another recipient", target.Name)
	}
	c = ledger.TransferFax{ID: s.fax.ID, From: sources[0], To: target.Name, By: s.account.By(), Node: d.Node, At: access.Now()}
	return c, d.checkGainsNoSight(s, nil, []string{to})
}
