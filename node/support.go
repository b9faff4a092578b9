package node

import (
	"context"
	"encoding/json"
	"runtime"
	"runtime/pprof"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/support"
)

// RPCs for processes with access to the node's data directory.
const (
	MethodResetPassword = "reset-password" // takes a desk.PasswordReset
	MethodTestOIDC      = "test-oidc"      // returns a SignOnDiagnosis
	MethodSupport       = "support"        // returns a map from file name to content, for a support bundle
)

// supportEntries is the number of recent jobs, and of activity entries, in a support bundle.
const supportEntries = 1000

func (n *Node) openSupport() {
	rpc.HandleOwn(n.cluster, MethodResetPassword, n.handleResetPassword)
	rpc.HandleOwn(n.cluster, MethodSettingsConsole, n.handleSettingsConsole)
	rpc.HandleOwn(n.cluster, MethodTestOIDC, func(ctx context.Context, _ rpc.None) (SignOnDiagnosis, error) {
		return diagnosisOf(n.desk.DiagnoseOIDC(ctx)), nil
	})
	rpc.HandleOwn(n.cluster, MethodSupport, n.handleSupport)
}

func (n *Node) handleResetPassword(ctx context.Context, r desk.PasswordReset) (rpc.None, error) {
	if err := n.desk.ResetAdministrator(ctx, r); err != nil {
		return rpc.None{}, err
	}
	n.log.Warn("an administrator's password was reset on this machine", "account", r.Account, "user", r.LocalUser)
	return rpc.None{}, nil
}

func diagnosisOf(steps, warnings []string, err error) SignOnDiagnosis {
	d := SignOnDiagnosis{Steps: steps, Warnings: warnings}
	if err != nil {
		d.Failure = err.Error()
	}
	return d
}

func (n *Node) handleSupport(ctx context.Context, _ rpc.None) (map[string]string, error) {
	summary, err := n.summarize(ctx)
	if err != nil {
		return nil, err
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	var stacks strings.Builder
	if err := pprof.Lookup("goroutine").WriteTo(&stacks, 1); err != nil { // this form omits function arguments
		return nil, err
	}
	files := map[string]string{"goroutines.txt": stacks.String()}
	for name, content := range map[string]any{"cluster.json": summary, "memory.json": memory} {
		data, err := json.MarshalIndent(content, "", " ")
		if err != nil {
			return nil, err
		}
		files[name] = string(data)
	}
	return files, nil
}

func (n *Node) summarize(ctx context.Context) (s support.Summary, err error) {
	l := n.cluster.Ledger()
	status, err := n.cluster.Report(ctx)
	if err != nil {
		return s, err
	}
	usage, err := l.Usage()
	if err != nil {
		return s, err
	}
	jobs, err := l.Jobs(ledger.JobFilter{Limit: supportEntries})
	if err != nil {
		return s, err
	}
	activity, _, err := l.FindActivity(fax.ActivityFilter{Newest: true, Limit: supportEntries})
	return support.Summarize(status, usage, jobs, activity), err
}
