package wire

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Commands for merge conflicts.
var (
	AskConflicts = list[Done](
		"conflicts",
		func(a *ConflictList) *[]fax.MergeConflict { return &a.Conflicts },
		Who{Scopes: fax.ScopeStatus},
		"lists the account's merge conflicts, and for an administrator everybody's",
	)
	AskDismissConflict = once[ByID, Done]("dismiss-conflict", Who{Scopes: fax.ScopeAssign})
)

// ConflictList is one batch of merge conflicts.
type ConflictList struct {
	Conflicts []fax.MergeConflict `msgpack:"i"`
}

// Check implements Message.
func (l *ConflictList) Check() error {
	var f validator
	for _, c := range l.Conflicts {
		f.text("the conflict's ID", c.ID, MaxID)
		f.text("the conflict's fax", c.Fax, MaxID)
		f.text("the fax's former ID", c.FormerID, MaxID)
		f.text("the conflict's action", c.Action, fax.MaxName)
		f.text("the conflict's reason", string(c.Reason), fax.MaxName)
		f.text("the account", c.Account, fax.MaxName)
		f.text("the node", c.Node, fax.MaxName)
		for _, name := range c.Names {
			f.text("a recipient", name, len("@")+fax.MaxName)
		}
	}
	return f.err
}
