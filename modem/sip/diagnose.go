package sip

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	sipgo "github.com/emiago/sipgo/sip"

	"github.com/faxmesh/faxmesh/modem/sip/internal/sdp"
)

// Finding is the result of one check of Diagnose.
type Finding struct {
	// Topic is "settings", "media ports", "DNS", "server", "registration", "NAT", "encryption"
	// or "codecs".
	Topic string
	OK    bool
	// Text describes the result and, unless OK, what to change.
	Text string
	// Warning marks a check that has passed, but found something that may keep calls from working.
	Warning bool
}

func passed(topic, text string) Finding { return Finding{Topic: topic, OK: true, Text: text} }
func failed(topic, text string) Finding { return Finding{Topic: topic, Text: text} }

// Diagnose checks a configuration against its server and stops at the first failure that makes
// further checks pointless. It places no call. If cfg.Register is set and cfg.Standby is not, it
// registers and then removes that registration.
func Diagnose(ctx context.Context, cfg Config) []Finding {
	t, err := open(cfg)
	if err != nil {
		return []Finding{failed("settings", err.Error())}
	}
	defer t.Close()
	r := t.newRegistration()
	findings := t.diagnose(ctx, r)
	if r.granted > 0 {
		r.remove(t.ctx)
	}
	return findings
}

// Diagnose is like the function Diagnose for a Trunk that is in use. Its calls continue, and its
// registration is renewed rather than removed.
func (t *Trunk) Diagnose(ctx context.Context) []Finding {
	ctx, cancel := context.WithTimeoutCause(ctx, pingTimeout, t.cfg.errSilent())
	defer cancel()
	defer context.AfterFunc(t.closing, cancel)()
	r := t.newRegistration()
	findings := t.diagnose(ctx, r)
	switch state := t.State(); {
	case r.granted == 0:
	case t.onStandby(): // the registration has moved to another node meanwhile
		r.remove(t.ctx)
	case state.Err != nil && !errors.Is(state.Err, ErrStarting): // end the monitor's backoff
		t.mu.Lock()
		defer t.mu.Unlock()
		t.interrupt()
	}
	return findings
}

func (t *Trunk) onStandby() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.standby
}

// diagnose runs the checks. If the trunk is to be registered, it renews r or, if r is nil, only
// checks the account.
func (t *Trunk) diagnose(ctx context.Context, r *registration) (findings []Finding) {
	report := func(topic string, err error, format string, args ...any) bool {
		f := Finding{Topic: topic, OK: err == nil, Text: fmt.Sprintf(format, args...)}
		if err != nil {
			f.Text = err.Error()
		}
		findings = append(findings, f)
		return f.OK
	}
	defer func() { findings = slices.Concat(findings, t.checkDowngrade(), t.checkAvoided()) }()
	cfg := &t.cfg
	report("settings", nil, "valid")
	session, err := t.ports.Open(true)
	if report("media ports", err, "a port can be opened; only a call shows whether the firewall lets media pass") {
		session.Close()
	}
	servers, err := t.lookup(ctx, true)
	if !report("DNS", err, "the server is at %s", strings.Trim(fmt.Sprint(servers), "[]")) {
		return findings
	}

	var last *sipgo.Response // shows the address from which the server receives requests
	var server hop
	if cfg.Register && r == nil {
		if last, server, err = t.queryAccount(ctx); !report("server", err, "%v responds", server) {
			return findings
		}
		if findings = append(findings, checkAccount(cfg.User, server, last)); !last.IsSuccess() {
			return findings
		}
	} else if cfg.Register && !t.onStandby() {
		last, err = r.renew(ctx)
		if last == nil {
			report("server", err, "")
			return findings
		}
		server = hop{r.dialog.Transport, r.dialog.Peer}
		report("server", nil, "%v responds", server)
		report("registration", err, "%s is registered for %.0f seconds at a time", cfg.User, r.granted.Seconds())
	} else if server, err = t.findServer(ctx); cfg.NoPing {
		report("server", err, "not checked, because OPTIONS requests are turned off")
	} else if !report("server", err, "%v responds; only a call shows whether it accepts this address or account", server) {
		return findings
	}

	if t.isBackup(server) {
		text := fmt.Sprintf("%v is a backup server; the primary one has failed", server)
		findings = append(findings, Finding{Topic: "server", OK: true, Warning: true, Text: text})
	}

	var offered []byte
	if !cfg.NoPing {
		if res, err := t.do(ctx, t.ping(server, failoverTimeout)); err == nil {
			last, offered = res, description(res)
		}
	}
	if local, err := t.endpoint.localAddr(ctx, server); err == nil && last != nil {
		findings = append(findings, checkNAT(local, server, last, cfg))
	}
	if cfg.SRTP == SRTPRequire && server.transport != TLS {
		findings = append(findings, failed("encryption", keysInClear+"; use TLS as the transport"))
	}
	return append(findings, checkCodecs(offered))
}

// checkNAT compares the address that the trunk announces with the source address that the server
// reports in res. A mismatch fails the check, unless the trunk learns its address or has to leave the
// NAT to the server.
func checkNAT(local netip.AddrPort, server hop, res *sipgo.Response, cfg *Config) Finding {
	source := reportedSource(res)
	announced, seen := local.Addr(), source.Addr()
	behindNAT := cfg.Register && translates(announced, seen)
	changesPorts := behindNAT && source.Port() != 0 && source.Port() != local.Port()
	switch {
	case !seen.IsValid() || seen == announced:
		return passed("NAT", fmt.Sprintf("the server sees this machine at %v, as announced", announced))
	case changesPorts && cfg.learnsAddress():
		text := fmt.Sprintf("the server sees %v as %v; if calls have no audio, %s", local, source, portRemedy(announced))
		return Finding{Topic: "NAT", OK: true, Warning: true, Text: text}
	case changesPorts && announced == cfg.ownAddr(server):
		return passed("NAT", fmt.Sprintf("the router changes ports, and the trunk announces %v so that the server handles the NAT", announced))
	case behindNAT && cfg.learnsAddress():
		return passed("NAT", fmt.Sprintf("this machine (%v) is behind NAT, and announces the public address %v", announced, seen))
	}
	return failed("NAT", fmt.Sprintf("the trunk announces %v, but the server sees %v; "+
		"advertise %[2]v and forward the SIP and media ports to this machine", announced, seen))
}

// checkCodecs checks that the SDP, if any, in the server's response to OPTIONS lists G.711 and
// T.38.
func checkCodecs(offered []byte) Finding {
	switch g711, t38 := sdp.Capabilities(offered); {
	case offered == nil:
		return passed("codecs", "the server does not list its codecs; it must allow G.711 (PCMA or PCMU) and should allow T.38")
	case !g711:
		return failed("codecs", "the server does not list G.711; enable PCMA or PCMU for this trunk")
	case !t38:
		return passed("codecs", "the server lists G.711 but not T.38, which tolerates packet loss better")
	}
	return passed("codecs", "the server lists G.711 and T.38")
}
