package rules

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FolderNames returns the sorted names of the delivery folders of all nodes that respond.
func (r Rules) FolderNames(ctx context.Context) ([]string, error) {
	if _, err := r.Who(fax.MayAdminister); err != nil || r.cfg.Folders == nil {
		return nil, err
	}
	var all []string
	for _, names := range r.cfg.Folders(ctx) {
		all = append(all, names...)
	}
	slices.Sort(all)
	return slices.Compact(all), nil
}

// checkRuleTargets returns an error if a rule names a node or a folder that does not exist, or mails
// to a fax address.
func (r Rules) checkRuleTargets(ctx context.Context, rule fax.RoutingRule) error {
	targets, err := rule.Targets()
	if err != nil {
		return err
	}
	if err := r.CheckMailReceivers(rule.Mail...); err != nil {
		return err
	}
	members, err := r.Ledger.Nodes()
	if err != nil {
		return err
	}
	var nodes []string
	for _, n := range members {
		nodes = append(nodes, n.Name)
	}
	var folders map[string][]string
	if len(rule.Folders) > 0 && r.cfg.Folders != nil {
		folders = r.cfg.Folders(ctx)
	}
	for _, t := range targets {
		if err := checkTarget(t, nodes, folders); err != nil {
			return err
		}
	}
	return nil
}

// checkTarget returns an error if the delivery target t names an unknown node or folder. folders
// maps each node to its folder names. A node without an entry is assumed to have the folder, so
// that a node that is down does not block administration.
func checkTarget(t fax.Target, nodes []string, folders map[string][]string) error {
	if t.Node != "" {
		if !slices.Contains(nodes, t.Node) {
			return fax.Errorf(fax.Invalid, "there is no node %q", t.Node)
		}
		nodes = []string{t.Node}
	}
	mayHaveFolder := func(node string) bool {
		names, known := folders[node]
		return !known || slices.ContainsFunc(names, func(name string) bool { return fax.Fold(name) == fax.Fold(t.Address) })
	}
	if t.Kind == fax.KindFolder && !slices.ContainsFunc(nodes, mayHaveFolder) {
		return fax.Errorf(fax.Invalid, "there is no folder %q; give the NAME of a [FOLDERn] section in a node's settings", t.Place())
	}
	return nil
}
