package node

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/exposure"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/signon"
	"github.com/faxmesh/faxmesh/node/internal/support"
)

// RPCs for processes with access to the node's data directory.
const (
	MethodResetPassword   = "reset-password"   // takes a desk.PasswordReset
	MethodExpirePasswords = "expire-passwords" // takes a desk.PasswordExpiry
	MethodSecrets         = "secrets"          // returns a list of fax.SecretName
	MethodTestOIDC        = "test-oidc"        // returns a SignOnDiagnosis
	MethodSupport         = "support"          // returns a map from file name to content, for a support bundle
)

func (n *Node) serveConsole() {
	rpc.HandleOwn(n.cluster, MethodResetPassword, n.handleResetPassword)
	rpc.HandleOwn(n.cluster, MethodExpirePasswords, func(ctx context.Context, r desk.PasswordExpiry) (rpc.None, error) {
		return rpc.None{}, n.desk.ExpirePasswords(ctx, r)
	})
	rpc.HandleOwn(n.cluster, MethodSecrets, func(context.Context, rpc.None) ([]fax.SecretName, error) {
		return exposure.List(n.cluster.Ledger())
	})
	rpc.HandleOwn(n.cluster, MethodSettingsConsole, n.handleSettingsConsole)
	rpc.HandleOwn(n.cluster, MethodTestOIDC, func(ctx context.Context, _ rpc.None) (SignOnDiagnosis, error) {
		return signon.DiagnosisOf(n.desk.DiagnoseOIDC(ctx)), nil
	})
	rpc.HandleOwn(n.cluster, MethodSupport, n.handleSupport)
}

func (n *Node) handleSupport(ctx context.Context, _ rpc.None) (map[string]string, error) {
	files, err := support.Files(ctx, n.cluster)
	if err != nil {
		return nil, err
	}
	proofs, proofsErr := n.proofs.Proofs()
	trunks, trunksErr := n.trunks.List()
	lessons, lessonsErr := n.cluster.Ledger().TrunkLessons()
	state := map[string]any{
		"lines":     fax.MergeChannels(n.lines.States()),
		"trunks":    trunks,
		"proofs":    proofs,
		"learned":   lessons,
		"receivers": n.failingStations(),
	}
	files["lines.txt"], err = support.Telephony(n.config().Values, state, n.control.History)
	return files, errors.Join(proofsErr, trunksErr, lessonsErr, err)
}

func (n *Node) handleResetPassword(ctx context.Context, r desk.PasswordReset) (rpc.None, error) {
	if err := n.desk.ResetAdministrator(ctx, r); err != nil {
		return rpc.None{}, err
	}
	n.log.Warn("an administrator's password was reset on this machine", "account", r.Account, "user", r.LocalUser)
	return rpc.None{}, nil
}

// failingStations returns the learned settings of the receivers of recent failed calls.
func (n *Node) failingStations() (all []map[string]any) {
	l := n.cluster.Ledger()
	for _, c := range n.control.History.List(calls.Filter{Direction: calls.Out, Failed: true, Limit: 10}).Calls {
		job, _ := l.Job(c.Fax) // a test call or a deleted fax has no station
		s, _ := l.Station(ledger.StationOf(&job))
		for _, t := range s.Traits {
			if json.Valid([]byte(t.Value)) {
				all = append(all, map[string]any{"number": s.Number, t.Name: json.RawMessage(t.Value)})
			}
		}
	}
	return all
}
