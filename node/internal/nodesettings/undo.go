package nodesettings

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// withoutHistory lists the activities that change the configuration but cannot be undone.
var withoutHistory = []string{
	"set-password-rules", "set-retention", "rename-site", "drop-site", "drop-node", "block-number", "unblock-number",
	"set-route", "drop-route", "set-routing-rule", "move-routing-rule", "drop-routing-rule",
	"set-dial-rule", "drop-dial-rule", "set-plan-rule", "move-plan-rule", "drop-plan-rule",
	"add-group", "set-group", "drop-group", "add-department", "set-department", "drop-department",
	"set-destination", "remove-destination", "set-lookup", "remove-lookup",
	"set-cover", "remove-cover", "add-webhook", "set-webhook", "set-webhook-header", "remove-webhook",
}

// PlanUndo returns the change that takes back the one with the given ID. With 0, it is the latest
// that is still in effect, so that repeated calls go further back, as far as a change without history.
func (s *Store) PlanUndo(l *ledger.Ledger, id uint64) (none ledger.SettingsRevision, err error) {
	p, err := s.newPlan(l)
	if err != nil {
		return none, err
	}
	history, err := l.SettingsHistory()
	if err != nil {
		return none, err
	}
	undone := map[uint64]bool{}
	for _, r := range history {
		if r.ID() == id {
			return p.undo(r)
		}
		if id == 0 && r.Change.Undoes == 0 && r.Change.By != automatic && !undone[r.ID()] {
			if err := checkLatest(l, r); err != nil {
				return none, err
			}
			return p.undo(r)
		}
		if !undone[r.ID()] {
			undone[r.Change.Undoes] = true
		}
	}
	return none, fax.Errorf(fax.NotFound, "there is no such change to undo; the last %d are kept", fax.MaxSettingChanges)
}

func (p *plan) undo(r ledger.SettingsRevision) (undo ledger.SettingsRevision, err error) {
	if r.Change.Moved { // other nodes may since have dropped the same values, without a change of their own
		return undo, fax.Errorf(fax.Conflict, "change %d moved settings out of the file of node %s, so undoing it would lose them; "+
			"to go back, restore NCFXSERVER.DAT.before-move there and run faxmeshd reload; to remove a setting, reset it", r.ID(), r.Change.Node)
	}
	for i, v := range r.Change.Values {
		if !p.holds(v) {
			return undo, fax.InField(v.Name, fax.Errorf(fax.Conflict, "%s has been changed again since change %d; undo the later change first", v.Name, r.ID()))
		}
		if p.movedFromRemoved(r, v) {
			return undo, fax.Errorf(fax.Conflict, "undoing change %d would move %s to the removed node %s", r.ID(), v.Name, v.Node)
		}
		if old := r.Before[i]; v.Policy {
			p.wanted[v.Key()] = old
		} else if old.Unset {
			p.reset(v)
		} else if err := p.store(old); err != nil {
			return undo, fax.InField(v.Name, err)
		}
	}
	p.storePorts(nil)
	undo, err = p.finish(nil) // no node's file may stand in the way of ending a lockout
	undo.Change.Undoes = r.ID()
	return undo, err
}

// checkLatest returns an error if a change without history has followed r.
func checkLatest(l *ledger.Ledger, r ledger.SettingsRevision) error {
	for f := (fax.ActivityFilter{Newest: true}); ; {
		entries, next, err := l.FindActivity(f)
		for _, a := range entries {
			if a.At == r.Change.At && (a.What == "setting" || a.What == "policy") {
				return nil
			}
			if slices.Contains(withoutHistory, a.What) {
				return fax.Errorf(fax.Conflict, "the last change (%s) cannot be undone; to take back the earlier change of %s, run undo %d", a.What, r.Change.Values[0].Name, r.ID())
			}
		}
		if f.Before = next; err != nil || next == 0 {
			return err
		}
	}
}

// movedFromRemoved reports whether r has moved v to another scope from a node that is no member now.
func (p *plan) movedFromRemoved(r ledger.SettingsRevision, v ledger.SettingValue) bool {
	isNode := func(n fax.Node) bool { return sameName(n.Name, v.Node) }
	replaces := func(other ledger.SettingValue) bool { return other.Name == v.Name && !other.Unset }
	return v.Node != "" && v.Unset && !slices.ContainsFunc(p.members, isNode) && slices.ContainsFunc(r.Change.Values, replaces)
}
