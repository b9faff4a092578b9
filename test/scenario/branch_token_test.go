package scenario

import (
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// A token for a branch must not take the votes and backups away from a site that has a server.
func TestBranchTokenKeepsMainSite(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	l := newLab(t)
	l.env = []string{"NCFX_NODE_SITE=Berlin"}
	north := l.initCluster(t, "north")
	l.env = []string{"NCFX_NODE_SITE=Bonn"}
	l.join(t, north, "south", 2)
	admin := l.administer(t, north)
	admin(1, "Bonn already has a server", "token --branch bonn")
	admin(0, "--site 'Ashby'", "token --branch Ashby")
	for _, n := range must(north.login(t, "admin", adminPassword).Cluster(t.Context()))(t) {
		if n.Branch {
			t.Errorf("%s is at a branch", n.Node.Name)
		}
	}
}
