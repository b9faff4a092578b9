package ledger

import (
	"errors"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Calling is all that says which line calls a number, and which numbers none may call.
// It is shared: nobody changes it.
type Calling struct {
	Plan    []fax.PlanRule // in their order
	Rules   []fax.DialRule // in the order of their prefixes
	Blocked []fax.BlockedNumber
	Nodes   []fax.Node
}

// Calling returns the rules of the moment: the same pointer as before if nothing has
// changed.
func (l *Ledger) Calling() (*Calling, error) { return l.rules.get(l.readCalling) }

func (l *Ledger) readCalling() (*Calling, error) {
	var c Calling
	err := l.view(func(st state) error {
		var errs [4]error
		c.Plan, errs[0] = scan[fax.PlanRule](st, inPlan, "", 0)
		c.Rules, errs[1] = scan[fax.DialRule](st, inRules, "", 0)
		c.Blocked, errs[2] = scan[fax.BlockedNumber](st, inBlocked, "", 0)
		c.Nodes, errs[3] = scan[fax.Node](st, inNodes, "", 0)
		return errors.Join(errs[:]...)
	})
	inOrder(c.Plan)
	return &c, err
}

// DialRules returns all dial rules in the order of their prefixes.
func (l *Ledger) DialRules() ([]fax.DialRule, error) {
	c, err := l.Calling()
	if err != nil {
		return nil, err
	}
	return slices.Clone(c.Rules), nil
}
