package node

import (
	"context"

	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/signon"
	"github.com/faxmesh/faxmesh/node/internal/support"
)

// RPCs for processes with access to the node's data directory.
const (
	MethodResetPassword = "reset-password" // takes a desk.PasswordReset
	MethodTestOIDC      = "test-oidc"      // returns a SignOnDiagnosis
	MethodSupport       = "support"        // returns a map from file name to content, for a support bundle
)

func (n *Node) serveConsole() {
	rpc.HandleOwn(n.cluster, MethodResetPassword, n.handleResetPassword)
	rpc.HandleOwn(n.cluster, MethodSettingsConsole, n.handleSettingsConsole)
	rpc.HandleOwn(n.cluster, MethodTestOIDC, func(ctx context.Context, _ rpc.None) (SignOnDiagnosis, error) {
		return signon.DiagnosisOf(n.desk.DiagnoseOIDC(ctx)), nil
	})
	rpc.HandleOwn(n.cluster, MethodSupport, func(ctx context.Context, _ rpc.None) (map[string]string, error) {
		return support.Files(ctx, n.cluster)
	})
}

func (n *Node) handleResetPassword(ctx context.Context, r desk.PasswordReset) (rpc.None, error) {
	if err := n.desk.ResetAdministrator(ctx, r); err != nil {
		return rpc.None{}, err
	}
	n.log.Warn("an administrator's password was reset on this machine", "account", r.Account, "user", r.LocalUser)
	return rpc.None{}, nil
}
