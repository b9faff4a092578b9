package alarm

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Each character is the object store as one of the nodes a, b and c sees it: '.' works, '?' cannot
// be checked, and a letter is a cause. The nodes report their faults one after another.
func TestMergeStorage(t *testing.T) {
	for states, want := range map[string][]string{
		"...": nil,
		"x":   {"a"},
		".x.": {"b"},
		"xy":  {"a", "b"},
		"xxx": {""},
		"?xx": {""},
	} {
		nodes := strings.Split("abc"[:len(states)], "")
		var tracker Tracker
		var started []string
		at := epoch
		for round := range 6 {
			s := Survey{At: at, Faults: map[fax.AlarmSource]string{}}
			s.Covers = func(source fax.AlarmSource) bool { return source.Node == "" || states[source.Node[0]-'a'] != '?' }
			for i, state := range states {
				if state >= 'a' && i <= round {
					s.Faults[fax.AlarmSource{Kind: fax.AlarmStorage, Node: nodes[i]}] = string(state) + ": port of " + nodes[i]
				}
			}
			s.MergeStorage(nodes)
			for _, c := range tracker.Changes(s, nil, 0) {
				started = append(started, c.Source.Node)
			}
			at = at.Add(spreadDelay / 3)
		}
		slices.Sort(started)
		if !slices.Equal(slices.Compact(started), want) {
			t.Errorf("%s: alarms start for %q, want %q", states, started, want)
		}
	}
}
