package autobackup

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
)

func TestRoleWarnings(t *testing.T) {
	all := []members.Status{{Node: fax.Node{Name: "office"}}, {Node: fax.Node{Name: "x"}, Branch: true}, {Node: fax.Node{Name: "y"}, Branch: true}}
	makes, exempt := role{Configured: true}, role{Configured: true, Exempt: true}
	for _, c := range []struct {
		name  string
		roles map[string]role
		want  []string
	}{
		{"the main server makes backups", map[string]role{"office": makes, "x": exempt}, nil},
		{"no passphrase yet", map[string]role{"office": {}, "x": {Exempt: true}}, nil},
		{"only a branch has the passphrase", map[string]role{"office": {}, "x": exempt}, []string{"no server makes backups"}},
		{"a branch has a folder", map[string]role{"office": {}, "x": exempt, "y": makes}, nil},
		{"the main server is down", map[string]role{"x": exempt}, nil},
		{"leftovers", map[string]role{"office": makes, "y": {Exempt: true, Leftover: "/old"}}, []string{"node y is at a branch"}},
	} {
		if got := roleWarnings(all, c.roles); !slices.EqualFunc(got, c.want, strings.HasPrefix) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}
