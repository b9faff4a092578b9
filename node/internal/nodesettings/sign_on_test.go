package nodesettings

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestSignOnNeedsRequire(t *testing.T) {
	const provider = "OIDC.ISSUER=https://login.example OIDC.CLIENTID=fax "
	for _, tc := range []struct {
		name, before, change, refusal string
		older                         bool
		file                          settings.Layer
	}{
		{name: "no choice", change: provider, refusal: "choose who gets an account"},
		{name: "no choice at a site", change: "Munich: " + provider, refusal: "choose who gets an account"},
		{name: "a claim", change: provider + "OIDC.REQUIRE=groups=fax"},
		{name: "everybody", change: provider + "OIDC.REQUIRE=Everybody"},
		{name: "another word", change: provider + "OIDC.REQUIRE=all", refusal: "CLAIM=VALUE"},
		{name: "accounts from the directory", change: provider + "OIDC.ACCOUNTS=directory"},
		{name: "a claim in the file", change: provider, file: settings.Layer{{Section: "OIDC", Key: "REQUIRE", Value: "groups=fax"}}},
		{name: "a reset", before: provider + "OIDC.REQUIRE=groups=fax", change: "OIDC.REQUIRE", refusal: "choose who gets an account"},
		{name: "a reset of the section", before: provider + "OIDC.REQUIRE=groups=fax", change: "OIDC"},
		{name: "a new secret after the upgrade", before: provider, change: "OIDC.SECRET=new"},
		{name: "everybody beside 0.9", before: provider, change: "OIDC.REQUIRE=everybody", older: true, refusal: "not yet upgraded: south"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := newFixture(t)
			f.machines["north"] = tc.file
			f.editNode("south", func(n *fax.Node) { n.Knows = ledger.Revision9 })
			f.must(f.change(tc.before))
			if !tc.older {
				f.editNode("south", func(n *fax.Node) { n.Knows = ledger.Newest })
			}
			if err := f.change(tc.change); (err != nil) != (tc.refusal != "") || !strings.Contains(fmt.Sprint(err), tc.refusal) {
				t.Errorf("got %v, want %q", err, tc.refusal)
			}
		})
	}
}
