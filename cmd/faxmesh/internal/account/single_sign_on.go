package account

import (
	"context"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// loginByProvider logs in with the device flow of the cluster's OpenID Connect provider.
func (a *app) loginByProvider(ctx context.Context, c *clientlib.Client) (fax.Session, error) {
	return c.LoginByProvider(ctx, func(s fax.DeviceSignOn) {
		fmt.Fprintf(a.Err, "Open this page in a browser, on any device:\n\n  %s\n\nEnter or confirm the code %s there. Waiting...\n", terminal.Clean(s.URL), terminal.Clean(s.UserCode))
	}, a.Warn)
}
