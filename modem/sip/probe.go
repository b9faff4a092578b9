package sip

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
)

// Probe is like Diagnose, but can run while a Trunk uses the same account and port. It sends from a
// free port, and checks the credentials without changing any registration.
func Probe(ctx context.Context, cfg Config) []Finding {
	if cfg.Password != "" && cfg.User == "" && cfg.AuthUser == "" {
		return []Finding{failed("settings", "there is a password but no user name, so the trunk would not register; enter the user name, or remove the password")}
	}
	ctx, cancel := context.WithTimeoutCause(ctx, pingTimeout, cfg.errSilent())
	defer cancel()
	cfg.Listen = netip.AddrPortFrom(cfg.Listen.Addr(), 0)
	t, err := open(cfg)
	if err != nil {
		return []Finding{failed("settings", err.Error())}
	}
	defer t.Close()
	return t.diagnose(ctx, nil)
}

func (c *Config) errSilent() error {
	return fmt.Errorf("the SIP server %s does not respond; check its address, the transport and the firewall", cmp.Or(c.Proxy, c.Server))
}

// queryAccount sends a REGISTER without a contact, which the registrar authenticates like any other,
// but which only lists the bindings (RFC 3261 section 10.2.3). It returns an error if no server responds.
func (t *Trunk) queryAccount(ctx context.Context) (*sipgo.Response, hop, error) {
	r := t.newRegistration()
	return t.failover(ctx, r.at(func(to hop, patience time.Duration) (*sipgo.Response, error) {
		return t.check(ctx, request{method: sipgo.REGISTER, next: r.dialog.next, patience: patience}, to)
	}))
}

// checkAccount interprets the response to queryAccount.
func checkAccount(user string, server hop, res *sipgo.Response) Finding {
	if res.IsSuccess() {
		return passed("registration", fmt.Sprintf("the server accepts the account %s", user))
	}
	advice := registrarRemedy(res)
	if res.StatusCode == sipgo.StatusBadRequest {
		advice = "it may not support a test without registering; save the settings, then test them"
	}
	return failed("registration", fmt.Sprintf("the SIP server %v refused the registration of %s with %s; %s", server, user, statusLine(res), advice))
}
