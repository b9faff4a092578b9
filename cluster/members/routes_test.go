package members

import (
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestMeshFaults(t *testing.T) {
	down, relayed, spoke, flaps := Route{Down: true}, Route{Relayed: true}, Route{Relayed: true, Absent: true}, Route{Flaps: true}
	var all []Status
	for _, name := range []string{"a", "b", "c", "dead"} {
		all = append(all, Status{Node: fax.Node{Name: name}, Alive: name != "dead"})
	}
	for name, c := range map[string]struct {
		mesh Mesh
		want string // node, from, to
	}{
		"a node is down":                   {Mesh{"a": {"dead": down}, "dead": {"b": down}}, "[]"},
		"spokes of a hub":                  {Mesh{"b": {"c": spoke}, "c": {"b": spoke}}, "[]"},
		"a spoke of an older release":      {Mesh{"b": {"c": spoke}}, "[]"},
		"one direction has never worked":   {Mesh{"b": {"c": spoke}, "c": {}}, "[{b [] [c]}]"},
		"a link has broken":                {Mesh{"b": {"c": relayed}, "c": {"b": relayed}}, "[{b [c] [c]}]"},
		"a node cannot dial out":           {Mesh{"c": {"a": down, "b": down}}, "[{c [] [a b]}]"},
		"a flapping node is down just now": {Mesh{"a": {"dead": flaps}, "b": {"dead": flaps}}, "[{dead [a b] []}]"},
		"two separate links":               {Mesh{"b": {"a": relayed}, "c": {"dead": flaps}}, "[{a [b] []} {c [] [dead]}]"},
	} {
		if got := fmt.Sprint(c.mesh.Faults(all)); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
