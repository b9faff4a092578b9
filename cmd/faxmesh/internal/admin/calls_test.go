package admin

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
)

// storedCalls lists its calls like a cluster in which one node does not respond.
type storedCalls []calls.Call

func (s storedCalls) Calls(_ context.Context, f calls.Filter) (calls.List, error) {
	found := slices.DeleteFunc(slices.Clone(s), func(c calls.Call) bool { return !f.Matches(&c) })
	return calls.Merge(f.Size(), calls.List{Calls: found, Missing: []string{"west"}}), f.Check()
}

func TestCollectCalls(t *testing.T) {
	var stored storedCalls
	for i := range 450 {
		stored = append(stored, calls.Call{ID: fmt.Sprintf("%03d", i)})
	}
	for limit, next := range map[int]string{1: "449", 200: "250", 449: "001", 450: "", 1000: ""} {
		l, err := collectCalls(t.Context(), stored, calls.Filter{}, limit)
		if err != nil || len(l.Calls) != min(limit, len(stored)) || l.Next != next || !slices.Equal(l.Missing, []string{"west"}) {
			t.Errorf("limit %d: %d calls, next %q, missing %q, %v", limit, len(l.Calls), l.Next, l.Missing, err)
		}
	}
}
