package nodesettings

import (
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const oidcRequire = "OIDC.REQUIRE"

// checkSignOn refuses a change that leaves single sign-on without a choice of who gets an account. local
// holds this machine's own settings. Beside release 0.9, it refuses the value that 0.9 cannot read.
func (p *plan) checkSignOn(local settings.Layer) error {
	upgraded := ledger.Supported(p.members, ledger.Revision10)
	for _, v := range p.revision().Change.Values {
		lacksRequire := func(s Snapshot) bool {
			r, err := s.at(locate(p.members, v.Scope())).Resolve(local)
			return err == nil && r.Values.OIDC().LacksRequire() // check reports the error
		}
		switch {
		case !upgraded && v.Name == oidcRequire && strings.EqualFold(v.Value, settings.RequireEverybody):
			return ledger.NotUpgraded(p.members, ledger.Revision10, fax.Conflict)
		case upgraded && strings.HasPrefix(v.Name, "OIDC.") && lacksRequire(p.after()) && !lacksRequire(p.before):
			return fax.Errorf(fax.Invalid, "choose who gets an account: set OIDC.REQUIRE to CLAIM=VALUE, or to everybody")
		}
	}
	return nil
}
