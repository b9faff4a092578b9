package node

import (
	"context"

	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodFolders returns the names of a node's delivery folders.
const methodFolders rpc.Method[rpc.None, []string] = "folders"

// shareFolderNames makes the names of this node's delivery folders available to the other nodes. It
// returns a function that collects the names from all nodes that respond, by node.
func (n *Node) shareFolderNames(folders []delivery.Folder) func(context.Context) map[string][]string {
	var own []string
	for _, f := range folders {
		own = append(own, f.Name)
	}
	rpc.Provide(n.cluster, methodFolders, func() []string { return own })
	return func(ctx context.Context) map[string][]string {
		// A rule may name any folder of a missing node. A wrong name raises an alarm at the first delivery.
		byNode, _ := methodFolders.All(ctx, n.cluster.Call, n.cluster.OtherLiveNodes(), rpc.None{}, rpc.SurveyTimeout)
		byNode[n.Name()] = own
		return byNode
	}
}
