package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// MethodPolicyWarnings is the control RPC that lists the differences between the nodes' settings
// files, and between these files and the policy. The response is a JSON array of warnings.
const MethodPolicyWarnings = "policy-warnings"

const methodFileRules rpc.Method[rpc.None, policy.Rules] = cluster.MethodFileRules

var filesUnknown = fax.DeclareMessage("settings-files-unknown", "cannot compare the settings files of node %s")

func (n *Node) openPolicy() {
	rpc.Provide(n.cluster, methodFileRules, n.desk.FileRules)
	rpc.HandleOwn(n.cluster, MethodPolicyWarnings, func(ctx context.Context, _ rpc.None) ([]string, error) { return n.policyWarnings(ctx), nil })
}

// policyWarnings returns warnings about settings in the nodes' own files that differ between
// nodes or that the cluster's policy overrides. The cluster's report names the nodes that are down.
func (n *Node) policyWarnings(ctx context.Context) []string {
	stored, err := n.cluster.Ledger().Policy()
	if err != nil {
		return []string{"cannot read the policy: " + err.Error()}
	}
	byNode, missing := methodFileRules.All(ctx, n.cluster.Call, n.cluster.OtherLiveNodes(), rpc.None{}, rpc.StatusTimeout)
	byNode[n.Name()] = n.desk.FileRules()
	var files []policy.NodeFiles
	for _, m := range n.cluster.Members() {
		if rules, ok := byNode[m.Name]; ok {
			files = append(files, policy.NodeFiles{Node: m.Name, Site: m.Site, Rules: rules})
		}
	}
	return append(policy.Differences(stored, files), missingWarnings(filesUnknown, missing)...)
}
