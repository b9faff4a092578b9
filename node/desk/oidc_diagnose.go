package desk

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits of DiagnoseOIDC.
const (
	diagnoseTimeout  = 25 * time.Second // shorter than that of an RPC
	refusalsSearched = 1000
	refusalsShown    = 10
)

// DiagnoseOIDC tests single sign-on as far as that is possible without a user. The warnings include
// the cluster's failed sign-ons of the last day, each with its step and cause. It needs no session:
// call it only for a process that has proved access to the node's data directory.
func (d *Desk) DiagnoseOIDC(ctx context.Context) (steps, warnings []string, err error) {
	rp := d.oidc.Load()
	if rp == nil {
		return nil, nil, fax.Errorf(fax.Unsupported, "this node has no identity provider; set [OIDC] ISSUER")
	}
	ctx, cancel := context.WithTimeout(ctx, diagnoseTimeout)
	defer cancel()
	refusals, _, err := d.office.Ledger.FindActivity(fax.ActivityFilter{What: "login-refused", Newest: true, From: fax.At(time.Now().Add(-24 * time.Hour)), Limit: refusalsSearched})
	if err != nil {
		return nil, nil, err
	}
	var failed []string
	for _, a := range refusals {
		if from, cause, ok := strings.Cut(a.Detail, ": "+byOIDC+": "); ok && len(failed) < refusalsShown {
			failed = append(failed, fmt.Sprintf("%s: a sign-on at %s %s failed at the step %s", a.At.Time().Format(time.DateTime), a.Node, from, cause))
		}
	}
	steps, warnings, err = rp.Diagnose(ctx)
	if fault := d.SignOnFault(); fault != "" {
		warnings = append(warnings, fault)
	}
	return steps, append(warnings, failed...), err
}

// Diagnose checks settings that need not be in force against their identity provider.
func (o *OIDC) Diagnose(ctx context.Context) (steps, warnings []string, err error) {
	return newRelyingParty(o).Diagnose(ctx)
}
