package sipline

import (
	"net/netip"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node/linekind"
)

var _ linekind.OverflowReporter = (*trunk)(nil)

// OnOverflow implements linekind.OverflowReporter.
func (t *trunk) OnOverflow(fn func(modem.Ring)) { t.sip.OnOverflow(fn) }

func (t *trunk) Strangers() []sip.Stranger   { return t.sip.Strangers() }
func (t *trunk) Trusts(addr netip.Addr) bool { return t.sip.Trusts(addr) }
func (t *trunk) Downgrade() error            { return t.sip.Downgrade() }
func (t *trunk) AllowDowngrade(allow bool)   { t.sip.AllowDowngrade(allow) }
