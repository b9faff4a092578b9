package node

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/members"
)

// methodSendsMail is the RPC that returns "true" if a node has a server for outgoing mail, and otherwise "false".
const methodSendsMail = "sends-mail"

func (n *Node) handleSendsMail(context.Context, string, []byte) ([]byte, error) {
	return strconv.AppendBool(nil, n.config().Mail.SMTP.Addr != ""), nil
}

// settingsGaps returns warnings about settings that every node needs, but only some have.
func (n *Node) settingsGaps(ctx context.Context) (warnings []string) {
	ctx, cancel := context.WithTimeout(ctx, fileRulesTimeout)
	defer cancel()
	all := n.cluster.Members()
	sendsMail := make([]string, len(all)) // "" for a node that is down or older
	var calls sync.WaitGroup
	for i, m := range all {
		if m.Alive {
			calls.Go(func() {
				response, _ := n.cluster.Call(ctx, m.Name, methodSendsMail, nil)
				sendsMail[i] = string(response)
			})
		}
	}
	calls.Wait()
	if i := slices.Index(sendsMail, "true"); i >= 0 && !slices.Contains(sendsMail[i+1:], "true") && slices.Contains(sendsMail, "false") {
		warnings = append(warnings, fmt.Sprintf("only node %s can send mail, so faxes and alarms are not mailed while it is down; "+
			"store [MAIL] for the whole cluster, as faxmeshd config move does", all[i].Name))
	}
	located := func(m members.Status) bool { return m.Location.Country != "" }
	for _, m := range all {
		if !located(m) && slices.ContainsFunc(all, located) {
			warnings = append(warnings, fmt.Sprintf("node %s has no country, so it reads numbers differently from the others; "+
				"set one with faxmesh admin setting set TELEPHONE.COUNTRY", m.Name))
		}
	}
	return warnings
}
