package ledger

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestPolicy(t *testing.T) {
	l := fresh(t)
	put := func(rules ...fax.PolicyRule) PutPolicy {
		return PutPolicy{Rules: rules, By: "admin", Node: "north", At: 5}
	}
	must(t, l, put(fax.PolicyRule{Key: "send.cover", Value: "on"}, fax.PolicyRule{Key: "send.cover", Site: "Berlin", Value: "on"}, fax.PolicyRule{Key: "send.fit", Value: "fit"}))
	must(t, l, put(fax.PolicyRule{Key: "send.cover", Site: "BERLIN", Value: "off", Locked: true, File: "not stored"}, fax.PolicyRule{Key: "send.fit"}))
	want := []fax.PolicyRule{{Key: "send.cover", Value: "on", By: "admin", At: 5}, {Key: "send.cover", Site: "BERLIN", Value: "off", Locked: true, By: "admin", At: 5}}
	if got, err := l.Policy(); err != nil || !slices.Equal(got, want) {
		t.Errorf("policy %+v, %v", got, err)
	}
	entries, _, err := l.FindActivity(fax.ActivityFilter{What: "policy"})
	if err != nil || len(entries) != 5 || entries[3].Detail != "site BERLIN: locked to off" || entries[4].Detail != "removed" {
		t.Errorf("activity %+v, %v", entries, err)
	}
	if KnownTo([]fax.Node{{Knows: 94}}, put()) {
		t.Error("a node that does not enforce the policy would receive it")
	}
}
