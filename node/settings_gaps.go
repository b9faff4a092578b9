package node

import (
	"context"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

var (
	oneMailer = fax.DeclareMessage("one-mailer", "only node %s can send mail, so faxes and alarms are not mailed while it is down; store [MAIL] for the whole cluster with faxmesh admin setting set")
	noCountry = fax.DeclareMessage("no-country", "node %s has no country, so it reads numbers differently from the others; set one with faxmesh admin setting set TELEPHONE.COUNTRY")
)

// settingsGaps returns warnings about settings that every node needs, but only some have.
func (n *Node) settingsGaps(ctx context.Context) (warnings []string) {
	all, live := n.cluster.Members(), append(n.cluster.OtherLiveNodes(), n.Name())
	sendsMail, missing := gateways.MethodSendsMail.All(ctx, n.cluster.Call, live, rpc.None{}, rpc.StatusTimeout)
	senders := slices.DeleteFunc(live, func(node string) bool { return !sendsMail[node] })
	if len(senders) == 1 && len(sendsMail) > 1 && len(missing) == 0 { // a missing node may send mail too; faultWarnings names a silent one
		warnings = append(warnings, oneMailer.With(senders[0]).String())
	}
	located := func(m members.Status) bool { return m.Location.Country != "" }
	for _, m := range all {
		if !located(m) && slices.ContainsFunc(all, located) {
			warnings = append(warnings, noCountry.With(m.Name).String())
		}
	}
	return warnings
}
