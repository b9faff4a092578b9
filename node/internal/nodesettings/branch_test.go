package nodesettings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func (f *fixture) branches() string {
	sites, err := f.cfg.Ledger.Sites()
	f.must(err)
	var names []string
	for _, s := range sites {
		if s.Branch {
			names = append(names, s.Name)
		}
	}
	return strings.Join(names, " ")
}

func (f *fixture) editNode(name string, edit func(*fax.Node)) {
	n, err := f.cfg.Ledger.Node(name)
	f.must(err)
	edit(&n)
	f.must(f.commit(ledger.PutNode{Node: n}))
}

func TestBranchSetting(t *testing.T) {
	const lastMain, needsSite = "one main site", "describes a site"
	for _, tc := range []struct {
		name, before, change string
		south                func(*fax.Node)
		refusal, branches    string
	}{
		{name: "a site", change: "Munich: NODE.BRANCH=yes", branches: "Munich"},
		{name: "a site without a server", change: "Bonn: NODE.BRANCH=1", branches: "Bonn"},
		{name: "a name that no server can join", change: "John's: NODE.BRANCH=1", refusal: "names may not have"},
		{name: "the cluster", change: "NODE.BRANCH=1", refusal: needsSite},
		{name: "a server", change: "south: NODE.BRANCH=0", refusal: needsSite},
		{name: "all at once", change: "Munich: NODE.BRANCH=1 Berlin: NODE.BRANCH=1", refusal: lastMain},
		{name: "an empty main site is none", before: "Munich: NODE.BRANCH=1 Bonn: NODE.BRANCH=0", change: "berlin: NODE.BRANCH=1", refusal: lastMain, branches: "Munich"},
		{name: "an exchange", before: "Munich: NODE.BRANCH=1", change: "Berlin: NODE.BRANCH=1 Munich: NODE.BRANCH", branches: "Berlin"},
		{name: "the other may not vote", south: func(n *fax.Node) { n.NoVote = true }, change: "Berlin: NODE.BRANCH=1", refusal: lastMain},
		{name: "a server without a site is a main server", south: func(n *fax.Node) { n.Site = "" }, change: "Berlin: NODE.BRANCH=1", branches: "Berlin"},
		{name: "no main site is left", before: "Berlin: NODE.BRANCH=1 Ulm: NODE.BRANCH=1", south: func(n *fax.Node) { n.Site = "Berlin" },
			change: "Bonn: NODE.BRANCH=1 Ulm: NODE.BRANCH", branches: "Berlin Bonn"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := newFixture(t)
			f.must(f.change(tc.before))
			if tc.south != nil {
				f.editNode("south", tc.south)
			}
			if err := f.change(tc.change); (err != nil) != (tc.refusal != "") || !strings.Contains(fmt.Sprint(err), tc.refusal) {
				t.Errorf("got %v, want %q", err, tc.refusal)
			}
			if got := f.branches(); got != tc.branches {
				t.Errorf("the branches are %q, want %q", got, tc.branches)
			}
		})
	}
}

func TestUndoKeepsAMainSite(t *testing.T) {
	f := newFixture(t)
	f.must(f.change("Munich: NODE.BRANCH=1"))
	f.must(f.change("Munich: NODE.BRANCH"))
	history, err := f.cfg.Ledger.SettingsHistory()
	f.must(err)
	f.must(f.change("Berlin: NODE.BRANCH=1"))
	if err := f.undo(history[0].ID()); !strings.Contains(fmt.Sprint(err), "Munich cannot become a branch") {
		t.Errorf("got %v; the branches are %q", err, f.branches())
	}
}

func TestMachineCannotSetBranch(t *testing.T) {
	r, err := Snapshot{}.Resolve(file("NODE.BRANCH=1"))
	if err != nil || r.Values.Flag("NODE", "BRANCH") || !strings.Contains(fmt.Sprint(r.Warnings), "faxmesh admin setting set --site") {
		t.Errorf("got %v with the warnings %v", err, r.Warnings)
	}
	template, err := Schema.Template(nil)
	if err != nil || strings.Contains(string(template.Bytes()), "BRANCH") {
		t.Errorf("a new file suggests BRANCH, or: %v", err)
	}
}
